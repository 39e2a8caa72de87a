// The page's own fonts: which characters they contain, when they load, and that the layout does not move.
import { readdir, readFile } from "node:fs/promises";
import { expect, long, test } from "./lab.ts";

const FONT = /\.woff2$/;
const ROOT = new URL("../../", import.meta.url);
/** The directories with the page's texts, as in web/fonts/make.py. */
const SOURCES = ["web/src", "crates/raft-lab/src", "crates/raft-narration/src", "web/cards.txt", "crates/raft-lessons/chapters", "crates/raft-lessons/challenges", "crates/raft-sim/src/story"];

/** The characters beyond ASCII that people read in the page. */
async function characters(): Promise<string[]> {
  const found = new Set<string>();
  for (const source of SOURCES)
    for (const name of source.endsWith(".txt") ? [source] : (await readdir(new URL(source, ROOT), { recursive: true })).map((name) => `${source}/${name}`)) {
      if (!/\.(rs|txt)$/.test(name) || /tests/.test(name)) continue;
      const text = await readFile(new URL(name, ROOT), "utf8");
      const escaped = text.replace(/\\u\{(\w+)\}/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)));
      for (const character of escaped) if (/[^\0-\u00a0\u2000-\u200f\ufeff]/u.test(character)) found.add(character);
    }
  return [...found];
}

test("Inter has every character that the page uses", async ({ lab, page }) => {
  await lab.open();
  const missing = await page.evaluate(async (characters) => {
    await document.fonts.load("40px Inter");
    const context = document.createElement("canvas").getContext("2d")!;
    const width = (character: string, other: string) => {
      context.font = `40px Inter, ${other}`;
      return context.measureText(character).width;
    };
    return characters.filter((character) => width(character, "serif") !== width(character, "monospace"));
  }, await characters());
  expect(missing, "run web/fonts/make.py").toEqual([]);
});

test("the fonts load once, after the program", long, async ({ lab, page }) => {
  await lab.open();
  await page.evaluate(() => document.fonts.ready);
  const loaded = await page.evaluate(() =>
    (performance.getEntriesByType("resource") as PerformanceResourceTiming[]).map(({ name, startTime, responseEnd }) => ({ name, startTime, responseEnd })),
  );
  const program = loaded.find(({ name }) => /raftarium-web-\w+_bg\.wasm$/.test(name));
  const fonts = loaded.filter(({ name }) => FONT.test(name));
  expect(fonts).toHaveLength(2);
  for (const font of fonts) expect(font.startTime, font.name).toBeGreaterThanOrEqual(program?.responseEnd ?? Infinity);
});

test("the layout does not move when the fonts arrive", long, async ({ lab, page }) => {
  let release = () => {};
  const held = new Promise<void>((done) => (release = done));
  await page.route(FONT, async (route) => {
    await held;
    await route.continue();
  });
  // The load event may wait for the fonts.
  await page.goto("./?seed=2a", { waitUntil: "commit" });
  await expect(lab.nodes().first()).toBeVisible();
  await lab.pause();
  const texts = () =>
    page.locator("header a, header button, .caption-says, .speed-label, [data-clock]").evaluateAll((elements) =>
      elements.map((element) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        return { text: element.textContent, x, y, width, height };
      }),
    );
  const before = await texts();
  release();
  await page.evaluate(() => document.fonts.load("1em Inter"));
  await page.evaluate(() => document.fonts.ready);
  const after = await texts();
  expect(after).toHaveLength(before.length);
  for (const [at, { text, x, y, width, height }] of before.entries()) {
    expect(Math.abs(after[at].y - y) + Math.abs(after[at].height - height), `"${text}" moves down`).toBeLessThan(1.5);
    // A centred text grows to both sides.
    const moves = [after[at].x - x, after[at].x - x + (after[at].width - width) / 2].map(Math.abs);
    expect(Math.min(...moves), `"${text}" moves sideways`).toBeLessThan(12);
    expect(Math.abs(after[at].width - width), `"${text}" becomes wider`).toBeLessThan(8 + width * 0.05);
  }
});
