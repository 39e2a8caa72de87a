// The page works in whatever order it is used: changes of place, keyboard focus, remembered runs. walk.spec.ts has the history.
import { editStorage, expect, type Lab, loadAfresh, long, longVariant, test } from "./lab.ts";
import { letFramesPass, settle } from "./waits.ts";

/** The page saves a second after a change. By this frame, it has had the chance to save the wrong run. */
const AUTOSAVE_FRAMES = 90;

const app = (lab: Lab) => lab.page.locator(".app");
const notice = (lab: Lab) => lab.page.locator("[data-notice]");
const place = (lab: Lab, name: string) => lab.page.locator(`[data-place="${name}"]`);
const course = (lab: Lab) => lab.page.locator(".course");
const openCard = (lab: Lab) => lab.page.locator('.app:has([data-place="gallery"][aria-current]) .course');

test("the lab returns to its own run after the gallery, with all rules on", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.submit("set x 5");
  await place(lab, "gallery").click();
  await page.locator('[data-card="figure-8"]').click();
  await expect(openCard(lab)).toBeVisible();
  await place(lab, "lab").click();
  await expect(openCard(lab)).toHaveCount(0);
  await expect(page.locator("[data-seed]")).toHaveText("2a");
  await expect(page.locator("[data-lane]")).toHaveCount(0);
  for (const command of ["reset", "new-seed", "more-nodes", "fewer-nodes"]) {
    await lab.command(command).click();
    await expect(page.locator(".rule-off")).toHaveCount(0);
  }
  await letFramesPass(page, AUTOSAVE_FRAMES);
  await page.reload();
  await expect(lab.nodes()).toHaveCount(5);
  await expect(page.locator(".rule-off")).toHaveCount(0);
});

test("the note about a rule that is off has a button to switch it on", long, async ({ lab, page }) => {
  await page.goto("./#gallery/forgotten-vote");
  await lab.command("open-in-lab").click();
  await expect(page.locator(".rule-off")).toBeVisible();
  await page.locator(".rule-off").getByRole("button").click();
  await expect(page.locator(".rule-off")).toHaveCount(0);
  await expect(notice(lab)).toContainText("same seed");
});

test("the lab returns to a run that was started from a chapter's address", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.submit("set x 5");
  await expect.poll(() => page.evaluate(() => localStorage.getItem("raftarium.run"))).not.toBeNull();
  await loadAfresh(page, "./#tour/leader/votes");
  await expect(course(lab)).toHaveAttribute("data-stop", "votes");
  await lab.choose("new-seed");
  await expect(course(lab)).toHaveCount(0);
  const seed = (await page.locator("[data-seed]").textContent()) ?? "";
  expect(seed).not.toBe("2a");
  await lab.nodeCommand("B", "stop");
  await place(lab, "tour").click();
  await lab.command("chapters-continue").click();
  await expect(course(lab)).toHaveCount(1);
  await place(lab, "lab").click();
  await expect(course(lab)).toHaveCount(0);
  await expect(page.locator("[data-seed]")).toHaveText(seed);
});

test("leaving the page removes the crash mark of a restored run at once", async ({ lab, page }) => {
  await lab.open();
  const mark = await page.evaluate(() => {
    localStorage.setItem("raftarium.trial", "1");
    dispatchEvent(new PageTransitionEvent("pagehide"));
    return localStorage.getItem("raftarium.trial");
  });
  expect(mark).toBeNull();
});

test("Space pauses and resumes the run after a click on any control", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1/50" });
  const playing = () => app(lab).getAttribute("data-playing");
  /** Clicks the middle of the first visible match. */
  const click = async (selector: string) => {
    const box = await page.locator(selector).locator("visible=true").first().boundingBox();
    if (!box) throw new Error(`${selector} is not on the page`);
    await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  };
  await lab.stepUntil('[data-log="A"] [data-index]');
  /** Each control, and what makes it appear. */
  const controls: [string, (() => Promise<void>)?][] = [
    ['[data-node="B"] [data-disc]'], ["[data-client] .client-body"], ['[data-log="A"] [data-index]'], ['[data-command="step"]', () => lab.pause()],
    ['[data-command="tab-settings"]'], ['[data-command="tab-invariants"]'], ['[data-command="tab-feed"]'], ['[data-command="legend"]'],
    ['[data-command="repair-all"]'], ['[data-command="submit"]'], ["[data-timeline]"],
    ['[data-command="mend-all"]', () => lab.clickLink("A-C")],
    ['[data-command="details"]', () => lab.openMenu("C")],
    ['[data-command="previous-branch"]', () => lab.command("new-seed").click()],
  ];
  for (const [control, reveal] of controls) {
    await reveal?.();
    await click(control);
    await settle(page);
    const before = await playing();
    await page.keyboard.press(" ");
    await expect(app(lab), control).toHaveAttribute("data-playing", before === "true" ? "false" : "true");
    await expect(page.locator("dialog[open]"), control).toHaveCount(0);
  }
  for (const name of ["theme", "reset", "more-nodes"]) {
    await lab.command(name).click();
    await settle(page);
    const before = await playing();
    await page.keyboard.press(" ");
    await expect(app(lab), name).toHaveAttribute("data-playing", before === "true" ? "false" : "true");
    await expect(page.locator("dialog[open]"), name).toHaveCount(0);
  }
  // Space must not activate the link that was just clicked: that would heal it.
  await lab.pause();
  await lab.clickLink("A-B");
  await expect(lab.link("A-B")).toHaveAttribute("data-cut", "both");
  const before = await playing();
  await page.keyboard.press(" ");
  await expect(app(lab)).toHaveAttribute("data-playing", before === "true" ? "false" : "true");
  await expect(lab.link("A-B")).toHaveAttribute("data-cut", "both");
});

test("time runs while the settings are open, and Escape returns to the story", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.panel("settings");
  const before = await lab.clock();
  await expect(page.locator("[data-clock]")).not.toHaveText(before!);
  // Both clicks come before the page is drawn again.
  await page.evaluate(() => ["pre-vote", "forward"].forEach((name) => document.querySelector<HTMLElement>(`[data-command="${name}"]`)!.click()));
  await page.keyboard.press("Escape");
  await expect(page.locator("[data-feed]")).toBeAttached();
  await lab.panel("settings");
  await expect(page.locator('[data-command="pre-vote"]')).not.toBeChecked();
  await expect(page.locator('[data-command="forward"]')).toBeChecked();
});

test("Space does not reopen a closed dialog, and an open dialog pauses the run", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  for (const command of ["share", "partition"]) {
    if (command === "partition") await page.keyboard.press("w");
    else await lab.command(command).click();
    await expect(page.locator("dialog[open]")).toHaveCount(1);
    await lab.expectPaused(command);
    if (command === "partition") await lab.command("partition-apply").click();
    else await lab.command("close").click();
    await expect(page.locator("dialog[open]")).toHaveCount(0);
    await lab.expectPlaying(command);
    await page.keyboard.press(" ");
    await expect(app(lab)).toHaveAttribute("data-playing", "false");
    await expect(page.locator("dialog[open]")).toHaveCount(0);
    await page.keyboard.press(" ");
  }
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(6);
});

test("the number of nodes in the address takes precedence over a remembered run", long, async ({ lab, page }) => {
  await lab.open({ nodes: 6, speed: "1" });
  await lab.leader();
  expect(await editStorage(page, () => localStorage.getItem("raftarium.run")), "the run that leaving has saved").not.toBeNull();
  await lab.open({ nodes: 5 });
  await expect(lab.nodes()).toHaveCount(5);
  expect(await notice(lab).count()).toBe(0);
});

test("adding and removing nodes leaves no empty branches behind", long, async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  for (let presses = 0; presses < 4; presses++) await lab.command("more-nodes").click();
  for (let presses = 0; presses < 7; presses++) await lab.command("fewer-nodes").click();
  await expect(lab.nodes()).toHaveCount(2);
  await expect(page.locator("[data-lane]")).toHaveCount(0);
});

test("an empty command field sends its example, and delete without a key gets a hint", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.command("submit").click();
  await expect(page.locator("[data-submission]")).toContainText("set x 5");
  await lab.submit("delete");
  await expect(page.locator("[data-command-error]")).toContainText("delete x");
  await expect(page.locator("[data-submission]")).toContainText("set x 5");
  await lab.submit("SET x 7");
  await expect(page.locator("[data-submission]")).toContainText("set x 7");
});

for (const [width, height] of [[1280, 720], [390, 844]] as const)
  test(`the why button below the caption can be clicked where it is shown: ${width}x${height}`, longVariant(width === 390), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.pauseAfter(400);
    const box = await page.locator('[data-command="why-caption"]').boundingBox();
    await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2);
    await expect(page.locator("[data-why-panel]")).toBeVisible();
  });

test("the two-leaders and split-vote commands play the run until the situation occurs", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.choose("two-leaders");
  await expect(app(lab)).toHaveAttribute("data-playing", "true");
  await expect(page.locator('[data-node][data-role="leader"][data-state="running"]')).toHaveCount(2, { timeout: 20_000 });
  await lab.choose("split-vote");
  await expect(app(lab)).toHaveAttribute("data-playing", "true");
  await expect(page.locator('[data-node]:is([data-role="candidate"], [data-role="pre-candidate"])')).toHaveCount(0);
  await expect(page.locator('[data-node][data-role="candidate"]')).not.toHaveCount(0, { timeout: 20_000 });
});
