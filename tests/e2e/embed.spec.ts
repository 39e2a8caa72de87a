// The page embedded in a frame: what it shows, what it stores, and which messages it accepts.
import { readFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { download } from "./download.ts";
import { expect, findings, Lab, long, longAlone, longVariant, test } from "./lab.ts";
import { LESSON, linkTo } from "./own-lesson.ts";
import { letFramesPass, settle } from "./waits.ts";

// The host page and the frame must have different origins, so the host page uses `localhost` instead of 127.0.0.1.
let server: Server;
let around = "";
let served = "";
/** The end of the host page, which may be sent later. */
let rest: string | Promise<string> = "";

test.beforeAll(async () => {
  server = createServer(async (_, response) => {
    response.setHeader("content-type", "text/html").write(served);
    response.end(await rest);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  around = `http://localhost:${(server.address() as AddressInfo).port}`;
});

test.afterAll(() => void server.close());

const frame = (query: string) => new URL(`./?embed=1&${query}`, process.env.RAFTARIUM_URL).href;

/**
 * The host page for a test that clicks in the frame. In Firefox, Playwright's clicks do not reach a frame of another site, which has its
 * own process. So there only the port makes the origins different.
 */
const clickableHost = (browserName: string) => (browserName === "firefox" ? around.replace("localhost", "127.0.0.1") : around);

const app = (lab: Lab) => lab.page.locator(".app");

/** Opens the embedded view directly in a tab. */
async function alone(lab: Lab, query: string): Promise<void> {
  await lab.page.goto(`./?embed=1&${query}`);
  await expect(lab.nodes().first()).toBeVisible();
}

test("frame shows only stage, caption, timeline and controls, or just the stage with controls=0", long, async ({ lab, page }) => {
  await alone(lab, "seed=7");
  await expect(app(lab)).toHaveAttribute("data-embed", "controls");
  for (const shown of ["[data-caption]", "[data-timeline]", '[data-command="way-out"]']) await expect(page.locator(shown)).toBeVisible();
  const buttons = await page.locator("button:visible, a:visible, input, select").evaluateAll((all) => all.map((each) => each.getAttribute("data-command")));
  expect(buttons).toEqual(["step-back", "play", "step", "way-out"]);
  await alone(lab, "controls=0");
  await expect(app(lab)).toHaveAttribute("data-embed", "stage");
  await expect(page.locator("button:visible, a:visible, [data-caption], [data-timeline]")).toHaveCount(0);
});

test("frame stays paused until the user presses play, and a click on its stage points to the full page", long, async ({ lab, page }) => {
  await alone(lab, "seed=7&speed=1");
  await lab.expectPaused();
  const box = await lab.link("A-B").boundingBox();
  await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2);
  await expect(page.locator(".notice")).toContainText("Open in Raftarium");
  await page.locator(".notice button").click();
  await expect(page.locator(".notice")).toHaveCount(0);
  await lab.command("play").click();
  await lab.leader();
  await expect(lab.link("A-B")).toHaveAttribute("data-cut", "none");
  await lab.command("play").click();
  await lab.expectPaused();
});

test("theme and language in the URL override stored settings, and the frame stores nothing", async ({ lab, page }) => {
  await page.addInitScript(() => {
    if (!location.protocol.startsWith("http")) return;
    localStorage.setItem("raftarium.theme", "light");
    localStorage.setItem("raftarium.view", "table");
    const remembered = JSON.stringify(localStorage);
    Object.assign(window, { unchanged: () => JSON.stringify(localStorage) === remembered && sessionStorage.length === 0 });
  });
  await alone(lab, "seed=7&speed=1&theme=dark&lang=de&autoplay=1");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect(page.locator('[data-command="way-out"]')).toHaveText("In Raftarium öffnen");
  await lab.leader();
  await page.keyboard.press("-");
  await page.keyboard.press(" ");
  await page.evaluate(() => dispatchEvent(new Event("pagehide")));
  await page.waitForFunction(() => (window as unknown as { unchanged(): boolean }).unchanged(), null, { polling: 20 });
});

test("frame reports invalid options in its URL", long, async ({ lab, page }) => {
  await alone(lab, "controls=maybe&host=example.org");
  await expect(page.locator("[data-notice]")).toContainText("must be 0 or 1, not “maybe”. The host in the address");
});

test("link out of the frame opens the same run at the same event", long, async ({ lab, page, context }) => {
  await alone(lab, "seed=2a&speed=1&autoplay=1");
  await lab.leader();
  await page.keyboard.press("ArrowLeft");
  const held = await lab.clock();
  const opened = context.waitForEvent("page");
  await lab.command("way-out").click();
  const other = await opened;
  // Firefox reports a new page before it has navigated.
  await expect(other).toHaveURL(/#run=[\w-]+&event=\d+&step$/);
  await expect(other.locator("[data-seed]")).toHaveText("2a");
  await expect(other.locator("[data-clock]").first()).toHaveText(held ?? "");
  await expect(other.locator('[data-command="menu"]')).toBeVisible();
});

// In Firefox, Playwright sends keys to the host page even when the frame has focus.
test("focused frame handles keys without scrolling the host page", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  served = `<!doctype html><body><p>Above.</p><iframe src="${frame("seed=7&speed=1")}" width="640" height="400"></iframe><br>${"Below.<br>".repeat(400)}`;
  await page.goto(around);
  const inner = page.frameLocator("iframe");
  await expect(inner.locator("[data-node]").first()).toBeVisible();
  // Until the frame has focus, keys go to the host page.
  await page.keyboard.press("End");
  await expect(inner.locator(".app")).toHaveAttribute("data-playing", "false");
  // On a busy machine, a key that is pressed before the page has finished scrolling has no effect.
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollHeight - innerHeight - scrollY)).toBeLessThan(2);
  await page.evaluate(() => scrollTo({ top: 0, behavior: "instant" }));
  await expect.poll(() => page.evaluate(() => scrollY)).toBe(0);
  await inner.locator("main").click();
  await page.keyboard.press(" ");
  await expect(inner.locator(".app")).toHaveAttribute("data-playing", "true");
  await expect(inner.locator('[data-node][data-role="leader"]')).toBeVisible();
  for (const key of [" ", "PageDown", "ArrowDown", "End", "PageUp", "ArrowRight"]) await page.keyboard.press(key);
  await expect(inner.locator(".app")).toHaveAttribute("data-playing", "false");
  expect(await page.evaluate(() => scrollY)).toBe(0);
});

test("page keeps its keys from the browser while it is busy", long, async ({ lab, page }) => {
  await alone(lab, "seed=7&speed=1&autoplay=1");
  await page.evaluate(() => {
    // After 16 ms of work, yew lets its messages wait for a timer. Here that happens after every message.
    const [now, later] = [Date.now, setTimeout];
    let ahead = 0;
    Date.now = () => now() + (ahead += 20);
    Object.assign(window, { setTimeout: (run: () => void, millis = 0) => later(run, Math.max(millis, 300)), missed: [] });
    addEventListener("keydown", (event) => event.defaultPrevented || (window as unknown as { missed: string[] }).missed.push(event.key));
  });
  for (const key of ["PageDown", "ArrowDown", "End", " ", "PageUp"]) await page.keyboard.press(key);
  expect(await page.evaluate(() => (window as unknown as { missed: string[] }).missed)).toEqual([]);
});

for (const size of [{ width: 640, height: 400 }, { width: 320, height: 240 }]) {
  for (const controls of [1, 0]) {
    test(`nothing overlaps in a frame of ${size.width} x ${size.height}, controls=${controls}`, longVariant(size.width === 320 && controls === 1), async ({ lab, page }) => {
      await page.setViewportSize(size);
      await alone(lab, `seed=7&speed=1&autoplay=1&controls=${controls}`);
      await lab.leader();
      await page.keyboard.press(" ");
      await expect(app(lab)).toHaveAttribute("data-playing", "false");
      const overlapping = await page.evaluate(() => {
        const visible = [...document.querySelectorAll("[data-disc], .client-body, .label text, .board text, .caption p, .embed-bar > *")].filter(
          (element) => element.textContent !== "" || element instanceof SVGGeometryElement || element.matches(".embed-bar > *"),
        );
        // Line height differs between browsers, so measure only the letters, which are centered in the line.
        const textBox = (element: Element) => {
          const { x, y, width, height } = element.getBoundingClientRect();
          const air = element instanceof SVGTextElement ? Math.max(0, height - Number.parseFloat(getComputedStyle(element).fontSize)) : 0;
          return new DOMRect(x, y + air / 2, width, height - air);
        };
        const boxes = visible
          .map((element) => ({ name: `${element.getAttribute("class")} ${element.textContent}`.slice(0, 40), box: textBox(element) }))
          .filter(({ box }) => box.width > 1 && box.height > 1);
        const faults = boxes
          .filter(({ box }) => box.left < 0 || box.top < 0 || box.right > innerWidth || box.bottom > innerHeight)
          .map(({ name }) => `${name} leaves the frame`);
        boxes.forEach((one, at) => {
          for (const other of boxes.slice(at + 1)) {
            const wide = Math.min(one.box.right, other.box.right) - Math.max(one.box.left, other.box.left);
            const high = Math.min(one.box.bottom, other.box.bottom) - Math.max(one.box.top, other.box.top);
            if (wide > 1 && high > 1) faults.push(`${one.name} overlaps ${other.name}`);
          }
        });
        return faults;
      });
      await page.screenshot({ path: `results/screens/embed-${size.width}-${controls}.png` });
      expect(overlapping).toEqual([]);
    });
  }
}

for (const theme of ["light", "dark"] as const) {
  test(`axe finds no accessibility problems in a frame: ${theme}`, longVariant(theme === "dark"), async ({ lab, page }) => {
    for (const controls of [1, 0]) {
      await page.setViewportSize({ width: 640, height: 400 });
      await alone(lab, `seed=7&speed=1&autoplay=1&theme=${theme}&controls=${controls}`);
      await lab.leader();
      await page.keyboard.press(" ");
      expect(await findings(lab)).toEqual([]);
    }
  });
}

/** A message that the host page received. */
type FrameMessage = Record<string, unknown> & { raftarium: string };

/** A host page that records the messages from its frame, and their origin. */
const listening = (query: string) => `<!doctype html><meta charset="utf-8"><body><iframe width="640" height="400"></iframe><script>
  window.messages = [];
  addEventListener("message", ({ source, origin, data }) => {
    if (source === document.querySelector("iframe").contentWindow) window.messages.push({ origin, at: performance.now(), ...data });
  });
  document.querySelector("iframe").src = ${JSON.stringify(frame(query))};
  window.say = (message) => document.querySelector("iframe").contentWindow.postMessage(message, "*");
</script>`;

const received = (lab: Lab, kind: string) =>
  lab.page.evaluate((kind) => (window as unknown as { messages: FrameMessage[] }).messages.filter((each) => each.raftarium === kind), kind);
const say = (lab: Lab, message: unknown) =>
  lab.page.evaluate((message) => (window as unknown as { say(message: unknown): void }).say(message), message);
const latest = async (lab: Lab) => (await received(lab, "state")).at(-1) ?? ({} as FrameMessage);

test("host page can play, pause, seek and set the speed, and receives the state of the run", async ({ lab, page }) => {
  served = listening(`seed=7&speed=1&host=${around}`);
  await page.goto(around);
  await expect.poll(() => received(lab, "ready")).toHaveLength(1);
  await expect.poll(() => latest(lab)).toMatchObject({
    origin: new URL(frame("")).origin,
    playing: false,
    millis: 0,
    speed: "1×",
    leader: null,
    commit_index: 0,
    broken_law: null,
  });
  await say(lab, { raftarium: "play" });
  await expect.poll(async () => (await latest(lab)).commit_index, { timeout: 20_000 }).toBeGreaterThan(0);
  await say(lab, { raftarium: "pause" });
  await expect.poll(() => latest(lab)).toMatchObject({ playing: false, term: expect.any(Number), leader: expect.stringMatching(/^[A-E]$/) });
  const end = await latest(lab);
  await expect(page.frameLocator("iframe").locator(`[data-node="${end.leader}"]`)).toHaveAttribute("data-role", "leader");

  await say(lab, { raftarium: "seek", millis: 12.5 });
  await expect.poll(() => latest(lab)).toMatchObject({ millis: 12.5, end_millis: end.end_millis, leader: null });
  await say(lab, { raftarium: "seek", event: end.event });
  await expect.poll(() => latest(lab)).toMatchObject({ event: end.event, leader: end.leader });
  await expect(page.frameLocator("iframe").locator(`[data-node="${end.leader}"]`)).toHaveAttribute("data-role", "leader");
  await say(lab, { raftarium: "speed", speed: "1/20" });
  await expect.poll(() => latest(lab)).toMatchObject({ speed: "1/20", playing: false });
  await say(lab, { raftarium: "speed", speed: 0.5 });
  await expect.poll(() => latest(lab)).toMatchObject({ speed: "1/2" });

  // A paused frame sends its state only on request.
  const before = (await received(lab, "state")).length;
  await letFramesPass(page.frameLocator("iframe"), 24);
  expect(await received(lab, "state")).toHaveLength(before);
  await say(lab, { raftarium: "state" });
  await expect.poll(() => received(lab, "state")).toHaveLength(before + 1);
  expect(await received(lab, "error")).toEqual([]);
});

test("frame sends its state at most about ten times a second, however often the run changes", longAlone, async ({ lab, page }) => {
  served = listening(`seed=7&speed=1&autoplay=1&host=${around}`);
  await page.goto(around);
  await expect.poll(() => received(lab, "ready")).toHaveLength(1);
  await page.evaluate(async () => {
    for (let millis = 0; millis < 100; millis++) {
      (window as unknown as { say(message: unknown): void }).say({ raftarium: "seek", millis });
      await new Promise((done) => setTimeout(done, 10));
    }
  });
  const states = await received(lab, "state");
  const seconds = ((states.at(-1)?.at as number) - (states[0]?.at as number)) / 1_000;
  expect(states.length).toBeGreaterThan(3);
  expect(states.length / seconds).toBeLessThan(12);
});

test("frame keeps writing if its address says so, until the host page ends that", long, async ({ lab, page }) => {
  served = listening(`writing=1&autoplay=1&speed=1&host=${around}`);
  await page.goto(around);
  await expect.poll(() => received(lab, "state")).not.toHaveLength(0);
  await expect.poll(async () => (await latest(lab)).commit_index, { timeout: 20_000 }).toBeGreaterThan(3);
  for (const on of [false, true]) {
    await say(lab, { raftarium: "writing", on });
    await expect.poll(() => latest(lab)).toMatchObject({ writing: on });
  }
});

test("frame answers an invalid message with an error and does not change", long, async ({ lab, page }) => {
  served = listening(`seed=7&speed=1&lang=en&host=${around}`);
  await page.goto(around);
  await expect.poll(() => received(lab, "ready")).toHaveLength(1);
  await expect.poll(() => received(lab, "state")).not.toHaveLength(0);
  const before = (await received(lab, "state")).length;
  const wrong: [unknown, string][] = [
    [null, "no-message"],
    ["play", "no-message"],
    [7, "no-message"],
    [[], "no-message"],
    [{ raftarium: 1 }, "no-message"],
    [{ type: "play" }, "no-message"],
    [{ raftarium: "explode" }, "unknown-message"],
    [{ raftarium: "x".repeat(1_000_000) }, "unknown-message"],
    [{ raftarium: "seek" }, "bad-place"],
    [{ raftarium: "seek", millis: -1 }, "bad-place"],
    [{ raftarium: "seek", millis: Number.NaN }, "bad-place"],
    [{ raftarium: "seek", millis: "1" }, "bad-place"],
    [{ raftarium: "seek", millis: 1, event: 1 }, "bad-place"],
    [{ raftarium: "seek", event: 1.5 }, "bad-place"],
    [{ raftarium: "seek", event: { valueOf: 1 } }, "bad-place"],
    [{ raftarium: "seek", event: 9007199254740991 }, "no-such-event"],
    [{ raftarium: "speed" }, "bad-speed"],
    [{ raftarium: "speed", speed: "fast" }, "bad-speed"],
    [{ raftarium: "speed", speed: 1e308 }, "bad-speed"],
  ];
  for (const [message] of wrong) await say(lab, message);
  // The frame does not reply to errors.
  await say(lab, { raftarium: "error", code: "no-message" });
  await expect.poll(async () => (await received(lab, "error")).map(({ code }) => code)).toEqual(wrong.map(([, code]) => code));
  expect((await received(lab, "error"))[6]?.says).toBe("Unknown message “explode”. Use play, pause, seek, speed, writing or state.");
  expect((await received(lab, "error"))[7]?.says).not.toContain("x".repeat(100));
  expect(await received(lab, "state")).toHaveLength(before);
  await say(lab, { raftarium: "play" });
  await expect.poll(async () => (await latest(lab)).playing).toBe(true);
});

test("frame exchanges messages only with its parent window, and only if its origin is allowed", async ({ lab, page }) => {
  for (const query of ["seed=7&speed=1", "seed=7&speed=1&host=https://example.org", `seed=7&speed=1&host=${around.replace("localhost", "127.0.0.1")}`]) {
    served = listening(query);
    await page.goto(around);
    const inner = page.frameLocator("iframe");
    await expect(inner.locator("[data-node]").first()).toBeVisible();
    for (const message of [{ raftarium: "play" }, { raftarium: "state" }, "nonsense"]) await say(lab, message);
    await letFramesPass(inner, 18);
    await expect(inner.locator(".app")).toHaveAttribute("data-playing", "false");
    expect(await page.evaluate(() => (window as unknown as { messages: FrameMessage[] }).messages)).toEqual([]);
  }
  // A second frame in the host page is not the parent window, so its messages are ignored.
  served = listening(`seed=7&speed=1&host=${around}`);
  await page.goto(around);
  await expect.poll(() => received(lab, "ready")).toHaveLength(1);
  await page.evaluate(() => {
    const other = document.createElement("iframe");
    other.srcdoc = `<script>parent.frames[0].postMessage({ raftarium: "play" }, "*")</${"script"}>`;
    document.body.append(other);
    return new Promise((done) => other.addEventListener("load", done));
  });
  await letFramesPass(page.frameLocator("iframe >> nth=0"), 18);
  await expect(page.frameLocator("iframe >> nth=0").locator(".app")).toHaveAttribute("data-playing", "false");
});

test("embedded view ignores messages when it is opened directly in a tab", async ({ lab, page }) => {
  const own = new URL(frame("")).origin;
  await alone(lab, `seed=7&speed=1&host=${own}`);
  await page.evaluate(() => postMessage({ raftarium: "play" }, "*"));
  await letFramesPass(page, 12);
  await expect(app(lab)).toHaveAttribute("data-playing", "false");
});

/** The embedding guide, with the URLs in its examples replaced by those of this test. */
const guide = async () => {
  const text = await readFile(new URL("../../docs/embed.md", import.meta.url), "utf8");
  const here = new URL("./", process.env.RAFTARIUM_URL);
  const examples = text.replaceAll("https://example.net/raftarium/", here.href).replaceAll("https://example.net", here.origin);
  return examples.replaceAll("https://example.org", around).replaceAll("#run=...&event=120", "");
};

for (const late of [false, true])
  test(`example from the embedding guide plays${late ? ", even if the article ends long after the frame is ready" : ""}`, long, async ({ page }) => {
    const [first, last] = (/```html\n(<iframe id="run"[\s\S]*?)```/.exec(await guide())?.[1] ?? "").split("</iframe>");
    let finish = () => {};
    served = `<!doctype html><meta charset="utf-8"><body>${first}</iframe>`;
    rest = late ? new Promise((resolve) => (finish = () => resolve(last))) : last;
    await page.goto(around, { waitUntil: "commit" });
    const inner = page.frameLocator("iframe");
    await expect(inner.locator("[data-node]").first()).toBeVisible();
    if (late) await letFramesPass(inner, 60);
    finish();
    await expect(inner.locator(".app")).toHaveAttribute("data-playing", "true");
    rest = "";
  });

test("run can be saved in the tab opened from a frame with the guide's sandbox attribute", long, async ({ page, context, browserName }) => {
  const sandbox = /sandbox="[^"]*"/.exec(await guide())?.[0] ?? "sandbox";
  served = `<!doctype html><iframe src="${frame("seed=2a")}" ${sandbox} width="640" height="400"></iframe>`;
  await page.goto(clickableHost(browserName));
  const opened = context.waitForEvent("page");
  await page.frameLocator("iframe").locator('[data-command="way-out"]').click();
  const other = new Lab(await opened);
  await expect(other.nodes().first()).toBeVisible();
  expect((await download(other.page, () => other.share("save"))).name).toContain("2a");
});

test("link out of a sandboxed frame that plays opens its run, however busy the page is", async ({ page, context, browserName }) => {
  const sandbox = /sandbox="[^"]*"/.exec(await guide())?.[0] ?? "sandbox";
  served = `<!doctype html><iframe src="${frame("seed=2a&speed=1&autoplay=1")}" ${sandbox} width="640" height="400"></iframe>`;
  const link = page.frameLocator("iframe").locator('[data-command="way-out"]');
  for (const open of [() => link.click(), () => link.press("Enter")]) {
    await page.goto(clickableHost(browserName));
    await expect(page.frameLocator("iframe").locator('[data-role="leader"]').first()).toBeVisible();
    // On a busy page, yew delivers its messages in a later task. This one is too busy to deliver any.
    await link.evaluate(async () => {
      let now = Date.now();
      Object.assign(Date, { now: () => (now += 20) });
      const later = setTimeout.bind(window);
      Object.assign(window, { setTimeout: () => 0 });
      dispatchEvent(new Event("resize"));
      await new Promise((done) => later(done));
    });
    const [other] = await Promise.all([context.waitForEvent("page"), open()]);
    await expect(other).toHaveURL(/#run=/);
    await expect(other.locator("[data-seed]")).toHaveText("2a");
    await other.close();
  }
});

test("lesson in a frame has its sentences, question, exercises and Back, and leaves the host's history alone", async ({ page, browserName }) => {
  served = `<!doctype html><iframe src="${frame(`#${linkTo(LESSON)}`)}" width="620" height="480"></iframe>`;
  await page.goto(clickableHost(browserName));
  const inner = page.frameLocator("iframe");
  const button = (name: string) => inner.locator(`[data-command="${name}"]`);
  const panel = inner.locator(".course");
  await expect(inner.locator("[data-caption]")).toContainText("Three nodes <b>wait</b> for a leader");
  const entries = await page.evaluate(() => history.length);
  // The glossary is a dialog, which would stop the frame.
  await inner.locator("dfn").click();
  await inner.getByRole("button", { name: "Yes" }).click();
  await expect(inner.locator(".course-judged")).toHaveText("Your answer was wrong.");
  await expect(inner.getByRole("button", { name: "Yes" })).toHaveAttribute("aria-pressed", "true");
  await button("course-back").click();
  await inner.getByRole("button", { name: "No", exact: true }).click();
  await expect(inner.locator(".course-judged")).toHaveText("You were right.");

  await button("course-continue").press("Enter");
  await expect(panel).toHaveAttribute("data-progress", "tries");
  await inner.locator('[data-node][data-role="follower"] [data-disc]').first().click();
  await expect(panel).toHaveAttribute("data-progress", "done");
  await button("course-continue").click();
  await inner.locator('[data-field="command"]').pressSequentially("set x 7\n");
  await expect(panel).toHaveAttribute("data-stop", "writes");
  await expect(panel).toHaveAttribute("data-progress", "done");
  await expect(button("course-continue")).toBeHidden();
  expect(await page.evaluate(() => history.length)).toBe(entries);
});

test("frame opens a step of the tour, stays in its chapter, and links to the current step", long, async ({ lab, page, context }) => {
  await alone(lab, "#tour/leader/votes");
  const panel = page.locator(".course");
  await expect(panel).toHaveAttribute("data-stop", "votes");
  const buttons = await page.locator("[data-command]:visible").evaluateAll((all) => all.map((each) => each.getAttribute("data-command")));
  expect(buttons).toEqual(["course-back", "course-continue", "way-out"]);
  await expect(async () => {
    const show = lab.command("course-show");
    await ((await show.isVisible()) ? show.click() : page.keyboard.press("ArrowRight"));
    await settle(page);
    expect(await app(lab).getAttribute("data-ended")).toBe("true");
  }).toPass({ intervals: [0] });
  await page.keyboard.press("ArrowRight");
  await expect(panel).toHaveAttribute("data-tour", "leader");
  const opened = context.waitForEvent("page");
  await lab.command("way-out").click();
  await expect(await opened).toHaveURL(new URL(`./#tour/leader/${await panel.getAttribute("data-stop")}`, page.url()).href);
});

test("frame lists the errors of a lesson", long, async ({ lab, page }) => {
  await alone(lab, `#${linkTo(LESSON.replace("nodes: 3", "nodes: 30"))}`);
  await expect(page.locator('[data-dialog="faults"]')).toContainText("line 4: ");
});

test("embed code that is copied in a chapter names its step", long, async ({ lab, page }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  await page.goto("./#tour/leader/votes");
  await expect(page.locator(".course")).toHaveAttribute("data-stop", "votes");
  await lab.share("copy-embed");
  await expect(page.locator('[data-field="link"]')).toHaveValue(/\?embed=1#tour\/leader\/votes"/);
});

test("frame shows given logs without the editor, and names the fault of a bad table", long, async ({ lab, page }) => {
  await alone(lab, "#logs/1,1,4/1,1,stopped/-");
  await expect(lab.nodes()).toHaveCount(3);
  await expect(page.locator("[data-log] [data-index]")).toHaveCount(5);
  await expect(app(lab)).toHaveAttribute("data-playing", "false");
  await expect(page.locator("textarea")).toHaveCount(0);
  await alone(lab, "autoplay=1&speed=1#logs/1,1,4/1,1,stopped/-");
  await expect(lab.node("A")).toHaveAttribute("data-role", "leader");
  await alone(lab, "#logs/1/2,1");
  await expect(page.locator("[data-notice]")).toContainText("Line 2: the term falls");
});
