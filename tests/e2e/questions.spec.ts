// The search answers questions. Its ranking is tested in raft-lab.
import { deflateRawSync } from "node:zlib";
import { expect, test, threadTime } from "./lab.ts";

/** A key after a pasted page may take this many times as long as one in a short question. */
const PASTED_TIMES_MAX = 2;

test("a question finds a sentence of a lesson, and a click opens that step", async ({ lab, page }) => {
  await lab.open();
  await lab.command("palette").click();
  const field = page.locator('[data-field="palette"]');
  await expect(field).toHaveAttribute("placeholder", /^Ask about Raft/);
  await field.pressSequentially("<b>does a follower take entries without the entry before them?");
  const hit = page.locator(".palette-hit", { hasText: "Repairing a log" });
  await expect(hit).toContainText("only if it has that entry too");
  await hit.click();
  await expect(page).toHaveURL(/#tour\/repair\/question$/);
  await expect(page.locator('[data-tour="repair"]')).toContainText("only if it has that entry too");
});

test("a question that a user's lesson lists opens the stop that answers it", async ({ lab, page }) => {
  const lesson = "chapter: mine\ntitle: Mine\nsummary: Mine.\nstop: one\nsay: One.\nstop: two\nsay: Learn this by heart.\nfaq: What is on the midterm?";
  await page.goto(`./#lesson=${deflateRawSync(lesson).toString("base64url")}`);
  await expect(page.locator('[data-tour="mine"]')).toContainText("One.");
  await lab.command("palette").click();
  await page.locator('[data-field="palette"]').pressSequentially("midterm");
  const hit = page.locator(".palette-hit");
  // The list may still be that of the first letters. Only an array waits until one hit is left.
  await expect(hit).toHaveText([/Learn this by heart\./]);
  await hit.click();
  await expect(page).toHaveURL(/&stop=two$/);
  await expect(page.locator('[data-tour="mine"]')).toContainText("Learn this by heart.");
});

test("typing is as quick after a pasted page as in a question, on a slow CPU @chromium @measure", async ({ lab, page }) => {
  await lab.open();
  await lab.pause();
  await (await page.context().newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: 4 });
  const field = page.locator('[data-field="palette"]');
  const opening = await threadTime(page, async () => {
    await lab.command("palette").click();
    await field.fill("log compaction");
    await expect(page.locator(".palette-hit", { hasText: "Tour: Snapshots" })).toBeVisible();
  });
  const medianAfter = async (text: string) => {
    await field.fill(text);
    const times: number[] = [];
    for (const key of "from an earlier term") {
      times.push(await threadTime(page, async () => (await page.keyboard.type(key), page.evaluate(() => nextFrame()))));
    }
    return times.toSorted((a, b) => a - b)[10];
  };
  const question = "why can the leader not commit an entry ";
  const [short, pasted] = [await medianAfter(question), await medianAfter(question.repeat(80))];
  console.log(`    opening: ${opening.toFixed(0)} ms; a key: ${short.toFixed(1)} ms, after a page: ${pasted.toFixed(1)} ms`);
  expect(pasted).toBeLessThan(short * PASTED_TIMES_MAX);
});
