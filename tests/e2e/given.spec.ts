// A teacher types a table of logs, asks about it, and watches the proofs.
import { expect, findings, type Lab, long, test } from "./lab.ts";
import { settle } from "./waits.ts";

const FIGURE_7 = `L: 1 1 1 4 4 5 5 6 6 6 stopped
(a): 1 1 1 4 4 5 5 6 6
(b): 1 1 1 4
(c): 1 1 1 4 4 5 5 6 6 6 6
(d): 1 1 1 4 4 5 5 6 6 6 7 7
(e): 1 1 1 4 4 4 4
(f): 1 1 1 2 2 2 3 3 3 3 3`;

const field = (lab: Lab) => lab.page.locator("[data-logs]");
const status = (lab: Lab) => lab.page.locator("#logs-status");
const caption = (lab: Lab) => lab.page.locator(".caption-says");

test("figure 7 is typed in on a first visit, answered and proved", async ({ lab, page }) => {
  await page.goto("./");
  await page.locator('[data-place="logs"]').click();
  await field(lab).click();
  const entries = await page.evaluate(() => history.length);
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.type(FIGURE_7.slice(0, 37));
  await expect(lab.nodes()).toHaveCount(2);
  await page.keyboard.type(FIGURE_7.slice(37));
  await expect(field(lab)).toHaveValue(FIGURE_7);
  await expect(status(lab)).toHaveText("7 nodes. No rule of logs is broken.");
  expect(await page.evaluate(() => history.length)).toBe(entries);
  await expect(page.locator("[data-can-win], [data-safe]")).toHaveCount(0);

  await lab.command("who-can-win").click();
  await expect(caption(lab)).toHaveText("(a), (c) or (d) can win.");
  await expect(page.locator(".logs-votes button").first()).toHaveText(
    "(a) can win the next election. Votes: (a), (b), (e) and (f). Refused by (d): later last term. Refused by (c): same last term, longer log.",
  );
  await expect(page.locator("[data-doomed]")).toHaveCount(0);
  await lab.command("which-are-safe").click();
  await expect(page.locator("[data-doomed]:has(.entry-cross)")).toHaveCount(10);
  await expect(lab.entry("F", 6)).toHaveAccessibleName(/no future leader can have it/);
  await expect(lab.entry("E", 11)).toHaveAccessibleName(/can be lost/);
  await expect(page.locator("body")).toContainText("No future leader can have a crossed-out entry.");
  await lab.faster(4);
  for (const [answer, result] of [[page.locator('[data-election="B"]'), "(a) has won"], [lab.entry("E", 11), "Entry 11 of term 7 is lost"]] as const) {
    await answer.click();
    await expect(caption(lab)).toContainText(result);
    await lab.expectPaused();
    await lab.command("back-to-table").click();
    await expect(page.locator('[data-can-win="BDE"][data-safe="9"]')).toBeVisible();
  }
  await page.locator('[data-election="C"]').press("Enter");
  await expect(lab.command("back-to-table")).toBeFocused();
});

test("a bad table keeps its text, and leaves the board alone", long, async ({ lab, page }) => {
  await page.goto("./#logs/1,1/1,x");
  await expect(status(lab)).toContainText("Line 2: “x” is no term");
  await expect(field(lab)).toHaveValue("1,1\n1,x");
  await field(lab).fill("A: 1 3\nB: 2 3");
  await expect(status(lab)).toContainText(/cannot occur.*Log Matching/);
  await expect(page.locator(".logs-row mark")).toHaveText(["1", "3", "2", "3"]);
  await expect(page.locator('[data-command="who-can-win"]')).toBeDisabled();
  await expect(lab.nodes()).toHaveCount(7);
  expect(await findings(lab)).toEqual([]);
});

test("the logs of the lab are edited, and run from there in the lab", async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.choose("edit-logs");
  await expect(field(lab)).toHaveValue(/^A: .*(\n.*){4}$/);
  const text = "<i>Zoë: 1 1 4\nB: 1 1\nC: -";
  await field(lab).fill(text);
  await expect(page).toHaveURL(/#logs\/%3Ci%3EZo%C3%AB:1,1,4\/1,1\/-$/);
  await lab.command("run-from-here").click();
  await lab.expectPaused();
  await lab.command("play").click();
  await lab.leader();
  await expect(page.locator("[data-place][aria-current]")).toHaveText("Lab");
  await lab.command("back-to-table").click();
  await expect(field(lab)).toHaveValue(text);
});

test("on a phone the editor leaves the board in sight, and makes way for a proof", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("./#logs");
  await lab.command("who-can-win").click();
  await page.locator('[data-election="B"]').click();
  await expect(field(lab)).toHaveCount(0);
  await lab.command("back-to-table").click();
  await expect(field(lab)).toHaveValue(FIGURE_7);
});

test("on a phone the whole answer about safe entries is in sight", async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await page.goto("./#logs");
  await lab.command("which-are-safe").click();
  await expect(page.locator(".caption-why")).toContainText("Choose any entry");
  await expect(page.locator(".caption-why")).toBeInViewport({ ratio: 1 });
});

test("undo brings back the table that an example has replaced", long, async ({ lab, page }) => {
  await page.goto("./#logs/1");
  await field(lab).fill("1 2\n1");
  await page.getByRole("link", { name: "Figure 7" }).click();
  for (const [key, text, nodes] of [["z", "1 2\n1", 2], ["Shift+z", FIGURE_7, 7], ["z", "1 2\n1", 2]] as const) {
    await field(lab).press(`ControlOrMeta+${key}`);
    await expect(field(lab)).toHaveValue(text);
    await expect(lab.nodes()).toHaveCount(nodes);
  }
  for (const key of ["ArrowLeft", "ArrowLeft", "x", "ControlOrMeta+z", "3"]) {
    await page.keyboard.press(key);
    await settle(page);
  }
  await expect(field(lab)).toHaveValue("1 23\n1");
});

test("Why? pauses a proof, and leaves the logs in sight in a low window", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("./#logs");
  await lab.command("who-can-win").click();
  await page.locator('[data-election="B"]').click();
  await page.locator('[data-command="why-caption"]').click();
  await lab.expectPaused();
  await expect(caption(lab)).not.toContainText("every running node has its log");
  await lab.entry("G", 1).click({ trial: true });
  await page.keyboard.press("Escape");
  await expect(page.locator(".aside .scroll")).toHaveCount(0);
});

test("a pasted row of indexes is no node, and the answers use the labels", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("./#logs");
  await field(lab).fill("10 11 12 13\nS1: 3\nS2: 3 3 4\nS3 (failed): 3 3 5");
  await expect(status(lab)).toContainText("3 nodes; line 1 is the row of indexes");
  await field(lab).fill("S1: 3\nS2: 3 3 4\nS3: 3 3 5");
  await expect(lab.node("C").locator(".name")).toHaveText("S3");
  await lab.command("who-can-win").click();
  await expect(caption(lab)).toHaveText("S2 or S3 can win.");
  await expect(page.locator(".logs-votes button").last()).toBeInViewport({ ratio: 0.95 });
  await lab.command("which-are-safe").click();
  await page.screenshot({ path: "results/screens/given-labels.png" });
  await lab.entry("B", 2).click();
  await expect(page.locator(".aside")).toContainText("S1, without it, cannot win");
  await expect(page.locator(".aside")).not.toContainText(/not committed/i);
});
