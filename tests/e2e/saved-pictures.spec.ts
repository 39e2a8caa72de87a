// What is saved equals what is shown: seeded moments, strips and histories, in both themes.
import { writeFile } from "node:fs/promises";
import type { Locator, Page } from "@playwright/test";
import { download } from "./download.ts";
import { daily, expect, type Lab, long, test, THEMES } from "./lab.ts";
import { type Box, DENSITY, difference, drawn, type Region, regionOf, screenshotOf, TOLERANCE, useInstalledFonts } from "./pixels.ts";
import { seeded } from "./seeded.ts";
import { settle } from "./waits.ts";

/** Draws a whole number between two others, both included. */
type Draw = (least: number, most: number) => number;

function draws(stream: number): Draw {
  const next = seeded(stream);
  return (least, most) => Math.floor(next(least, most + 1));
}

const WINDOWS = [{ width: 1366, height: 650 }, { width: 390, height: 844 }, { width: 1920, height: 1080 }];
const STOPS = ["tour/partition", "tour/repair", "tour/safety", "tour/figure-8", "tour/elections", "gallery/figure-8"];
const pick = <T>(draw: Draw, all: readonly T[]): T => all[draw(0, all.length - 1)];
const numbers = (text = "") => (text.match(/-?[\d.]+/g) ?? []).map(Number);

test.use({ deviceScaleFactor: DENSITY });
test.beforeEach(({ page }) => useInstalledFonts(page));

/** Plays a run with faults, and pauses it. */
async function playLab(lab: Lab, draw: Draw, faults: string[]): Promise<void> {
  await lab.open({ seed: draw(1, 999).toString(16), nodes: draw(3, 7), speed: "1" });
  await lab.leader();
  await lab.pause();
  await lab.choose("keep-writing");
  for (const fault of faults) {
    await lab.playFor(draw(50, 400));
    if (fault === "cut") await lab.clickLink("A-B");
    else await lab.choose(fault);
    await lab.playFor(draw(500, 900));
  }
}

/** Office programs know no CSS, and only the colours of SVG 1.1. Text must stay inside the picture. */
async function expectPlain(page: Page, svg: string, sentences: string[]): Promise<void> {
  expect(svg).not.toMatch(/<script|class=|style=|foreignObject|href=|paint-order|pathLength|(fill|stroke)="(?!#[\da-f]{6}"|none"|url\(#)/);
  const alone = await page.context().newPage();
  await alone.goto(`data:image/svg+xml;base64,${Buffer.from(svg).toString("base64")}`);
  const { words, outside } = await alone.evaluate(() => {
    const texts = [...document.querySelectorAll<SVGTextElement>("svg > text, g:has(> [id^=logs]) > text")];
    const isOutside = (text: SVGTextElement) => {
      const [box, frame] = [text, text.parentElement!.querySelector(":scope > rect")!].map((one) => one.getBoundingClientRect());
      return box.left < frame.left || box.right > frame.right || box.bottom > frame.bottom;
    };
    return { words: texts.map((text) => text.textContent).join(""), outside: texts.filter(isOutside).map((text) => text.textContent) };
  });
  await alone.close();
  expect(outside).toEqual([]);
  for (const sentence of sentences) expect(words.replace(/\s/g, "")).toContain(sentence.replace(/\s/g, "").replace("\uffff", "\ufffd"));
}

/** Also makes sure that the comparison would notice a cell that is missing, or black. */
async function expectEqual(drawing: Locator, region: Region, draw: Draw, files: [string, Buffer, Box?][]): Promise<void> {
  const page = drawing.page();
  for (const [name, file, part] of files) {
    const shot = await screenshotOf(drawing, region, name === "PNG");
    const found = await difference(page, shot, file, part);
    // This variable prints the figures from which to choose the tolerance.
    if (process.env.RAFTARIUM_DIFFERENCES) console.log("equal", name, found.size);
    if (found.size > TOLERANCE) for (const [side, bytes] of [["page", shot], ["saved", file]] as const) await writeFile(test.info().outputPath(`${name} ${side}.png`), bytes);
    expect.soft(found.size, `${name} differs at ${found.x}, ${found.y}`).toBeLessThanOrEqual(TOLERANCE);
  }
  const { x, y, width, height } = region.clip;
  const cells = drawing.locator(".entry:not([data-fold])");
  const boxes = await cells.evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
  const inside = [...boxes.keys()].filter((at) => boxes[at].width > 0 && boxes[at].left >= x && boxes[at].right <= x + width && boxes[at].top >= y && boxes[at].bottom <= y + height);
  if (inside.length === 0) return;
  const filter = pick(draw, ["opacity(0)", "brightness(0)"]);
  await cells.nth(pick(draw, inside)).evaluate((cell: SVGElement, filter) => void (cell.style.filter = filter), filter);
  const { size } = await difference(page, await screenshotOf(drawing, region), files[0][1]);
  if (process.env.RAFTARIUM_DIFFERENCES) console.log("spoilt", filter, size);
  expect(size, `a cell with ${filter}`).toBeGreaterThan(TOLERANCE);
}

async function expectStageSaved(lab: Lab, draw: Draw): Promise<void> {
  const { page } = lab;
  const stage = page.locator(".stage-svg");
  await stage.evaluate((svg) => void (svg.parentElement!.inert = true));
  const standStill = async () => {
    await settle(page);
    await page.waitForFunction(() => document.getAnimations().every((one) => one.playState !== "running"), null, { polling: 20 });
  };
  // On a phone, a notice takes room from the stage.
  const save = async (press: () => Promise<void>) => {
    const file = await download(page, press);
    await expect(lab.command("dismiss")).toBeVisible();
    await lab.command("dismiss").click();
    await standStill();
    return file;
  };
  if (await lab.command("dismiss").isVisible()) await lab.command("dismiss").click();
  await standStill();
  const sentence = (await page.locator(".caption-says, .course-caption").first().textContent())!;
  const { name, bytes } = await save(() => lab.share("save-svg"));
  const svg = bytes.toString();
  expect(name).toMatch(/^raftarium-\w+-\d+ms\.svg$/);
  expect(svg).toMatch(/seed \w+ \u00b7 [\d.]+ s \u00b7 term \d/);
  const png = (await save(() => lab.choose("save-png"))).bytes;
  const [, top] = numbers(svg.match(/viewBox="([^"]+)"/)![1]);
  const [firstLine] = numbers(svg.match(/<\/g>\s*<text x="[^"]+" y="([^"]+)"[^>]*text-anchor="middle"[^>]*>(?!.*<\/g>)/s)![1]);
  const region = await regionOf(stage, top, firstLine - 20);
  const { x, y, width, height } = region.box;
  // The PNG has two pixels for each unit.
  await expectEqual(stage, region, draw, [["SVG", drawn(svg, region)], ["PNG", png, { x: 2 * x, y: 2 * (y - top), width: 2 * width, height: 2 * height }]]);
  await expectPlain(page, svg, [sentence]);
}

async function expectStripSaved(lab: Lab, draw: Draw): Promise<void> {
  const { page } = lab;
  const svg = (await download(page, () => lab.command("strip-save").click())).bytes.toString();
  // On a phone, the strip would move when the notice about the file ends.
  await lab.command("dismiss").click();
  await settle(page);
  const panels = await page.locator("[data-strip-panel] svg").all();
  // The file has its panels in other places, and at another size.
  const matrices = [...svg.matchAll(/<g transform="matrix\(([^"]+)\)">(?:<text[^>]*>[^<]*<\/text>)+<g id="logs-\d+" transform="matrix\(([^"]+)\)"/g)];
  expect(matrices).toHaveLength(panels.length);
  for (const at of new Set([draw(0, panels.length - 1), panels.length - 1])) {
    await panels[at].evaluate((svg) => svg.scrollIntoView({ block: "center" }));
    const { clip, box } = await regionOf(panels[at]);
    const [outer, inner] = [numbers(matrices[at][1]), numbers(matrices[at][2])];
    const [scale, left, top] = [inner[0], outer[4] + inner[4], outer[5] + inner[5]];
    const region = { clip, box: { x: left + box.x * scale, y: top + box.y * scale, width: box.width * scale, height: box.height * scale } };
    await expectEqual(panels[at], region, draw, [[`panel ${at + 1}`, drawn(svg, region)]]);
  }
  await expectPlain(page, svg, await page.locator("#strip-title, .strip-says, .strip-why").allTextContents());
}

/** Logs that leaders could have written, so that most have a history. */
function table(draw: Draw): string {
  const logs: number[][] = Array.from({ length: draw(2, 6) }, () => []);
  for (let term = 1, last = draw(1, 5); term <= last; term++) {
    const log = [...pick(draw, logs), ...Array<number>(draw(1, 4)).fill(term)];
    for (let copies = draw(1, logs.length); copies > 0; copies--) logs[draw(0, logs.length - 1)] = log.slice(0, draw(log.length - 1, log.length));
  }
  const name = pick(draw, ["", "S", "Rechenzentrum-"]);
  return logs.map((log, at) => (name && `${name}${at + 1}:`) + (log.join(",") || "-")).join("/");
}

const SUBJECTS: Record<string, (lab: Lab, draw: Draw, round: number) => Promise<void>> = {
  async "a split"(lab, draw) {
    await playLab(lab, draw, ["split-network"]);
    await expectStageSaved(lab, draw);
  },
  async "a history"(lab, draw, round) {
    await lab.page.goto(round === 0 ? "./#logs" : `./#logs/${table(draw)}`);
    await lab.command("logs-history").click();
    await expectStripSaved(lab, draw);
  },
  async "a moment"(lab, draw) {
    await playLab(lab, draw, [pick(draw, ["cut", "stop-leader"]), pick(draw, ["add-node", "preset-flaky"])]);
    await expectStageSaved(lab, draw);
  },
  async "a strip"(lab, draw, round) {
    if (round % 4 === 1) {
      await lab.page.goto(`./?seed=2a#rules/${pick(draw, ["commit", "win"])}`);
      await lab.command("rule-prepared").click();
      await lab.command("bet-loses-data").click();
      await expect(lab.command("strip-save")).toBeVisible({ timeout: 90_000 });
    } else {
      await playLab(lab, draw, ["split-network", "mend-all", "stop-leader"]);
      await lab.choose("summary");
    }
    await expectStripSaved(lab, draw);
  },
  async "a lesson"(lab, draw) {
    await lab.page.emulateMedia({ reducedMotion: "reduce" });
    await lab.page.goto(`./#${pick(draw, STOPS)}`);
    for (let stops = draw(1, 3); stops > 0; stops--) await lab.nextStop();
    await lab.page.evaluate(async () => { for (let frame = 0; frame < 2_000 && document.querySelector(".app[data-playing=true]"); frame++) await nextFrame(); });
    await expectStageSaved(lab, draw);
  },
};

for (let round = 0; round < 20; round++)
  for (const [at, [name, check]] of Object.entries(SUBJECTS).entries()) {
    const theme = THEMES[(round + at) % 2];
    test(`a saved picture of ${name} equals the page: ${theme}, case ${round}`, { tag: ["@chromium", ...daily(round === 0).tag] }, async ({ lab, page }) => {
      test.slow();
      await page.emulateMedia({ colorScheme: theme });
      await page.setViewportSize(WINDOWS[round % WINDOWS.length]);
      await check(lab, draws(5 * round + at), round);
    });
  }

test("any name stays inside a saved strip, and the file stays valid @chromium", async ({ lab, page }) => {
  await page.goto(`./#logs/${encodeURIComponent("东京数据中心第一服务器".repeat(2))}:1,2/${encodeURIComponent("a\uffff<b>")}:1&history`);
  const svg = (await download(page, () => lab.command("strip-save").click())).bytes.toString();
  await expectPlain(page, svg, await page.locator(".strip-says").allTextContents());
});

test("a printed history has all entries, and its pale cells are paler than the filled ones @chromium", long, async ({ page }) => {
  await page.goto(`./#logs/${Array(40).fill(1).join(",")}/1/1&history`);
  await expect(page.locator("[data-strip-panel]")).toHaveCount(1);
  // A4 without its margins.
  await page.setViewportSize({ width: 703, height: 1032 });
  await page.emulateMedia({ media: "print" });
  const last = (await page.locator(".strip .entry", { hasText: "1" }).nth(39).boundingBox())!;
  expect(last.x + last.width).toBeLessThan(703);
  const lightness = (status: string) =>
    page.locator(`.strip [data-status="${status}"] .entry-body`).first().evaluate((body) => {
      const context = new OffscreenCanvas(1, 1).getContext("2d")!;
      context.fillStyle = getComputedStyle(body).fill;
      context.fillRect(0, 0, 1, 1);
      return context.getImageData(0, 0, 1, 1).data[1];
    });
  expect(await lightness("uncommitted")).toBeGreaterThan((await lightness("known")) + 20);
});

test("a saved picture has the note, and that of a table has no variant and no hint", async ({ lab, page }) => {
  const saved = async () => (await download(page, () => lab.choose("save-svg"))).bytes.toString().match(/<title>.*/s)![0];
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await lab.command("share").click();
  await page.locator('[data-field="note"]').pressSequentially("Watch <B>");
  await page.keyboard.press("Escape");
  expect(await saved()).toContain("Watch &lt;B&gt;");

  await page.goto("./#logs");
  await page.getByRole("button", { name: "Who can win?" }).click();
  await expect(page.locator(".caption-why")).toContainText("Choose an answer");
  const table = await saved();
  expect(table).toContain("A majority is 4.");
  expect(table).not.toMatch(/Choose|extensions|Figure 2/);
});
