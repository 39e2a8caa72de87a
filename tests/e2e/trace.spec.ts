// The trace of a failed exam of `raftarium check`. late-append.trace is in format 1, and is never changed.
import { readFileSync } from "node:fs";
import { drop, expect, findingsInBothThemes, test, type Lab } from "./lab.ts";

const TRACE = readFileSync(new URL("late-append.trace", import.meta.url), "utf8");
const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

const dialog = (lab: Lab) => lab.page.locator('[data-dialog="trace"]');
const dropTrace = async (lab: Lab, content: string) => drop(await lab.open(), [{ name: "late-append.trace", content }]);

for (const [name, size] of Object.entries(SIZES))
  test(`a dropped trace shows the logs after each message (${name})`, async ({ lab, page }) => {
    await page.setViewportSize(size);
    await dropTrace(lab, TRACE);
    await expect(dialog(lab)).toContainText("A late append must not delete newer entries");
    await expect(page.locator("[data-json]")).toContainText('"success":false');
    await expect(page.locator("[data-card]")).toHaveAttribute("href", /#gallery\/cut-too-much$/);
    expect(await findingsInBothThemes(lab, (theme) => `trace-${name}-${theme}`)).toEqual([]);

    const ownLog = dialog(lab).locator("[data-row]").first();
    await expect(ownLog.locator(".row-name")).toHaveText("you");
    await expect(ownLog.locator(".row-state")).toHaveText("term 2");
    await dialog(lab).locator('[data-step="1"]').click();
    await expect(page.locator("[data-json]")).toContainText('"prev_log_index":0');
    await expect(ownLog).not.toContainText("x=70001");
    await page.keyboard.press("ArrowDown");
    await expect(page.locator("[data-json]")).toContainText('"success":true');
    await expect(ownLog).toContainText("x=70001");
    await page.keyboard.press("Escape");
    await expect(dialog(lab)).toHaveCount(0);
  });

for (const [name, size] of Object.entries(SIZES))
  test(`a long trace opens with its heading and its last step in sight (${name})`, async ({ lab, page }) => {
    await page.setViewportSize(size);
    const trace = JSON.parse(TRACE) as { steps: unknown[] };
    trace.steps = Array.from({ length: 8 }, () => trace.steps).flat();
    await dropTrace(lab, JSON.stringify(trace));
    const last = dialog(lab).locator("[data-proof]");
    await expect(last.locator("input")).toBeChecked();
    await expect(last).toBeInViewport({ ratio: 0.9 });
    await expect(dialog(lab).locator("h2")).toBeInViewport({ ratio: 1 });
  });

test("rows have the program's ids, and the last step frames the entry that the reason names", async ({ lab }) => {
  await dropTrace(lab, JSON.stringify({ ...JSON.parse(TRACE), node_ids: ["n1", "n2", "n3", "n4"], named_entry: [1, 2] }));
  await expect(dialog(lab).locator(".row-name")).toHaveText(["n1", "n2", "n3"]);
  await expect(dialog(lab).locator("[data-broken]")).toHaveCount(1);
  const row = dialog(lab).locator("[data-row]").nth(1);
  const frame = (await row.locator("[data-broken]").boundingBox())!;
  const entry = (await row.getByText("x=70002").boundingBox())!;
  expect([frame.x < entry.x, entry.x < frame.x + frame.width]).toEqual([true, true]);
  await dialog(lab).locator('[data-step="1"]').click();
  await expect(dialog(lab).locator("[data-broken]")).toHaveCount(0);
});

test("the page opens the trace that `raftarium open` serves", async ({ lab, page }) => {
  await page.route(/\/live\/feed$/, (route) => route.fulfill({ body: TRACE }));
  await page.goto("./?live=0123456789abcdef0123456789abcdef");
  await expect(dialog(lab)).toContainText("You had confirmed entry 3");
});

test("what a program has printed stays text", async ({ lab, page }) => {
  const markup = '<img src="x" data-injected>';
  const trace = JSON.parse(TRACE) as { card: string; steps: { json: string; stderr: string[] }[] };
  for (const step of trace.steps) [step.json, step.stderr] = [markup, [markup]];
  trace.card = "../elsewhere";
  await dropTrace(lab, JSON.stringify(trace));
  await expect(page.locator("[data-stderr]")).toHaveText(markup);
  await expect(page.locator("[data-injected], [data-card]")).toHaveCount(0);
});

test("a damaged trace gets a notice", async ({ lab, page }) => {
  await dropTrace(lab, TRACE.slice(0, 500));
  await expect(page.locator("[data-notice]")).toContainText("This trace is damaged");
});
