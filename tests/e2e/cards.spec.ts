// Break Raft: the list of cards, their narrated steps, and the comparison with correct Raft.
import { compare, NAMES, written } from "./cards.ts";
import { download } from "./download.ts";
import { expect, findingsInBothThemes, long, test, travel, type Lab } from "./lab.ts";

const SIZES = { desk: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

const list = (lab: Lab) => lab.page.locator('[data-dialog="gallery"]');
const panel = (lab: Lab) => lab.page.locator(".course");

/** Opens the page with this hash in its address. */
async function at(lab: Lab, hash: string): Promise<void> {
  await lab.page.goto(`./#${hash}`);
  await expect(lab.nodes().first()).toBeVisible();
}

test("header, menu and address open Break Raft, and a card opens its run", long, async ({ lab, page }) => {
  await at(lab, "gallery");
  await expect(list(lab).locator("[data-card]").first()).toBeVisible();
  const names = await list(lab).locator("[data-card]").evaluateAll((cards) => cards.map((card) => card.getAttribute("data-card")));
  expect(names).toEqual(NAMES);
  await page.keyboard.press("Escape");
  await expect(list(lab)).toHaveCount(0);
  await expect.poll(() => page.url()).not.toContain("#");
  await page.locator('[data-place="gallery"]').click();
  const title = await page.locator('[data-card="stale-read"] b').textContent();
  await page.locator('[data-card="stale-read"]').click();
  await expect(panel(lab)).toHaveAttribute("data-tour", "stale-read");
  await expect(list(lab)).toHaveCount(0);
  await expect.poll(() => page.url()).toContain("#gallery/stale-read");
  await expect(lab.command("course-chapters")).toHaveText(title!);
  await lab.command("course-chapters").click();
  await expect(list(lab)).toBeVisible();
  await page.keyboard.press("Escape");
  await lab.choose("gallery");
  await expect(list(lab)).toBeVisible();
});

test("each card asks a question, and its picture does not answer it", long, async ({ lab, page }) => {
  await at(lab, "gallery");
  const drawn = page.locator('[data-card] [data-picture]:not([data-picture="none"])');
  const before = await page.locator('[data-card="retry-twice"]').boundingBox();
  await expect(drawn).toHaveCount(NAMES.length, { timeout: 30_000 });
  // A card does not move when its picture arrives.
  expect(await page.locator('[data-card="retry-twice"]').boundingBox()).toEqual(before);
  await expect(list(lab).locator(".run-says")).toHaveText(NAMES.map(() => /\?$/));
  await expect(list(lab).locator("[data-broken], .strike")).toHaveCount(0);
  const log = page.locator('[data-card="figure-8"] [data-leads]');
  await expect(log.locator("text")).toHaveText(["A", "1", "y=1", "1", "3"]);
  await expect(page.locator('[data-card="half-is-enough"] .sketch-crown')).toHaveCount(1);
});

test("Break Raft fills the window below the header, takes the focus and returns it", long, async ({ lab, page }) => {
  await lab.open();
  const button = page.locator('[data-place="gallery"]');
  await button.press("Enter");
  await expect(list(lab)).toBeVisible();
  await expect.poll(() => list(lab).evaluate((page) => page.contains(document.activeElement))).toBe(true);
  const [head, body] = [await page.locator(".top").boundingBox(), await list(lab).boundingBox()];
  expect(Math.round(body!.y)).toBe(Math.round(head!.y + head!.height));
  expect(Math.round(body!.y + body!.height)).toBe(page.viewportSize()!.height);
  expect(Math.round(body!.width)).toBe(page.viewportSize()!.width);
  // The lab below Break Raft cannot be used, but the header can.
  await expect(page.locator("main")).toHaveAttribute("inert", "");
  await page.keyboard.press("Escape");
  await expect(list(lab)).toHaveCount(0);
  await expect(button).toBeFocused();
  await expect(page.locator("main")).not.toHaveAttribute("inert");
  await button.click();
  await page.locator('[data-place="lab"]').click();
  await expect(list(lab)).toHaveCount(0);
  await expect.poll(() => page.url()).not.toContain("#");
});

test("Back goes from a card's run to Break Raft, and from there to the unchanged lab", long, async ({ lab, page }) => {
  await page.goto("about:blank");
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.submit("set x 5");
  await lab.pause();
  const clockText = await lab.clock();
  for (const leave of [() => travel(page, "back"), () => page.keyboard.press("Escape")]) {
    await page.locator('[data-place="gallery"]').click();
    await page.locator('[data-card="double-vote"]').click();
    await expect(panel(lab)).toBeVisible();
    await travel(page, "back");
    await expect(list(lab)).toBeVisible();
    await leave();
    await expect(list(lab)).toHaveCount(0);
    await expect(panel(lab)).toHaveCount(0);
    await expect.poll(() => page.evaluate(() => location.href)).not.toContain("#");
    await expect(page.locator("[data-clock]").first()).toHaveText(clockText!);
  }
});

test("a card takes a bet, shows the loss, repeats it with the rule on, and leads to the next card", async ({ lab, page }) => {
  await at(lab, "gallery/wiped-disk");
  for (const stop of ["rule", "commit", "fault"]) {
    await expect(panel(lab)).toHaveAttribute("data-stop", stop);
    await lab.nextStop();
  }
  const [sentence, loss] = [page.locator(".course-caption"), page.locator(".board .loss text")];
  const [bet, result] = written("wiped-disk", "say").slice(3);
  await expect(sentence).toHaveText(bet!);
  await expect(page.locator("[data-card-breaks], [data-breaks], [data-broken], .loss")).toHaveCount(0);
  await page.locator('[data-answer="1"]').click();
  await expect(page.locator('[data-answer="0"]')).toHaveAttribute("data-right", "true", { timeout: 30_000 });
  await expect(sentence).toHaveText(bet!);
  await expect(loss).toHaveText("x=5 is lost");
  await lab.nextStop();
  await expect(sentence).toHaveText(result!);
  await expect(loss).toHaveText("x=5 is lost");
  await lab.nextStop();
  await expect(loss).toHaveCount(0);
  await expect(panel(lab)).toContainText(written("wiped-disk", "say").at(-1)!);
  await expect.poll(() => page.url()).toContain("#gallery/wiped-disk");
  await expect(page.locator(".course-why")).toContainText(written("wiped-disk", "why")[0]!);
  await lab.nextStop();
  await expect(panel(lab)).toHaveAttribute("data-tour", NAMES[NAMES.indexOf("wiped-disk") + 1]!);
  await expect(page.locator(".course-why")).toHaveCount(0);
  await at(lab, `gallery/${NAMES.at(-1)}/rule-on`);
  await expect(panel(lab)).toHaveAttribute("data-stop", "rule-on");
  await expect(async () => {
    await page.keyboard.press("ArrowRight");
    await expect(list(lab)).toBeVisible({ timeout: 500 });
  }).toPass();
});

for (const [width, height] of [[390, 664], [1366, 650]] as const)
  for (const language of ["en", "de"])
    test(`the last step of every card fits: ${width}x${height}, ${language}`, long, async ({ lab, page }) => {
      await page.setViewportSize({ width, height });
      for (const name of NAMES) {
        await page.goto(`./?lang=${language}#gallery/${name}/rule-on`);
        await expect(page.locator(`[data-tour="${name}"] .course-why`)).toBeVisible();
        const [whole, buttons] = [(await panel(lab).boundingBox())!, (await page.locator(".frame-actions").boundingBox())!];
        const [sentence, why] = [(await page.locator(".course-caption").boundingBox())!, (await page.locator(".course-why").boundingBox())!];
        expect.soft(sentence.y, name).toBeGreaterThanOrEqual(whole.y);
        expect.soft(why.y + why.height, name).toBeLessThanOrEqual(buttons.y);
        expect.soft((await lab.command("card-compare").boundingBox())!.height, name).toBeGreaterThanOrEqual(44);
        expect.soft((await lab.command("open-in-lab").boundingBox())!.height, name).toBeLessThanOrEqual(46);
        await expect(lab.command("card-compare")).toBeInViewport({ ratio: 1 });
      }
    });

test("a saved picture of a card names the rule for as long as it is off", async ({ lab, page }) => {
  for (const [stop, isOff] of [["count", true], ["rule-on", false]] as const) {
    await at(lab, `gallery/figure-8/${stop}`);
    await expect(panel(lab)).toHaveAttribute("data-stop", stop);
    const { bytes } = await download(page, () => lab.choose("save-svg"));
    expect(bytes.toString().includes(">Switched off: "), stop).toBe(isOff);
  }
});

test("a card keeps its step in the address", async ({ lab, page }) => {
  await at(lab, "gallery/wiped-disk");
  await lab.nextStop();
  await expect(page).toHaveURL(/#gallery\/wiped-disk\/commit$/);
  await page.reload();
  await expect(panel(lab)).toHaveAttribute("data-stop", "commit");
  await page.goBack();
  await expect(panel(lab)).toHaveAttribute("data-stop", "rule");
});

test("the line of a card covers nothing, and names the card's invariant once it is broken", long, async ({ lab, page }) => {
  await at(lab, "gallery/forgotten-vote");
  const line = page.locator(".rule-off");
  await expect(line).toContainText("This rule is off");
  for (const viewport of [{ width: 320, height: 640 }, SIZES.phone, SIZES.desk]) {
    await page.setViewportSize(viewport);
    await expect(async () => {
      const { x, y, width, height } = (await line.boundingBox())!;
      const parts = await page.locator(".stage-svg :is([data-node], .client, [data-log])").evaluateAll((all) => all.map((one) => one.getBoundingClientRect()));
      expect(parts.filter((part) => part.top < y + height && y < part.bottom && part.left < x + width && x < part.right)).toEqual([]);
      const legend = (await lab.command("legend").boundingBox())!;
      expect(legend.x >= x + width || legend.y + legend.height <= y).toBe(true);
    }).toPass({ timeout: 10_000 });
  }
  await lab.nextStop();
  // Look and click in one task: once the step has ended, the same button leaves it.
  await lab.command("course-continue").evaluate((button: HTMLElement) => {
    if (document.querySelector('.course[data-progress="waits"]')) button.click();
  });
  // The vote is drawn at the node, not on the board.
  await expect(page.locator(".label", { hasText: "voted for A" })).toBeVisible();
  await expect(page.locator(".board .verdict", { hasText: "disk" })).toHaveCount(0);
  for (let step = 0; step < 2; step++) await lab.nextStop();
  await expect(line).toContainText("This rule is off");
  await page.locator('[data-answer="0"]').click();
  await expect(line).toHaveText("Invariant broken: Election Safety", { timeout: 30_000 });
});

test("a card compares its run with correct Raft", long, async ({ lab, page }) => {
  await at(lab, "gallery/figure-8");
  await compare(lab);
  await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(3);
  await expect(page.locator(".difference dd").first()).toBeVisible();
});

test("a card's run stays in the lab after the card is closed", long, async ({ lab, page }) => {
  await at(lab, "gallery/double-vote");
  await lab.command("open-in-lab").click();
  await expect(panel(lab)).toHaveCount(0);
  await expect(page.locator(".rule-off")).toBeVisible();
  await expect.poll(() => page.url()).not.toContain("#");
});

test("cards that were modified in transit are refused, and can be loaded again", async ({ lab, page, complaints }) => {
  complaints.expected = true;
  const cards = /cards-[0-9a-f]+\.txt/;
  await page.route(cards, async (route) => route.fulfill({ body: "card a\ntitle A" }));
  await at(lab, "gallery");
  await expect(list(lab).getByRole("alert")).toBeVisible();
  await page.unroute(cards);
  await lab.command("cards-again").click();
  await expect(list(lab).locator("[data-card]").first()).toBeVisible();
});

for (const [size, viewport] of Object.entries(SIZES)) {
  test(`axe finds no problems in Break Raft, and nothing is too wide: ${size}`, long, async ({ lab, page }) => {
    test.setTimeout(180_000);
    await page.setViewportSize(viewport);
    const look = async (state: string) => {
      expect(await findingsInBothThemes(lab, (theme) => `gallery-${size}-${theme}-${state}`), state).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth), state).toBeLessThanOrEqual(viewport.width);
    };
    await at(lab, "gallery");
    await expect(list(lab).locator("[data-card]").first()).toBeVisible();
    await look("list");
    await page.locator('[data-card="single-server-bug"]').click();
    await expect(panel(lab)).toBeVisible();
    await look("step");
    await at(lab, "gallery/late-vote/rule-on");
    await expect(lab.command("card-report")).toBeVisible();
    await look("card");
    await compare(lab);
    await lab.pause();
    await look("beside");
  });
}

test("the late vote lies on top of the other messages, and names its term", async ({ page }) => {
  for (const step of ["loss", "result"]) {
    await page.goto(`./#gallery/late-vote/${step}`);
    await expect(page.locator(".course")).toHaveAttribute("data-stop", step);
    await expect(page.locator("#stage .messages > .message:last-child")).toContainText("vote, term 1");
  }
});
