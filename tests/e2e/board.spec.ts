// The log board: what its cells show, how mouse and keyboard reach them, and that extreme runs fit into it.
import { readFile } from "node:fs/promises";
import { boxes, collisions, foreign, SLACK } from "./boxes.ts";
import { STEADY } from "./cluster.ts";
import { drop, expect, keepPanelOpen, type Lab, long, longVariant, remember, tap, test } from "./lab.ts";

/** Opens three paused nodes, of which A leads, and sends commands to A. */
async function send(lab: Lab, commands: string[]): Promise<void> {
  await keepPanelOpen(lab.page);
  await lab.page.goto(`./#${STEADY}`);
  await expect(lab.committed("C")).toHaveText([/\b1$/]);
  for (const command of commands) await lab.submit(command, "A");
  await lab.page.keyboard.press("Escape");
}

const stepUntilStatus = (lab: Lab, node: string, index: number, status: string) =>
  lab.stepUntil(`[data-log="${node}"] [data-index="${index}"][data-status="${status}"]`);

/**
 * Opens the end of a run with a term above `terms` and a log of `entries` commands, each with the longest key and value.
 * A recording holds 10,000 actions, so the terms above 8,000 come from timeouts, which take at most 300 ms each.
 */
async function openExtremeRun(lab: Lab, nodes: number, entries: number, terms = 1_000): Promise<void> {
  const file = JSON.parse(await readFile(new URL("broken.json", import.meta.url), "utf8"));
  const at = (at: number, action: object) => ({ stamp: { at, after: 0 }, action });
  const groups = Array.from({ length: nodes }, (_, number) => [number + 1]);
  const forced = Math.min(terms, 8_000);
  const healed = 50_001 + (terms - forced) * 300_000;
  const command = `set ${"k".repeat(64)} -9223372036854775808`;
  const actions = [
    at(1, { do: "partition", groups }),
    ...Array.from({ length: forced }, (_, number) => at(2 + number, { do: "time_out", node: 1 })),
    at(healed, { do: "mend_all" }),
    at(healed + 1, { do: "time_out", node: 1 }),
    ...Array.from({ length: entries }, (_, number) => at(healed + 150_002 + number, { do: "submit", node: 1, command })),
  ];
  // A recording of another core version needs no fingerprint.
  const run = { ...file, core: 0, settings: { ...file.settings, nodes, rules: {} }, actions, end: { at: healed + 850_000, after: 0 } };
  await lab.open();
  await lab.pause();
  await drop(lab, [{ name: "run.json", content: JSON.stringify(run) }]);
  await expect(lab.page.locator("[data-notice]")).toContainText("another version", { timeout: 30_000 });
  await lab.page.keyboard.press("End");
  await lab.pause();
  await expect(lab.entry("A", entries + 1)).toHaveAttribute("data-status", "known");
}

test("an entry is dashed, then closed when committed, then filled when its node hears of that", async ({ lab, page }) => {
  await send(lab, ["set x 5"]);
  const body = lab.entry("B", 2).locator(".entry-body");
  const state = page.locator('[data-log="B"] .row-state');
  const termColour = await page.locator('[data-log="B"] .row-disc').evaluate((disc) => getComputedStyle(disc).fill);
  await stepUntilStatus(lab, "B", 2, "uncommitted");
  await expect(lab.entry("B", 2).locator("text")).toHaveText(["x=5", "1"]);
  await expect(body).toHaveCSS("stroke-dasharray", "5px, 3px");
  await stepUntilStatus(lab, "B", 2, "committed");
  await expect(lab.entry("A", 2)).toHaveAttribute("data-status", "known");
  await expect(body).toHaveCSS("stroke-dasharray", "5px, 0px");
  await expect(body).not.toHaveCSS("fill", termColour);
  await expect(state).toHaveCount(0);
  await stepUntilStatus(lab, "B", 2, "known");
  await expect(body).toHaveCSS("fill", termColour);
  await expect(state).toHaveText("x=5");
});

/** Opens a cluster whose client keeps writing, until its first entries are folded. */
async function openFullBoard(lab: Lab): Promise<void> {
  await remember(lab.page, "raftarium.newcomer", "no");
  await lab.page.goto("./?seed=2a&writing=1&speed=1/2");
  await expect(lab.page.locator("[data-fold]")).toHaveCount(5);
}

test("pointing at a tile gives its command, and it stays under the pointer while the logs grow", async ({ lab, page }) => {
  await openFullBoard(lab);
  const index = Number(await page.locator('[data-log="B"] [data-tile]').nth(3).getAttribute("data-index"));
  await lab.pause();
  await expect.poll(() => page.locator(".board").evaluate((board) => board.getAnimations({ subtree: true }).length)).toBe(0);
  await lab.entry("B", index).hover();
  await expect(page.locator(".board .tip")).toHaveText(`Entry ${index} of term 1: set n ${index - 1}, applied`);
  const before = await lab.entry("B", index).boundingBox();
  await page.keyboard.press("Space");
  await expect(page.locator("[data-fold]")).toHaveCount(10);
  expect(await lab.entry("B", index).boundingBox()).toEqual(before);
  await page.locator('[data-log="B"] [data-fold]').first().hover();
  await expect(page.locator(".board .tip")).toHaveText(/^Show entries 1\u2013\d+, of term 1$/);
  await lab.command("play").hover();
  await expect(page.locator(".board .tip")).toBeEmpty();
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  test("a tap beside a tile selects it, and its command stands above it", async ({ lab, page }) => {
    await openFullBoard(lab);
    await lab.pause();
    await expect.poll(() => page.locator(".board").evaluate((board) => board.getAnimations({ subtree: true }).length)).toBe(0);
    const last = page.locator('[data-log="E"] [data-tile]').nth(5);
    const index = Number(await last.getAttribute("data-index"));
    const { x, y, width, height } = (await last.boundingBox())!;
    // A mouse, because browsers move a finger's touch to a nearby target by themselves.
    await page.mouse.click(x + width / 2, y + height + 1);
    await expect(lab.entry("E", index)).toHaveAttribute("aria-pressed", "true");
    await expect(page.locator(".board .index.named")).toHaveText(`n=${index - 1}`);
    await expect(page.locator(`[data-entry="E-${index}"]`)).toContainText(`set n ${index - 1}`);
    const sticksOut = (card: Element) => [...card.querySelectorAll("*")].some((part) => part.getBoundingClientRect().right > innerWidth);
    expect(await page.locator("[data-entry]").evaluate(sticksOut)).toBe(false);
  });

  test("a tap on a fold shows its entries, and no sheet covers them", async ({ lab, page }) => {
    await openFullBoard(lab);
    await lab.pause();
    await tap(page, page.locator('[data-log="C"] [data-fold]'));
    await lab.entry("C", 1).and(page.locator("[data-tile]")).click({ trial: true });
    await expect(page.locator("[data-sheet]")).toHaveCount(0);
  });
});

test("hovering over a node highlights its row, and hovering over a row highlights its node", long, async ({ lab, page }) => {
  await send(lab, []);
  await lab.node("B").locator("[data-disc]").hover();
  await expect(page.locator("[data-log][data-lit]")).toHaveAttribute("data-log", "B");
  await expect(page.locator('[data-log="B"] .row-light')).not.toHaveCSS("fill-opacity", "0");
  await page.locator('[data-log="C"] .row-name').hover();
  await expect(page.locator("[data-node][data-lit]")).toHaveAttribute("data-node", "C");
  await expect(page.locator('[data-log="B"] .row-light')).toHaveCSS("fill-opacity", "0");
});

test("a click on a cell shows its entry, and a click on a fold reveals earlier entries", long, async ({ lab, page }) => {
  await openExtremeRun(lab, 3, 30);
  await lab.entry("B", 31).click();
  await expect(page.locator('[data-entry="B-31"]')).toBeVisible();
  await expect(lab.entry("B", 31)).toHaveAttribute("aria-pressed", "true");
  const fold = page.locator('[data-log="B"] [data-fold]').first();
  const last = Number(await fold.getAttribute("data-index"));
  await expect(fold).toHaveAccessibleName(`Show entries 1\u2013${last}, of term 1001`);
  await expect(lab.entry("B", last - 1)).toHaveCount(0);
  await fold.click();
  for (const index of [last - 1, last]) await expect(lab.entry("B", index)).toContainText("k…=-922");
});

test("arrow keys, Home and End move along rows and columns, and leave the time as it is", long, async ({ lab, page }) => {
  await send(lab, ["set x 1", "set x 2"]);
  await stepUntilStatus(lab, "C", 3, "known");
  const time = await lab.timeline().getAttribute("aria-valuenow");
  await lab.entry("A", 1).focus();
  const moves = [
    ["ArrowRight", "A", 2], ["ArrowDown", "B", 2], ["End", "B", 3], ["ArrowRight", "B", 3], ["ArrowDown", "C", 3],
    ["ArrowDown", "C", 3], ["ArrowLeft", "C", 2], ["ArrowUp", "B", 2], ["Home", "B", 1],
  ] as const;
  for (const [key, node, index] of moves) {
    await page.keyboard.press(key);
    await expect(lab.entry(node, index), key).toBeFocused();
  }
  await expect(page.locator('[data-index][tabindex="0"]')).toHaveCount(1);
  await expect(lab.timeline()).toHaveAttribute("aria-valuenow", time!);
  await page.keyboard.press("Enter");
  await expect(page.locator('[data-entry="B-1"]')).toBeVisible();
});

test("a short command is shown in full next to its term on a phone", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 320, height: 568 });
  // The large cells have run out then.
  await send(lab, ["set x 5", "set x 6", "set x 7", "set x 8"]);
  await stepUntilStatus(lab, "C", 5, "known");
  await expect(lab.entry("C", 5).locator("text")).toHaveText(["x=8", "1"]);
});

/** The texts that reach beyond their cell. Measures in the cell's own coordinates, so animations do not matter. */
function textsOutsideCells(cells: SVGGElement[], slack: number): string[] {
  return cells.flatMap((cell) => {
    const body = cell.querySelector<SVGRectElement>(".entry-body")!.getBBox();
    const leaves = (text: SVGTextElement) => {
      const { x, y, width, height } = text.getBBox();
      // The letters are less high than their line.
      const air = (height - Number.parseFloat(getComputedStyle(text).fontSize)) / 2;
      return Math.max(body.x - x, x + width - body.x - body.width, body.y - y - air, y + height - air - body.y - body.height) > slack;
    };
    return [...cell.querySelectorAll("text")].filter(leaves).map((text) => text.textContent ?? "");
  });
}

for (const nodes of [3, 11])
  test(`a long log, long commands and a high term fit into the board: ${nodes} nodes`, longVariant(nodes === 11), async ({ lab, page }) => {
    const entries = nodes === 3 ? 1_000 : 100;
    await openExtremeRun(lab, nodes, entries, nodes === 3 ? 10_000 : 1_000);
    await expect(lab.entry("A", entries + 1)).toContainText(nodes === 3 ? / 10\d{3}$/ : / 1001$/);
    for (const [width, height] of [[1280, 720], [320, 568]] as const) {
      await page.setViewportSize({ width, height });
      const faults = async () => {
        const { words, discs, tooWide } = await boxes(lab);
        const outside = words.filter((box) => box.left < -SLACK || box.right > width + SLACK).map(({ name }) => `${name} leaves the window`);
        const leaving = await page.locator("[data-log] [data-index]").evaluateAll(textsOutsideCells, SLACK);
        return [...new Set([...leaving, ...outside, ...collisions(words, words), ...foreign(words, discs), ...(tooWide ? ["scrolls sideways"] : [])])];
      };
      await expect.poll(faults, `${width} pixels`).toEqual([]);
      await expect(page.locator("[data-log]:visible")).toHaveCount(nodes);
      const cell = await lab.entry("A", entries + 1).locator(".entry-body").getAttribute("height");
      expect(Number(cell), `height of a cell at ${width} pixels`).toBeGreaterThanOrEqual(16);
      await page.screenshot({ path: `results/screens/board-extreme-${nodes}-${width}.png` });
    }
  });

test("the state column counts the keys that it has no room for", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await send(lab, ["set a 1", "set b 2", "set c 3", "set temperature 21"]);
  await stepUntilStatus(lab, "B", 5, "known");
  await expect(page.locator('[data-log="A"] .row-state')).toHaveText(["c=3", /^temp.*=21$/]);
  await expect(page.locator('[data-log="A"] .row-more')).toHaveText("…");
});

const FIGURE_7 = ["1114455666", "111445566", "1114", "11144556666", "111445566677", "1114444", "11122233333"];

/** Opens figure 7 with the paper's labels, and asks both questions. */
async function askAboutFigure7({ page }: Lab): Promise<void> {
  const rows = FIGURE_7.map((terms, row) => (row ? `(${"abcdef"[row - 1]}):${[...terms]}` : `${[...terms]},stopped`));
  await page.goto(`./#logs/${rows.join("/")}`);
  await expect(page.locator(".row-name")).toContainText([..."abcdef"]);
  await expect(page.locator(".row-label")).toHaveCount(0);
  await expect(page.locator(".board:is([data-can-win], [data-safe]), [data-election], [data-unsafe]")).toHaveCount(0);
  for (const question of ["who-can-win", "which-are-safe"]) await page.locator(`[data-command="${question}"]`).click();
  await expect(page.locator('.board[data-can-win="BDE"][data-safe="9"]')).toBeVisible();
}

for (const [width, height] of [[390, 844], [1366, 650]] as const)
  test(`figure 7 is whole, with its labels and answers: ${width} pixels`, long, async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await askAboutFigure7(lab);
    for (const [row, terms] of FIGURE_7.entries()) await expect(page.locator(`[data-log="${"ABCDEFG"[row]}"] [data-index]`)).toHaveText([...terms]);
    await expect(page.locator(".election")).toContainText(["stopped", "can win: 4", "cannot: 2", "can win: 5", "can win: 6", "cannot: 3", "cannot: 1"]);
    await expect(page.locator(".board")).toBeInViewport({ ratio: 0.99 });
    await lab.entry("G", 11).click({ trial: true });
    expect(await page.locator("[data-log] [data-index]").evaluateAll(textsOutsideCells, SLACK)).toEqual([]);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `results/screens/figure-7-${width}-${colorScheme}.png`, animations: "disabled" });
    }
  });

test("Enter on an unsafe entry plays its loss, and the board marks its copies", long, async ({ lab, page }) => {
  await askAboutFigure7(lab);
  await lab.entry("D", 10).press("Enter");
  await expect(page.locator(".board [data-followed]")).toHaveCount(3);
  await expect(page.locator(".board .verdict").first()).toHaveText("entry 10 of term 6: 3 copies");
});

test("on a phone, no panel covers the board after a click on an unsafe entry", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await askAboutFigure7(lab);
  await lab.entry("D", 10).click();
  await expect(page.locator(".followed-column")).toBeVisible();
  await expect(page.locator(".why")).toHaveCount(0);
  await lab.entry("G", 1).click({ trial: true });
});

test("the label of matchIndex keeps clear of its square", long, async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("./#tour/repair/match-index");
  const label = page.locator(".board .progress text", { hasText: "matchIndex 4" }).first();
  const gap = (text: SVGTextElement) => (text.previousElementSibling as SVGPathElement).getBBox().x - text.getBBox().x - text.getBBox().width;
  await expect.poll(() => label.evaluate(gap)).toBeGreaterThan(2);
});

test("on a phone, a lesson's struck entry is as large as the other entries, and no term is cut off", async ({ lab, page }) => {
  const heights = (selector: string) => page.locator(selector).evaluateAll((all) => all.map((body) => body.getBoundingClientRect().height));
  for (const [stop, heightMin] of [["figure-8/replaced", 17], ["partition/one-truth", 11]] as const) {
    await page.setViewportSize({ width: 390, height: 664 });
    await page.goto(`./#tour/${stop}`);
    await expect(page.locator(`[data-stop="${stop.split("/")[1]}"]`)).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
    const struck = await heights('.board [data-status="lost"] .entry-body');
    const others = await heights(".board .entry:not([data-stacked]) .entry-body");
    expect(struck, stop).not.toEqual([]);
    expect(Math.min(...struck), stop).toBeGreaterThan(Math.max(heightMin, 0.9 * Math.min(...others)));

    await lab.command("legend").click();
    await expect(page.locator(".legend")).toBeVisible();
    await page.keyboard.press("Escape");
    await page.setViewportSize({ width: 664, height: 390 });
    await expect.poll(async () => (await page.locator(".board").boundingBox())!.x).toBeGreaterThan(150);
    expect((await page.locator(".board .entry-term").allTextContents()).filter((term) => !/\d$/.test(term)), stop).toEqual([]);
    await expect(page.locator(".course-bar")).toBeInViewport({ ratio: 1 });
  }
});
