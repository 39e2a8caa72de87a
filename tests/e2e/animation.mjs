// `cargo xtask preview`: films the page for the README. The page's clock is stepped frame by frame, so a slow
// machine makes the same film. ffmpeg joins the frames.
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "@playwright/test";

const { RAFTARIUM_URL: url, RAFTARIUM_ANIMATION: file, RAFTARIUM_BROWSER: executablePath } = process.env;
const FRAME_MS = 160;
/** The film runs faster than the page, so that it is short. */
const SPEED = 3;

const frames = await mkdtemp(join(tmpdir(), "raftarium-frames-"));
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-gpu", "--force-color-profile=srgb", "--disable-lcd-text"] });
const page = await browser.newPage({ viewport: { width: 1060, height: 640 }, colorScheme: "light", locale: "en", serviceWorkers: "block" });
await page.clock.install({ time: 0 });
await page.clock.pauseAt(1_000);
await page.goto(url);
while (!(await page.locator('[data-command="next-sentence"]').isVisible())) await page.clock.runFor(16);
await page.evaluate(() => document.fonts.ready);

let count = 0;
async function film(ms) {
  for (let played = 0; played < ms; played += FRAME_MS) {
    await page.clock.runFor(FRAME_MS * SPEED);
    await page.screenshot({ path: join(frames, `${count++}.png`) });
  }
}

async function filmUntil(locator) {
  for (let frame = 0; !(await locator.first().isVisible()); frame++) {
    if (frame > 400) throw new Error(`${locator} never appears`);
    await film(FRAME_MS);
  }
}

// The whole opening, as someone sees it who only watches.
await filmUntil(page.locator("[data-ending]"));
await film(2_000);
await browser.close();

// The line that strikes an entry has too few pixels to get a colour of its own, so the palette also sees a red box.
const red = "drawbox=w=60:h=60:color=0xb3261e:thickness=fill:replace=1";
const filter = `split[a][b];[a]${red},palettegen=max_colors=28:stats_mode=full[p];[b][p]paletteuse=dither=none:diff_mode=rectangle`;
const input = ["-framerate", String(1000 / FRAME_MS), "-i", join(frames, "%d.png")];
execFileSync("ffmpeg", ["-y", "-loglevel", "error", ...input, "-filter_complex", filter, file], { stdio: "inherit" });
await rm(frames, { recursive: true });
