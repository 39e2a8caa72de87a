// The chips that the nodes wear: they show what the board shows, and are in nobody's way.
import { daily, expect, test } from "./lab.ts";
import { settle } from "./waits.ts";

/** Runs in the page. Returns how the chips differ from the cells in the first gray band, and what they cover. */
function chipFaults(): { faults: string[]; chips: number } {
  const look = (cell: SVGElement, node: string | undefined) => [node, cell.dataset.status, cell.dataset.hue].join();
  const chips = [...document.querySelectorAll<SVGElement>(".chips .entry")];
  const band = document.querySelector<SVGElement>("[data-named]")?.dataset.named;
  const cells = [...document.querySelectorAll<SVGElement>(`[data-log] [data-index="${band}"]`)]
    .map((cell) => [cell, cell.closest<SVGElement>("[data-log]")!.dataset.log] as const)
    .filter(([, node]) => !document.querySelector(`[data-node="${node}"] .ballot *`));
  const worn = chips.map((chip) => look(chip, chip.dataset.chip));
  const faults = cells.map(([cell, node]) => look(cell, node)).filter((cell) => !worn.includes(cell)).map((cell) => `no chip for ${cell}`);
  if (chips.filter((chip) => chip.dataset.status !== "lost").length > cells.length) faults.push("a chip has no cell");
  const signs = [...document.querySelectorAll('.node .name, .label text, [data-role="leader"] .crown, .client-body, .island-title')];
  for (const chip of chips) {
    const a = chip.querySelector(".entry-body")!.getBoundingClientRect();
    for (const sign of signs) {
      const b = sign.getBoundingClientRect();
      const depth = Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top);
      if (b.width > 0 && depth > 3) faults.push(`the chip of ${chip.dataset.chip} covers ${sign.textContent || sign.getAttribute("class")}`);
    }
  }
  return { faults, chips: chips.length };
}

for (const [width, height] of [[1366, 650], [390, 664], [844, 390]] as const)
  test(`at each sentence of the opening, the chips are the cells of its column: ${width}x${height} @chromium`, daily(width === 390), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ reducedMotion: "reduce" });
    await lab.arrive();
    await lab.skipToSentence("Each node keeps a log");
    await expect(page.locator("[data-log]:visible")).toHaveCount(5);
    const ring = () => page.locator("[data-disc]").evaluateAll((all) => all.map((disc) => disc.getBoundingClientRect().toJSON()));
    const atRest = await ring();
    const worn: Record<string, number> = {};
    for (let presses = 0; (await page.locator("[data-ending]").count()) === 0; presses++) {
      expect(presses).toBeLessThan(40);
      await lab.strongButton().click();
      await settle(page);
      const says = (await page.locator(".caption-says").textContent())!;
      const { faults, chips } = await page.evaluate(chipFaults);
      expect(faults, says).toEqual([]);
      worn[says] = chips;
      if (says.includes("x=5")) expect(await ring(), says).toEqual(atRest);
      if (says === "A copies x=5 to the others.") await expect(lab.node("A").locator(".pip")).toHaveCount(3);
      if (says === "x=5 is committed.") await expect(lab.node("A").locator(".pip.filled")).toHaveCount(3);
    }
    expect(worn["A copies x=5 to the others."]).toBe(1);
    expect(worn["x=3 is replaced by x=8."], "five entries, and a struck one").toBeGreaterThan(5);
  });

for (const [width, height, nodes] of [[1366, 650, 5], [390, 664, 11]] as const)
  test(`a chip marks its cell, and takes no click from a link: ${nodes} nodes`, daily(nodes === 5), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.open({ seed: "2a", speed: "1/5", nodes, hasPanel: false });
    await lab.leader();
    await lab.submit("x=5");
    await expect(page.locator('.chips [data-status="known"]')).toHaveCount(nodes);
    await lab.pause();
    expect(await page.evaluate(chipFaults)).toEqual({ faults: [], chips: nodes });
    const chip = page.locator('.chips [data-chip="B"]');
    await lab.entry("B", 2).hover();
    await expect(chip).toHaveAttribute("data-lit", "true");
    await page.mouse.move(0, 0);
    await expect(chip).not.toHaveAttribute("data-lit");
    const onTop = await page.evaluate(() =>
      [...document.querySelectorAll<SVGLineElement>(".link .line")].flatMap((line) =>
        Array.from({ length: 21 }, (_, part) => {
          const { x, y } = DOMPoint.fromPoint(line.getPointAtLength((line.getTotalLength() * part) / 20)).matrixTransform(line.getScreenCTM()!);
          return document.elementFromPoint(x, y)?.closest("[data-chip]") != null;
        }),
      ),
    );
    expect(onTop).not.toContain(true);
    if (nodes > 5) return;
    const box = (await chip.boundingBox())!;
    await page.mouse.move(box.x + box.width - 4, box.y + 4);
    await expect(lab.entry("B", 2)).toHaveAttribute("data-lit", "true");
  });
