// The legend: it opens next to the stage wherever symbols appear, and draws them as they look there.
import { expect, findings, type Lab, loadAfresh, long, longVariant, test } from "./lab.ts";

const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };
const legend = (lab: Lab) => lab.page.locator("[data-legend]");

test("the legend draws symbols as the network and the board do, and adds no tab stops", long, async ({ lab, page }) => {
  await lab.open({ speed: "1" });
  await lab.leader();
  await lab.command("legend").click();
  await expect(legend(lab).locator(".legend-item")).toHaveCount(14);
  await expect(legend(lab).locator(".message")).toHaveCount(3);
  await expect(legend(lab).locator(".node")).toHaveCount(6);
  await expect(legend(lab).locator(".faulty-disk:visible")).toHaveCount(1);
  await expect(legend(lab).locator(".link")).toHaveCount(1);
  await expect(legend(lab).locator(".snapshot-block, .disk-line")).toHaveCount(2);
  for (const status of ["uncommitted", "committed", "known", "lost"]) await expect(legend(lab).locator(`[data-status="${status}"]`).first()).toBeVisible();
  const fill = await legend(lab).locator('[data-status="known"][data-hue="1"] .entry-body').first().evaluate((body) => getComputedStyle(body).fill);
  await expect(lab.entry("A", 1).locator(".entry-body")).toHaveCSS("fill", fill);
  // The samples must not count as nodes, links, clients or entries.
  await expect(page.locator("[data-index]")).toHaveCount(5);
  await expect(lab.nodes()).toHaveCount(5);
  await expect(page.locator("[data-link]")).toHaveCount(10);
  await expect(page.locator("[data-client]")).toHaveCount(1);
  await expect(legend(lab).locator("[tabindex], [role]")).toHaveCount(0);
  expect(await findings(lab), "the legend").toEqual([]);
});

for (const [size, viewport] of Object.entries(SIZES))
  test(`one click opens the legend next to the stage in lab, tour and challenge: ${size}`, longVariant(size === "phone"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    for (const there of ["?seed=2a", "#tour/leader/waiting", "#challenge/figure-8"]) {
      await loadAfresh(page, `./${there}`);
      await expect(lab.nodes().first()).toBeVisible();
      await lab.command("legend").click();
      await expect(legend(lab)).toBeVisible();
      await expect(page.locator("dialog[open]")).toHaveCount(0);
      await expect(lab.nodes().first()).toBeVisible();
      await lab.command("close-panel").click();
      await expect(legend(lab)).toHaveCount(0);
    }
  });

test("the details of a node replace the legend", long, async ({ lab, page }) => {
  await page.goto("./?seed=2a");
  await expect(lab.nodes().first()).toBeVisible();
  await expect(legend(lab)).toHaveCount(0);
  await lab.command("legend").click();
  await expect(legend(lab)).toBeVisible();
  await lab.inspect("B");
  await expect(legend(lab)).toHaveCount(0);
});
