// The first minute: what a newcomer sees, the client's first command, and the invitation to stop the leader.
import { download } from "./download.ts";
import { comeTo, daily, expect, findings, test, type Lab } from "./lab.ts";

/** The most controls that a newcomer may see. */
const CONTROLS_MAX = 12;

const invitation = (lab: Lab) => lab.page.locator("[data-invitation]");
const app = (lab: Lab) => lab.page.locator(".app");

/** Every visible button, field, slider and link, except those on the stage. */
const controls = (lab: Lab) =>
  lab.page.evaluate(() => {
    const all = document.querySelectorAll("button, a[href], input, select, textarea, summary, [role=button], [role=slider], [contenteditable]");
    return [...all]
      .filter((one) => {
        const { left, right, top, bottom, width, height } = one.getBoundingClientRect();
        const inSight = width > 1 && height > 1 && right > 0 && bottom > 0 && left < innerWidth && top < innerHeight;
        return inSight && one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !one.closest("svg.stage-svg");
      })
      .map((one) => (one.getAttribute("aria-label") ?? one.textContent ?? "").trim().slice(0, 30) || one.outerHTML.slice(0, 80));
  });

for (const [width, height] of [[1280, 720], [390, 844]] as const)
  test(`a newcomer sees at most ${CONTROLS_MAX} controls: ${width}x${height}`, daily(width === 1280), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await page.goto("./");
    await expect(lab.nodes().first()).toBeVisible();
    const first = await controls(lab);
    // An empty page would pass the next check.
    expect(first.length).toBeGreaterThan(4);
    expect.soft(first.length, `at first: ${first.join(", ")}`).toBeLessThanOrEqual(CONTROLS_MAX);
    // Not faster, because the stage then hides the content of messages.
    await lab.faster(1);
    await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
    await page.screenshot({ path: `results/screens/first-${width}.png` });
    const then = await controls(lab);
    expect.soft(then.length, `when invited: ${then.join(", ")}`).toBeLessThanOrEqual(CONTROLS_MAX);
    expect(await findings(lab)).toEqual([]);
  });

test("x is still stored after the newcomer accepts the proposal to stop the leader", async ({ lab, page }) => {
  await page.goto("./");
  await expect(lab.nodes().first()).toBeVisible();
  // Not faster, because the test has to see that there is no proposal until the next leader is elected.
  await lab.faster(2);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
  const leader = await lab.leader();
  await expect(invitation(lab)).toContainText(`${leader} is the leader`);
  await lab.command("accept").click();
  await expect(lab.node(leader)).toHaveAttribute("data-state", "stopped");
  await expect(invitation(lab)).toHaveCount(0);
  // Another node takes over, and the page says that x is still there.
  await expect(invitation(lab)).toContainText(`x is still 5. Restart ${leader}`, { timeout: 60_000 });
  expect(await lab.leader()).not.toBe(leader);
  expect(await lab.node(await lab.leader()).textContent()).toContain("5");
  // The page still hides the other controls.
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  const { bytes } = await download(page, () => page.keyboard.press("e"));
  const { actions } = JSON.parse(bytes.toString()) as { actions: { action: { do: string; command?: string } }[] };
  expect(actions.map(({ action }) => action.do)).toEqual(["submit", "stop"]);
  expect(actions[0]?.action.command).toBe("set x 5");
  await lab.command("accept").click();
  await expect(lab.node(leader)).not.toHaveAttribute("data-state", "stopped");
  // Once it has every entry, the page proposes a split network, and shows all controls for it.
  await expect(invitation(lab)).toContainText(`${leader} follows`, { timeout: 30_000 });
  await lab.command("accept").click();
  await expect(app(lab)).not.toHaveAttribute("data-newcomer", "true");
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(6);
});

test("all controls appear on request or after the first action, and stay", async ({ lab, page }) => {
  await page.goto("./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await lab.command("show-all").click();
  await expect(app(lab)).not.toHaveAttribute("data-newcomer");
  await expect(lab.command("stop-leader")).toBeVisible();
  await comeTo(page, "./");
  await expect(lab.command("stop-leader")).toBeVisible();

  await page.evaluate(() => localStorage.clear());
  await comeTo(page, "./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await page.keyboard.press(" ");
  await lab.clickLink("A-C");
  await expect(app(lab)).not.toHaveAttribute("data-newcomer");
});

test("a visitor who only watched sees the opening again", async ({ lab, page }) => {
  await page.goto("./");
  await expect(lab.nodes().first()).toBeVisible();
  // The next visit keeps the speed.
  await lab.faster(2);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
  await comeTo(page, "./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await expect(page.locator("[data-notice]")).toHaveCount(0);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
});

test("the page submits no command if the address names a run or the visitor has acted", async ({ lab, page }) => {
  await page.goto("./?seed=26f&speed=1");
  await lab.leader();
  await lab.pause();
  await lab.playFor(400);
  await expect(page.locator("[data-submission]")).toHaveCount(0);
  await expect(invitation(lab)).toHaveCount(0);

  await comeTo(page, "./#gallery");
  await page.keyboard.press("Escape");
  await page.evaluate(() => localStorage.clear());
  await comeTo(page, "./");
  await expect(lab.nodes().first()).toBeVisible();
  await page.keyboard.press(" ");
  await lab.clickLink("A-C");
  await page.keyboard.press(" ");
  await lab.faster(4);
  await lab.leader();
  await lab.pause();
  await lab.playFor(200);
  await expect(page.locator("[data-submission]")).toHaveCount(0);
});

test("a newcomer on a phone can tap a node and stop it", async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("./");
  await expect(lab.nodes().first()).toBeVisible();
  await lab.faster(2);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
  await lab.node("A").click();
  await lab.command("stop").click();
  await expect(lab.node("A")).toHaveAttribute("data-state", "stopped");
});
