// A teacher's own lesson: opened from a file, shared by its address, refused with a list of all faults.
import { readFile } from "node:fs/promises";
import { drop, expect, long, test } from "./lab.ts";
import { LESSON } from "./own-lesson.ts";

const root = new URL("../../", import.meta.url);
/** The lesson and the challenge in the documentation. */
const documented = async () =>
  [...(await readFile(new URL("docs/lessons.md", root), "utf8")).matchAll(/```text\n(.*?)```/gs)].map((block) => block[1]!);

test("the lesson from the documentation opens from a file and is shared by its address", async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  await drop(lab, [{ name: "mine.txt", content: (await documented())[0]! }]);
  const course = page.locator("[data-tour='my-first-lesson']");
  await expect(course).toHaveAttribute("data-stop", "quiet");
  await lab.nextStop();
  await expect(course).toHaveAttribute("data-stop", "silence");
  await expect(page).toHaveURL(/#lesson=[\w-]+&stop=silence$/);
  const address = page.url();
  await page.goto("about:blank");
  await page.goto(address);
  await expect(course).toHaveAttribute("data-stop", "silence");
  await lab.faster(3);
  await expect(course).toHaveAttribute("data-progress", "done");
  await expect(course).toContainText("The leader stops, and the other two elect a new one");
});

test("a teacher's own challenge keeps its address when its hint is shown", long, async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  await drop(lab, [{ name: "mine.txt", content: (await documented()).find((text) => text.includes("challenge: my-challenge"))! }]);
  await expect(page.locator("[data-challenge='my-challenge']")).toBeVisible();
  await lab.command("course-hint").click();
  await expect(lab.command("course-show")).toBeVisible();
  await expect(page).toHaveURL(/#lesson=[\w-]+$/);
});

test("an invalid lesson is refused with every fault and its line", long, async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  await drop(lab, [{ name: "wrong.txt", content: await readFile(new URL("crates/raft-lessons/tests/wrong.txt", root), "utf8") }]);
  const dialog = page.locator('[data-dialog="faults"]');
  await expect(dialog).toBeVisible();
  const faults = await dialog.locator("li").allTextContents();
  expect(faults.length).toBeGreaterThan(15);
  for (const fault of faults) expect(fault).toMatch(/^line \d+: \S/);
  await page.keyboard.press("Escape");
  await expect(dialog).toHaveCount(0);
  await expect(lab.nodes()).toHaveCount(5);
});

test("a lesson that `raftarium open` serves in place of a link opens", async ({ page }) => {
  await page.route("**/live/feed", (route) => route.fulfill({ body: LESSON, contentType: "application/octet-stream" }));
  await page.goto("./?live=7f3a");
  await page.getByRole("button", { name: "No", exact: true }).click();
  await expect(page.locator("[data-tour='mine'] [data-caption]")).toHaveText("There is one leader.");
});
