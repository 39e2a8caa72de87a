// What someone has written survives links, other tabs and reloads.
import type { Page } from "@playwright/test";
import { expect, findings, Lab, test, tripleClick } from "./lab.ts";

const field = (page: Page, name: string) => page.locator(`[data-field="${name}"]`);
const SENTENCES = ["A leader has been elected.", "Now B is gone."];

async function write(page: Page, name: string, text: string, number = 0): Promise<void> {
  await tripleClick(field(page, name).nth(number));
  await page.keyboard.type(text);
}

async function closeDialog(page: Page): Promise<void> {
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);
}

async function linkTo(lab: Lab, seed: string): Promise<string> {
  await lab.open({ seed, speed: "1" });
  await lab.nodeCommand("A", "stop");
  await lab.share("copy-link");
  await expect(lab.page.locator("[data-notice]")).toContainText("copied");
  return lab.page.evaluate(() => navigator.clipboard.readText());
}

test("a lecture survives ten other links, in three tabs @chromium", async ({ lab, context }) => {
  test.slow();
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const links: string[] = [];
  for (let number = 0; number < 10; number++) links.push(await linkTo(lab, `a${number}`));

  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await lab.pause();
  await lab.page.keyboard.press("*");
  await lab.nodeCommand("B", "stop");
  await lab.page.keyboard.press("*");
  await lab.command("share").click();
  await write(lab.page, "lesson-title", "Week 7: elections");
  for (const [number, sentence] of SENTENCES.entries()) await write(lab.page, "moment", sentence, number);
  await write(lab.page, "note", "Watch B.");
  await closeDialog(lab.page);

  // The first tab has the lecture, and the others load the page for each link.
  const tabs = [lab, new Lab(await context.newPage()), new Lab(await context.newPage())];
  for (const [number, link] of links.entries()) {
    const tab = tabs[number % 3]!;
    await tab.page.bringToFront();
    await tab.page.goto(tab === lab ? lab.page.url().split("#")[0] + new URL(link).hash : link.replace("#", `?mail=${number}#`));
    await expect(tab.page.locator("[data-seed]")).toHaveText(`a${number}`);
  }
  for (const tab of tabs) await tab.page.goto("about:blank");

  const { page } = await lab.open();
  await page.bringToFront();
  await lab.choose("recent-runs");
  const lecture = page.locator('[data-recent="7"]');
  await expect(lecture).toContainText("Week 7: elections");
  await expect(page.locator("[data-recent]"), "the lecture and ten others").toHaveCount(11);
  expect(await findings(lab)).toEqual([]);
  for (const [width, height] of [[390, 664], [1366, 650]] as const) {
    await page.setViewportSize({ width, height });
    await expect(page.locator(".app")).toHaveAttribute("data-compact", String(width < 760));
    await page.screenshot({ path: `results/screens/recent-${width}.png` });
  }
  const deleteAll = page.getByRole("button", { name: "Delete all without your text" });
  await deleteAll.click();
  await expect(page.locator("[data-recent]")).toHaveCount(1);
  await expect(deleteAll).toHaveCount(0);
  await lecture.locator('[data-command="recent-open"]').click();
  await expect(page.locator("[data-seed]")).toHaveText("7");
  await lab.command("share").click();
  await expect(field(page, "lesson-title")).toHaveValue("Week 7: elections");
  await expect(field(page, "note")).toHaveValue("Watch B.");
  for (const [number, sentence] of SENTENCES.entries()) await expect(field(page, "moment").nth(number)).toHaveValue(sentence);
});

test("a reload keeps the sentence that is being typed", async ({ lab, page }) => {
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await page.keyboard.press("*");
  await lab.command("share").click();
  await write(page, "moment", "Half a sentence");
  await expect(field(page, "moment")).toHaveValue("Half a sentence");
  await page.reload();
  await expect(field(page, "moment")).toHaveValue("Half a sentence");
});

test("a reload keeps a note on a step of a lesson", async ({ lab, page }) => {
  await page.goto("./#tour/repair/question");
  await lab.command("course-continue").click();
  await lab.command("open-in-lab").click();
  await expect(lab.command("back-to-lesson")).toBeVisible();
  await lab.command("share").click();
  await write(page, "note", "Watch B.");
  await expect(field(page, "note")).toHaveValue("Watch B.");
  await page.reload();
  await expect(field(page, "note")).toHaveValue("Watch B.");
});

test("a reload keeps the rule that is being typed, whatever another tab types", async ({ page, context }) => {
  for (const [tab, text] of [[page, "term >"], [await context.newPage(), "term <"]] as const) {
    await tab.goto("./#rules/vote");
    await new Lab(tab).command("rule-edit").click();
    await field(tab, "rule-text").click();
    await tab.keyboard.press("ControlOrMeta+a");
    await tab.keyboard.type(text);
    await expect(field(tab, "rule-text")).toHaveValue(text);
  }
  await page.bringToFront();
  await page.reload();
  await expect(field(page, "rule-text")).toHaveValue("term >");
});

test("two versions of a lecture are told apart, and deleting one takes a second press", async ({ lab, page, context }) => {
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await lab.pause();
  await page.keyboard.press("*");
  await lab.command("share").click();
  await write(page, "lesson-title", "Week 7: how a leader is elected, and why only one");
  await expect(page.getByText("A text has at most 40 characters.")).toBeVisible();
  await write(page, "lesson-title", "Week 7");
  await expect(field(page, "lesson-title")).toHaveValue("Week 7");
  await page.reload();
  const other = await new Lab(await context.newPage()).open();
  await other.command("share").click();
  for (const [number, tab] of [page, other.page].entries()) {
    await tab.bringToFront();
    await write(tab, "moment", SENTENCES[number]!);
    await expect(field(tab, "moment")).toHaveValue(SENTENCES[number]!);
    await tab.reload();
    await expect(field(tab, "moment")).toHaveValue(SENTENCES[number]!);
  }
  await closeDialog(other.page);
  await other.choose("recent-runs");
  const rows = other.page.locator("[data-recent]");
  await expect(rows).toContainText(["Version 2 of 2", "Version 1 of 2"]);
  const remove = rows.first().locator('[data-command="recent-forget"]');
  await remove.dblclick();
  await expect(remove).toHaveText("Delete your text for good?");
  await expect(rows).toHaveCount(2);
  await other.page.setViewportSize({ width: 390, height: 664 });
  await expect(other.page.locator(".app")).toHaveAttribute("data-compact", "true");
  await other.page.screenshot({ path: "results/screens/recent-versions.png" });
  await remove.click();
  await expect(rows).toHaveCount(1);
  await expect(rows).not.toContainText("Version");
  await expect(remove).toHaveText("Delete");
});

test("a challenge, which is not stored, offers no field for a branch's name", async ({ lab, page }) => {
  await page.goto("./#challenge/two-leaders");
  await lab.choose("branches");
  await expect(page.locator("[data-branch]")).toHaveCount(1);
  await expect(field(page, "branch-name")).toHaveCount(0);
});
