// Accessibility of the crash page, and use of the page by keyboard alone. screens.spec.ts and places.spec.ts run axe on all other states.
import { expect, findings, findingsInBothThemes, long, test } from "./lab.ts";

test("the crash page passes axe", long, async ({ lab, page }) => {
  await lab.open();
  await page.evaluate(() =>
    dispatchEvent(new CustomEvent("raftarium:crash", { detail: { title: "Raftarium has crashed", text: "A test." } })),
  );
  await expect(page.locator("[data-crash]")).toBeVisible();
  expect(await findingsInBothThemes(lab)).toEqual([]);
});

test("a node can be stopped by keyboard alone", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.node("C").focus();
  await page.keyboard.press("Enter");
  await expect(lab.node("C")).toHaveAttribute("data-state", "stopped");
});

test("the focus stays on the page when its control goes away, and Tab continues from there", long, async ({ lab, page }) => {
  await page.goto("./#challenges");
  await page.locator('[data-begin="elect-c"]').press("Enter");
  await expect(page.locator("#stage")).toBeFocused();
  await lab.nodeCommand("C", "time-out");
  await lab.command("course-undo").press("Enter");
  await expect(page.locator(".frame-actions")).toBeFocused();
  await page.keyboard.press("Tab");
  await expect(lab.command("course-hint")).toBeFocused();
});

test("the focus stays on the page when a phone's sheet closes for a proof", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("./#logs/1,2/1/1");
  await lab.command("who-can-win").press("Enter");
  await lab.command("watch-election").press("Enter");
  await expect(page.locator("#stage")).toBeFocused();
});

test("the names of entries, nodes and messages contain what they show", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a" });
  await lab.pause();
  for (const shown of [".ballot text", "[data-log] [data-index]", '.message[data-cargo="uncommitted"]']) {
    await lab.stepUntil(shown);
    expect(await findings(lab, ["label-content-name-mismatch"]), shown).toEqual([]);
  }
  await expect(page.locator("[data-log] [data-index]").first()).toHaveAccessibleName(/^1\. Entry 1 of term 1: /);
});

test("the theme is kept after a reload", async ({ lab, page }) => {
  await lab.open();
  const theme = () => page.evaluate(() => document.documentElement.dataset.theme ?? "system");
  const before = await theme();
  await lab.command("theme").click();
  await expect.poll(theme).not.toBe(before);
  const after = await theme();
  await page.reload();
  await expect(lab.nodes().first()).toBeVisible();
  await expect.poll(theme).toBe(after);
});
