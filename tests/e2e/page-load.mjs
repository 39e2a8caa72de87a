// `cargo xtask measure-page`: the cost of a first visit. It has no limits to pass, because the figures depend on the machine.
// With RAFTARIUM_BASELINE set to the directory of another build, both take turns.
import { execFile } from "node:child_process";
import { mkdtemp, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { chromium } from "@playwright/test";
import { serveBuilds } from "./serve.mjs";

const builds = await serveBuilds();
const executablePath = process.env.RAFTARIUM_BROWSER ?? "/usr/bin/chromium";
const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking"];
const VISITS = 3;
const SLOW = { latency: 150, downloadThroughput: 1.6e6 / 8 };
const FAST = { latency: 40, downloadThroughput: 10e6 / 8 };
const FULL = { latency: 0, downloadThroughput: -1 };
const SENTENCE = ".caption-says";
const CANDIDATE = '[data-node][data-role="candidate"]';
const STOPPED = '[data-node][data-state="stopped"]';

/** Returns the milliseconds until the frame that has `selector`: from the navigation, or for STOPPED from a tap on a node. */
async function visit(address, network, selector) {
  const browser = await chromium.launch({ executablePath, args });
  const page = await browser.newPage({ viewport: { width: 390, height: 844 }, hasTouch: true, serviceWorkers: "block" });
  const session = await page.context().newCDPSession(page);
  await session.send("Network.emulateNetworkConditions", { offline: false, uploadThroughput: -1, ...network });
  await page.addInitScript((selector) => {
    let start = 0;
    addEventListener("pointerdown", (event) => (start = event.timeStamp), true);
    window.shown = new Promise((resolve) => {
      const look = () => (document.querySelector(selector) ? resolve(performance.now() - start) : requestAnimationFrame(look));
      requestAnimationFrame(look);
    });
  }, selector);
  await page.goto(address, { waitUntil: "commit" });
  if (selector === STOPPED) {
    await page.locator(CANDIDATE).waitFor();
    await page.locator('[data-node="C"]').tap();
  }
  const milliseconds = await page.evaluate(() => window.shown);
  await browser.close();
  return milliseconds;
}

for (const [what, hash, network, selector] of [
  ["first sentence, 1.6 Mbit/s", "", SLOW, SENTENCE],
  ["first candidate, 1.6 Mbit/s", "", SLOW, CANDIDATE],
  ["first candidate, no throttling", "", FULL, CANDIDATE],
  ["running cluster, 1.6 Mbit/s", "", SLOW, "[data-node]"],
  ["tour, 1.6 Mbit/s", "#tour", SLOW, ".course-caption"],
  ["tour, 10 Mbit/s", "#tour", FAST, ".course-caption"],
  ["first tap, 1.6 Mbit/s", "", SLOW, STOPPED],
]) {
  const times = {};
  for (let turn = 0; turn < VISITS; turn += 1)
    for (const [build, address] of Object.entries(builds)) (times[build] ??= []).push(await visit(address + hash, network, selector));
  const median = (values) => values.toSorted((a, b) => a - b)[(VISITS - 1) / 2].toFixed(0);
  console.log(`${what}: ${Object.entries(times).map(([build, values]) => `${build} ${median(values)} ms`).join(", ")}`);
}

for (const form of ["desktop", "mobile"]) {
  const report = join(await mkdtemp(join(tmpdir(), "lighthouse-")), "report.json");
  await promisify(execFile)(
    "npx",
    ["--yes", "lighthouse@12.8.2", builds.page, ...(form === "desktop" ? ["--preset=desktop"] : []), "--quiet", "--output=json", `--output-path=${report}`, `--chrome-flags=--headless=new ${args.join(" ")}`],
    { env: { ...process.env, CHROME_PATH: executablePath }, maxBuffer: 1 << 26 },
  );
  const { categories, audits } = JSON.parse(await readFile(report, "utf8"));
  const scores = Object.entries(categories).map(([name, { score }]) => `${name} ${Math.round(score * 100)}`);
  const timed = ["first-contentful-paint", "largest-contentful-paint", "total-blocking-time", "cumulative-layout-shift"].map(
    (name) => `${name} ${audits[name].displayValue}`,
  );
  console.log(`Lighthouse, ${form}: ${[...scores, ...timed].join(", ")}`);
}
