// Branches, comparing two of them, and runs stored in the browser.
import { expect, findings, findingsInBothThemes, type Lab, loadAfresh, long, longVariant, test } from "./lab.ts";

const notice = (lab: Lab) => lab.page.locator("[data-notice]");
const dialog = (lab: Lab, name: string) => lab.page.locator(`[data-dialog="${name}"]`);
const lanes = (lab: Lab) => lab.page.locator("[data-lane]");
const stopped = (lab: Lab) => lab.page.locator('[data-side="current"] [data-node][data-state="stopped"]');
const storedLines = (lab: Lab) => lab.page.evaluate(() => localStorage.getItem("raftarium.run")?.split("\n").length ?? 0);

/** Runs a command from the palette, for commands without a visible button. */
async function give(lab: Lab, name: string, command: string): Promise<void> {
  await lab.page.keyboard.press("Control+k");
  await lab.page.locator('[data-field="palette"]').fill(name);
  await lab.page.locator(`[data-item="${command}"]`).click();
}

/** Opens a run, goes back in time and stops node B, which creates a branch. */
async function grown(lab: Lab): Promise<void> {
  await lab.open({ seed: "7", speed: "10" });
  await lab.leader();
  await lab.pauseAfter(4_000);
  await lab.dragTimeTo(0.3);
  await lab.nodeCommand("B", "stop");
  await expect(lanes(lab)).toHaveCount(1);
}

test("action in the past creates a branch, whose lane switches back to the original @chromium", long, async ({ lab, page }) => {
  await grown(lab);
  await expect(notice(lab)).toContainText("You acted at an earlier moment");
  await expect(stopped(lab)).toHaveCount(1);
  const clock = await lab.clock();
  await lanes(lab).locator("text").click();
  await expect(stopped(lab)).toHaveCount(0);
  expect(await lab.clock(), "clock after switching branches").toBe(clock);
  await page.keyboard.press("b");
  await expect(stopped(lab)).toHaveCount(1);
  expect(await findings(lab)).toEqual([]);
});

test("event feed shows the history of a branch after switching back to it", long, async ({ lab, page }) => {
  await grown(lab);
  await lab.command("tab-feed").click();
  const events = page.locator("li[data-event]");
  await expect.poll(() => events.count(), "events in the branch").toBeGreaterThan(1);
  await page.keyboard.press("b");
  await expect(stopped(lab)).toHaveCount(0);
  await expect(events.first()).toContainText("is leader");
  await expect(page.locator(".caption-says")).not.toContainText("there is no leader yet");
});

test("branches can be renamed, deleted and restored, and show how they differ", long, async ({ lab, page }) => {
  await grown(lab);
  await give(lab, "Branches", "branches");
  const rows = dialog(lab, "branches").locator("[data-branch]");
  await expect(rows).toHaveCount(2);
  await expect(rows.nth(1)).toContainText("branched from “run 1” at");
  await expect(rows.nth(1).locator("[data-differs]")).toContainText("B");
  await rows.nth(0).locator('[data-field="branch-name"]').selectText();
  await page.keyboard.type("all is well");
  await page.keyboard.press("Tab");
  expect(await findings(lab)).toEqual([]);
  await page.screenshot({ path: "results/screens/branches.png" });
  await rows.nth(0).locator('[data-command="branch-delete"]').click();
  await expect(rows).toHaveCount(1);
  await dialog(lab, "branches").locator('[data-command="undo-delete"]').click();
  await expect(rows).toHaveCount(2);
  await page.keyboard.press("Escape");
  await expect(lanes(lab)).toContainText("all is well");
});

for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }])
  test(`two branches can be compared side by side on one clock, at ${size.width}`, longVariant(size.width === 390), async ({ lab, page }) => {
    await page.setViewportSize(size);
    await grown(lab);
    await give(lab, "Compare", "compare");
    const other = page.locator('[data-side="other"]');
    await expect(other.locator("[data-node]")).toHaveCount(5);
    await expect(other.locator('[data-node][data-state="stopped"]')).toHaveCount(0);
    await expect(stopped(lab)).toHaveCount(1);
    await expect(page.locator('[data-first-difference="found"]')).toContainText("B");
    await lab.command("play").click();
    await lab.pauseAfter(7_000);
    await other.locator(`[data-node="C"]`).click();
    await expect(other.locator('[data-command="show-side"]')).toHaveAttribute("aria-pressed", "true");
    if (size.width > 800) await expect(page.locator("[data-elsewhere]")).toContainText("what if 1");
    expect(await findingsInBothThemes(lab, (theme) => `compare-${size.width}-${theme}`)).toEqual([]);
    const leave = await lab.command("leave-compare").boundingBox();
    expect(leave && leave.x + leave.width, "right edge of the button that ends the comparison").toBeLessThan(size.width);
    const before = await lab.clock();
    await lab.command("first-difference").click();
    await expect(page.locator("[data-clock]").first()).not.toHaveText(before ?? "");
    await page.keyboard.press("Escape");
    await expect(other).toHaveCount(0);
  });

for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }])
  test(`notice and lane of a new branch offer to compare it, at ${size.width}`, long, async ({ lab, page }) => {
    await page.setViewportSize(size);
    await grown(lab);
    const other = page.locator('[data-side="other"]');
    await page.screenshot({ path: `results/screens/grown-${size.width}.png` });
    const over = await notice(lab).locator("button").evaluateAll((buttons) => {
      const boxes = buttons.map((button) => button.getBoundingClientRect());
      return boxes.filter((a, at) => boxes.slice(at + 1).some((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).length;
    });
    expect(over, "overlapping buttons").toBe(0);
    await notice(lab).locator('[data-command="compare"]').click();
    await expect(other.locator("[data-node]")).toHaveCount(5);
    await expect(page.locator("[data-first-difference]")).toContainText(/Both have the same story up to [\d.]+ s\. Then:/);
    const sign = lab.command("lane-compare");
    await expect(sign).toHaveAttribute("aria-pressed", "true");
    await sign.click();
    await expect(other).toHaveCount(0);
    await sign.focus();
    await page.keyboard.press("Enter");
    await expect(other.locator("[data-node]")).toHaveCount(5);
    await expect(stopped(lab), "stopped nodes in the current branch").toHaveCount(1);
    expect(await findings(lab)).toEqual([]);
  });

test("a page that is too busy to handle its messages still saves its run when it closes", async ({ lab, page }) => {
  await lab.open({ seed: "7" });
  await lab.nodeCommand("B", "stop");
  await expect(stopped(lab)).toHaveCount(1);
  await page.evaluate(async () => {
    // Every turn of yew now seems long, and the task in which it would continue never comes.
    let now = Date.now();
    Object.assign(Date, { now: () => (now += 20) });
    const later = setTimeout.bind(window);
    Object.assign(window, { setTimeout: () => 0 });
    dispatchEvent(new Event("resize"));
    await new Promise((done) => later(done));
    for (const storage of [localStorage, sessionStorage]) storage.removeItem("raftarium.run");
  });
  await page.reload();
  await expect(stopped(lab)).toHaveCount(1);
});

test("reload restores the run and offers to start a new one @chromium", async ({ lab, page }) => {
  await grown(lab);
  await expect.poll(() => storedLines(lab)).toBe(3);
  const clock = await lab.clock();
  await page.reload();
  await expect(notice(lab)).toContainText("Your last run is open again");
  await expect(stopped(lab)).toHaveCount(1);
  await expect(lanes(lab)).toHaveCount(1);
  await expect.poll(() => lab.clock()).toBe(clock);
  await notice(lab).locator('[data-command="start-fresh"]').click();
  await expect(page.locator("[data-seed]")).not.toHaveText("7");
  await expect(lanes(lab)).toHaveCount(0);
  await give(lab, "Recent runs", "recent-runs");
  const recent = dialog(lab, "recent").locator("[data-recent]");
  await expect(recent).toHaveCount(1);
  await expect(recent).toContainText("1 action");
  expect(await findings(lab)).toEqual([]);
  await page.screenshot({ path: "results/screens/recent.png" });
  await recent.locator('[data-command="recent-open"]').click();
  await expect(page.locator("[data-seed]")).toHaveText("7");
});

test("a damaged lesson link leaves the stored run as it is, and the lab opens it", async ({ lab, page }) => {
  await grown(lab);
  await expect.poll(() => storedLines(lab)).toBe(3);
  await loadAfresh(page, "./#lesson=AAAA");
  await expect(notice(lab)).toContainText("The link is damaged");
  await expect(stopped(lab)).toHaveCount(1);
  await expect(lanes(lab)).toHaveCount(1);
  expect(await storedLines(lab), "lines of the stored run").toBe(3);
});

test("a link takes precedence over the stored run, which stays in the recent runs", long, async ({ lab, page }) => {
  await grown(lab);
  await expect.poll(() => storedLines(lab)).toBe(3);
  await lab.open({ seed: "9", speed: "1" });
  await expect(page.locator("[data-seed]")).toHaveText("9");
  await give(lab, "Recent runs", "recent-runs");
  await dialog(lab, "recent").locator('[data-recent="7"] [data-command="recent-forget"]').click();
  await expect(dialog(lab, "recent").locator('[data-recent="7"]')).toHaveCount(0);
});

test("page works when browser storage is full or contains invalid data", async ({ lab, page }) => {
  await page.addInitScript(() => {
    if (!location.protocol.startsWith("http")) return;
    if (!sessionStorage.getItem("once")) {
      sessionStorage.setItem("once", "1");
      localStorage.setItem("raftarium.newcomer", "no");
      localStorage.setItem("raftarium.run", "raftarium-1 nonsense \u0000 \ud800");
      localStorage.setItem("raftarium.recent", "nonsense\n\n1 2 3");
    }
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  // `lab.open` would write to the storage.
  await page.goto("./?speed=10");
  await expect(notice(lab)).toContainText("could not be restored");
  await lab.leader();
  await lab.nodeCommand("B", "stop");
  await expect(stopped(lab)).toHaveCount(1);
  await expect(notice(lab)).toContainText("cannot store your run");
});

test("after a crash, the next visit starts a new run and offers the old one", async ({ lab, page, complaints }) => {
  complaints.expected = true;
  await grown(lab);
  await expect.poll(() => storedLines(lab)).toBe(3);
  await page.evaluate(() => dispatchEvent(new Event("raftarium:panic")));
  await expect(page.locator("[data-crash]")).toBeVisible();
  await page.goto("./");
  await expect(notice(lab)).toContainText("under Recent runs");
  await expect(stopped(lab)).toHaveCount(0);
  await notice(lab).locator('[data-command="recent-runs"]').click();
  await dialog(lab, "recent").locator('[data-recent="7"] [data-command="recent-open"]').click();
  await expect(page.locator("[data-seed]")).toHaveText("7");
});
