// Choosing between English and German. The texts themselves are tested next to their tables.
import { type Page } from "@playwright/test";
import { expect, long, test } from "./lab.ts";

/** All text on the page, including tooltips, placeholders and labels for screen readers. */
const read = (page: Page): Promise<string> =>
  page.evaluate(() => {
    const said = [document.body.innerText];
    for (const element of document.querySelectorAll("[aria-label], [title], [aria-valuetext], [placeholder]"))
      for (const name of ["aria-label", "title", "aria-valuetext", "placeholder"])
        said.push(element.getAttribute(name) ?? "");
    for (const text of document.querySelectorAll("svg text, svg title")) said.push(text.textContent ?? "");
    return said.join("\n");
  });

test("the page is in German if the address contains lang=de", long, async ({ page }) => {
  await page.goto("./?lang=de&seed=7f3a&speed=1");
  await expect(page.locator("[data-node]").first()).toBeVisible();
  await expect(page.locator("html")).toHaveAttribute("lang", "de");
  await expect(page).toHaveTitle(/im Browser/);
  await expect(page.locator('[data-node][data-role="leader"]').first()).toBeVisible({ timeout: 20_000 });
  await page.screenshot({ path: "results/screens/words-de.png" });
  await expect.poll(() => read(page)).toContain("Term");
});

test("a language chosen in the settings applies at once and is remembered", async ({ lab, page }) => {
  await page.goto("./?seed=7f3a&speed=1");
  await expect(page.locator('[data-node][data-role="leader"]').first()).toBeVisible({ timeout: 20_000 });
  await expect(page.locator("html")).toHaveAttribute("lang", "en");
  await page.keyboard.press("o");
  await lab.unfold("page");
  await page.locator('[data-field="language"] input[value="de"]').check();
  await expect(page.locator("html")).toHaveAttribute("lang", "de");
  await expect(page.locator('[data-command="tab-settings"]')).toHaveText("Einstellungen");
  await page.screenshot({ path: "results/screens/words-settings-de.png" });
  await page.keyboard.press("Escape");
  // The change of language must not restart the run.
  await expect(page.locator('[data-node][data-role="leader"]').first()).toBeVisible();
  await expect(page.locator("[data-node]")).toHaveCount(5);
  // While the run plays, a translator in the browser would get this text eight times a second.
  await expect(lab.timeline()).not.toHaveAttribute("aria-valuetext");
  await lab.timeline().focus();
  await expect(lab.timeline()).toHaveAttribute("aria-valuetext", / von /);
  await page.goto("./?seed=7f3a");
  await expect(page.locator("html")).toHaveAttribute("lang", "de");
});

test.describe("the browser's language", () => {
  test.use({ locale: "de-AT" });
  test("is used unless the address names another", long, async ({ page }) => {
    await page.goto("./");
    await expect(page.locator("html")).toHaveAttribute("lang", "de");
    // Leaving earlier would cancel the download of the program or the fonts, which is reported as an error.
    await expect(page.locator("[data-node]")).toHaveCount(5);
    await page.evaluate(async () => void (await document.fonts.ready));
    await page.goto("./?lang=en");
    await expect(page.locator("html")).toHaveAttribute("lang", "en");
  });
});
