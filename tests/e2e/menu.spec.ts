// Keyboard access to the menu and the command palette.
import { expect, long, test, travel, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const focused = (lab: Lab) =>
  lab.page.evaluate(() => document.activeElement?.getAttribute("data-item") ?? document.activeElement?.getAttribute("data-command") ?? document.activeElement?.getAttribute("data-node") ?? document.activeElement?.tagName);

test("menu is short, can list every command, supports arrow keys and letters, and restores focus", long, async ({ lab, page }) => {
  await lab.open();
  await lab.pause();
  const more = lab.command("menu");
  await more.focus();
  await page.keyboard.press("Enter");
  await expect(more).toHaveAttribute("aria-expanded", "true");
  await expect.poll(() => focused(lab)).toBe("start-fresh");
  expect(await lab.menu().locator("[data-item]").count()).toBeLessThan(15);
  await page.keyboard.press("End");
  await expect.poll(() => focused(lab)).toBe("all-commands");
  await page.keyboard.press("Enter");
  await expect.poll(() => focused(lab)).toBe("play");
  await page.keyboard.press("ArrowDown");
  await expect.poll(() => focused(lab)).toBe("step");
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("ArrowUp");
  await settle(page);
  const last = await focused(lab);
  await page.keyboard.press("End");
  await expect.poll(() => focused(lab)).toBe(last);
  await page.keyboard.press("Home");
  await page.keyboard.press("ArrowRight");
  await expect.poll(() => focused(lab)).toBe("stop");
  await page.keyboard.press("ArrowLeft");
  await expect.poll(() => focused(lab)).toBe("play");
  await page.keyboard.type("heal");
  await expect.poll(() => focused(lab)).toBe("mend-all");
  // Unavailable commands are listed but do nothing.
  await expect(page.locator('[data-item="mend-all"]')).toHaveAttribute("aria-disabled", "true");
  await page.keyboard.press("Enter");
  await expect(page.locator('[data-dialog="menu"]')).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(page.locator('[data-dialog="menu"]')).toHaveCount(0);
  await expect.poll(() => focused(lab)).toBe("menu");
  await lab.choose("share");
  await expect(page.locator('[data-dialog="share"]')).toBeVisible();
  await page.locator('[data-dialog="share"] [data-command="close"]').click();
  await expect(page.locator('[data-dialog="share"]')).toHaveCount(0);
  // After a click with the mouse, no control has the focus.
  await expect.poll(() => focused(lab)).toBe("BODY");
});

test("palette opens the glossary at a word, and finds the clip as the Share dialog says", long, async ({ lab, page }) => {
  await lab.open();
  const field = page.locator('[data-field="palette"]');
  for (const [lang, typed, word, save] of [
    ["en", "nextIndex", "nextindex", "save"],
    ["de", "Konsistenz", "consistency check", "sichern"],
  ] as const) {
    await page.goto(`./?lang=${lang}`);
    await expect(lab.nodes().first()).toBeVisible();
    await page.keyboard.press("Control+k");
    await field.fill(save);
    await expect(page.locator(".palette-hit").first()).toHaveAttribute("data-item", "save");
    await expect(page.locator('.palette-hit[data-item="save-clip"]')).toHaveCount(1);
    await field.fill(typed);
    await page.keyboard.press("Enter");
    await expect(page.locator('[data-dialog="glossary"] [aria-current="true"]')).toHaveAttribute("data-word", word);
  }
});

test("palette finds commands and nodes by keyword", long, async ({ lab, page }) => {
  await lab.open();
  await lab.pause();
  /** Opens the palette, and looks at it before typing, as a person does. */
  const openPalette = async () => {
    await page.keyboard.press("Control+k");
    await expect(page.locator('[data-field="palette"]')).toBeFocused();
  };
  await openPalette();
  await page.keyboard.type("node c");
  await page.keyboard.press("Enter");
  await expect(page.locator('[data-dialog="palette"]')).toHaveCount(0);
  await expect(page.locator('[data-command="stop"]:visible').first()).toBeEnabled();
  await page.locator('[data-field="command"]:visible').first().focus();
  await openPalette();
  await page.keyboard.type("crash");
  await expect(page.locator('[role="option"][aria-selected="true"]')).toHaveAttribute("data-item", "stop");
  await page.keyboard.press("Enter");
  await expect(lab.node("C")).toHaveAttribute("data-state", "stopped");
  await openPalette();
  await page.keyboard.type("qqq");
  await expect(page.locator('[role="option"]')).toHaveCount(0);
  await page.keyboard.press("Enter");
  await page.keyboard.press("Escape");
  await expect(page.locator('[data-dialog="palette"]')).toHaveCount(0);
});

test("palette opens a chapter, a card and a challenge on a first visit, and Back returns", long, async ({ lab, page }) => {
  await page.goto("./");
  await expect(lab.nodes().first()).toBeVisible();
  for (const [hit, section] of ["tour", "gallery", "challenge"].entries()) {
    await page.keyboard.press("Control+k");
    await page.locator('[data-field="palette"]').fill("figure 8");
    await expect(page.locator(".palette-hit").first()).toContainText("Rule 2");
    await page.locator(".palette-hit").nth(hit).click();
    await expect(page).toHaveURL(new RegExp(`#${section}/figure-8`));
    await expect(page.locator("[data-dialog]")).toHaveCount(0);
    const lesson = page.locator('[data-tour="figure-8"], [data-challenge="figure-8"]');
    await expect(lesson.first()).toBeVisible();
    await travel(page, "back");
    await expect(lesson).toHaveCount(0);
  }
});
