// Problems that new users had on desktop screens: changed settings, unanswered requests, truncated text.
import { expect, findings, long, test, type Lab } from "./lab.ts";
import { letFramesPass, settle } from "./waits.ts";

test.use({ viewport: { width: 1280, height: 720 } });

const notice = (lab: Lab) => lab.page.locator("[data-notice]");
const clock = (lab: Lab) => lab.page.locator("[data-clock]").first();

/** Opens a cluster, pauses it once it has a leader, and returns the leader. */
async function held(lab: Lab): Promise<string> {
  await lab.open({ seed: "2a", speed: "1" });
  const leader = await lab.leader();
  await lab.pauseAfter(400);
  return leader;
}

async function german(lab: Lab): Promise<void> {
  await lab.page.goto("./?seed=2a&speed=1&lang=de");
  await lab.leader();
  await lab.pauseAfter(400);
}

/** Whether an element is visible and its text is not truncated. */
const whole = (lab: Lab, selector: string) =>
  lab.page.locator(selector).first().evaluate((one) => one.scrollWidth <= one.clientWidth && one.checkVisibility());

test("switching a rule replays the run to the same moment, and switching back restores it", long, async ({ lab, page }) => {
  await held(lab);
  await page.locator("body").press("o");
  await lab.command("preset-wan").click();
  await settle(page);
  const before = await clock(lab).textContent();
  await page.locator('label:has([data-command="pre-vote"])').click();
  await expect(lab.command("preset-wan")).toHaveAttribute("aria-pressed", "true");
  await expect(notice(lab)).toContainText("pre-vote off, up to the same moment");
  await expect(clock(lab)).toHaveText(before ?? "");
  await expect(page.locator(".lane-bar, [data-lane]").first()).toBeAttached();
  await page.screenshot({ path: "results/screens/desk-switched.png" });
  await page.locator('label:has([data-command="pre-vote"])').click();
  await page.keyboard.press("Escape");
  await lab.choose("branches");
  await expect(page.locator('[data-dialog="branches"] [data-branch]')).toHaveCount(2);
});

test("changing the cluster size keeps the network settings, and a reset restores the defaults", long, async ({ lab, page }) => {
  await held(lab);
  await page.locator("body").press("o");
  await lab.command("preset-wan").click();
  await page.locator('[data-command="more-nodes"]').click();
  await expect(notice(lab)).toContainText("are kept");
  await expect(lab.command("preset-wan")).toHaveAttribute("aria-pressed", "true");
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);
  await lab.playFor(50);
  await lab.command("reset").click();
  await expect(notice(lab)).toContainText("are reset");
  await page.locator("body").press("o");
  await expect(lab.command("preset-wan")).toHaveAttribute("aria-pressed", "false");
});

test("request to a stopped node shows that the node is stopped and when the client retries", long, async ({ lab, page }) => {
  const leader = await held(lab);
  await lab.inspect(leader);
  // The client does not retry a command for a chosen node.
  await lab.submit("set x 5");
  await lab.nodeCommand(leader, "stop");
  await expect(page.locator("[data-reason]")).toContainText(`Leader ${leader} is stopped; 4 nodes still follow it`);
  await expect(page.locator("[data-submission]")).toContainText(`sent to ${leader}`);
  await lab.playFor(60);
  await expect(page.locator("[data-submission]")).toContainText(`${leader} is stopped; the client retries at`);
  await expect.poll(() => whole(lab, "[data-submission]")).toBe(true);
  await page.locator("[data-client]").click();
  const answer = page.locator('[data-submissions] [data-ask="answer"]').first();
  await expect(answer).toContainText(`${leader} is stopped; the client retries at`);
  await page.screenshot({ path: "results/screens/desk-stopped.png" });
  await answer.click();
  await expect(page.locator(".why-number").first()).toContainText(`${leader} is stopped; the client retries at`);
});

test("explanation opens at its rule, scrolls to a step, and closing returns to the story", long, async ({ lab, page }) => {
  const leader = await held(lab);
  await lab.submit("set x 5", leader);
  await lab.stepUntil('[data-client][data-state="done"]');
  await page.locator("[data-client]").click();
  await page.locator('[data-submissions] [data-ask="answer"]').first().click();
  await expect(lab.command("tab-inspector")).toHaveText("Why");
  const last = page.locator("[data-step]").last();
  expect(Number(await last.getAttribute("data-step"))).toBeGreaterThan(3);
  await expect(page.locator(".why-rule")).toBeInViewport({ ratio: 1 });
  await lab.command("why-previous").click();
  await expect(page.locator('[data-step][aria-current="step"]')).toBeInViewport({ ratio: 0.9 });
  expect(await findings(lab)).toEqual([]);
  await page.screenshot({ path: "results/screens/desk-why.png" });
  await lab.command("tab-feed").click();
  await page.keyboard.press("Escape");
  await lab.command("why-caption").click();
  await lab.command("why-back").click();
  await expect(lab.command("tab-feed")).toHaveAttribute("aria-pressed", "true");
});

test("notice after copying a link names the branches that it does not include", long, async ({ lab, page }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: { writeText: async () => {} } }));
  await held(lab);
  await page.locator("body").press("ArrowLeft");
  await lab.nodeCommand("B", "stop");
  await lab.command("share").click();
  await expect(page.locator("[data-one-branch]")).toContainText("includes only this branch");
  await page.screenshot({ path: "results/screens/desk-share.png" });
  await page.locator('[data-dialog="share"] [data-command="copy-link"]').click();
  await expect(notice(lab)).toContainText("It does not include the other branch.");
});

// The notice stays for seven seconds.
test("notice after saving a file disappears", long, async ({ lab }) => {
  await held(lab);
  await lab.share("save");
  await expect(notice(lab)).toContainText("Saved as raftarium-2a.json");
  await expect(notice(lab)).toHaveCount(0, { timeout: 12_000 });
});

test("glossary highlights and focuses the word that the URL names", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a" });
  // "majority" links to its chapter, "cluster" is plain text.
  for (const word of ["majority", "cluster"]) {
    await page.evaluate((word) => void (location.hash = `glossary/${word}`), word);
    const marked = page.locator('[data-dialog="glossary"] [aria-current="true"]');
    await expect(marked).toHaveAttribute("data-word", word);
    await expect(marked).toBeInViewport({ ratio: 0.9 });
    await expect(page.locator('[data-dialog="glossary"]').getByRole("button", { name: "Close" })).toBeInViewport({ ratio: 1 });
    await expect.poll(() => marked.evaluate((one) => one.contains(document.activeElement)), word).toBe(true);
    if (word === "majority") await page.keyboard.press("Escape");
  }
  const ground = (selector: string) => page.locator(selector).first().evaluate((one) => getComputedStyle(one).backgroundColor);
  expect(await ground("[data-word][aria-current]")).not.toBe(await ground("[data-word]:not([aria-current])"));
  await page.screenshot({ path: "results/screens/desk-glossary.png" });
});

test("dialog opened by a URL stays open when another dialog closes at the same moment", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a" });
  await page.evaluate(() => void (location.hash = "glossary/majority"));
  await expect(page.locator('[data-dialog="glossary"]')).toBeVisible();
  // The browser fires a dialog's `close` event later, possibly after `popstate`.
  await page.evaluate(() => {
    history.replaceState(null, "", "#glossary/cluster");
    document.querySelector<HTMLDialogElement>("dialog")!.requestClose();
    dispatchEvent(new Event("popstate"));
  });
  await expect(page.locator('[data-dialog="glossary"] [aria-current="true"]')).toHaveAttribute("data-word", "cluster");
  // Check again after the `close` event has fired.
  await letFramesPass(page, 12);
  await expect(page.locator('[data-dialog="glossary"]')).toBeVisible();
});

test("Escape closes a dialog that was requested but is not rendered yet", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a" });
  // Both happen in one task, so nothing is rendered in between.
  await lab.command("menu").evaluate((button) => {
    button.click();
    button.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape", bubbles: true }));
  });
  await letFramesPass(page, 18);
  await expect(page.locator("dialog")).toHaveCount(0);
});

test("German header does not overlap, and the tab of a link shows its full name", long, async ({ lab, page }) => {
  await german(lab);
  await lab.clickLink("A-C", "right");
  await expect(lab.link("A-C")).toHaveAttribute("data-selected", "true");
  await expect.poll(() => whole(lab, '[data-command="tab-inspector"]')).toBe(true);
  const top = await page.locator(".top > :not(.unseen)").evaluateAll((parts) => parts.map((part) => part.getBoundingClientRect()).map(({ left, right }) => [left, right]));
  for (const [at, [, right]] of top.entries()) expect(right).toBeLessThanOrEqual((top[at + 1]?.[0] ?? 1280) + 1);
  await page.screenshot({ path: "results/screens/desk-german.png" });
});

test.describe("on a large window", () => {
  test.use({ viewport: { width: 1920, height: 1080 } });
  test("two stages side by side use the available height", long, async ({ lab, page }) => {
    await held(lab);
    await page.locator("body").press("ArrowLeft");
    await lab.nodeCommand("B", "stop");
    await lab.choose("compare");
    for (const side of ["current", "other"]) {
      const stage = await page.locator(`[data-side="${side}"] .stage-host`).boundingBox();
      const extent = (parts: string) =>
        page.locator(`[data-side="${side}"] ${parts}`).evaluateAll((parts) => {
          const boxes = parts.map((part) => part.getBoundingClientRect());
          return Math.max(...boxes.map(({ bottom }) => bottom)) - Math.min(...boxes.map(({ top }) => top));
        });
      const [network, board] = [await extent("[data-disc]"), await extent(".log-row")];
      expect(network + board, side).toBeGreaterThan(0.75 * stage!.height);
      expect(network, side).toBeGreaterThan(board);
    }
    await page.screenshot({ path: "results/screens/desk-compare-large.png" });
  });
});
