// From the sentence of a lesson to its step and back, and what a lecturer needs.
import { type Locator, type Page } from "@playwright/test";
import { download } from "./download.ts";
import { expect, findings, type Lab, long, test, tripleClick, travel } from "./lab.ts";
import { letFramesPass } from "./waits.ts";

const parts = (page: Page) => page.locator(".step-parts");
const course = (page: Page) => page.locator(".course");
const says = (page: Page) => page.locator("[data-caption] .caption-says");
const fontSize = (text: Locator) => text.evaluate((one) => Number.parseFloat(getComputedStyle(one).fontSize) * one.currentCSSZoom);

async function at(lab: Lab, hash: string): Promise<void> {
  await lab.page.goto(`./#${hash}`);
  await expect(course(lab.page)).toBeVisible();
}

for (const [width, height] of [[1366, 650], [390, 664]] as const)
  test(`a sentence opens its step, paused and with the four parts, and Back returns to it: ${width}x${height}`, async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await at(lab, "tour/repair/refuse");
    await expect(lab.command("open-in-lab")).toHaveText("Show step: C refuses");
    expect(await findings(lab)).toEqual([]);
    await lab.command("open-in-lab").click();
    await expect(says(page)).toContainText("C refuses");
    await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
    await expect(parts(page).locator("dt")).toHaveCount(4);
    for (const label of await parts(page).locator("dt").all()) await expect(label).toBeInViewport();
    await expect(parts(page)).toContainText("prevLogIndex 4");
    await lab.command("step").click();
    await expect(says(page)).not.toContainText("C refuses");
    await expect(lab.command("back-to-lesson")).toBeInViewport({ ratio: 1 });
    await travel(page, "back");
    await expect(course(page)).toHaveAttribute("data-stop", "refuse");
  });

test("an open question has no step, and the lab waits at the moment in sight", async ({ lab, page }) => {
  await at(lab, "tour/repair/question");
  await expect(lab.command("open-in-lab")).toHaveText("Open in lab");
  await lab.command("open-in-lab").click();
  await expect(says(page)).toContainText("C is restarted");
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(parts(page)).toHaveCount(0);
});

test("Step from the search opens the step of a card's sentence, or else the next one", async ({ lab, page }) => {
  await at(lab, "gallery/double-vote/rule-on");
  await lab.choose("step");
  await expect(says(page)).toContainText("C refuses");
  await expect(parts(page)).toBeVisible();
  await at(lab, "gallery/double-vote");
  await lab.choose("step");
  await expect(parts(page)).toBeVisible();
});

for (const isPresented of [false, true])
  test(`Space and a button pause a moving step of the tour, and let it go on${isPresented ? ", in a presentation" : ""}`, async ({ lab, page }) => {
    const picture = () => page.locator("[data-message]").evaluateAll((all) => all.map((one) => JSON.stringify(one.getBoundingClientRect())).join());
    await at(lab, "tour/write/replicate");
    if (isPresented) await lab.choose("slides");
    for (const press of [() => page.keyboard.press("Space"), () => lab.command("course-pause").click()]) {
      await expect(lab.command("course-pause")).toHaveAccessibleName(/^Pause/);
      await press();
      await expect(lab.command("course-pause")).toHaveAccessibleName(/^Play/);
      await letFramesPass(page, 30);
      const frozen = await picture();
      await letFramesPass(page, 30);
      expect(await picture()).toBe(frozen);
      await expect(course(page)).toHaveAttribute("data-progress", "waits");
      await press();
      await expect.poll(picture).not.toBe(frozen);
    }
    await expect(course(page)).toHaveAttribute("data-progress", "done");
    await page.keyboard.press("Space");
    await expect(course(page)).toHaveAttribute("data-stop", "commit");
  });

for (const [width, height, pixels] of [[1366, 650, 16], [1920, 1080, 26], [1024, 768, 16]] as const)
  test(`a presentation shows the parts of each step whole and large: ${width}x${height}`, width === 1366 ? {} : long, async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await at(lab, "tour/repair/refuse");
    await lab.command("open-in-lab").click();
    await lab.choose("slides");
    const scroller = page.locator(".scroll", { has: parts(page) });
    for (let step = 0; step < 8; step += 1) {
      await expect(parts(page)).toBeInViewport({ ratio: 1 });
      expect(await scroller.evaluate((one) => one.scrollHeight - one.clientHeight)).toBe(0);
      expect(await fontSize(parts(page).locator("dt").first())).toBeGreaterThanOrEqual(pixels);
      const before = (await lab.clock()) + (await parts(page).innerText());
      await page.keyboard.press("ArrowRight");
      await expect.poll(async () => (await lab.clock()) + (await parts(page).innerText())).not.toBe(before);
    }
    expect(await findings(lab)).toEqual([]);
  });

test("a look at a step survives a reload, and leaves the lab as it was", async ({ lab, page }) => {
  await lab.open({ seed: "2a", nodes: 7 });
  await lab.nodeCommand("G", "stop");
  await page.evaluate(() => void (location.hash = "gallery/late-vote/rule-on"));
  await expect(lab.command("open-in-lab")).toHaveText("Show step: A ignores");
  await lab.command("open-in-lab").click();
  await page.reload();
  await expect(says(page)).toContainText("A ignores a vote reply from B");
  await lab.command("back-to-lesson").click();
  await expect(course(page)).toHaveAttribute("data-stop", "rule-on");
  await page.locator('[data-place="lab"]').click();
  await expect(lab.node("G")).toHaveAttribute("data-state", "stopped");
  await expect(lab.command("back-to-lesson")).toHaveCount(0);
});

test("a lecture on log repair is prepared, saved, and played in another profile", async ({ lab, page, browser }) => {
  await page.goto("./#logs/1,1,2,2/1,1/1,1,3,3/1");
  await lab.command("run-from-here").click();
  await page.keyboard.press("*");
  await lab.nodeCommand("C", "time-out");
  for (const moment of ["C becomes leader", "C tries A again", "A replaces"]) {
    await expect(async () => {
      await lab.command("step").click();
      await expect(says(page)).toContainText(moment, { timeout: 1 });
    }).toPass({ intervals: [0], timeout: 60_000 });
    await page.keyboard.press("*");
  }
  await page.reload();
  await lab.command("share").click();
  const fields = page.locator('[data-field="moment"]');
  await expect(fields).toHaveCount(4);
  const texts = ["Four logs [before] the repair.", "C wins.", "Watch nextIndex[A] fall.", "word ".repeat(37).trim()];
  for (const [number, text] of texts.entries()) {
    await tripleClick(fields.nth(number));
    await page.keyboard.type(text);
  }
  await expect(page.locator(".field-remark").last()).toHaveText("37 words. A lesson shows only the first 30.");
  expect(await findings(lab)).toEqual([]);
  const { name, bytes } = await download(page, () => lab.command("save-moments").click());

  const profile = await browser.newContext();
  const student = await profile.newPage();
  await student.goto(new URL("./#lab", page.url()).href);
  await student.locator('[data-field="file"]').setInputFiles({ name, mimeType: "text/plain", buffer: bytes });
  const next = student.locator('[data-command="course-continue"]');
  for (const [number, text] of texts.entries()) {
    await expect(course(student)).toHaveAttribute("data-stop", `moment-${number + 1}`);
    await expect(course(student)).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
    await expect(student.locator(".course-caption")).toContainText(text.slice(0, 149));
    await expect(student.locator('[data-node][data-role="leader"]')).toHaveCount(Math.min(number, 1));
    await next.click();
  }
  await profile.close();
});
