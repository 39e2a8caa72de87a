// Layout: stages, notices, the legend and the inspector do not cover or cut off text.
import { compare } from "./cards.ts";
import { daily, drop, expect, longVariant, test } from "./lab.ts";

for (const [width, height] of [[390, 844], [320, 568], [780, 493], [1280, 720]] as const)
  for (const resized of [false, true])
    test(`two stages side by side do not overlap: ${width}x${height}${resized ? ", once the window has become so" : ""}`, longVariant(width === 390 && !resized), async ({ lab, page }) => {
      await page.setViewportSize(resized ? { width: 1280, height: 720 } : { width, height });
      await page.goto("./#gallery/figure-8");
      await compare(lab);
      await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(3);
      await page.setViewportSize({ width, height });
      const faults = () =>
        page.evaluate(() => {
          const found: string[] = [];
          for (const pane of document.querySelectorAll(".pane")) {
            const room = pane.querySelector(".stage-host")!.getBoundingClientRect();
            const discs = [...pane.querySelectorAll(".node .disc")].map((disc) => disc.getBoundingClientRect());
            if (discs.length !== 3) found.push(`${discs.length} nodes`);
            discs.forEach((a, at) => {
              if (a.top < room.top || a.bottom > room.bottom) found.push("a node outside its stage");
              for (const b of discs.slice(at + 1)) {
                const apart = Math.hypot(a.x - b.x, a.y - b.y);
                if (apart < a.width + 6) found.push(`nodes ${apart.toFixed()} apart`);
              }
            });
            const foot = document.querySelector(".frame-caption")!.getBoundingClientRect();
            if (foot.top < room.bottom - 1) found.push("what is told of them lies on a stage");
          }
          if (document.documentElement.scrollWidth > innerWidth) found.push("scrolls sideways");
          return found;
        });
      await expect.poll(faults).toEqual([]);
    });

for (const [width, height] of [[1280, 720], [1920, 1080]] as const)
  test(`notice covers no text or node on a desktop screen: ${width}x${height}`, longVariant(width === 1280), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.pauseAfter(400);
    await drop(lab, [{ name: "a.json", content: "nonsense" }]);
    await expect(page.locator("[data-notice]")).toBeVisible();
    const covered = await page.evaluate(() => {
      const box = document.querySelector("[data-notice]")!.getBoundingClientRect();
      const read = document.querySelectorAll(".caption-says, .caption-why, .node .disc, .label text, .frame-bar");
      return [...read].filter((one) => {
        const other = one.getBoundingClientRect();
        return other.left < box.right && other.right > box.left && other.top < box.bottom - 0.5 && other.bottom > box.top + 0.5;
      }).map((one) => one.getAttribute("class") ?? one.textContent);
    });
    expect(covered).toEqual([]);
    await expect(page.locator(".caption-why")).toBeVisible();
  });

for (const [who, address] of [["on the first visit", "./?"], ["beside the logs", "./?seed=2a&"]] as const)
  for (const language of ["en", "de"])
    test(`legend opened ${who} shows all its symbols without scrolling: ${language}`, daily(language === "de" && who === "on the first visit"), async ({ lab, page }) => {
      await page.setViewportSize({ width: 1280, height: 720 });
      await page.goto(`${address}lang=${language}`);
      if (who === "on the first visit") await lab.leaveOpening();
      await lab.command("legend").click();
      await expect(page.locator("[data-legend]")).toBeVisible();
      const faults = await page.evaluate(() => {
        const scroll = document.querySelector("[data-legend]")!.closest(".scroll")!;
        const room = scroll.getBoundingClientRect();
        const items = [...document.querySelectorAll<HTMLElement>("[data-legend] .legend-item")];
        const found: string[] = [];
        const boxes = items.map((item) => {
          // Measure the symbol and its text, not the whole row.
          const range = document.createRange();
          range.selectNodeContents(item);
          return range.getBoundingClientRect();
        });
        items.forEach((item, at) => {
          const box = boxes[at]!;
          const name = item.textContent ?? "";
          if (box.bottom > room.bottom || box.top < room.top) found.push(`to be scrolled to: ${name}`);
          if (box.right > room.right) found.push(`cut off: ${name}`);
          if (Number.parseFloat(getComputedStyle(item).fontSize) < 11) found.push(`too small: ${name}`);
          for (const other of boxes.slice(at + 1)) {
            const wide = Math.min(box.right, other.right) - Math.max(box.left, other.left);
            const high = Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top);
            if (wide > 1 && high > 2) found.push(`lies on another: ${name}`);
          }
        });
        if (items.filter((item) => item.querySelector(".legend-picture > *")).length !== 14) found.push("signs are missing");
        return found;
      });
      await page.screenshot({ path: `results/screens/legend-${who.replaceAll(" ", "-")}-${language}.png` });
      expect(faults).toEqual([]);
    });

for (const language of ["en", "de"])
  test(`values in the node inspector stay within their column: ${language}`, longVariant(language === "de"), async ({ lab, page }) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.goto(`./?seed=2a&speed=1&lang=${language}`);
    const leader = await lab.leader();
    await lab.pauseAfter(400);
    await lab.inspect(leader === "B" ? "C" : "B");
    await expect(page.locator(".aside .rows").first()).toBeVisible();
    const outside = await page.evaluate(() =>
      [...document.querySelectorAll(".aside .rows > div")].filter((row) => {
        const right = row.getBoundingClientRect().right;
        return [...row.querySelectorAll("dd, dd *")].some((one) => one.getBoundingClientRect().right > right + 0.5);
      }).map((row) => row.textContent),
    );
    expect(outside).toEqual([]);
  });

for (const [width, height] of [[1280, 720], [390, 844]] as const)
  test(`a link's note covers nothing on the stage: ${width}x${height}`, longVariant(width === 390), async ({ page }) => {
    await page.setViewportSize({ width, height });
    const note = Buffer.from("Watch which side commits. ".repeat(7)).toString("base64url");
    // Three nodes, just after a partition.
    await page.goto(`./#run=Ad3IYjofY25sYGRmYNDy_2XvvDqu2ZRx3ytpRk4FJkZGJiagOAA&event=123&note=${note}`);
    await expect(page.locator(".island-title")).toHaveCount(2);
    const covered = (note: Element) => {
      const box = note.getBoundingClientRect();
      const isCovered = (other: DOMRect) => other.left < box.right && other.right > box.left && other.top < box.bottom && other.bottom > box.top;
      return [...document.querySelectorAll(".stage-svg text")].filter((text) => isCovered(text.getBoundingClientRect())).map((text) => text.textContent);
    };
    await expect.poll(() => page.locator("[data-note]").evaluate(covered)).toEqual([]);
  });

test("the ring is centred above the caption on a laptop", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.pause();
  for (const [width, height] of [[1366, 650], [1280, 600], [1280, 630], [1440, 670], [1536, 730], [1152, 650], [1024, 640], [1366, 580]] as const) {
    await page.setViewportSize({ width, height });
    await page.evaluate(() => nextFrame().then(settled));
    const [top, caption] = [(await lab.node("A").locator("[data-disc]").boundingBox())!, (await page.locator("[data-caption]").boundingBox())!];
    expect.soft(Math.abs(top.x + top.width / 2 - caption.x - caption.width / 2), `${width}x${height}`).toBeLessThan(4);
  }
});
