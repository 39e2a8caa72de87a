// Where one part of the page leads to the next: from chapter to chapter, and from a chapter into the lab.
import { expect, test } from "./lab.ts";

test("after Open in lab, stopping the leader leads to an election within the lab's timeouts", async ({ lab, page }) => {
  await page.goto("./#tour/write/spread");
  await lab.command("open-in-lab").click();
  await lab.node("A").click();
  await expect(lab.node("A")).toHaveAttribute("data-state", "stopped");
  const clock = async () => Number.parseFloat((await page.locator("[data-clock]").textContent()) ?? "");
  const stopped = await clock();
  await expect(page.locator('[data-node][data-role="leader"][data-state="running"]')).toHaveCount(1, { timeout: 90_000 });
  expect((await clock()) - stopped).toBeLessThan(2);
});

test("a chapter opens with its title and a new cluster, is announced once, and Back leads to the one before", async ({ lab, page }) => {
  await page.goto("./#tour/write");
  await expect(page.locator(".course-title")).toHaveText("3. Committing a write A new cluster");
  const spoken = page.locator('[aria-live="polite"]').filter({ hasText: /./ });
  await expect(spoken).toHaveText([/^3\. Committing a write: A new cluster\. \w/]);
  await lab.command("course-back").click();
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "leader");
  await expect(page.locator(".course-length")).toContainText(/(\d+) of \1 /);
  await expect(page.locator(".course-title")).toHaveCount(0);
  await expect(spoken).not.toContainText("Committing");
  await page.goto("./#tour/agree");
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "agree");
  await lab.command("course-back").click();
  await expect(page.locator('[data-dialog="chapters"]')).toBeVisible();
});
