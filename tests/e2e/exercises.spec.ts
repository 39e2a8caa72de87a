// Each exercise of the tour is done with the pointer, by what its task says, and without its hint.
import { CHAPTERS } from "./chapters.ts";
import { expect, type Lab, long, test } from "./lab.ts";

type Way = (lab: Lab) => Promise<void>;

const button = (lab: Lab) => lab.page.locator('.frame-offers > button').click({ timeout: 10_000 });

async function choose(lab: Lab, node: string, label: string): Promise<void> {
  await lab.node(node).locator("[data-disc]").click();
  await expect(lab.node(node)).toHaveAttribute("data-state", "running");
  await lab.actions().getByRole("button", { name: label, exact: true }).click();
}

/** For each task, what a reader may try: its button in the bar, or a click on the node that it names. */
const WAYS: Record<string, Record<string, Way>> = {
  "Stop the leader, and watch the others replace it.": { node: async (lab) => lab.node(await lab.leader()).click() },
  "Make another node the leader.": { node: async (lab) => choose(lab, (await lab.inRole("follower"))[0]!, "Make leader") },
  "Remove D.": { button, node: (lab) => choose(lab, "D", "Remove") },
  "Take a snapshot on C.": { button, node: (lab) => choose(lab, "C", "Take a snapshot") },
  "Give the cluster a lasting leader.": { button },
  "Let the writes resume.": { button },
};

for (const { stop, task } of CHAPTERS.flatMap(({ exercises }) => exercises)) {
  const unknown: Way = () => Promise.reject(new Error(`no way to do "${task}"`));
  for (const [name, way] of Object.entries(WAYS[task] ?? { unknown })) {
    test(`the exercise ${stop} is done with its ${name}`, stop === "snapshots/yours" || way === unknown ? {} : long, async ({ lab, page }) => {
      test.slow();
      await page.goto(`./#tour/${stop}`);
      await expect(page.locator(".course-task")).toContainText(task);
      await way(lab);
      await expect(page.locator(".course")).toHaveAttribute("data-progress", "done", { timeout: 100_000 });
    });
  }
}
