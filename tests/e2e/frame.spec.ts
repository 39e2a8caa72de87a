// The frame that the opening, the lab and the lessons share, and the lab's quiet arrival in it.
import type { Page } from "@playwright/test";
import { daily, expect, loadAfresh, test, type Lab } from "./lab.ts";
import { crowding } from "./layout-faults.ts";
import { linkTo } from "./own-lesson.ts";
import { settle } from "./waits.ts";

const boxes = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((all) => all.map((one) => one.getBoundingClientRect()).map(({ x, y, width, height }) => [x, y, width, height].map(Math.round)));

async function watchOpening(lab: Lab): Promise<void> {
  await lab.page.emulateMedia({ reducedMotion: "reduce" });
  await lab.arrive();
  await lab.skipTo(lab.page.locator("[data-ending]"));
}

async function enterLab(lab: Lab): Promise<void> {
  await lab.page.locator('[data-door="lab"]').click();
  await expect(lab.command("scenes")).toBeVisible();
  await lab.page.evaluate(() => nextFrame().then(settled));
}

/** Runs in the page. Counts the controls in sight, without those of the stage's drawing, and all words and numbers. */
function count(): { controls: number; words: number } {
  const isSeen = (one: Element) => {
    for (let at: Element | null = one; at; at = at.parentElement) if (getComputedStyle(at).clipPath !== "none") return false;
    return one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !one.closest(".skip, option, title");
  };
  const controls = [...document.querySelectorAll("#app :is(a, button, .field, .speed, .switch, [role=slider])")].filter(isSeen);
  const walker = document.createTreeWalker(document.getElementById("app")!, NodeFilter.SHOW_TEXT);
  let words = 0;
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement!.closest(":not(raft-text, raft-inline)")!;
    if (isSeen(parent)) words += walker.currentNode.textContent!.match(/\S*[\p{L}\d]\S*/gu)?.length ?? 0;
  }
  return { controls: controls.length, words };
}

for (const [width, height] of [[1366, 650], [390, 664], [1920, 1080], [1024, 768], [844, 390]] as const)
  test(`stage, caption and strong button have one place in opening, lab, chapter and card: ${width}x${height} @chromium`, daily(width === 1366 || width === 390), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    const frame = () => boxes(page, ".stage, .frame-caption, .frame-actions > :last-child");
    const picture = () => boxes(page, "[data-disc], [data-log] [data-index], .frame-caption");
    await watchOpening(lab);
    const [places, parts] = [await frame(), await picture()];
    expect(parts).toHaveLength(5 + 15 + 1);
    await enterLab(lab);
    expect(await frame(), "the lab").toEqual(places);
    expect(await picture(), "nodes, cells and caption").toEqual(parts);
    for (const [address, name] of [["tour/repair/refuse", "repair"], ["gallery/figure-8", "figure-8"]]) {
      await loadAfresh(page, `./#${address}`);
      await expect(page.locator(`.course[data-tour="${name}"]`)).toBeVisible();
      expect(await frame(), address).toEqual(places);
    }
  });

test("lab arrives with few controls and words, and Tab soon reaches pause", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await watchOpening(lab);
  await enterLab(lab);
  if (await lab.isPaused()) await lab.command("play").click();
  await page.mouse.move(0, 0);
  await lab.expectPlaying();
  const { controls, words } = await page.evaluate(count);
  test.info().annotations.push({ type: "in sight", description: `${controls} controls, ${words} words` });
  expect(controls).toBeLessThanOrEqual(24);
  expect(words).toBeLessThanOrEqual(170);
  await page.locator("a.skip").focus();
  for (let presses = 1; presses < 12 && (await page.locator(".play:focus").count()) === 0; presses++) await page.keyboard.press("Tab");
  await expect(lab.command("play")).toBeFocused();
});

test("panel opens for a step without moving the ring, and only the visitor's own choice is remembered", async ({ lab, page }) => {
  test.slow();
  const story = page.locator(".story-line").first();
  await lab.open({ seed: "2a", speed: "1", hasPanel: false });
  await lab.leader();
  await lab.pause();
  await expect(story).toHaveCount(0);
  const ring = await boxes(page, "[data-disc]");
  await lab.command("step").click();
  await expect(page.locator(".step-parts")).toBeVisible();
  expect(await boxes(page, "[data-disc]")).toEqual(ring);
  await page.keyboard.press("Escape");
  await expect(page.locator(".step-parts")).toHaveCount(0);
  await lab.command("step").click();
  await expect(page.locator(".step-parts"), "the next step opens it again").toBeVisible();
  await lab.command("play").click();
  await loadAfresh(page, "./?seed=2b");
  await lab.leader();
  await expect(story).toHaveCount(0);

  await lab.command("tab-feed").click();
  await loadAfresh(page, "./?seed=2c");
  await expect(story).toBeVisible();
  await lab.command("close-panel").click();
  await loadAfresh(page, "./?seed=2d");
  await lab.leader();
  await expect(story).toHaveCount(0);
});

// Firefox's driver does not always count the two clicks as a double click.
test("button that undoes a fault takes the place of its cause, and a double click does not press it @chromium", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1", hasPanel: false });
  for (const [cause, cure] of [["stop-leader", "repair-all"], ["split-network", "mend-all"]] as const) {
    await lab.leader();
    const place = await lab.command(cause).boundingBox();
    await lab.command(cause).dblclick();
    await settle(page);
    expect(await lab.command(cure).boundingBox()).toEqual(place);
    await lab.command(cure).click();
    await expect(lab.command(cause)).toBeVisible();
  }
});

for (const [width, height] of [[1366, 650], [1093, 520], [800, 720]] as const)
  test(`lesson with the longest texts gets smaller type, and no smaller stage: ${width}x${height}`, daily(width === 1366), async ({ page }) => {
    await page.setViewportSize({ width, height });
    const words = (count: number) => Array.from({ length: count }, (_, at) => ["follower", "replaces", "the", "entry"][at % 4]).join(" ");
    const answers = [1, 2, 3].map((number) => `answer: ${number} ${words(7)} | one leader`).join("\n");
    const stops = `stop: short\nsay: One. Two.\nstop: long\nsay: A ${words(29)}.\nstop: asks\nsay: A ${words(29)}.\nask: Which ${words(14)}?\n${answers}\nwait: is elected`;
    await page.goto(`./#${linkTo(`chapter: mine\ntitle: Mine\nsummary: Mine.\n${stops}`)}`);
    await expect(page.locator(".lesson-first")).toHaveText("One.");
    const stage = await boxes(page, ".stage");
    for (const stop of ["long", "asks"]) {
      await page.keyboard.press("PageDown");
      await expect(page.locator(".course")).toHaveAttribute("data-stop", stop);
      const [band, text] = await boxes(page, ".frame-caption, .lesson-caption");
      expect(text![3], `height of the text at ${stop}`).toBeLessThanOrEqual(band![3]!);
      expect(await boxes(page, ".stage")).toEqual(stage);
      expect((await page.evaluate(crowding)).faults).toEqual([]);
    }
  });
