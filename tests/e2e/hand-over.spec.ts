// Where one chapter of the tour leads to the next.
import { expect, long, test } from "./lab.ts";

test("a chapter opens with its title and a new cluster, is announced once, and Back leads to the one before", long, async ({ lab, page }) => {
  await page.goto("./#tour/write");
  await expect(page.locator(".course-title")).toHaveText("3. Committing a write A new cluster");
  const spoken = page.locator('[aria-live="polite"]').filter({ hasText: /./ });
  await expect(spoken).toHaveText([/^3\. Committing a write: A new cluster\. \w/]);
  await lab.command("course-back").click();
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "leader");
  await expect(page.locator(".lesson-place")).toContainText(/(\d+) of \1 /);
  await expect(page.locator(".course-title")).toHaveCount(0);
  await expect(spoken).not.toContainText("Committing");
  await page.goto("./#tour/agree");
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "agree");
  await lab.command("course-back").click();
  await expect(page.locator('[data-dialog="chapters"]')).toBeVisible();
});
