// Functions that run in the page and return what is wrong with its layout.

/** Texts that are cut off without an ellipsis, texts that overlap, and the number of texts checked. */
export function crowding(): { faults: string[]; count: number } {
  const top = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body;
  const brush = document.createElement("canvas").getContext("2d");
  const seen = (one: Element) => {
    // A link's tooltip lies on the stage on purpose.
    if (!one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) || one.closest(".skip, svg, .hint")) return false;
    // Text that is only for screen readers is clipped to nothing.
    for (let at: Element | null = one; at; at = at.parentElement) if (getComputedStyle(at).clipPath !== "none") return false;
    return true;
  };
  const said = (one: Element) => `${one.getAttribute("data-command") ?? one.getAttribute("data-field") ?? `${one.tagName.toLowerCase()}.${one.className}`} “${(one.textContent ?? "").trim().slice(0, 32)}”`;
  const pinned = [...top.querySelectorAll(".frame-bar, .frame-caption")].filter((one) => getComputedStyle(one).position === "fixed");
  /** What the user has opened may cover the rest of the page, and so may what stays in place while the page scrolls. */
  const isOnTop = (one: Element) => {
    for (let at: Element | null = one; at; at = at.parentElement) if (at.matches(".sheet, .card") || pinned.includes(at) || getComputedStyle(at).position === "sticky") return at;
    return undefined;
  };
  /** The browser finds nothing outside the window, where a sheet still covers the stage. */
  const elementAt = (x: number, y: number) =>
    document.elementFromPoint(x, y) ??
    [...top.querySelectorAll(".sheet, .card")].find((one) => {
      const box = one.getBoundingClientRect();
      return box.left < x && x < box.right && box.top < y && y < box.bottom;
    });
  const faults: string[] = [];
  let count = 0;

  // A field must show its whole value, selected option or placeholder.
  for (const field of top.querySelectorAll<HTMLInputElement | HTMLSelectElement>("select, input:not([type]), input[type=text], input[type=search]")) {
    if (!seen(field) || !brush) continue;
    const style = getComputedStyle(field);
    // Letters are rounded to pixels at the size at which they are drawn.
    const zoom = field.currentCSSZoom ?? 1;
    brush.font = style.font.replace(style.fontSize, `${Number.parseFloat(style.fontSize) * zoom}px`);
    const shown = field instanceof HTMLSelectElement ? (field.selectedOptions[0]?.text ?? "") : field.value || field.placeholder;
    const sign = field instanceof HTMLSelectElement && style.appearance !== "none" ? 16 : 0;
    const room = field.clientWidth - Number.parseFloat(style.paddingLeft) - Number.parseFloat(style.paddingRight) - sign;
    count++;
    if (brush.measureText(shown).width / zoom > room + 1 && style.textOverflow !== "ellipsis") faults.push(`cut off: ${said(field)}: “${shown}”`);
  }

  // Each line of text, reduced to the part that its scrolling containers show.
  const lines: { one: Element; box: DOMRect; text: string }[] = [];
  const walker = document.createTreeWalker(top, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const one = node.parentElement?.closest(":not(raft-text, raft-inline)");
    const text = node.textContent?.trim() ?? "";
    if (!one || !text || !seen(one) || one.closest("option, select, script, style, noscript") || getComputedStyle(one).fontSize === "0px") continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    for (const box of range.getClientRects()) {
      let [left, right, upper, lower] = [box.left, box.right, box.top, box.bottom];
      for (let at: Element | null = one; at && at !== document.body; at = at.parentElement) {
        const style = getComputedStyle(at);
        if (style.overflowX === "visible" || style.display.startsWith("inline") && style.display === "inline") {
          if (at === top) break;
          continue;
        }
        const edge = at.getBoundingClientRect();
        const scrolls = /auto|scroll/.test(style.overflowX + style.overflowY);
        const meant = scrolls || style.textOverflow === "ellipsis" || style.webkitLineClamp !== "none";
        if (!meant && (right > edge.right + 1 || left < edge.left - 1)) faults.push(`cut off by ${said(at).split(" ")[0]}: ${said(one)}`);
        // A line's box is higher than its letters.
        if (!meant && lower - upper === box.height && (lower > edge.bottom + 4 || upper < edge.top - 4)) faults.push(`cut off by ${said(at).split(" ")[0]}: ${said(one)}`);
        [left, right] = [Math.max(left, edge.left), Math.min(right, edge.right)];
        [upper, lower] = [Math.max(upper, edge.top), Math.min(lower, edge.bottom)];
        // Elements around a dialog do not clip it.
        if (at === top) break;
      }
      if (right - left < 2 || lower - upper < 2) continue;
      if (right > innerWidth + 1 || left < -1) faults.push(`out of the window: ${said(one)}`);
      if (lower > innerHeight + 4 && getComputedStyle(document.body).overflowY === "hidden") faults.push(`out of reach: ${said(one)}`);
      const found = elementAt((left + right) / 2, (upper + lower) / 2);
      if (found && !one.contains(found) && isOnTop(found) && !isOnTop(found)?.contains(one)) continue;
      lines.push({ one, box: new DOMRect(left, upper, right - left, lower - upper), text });
      count++;
    }
    // Text that is wider than its button or box.
    const box = one.closest("button, label, th, td, dt, dd, summary, .button, .run-card, .chapter-card, .menu-item") ?? one;
    const style = getComputedStyle(box);
    if (box.clientWidth > 0 && box.scrollWidth > box.clientWidth + 1 && style.textOverflow !== "ellipsis" && !/auto|scroll/.test(style.overflowX) && !box.querySelector(".unseen, span[class]") && style.display !== "inline")
      faults.push(`too wide: ${said(box)}`);
  }
  // The texts of the stage, and the controls, which cover what is behind them.
  const covers = [...top.querySelectorAll(".sheet, .card"), ...pinned].map((one) => one.getBoundingClientRect());
  const isOpen = (box: DOMRect) => covers.every((at) => box.bottom < at.top || box.top > at.bottom || box.right < at.left || box.left > at.right);
  for (const one of top.querySelectorAll<SVGTextElement>(".stage-svg :is(.board, .labels) text")) {
    const box = one.getBoundingClientRect();
    if (!one.textContent?.trim() || box.width === 0 || !one.checkVisibility({ visibilityProperty: true }) || !isOpen(box)) continue;
    if (box.left < -1 || box.right > innerWidth + 1) faults.push(`out of the window: “${one.textContent}”`);
    if (box.height < 8) faults.push(`too small to read: “${one.textContent}”`);
    // A cell's tooltip is opaque, and covers the indices on purpose.
    if (!one.closest(".tip")) lines.push({ one, box, text: one.textContent });
  }
  for (const one of top.querySelectorAll(":is(.stage, .frame-foot) :is(.button, .field), .aside")) {
    // As for a text, only the part that its scrolling container shows.
    const [whole, edge] = [one.getBoundingClientRect(), (one.closest(".scroll") ?? one).getBoundingClientRect()];
    const upper = Math.max(whole.top, edge.top);
    const box = new DOMRect(whole.left, upper, whole.width, Math.max(0, Math.min(whole.bottom, edge.bottom) - upper));
    if (seen(one) && !one.closest(".card") && isOpen(box) && !one.matches(".command-field")) lines.push({ one, box, text: said(one) });
  }
  for (const [at, a] of lines.entries())
    for (const b of lines.slice(at + 1)) {
      if (a.one === b.one || a.one.contains(b.one) || b.one.contains(a.one)) continue;
      const wide = Math.min(a.box.right, b.box.right) - Math.max(a.box.left, b.box.left);
      const high = Math.min(a.box.bottom, b.box.bottom) - Math.max(a.box.top, b.box.top);
      if (wide <= 2 || high <= 5) continue;
      // An open menu or a pinned bar may cover one end of a line.
      const found = elementAt(Math.max(a.box.left, b.box.left) + wide / 2, Math.max(a.box.top, b.box.top) + high / 2) ?? null;
      const menu = found?.closest(".card") ?? pinned.find((one) => one.contains(found));
      if (!menu || menu.contains(a.one) === menu.contains(b.one)) faults.push(`“${a.text.slice(0, 24)}” lies on “${b.text.slice(0, 24)}”`);
    }
  return { faults: [...new Set(faults)], count };
}

/** Columns that do not line up, and labels that a link crosses. */
export function misalignment(): string[] {
  const faults: string[] = [];
  const box = (selector: string) => {
    const one = document.querySelector(selector);
    if (!one?.checkVisibility({ visibilityProperty: true })) return undefined;
    const range = document.createRange();
    range.selectNodeContents(one);
    return one.matches("input, .scene") ? one.getBoundingClientRect() : range.getBoundingClientRect();
  };
  const [board, panel, caption] = [box(".board .heading"), box("[data-panel] .aside .tab"), box(".frame-caption .caption-says")];
  const { left, width } = document.querySelector(".stage")!.getBoundingClientRect();
  const middle = left + width * 0.24;
  if (board && panel && Math.abs(board.left - panel.left) > 3) faults.push("the board and the panel have different left edges");
  if (board && panel && caption && Math.abs(caption.left + caption.width / 2 - middle) > 8) faults.push("the caption is not under the middle of the network");
  const [field, scene] = [box(".frame-bar .command-field"), box(".scene")];
  if (field && scene && field.height > 1.3 * scene.height) faults.push("the command field is larger than the other controls");
  const labels = [...document.querySelectorAll(".label[data-role] text")].map((one) => [one.textContent, one.getBoundingClientRect()] as const);
  for (const line of document.querySelectorAll<SVGLineElement>(".link .line")) {
    if (line.getClientRects().length === 0) continue;
    for (let along = 0; along < line.getTotalLength(); along += 3) {
      const { x, y } = DOMPoint.fromPoint(line.getPointAtLength(along)).matrixTransform(line.getScreenCTM()!);
      for (const [text, at] of labels) if (x > at.left + 1 && x < at.right - 1 && y > at.top + 2 && y < at.bottom - 2) faults.push(`a link crosses “${text}”`);
    }
  }
  return [...new Set(faults)];
}

/** What the opening and the lab owe to every window: a network with room, pause in sight, and no covered node. */
export function lackOfRoom(): string[] {
  scrollTo(0, 0);
  document.body.scrollTo(0, 0);
  const faults: string[] = [];
  const discs = [...document.querySelectorAll("[data-node] [data-disc]")].map((one) => one.getBoundingClientRect());
  const height = Math.max(...discs.map((disc) => disc.bottom)) - Math.min(...discs.map((disc) => disc.top));
  // In a narrow window the log board takes half of the height.
  const least = innerWidth < 460 ? 70 : Math.min(150, innerHeight * 0.3);
  if (height < least) faults.push(`the network is only ${height.toFixed()} px high`);

  const pause = document.querySelector('[data-command="play"]')!;
  const { x, width, top, bottom } = pause.getBoundingClientRect();
  if (![top + 3, bottom - 3].every((y) => pause.contains(document.elementFromPoint(x + width / 2, y)))) faults.push("pause is out of sight");

  for (const cover of document.querySelectorAll(".sheet, .aside, .keep-writing span, .caption p, .transport-buttons, .play")) {
    const box = cover.getBoundingClientRect();
    const covered = discs.filter((disc) => disc.left < box.right && box.left < disc.right && disc.top < box.bottom && box.top < disc.bottom);
    if (covered.length > 0) faults.push(`${cover.closest("[class]")!.className} covers ${covered.length} nodes`);
  }
  return faults;
}
