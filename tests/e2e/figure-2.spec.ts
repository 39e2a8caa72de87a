// The choice between Figure 2 only and the extensions.
import { type Page } from "@playwright/test";
import { expect, findings, test } from "./lab.ts";

const label = (page: Page) => page.locator("[data-variant]");

test("a note about an extension offers Figure 2 only, and a reload keeps it", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("./?seed=7");
  await lab.command("step").click();
  const offer = page.locator('.step-parts [data-command="figure-2-only"]');
  await expect(offer).toBeVisible();
  expect(await findings(lab)).toEqual([]);
  await offer.click();
  await expect(label(page)).toHaveText("Figure 2 only");
  await expect(lab.command("step")).toBeFocused();
  await expect(offer).toHaveCount(0);
  await page.reload();
  await expect(label(page)).toHaveText("Figure 2 only");
});

test("a table runs with Figure 2 only until the visitor chooses the extensions", async ({ lab, page }) => {
  await page.goto("./#logs");
  await lab.command("run-from-here").click();
  await expect(label(page)).toHaveText("Figure 2 only");
  await page.getByRole("button", { name: "Elect L" }).click();
  await expect(page.locator('[data-role="candidate"]').first()).toBeVisible();
  await lab.command("back-to-table").click();
  await expect(label(page)).toHaveCount(0);
  await lab.command("run-from-here").click();
  await lab.command("tab-settings").click();
  await expect(page.getByRole("radio", { name: "Figure 2 only" })).toBeChecked();
  expect(await findings(lab)).toEqual([]);
  await page.getByRole("radio", { name: "With extensions" }).click();
  await expect(label(page)).toHaveCount(0);
  await lab.command("back-to-table").click();
  await lab.command("run-from-here").click();
  await expect(lab.command("back-to-table")).toBeVisible();
  await expect(label(page)).toHaveCount(0);
});

test("the list of recent runs says which of them had Figure 2 only", async ({ lab, page }) => {
  for (const query of ["seed=7&raft=figure-2", "seed=8", "seed=9"]) {
    await page.goto(`./?${query}&speed=1`);
    await lab.nodeCommand("B", "stop");
  }
  await lab.choose("recent-runs");
  await expect(page.locator('[data-recent="7"]')).toContainText("Figure 2 only");
  await expect(page.locator('[data-recent="8"]')).toContainText(/1 action(?!.*Figure)/);
});
