// A step on the page: its four parts in their three uses, and the buttons that lead there.
import { type Page } from "@playwright/test";
import { expect, findings, tap, test, type Lab } from "./lab.ts";
import { settle } from "./waits.ts";

const parts = (page: Page) => page.locator(".step-parts");
const VOTE = '[data-check="vote"]';

/** A new cluster without pre-vote, paused before its first timeout. */
async function begin(lab: Lab, query = ""): Promise<void> {
  await lab.page.goto(`./?seed=7&speed=1/1000${query}`);
  await lab.choose("what-if-pre-vote");
  await lab.command("dismiss").click();
  await lab.pause();
  await lab.page.locator("body").press("Home");
}

/** The positions of all that must stay in place, and whether the parts are in sight. */
const places = (page: Page) =>
  page.evaluate(async () => {
    await settled();
    const boxes = (selector: string) => [...document.querySelectorAll(selector)].map((one) => one.getBoundingClientRect());
    const fixed = boxes(".step-parts dt, .tab, .transport-buttons button, .board .heading");
    const discs = boxes("[data-disc]").map(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 }));
    return {
      at: [...fixed, ...discs].map(({ x, y }) => `${x.toFixed()},${y.toFixed()}`),
      isInSight: boxes(".step-parts")[0]!.bottom <= boxes(".panel > .scroll")[0]!.bottom,
    };
  });

test.describe("on a laptop", () => {
  test.use({ viewport: { width: 1366, height: 650 }, reducedMotion: "reduce" });

  for (const language of ["en", "de"])
    test(`through an election and a write, nothing jumps and nothing needs scrolling: ${language}`, async ({ lab, page }) => {
      await begin(lab, `&lang=${language}`);
      // A headless browser may hide its scrollbars. Those of Windows are the widest.
      await page.evaluate(() => {
        const sheet = new CSSStyleSheet();
        sheet.replaceSync(".panel > .scroll { scrollbar-width: none; border-right: 17px solid transparent }");
        document.adoptedStyleSheets = [sheet];
      });
      await lab.command("step").click();
      const { at } = await places(page);
      const rules = new Set<string>();
      const stepUntil = async (selector: string) => {
        for (let presses = 0; (await page.locator(selector).count()) === 0; presses++) {
          expect(presses).toBeLessThan(30);
          await page.keyboard.press("ArrowRight");
          expect(await places(page), (await parts(page).textContent())!).toEqual({ at, isInSight: true });
          for (const check of await page.locator("[data-check]").all()) rules.add((await check.getAttribute("data-check"))!);
        }
      };
      await stepUntil('[data-log="E"] [data-index="1"][data-status="known"]');
      await lab.submit("set x 5");
      await page.keyboard.press("Escape");
      await stepUntil('[data-client][data-state="done"]');
      expect([...rules].sort()).toEqual(["accept", "commit", "follow", "new-term", "vote", "win"]);
    });

  test("a step has its rule with values, leads to the editor, and then shows the edit", async ({ lab, page }) => {
    await begin(lab);
    await lab.panel("settings");
    await lab.stepUntil(VOTE);
    await expect(parts(page).locator("dt")).toHaveText(["A gets", "checks", "changes", "then"]);
    await expect(page.locator(`${VOTE} .clause-values`)).toHaveText([/^1 >= 1/, /^none == none or none == D/, /^0 > 0 or/]);
    await expect(parts(page)).toContainText("votedFor none → D");
    expect(await findings(lab)).toEqual([]);
    await page.locator(`${VOTE} [data-command="rewrite-rule"]`).click();
    await expect(page.locator('[data-rule="vote"] textarea')).toBeFocused();
    await page.keyboard.press("ControlOrMeta+a");
    await page.keyboard.type("term >= currentTerm and votedFor == none");
    await page.keyboard.press("Enter");
    await lab.command("step").click();
    await expect(lab.command("tab-rules"), "Rules stays in front").toHaveAttribute("aria-pressed", "true");
    await lab.panel("feed");
    await lab.stepUntil(`${VOTE} mark`);
    await expect(page.locator(`${VOTE} mark`)).toHaveText("and votedFor == none");
    await lab.command("play").click();
    await expect(parts(page)).toHaveCount(0);
  });

  test("a new term is seen to clear the vote, and the step needs no scrolling", async ({ lab, page }) => {
    await begin(lab);
    await lab.stepUntil('[data-check="follow"]');
    await lab.command("stop-leader").click();
    await lab.stepUntil(VOTE);
    await expect(page.locator('[data-check="new-term"]')).toContainText("clear the vote");
    await expect(parts(page)).toContainText(/votedFor [A-E] → none → [A-E]/);
    await expect(parts(page)).toContainText("term 2, voteGranted true");
    expect((await places(page)).isInSight).toBe(true);
  });

  test("a row of the story and a selected message show the same parts", async ({ lab, page }) => {
    await begin(lab);
    await lab.stepUntil('[data-check="accept"]');
    await page.keyboard.press("j");
    const card = page.locator('[data-card="message"]');
    await expect(card.locator(".step-parts dt")).toHaveCount(4);
    await expect(card.locator("[data-says] dt"), "the fields appear once").toHaveCount(0);
    await lab.panel("feed");
    await page.locator(".story-go", { hasText: "is leader of term 1" }).click();
    await expect(page.locator('[data-check="win"]')).toContainText("3 > 5 / 2");
    await expect(parts(page)).toBeInViewport({ ratio: 0.99 });
    await lab.choose("every-event");
    await page.locator('[data-feed="every"] li', { hasText: "A votes for D" }).locator(".feed-time").click();
    await expect(page.locator(VOTE)).toBeInViewport();
  });

  test("a screen reader hears the caption of each press, also if it is the same again", async ({ lab, page }) => {
    await begin(lab);
    const heard = async () => {
      await page.keyboard.press("ArrowRight");
      await settle(page);
      return (await page.locator("[data-spoken]").textContent())!;
    };
    for (let press = 0; press < 3; press++) {
      const text = await heard();
      await expect(page.locator("[data-caption]")).toHaveText(`${text.replace(". ", ".")}Why?`);
    }
    for (let press = 0; !(await heard()).includes("round of heartbeats"); press++) expect(press).toBeLessThan(50);
    const [first, second] = [await heard(), await heard()];
    expect(second.trim()).toBe(first.trim());
    expect(second).not.toBe(first);
  });
});

test.describe("by touch", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, reducedMotion: "reduce" });

  test("a tap on the caption opens the parts, and stepping goes on while they are open", async ({ lab, page }) => {
    await begin(lab);
    await tap(page, lab.command("step"));
    await expect(parts(page)).toHaveCount(0);
    const sentence = (await page.locator(".caption-says").boundingBox())!;
    const onSentence = { x: sentence.x + sentence.width / 2, y: sentence.y + sentence.height / 2 };
    await tap(page, onSentence);
    await expect(parts(page)).toContainText("election timeout");
    await tap(page, lab.command("step"));
    await tap(page, lab.command("step"));
    await expect(page.locator(VOTE)).toBeVisible();
    await expect(parts(page)).toBeInViewport({ ratio: 0.99 });
    await tap(page, onSentence);
    await expect(parts(page)).toHaveCount(0);
  });

  test("the parts leave all logs in sight, and a name in them opens the glossary", async ({ lab, page }) => {
    await page.goto("./#tour/partition/one-truth");
    await tap(page, lab.command("open-in-lab"));
    await expect(page.locator('[data-check="delete"]')).toBeVisible();
    const isOnTop = (cell: Element) => {
      const { x, y, width, height } = cell.getBoundingClientRect();
      return cell.contains(document.elementFromPoint(x + width / 2, y + height - 2));
    };
    for (const node of "ABCDE") await expect.poll(() => lab.entry(node, 1).evaluate(isOnTop), node).toBe(true);
    await expect(parts(page)).toBeInViewport({ ratio: 0.99 });
    await tap(page, parts(page).locator("dfn", { hasText: "lastNewIndex" }));
    await expect(page.locator('[data-dialog="glossary"] [aria-current] dt')).toHaveText("lastNewIndex");
    await page.keyboard.press("Escape");
    await expect(page.locator('[data-check="delete"]')).toBeVisible();
    await tap(page, lab.command("step-details"));
    await tap(page, page.getByRole("button", { name: "Story", exact: true }));
    await expect(lab.command("tab-rules"), "Story has its tabs, also at a step").toBeVisible();
  });

  for (const language of ["en", "de"])
    test(`the parts keep their places from a timeout to a vote: ${language}`, async ({ lab, page }) => {
      await begin(lab, `&lang=${language}`);
      await tap(page, lab.command("step"));
      await lab.command("step-details").press("Enter");
      const { at } = await places(page);
      await lab.stepUntil(VOTE);
      expect((await places(page)).at).toEqual(at);
    });

  test("pausing labels the buttons for stepping, and moves neither the play button nor the timeline", async ({ lab, page }) => {
    await page.goto("./?seed=7&speed=1/1000&lang=de");
    const labels = () =>
      page.locator(".transport-buttons .step").evaluateAll((buttons) =>
        buttons.flatMap((button) => {
          const [label, { left, right, top, bottom }] = [getComputedStyle(button, "::after"), button.getBoundingClientRect()];
          const isFree = [left + 8, right - 8].every((x) => button.contains(document.elementFromPoint(x, (top + bottom) / 2)));
          return isFree && label.visibility === "visible" && button.scrollWidth <= button.clientWidth ? [button.ariaLabel] : [];
        }),
      );
    for (const [width, height] of [[390, 664], [320, 568], [390, 844], [844, 390], [1366, 650]] as const) {
      await page.setViewportSize({ width, height });
      await expect(page.locator(".app")).toHaveAttribute("data-compact", String(width < 1000));
      await expect.poll(labels, `${width}x${height}`).toEqual([]);
      const boxes = () => Promise.all([lab.command("play").boundingBox(), lab.timeline().boundingBox()]);
      const before = await boxes();
      await lab.command("play").click();
      await expect.poll(labels, `${width}x${height}`).toEqual(["Schritt zurück", "Schritt"]);
      expect(await boxes(), `${width}x${height}`).toEqual(before);
      await lab.command("play").click();
    }
  });
});
