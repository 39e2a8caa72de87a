// The opening off the invited path: as a place to come back to, at the reader's pace, and with any first click.
import { daily, expect, loadAfresh, long, test, travel, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const caption = (lab: Lab) => lab.page.locator("[data-caption]");
const opening = (lab: Lab) => lab.page.locator(".app[data-newcomer]");

test("the opening goes on after the tour, the lab, another tab and a reload", async ({ lab, page }) => {
  await lab.arrive();
  await expect(page).toHaveURL(/#opening$/);
  await lab.skipToInvitation();
  await lab.node("B").click();
  const isBack = async (from: string) => {
    await expect(opening(lab), from).toBeVisible();
    await expect(lab.node("B"), from).toHaveAttribute("data-state", "stopped");
    await expect(page, from).toHaveURL(/#opening$/);
  };
  for (const visit of ["first", "second"]) {
    await page.locator('[data-place="tour"]').click();
    await expect(page.locator(".course")).toBeVisible();
    await travel(page, "back");
    await isBack(`the ${visit} visit to the tour`);
  }
  await page.locator('[data-place="gallery"]').click();
  await expect(page.locator('[data-dialog="gallery"] [data-card]').first()).toBeVisible();
  await expect(opening(lab)).toHaveCount(0);
  await lab.command("opening").click();
  await isBack("the cards");
  await lab.leaveOpening();
  await expect(opening(lab)).toHaveCount(0);
  await travel(page, "back");
  await isBack("the lab");
  await page.reload();
  await isBack("a reload");
});

for (const [width, height] of [[390, 664], [1366, 650], [844, 390], [1920, 1080], [667, 375], [1024, 487]] as const)
  test(`after an early click the opening goes on, and its buttons stay in place: ${width}x${height}`, daily(width === 390 || width === 1366), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ reducedMotion: "reduce" });
    await lab.arrive();
    const places = () =>
      page.locator(".frame-bar > .play, .frame-bar > div > *").evaluateAll((controls) =>
        controls.map((control) => {
          const box = control.getBoundingClientRect();
          return [box.x, box.y, box.width, box.height].map(Math.round).join();
        }),
      );
    const atStart = await places();
    expect(atStart).toHaveLength(4);
    await lab.node("B").click();
    const said: string[] = [];
    while (!said.at(-1)?.includes("y=2 is committed")) {
      expect(said.push((await caption(lab).textContent())!)).toBeLessThan(40);
      expect(await places(), said.at(-1)).toEqual(atStart);
      await page.keyboard.press("ArrowRight");
      await settle(page);
    }
    expect(said.join()).toMatch(/You stopped B.*A is the leader.*x=5 is committed.*You stopped A.*x=5 is still there/);
    expect((await page.locator(".opening-head").boundingBox())!.height, "the headline has left its room to the stage").toBe(0);
    const discs = await page.locator("[data-disc]").evaluateAll((all) => all.map((disc) => disc.getBoundingClientRect().toJSON()));
    const extent = (axis: "x" | "y") => Math.max(...discs.map((disc) => disc[axis])) - Math.min(...discs.map((disc) => disc[axis]));
    expect(extent("y") / extent("x"), "the ring is round").toBeGreaterThan(0.65);
  });

for (const [width, height] of [[1366, 650], [390, 664], [667, 375], [844, 390], [1024, 487], [320, 568]] as const)
  test(`a pointer that stays on Next reaches every invitation: ${width}x${height}`, daily(width === 1366 || width === 390), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.arrive();
    await lab.pause();
    await lab.command("next-sentence").scrollIntoViewIfNeeded();
    const box = (await lab.command("next-sentence").boundingBox())!;
    const at = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
    const pressed = [];
    while ((await page.locator("[data-ending]").count()) === 0) {
      const name = await page.evaluate(({ x, y }) => document.elementFromPoint(x, y)?.getAttribute("data-command"), at);
      expect(name, `after ${pressed.join()}`).toBeTruthy();
      expect(pressed.push(name)).toBeLessThan(80);
      await page.mouse.click(at.x, at.y);
      await settle(page);
    }
    expect(pressed.filter((name) => name !== "next-sentence")).toEqual(["try-stop", "try-split", "try-heal"]);
  });

for (const [width, height] of [[1366, 650], [390, 664]] as const)
  test(`two leaders stand on neutral sides, beside 15 large cells and one row of controls: ${width}x${height}`, async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ reducedMotion: "reduce" });
    await lab.arrive();
    await lab.skipTo(lab.command("try-heal"));
    expect(await lab.inRole("leader")).toHaveLength(2);
    const boxes = (selector: string) => page.locator(selector).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
    const cells = await boxes(".board .entry-body");
    expect(cells).toHaveLength(15);
    expect(Math.min(...cells.map((cell) => cell.width))).toBeGreaterThan(width > 1000 ? 100 : 60);
    await expect(page.locator('.board [data-index="3"][data-status="uncommitted"] .entry-text')).toHaveText(["x=3", "x=3"]);
    await expect(page.locator('.board [data-index="3"]', { hasText: "x=8" })).toHaveCount(3);

    await expect(page.locator(".island-title[data-recedes]")).toHaveText("2 of 5: cannot commit");
    await expect(page.locator(".island[data-recedes]")).toHaveCSS("fill", "none");
    const channels = await page.locator(".island:not([data-recedes])").evaluate((island) => {
      const brush = new OffscreenCanvas(1, 1).getContext("2d")!;
      brush.fillStyle = getComputedStyle(island).fill;
      brush.fillRect(0, 0, 1, 1);
      return [...brush.getImageData(0, 0, 1, 1).data.slice(0, 3)];
    });
    expect(Math.max(...channels) - Math.min(...channels), "the majority's side is grey").toBeLessThan(5);

    // A phone has the stages above the buttons.
    const controls = await boxes(`.frame-bar > .play, .frame-actions > *${width < 640 ? "" : ", .frame-place > *"}`);
    expect(Math.max(...controls.map((box) => box.top)), "the controls are side by side").toBeLessThan(Math.min(...controls.map((box) => box.bottom)));
    expect(await page.evaluate(() => document.body.scrollHeight), "the page does not scroll").toBe(height);
  });

for (const [width, height] of [[390, 664], [320, 568]] as const)
  test(`on a phone, a struck entry leaves the rows alike, and Back leads away from the ending: ${width}x${height}`, daily(width === 390), async ({ lab, page }) => {
    await page.setViewportSize({ width, height });
    await lab.arrive();
    await lab.skipToSentence("is replaced by");
    await expect(page.locator('.board [data-status="lost"]')).toHaveCount(1);
    const heights = await page.locator('.board [data-index="1"] .entry-body').evaluateAll((cells) => cells.map((cell) => cell.getAttribute("height")));
    expect(heights).toEqual(Array(5).fill(heights[0]));
    await lab.skipTo(page.locator("[data-ending]"));
    await lab.command("play").click({ trial: true });
    await expect(lab.command("previous-sentence")).toBeVisible();
    await lab.command("previous-sentence").click();
    await expect(caption(lab)).toContainText("is replaced by");
  });

test("a cut link starts the client, whose writes turn the large cells into tiles once", async ({ lab, page }) => {
  await lab.arrive();
  await lab.skipToInvitation();
  await lab.clickLink("A-C");
  await lab.command("play").click();
  await expect(lab.command("keep-writing")).toBeChecked();
  await lab.faster(2);
  const looks: string[] = [];
  const look = async () => {
    const term = (await page.locator('[data-log="B"] .entry-term').first().textContent())!;
    const look = term.startsWith("term") ? "large" : "tiles";
    if (looks.at(-1) !== look) looks.push(look);
    return page.locator("[data-ending]").count();
  };
  await expect.poll(look, { timeout: 120_000 }).toBe(1);
  expect(looks).toEqual(["large", "tiles"]);
  expect((await page.locator(".board [data-tile] .entry-body").first().boundingBox())!.width, "the tiles use the row").toBeGreaterThan(19);
});

// In Firefox, Playwright cannot send the second click of a double click.
test("a double click on an invitation does not press Next, which takes its place @chromium", async ({ lab, page }) => {
  await lab.arrive();
  const box = (await lab.command("next-sentence").boundingBox())!;
  await lab.skipToInvitation();
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  await expect(lab.command("next-sentence")).toBeVisible();
  const before = [await lab.moment(), await caption(lab).textContent()];
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  expect([await lab.moment(), await caption(lab).textContent()]).toEqual(before);
});

for (const reducedMotion of ["no-preference", "reduce"] as const)
  test(`the tooltip of a link goes when the ring moves away from a resting pointer: ${reducedMotion}`, async ({ lab, page }) => {
    await page.emulateMedia({ reducedMotion });
    await lab.arrive();
    const link = (await lab.link("B-C").locator(".line").first().boundingBox())!;
    await page.mouse.move(link.x + link.width / 2, link.y + link.height / 2);
    await expect(page.locator("[data-hint]")).toHaveText(/Click to cut B.–.C/);
    await lab.faster(2);
    await expect(page.locator("[data-log]").first()).toBeVisible({ timeout: 60_000 });
    await expect(page.locator("[data-hint], [data-aimed]")).toHaveCount(0, { timeout: 1_000 });
  });

test("the logo leads to the opening from a run of one's own, which is kept", long, async ({ lab, page }) => {
  await lab.open({ seed: "2a", nodes: 3, speed: "1" });
  await lab.leader();
  await lab.node("C").click();
  await lab.command("opening").click();
  await expect(caption(lab)).toContainText("First, the nodes elect a leader");
  await page.locator('[data-notice] [data-command="previous-branch"]').click();
  await expect(opening(lab)).toHaveCount(0);
  await expect(lab.nodes()).toHaveCount(3);
  await expect(lab.node("C")).toHaveAttribute("data-state", "stopped");
  await loadAfresh(page, "./#opening");
  await expect(opening(lab)).toBeVisible();
  await expect(lab.nodes()).toHaveCount(5);
});

test("after Next, a sentence waits for its reader, until they act", long, async ({ lab }) => {
  await lab.arrive();
  await lab.command("next-sentence").click();
  await lab.expectPaused();
  await expect(caption(lab)).toContainText("A asks the others");
  await expect(lab.command("next-sentence")).toHaveClass(/strong/);
  await lab.node("B").click();
  await lab.expectPlaying();
});

test("a cut between followers says why nothing changes, and offers the leader's links", long, async ({ lab, page }) => {
  await lab.arrive();
  await lab.skipToInvitation();
  await lab.clickLink("B-E");
  await expect(caption(lab)).toContainText("followers talk only to the leader");
  expect(await page.locator("[data-offered]").evaluateAll((links) => links.map((link) => link.getAttribute("data-link")))).toEqual(["A-B", "A-C", "A-D", "A-E"]);
  await page.screenshot({ path: "results/screens/follower-link.png" });
  await lab.command("remedy").click();
  await expect(lab.link("A-C")).toHaveAttribute("data-cut", "both");
  await expect(page.locator("[data-offered]")).toHaveCount(0);
});

test("a repair shows nextIndex, and marks the column of the struck entry", long, async ({ lab, page }) => {
  await lab.open();
  await expect(caption(lab)).toContainText("Your turn", { timeout: 60_000 });
  await expect(page.locator(".progress")).toHaveCount(0);
  await lab.command("split-network").click();
  await expect(caption(lab)).toContainText("two leaders", { timeout: 60_000 });
  await expect(page.locator("[data-second-client]")).toHaveAttribute("data-state", "waiting");
  await expect(page.locator("[data-client]")).toHaveAttribute("data-state", "done");
  await page.screenshot({ path: "results/screens/lab-split.png", animations: "disabled" });
  await lab.command("mend-all").click();
  await expect(page.locator('[data-log="A"] .progress')).toContainText("nextIndex");
  await expect(caption(lab)).toContainText("nobody was promised");
  const struck = page.locator('.board [data-status="lost"]', { hasText: "x=3" }).first();
  const [cell, band] = [(await struck.boundingBox())!, (await page.locator(".named-column").boundingBox())!];
  expect(band.x < cell.x && cell.x + cell.width < band.x + band.width).toBe(true);
  const index = await page.locator(".named-column").getAttribute("data-named");
  const replacement = struck.locator("xpath=ancestor::*[@data-log]").locator(`[data-index="${index}"] .entry-body`);
  const bottom = await replacement.evaluate((body: SVGRectElement) => body.y.baseVal.value + body.height.baseVal.value);
  expect(bottom, "the struck entry does not hide its replacement").toBeLessThan(Number(await struck.locator(".entry-body").getAttribute("y")));
  const bodies = page.locator(`.board [data-index="${index}"] .entry-body`).or(struck.locator(".entry-body"));
  const spans = await bodies.evaluateAll((all) => all.map((body) => `${body.getAttribute("x")} ${body.getAttribute("width")}`));
  expect(new Set(spans).size, "all entries of an index fill one column, also the struck one").toBe(1);
  await page.screenshot({ path: "results/screens/lab-repair.png", animations: "disabled" });
  await expect(page.locator(".row-state", { hasText: "x=8" })).toHaveCount(5);
  await expect(page.locator("[data-second-client]")).toHaveCount(0, { timeout: 60_000 });
});
