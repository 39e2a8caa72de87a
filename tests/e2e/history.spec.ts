// A student asks how a table of logs could arise.
import type { Page } from "@playwright/test";
import { download } from "./download.ts";
import { expect, findingsInBothThemes, long, longVariant, test, travel } from "./lab.ts";

const answer = (page: Page, verdict: string) => page.locator(`[data-occurs="${verdict}"]`);
const panels = (page: Page) => page.locator("[data-strip-panel]");
const caption = (page: Page) => page.locator("[data-caption]");

for (const viewport of [{ width: 1366, height: 650 }, { width: 390, height: 844 }])
  test(`the tour leads to the history of figure 7 at ${viewport.width} px`, longVariant(viewport.width > 400), async ({ lab, page }) => {
    test.slow();
    await page.setViewportSize(viewport);
    await page.goto("./#tour/figure-7/safe");
    await lab.command("logs-history").click();
    await expect(answer(page, "yes")).toBeVisible();
    await expect(panels(page)).toHaveCount(7);
    await expect(panels(page).last().locator('[data-row="G"] .entry-text')).toHaveText([..."11122233333"]);
    await expect(panels(page).nth(3).locator('[data-row="G"] [data-vote="refused"]')).toBeVisible();
    expect(await findingsInBothThemes(lab, (theme) => `history-${viewport.width}-${theme}`)).toEqual([]);
    const { bytes } = await download(page, () => lab.command("strip-save").click());
    expect(bytes.toString()).toContain("(d) wins");

    await panels(page).nth(5).getByRole("button").click();
    await expect(caption(page)).toContainText("(c) wins, and writes entries 8 to 11.");
    await lab.command("continue").click();
    await expect(caption(page)).toContainText("these are the logs of the table", { timeout: 90_000 });
    await lab.expectPaused();
    await page.reload();
    await expect(caption(page)).toContainText("these are the logs of the table");
    await lab.command("back-to-table").click();
    await expect(page.locator("[data-logs]")).toHaveValue(/^L: 1 1 1 4 4 5 5 6 6 6 stopped\n/);
  });

test("an answer has an address, and Back leaves it", long, async ({ lab, page }) => {
  await page.goto("./#logs/S1:1/S2:1/S3:2");
  await lab.command("logs-history").click();
  await expect(answer(page, "no")).toContainText(/One more election would do.*Nobody could have won term 2.*S1 already had an entry/s);
  await expect(page).toHaveURL(/S3:2&history$/);
  await page.reload();
  await lab.command("logs-later").click();
  await lab.command("rule-watch").click();
  await expect(caption(page)).toContainText("S1 wins, and writes entry 1.", { timeout: 90_000 });
  for (const verdict of ["yes", "no"]) {
    await travel(page, "back");
    await expect(answer(page, verdict)).toBeVisible();
  }
  await travel(page, "back");
  await expect(page.locator("[data-occurs]")).toHaveCount(0);
  await expect(page.locator("[data-logs]")).toHaveValue("S1: 1\nS2: 1\nS3: 2");
  await lab.command("who-can-win").click();
  await expect(page.locator('[data-can-win="ABC"]')).toBeVisible();
});

test("a part of a cluster leads to the history of a larger one", long, async ({ lab, page }) => {
  await page.goto("./#logs/leader:1,1,3,3,3,5,term7/c:1,1,6,6,6,6,6&history");
  await expect(answer(page, "no")).toContainText(/but in a cluster of 3.*leader has an entry of term 5/s);
  await expect(panels(page).locator(".row-name")).toHaveText(["leader", "c"]);
  await lab.command("logs-larger").click();
  await expect(answer(page, "yes")).toContainText("Yes, in this cluster of 3 nodes.");
  await expect(panels(page).last().locator("[data-row]")).toHaveCount(3);
  await page.keyboard.press("Control+k");
  await expect(page.locator('[data-dialog="palette"]')).toBeVisible();
});
