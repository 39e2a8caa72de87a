// Details, settings and menus begin with little, and that is in sight in a laptop's window.
import type { Locator } from "@playwright/test";
import { expect, MENU, test } from "./lab.ts";

test.use({ viewport: { width: 1366, height: 650 } });

const names = (controls: Locator, attribute: string) => controls.evaluateAll((all, attribute) => all.map((one) => one.getAttribute(attribute)), attribute);

async function expectAllInSight(found: Locator, count: number): Promise<void> {
  await expect(found).toHaveCount(count);
  for (const one of await found.all()) await expect(one).toBeInViewport({ ratio: 0.99 });
}

test("settings begin with thirteen controls, the menu has eleven items, and there are six speeds", async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  await lab.panel("settings");
  await expectAllInSight(page.locator("[data-settings] :is(button, input):visible"), 13);
  await expect(page.locator("[data-settings] summary")).toHaveCount(3);
  await expect(page.locator("[data-settings] summary").first()).toBeInViewport();
  const fewer = page.locator('[data-command="fewer-nodes"]');
  const top = (await fewer.boundingBox())!.y;
  for (const count of [4, 3, 2, 1]) {
    await fewer.click();
    await expect(lab.nodes()).toHaveCount(count);
    expect(Math.abs((await fewer.boundingBox())!.y - top), "the button stays under the pointer").toBeLessThan(10);
  }
  await expect(lab.command("speed").locator("option")).toHaveCount(6);
  await lab.command("menu").click();
  await expect.poll(() => names(lab.menu().locator('.dialog-body > :not(header) :is(button, a):not([data-item="source"])'), "data-item")).toEqual(MENU);
  expect(MENU).toHaveLength(11);
});

test("details begin with the variables of figure 2, and repeat no button of the menu", async ({ lab, page }) => {
  // The parts of a step have buttons of their own, which depend on the message that is in flight.
  const buttons = page.locator('[data-inspector] button:not([data-ask], [data-event], .step-parts *)');
  await lab.open({ seed: "2a", nodes: 7, speed: "1" });
  const leader = await lab.leader();
  await lab.pauseAfter(400);
  for (const node of [leader, leader === "A" ? "B" : "A"]) {
    await lab.inspect(node);
    await expectAllInSight(page.locator("[data-variables] :is(.rows > div, tbody tr)"), node === leader ? 7 : 5);
    await expect(buttons.locator("visible=true")).toHaveCount(0);
    await lab.openMenu(node);
    const [inMenu, folded] = [await names(lab.actions().locator("button"), "data-command"), await names(buttons, "data-command")];
    expect(folded.filter((name) => inMenu.includes(name))).toEqual([]);
    await page.keyboard.press("Escape");
  }
  await lab.stepUntil(".message[data-message]");
  await page.keyboard.press("j");
  await expect(page.locator('[data-card="message"]')).toBeVisible();
  await expect(lab.actions().locator('[data-command="drop-message"]')).toBeVisible();
  await expect(buttons).toHaveCount(0);
  // The table has no menus.
  await page.keyboard.press("v");
  await expect(page.locator('[data-inspector] [data-command="drop-message"]')).toBeVisible();
});

test("menu of the opening leads to the legend", async ({ lab, page }) => {
  await page.goto("./");
  await lab.command("menu").click();
  await lab.menu().locator('[data-item="legend"]').click();
  await expect(page.getByRole("heading", { name: "Legend" })).toBeVisible();
});

test("header of an upright tablet has the five places", async ({ lab, page }) => {
  await page.setViewportSize({ width: 760, height: 1024 });
  await page.goto("./?seed=2a&lang=de");
  await expectAllInSight(page.locator("[data-place]"), 5);
  await expectAllInSight(lab.command("menu"), 1);
  await page.setViewportSize({ width: 600, height: 1024 });
  await expect(page.locator("[data-place]")).toHaveCount(0);
});
