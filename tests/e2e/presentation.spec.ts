// Presentation mode: only the stage and its caption, controlled by the keys that presenter remotes send.
import { expect, findings, long, test, type Lab } from "./lab.ts";
import { letFramesPass, settle } from "./waits.ts";

const caption = (lab: Lab) => lab.page.locator("[data-caption] .caption-says").textContent();

/** Presses a key and waits until its effect is drawn. */
async function press(lab: Lab, key: string): Promise<void> {
  await lab.page.keyboard.press(key);
  await settle(lab.page);
  await letFramesPass(lab.page, 2);
}

/** A run with an election, a commit and a stopped leader, paused at its start. Returns the leader's name. */
async function run(lab: Lab): Promise<string> {
  await lab.open({ seed: "7", speed: "1" });
  const leader = await lab.leader();
  await lab.submit("set x 1");
  await expect(lab.committed(leader).filter({ hasText: "x=1" }).first()).toBeVisible();
  await lab.nodeCommand(leader, "stop");
  await lab.pauseAfter(400);
  await press(lab, "Home");
  return leader;
}

test("a remote moves between stops in both directions, and Escape ends the presentation", async ({ lab, page }) => {
  const leader = await run(lab);
  await lab.choose("slides");
  await expect(page.locator(".app")).toHaveAttribute("data-slides", "true");
  // Four buttons are the only controls.
  const shown = await page.locator("button:visible, a:visible, input:visible, select, aside, header").evaluateAll((all) => all.map((each) => each.getAttribute("data-command")));
  expect(shown).toEqual(["play", "slides", "previous-stop", "next-stop"]);
  await page.screenshot({ path: "results/screens/slides-start.png" });

  const stops = [];
  for (let stop = 0; stop < 40; stop++) {
    const before = await lab.clock();
    await press(lab, "PageDown");
    if ((await page.locator("[data-notice]").count()) > 0) break;
    stops.push({ caption: await caption(lab), clock: await lab.clock() });
    expect(stops.at(-1)?.clock).not.toBe(undefined);
    expect(Number.parseFloat((await lab.clock()) ?? "")).toBeGreaterThanOrEqual(Number.parseFloat(before ?? ""));
  }
  await expect(page.locator("[data-notice]")).toContainText("last stop so far");
  const captions = stops.map((stop) => stop.caption).join("\n");
  for (const what of ["is leader of term 1", "The client sends x=1", "x=1 is committed", "You stopped"]) expect(captions).toContain(what);
  await expect(lab.node(leader)).toHaveAttribute("data-state", "stopped");
  await page.screenshot({ path: "results/screens/slides-end.png" });

  await press(lab, "PageUp");
  await expect(page.locator("[data-notice]")).toHaveCount(0);
  expect({ caption: await caption(lab), clock: await lab.clock() }).toEqual(stops.at(-2));
  await press(lab, "PageDown");
  await expect.poll(() => lab.clock()).toBe(stops.at(-1)?.clock);

  await press(lab, "Escape");
  await expect(page.locator(".app")).not.toHaveAttribute("data-slides", "true");
  await expect(lab.command("menu")).toBeVisible();
  await expect(lab.node(leader)).toBeVisible();
});

test("keys and clicks do not affect the cluster during a presentation", long, async ({ lab, page }) => {
  await run(lab);
  await press(lab, "z");
  await press(lab, "PageDown");
  const before = await lab.clock();
  const box = await lab.link("A-B").boundingBox();
  await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2);
  for (const key of ["s", "m", "r", "n", "1", "w", "Enter", "Control+k"]) await press(lab, key);
  await expect(page.locator("dialog")).toHaveCount(0);
  await expect(lab.link("A-B")).toHaveAttribute("data-cut", "none");
  expect(await lab.clock()).toBe(before);
  await expect(page.locator(".app")).toHaveAttribute("data-slides", "true");
  // The buttons are for people without a remote.
  await lab.command("next-stop").click();
  await expect.poll(() => lab.clock()).not.toBe(before);
  await lab.command("slides").click();
  await expect(lab.command("menu")).toBeVisible();
});

test("a remote moves between stops in the lab too, but scrolls a panel that has the focus", async ({ lab, page }) => {
  await run(lab);
  const start = await lab.clock();
  for (let stop = 0; stop < 4; stop++) await press(lab, "PageDown");
  const reached = await lab.clock();
  expect(reached).not.toBe(start);
  await press(lab, "PageUp");
  expect(await lab.clock()).not.toBe(reached);
  const left = await lab.clock();
  await page.locator(".scroll button").first().focus();
  await press(lab, "PageDown");
  expect(await lab.clock()).toBe(left);
});

for (const isPresented of [false, true])
  test(`a remote leads through the whole opening${isPresented ? ", under Present" : ""}`, async ({ lab, page }) => {
    await lab.arrive();
    if (isPresented) await lab.choose("slides");
    const seen = [await caption(lab)];
    while (!seen.at(-1)?.startsWith("You stopped a leader") && seen.length < 40) {
      await press(lab, "PageDown");
      seen.push(await caption(lab));
    }
    expect(seen.at(-1)).toContain("You stopped a leader");
    await page.screenshot({ path: `results/screens/slides-opening-${isPresented}.png` });
    await press(lab, "PageUp");
    expect(await caption(lab)).not.toBe(seen.at(-1));
  });

test("a tour chapter can be presented", long, async ({ lab, page }) => {
  await page.goto("./#tour/leader");
  await expect(lab.nodes().first()).toBeVisible();
  await press(lab, "z");
  await expect(page.locator("header")).toHaveCount(0);
  const first = page.url();
  await press(lab, "PageDown");
  await expect.poll(() => page.url()).not.toBe(first);
  await page.screenshot({ path: "results/screens/slides-tour.png" });
  await press(lab, "Escape");
  await expect(page.getByRole("banner")).toHaveCount(1);
});

for (const size of [
  { width: 1280, height: 720 },
  { width: 390, height: 844 },
]) {
  test(`slides: axe finds no faults, and the caption covers no node, at ${size.width} x ${size.height}`, long, async ({ lab, page }) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await run(lab);
    await press(lab, "z");
    await page.setViewportSize(size);
    for (let stop = 0; stop < 6; stop++) {
      await press(lab, "PageDown");
      const gap = await page.evaluate(() => {
        const lowest = Math.max(...[...document.querySelectorAll("[data-disc], .label text, .client-body, .board text")].map((each) => each.getBoundingClientRect().bottom));
        return (document.querySelector("[data-caption]")?.getBoundingClientRect().top ?? 0) - lowest;
      });
      expect(gap).toBeGreaterThan(-1);
    }
    expect(await findings(lab)).toEqual([]);
    await page.screenshot({ path: `results/screens/slides-${size.width}.png` });
  });
}
