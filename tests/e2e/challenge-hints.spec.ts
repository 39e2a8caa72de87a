// Wins each challenge with the mouse at a person's pace. The test knows no solution: it does what the hints on the screen say.
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Locator } from "@playwright/test";
import { dragSlider, expect, long, test, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const FILES = new URL("../../crates/raft-lessons/challenges/", import.meta.url);
const NAMES = readdirSync(FILES).map((file) => /^challenge: (.+)/.exec(readFileSync(new URL(file, FILES), "utf8"))![1]!);
const RUNS_MAX = 12;

/** The player's slowness is what is tested, so this is real time. */
const think = () => sleep(1000);

async function click(control: Locator, button: "left" | "right" = "left"): Promise<void> {
  await think();
  await control.click({ button });
  await settle(control.page());
}

const press = (lab: Lab, name: string) => click(lab.page.getByRole("button", { name, exact: true }));
const disc = (lab: Lab, node: string) => lab.node(node).locator("[data-disc]");
const nodesIn = (text: string) => text.match(/\b[A-F]\b/g) ?? [];

async function clickLink(lab: Lab, text: string, button: "left" | "right" = "left"): Promise<void> {
  await think();
  // A person aims at the middle, whatever lies there.
  const box = (await lab.link(nodesIn(text).sort().join("-")).locator(".hit").first().boundingBox())!;
  await lab.page.mouse.click(box.x + box.width / 2, box.y + box.height / 2, { button });
}

async function runUntil(lab: Lab, words: string): Promise<void> {
  const news = lab.page.locator("[data-standing]");
  await settle(lab.page);
  for (let runs = 0; runs < RUNS_MAX && !(await news.innerText()).toLowerCase().includes(words.toLowerCase()); runs++) {
    await press(lab, "Run");
    await expect(lab.page.locator(".app")).toHaveAttribute("data-playing", "false");
  }
  await expect(news).toContainText(words, { ignoreCase: true });
}

/** Follows a sentence if it names a move. The others only explain. */
async function follow(lab: Lab, sentence: string): Promise<void> {
  const [, inMenu] = /^(Start an election|Take a snapshot|Compact the log) at/.exec(sentence) ?? [];
  const [, awaited] = /^Run until (?:you see )?(.+)/.exec(sentence) ?? [];
  const [, button, thrice] = /^(?:Press|Open) (.+?)( three times)?$/.exec(sentence) ?? [];
  const [, latency] = /latency to (\d+)/.exec(sentence) ?? [];
  const [, membership] = /^Mark .* as (.+)/.exec(sentence) ?? [];
  if (inMenu)
    for (const node of nodesIn(sentence)) {
      await click(disc(lab, node), "right");
      await click(lab.actions().getByText(inMenu));
    }
  if (awaited) await runUntil(lab, awaited.replace("it is solved", "Solved"));
  if (awaited === "B cannot commit entry 2") await expect(lab.page.locator(".board .count")).toContainText("entry 3: B knows of");
  if (button) for (let left = thrice ? 3 : 1; left > 0; left--) await press(lab, button);
  if (latency) await think().then(() => dragSlider(lab.command("latency"), Number(latency)));
  if (membership) for (const node of nodesIn(sentence)) await click(lab.page.locator(`[data-member-of="${node}"] label`, { hasText: membership }));
  if (sentence === "Confirm") await click(lab.command("members-apply"));
  if (/^Stop [A-F]\b/.test(sentence)) await click(disc(lab, nodesIn(sentence)[0]!));
  for (const link of sentence.match(/[A-F]–[A-F]/g) ?? []) await clickLink(lab, link);
  for (const way of sentence.match(/[A-F] → [A-F]/g) ?? []) {
    await clickLink(lab, way, "right");
    await press(lab, `Cut ${way}`);
  }
}

for (const name of NAMES)
  test(`a slow player wins by following the hints: ${name} @chromium`, long, async ({ lab, page }) => {
    test.slow();
    await page.goto(`./#challenge/${name}`);
    await expect(lab.command("course-hint")).toBeVisible();
    while (await lab.command("course-hint").isVisible()) await press(lab, "Hint");
    for (const hint of await page.locator(".task-steps li").allInnerTexts())
      for (const sentence of hint.replaceAll("\u00a0", " ").split(/\. ?/)) await follow(lab, sentence);
    await expect(page.locator(".course-solved")).toContainText(name === "split-vote" ? "Moves: 3, best: 2" : "the best result");
    await expect(page.locator(".stage-host")).not.toContainText(/snapshot\s\d+%/);
    await page.screenshot({ path: `results/screens/solved-${name}.png` });
    await lab.command("course-challenges").click();
    await expect(page.locator(`[data-begin="${name}"] [data-best]`)).toBeVisible();
  });
