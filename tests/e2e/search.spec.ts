// The search for a run in a worker: it opens what it finds, stops immediately when cancelled, and does not delay frames.
import { countFrames, frameTime } from "./frames.ts";
import { chooseOption, expect, longAlone, test, type Lab } from "./lab.ts";
import { letFramesPass } from "./waits.ts";

const dialog = (lab: Lab) => lab.page.locator('[data-dialog="find"]');
const state = (lab: Lab) => dialog(lab).locator("[data-find]");

async function seek(lab: Lab, goal: string): Promise<void> {
  await lab.page.locator("body").press("/");
  await expect(dialog(lab)).toBeVisible();
  await chooseOption(dialog(lab).locator('[data-field="goal"]'), goal);
  await lab.command("find-begin").click();
}

/** Correct Raft never reaches this goal, so the search runs until it is cancelled. */
const endless = (lab: Lab) => seek(lab, "election-safety");

const tried = async (lab: Lab) => {
  const text = (await dialog(lab).locator("[data-find-progress]").textContent()) ?? "";
  return Number(/^([\d,]+) runs?/.exec(text)?.[1]?.replaceAll(",", "") ?? 0);
};

test("a search finds a split vote, shortens the run and opens it at that event", async ({ lab, page }) => {
  await lab.open({ seed: "7", speed: "1" });
  await lab.leader();
  await seek(lab, "split-vote");
  await expect(state(lab)).toHaveAttribute("data-find", "found", { timeout: 50_000 });
  const found = /^Found in run [0-9a-f]+: (none|\d+) of its \d+ actions (is|are) needed\.$/;
  await expect(state(lab)).toHaveText(found);
  expect(Number(found.exec((await state(lab).textContent()) ?? "")?.[1].replace("none", "0"))).toBeLessThan(10);
  await lab.command("find-open").click();
  await expect(dialog(lab)).toHaveCount(0);
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(page.locator("[data-seed]")).not.toHaveText("7");
  await expect(page.locator("[data-notice]")).toContainText("under Branches");
  await lab.command("previous-branch").click();
  await expect(page.locator("[data-seed]")).toHaveText("7");
});

test("searching again finds a different run", longAlone, async ({ lab }) => {
  await lab.open();
  await seek(lab, "rollback");
  await expect(state(lab)).toHaveAttribute("data-find", "found", { timeout: 50_000 });
  const first = await state(lab).textContent();
  await lab.command("find-begin").click();
  await expect(state(lab)).not.toHaveAttribute("data-find", "found");
  await expect(state(lab)).toHaveAttribute("data-find", "found", { timeout: 50_000 });
  const runSeed = (text: string | null) => /run ([0-9a-f]+)/.exec(text ?? "")?.[1];
  expect(runSeed(await state(lab).textContent())).not.toBe(runSeed(first));
});

test("a search shows its progress and stops when cancelled", longAlone, async ({ lab, page }) => {
  await lab.open();
  await endless(lab);
  await expect.poll(() => tried(lab), { timeout: 20_000 }).toBeGreaterThan(2);
  await expect(dialog(lab).locator("[data-find-progress]")).toContainText(/events per second/);
  expect(page.workers()).toHaveLength(1);
  await lab.command("find-cancel").click();
  await expect.poll(() => page.workers().length).toBe(0);
  await expect(state(lab)).toHaveAttribute("data-find", "cancelled");
  const count = await tried(lab);
  await letFramesPass(page, 36);
  expect(await tried(lab)).toBe(count);
});

test("a cancelled search stops within a second", longAlone, async ({ lab, page }) => {
  await lab.open();
  await endless(lab);
  await expect.poll(() => tried(lab), { timeout: 20_000 }).toBeGreaterThan(2);
  const asked = Date.now();
  await lab.command("find-cancel").click();
  // The default intervals grow to half a second, which would count as well.
  await expect.poll(() => page.workers().length, { intervals: [20] }).toBe(0);
  expect(Date.now() - asked, "milliseconds until the worker stopped").toBeLessThan(1_000);
});

test("closing the dialog cancels the search", longAlone, async ({ lab, page }) => {
  await lab.open();
  await endless(lab);
  await expect.poll(() => page.workers().length).toBe(1);
  await page.keyboard.press("Escape");
  await expect(dialog(lab)).toHaveCount(0);
  await expect.poll(() => page.workers().length).toBe(0);
});

test("only the page's own script can start as a worker, and no second policy can be created", async ({ lab, page, complaints }) => {
  complaints.expected = true;
  await lab.open();
  const attempts = await page.evaluate(() => {
    const attempt = (act: () => unknown) => {
      try {
        act();
        return "done";
      } catch (error) {
        return (error as Error).name;
      }
    };
    const types = (window as unknown as { trustedTypes: { createPolicy(name: string, rules: object): unknown } }).trustedTypes;
    return {
      worker: attempt(() => new Worker("./elsewhere.js")),
      again: attempt(() => types.createPolicy("raftarium", {})),
      other: attempt(() => types.createPolicy("other", {})),
    };
  });
  expect(attempts).toEqual({ worker: "TypeError", again: "TypeError", other: "TypeError" });
});

for (const [name, glob, add] of [
  ["worker", /worker-[0-9a-f]+\.js$/, "\n// changed"],
  ["program of the worker", /raftarium-finder-[0-9a-f]+_bg\.wasm$/, "\0"],
] as const) {
  test(`a modified ${name} does not run, and the page reports it`, name === "program of the worker" ? {} : longAlone, async ({ lab, page, complaints }) => {
    complaints.expected = true;
    await page.route(glob, async (route) => {
      const response = await route.fetch();
      const headers = { ...response.headers(), "cache-control": "no-store" };
      await route.fulfill({ response, headers, body: Buffer.concat([await response.body(), Buffer.from(add)]) });
    });
    await lab.open({ speed: "1" });
    await endless(lab);
    await expect(state(lab)).toHaveAttribute("data-find", "failed");
    await expect(state(lab)).toContainText("could not be started");
    await expect(page.locator("[data-crash]")).toBeHidden();
  });
}

test("a running search does not make frames slower @measure", async ({ lab, page }) => {
  test.setTimeout(120_000);
  await countFrames(page);
  await lab.open({ speed: "1/50" });
  await lab.leader();
  await page.locator("body").press("/");
  await chooseOption(dialog(lab).locator('[data-field="goal"]'), "election-safety");
  const without = [await frameTime(page), await frameTime(page)];
  await lab.command("find-begin").click();
  await expect.poll(() => tried(lab), { timeout: 20_000 }).toBeGreaterThan(0);
  const during = [await frameTime(page), await frameTime(page)];
  expect(await tried(lab)).toBeGreaterThan(0);
  const least = (costs: { each: number }[]) => Math.min(...costs.map(({ each }) => each));
  const format = (costs: { each: number; drawn: number }[]) => costs.map(({ each, drawn }) => `${each.toFixed(2)} ms of ${drawn}`).join(", ");
  console.log(`    without: ${format(without)}; during: ${format(during)}`);
  expect(least(during)).toBeLessThan(least(without) * 1.35 + 0.4);
});
