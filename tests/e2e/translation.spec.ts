// Browsers may translate what people read. web/src/ui/translation.rs says what makes that safe.
import type { Page } from "@playwright/test";
import { daily, expect, type Lab, loadAfresh, long, test } from "./lab.ts";
import { address, FURTHER_PLACES, opening, pausedLab, places, type Place } from "./places.ts";
import { askedOfFirefox, expectTranslated, translate } from "./translators.ts";

/** The texts that a translator may touch, and that have no element of their own. */
function unguardedTexts(): string[] {
  const found: string[] = [];
  const walker = document.createTreeWalker(document.querySelector("#app")!, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement!;
    if (!parent.closest('raft-text, [translate="no"]')) found.push(`${parent.localName}.${parent.getAttribute("class")}: ${walker.currentNode.textContent}`);
  }
  return found;
}

async function expectGuarded(lab: Lab, all: Place[]): Promise<void> {
  for (const place of all) {
    await place.go(lab);
    expect.soft(await lab.page.evaluate(unguardedTexts), place.name).toEqual([]);
    const unprotected = lab.page.locator(':is([data-clock], .stage-svg, [data-noun], [data-spoken], .command-field, .clauses, .step-fields > *):not([translate="no"], [translate="no"] *)');
    expect.soft(await unprotected.count(), place.name).toBe(0);
    await place.leave(lab);
  }
}

for (const [width, height] of [[1366, 650], [390, 664]] as const) {
  test(`each text has its own element, or is not translated, at ${width} px @chromium`, daily(width > 760), async ({ lab, page }) => {
    test.setTimeout(180_000);
    await page.setViewportSize({ width, height });
    await expectGuarded(lab, places({ compact: width < 760 }));
  });

  test(`so has each text of the opening, the slides and the further places, at ${width} px @chromium`, long, async ({ lab, page }) => {
    test.setTimeout(300_000);
    await page.setViewportSize({ width, height });
    const slides: Place = {
      name: "slides",
      async go() {
        await lab.choose("slides");
        await expect(page.locator("[data-slides] .frame-bar")).toBeVisible();
      },
      async leave() {},
    };
    await expectGuarded(lab, [...opening("en"), ...FURTHER_PLACES, pausedLab(""), slides]);
  });
}

/** The words of the lesson, the caption, the story and the step, and the looks of their nouns. A translator changes their order and number. */
const words = (page: Page) =>
  page.evaluate(() => {
    const found = new Set<string>();
    for (const part of document.querySelectorAll(".course, .caption, .story, .step-parts")) {
      const walker = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
      while (walker.nextNode()) for (const word of walker.currentNode.textContent!.replaceAll("ø", "").match(/[\p{L}\d]+/gu) ?? []) found.add(word);
      for (const { dataset } of part.querySelectorAll<HTMLElement>("[data-noun]")) found.add(`${dataset.text} is ${dataset.look}`);
    }
    return [...found].sort();
  });

const stop = (name: string) => address(name, name, `.course[data-stop="${name.split("/").at(-1)}"]`).go;

async function step(lab: Lab): Promise<void> {
  await lab.page.keyboard.press("ArrowRight");
  await lab.page.evaluate(() => settled());
}

/** After each of these the run rests, so it shows the same whenever it is repeated. */
const STEPS: ((lab: Lab) => Promise<void>)[] = [
  pausedLab("").go,
  ...Array<typeof step>(4).fill(step),
  ...["tour/agree/set", "tour/agree/gone", "gallery/late-vote/rule-on"].map((name) => async (lab: Lab) => {
    await stop(name)(lab);
    await lab.page.evaluate(() => settled());
    const course = lab.page.locator(".course");
    // One click, so that the button cannot turn from Skip into Continue before it.
    await course.evaluate((course) => course.matches('[data-progress="waits"]') && course.querySelector<HTMLElement>('[data-command="course-continue"]')!.click());
    await expect(course).not.toHaveAttribute("data-progress", "waits");
    await lab.page.evaluate(() => settled());
  }),
];

test("stepping, a chapter and a card say the same under a translator", async ({ lab, page }) => {
  const plain: string[][] = [];
  for (const take of STEPS) {
    await take(lab);
    plain.push(await words(page));
  }
  await page.goto("about:blank");
  await translate(page);
  for (const [at, take] of STEPS.entries()) {
    await take(lab);
    await expectTranslated(page);
    await expect(page.locator("[data-caption]")).toContainText("ø");
    expect(await words(page), `step ${at}`).toEqual(plain[at]);
  }
});

test("the headline, a step and the buttons for stepping and sending can be read under a translator", long, async ({ lab, page }) => {
  await translate(page);
  await page.setViewportSize({ width: 390, height: 664 });
  await page.goto("./#opening");
  await expect(page.locator("#app .opening-title h2")).toContainText("ø");
  const [head, title] = await Promise.all([".opening-head", ".opening-title"].map((one) => page.locator(`#app ${one}`).boundingBox()));
  expect(title!.height).toBeLessThanOrEqual(head!.height);
  await page.setViewportSize({ width: 1366, height: 650 });
  await pausedLab("").go(lab);
  await step(lab);
  for (const part of [0, 1]) await expect(page.locator(".step-parts dt").nth(part)).toContainText("ø");
  await expect(page.locator(".step-parts dd").last()).toContainText("ø");
  await expect(lab.command("submit")).toContainText("ø");
  await expect(page.locator('.transport-buttons .step:not([translate="no"] *)')).toHaveCount(2);
});

test("the opening, a chapter and a card reach their ends under a translator", long, async ({ lab, page }) => {
  test.setTimeout(300_000);
  await translate(page);
  for (const place of opening("en")) {
    await place.go(lab);
    await expect(page.locator("[data-caption]")).toContainText("ø");
    await place.leave(lab);
  }
  const next = page.locator('[data-command="course-continue"], [data-command="course-show"]');
  for (const [lesson, name] of [["tour", "leader"], ["gallery", "late-vote"]]) {
    const course = `.course[data-tour="${name}"]`;
    await address("", `${lesson}/${name}`, course).go(lab);
    await next.focus();
    while ((await page.locator(course).count()) > 0 && (await page.locator("dialog[open]").count()) === 0) {
      await expectTranslated(page);
      await expect(next).toContainText("ø");
      await expect(next, "the focus survives a new label").toBeFocused();
      await page.keyboard.press("Enter");
      await page.evaluate(() => settled());
    }
  }
});

test("Firefox translates all texts in sight, and each line of a caption in one piece @firefox", async ({ page }) => {
  await translate(page);
  await page.goto("./#chapters");
  await expect(page.locator("[data-chapter]").first()).toContainText("ø");
  await expectTranslated(page);
  // This caption has a glossary word and two nouns.
  await loadAfresh(page, "./#tour/partition/wall");
  await expect(page.locator(".course-caption")).toContainText("ø");
  await expectTranslated(page);
  const asked = (await askedOfFirefox(page)).map((text) => text.trim());
  for (const line of ["A partition splits this new cluster of five.", "A, the leader, reaches only B."]) expect(asked).toContain(line);
});
