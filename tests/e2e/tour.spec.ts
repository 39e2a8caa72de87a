// The welcome card, the tour, the challenges and the glossary.
import { type Locator, type Page } from "@playwright/test";
import { boxes, collisions } from "./boxes.ts";
import { CHAPTERS } from "./chapters.ts";
import { drop, editStorage, expect, findings, type Lab, loadAfresh, long, longVariant, tap, test } from "./lab.ts";
import { settle } from "./waits.ts";

const PHONE = { width: 390, height: 844 };
const course = (lab: Lab) => lab.page.locator(".course");

/** The current chapter, stop and progress. */
const where = (lab: Lab) => course(lab).evaluate((one) => ["data-tour", "data-stop", "data-progress"].map((name) => one.getAttribute(name) ?? ""));

/** Opens the page with this hash and waits for the nodes. */
async function at(lab: Lab, hash: string): Promise<void> {
  await lab.page.goto(`./#${hash}`);
  await expect(lab.nodes().first()).toBeVisible();
}

test("the first visit offers the tour beside a running cluster, until the visitor asks for all controls", long, async ({ lab, page }) => {
  await page.goto("./");
  await expect(page.locator(".opening-foot")).toBeVisible();
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "true");
  expect(await findings(lab)).toEqual([]);
  await page.locator('[data-place="tour"]').click();
  await expect(course(lab)).toHaveAttribute("data-tour", "agree");
  await loadAfresh(page, "./");
  await lab.leaveOpening();
  await loadAfresh(page, "./");
  await expect(lab.nodes()).toHaveCount(5);
  await expect(page.locator(".opening-foot")).toHaveCount(0);
});

test("on a phone, the menu leads a newcomer to the lab", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("./");
  await expect(page.locator(".opening-foot")).toBeVisible();
  expect(await findings(lab)).toEqual([]);
  await lab.leaveOpening();
  await expect(page.locator(".opening-foot")).toHaveCount(0);
  await expect(lab.command("sheet-feed")).toBeVisible();
});

test("first-time visitors see a message within four seconds", long, async ({ lab, page }) => {
  // The simulated clock decides, which runs at a fiftieth of real time. Only the lab shows it.
  const secondsInLab = async () => {
    await lab.pause();
    await lab.leaveOpening();
    return Number.parseFloat(await lab.clock());
  };
  await lab.arrive();
  const start = await secondsInLab();
  await lab.command("opening").click();
  await expect(page.locator("[data-at-start]")).toBeVisible();
  if (await lab.isPaused()) await lab.command("play").click();
  await expect(page.locator("[data-message]").first()).toBeVisible();
  const waited = ((await secondsInLab()) - start) * 50;
  expect(waited).toBeGreaterThan(0);
  expect(waited).toBeLessThan(4);
});

test("buttons and keys move through a chapter, and a stop waits for its event", async ({ lab, page }) => {
  await at(lab, "tour/leader");
  await expect(course(lab)).toHaveAttribute("data-stop", "waiting");
  await lab.command("course-continue").click();
  await expect(course(lab)).toHaveAttribute("data-stop", "timers");
  await expect(course(lab)).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
  await lab.command("course-continue").click();
  await expect(course(lab)).toHaveAttribute("data-stop", "candidate");
  await expect(course(lab)).toHaveAttribute("data-progress", "waits");
  // While a stop waits, the first key press jumps to its event, and the second one to the next stop.
  await page.keyboard.press("ArrowRight");
  await expect(course(lab)).toHaveAttribute("data-progress", "done");
  await expect.poll(() => lab.inRole("candidate")).toHaveLength(1);
  await page.locator("body").press(" ");
  await expect(course(lab)).toHaveAttribute("data-stop", "votes");
  await page.keyboard.press("ArrowLeft");
  await expect(course(lab)).toHaveAttribute("data-stop", "candidate");
  await expect.poll(() => lab.inRole("candidate")).toHaveLength(0);
  await expect.poll(() => page.url()).toContain("#tour/leader/candidate");
});

test("a question is asked before the outcome is shown, and the answer is marked after it", long, async ({ lab, page }) => {
  await at(lab, "tour/leader/candidate");
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  // The stage must not give the answer away.
  await expect(page.locator(".label").filter({ hasText: "votes" })).toHaveCount(0);
  await page.locator('[data-answer="0"]').click();
  await expect(page.locator('[data-answer="0"]')).toHaveAttribute("aria-pressed", "true");
  await expect(page.locator('[data-answer="1"]')).toHaveAttribute("data-right", "true", { timeout: 60_000 });
  // The chosen answer was wrong and is struck through; the right one gets a check mark.
  const drawn = (answer: number) => page.locator(`[data-answer="${answer}"]`).evaluate((one) => [getComputedStyle(one).textDecorationLine, getComputedStyle(one, "::before").content]);
  await expect.poll(() => drawn(0)).toEqual(["line-through", "none"]);
  await expect.poll(() => drawn(1)).toEqual(["none", '"\u2713"']);
  await expect(page.locator(".course-judged")).toHaveText("Your answer was wrong.");
  expect(await findings(lab)).toEqual([]);
});

test("the tour begins with one disc, and each sign appears in the step that names it", long, async ({ lab, page }) => {
  const signs = { client: ".client-body", ring: ".timer", crown: ".crown", term: ".label :text('term')", board: ".row-disc", "no-op": '.board [data-tip*=": start,"]', index: ".board .index" };
  const shown = async () => {
    const counts = await Promise.all(Object.values(signs).map((selector) => page.locator(`.stage-svg ${selector}`).filter({ visible: true }).count()));
    return Object.keys(signs).filter((_, at) => counts[at]).join(" ");
  };
  await at(lab, "tour/agree/one");
  await expect(page.locator('[data-node="A"][data-role="leader"]')).toHaveCount(1);
  for (const [stop, expected] of Object.entries({
    "agree/one": "",
    "agree/raft": "client",
    "leader/waiting": "",
    "leader/candidate": "ring",
    "leader/heartbeats": "ring crown",
    "leader/term": "ring crown term",
    "write/promise": "client crown term board",
    "elections/colours": "ring crown term board",
    "repair/differ": "crown term board index",
    "figure-8/safe": "crown term board no-op index",
  })) {
    await page.evaluate((stop) => void (location.hash = `tour/${stop}`), stop);
    await expect.poll(async () => (await where(lab)).slice(0, 2).join("/")).toBe(stop);
    await expect.poll(shown, { message: stop }).toBe(expected);
  }
  await lab.command("open-in-lab").click();
  await expect.poll(shown).toBe("client ring crown term board no-op index");
});

test("an address and saved progress of an earlier release open the step's successor", async ({ lab, page }) => {
  await at(lab, "tour/safety/own-term");
  await expect.poll(async () => (await where(lab)).slice(0, 2)).toEqual(["figure-8", "own-term"]);
  const replaced = await editStorage(page, () => {
    const key = Object.keys(localStorage).find((key) => localStorage.getItem(key) === "tour/figure-8/own-term");
    if (key) localStorage.setItem(key, "tour/leader/again");
    return key;
  });
  expect(replaced).toBeTruthy();
  await loadAfresh(page, "./#tour");
  await expect.poll(async () => (await where(lab)).slice(0, 2)).toEqual(["elections", "again"]);
  await editStorage(page, () => localStorage.setItem("raftarium.tour", "tour/elections/no-op"));
  await loadAfresh(page, "./#tour");
  await expect.poll(async () => (await where(lab)).slice(0, 2)).toEqual(["elections", "survives"]);
});

test("returning to the tour lists all chapters and offers to continue at the last stop", long, async ({ lab, page }) => {
  await page.goto("./");
  await page.locator('[data-place="tour"]').click();
  await expect(course(lab)).toHaveAttribute("data-stop", "one");
  await at(lab, "tour/leader/heartbeats");
  await lab.command("open-in-lab").click();
  await page.locator('[data-place="tour"]').click();
  const chapters = page.locator('[data-dialog="chapters"]');
  await expect(chapters.locator("[data-chapter]")).toHaveCount(CHAPTERS.length);
  const { stops } = CHAPTERS[1]!;
  await expect(lab.command("chapters-continue")).toContainText(`2. Electing a leader, ${stops.indexOf("leader/heartbeats") + 1} of ${stops.length}`);
  expect(await findings(lab)).toEqual([]);
  await lab.command("chapters-continue").click();
  await expect(course(lab)).toHaveAttribute("data-stop", "heartbeats");
  await page.locator('[data-place="tour"]').click();
  await expect(chapters.locator("[data-chapter]")).toHaveCount(CHAPTERS.length);
  await expect(lab.command("chapters-continue")).toHaveCount(0);
});

/** The x and y positions of all nodes on the screen, in one flat list. */
async function nodePositions(page: Page): Promise<number[]> {
  const discs = page.locator("[data-node] .disc");
  return discs.evaluateAll((discs) => discs.flatMap((disc) => {
    const { x, y } = disc.getBoundingClientRect();
    return [Math.round(x), Math.round(y)];
  }));
}

for (const [name, viewport] of [["desk", { width: 1280, height: 720 }], ["wall", { width: 1920, height: 1080 }], ["phone", PHONE]] as const) {
  test(`every sentence of the tour fits the caption in its usual type: ${name}`, longVariant(name !== "wall"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    await at(lab, "tour/write/promise");
    const sentences = CHAPTERS.flatMap((chapter) => chapter.sentences);
    expect(sentences.length).toBeGreaterThan(180);
    const long = await page.locator(".frame-caption").evaluate((band: HTMLElement, sentences) => {
      const shown = band.querySelector(".lesson-caption")!.cloneNode(true) as HTMLElement;
      shown.style.position = "absolute";
      shown.style.inset = `0 ${getComputedStyle(band).paddingRight} auto`;
      band.style.setProperty("--type-scale", "1");
      band.append(shown);
      return sentences.filter((sentence) => {
        const [first, ...rest] = sentence.split(/(?<=[.?!]) /);
        shown.querySelector(".lesson-first")!.textContent = first!;
        shown.querySelector(".lesson-rest")!.textContent = rest.join(" ");
        return shown.offsetHeight > band.offsetHeight;
      });
    }, sentences);
    expect(long).toEqual([]);
  });

  test(`the nodes and the middle button stay in place from stop to stop: ${name}`, longVariant(name === "phone"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ reducedMotion: "reduce" });
    await at(lab, "tour/elections/first");
    const button = () => page.locator(".frame-actions > :last-child").boundingBox();
    const [nodes, middle] = [await nodePositions(page), await button()];
    // One stop with a question, and one with an exercise.
    for (const [stop, command] of [["write/commit", "course-continue"], ["elections/stop-leader", "course-hint"]] as const) {
      await page.evaluate((stop) => void (location.hash = `tour/${stop}`), stop);
      await expect.poll(async () => (await where(lab)).slice(0, 2).join("/")).toBe(stop);
      for (const press of [true, false]) {
        await settle(page);
        expect(await button()).toEqual(middle);
        for (const [at, position] of (await nodePositions(page)).entries()) expect(Math.abs(position - (nodes[at] ?? 0))).toBeLessThanOrEqual(2);
        const { words, discs } = await boxes(lab);
        expect(collisions(words, words)).toEqual([]);
        const says = await page.locator(".course-caption").evaluate((caption) => caption.getBoundingClientRect().top);
        expect(Math.max(...discs.map((disc) => disc.bottom))).toBeLessThanOrEqual(says);
        if (press) await lab.command(command).click();
      }
    }
    await expect(page.locator('[data-form="submit"]:visible')).toHaveCount(0);
  });

  test(`two majorities are drawn as loops that share a node: ${name}`, longVariant(name === "phone"), async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    await at(lab, "tour/safety/winner");
    await expect(page.locator(".loop")).toHaveCount(2);
    const inside = await page.locator(".loop").evaluateAll((loops) =>
      loops.map((loop) =>
        [...document.querySelectorAll("[data-node]")]
          .filter((node) => {
            const { x, y, width, height } = node.querySelector("[data-disc]")!.getBoundingClientRect();
            const middle = new DOMPoint(x + width / 2, y + height / 2).matrixTransform((loop as SVGPathElement).getScreenCTM()!.inverse());
            return (loop as SVGPathElement).isPointInFill(middle);
          })
          .map((node) => node.getAttribute("data-node"))
          .join(""),
      ),
    );
    expect(inside).toEqual(["AB", "BC"]);
    const dashes = await page.locator(".loop").evaluateAll((loops) => loops.map((loop) => getComputedStyle(loop).strokeDasharray !== "none"));
    expect(dashes).toEqual([false, true]);
    const { words, discs } = await boxes(lab);
    expect(words.map((word) => word.name)).toContain('"stored x=5" of the stage');
    expect(collisions(words, words)).toEqual([]);
    expect(collisions(words, discs).filter((found) => found.includes("of the stage"))).toEqual([]);
    expect(await findings(lab)).toEqual([]);
    await lab.command("course-continue").click();
    await expect(page.locator(".loop")).toHaveCount(0);
  });
}

test("the tour resumes after a finished exercise, and the lab can take over its cluster", long, async ({ lab, page }) => {
  await at(lab, "tour/elections/stop-leader");
  await expect(course(lab)).toHaveAttribute("data-progress", "tries");
  expect(await findings(lab)).toEqual([]);
  await lab.command("course-hint").click();
  const leader = await lab.leader();
  await lab.node(leader).click();
  await expect(course(lab)).toHaveAttribute("data-progress", "done", { timeout: 90_000 });
  await lab.command("course-continue").click();
  await expect(course(lab)).toHaveAttribute("data-stop", "wall");
  await loadAfresh(page, "./#tour");
  await expect(course(lab)).toHaveAttribute("data-stop", "wall");
  await lab.command("open-in-lab").click();
  await expect(course(lab)).toHaveCount(0);
  await expect(page.locator('[data-link][data-cut="both"]')).toHaveCount(6);
  await expect.poll(() => page.url()).not.toContain("#");
});

const ZOOMING = `chapter: zooming
title: Zooming
summary: The camera moves to one node.
seed: 158
speed: 1/1000
cluster: pre-vote on
stop: ready
say: Five nodes.
wait: all agree
stop: cut-off
say: One is cut off.
call: alone = follower 1
do: partition alone
wait: alone pre-campaigns
look: alone
zoom: alone
`;

/** Opens a lesson at a stop that zooms in. The tour has none, because each of its pictures shows the leader. */
async function zoomIn(lab: Lab): Promise<void> {
  await lab.open({ speed: "1/50" });
  await drop(lab, [{ name: "zooming.txt", content: ZOOMING }]);
  await lab.nextStop();
  await expect(course(lab)).toHaveAttribute("data-stop", "cut-off");
}

test("a stop zooms in on its subject and dims the rest, and clicks still hit the right node", long, async ({ lab, page }) => {
  await zoomIn(lab);
  const network = page.locator(".stage-svg .network").first();
  const alone = page.locator("[data-node]:not([data-far])");
  await expect(alone).toHaveCount(1);
  // Compare nodes of the same role, because the role also sets the colour.
  const fill = (node: Locator) => node.locator(".disc").evaluate((disc) => getComputedStyle(disc).fill);
  const others = page.locator(`[data-node][data-far][data-state="running"][data-role="${await alone.getAttribute("data-role")}"]`);
  const near = await fill(alone);
  await expect.poll(() => fill(others.first())).not.toBe(near);
  const thin = page.locator(".link[data-far] .line").first();
  await expect.poll(() => thin.evaluate((line) => Number(getComputedStyle(line).opacity))).toBeLessThan(1);
  const scale = () => network.evaluate((svg: SVGSVGElement) => svg.width.baseVal.value / svg.viewBox.baseVal.width);
  await expect.poll(scale).toBeGreaterThan(1.3);
  expect(await findings(lab)).toEqual([]);
  const name = (await alone.getAttribute("data-node")) ?? "";
  const box = await alone.boundingBox();
  const foot = await page.locator(".course-caption").boundingBox();
  expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThan(foot?.y ?? 0);
  // Click the coordinates, not the element, to check that no other element covers the node.
  await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2);
  await expect(page.locator("[data-notice]")).toContainText(`stop and restart ${name}.`);
  await page.locator('[data-notice] [data-command="open-in-lab"]').click();
  await expect(page.locator("[data-far]")).toHaveCount(0);
  await expect.poll(scale).toBeCloseTo(1, 2);
});

test.describe("with reduced motion", () => {
  test.use({ reducedMotion: "reduce" });
  test("the camera changes its view without animation @chromium", long, async ({ lab, page }) => {
    await zoomIn(lab);
    await expect(page.locator(".stage-svg[data-near]")).toHaveCount(1);
    await expect(page.locator(".stage-svg .network"), "a close-up stays off the logs").toHaveCSS("overflow", "hidden");
    const near = await page.locator(".stage-svg .network").first().getAttribute("viewBox");
    // Record the views from before the stop changes until 30 frames after: an animated camera has a new view in each frame.
    type Watch = { views?: Promise<(string | null)[]> };
    await page.evaluate(() => {
      const view = () => document.querySelector(".stage-svg .network")?.getAttribute("viewBox") ?? null;
      const views = new Set([view()]);
      const watch = async () => {
        for (let after = 0; after < 30; after += document.querySelector('[data-stop="cut-off"]') ? 0 : 1) {
          await nextFrame();
          views.add(view());
        }
        return [...views];
      };
      (window as Watch).views = watch();
    });
    await page.keyboard.press("ArrowLeft");
    const [first, ...others] = await page.evaluate(async () => (await (window as Watch).views) ?? []);
    expect(first).toBe(near);
    expect(others).toHaveLength(1);
    await expect(page.locator(".stage-svg[data-near]")).toHaveCount(0);
  });
});

test.describe("with forced colours", () => {
  test.use({ forcedColors: "active" });
  test("links are not dimmed @chromium", long, async ({ lab, page }) => {
    await zoomIn(lab);
    const far = page.locator(".link[data-far] .line").first();
    await expect(far).toBeAttached();
    expect(await far.evaluate((line) => getComputedStyle(line).opacity)).toBe("1");
  });
});

test("a lesson file's `done` replaces its caption after the event that its stop waits for", async ({ lab, page }) => {
  await lab.open({ speed: "1/50" });
  const content = "chapter: own\ntitle: Own\nsummary: Own.\nspeed: 1/1000\nstop: one\nsay: Before.\nwait: is elected\ndone: After.\n";
  await drop(lab, [{ name: "own.txt", content }]);
  await expect(page.locator(".course-caption")).toHaveText("Before.");
  await lab.command("course-continue").click();
  await expect(page.locator(".course-caption")).toHaveText("After.");
});

test("the explanation of a word does not cover the caption", long, async ({ lab, page }) => {
  await at(lab, "tour/write/promise");
  const words = page.locator(".course-caption dfn");
  await expect(words.first()).toBeVisible();
  for (let word = 0; word < (await words.count()); word += 1) {
    await words.nth(word).focus();
    const { tooltipBottom, paragraphTop } = await words.nth(word).evaluate((word) => {
      const tooltipStyle = getComputedStyle(word, "::after");
      const block = word.closest(".frame-caption")?.getBoundingClientRect();
      return { tooltipBottom: (block?.bottom ?? 0) - Number.parseFloat(tooltipStyle.bottom), paragraphTop: word.closest("p")?.getBoundingClientRect().top ?? 0 };
    });
    expect(tooltipBottom).toBeLessThanOrEqual(paragraphTop);
  }
});

// Split into parts that can run in parallel. The core ends after the second. Two chapters stand alone, and have their own tests.
const CHAINED = CHAPTERS.slice(0, CHAPTERS.findIndex(({ chapter }) => chapter === "figure-7"));
for (let first = 0; first < CHAINED.length; first += 4) {
  const part = CHAINED.slice(first, first + 4);
  test(`chapters ${first + 1} to ${first + part.length} can be completed`, long, async ({ lab, page }) => {
    test.setTimeout(120_000);
    await at(lab, `tour/${part[0]?.chapter}`);
    await expect(course(lab)).toBeVisible();
    const seen = new Set<string>();
    const recap = page.locator('[data-dialog="recap"]');
    for (let press = 0; press < 200 && (await recap.count()) === 0; press += 1) {
      const [chapter, stop, progress] = await where(lab);
      if (!part.some((one) => one.chapter === chapter)) break;
      seen.add(`${chapter}/${stop}`);
      const name = progress === "tries" ? "course-show" : "course-continue";
      await lab.command(name).click();
      if (progress === "tries") await expect(course(lab)).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
      await settle(page);
    }
    expect([...seen]).toEqual(part.flatMap(({ stops }) => stops));
    await expect(recap).toHaveCount([8, CHAINED.length].includes(first + part.length) ? 1 : 0);
    await expect(page.locator("[data-notice]")).toHaveCount(0);
  });
}

test("the chapter on partial networks can be completed", async ({ lab, page }) => {
  test.setTimeout(120_000);
  await at(lab, "tour/partial");
  for (const stop of CHAPTERS.find(({ chapter }) => chapter === "partial")!.stops) {
    await expect(course(lab)).toHaveAttribute("data-stop", stop.replace("partial/", ""));
    const progress = (await where(lab))[2];
    if (progress !== "done") await lab.command(progress === "tries" ? "course-show" : "course-continue").click();
    await expect(course(lab)).toHaveAttribute("data-progress", "done", { timeout: 60_000 });
    await lab.command("course-continue").click();
  }
  await expect(page.locator('[data-dialog="recap"]')).toBeVisible();
  await expect(page.locator("[data-notice]")).toHaveCount(0);
});

test("the chapter on repair leads to figure 7, which returns to its logs and ends in the editor", long, async ({ lab, page }) => {
  await at(lab, "tour/repair/match-index");
  await page.locator('.course [data-chapter="figure-7"]').press("Enter");
  await expect(course(lab)).toHaveAttribute("data-tour", "figure-7");
  const entry12 = page.locator('[data-log] [data-index="12"]');
  for (const [stop, copies] of Object.entries({ long: 1, "last-term": 1, short: 1, tails: 1, deleted: 0, kept: 1, safe: 1 })) {
    await lab.nextStop();
    await expect(course(lab)).toHaveAttribute("data-stop", stop);
    await expect(entry12).toHaveCount(copies);
  }
  await lab.command("course-back").click();
  await lab.command("course-back").click();
  await expect(lab.node("B")).toHaveAttribute("data-role", "leader");
  await loadAfresh(page, "./#tour/figure-7/safe");
  await lab.command("course-continue").click();
  await expect(page.locator("textarea[data-logs]")).toHaveValue(/^L: 1 1 1 4 4 5 5 6 6 6 stopped\n/);
  await expect(course(lab)).toHaveCount(0);
  await page.goBack();
  await expect(course(lab)).toHaveAttribute("data-stop", "safe");
});

test("the core tour ends with a recap that leads to the extras, Break Raft, the challenges and the lab", long, async ({ lab, page }) => {
  await at(lab, "tour/figure-8/lab");
  await lab.command("course-continue").click();
  await expect(page.locator('[data-dialog="recap"] [data-next]')).toHaveText([/^Extras/, /^Break Raft/, /^Challenges/, /^Lab/]);
  await page.locator('[data-next="lab"]').click();
  await expect(page.locator('.course, [data-dialog="recap"]')).toHaveCount(0);
});

test("the board gives no verdict while a question is open, and the next step frames its entries", long, async ({ lab, page }) => {
  await at(lab, "tour/repair/question");
  await expect(page.locator(".course-ask")).toBeVisible();
  await expect(page.locator(".message .after").filter({ hasText: "after entry 4, term 2" })).toBeVisible();
  await expect(page.locator(".board :is(.verdict, .entry-frame)")).toHaveCount(0);
  await page.locator('[data-answer="1"]').click();
  await expect(page.locator(".course-judged")).toHaveText("You were right.", { timeout: 60_000 });
  await lab.command("course-continue").click();
  await expect(page.locator(".board").getByText("term 2 and term 1: no match")).toBeVisible({ timeout: 60_000 });
  await expect(page.locator(".board .entry-frame")).toHaveCount(2);
});

test("a challenge refuses actions that it does not allow, and names the allowed ones", long, async ({ lab, page }) => {
  const notice = page.locator("[data-notice]");
  await at(lab, "challenge/two-leaders");
  await expect(page.locator("[data-standing]")).toContainText("press Run");
  await expect(page.locator(".task")).toContainText("each link that you cut is one move");
  await expect(page.locator('[data-form="submit"]')).toHaveCount(0);
  await lab.node("A").click();
  await expect(lab.command("stop")).toHaveAttribute("title", "Not part of this challenge. Allowed: cut and heal links.");
  // Playwright would wait for `aria-disabled` to go away. The mouse still clicks the button.
  await lab.command("stop").hover();
  await page.mouse.down();
  await page.mouse.up();
  await expect(notice).toContainText("Allowed: cut and heal links.");
  expect(await findings(lab)).toEqual([]);
  // Closing the notice must not move the caption. The next allowed action closes the notice too.
  const caption = page.locator(".course-caption");
  const box = await caption.boundingBox();
  await lab.command("dismiss").click();
  await expect(notice).toHaveCount(0);
  expect(await caption.boundingBox()).toEqual(box);
  await page.keyboard.press("1");
  await page.keyboard.press("s");
  await expect(notice).toHaveCount(1);
  await page.locator('[data-link="B-C"]').press("Enter");
  await expect(notice).toHaveCount(0);
  await lab.panel("task");
  await expect(page.locator(".task")).toContainText("Moves: 1");
  await page.keyboard.press("r");
  await expect(course(lab)).toHaveAttribute("data-challenge", "two-leaders");
  await expect(page.locator(".task")).toContainText("Moves: 0");
  await expect(page.locator('[data-node][data-state="stopped"]')).toHaveCount(0);
  await lab.command("play").click();
  await expect(page.locator("[data-standing]")).toContainText("Time is running");
});

test("a challenge that allows no cuts refuses to cut a link or draw a wall", long, async ({ lab, page }) => {
  const notice = page.locator("[data-notice]");
  await at(lab, "challenge/slow-disk");
  await page.locator('[data-link="A-B"]').press("Enter");
  await expect(notice).toContainText("Allowed: send client commands, change conditions.");
  await lab.command("dismiss").click();
  const box = await page.locator(".stage-host").boundingBox();
  await page.mouse.move((box?.x ?? 0) + 20, (box?.y ?? 0) + 70);
  await page.mouse.down();
  await page.mouse.move((box?.x ?? 0) + (box?.width ?? 0) - 20, (box?.y ?? 0) + 90, { steps: 5 });
  await expect(page.locator(".wall[data-shown]")).toHaveCount(0);
  await page.mouse.up();
  await expect(notice).toHaveCount(1);
  await expect(page.locator('[data-link]:not([data-cut="none"])')).toHaveCount(0);
});

test("a word opens its glossary entry, and the entry opens the stop that introduces it", long, async ({ lab, page }) => {
  const glossary = page.locator('[data-dialog="glossary"]');
  await at(lab, "glossary/split%20vote");
  await expect(glossary.locator('[data-word="split vote"] button')).toBeFocused();
  await page.keyboard.press("Escape");
  await at(lab, "tour/write/promise");
  await page.locator("dfn").filter({ hasText: "committed" }).click();
  await expect.poll(() => glossary.locator("[data-word]").count()).toBeGreaterThanOrEqual(57);
  await expect(glossary.locator('[data-word="commit"] button')).toBeFocused();
  await expect(glossary.locator('[data-word="commit"]')).toContainText("\u00a75.4.2");
  expect(await findings(lab)).toEqual([]);
  await glossary.locator('[data-word="heartbeat"] button').click();
  await expect(glossary).toHaveCount(0);
  await expect(course(lab)).toHaveAttribute("data-tour", "leader");
  await expect(course(lab)).toHaveAttribute("data-stop", "heartbeats");
  await page.locator("dfn").first().focus();
  await page.keyboard.press("Enter");
  await expect(glossary).toHaveCount(1);
});

test("the glossary answers common questions of learners, each at an address", long, async ({ lab, page }) => {
  for (const [word, answer] of Object.entries({
    lastlogindex: "prevLogIndex is in AppendEntries",
    majority: "A stopped node still counts",
    commitindex: "need not be saved",
    term: "skips their terms",
  })) {
    await loadAfresh(page, `./#glossary/${word}`);
    const marked = page.locator('[data-dialog="glossary"] [aria-current="true"]');
    await expect(marked).toContainText(answer);
    await expect(page.locator('[data-dialog="glossary"] [data-command="close"]')).toBeInViewport({ ratio: 1 });
    await expect(marked).toBeInViewport({ ratio: 0.9 });
  }
  expect(await findings(lab)).toEqual([]);
});

/** Swipes with one finger from the middle of an element, by an offset in pixels. */
async function swipe(page: Page, selector: string, [x, y]: [number, number]): Promise<void> {
  const box = await page.locator(selector).first().boundingBox();
  if (!box) throw new Error(`${selector} is not there`);
  const session = await page.context().newCDPSession(page);
  const at = (part: number) => [{ x: box.x + box.width / 2 + x * part, y: box.y + box.height / 2 + y * part }];
  await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: at(0) });
  for (const part of [0.25, 0.5, 0.75, 1]) await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: at(part) });
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await session.detach();
}

/** Draws a wall with one finger, from left to right, between an upper and a lower node. */
async function wallBetween(page: Page, above: string, below: string): Promise<void> {
  const middle = async (name: string) => {
    const box = await page.locator(`[data-node="${name}"]`).boundingBox();
    return (box?.y ?? 0) + (box?.height ?? 0) / 2;
  };
  const y = ((await middle(above)) + (await middle(below))) / 2;
  const session = await page.context().newCDPSession(page);
  const at = (x: number) => [{ x, y }];
  await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: at(12) });
  for (const x of [100, 200, 300, 378]) await session.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: at(x) });
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await session.detach();
}

test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true });
  test("the log board is below the nodes, and no panel is next to or over the stage", long, async ({ lab, page }) => {
    await at(lab, "tour/partition/minority");
    await expect(page.locator("[data-log]:visible")).toHaveCount(5);
    const board = await page.locator(".board").boundingBox();
    expect(Math.max(...(await boxes(lab)).discs.map((disc) => disc.bottom))).toBeLessThanOrEqual(board?.y ?? 0);
    await expect(page.locator(".aside .scroll, .tab, .sheet")).toHaveCount(0);
    expect(await findings(lab)).toEqual([]);
  });

  test("a swipe on the caption changes the stop, and one on the stage of an exercise draws a wall @chromium", async ({ lab, page }) => {
    await at(lab, "tour/partition/two");
    await expect(course(lab)).toHaveAttribute("data-progress", "done");
    const stop = (name: string) => expect(course(lab)).toHaveAttribute("data-stop", name);
    await swipe(page, ".course-caption", [-120, 10]);
    await stop("minority");
    await swipe(page, ".course-caption", [120, -10]);
    await stop("two");
    await swipe(page, ".course-caption", [-20, 0]);
    await swipe(page, ".course-caption", [-60, 90]);
    await settle(page);
    await stop("two");
    await page.goto("./#tour/leader/waiting");
    await stop("waiting");
    await wallBetween(page, "A", "B");
    await expect(page.getByText("This step is for watching").first()).toBeVisible();
    await expect(page.locator('[data-link="A-B"]')).toHaveAttribute("data-cut", "none");
    await stop("waiting");
    await page.goto("./#tour/elections/stop-leader");
    await stop("stop-leader");
    await wallBetween(page, "A", "B");
    await expect(page.locator('[data-link="A-B"]')).toHaveAttribute("data-cut", "both");
    await stop("stop-leader");
  });

  test("the continue button stays in place from stop to stop, and nothing is cut off", long, async ({ lab, page }) => {
    await at(lab, "tour/leader");
    const buttonTop = async () => (await lab.command("course-continue").boundingBox())?.y ?? 0;
    const first = await buttonTop();
    for (let stop = 0; stop < 3; stop += 1) {
      const before = await where(lab);
      await tap(page, lab.command("course-continue"));
      await expect.poll(() => where(lab)).not.toEqual(before);
      expect(Math.abs((await buttonTop()) - first)).toBeLessThan(2);
    }
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(PHONE.width);
    expect(await findings(lab)).toEqual([]);
  });
});

test("the feedback on an answer does not push the caption onto a node", long, async ({ lab, page }) => {
  test.setTimeout(180_000);
  for (const [stop, language] of [["leader/candidate", "en"], ["safety/compare", "de"], ["figure-8/overwritten", "de"], ["repair/question", "de"], ["write/commit", "de"]] as const) {
    await loadAfresh(page, `./?lang=${language}#tour/${stop}`);
    await page.locator("[data-answer]").first().click();
    // The answer starts the stop. A click on "Skip ahead" could come after its end, and would then leave it.
    await expect(page.locator(".course-judged")).toBeVisible({ timeout: 60_000 });
    const top = await page.locator(".lesson-caption").evaluate((caption) => caption.getBoundingClientRect().top);
    const low = await lab.nodes().evaluateAll((nodes) => Math.max(...nodes.map((node) => node.querySelector("[data-disc]")?.getBoundingClientRect().bottom ?? 0)));
    expect(low, stop).toBeGreaterThan(0);
    expect(low, stop).toBeLessThanOrEqual(top + 1);
  }
});
