// Sharing a run as embed code, a file or a test, and the stage as a picture or a clip.
import { download } from "./download.ts";
import { drop, expect, long, test, type Lab } from "./lab.ts";

/** Opens a run with a leader and pauses it. */
async function arrange(lab: Lab): Promise<void> {
  await lab.open({ seed: "2a", speed: "1" });
  await lab.leader();
  await lab.page.keyboard.press(" ");
  await expect(lab.page.locator(".app")).toHaveAttribute("data-playing", "false");
}

test("the copied embed code is one frame that opens this run at this event", { tag: "@chromium" }, async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await arrange(lab);
  // A link refers to an event, but the run can be paused between two events.
  await page.keyboard.press("ArrowLeft");
  const clock = await lab.clock();
  await lab.share("copy-embed");
  await expect(page.locator("[data-notice]")).toContainText("Embed code copied");
  const code = await page.evaluate(() => navigator.clipboard.readText());
  // Insert the code unchanged into another page.
  const other = await context.newPage();
  await other.setContent(code);
  await expect(other.locator("body > *")).toHaveCount(1);
  const frame = other.locator("body > iframe");
  await expect(frame).toHaveAttribute("src", /\/\?embed=1#run=[\w-]+&event=\d+&step$/);
  await expect(frame).toHaveAttribute("title", "Raftarium: a Raft cluster of 5 nodes");
  const inside = other.frameLocator("iframe");
  await expect(inside.locator("[data-node]")).toHaveCount(5);
  await expect(inside.locator(".app")).toHaveAttribute("data-playing", "false");
  await expect(inside.locator("[data-clock]").first()).toHaveText(clock ?? "");
});

test("the embed code is shown in a field when there is no clipboard", long, async ({ lab, page }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
  await arrange(lab);
  await lab.share("copy-embed");
  const field = page.locator('[data-field="link"]');
  await expect(field).toHaveValue(/^<iframe src="[^"]+\?embed=1#run=[\w-]+&amp;event=\d+(&amp;at=\d+)?"/);
  await expect(field).toHaveAccessibleName("Embed code");
});

test("a saved file opens at its saved event, or at the start if it has none", async ({ lab, page }) => {
  await arrange(lab);
  await lab.command("step-back").click();
  await lab.command("step-back").click();
  const clock = page.locator("[data-clock]").first();
  const there = await lab.clock();
  const saved = (await download(page, () => lab.share("save"))).bytes.toString();
  await page.keyboard.press("Home");
  await expect(clock).not.toHaveText(there);
  await drop(lab, [{ name: "run.json", content: saved }]);
  await expect(page.locator("[data-notice]")).toBeVisible();
  await expect(clock).toHaveText(there);
  // Files from older versions have no event.
  const old = JSON.parse(saved) as { event?: number };
  expect(old.event).toBeGreaterThan(0);
  delete old.event;
  await drop(lab, [{ name: "old.json", content: JSON.stringify(old) }]);
  await expect(clock).toHaveText("0.000 s");
  // The run has no event with this number.
  await drop(lab, [{ name: "wrong.json", content: JSON.stringify({ ...old, event: 1e9 }) }]);
  await expect(page.locator("[data-notice]")).toContainText("should open at event 1000000000");
});

test("a run can be saved as a Rust test that contains the whole run", long, async ({ lab, page }) => {
  await arrange(lab);
  const run = await download(page, () => lab.share("save"));
  const { fingerprint } = JSON.parse(run.bytes.toString()) as { fingerprint: string };
  const { name, bytes } = await download(page, () => lab.share("save-test"));
  const text = bytes.toString();
  expect(name).toBe("seed_2a.rs");
  expect(text).toMatch(/^\/\/! A run that violates no invariant\.\n/);
  expect(text).toContain("#[test]\nfn seed_2a() {");
  expect(text).toContain(`"fingerprint": "${fingerprint}"`);
  await expect(page.locator("[data-notice]")).toContainText("Saved as seed_2a.rs");
});

/** Plays a clip in the browser. Returns its size, its length, and how many pixels differ between the first and the last frame. */
async function played(lab: Lab, bytes: Buffer): Promise<{ width: number; height: number; seconds: number; differs: number }> {
  const other = await lab.page.context().newPage();
  await other.setContent("<video muted></video>");
  const shown = await other.evaluate(async (base64) => {
    const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
    const video = document.querySelector("video");
    if (!video) throw new Error("there is no video");
    const heard = (name: string) => new Promise((done) => video.addEventListener(name, done, { once: true }));
    const ready = heard("loadeddata");
    video.src = URL.createObjectURL(new Blob([bytes]));
    await ready;
    const { videoWidth: width, videoHeight: height } = video;
    const canvas = document.createElement("canvas");
    [canvas.width, canvas.height] = [width, height];
    const draws = canvas.getContext("2d", { willReadFrequently: true });
    const look = () => {
      draws?.drawImage(video, 0, 0);
      return draws?.getImageData(0, 0, width, height).data ?? new Uint8ClampedArray();
    };
    const first = look();
    const ended = heard("ended");
    await video.play();
    await ended;
    const last = look();
    let differs = 0;
    for (let at = 0; at < first.length; at += 4) if (Math.abs((first[at] ?? 0) - (last[at] ?? 0)) > 40) differs += 1;
    return { width, height, seconds: video.currentTime, differs };
  }, bytes.toString("base64"));
  await other.close();
  return shown;
}

test("a clip records the stage only while the simulation runs, and can be played", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  await page.addInitScript(() => {
    const tracks: MediaStreamTrack[] = [];
    (window as unknown as { tracks: MediaStreamTrack[] }).tracks = tracks;
    const capture = HTMLCanvasElement.prototype.captureStream;
    HTMLCanvasElement.prototype.captureStream = function (...rate) {
      const stream = capture.apply(this, rate);
      tracks.push(...stream.getTracks());
      return stream;
    };
  });
  await lab.open({ seed: "2a", speed: "1/50" });
  await page.keyboard.press(" ");
  await expect(page.locator(".app")).toHaveAttribute("data-playing", "false");
  await lab.share("save-clip");
  const filming = page.locator("[data-filming]");
  await expect(filming).toHaveAttribute("data-filming", "waits");
  await expect(filming).toContainText("waiting for you to press Play");
  await lab.command("play").click();
  await expect(filming).toHaveAttribute("data-filming", "runs");
  await expect(filming).toContainText("Recording 0:03");
  await page.screenshot({ path: "results/screens/clip.png" });
  const { name, bytes } = await download(page, () => lab.command("end-clip").click());
  await expect(filming).toHaveCount(0);
  const hasMp4 = await page.evaluate(() => MediaRecorder.isTypeSupported("video/mp4;codecs=avc1"));
  expect(name).toMatch(hasMp4 ? /^raftarium-2a-\d+ms\.mp4$/ : /^raftarium-2a-\d+ms\.webm$/);
  expect(bytes.includes(hasMp4 ? "avc1" : "V_VP"), "contains a track of that format").toBe(true);
  const film = await played(lab, bytes);
  expect(film.width).toBeGreaterThan(600);
  expect(film.height).toBeGreaterThan(400);
  // A busy machine draws only a few frames, and the first one late.
  expect(film.seconds).toBeGreaterThan(0.3);
  expect(film.differs, "pixels that differ between the first and the last frame").toBeGreaterThan(200);
  const live = await page.evaluate(() =>
    (window as unknown as { tracks: MediaStreamTrack[] }).tracks.map((track) => track.readyState),
  );
  expect(live, "the recording has stopped").toEqual(["ended"]);
});

test("a clip is empty if the simulation never ran", { tag: ["@chromium", ...long.tag] }, async ({ lab, page }) => {
  await arrange(lab);
  await lab.share("save-clip");
  await expect(page.locator("[data-filming]")).toHaveAttribute("data-filming", "waits");
  await lab.command("end-clip").click();
  await expect(page.locator("[data-notice]")).toContainText("Nothing was recorded");
  await expect(page.locator("[data-filming]")).toHaveCount(0);
});

test("the clip command is unavailable if the browser cannot record", long, async ({ lab, page }) => {
  await page.addInitScript(() => Reflect.deleteProperty(window, "MediaRecorder"));
  await arrange(lab);
  await expect(await lab.item("save-clip")).toHaveAttribute("aria-disabled", "true");
});
