// The first minute: what a newcomer sees, the script of the opening, and its invitations.
import { loadAfresh, daily, editStorage, expect, findings, long, test, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const BELOW_HEADER = ".main";
const INVITATIONS = ["try-stop", "try-split", "try-heal"];

const invitation = (lab: Lab) => lab.page.locator("[data-invitation]");
const app = (lab: Lab) => lab.page.locator(".app");

/** The boxes that must stay in place once the headline has gone. */
const boundingBoxes = (lab: Lab) => Promise.all(["#stage", ".opening-foot"].map((one) => lab.page.locator(one).boundingBox()));

/** Every visible button, field, slider and link, except those on the stage and the lines of the story. */
const controls = (lab: Lab, within = "body") =>
  lab.page.locator(within).evaluateAll((parts) => {
    const all = parts.flatMap((part) => [...part.querySelectorAll("button, a[href], input, select, textarea, summary, [role=button], [role=slider], [contenteditable]")]);
    return all
      .filter((one) => {
        const { left, right, top, bottom, width, height } = one.getBoundingClientRect();
        const inViewport = width > 1 && height > 1 && right > 0 && bottom > 0 && left < innerWidth && top < innerHeight;
        return inViewport && one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !one.closest(".stage-svg, .story");
      })
      .map((one) => (one.getAttribute("aria-label") ?? one.textContent ?? "").trim().slice(0, 30) || one.outerHTML.slice(0, 80));
  });

for (const [width, height] of [[1280, 720], [390, 844]] as const)
  test(`a newcomer sees a centred ring, two controls and one strong button: ${width}x${height}`, daily(width === 1280), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.arrive();
    expect.soft(await controls(lab, BELOW_HEADER)).toEqual(["Pause", "Next"]);
    const discs = await page.locator("[data-disc]").evaluateAll((all) => all.map((disc) => disc.getBoundingClientRect()).map(({ x, width }) => x + width / 2));
    expect(discs.reduce((sum, x) => sum + x) / 5, "the middle of the ring").toBeCloseTo(width / 2, 0);
    await expect(page.locator("[data-headline]")).toBeVisible();
    await expect(page.locator(".aside")).toHaveCount(0);
    const [, foot] = await boundingBoxes(lab);
    await lab.skipToInvitation();
    const before = await boundingBoxes(lab);
    await page.screenshot({ path: `results/screens/first-${width}.png` });
    expect.soft(await controls(lab, BELOW_HEADER)).toEqual(["Play", "Back", "Stop A"]);
    await expect(page.locator(".main .strong")).toHaveText("Stop A");
    expect(before[1]).toEqual(foot);
    const [stage, invited] = [await page.locator("#stage").boundingBox(), await invitation(lab).boundingBox()];
    expect(invited!.y).toBeGreaterThanOrEqual(stage!.y + stage!.height);
    await lab.command("try-stop").click();
    await expect(page.locator('[data-node][data-state="stopped"]')).toHaveCount(1);
    await expect(page.locator("[data-timeline], [data-clock], .keep-writing")).toHaveCount(0);
    expect(await boundingBoxes(lab)).toEqual(before);
    expect(await findings(lab)).toEqual([]);
  });

test("the page shows every fault to a visitor who only watches, and ends with a way on", async ({ lab, page }) => {
  await lab.arrive();
  await expect(lab.command("try-stop")).toHaveCount(0);
  await lab.faster(3);
  await expect(page.locator('[data-node][data-role="leader"][data-state="running"]')).toHaveCount(2, { timeout: 60_000 });
  await expect(page.locator("[data-ending]")).toContainText("This page stopped a leader, and cut one off.", { timeout: 60_000 });
  await expect(page.locator(".board .entry-text")).toHaveText(Array(5).fill(["x=5", "y=2", "x=8"]).flat());
  expect(await findings(lab)).toEqual([]);
  await page.locator('[data-door="tour"]').click();
  await expect(page.locator(".course")).toHaveAttribute("data-tour", "repair");
});

for (const [language, names] of [["en", "Elect Write Fail Split Heal"], ["de", "Wahl Schreiben Ausfall Trennung Heilung"]] as const)
  test(`the right arrow goes through the five stages, and fills their bars: ${language}`, daily(language === "en"), async ({ lab, page }) => {
    await lab.arrive(`?lang=${language}`);
    await lab.pause();
    const stages = page.locator(".opening-stages").getByRole("listitem");
    await expect(stages).toHaveText(names.split(" "));
    const seen = new Set<string>();
    for (let presses = 0; (await page.locator("[data-ending]").count()) === 0; presses++) {
      expect(presses).toBeLessThan(40);
      seen.add((await page.locator('[aria-current="step"]').textContent())!);
      expect(await page.locator("[data-begun]").count()).toBe(seen.size);
      await page.keyboard.press("ArrowRight");
      await settle(page);
    }
    expect([...seen].join(" ")).toBe(names);
  });

// In Firefox, Playwright cannot send the second click of a double click.
test("Back goes to the sentence before, and one quick Next too many does nothing @chromium", async ({ lab, page }) => {
  await lab.arrive();
  await lab.skipToSentence("copies x=5");
  await lab.command("previous-sentence").click();
  await expect(page.locator(".caption-says")).toContainText("sends x=5");
  const next = (await lab.command("next-sentence").boundingBox())!;
  await lab.skipToInvitation();
  const before = await lab.moment();
  await page.mouse.move(next.x + next.width / 2, next.y + next.height / 2);
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await expect(lab.command("try-stop")).toBeEnabled();
  expect(await lab.moment()).toBe(before);
  await page.keyboard.press("ArrowRight");
  await expect(lab.node("A")).toHaveAttribute("data-state", "stopped");
});

test("the lab at rest has few controls in sight", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await expect(page.locator("[data-caption]").getByText("Why?")).toBeVisible();
  const all = await controls(lab);
  // Nine are those of the header.
  expect(all.length, all.join(", ")).toBeLessThanOrEqual(9 + 16);
});

test("all controls appear on request and stay, but not after the first action", long, async ({ lab, page }) => {
  await page.goto("./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await page.locator('[data-place="lab"]').press("Enter");
  await expect(app(lab)).not.toHaveAttribute("data-newcomer");
  await expect(lab.command("stop-leader")).toBeVisible();
  await loadAfresh(page, "./");
  await expect(lab.command("stop-leader")).toBeVisible();

  await editStorage(page, () => localStorage.clear());
  await loadAfresh(page, "./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await page.keyboard.press(" ");
  await lab.clickLink("A-C");
  await expect(lab.link("A-C")).toHaveAttribute("data-cut", "both");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  await lab.inspect("A");
  await expect(app(lab)).not.toHaveAttribute("data-newcomer");
});

test("a visitor who only watched sees the opening again", long, async ({ lab, page }) => {
  await lab.arrive();
  await lab.faster(2);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
  await loadAfresh(page, "./");
  await expect(app(lab)).toHaveAttribute("data-newcomer", "true");
  expect(await page.locator("[data-notice]").count()).toBe(0);
  await lab.faster(2);
  await expect(invitation(lab)).toBeVisible({ timeout: 30_000 });
});

test("the page writes x=5 whatever a newcomer has done, but not if the address names a run", long, async ({ lab, page }) => {
  await page.goto("./?seed=26f&speed=1");
  await lab.leader();
  await lab.pauseAfter(400);
  await lab.playFor(400);
  await expect(page.locator("[data-submission]")).toHaveCount(0);
  await expect(invitation(lab)).toHaveCount(0);

  await loadAfresh(page, "./#gallery");
  await page.keyboard.press("Escape");
  await editStorage(page, () => localStorage.clear());
  await loadAfresh(page, "./");
  await expect(lab.nodes().first()).toBeVisible();
  await page.keyboard.press(" ");
  await lab.clickLink("A-C");
  await page.keyboard.press(" ");
  await lab.faster(4);
  await expect(page.locator('[data-log="A"] .row-state', { hasText: "x=5" })).toBeVisible({ timeout: 30_000 });
  await lab.leaveOpening();
  await expect(page.locator("[data-submission]")).toHaveCount(0);
});

test("the command field shows a long command, takes x=5, and leaves the status uncovered", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  const field = page.locator('[data-field="command"]');
  await field.fill("set temperature 21");
  expect(await field.evaluate((input) => input.scrollWidth - input.clientWidth)).toBeLessThanOrEqual(1);
  await field.fill("x=5");
  await field.press("Enter");
  const status = page.locator("[data-submission]");
  await expect(status).toContainText("committed");
  const [choices, words] = [(await page.locator(".submit-choices").boundingBox())!, (await status.boundingBox())!];
  expect(choices.y + choices.height).toBeLessThanOrEqual(words.y);
});

test("Enter alone leads from the first sentence to the ending, with each invitation once", async ({ lab, page }) => {
  await lab.arrive();
  await lab.command("next-sentence").focus();
  const pressed = [];
  while ((await page.locator("[data-ending]").count()) === 0) {
    expect(pressed.push(await page.locator(":focus").getAttribute("data-command"))).toBeLessThan(80);
    if ((await invitation(lab).count()) > 0) await expect(page.locator(".opening-foot").getByRole("status")).toContainText((await invitation(lab).textContent())!);
    await page.keyboard.press("Enter");
    await settle(page);
  }
  expect(pressed.filter((name) => name !== "next-sentence")).toEqual(INVITATIONS);
  await expect(page.locator('[data-door="tour"]')).toBeFocused();
});
