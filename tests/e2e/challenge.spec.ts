// The list of challenges, the comparison with the best solution, and why a move is unavailable.
// Solving and judging are tested in tour.spec.ts.
import { expect, findings, findingsInBothThemes, test } from "./lab.ts";

test("challenges are listed from easy to hard", async ({ lab, page }) => {
  await lab.open();
  await page.locator('[data-place="challenges"]').click();
  const list = page.locator('[data-dialog="challenges"]');
  await expect(list.locator("[data-begin]")).toHaveCount(12);
  expect(page.url()).toContain("#challenges");
  const levels = await list.locator("[data-level]").evaluateAll((all) => all.map((one) => one.getAttribute("data-level")));
  expect(levels).toEqual([...levels].sort());
  await expect(list.locator('[data-begin="elect-c"] [data-level]')).toHaveText("Easy");
  await expect(list.locator('[data-begin="silence"] [data-level]')).toHaveText("Medium");
  await expect(list.locator('[data-begin="figure-8"] [data-level]')).toHaveText("Hard");
  expect(await findingsInBothThemes(lab, (theme) => `challenges-${theme}`)).toEqual([]);
  await page.keyboard.press("Escape");
  await expect(list).toHaveCount(0);
  expect(page.url()).not.toContain("#");
});

test("solved challenge says what it teaches, and shows its moves in the list, which Back returns to", async ({ lab, page }) => {
  await page.goto("./#challenges");
  await page.locator('[data-begin="elect-c"]').click();
  await expect(page.locator('[data-dialog="challenges"]')).toHaveCount(0);
  expect(page.url()).toContain("#challenge/elect-c");
  await expect(page.locator(".course-caption")).toHaveText("Elect C: Make C the leader.");
  await lab.nodeCommand("C", "time-out");
  await expect(page.locator(".course")).toHaveAttribute("data-verdict", "solved");
  await expect(page.locator(".course-solved")).toContainText("Solved");
  await expect(page.locator(".course-caption")).toContainText("The node that times out first usually wins");
  expect(await findings(lab)).toEqual([]);
  await page.goBack();
  await expect(page.locator('[data-begin="elect-c"] [data-best]')).toHaveText("Solved in 1 move: best result");
  await expect(page.locator('[data-begin="elect-c"] [data-best] svg')).toBeVisible();
  await expect(page.locator("[data-best]")).toHaveCount(1);
});

test("a forbidden action is grey, not struck, and gives the reason", async ({ lab, page }) => {
  await page.goto("./#challenge/two-leaders");
  await lab.inspect("A");
  await expect(lab.command("stop")).toHaveAttribute("aria-disabled", "true");
  await expect(lab.command("stop")).toHaveCSS("text-decoration-line", "none");
  await expect(page.locator("[data-struck]")).toContainText("Allowed: cut and heal links.");
  expect(await findings(lab)).toEqual([]);
});

test("challenge compares moves with the best solution, and restarting it undoes them", async ({ lab, page }) => {
  const standing = page.locator("[data-standing]");
  await page.goto("./#challenge/two-leaders");
  await expect(standing).toContainText("Time is paused");
  await page.locator('[data-link="B-C"]').press("Enter");
  await expect(page.locator(".app"), "the first move starts the clock").toHaveAttribute("data-playing", "true");
  await lab.command("play").click();
  await expect(standing).toContainText("As many moves as the best solution");
  await page.locator('[data-link="A-B"]').press("Enter");
  await expect(standing).toContainText("More moves than the best solution.");
  expect(await findings(lab)).toEqual([]);
  await lab.command("step-back").click();
  await expect(standing).toContainText("As many moves as the best solution");
  await lab.command("course-again").click();
  await lab.command("play").click();
  await expect(standing).toContainText("Time is running");
  await expect(page.locator('[data-link]:not([data-cut="none"])')).toHaveCount(0);
});
