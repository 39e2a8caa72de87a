// Begins the opening while the program loads: its first sentence, with the timers of the real run. The program takes over
// the time that has passed and the clicks so far (web/src/features/opening/first_picture.rs).
//
// The page's stylesheet places the stage. The discs follow the rules of web/src/stage/layout for five nodes.
// tests/e2e/first-picture.spec.ts compares picture and program in many windows.
"use strict";
(() => {
  /** @typedef {{ x: number, y: number }} Point */
  /** @typedef {{ left: number, top: number, right: number, bottom: number }} Rect */
  /** @type {(value: number, min: number, max: number) => number} */
  const clamp = (value, min, max) => Math.min(Math.max(value, min), max);

  // In the opening's run, in simulated milliseconds: where the picture begins, and when each node's timer runs out.
  const START = 135;
  const TIMEOUTS = [164.5, 318, 243.9, 211.6, 305];
  // The first sentence is read in this many milliseconds. The first timer waits for the program at this part of its way.
  const [READING, WAITS_AT] = [4250, 0.9];

  // `Visit::start`
  const getsFreshOpening = () => {
    // `Start::has_params`
    const query = new URLSearchParams(location.search);
    const hasParams = ["seed", "nodes", "raft", "speed", "writing", "live"].some((name) => query.has(name)) || query.getAll("embed").pop() === "1";
    if (!["", "#opening"].includes(location.hash) || hasParams) return false;
    try {
      const isNew = !Object.keys(localStorage).some((key) => key.startsWith("raftarium."));
      // `Autosave::load`
      const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
      const ofTab = ["reload", "back_forward"].includes(navigation?.type ?? "") ? sessionStorage.getItem("raftarium.run") : null;
      return !(ofTab ?? localStorage.getItem("raftarium.run")) && (isNew || location.hash !== "" || localStorage.getItem("raftarium.newcomer") === "yes");
    } catch {
      return true;
    }
  };

  // `Areas::without_board`: the network keeps the width that it will have beside the log board, or above it.
  /** @type {(width: number, height: number) => number} */
  const networkWidth = (width, height) => (width >= (height + 4 < 340 ? 440 : 460) && width >= height * 1.3 ? width * 0.48 : width);

  /** @type {(left: number, top: number, width: number, height: number) => Rect} */
  const rect = (left, top, width, height) => ({ left, top, right: left + width, bottom: top + height });

  // `Layout::first_problem`. `parts` has the crown and the label of each node.
  /** @type {(centres: Point[], parts: Rect[][], client: Rect[], rim: number, gap: number) => boolean} */
  const isCrowded = (centres, parts, client, rim, gap) =>
    centres.some(
      ({ x, y }, node) =>
        centres.slice(node + 1).some((other) => Math.hypot(other.x - x, other.y - y) < 2 * rim + gap) ||
        [...client, ...parts.filter((_, other) => other !== node).flat()].some(
          ({ left, top, right, bottom }) =>
            Math.hypot(x - clamp(x, left, right), y - clamp(y, top, bottom)) < rim + 2 ||
            parts[node]?.some((own) => own.left < right && left < own.right && own.top < bottom && top < own.bottom),
        ),
    );

  // `Layout::new`: the largest discs at which nothing overlaps. With full labels if they fit, else with only the term.
  /** @type {(width: number, height: number, isFull?: boolean) => { radius: number, centres: Point[] }} */
  const layout = (width, height, isFull = true) => {
    const isCompact = width < 440 || height < 300;
    const [font, clientLeft, clientHeight] = isCompact ? [11.5, 10, 24] : [13.5, 20, 36];
    const line = font + 2;
    // `Corner::new`: the client and its label.
    const body = rect(clientLeft, 2, font * 5.8, clientHeight);
    const client = [body];
    if (isFull) client.push(rect(clientLeft, body.bottom + 2, font * 7, line));
    // `Plan::ring`
    const room = width - 17;
    const [sideWidth, sideHeight, labelWidth] = isFull ? [font * 5.6, 2 * line, font * 9] : [font * 3, line, font * 3];
    const [hasLabelAbove, isTucked] = [room <= 3 * labelWidth, room < 560];
    const angles = [0, 1, 2, 3, 4].map((node) => (node * 2 * Math.PI) / 5);
    const [across, down] = [2 * Math.sin(0.4 * Math.PI), 1 + Math.cos(0.2 * Math.PI)];
    for (let radius = clamp(Math.round(Math.min(width, height * 1.3) * 0.07), 22, 44); radius >= (isFull ? 15 : 11); radius -= 1)
      for (const top of [0, body.bottom + 2, body.bottom + 4 + (isFull ? line : 0)]) {
        const [rim, crown] = [radius + (radius < 15 ? 6 : 8), clamp(radius / 32, 0.5, 1)];
        const above = rim + 15 * crown + (hasLabelAbove ? line + 0.5 : 0);
        const below = rim + line + 1;
        const beside = 6 + sideWidth + (isTucked ? 0 : rim);
        const [wide, high] = [(room - 2 * beside) / across, (height - top - 5 - above - below) / down];
        const max = Math.max(rim, 28) * 5.35;
        const isLow = height - top < 175;
        const usual = isFull ? (isCompact ? 1.9 : 1.35) : isLow ? 3.7 : 1.9;
        const flatness = isCompact && !isLow ? 1.45 : usual;
        const [rx, ry] = [Math.min(wide, high * flatness, max), Math.min(high, wide * 1.5, max)];
        const first = (top + height - ry * down + above - below) / 2;
        const centres = angles.map((angle) => ({ x: width / 2 + rx * Math.sin(angle), y: first + ry * (1 - Math.cos(angle)) }));
        /** @type {(centre: Point, node: number) => Rect} */
        const label = ({ x, y }, node) => {
          if (node === 2 || node === 3) return rect(x - labelWidth / 2, y + rim + 1, labelWidth, line);
          if (node === 0 && hasLabelAbove) return rect(x - labelWidth / 2, y - above, labelWidth, line);
          if (node === 0) return rect(x + rim + 6, y - sideHeight / 2, sideWidth, sideHeight);
          return rect(node === 1 ? x + beside - sideWidth : x - beside, isTucked ? y + rim + 1 : y - sideHeight / 2, sideWidth, sideHeight);
        };
        const parts = centres.map((at, node) => [rect(at.x - 13 * crown, at.y - rim - 15 * crown, 26 * crown, 15 * crown), label(at, node)]);
        if (!isCrowded(centres, parts, client, rim, Math.max(radius, isFull ? 30 : 14))) return { radius, centres };
      }
    return isFull ? layout(width, height, false) : { radius: 0, centres: [] };
  };

  const starting = document.querySelector("[data-starting]");
  const template = starting?.querySelector("template");
  if (!starting || !template) return;
  const picture = document.importNode(template.content, true);
  for (const text of picture.querySelectorAll("[lang]")) if (text.getAttribute("lang") !== document.documentElement.lang) text.remove();
  const [app, svg, ring, link, status] = [".app", "svg", "svg > g", '[data-name="link"]', ".loading"].map((selector) => picture.querySelector(selector));
  if (!app || !svg || !ring || !link || !status) return;
  // The browser may show the program's page before its stage is drawn. Only the ring stays until then.
  new MutationObserver((_, observer) => {
    observer.disconnect();
    const { left, top, width, height } = svg.getBoundingClientRect();
    if (starting.contains(document.activeElement)) /** @type {HTMLElement | null} */ (document.querySelector('[data-command="next-sentence"]'))?.focus();
    Object.assign(/** @type {SVGElement} */ (svg).style, { left: `${left + scrollX}px`, top: `${top + scrollY}px`, width: `${width}px`, height: `${height}px` });
    starting.replaceChildren(svg);
  }).observe(document.getElementById("app") ?? starting, { childList: true });
  if (!getsFreshOpening()) return starting.replaceChildren(status);
  starting.replaceChildren(app);

  /** @type {(element: Element | null, attributes: Record<string, string | number>) => void} */
  const set = (element, attributes) => Object.entries(attributes).forEach(([name, value]) => element?.setAttribute(name, String(value)));
  const nodes = [...ring.children].slice(1);
  const links = nodes.flatMap((_, a) => nodes.map((_, b) => ({ a, b, element: /** @type {Element} */ (link.cloneNode(true)) })).slice(a + 1));
  for (const { a, b, element } of links) set(element, { "data-name": `${"ABCDE"[a]}-${"ABCDE"[b]}` });
  link.replaceWith(...links.map(({ element }) => element));

  const draw = () => {
    if (!svg.isConnected) return removeEventListener("resize", draw);
    set(app, { "data-compact": String(innerWidth < 760 || (innerWidth < 960 && (innerHeight >= 1.3 * innerWidth || innerHeight < 480))) });
    const bounds = svg.getBoundingClientRect();
    const scale = clamp(Math.min(bounds.width / 1280, bounds.height / 640), 1, 1.6);
    const [width, height] = [bounds.width / scale, (bounds.height - 4) / scale];
    const network = networkWidth(width, height);
    const spare = network < width ? 0 : Math.max(height - width * 1.05, 0) / 2;
    const { radius, centres } = layout(network, height - 2 * spare);
    set(ring, { transform: `translate(0 2) scale(${scale}) translate(${(width - network) / 2} ${spare})` });
    for (const [number, { x, y }] of centres.entries()) {
      const node = nodes[number] ?? null;
      set(node, { transform: `translate(${x} ${y})` });
      node?.querySelectorAll("circle").forEach((circle, part) => set(circle, { r: radius + (part > 0 ? 5.5 : 0) }));
      set(node?.querySelector("text") ?? null, { "font-size": radius * 0.82, y: radius * 0.295 });
    }
    for (const { a, b, element } of links) {
      const [from, to] = [centres[a], centres[b]];
      if (!from || !to) continue;
      const gap = (radius + (radius < 15 ? 8 : 10)) / Math.hypot(to.x - from.x, to.y - from.y);
      const [x, y] = [(to.x - from.x) * gap, (to.y - from.y) * gap];
      for (const line of element.children) set(line, { x1: from.x + x, y1: from.y + y, x2: to.x - x, y2: to.y - y });
    }
  };
  addEventListener("resize", draw);
  draw();

  const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
  /** @type {(elapsed: number, last?: number) => void} */
  const runTimers = (elapsed, last) => {
    const now = START + (Math.min(...TIMEOUTS) - START) * Math.min(elapsed / READING, WAITS_AT);
    set(starting, { "data-elapsed": Math.round(elapsed), "data-now": Math.round(now * 1000) });
    for (const [number, timeout] of elapsed === 0 || !isStill ? TIMEOUTS.entries() : [])
      set(nodes[number]?.querySelector(".timer circle") ?? null, { "stroke-dasharray": `${Math.round(1000 * (1 - now / timeout))} 2000` });
    // No time passes in a hidden tab.
    if (elapsed < READING && svg.isConnected) requestAnimationFrame((time) => runTimers(elapsed + Math.min(time - (last ?? time), 100), time));
  };
  runTimers(0);

  app.addEventListener("click", ({ target }) => {
    const clicked = target instanceof Element ? target.closest("[data-name]") : null;
    // A second click takes back a stop or a cut, but not Next.
    clicked?.toggleAttribute("data-pending", clicked.matches('[data-name="next"], :not([data-pending])'));
  });
})();
