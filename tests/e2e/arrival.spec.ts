// What a visitor gets on arrival, whatever the storage holds and whichever tab the address names.
import { daily, expect, loadAfresh, long, remember, test } from "./lab.ts";

test("first visit has the opening when other pages of the origin have used the storage", long, async ({ page }) => {
  for (const key of ["theme", "raftarium-notes", "blog.raftarium.seen"]) await remember(page, key, "1");
  await page.goto("./");
  await expect(page.locator(".app")).toHaveAttribute("data-newcomer", "true");
});

test("visit has the opening, and can leave it, when storage is denied", long, async ({ page }) => {
  await page.addInitScript(() => {
    const deny = () => {
      throw new DOMException("denied", "SecurityError");
    };
    for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get: deny });
  });
  await page.goto("./");
  await expect(page.locator(".app")).toHaveAttribute("data-newcomer", "true");
  await page.locator('[data-place="tour"]').click();
  await expect(page.locator(".course")).toBeVisible();
  await expect(page.locator(".app")).not.toHaveAttribute("data-newcomer");
});

test("visitor gets the full page when one key among others is ours", long, async ({ lab, page }) => {
  for (const key of ["a", "raftarium.letters", "z"]) await remember(page, key, "on");
  await page.goto("./");
  await expect(lab.nodes()).toHaveCount(5);
  await expect(page.locator(".app")).not.toHaveAttribute("data-newcomer");
});

for (const language of ["en", "de"])
  test(`name of every tab is an address (${language})`, daily(language === "de"), async ({ page }) => {
    await page.goto(`./?lang=${language}&seed=7`);
    const tabs = page.locator("header [data-place]");
    await expect(tabs).toHaveCount(5);
    for (const name of await tabs.allTextContents()) {
      await loadAfresh(page, `./?lang=${language}#${name.toLowerCase().replaceAll(" ", "-")}`);
      await expect(page.locator("header [data-place][aria-current]")).toHaveText(name);
      await expect(page.locator("[data-notice].mistake")).toHaveCount(0);
      // Leaving earlier would cancel the request for the cards.
      if (page.url().endsWith("#gallery")) await expect(page.locator("[data-card]").first()).toBeVisible();
    }
  });
