// The trace of a failed exam of `raftarium check`. late-append.trace has no panels of its own, and is never changed.
import { readFileSync } from "node:fs";
import { daily, drop, expect, findingsInBothThemes, type Lab, long, test, travel } from "./lab.ts";

const [OLD, TRACE] = ["late-append.trace", "late-vote.trace"].map((name) => readFileSync(new URL(name, import.meta.url), "utf8"));
const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

const dialog = (lab: Lab) => lab.page.locator('[data-dialog="trace"]');
const dropTrace = async (lab: Lab, content: string) => drop(await lab.open(), [{ name: "exam.trace", content }]);

for (const [name, size] of Object.entries(SIZES))
  test(`a dropped trace frames the mishandled message, and leads to its card and back (${name})`, daily(name === "desk"), async ({ lab, page }) => {
    await page.setViewportSize(size);
    await dropTrace(lab, TRACE);
    await expect(dialog(lab).locator("[data-strip-panel]")).toHaveCount(3);
    const framed = dialog(lab).locator("[data-framed]");
    await expect(framed.locator(".row-name")).toHaveText(["you", "n2", "n3"]);
    await expect(framed.locator(".strip-label")).toHaveText(["voted for yourself", "term 1", "says yes (late)"]);
    await expect(framed.locator(".strip-arrow")).toHaveCount(1);
    await expect(dialog(lab).locator("h3")).toHaveText("What this rule prevents");
    expect(await findingsInBothThemes(lab, (theme) => `trace-${name}-${theme}`)).toEqual([]);

    await dialog(lab).getByText("Messages (4). You are node n1").click();
    await dialog(lab).locator("summary", { hasText: "granted" }).click();
    await expect(dialog(lab).locator("pre:visible")).toContainText('"vote_granted":true');
    await dialog(lab).locator("[data-card]").click();
    await expect(page.locator(".course")).toHaveAttribute("data-tour", "late-vote");
    await travel(page, "back");
    await dialog(lab).locator("[data-card]").click();
    await lab.command("course-back").click();
    await expect(framed).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(dialog(lab)).toHaveCount(0);
  });

test("a trace of an earlier release shows its last steps, and blames none", async ({ lab }) => {
  await dropTrace(lab, JSON.stringify({ ...JSON.parse(OLD), named_entry: [1, 2] }));
  await expect(dialog(lab).locator(".strip-why")).toHaveText(["success", /entry 4$/, "refused"]);
  await expect(dialog(lab).locator("[data-framed]")).toHaveCount(0);
  const last = dialog(lab).locator("[data-strip-panel]").last();
  await expect(last.locator('[data-status="lost"]')).toContainText("x=70003");
  await expect(last.locator('[data-row="B"] [data-followed]')).toContainText("x=70002");
  await expect(dialog(lab).locator("h3")).toHaveText("What this rule prevents");
});

test("a small laptop shows the title of a trace's card, also below five logs", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  const trace = JSON.parse(readFileSync(new URL("pictures.trace", import.meta.url), "utf8"));
  for (const step of trace.steps) step.rows.push(step.rows[1], step.rows[1]);
  await dropTrace(lab, JSON.stringify(trace));
  await expect(dialog(lab).locator("[data-card] > b")).toBeInViewport({ ratio: 1 });
  await expect(dialog(lab).locator(".trace-key")).toBeVisible();
});

test("a trace without logs has no key for them", async ({ lab }) => {
  const trace = JSON.parse(TRACE);
  for (const step of trace.steps) for (const row of step.rows) row.cells = [];
  await dropTrace(lab, JSON.stringify(trace));
  await expect(dialog(lab)).toContainText("Likely cause:");
  await expect(dialog(lab).locator(".trace-key")).toHaveCount(0);
});

test("the page opens the trace that `raftarium open` serves", async ({ lab, page }) => {
  await page.route(/\/live\/feed$/, (route) => route.fulfill({ body: OLD }));
  await page.goto("./?live=0123456789abcdef0123456789abcdef");
  await expect(dialog(lab)).toContainText("You had confirmed entry 3");
});

test("what a crashed program has printed is folded, and stays text", async ({ lab, page }) => {
  const markup = '<img src="x" data-injected>';
  const trace = JSON.parse(TRACE);
  for (const step of trace.steps) [step.json, step.stderr] = [markup, [markup]];
  trace.reason = `The program ended. Its last lines on standard error:${`\n    ${markup}`.repeat(40)}`;
  [trace.card, trace.risk] = [null, "Every node can stop."];
  await dropTrace(lab, JSON.stringify(trace));
  await expect(dialog(lab).locator("header p")).toHaveText("The program ended.");
  await expect(dialog(lab)).toContainText("Why it matters: Every node can stop.");
  await dialog(lab).getByText("The last lines on standard error").click();
  await expect(dialog(lab).locator("pre:visible")).toContainText(markup);
  await expect(page.locator("[data-injected], [data-card]")).toHaveCount(0);
});

test("a damaged trace gets a notice", long, async ({ lab, page }) => {
  await dropTrace(lab, TRACE.slice(0, 500));
  await expect(page.locator("[data-notice]")).toContainText("This trace is damaged");
});

test("if the cards cannot be loaded, a trace says so, and offers to try again", long, async ({ lab, page, complaints }) => {
  complaints.expected = true;
  const cards = /cards-[0-9a-f]+\.txt/;
  await page.route(cards, async (route) => route.fulfill({ body: "" }));
  await dropTrace(lab, TRACE);
  await expect(dialog(lab).getByRole("alert")).toBeVisible();
  await page.unroute(cards);
  await lab.command("cards-again").click();
  await expect(dialog(lab).locator("[data-card]")).toBeVisible();
});
