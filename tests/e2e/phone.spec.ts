// Tight places on a phone, reached as a person would reach them: nothing overlaps, and everything fits.
import { compare } from "./cards.ts";
import { type Page } from "@playwright/test";
import { drop, expect, findings, long, tap, test, type Lab } from "./lab.ts";
import { lackOfRoom } from "./layout-faults.ts";
import { settle } from "./waits.ts";

/** The visible area of an element. For text, only the letters count. */
interface Seen {
  name: string;
  left: number;
  top: number;
  right: number;
  bottom: number;
}

/** The visible areas of all elements that match a selector. */
async function seen(page: Page, selector: string): Promise<Seen[]> {
  await settle(page);
  return page.evaluate((selector) => {
    const found: Seen[] = [];
    for (const one of document.querySelectorAll(selector)) {
      if (!one.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
      const range = document.createRange();
      range.selectNodeContents(one);
      // Buttons count with their whole touch area, except `.lanes-more`, which is transparent around its text.
      const whole = (one.closest("button, .notice") && !one.matches(".lanes-more")) || one instanceof SVGElement;
      // Firefox includes the outline of a shape in `getBoundingClientRect`.
      const filled = (shape: SVGGraphicsElement) => {
        const { x, y, width, height } = shape.getBBox();
        const [start, end] = [new DOMPoint(x, y), new DOMPoint(x + width, y + height)].map((corner) => corner.matrixTransform(shape.getScreenCTM()!));
        return new DOMRect(start.x, start.y, end.x - start.x, end.y - start.y);
      };
      const box = one.matches(".loop-label, .message path") ? filled(one as SVGGraphicsElement) : (whole ? one : range).getBoundingClientRect();
      // A challenge's task scrolls inside its panel.
      const panel = one.closest(".scroll:has(.task)")?.getBoundingClientRect() ?? box;
      const [left, right, top, bottom] = [box.left, box.right, Math.max(box.top, panel.top), Math.min(box.bottom, panel.bottom)];
      if (right - left < 1 || bottom - top < 1) continue;
      found.push({ name: `${one.getAttribute("class")} “${(one.textContent ?? "").trim().slice(0, 24)}”`, left, top, right, bottom });
    }
    return found;
  }, selector);
}

/** Elements of the first selector that overlap elements of the second by more than a pixel. */
async function overlaps(page: Page, these: string, those: string): Promise<string[]> {
  const [one, other] = [await seen(page, these), await seen(page, those)];
  expect(one.length, these).toBeGreaterThan(0);
  expect(other.length, those).toBeGreaterThan(0);
  const found: string[] = [];
  for (const a of one)
    for (const b of other) {
      const wide = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      const high = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
      const same = a.left === b.left && a.top === b.top && a.right === b.right;
      if (!same && wide > 1 && high > 1) found.push(`${a.name} lies on ${b.name}`);
    }
  return found;
}

/** Clicks the timeline at a fraction of its width. */
async function seekTo(lab: Lab, part: number): Promise<void> {
  // On a small phone, the timeline is below the window's edge.
  await lab.timeline().scrollIntoViewIfNeeded();
  const box = await lab.timeline().boundingBox();
  await lab.page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) * part, (box?.y ?? 0) + (box?.height ?? 0) / 2);
}

/** Creates a run of a few seconds with this many branches. The notice of the last action stays open. */
async function branched(lab: Lab, language: string, branches: number): Promise<void> {
  await lab.page.goto(`./?seed=7&speed=10&lang=${language}`);
  await lab.leader();
  await lab.pauseAfter(4_000);
  for (const [at, node] of ["B", "C", "D"].slice(0, branches).entries()) {
    await seekTo(lab, 0.3 - at * 0.1);
    await lab.nodeCommand(node, "stop");
    await expect(lab.page.locator("[data-lane]")).toHaveCount(Math.min(at + 1, 2));
    if (at + 1 < branches) await lab.page.keyboard.press("Escape");
  }
}

for (const [width, height] of [
  [390, 844],
  [320, 568],
] as const)
  for (const language of ["en", "de"])
    test.describe(`${width}x${height}, ${language}`, () => {
      test.use({ viewport: { width, height }, hasTouch: true, isMobile: true, reducedMotion: "reduce", locale: language });
      const on = `${width}x${height}, ${language} @chromium`;

      test(`every choice at the end of the opening has room for its name: ${on}`, long, async ({ lab, page }) => {
        await page.goto("./");
        await expect(lab.nodes().first()).toBeVisible();
        await lab.faster(5);
        await expect(page.locator("[data-ending]")).toBeVisible({ timeout: 60_000 });
        const wide = await page.locator("[data-door]").evaluateAll((names) =>
          names.flatMap((name) => {
            const room = name.clientWidth - 2;
            const range = document.createRange();
            range.selectNodeContents(name);
            return range.getBoundingClientRect().width > room ? [name.textContent] : [];
          }),
        );
        expect(wide).toEqual([]);
      });

      test(`a notice covers no node, label, caption or button: ${on}`, long, async ({ lab, page }) => {
        await branched(lab, language, 1);
        await expect(page.locator("[data-notice]")).toBeVisible();
        expect(await overlaps(page, "[data-notice]", ".caption-says")).toEqual([]);
        expect(await overlaps(page, "[data-notice]", "[data-disc]")).toEqual([]);
        expect(await overlaps(page, "[data-notice]", ".label text")).toEqual([]);
        expect(await overlaps(page, "[data-notice]", ".frame-bar button")).toEqual([]);
        await lab.command("dismiss").click();
        await drop(lab, [{ name: "a.json", content: "nonsense" }]);
        await expect(page.locator("[data-notice]")).toBeVisible();
        expect(await overlaps(page, "[data-notice]", ".caption-says")).toEqual([]);
        await tap(page, page.locator("[data-client] .client-body"));
        await lab.command("submit").click({ trial: true });
      });

      test(`branch names overlap no control and no other name: ${on}`, long, async ({ lab, page }) => {
        await branched(lab, language, 3);
        await lab.command("dismiss").click();
        const written = ".lane-name, .lane-sign, .lanes-more";
        for (const below of [".transport-buttons button", ".clock"]) expect(await overlaps(page, written, below)).toEqual([]);
        expect(await overlaps(page, ".lane-name", written)).toEqual([]);
      });

      test(`term names, timeline handle and challenge texts overlap nothing: ${on}`, long, async ({ lab, page }) => {
        await page.goto(`./?lang=${language}#challenge/figure-8`);
        await expect(lab.nodes()).toHaveCount(5);
        while ((await page.locator('[data-command="course-hint"]').count()) > 0) {
          await lab.command("course-hint").click();
          await settle(page);
        }
        await lab.command("course-show").click();
        await lab.faster(5);
        await expect(page.locator(".course")).toHaveAttribute("data-verdict", "shown", { timeout: 50_000 });
        await expect.poll(() => page.locator(".band-label:visible").count()).toBeGreaterThan(2);
        expect(await overlaps(page, ".band-label", ".band-label")).toEqual([]);
        for (const part of [0.45, 0.5, 0.55]) {
          await seekTo(lab, part);
          expect(await overlaps(page, ".head-knob", ".transport-buttons button")).toEqual([]);
        }
        // This challenge also has the longest task, hints and result.
        for (const what of ["[data-disc]", ".label text"]) expect(await overlaps(page, ".course-caption, .course-news, .task-steps", what)).toEqual([]);
      });

      test(`the comparison of two branches covers neither stage: ${on}`, long, async ({ lab, page }) => {
        await branched(lab, language, 1);
        await lab.choose("compare");
        await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(5);
        await expect(page.locator(".difference dd").first()).toBeVisible();
        for (const what of ["[data-disc]", ".label text"]) expect(await overlaps(page, ".difference p, .difference dt, .difference dd, .difference button", what)).toEqual([]);
        const stages = await seen(page, ".pane .stage-host");
        const foot = (await seen(page, ".difference"))[0];
        for (const stage of stages) expect(stage.bottom).toBeLessThanOrEqual((foot?.top ?? 0) + 1);
      });

      // A window that is too low for two stages scrolls.
      if (height < 800) return;
      test(`controls stay visible in a comparison with correct Raft: ${on}`, long, async ({ lab, page }) => {
        await page.goto(`./?lang=${language}#gallery/figure-8`);
        await compare(lab);
        await expect(page.locator('[data-side="other"] [data-node]')).toHaveCount(3);
        await expect(page.locator(".difference dd").first()).toBeVisible();
        const hands = ["play", (await lab.isPaused()) ? "step" : "speed"];
        const away = await page.evaluate((hands) =>
          hands.filter((name) => {
            const box = [...document.querySelectorAll(`[data-command="${name}"]`)].find((one) => one.checkVisibility())?.getBoundingClientRect();
            if (!box) return true;
            const met = document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2);
            return box.bottom > innerHeight || met?.closest("[data-command]")?.getAttribute("data-command") !== name;
          }), hands);
        expect(away).toEqual([]);
        const steps = await seen(page, "[data-disc]");
        const bar = (await page.locator(".frame-bar").boundingBox())!;
        for (const disc of steps) expect(disc.bottom).toBeLessThanOrEqual(bar.y);
      });
    });

test("held sideways, a phone shows the stage, the sentence and the main button together", long, async ({ lab, page }) => {
  await page.setViewportSize({ width: 844, height: 390 });
  const [withoutLogs, withLogs] = ["#tour/agree/one", "#tour/write/replicate"];
  for (const [address, button] of [["", "play"], [withoutLogs, "course-continue"], [withLogs, "course-continue"], ["#challenge/two-leaders", "play"], ["?seed=2a", "play"]]) {
    await page.goto(`./${address}`);
    if (button === "course-continue") await expect(page.locator(".course")).toHaveAttribute("data-stop", address!.split("/").pop()!);
    for (const part of [page.locator("[data-caption]"), lab.command(button!), lab.nodes().last()])
      await expect(part, address).toBeInViewport({ ratio: 0.99 });
    // Chromium counts a hidden part of a drawing as in the viewport.
    const log = page.locator("[data-log]").last();
    await expect(log, address).toBeVisible({ visible: address !== withoutLogs });
    if (address !== withoutLogs) await expect(log, address).toBeInViewport({ ratio: 0.99 });
    expect(await overlaps(page, "[data-caption]", "[data-node], [data-log]"), address).toEqual([]);
  }
});

test.describe("with the browser's bars", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true, reducedMotion: "reduce" });

  test("the whole lab is in sight", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.pause();
    for (const [width, height] of [[390, 664], [360, 640], [375, 553], [320, 568]] as const) {
      await page.setViewportSize({ width, height });
      for (const part of [lab.timeline(), lab.command("play"), lab.command("step"), lab.command("submit"), lab.command("sheet-feed")])
        await expect(part, `${width}x${height}`).toBeInViewport({ ratio: 0.99 });
      await expect(page.locator(".label[data-role] .fact").first()).toHaveText(width === 390 ? /term 1/ : /t(erm )?1/);
    }
    await page.setViewportSize({ width: 390, height: 664 });
    await lab.inspect("A");
    await expect.poll(() => page.evaluate(lackOfRoom)).toEqual([]);
  });

  test("the ring comes first, and the window's edge cuts nothing", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    const leader = await lab.leader();
    await lab.submit("x=5");
    await lab.pauseAfter(300);
    await tap(page, lab.node(leader).locator("[data-disc]"));
    await lab.playFor(800);
    const discs = await seen(page, "[data-disc]");
    expect.soft(Math.max(...discs.map((disc) => disc.bottom)) - Math.min(...discs.map((disc) => disc.top))).toBeGreaterThanOrEqual(200);
    const rows = await seen(page, "[data-log] .row-disc");
    expect.soft((rows[4]!.top + rows[4]!.bottom - rows[0]!.top - rows[0]!.bottom) / 8, "pitch of the rows").toBeGreaterThanOrEqual(27);
    const labels = await seen(page, ".timeline :is(.tick-text, .outage-text)");
    expect(labels.length).toBeGreaterThan(0);
    expect.soft(labels.filter((label) => label.bottom > 664)).toEqual([]);
    expect(await page.evaluate(() => Math.max(document.body.scrollHeight, document.documentElement.scrollHeight))).toBe(664);
  });

  test("a tap on the client leads to the command field, which is wide until its text is sent", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    const field = page.locator('[data-field="command"]');
    const client = (await page.locator("[data-client] .client-body").boundingBox())!;
    const [discs, narrow, send] = [await seen(page, "[data-disc]"), await field.boundingBox(), await lab.command("submit").boundingBox()];
    // A finger may miss the outline.
    await tap(page, { x: client.x + client.width / 2, y: client.y + 40 });
    await expect(field).toBeFocused();
    await page.keyboard.insertText("y=7");
    expect((await field.boundingBox())!.width).toBeGreaterThan(2 * narrow!.width);
    expect([await seen(page, "[data-disc]"), await lab.command("submit").boundingBox()]).toEqual([discs, send]);
    expect(await overlaps(page, ".submit :is(input, button, select)", "[data-disc], .caption p, .play")).toEqual([]);
    expect(await findings(lab)).toEqual([]);
    await tap(page, lab.command("submit"));
    await expect(page.locator("[data-client]")).toHaveAccessibleName(/y.*7/);
    await expect.poll(() => field.boundingBox()).toEqual(narrow);
    await page.locator("[data-client]").press("Enter");
    await expect(field).toBeFocused();
    await page.keyboard.press("Escape");
    await tap(page, lab.command("sheet-feed"));
    await expect(page.locator("[data-sheet] [data-feed]")).toBeVisible();
  });

  test("a chosen node is in sight until the command has gone to it", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.nodeCommand("B", "send-to");
    const choice = page.locator('[data-field="node"]');
    await expect(choice).toHaveValue("B");
    await expect(page.locator(".submit-choices")).toHaveCSS("opacity", "1");
    await tap(page, lab.command("submit"));
    await expect(choice).toHaveValue("leader");
    await lab.command("split-network").click();
    await page.setViewportSize({ width: 320, height: 568 });
    await expect(lab.command("mend-all"), "the narrowest bar has the cure").toBeInViewport({ ratio: 0.99 });
  });

  test("held sideways, the lab gives the board half of the width", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.pauseAfter(300);
    for (const width of [664, 844]) {
      await page.setViewportSize({ width, height: 390 });
      const room = async () => {
        const headings = await seen(page, ".board .heading");
        return Math.max(...headings.map((one) => one.right)) - Math.min(...headings.map((one) => one.left));
      };
      await expect.poll(async () => (await seen(page, ".board .row-disc"))[0]!.left).toBeLessThan(0.53 * width);
      await expect.poll(room).toBeGreaterThan(0.42 * width);
      expect(await overlaps(page, "[data-caption] p", "[data-node], [data-log]")).toEqual([]);
    }
  });

  test("the envelopes of an election cover no label, no crown and no other envelope", async ({ lab, page }) => {
    const ENVELOPE = '.message[data-message][data-cargo][aria-label*="vote"] path:not(.arrow)';
    await lab.open({ seed: "2a", speed: "1/50" });
    await lab.pause();
    await lab.stepUntil(ENVELOPE);
    // Playwright cannot emulate reduced motion in Firefox, so there the envelopes first glide out of their sender.
    await page.evaluate(() => advanceClock(1_000));
    let looks = 0;
    for (; (await lab.inRole("leader")).length === 0; await lab.playFor(2)) {
      if ((await seen(page, ENVELOPE)).length === 0) continue;
      expect(await overlaps(page, ENVELOPE, `${ENVELOPE}, .label text, [data-role="leader"] .crown`)).toEqual([]);
      looks++;
    }
    expect(looks).toBeGreaterThan(2);
  });

  test("the late vote of a card lies clear of the nodes, their crowns and their labels", async ({ page }) => {
    const ENVELOPE = "#stage .messages > .message:last-child[data-cargo] path:not(.arrow)";
    for (const step of ["result", "rule-on"]) {
      await page.goto(`./?lang=de#gallery/late-vote/${step}`);
      await expect(page.locator(`.course[data-stop="${step}"]`)).toHaveAttribute("data-progress", "done");
      await expect(page.locator(ENVELOPE)).toBeInViewport({ ratio: 1 });
      expect(await overlaps(page, ENVELOPE, '.node .disc, .label text, [data-role="leader"] .crown')).toEqual([]);
    }
  });

  test("no envelope covers the label of an outline", async ({ page }) => {
    await page.goto("./?lang=de#tour/members/both");
    await expect(page.locator('.course[data-stop="both"]')).toHaveAttribute("data-progress", "done");
    await expect(page.locator(".message.append[data-message]")).toHaveCount(3);
    expect(await overlaps(page, ".loop-label", ".node .disc, .message[data-message][data-cargo] path:not(.arrow)")).toEqual([]);
    await expect(page.locator(".messages ~ * .loop-label")).toHaveCount(2);
  });

  test("an error speaks of what was typed, and leaves the caption free", async ({ lab, page }) => {
    await lab.open({ seed: "2a", speed: "1" });
    await lab.leader();
    await lab.pause();
    await lab.submit("y=");
    const error = page.locator("[data-command-error]");
    for (const [width, height] of [[390, 664], [375, 553], [844, 390]] as const) {
      await page.setViewportSize({ width, height });
      expect(await overlaps(page, "[data-command-error]", ".caption p, .command-field, .submit button")).toEqual([]);
      if (width < height) await expect(error).toBeInViewport({ ratio: 0.99 });
    }
    await expect(error).toHaveText("Write one whole number after y=, for example y=5.");
  });
});
