// Called by `cargo xtask dist`, to split the program into the parts that load one after the other (tools/splitter).
//
// If RAFTARIUM_MARKED names a program that marks the functions it calls, the page runs that program, and this script writes the number of
// the part of each function to the file RAFTARIUM_PARTS. Otherwise it checks the split page: every text must be there before the later
// parts have loaded.
import { readFile, writeFile } from "node:fs/promises";
import { chromium } from "@playwright/test";

const url = process.env.RAFTARIUM_URL;
const executablePath = process.env.RAFTARIUM_BROWSER ?? "/usr/bin/chromium";
const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking"];
const marked = process.env.RAFTARIUM_MARKED;
const program = marked && (await readFile(marked));
const LATER = /\/(watch|rest)-[0-9a-f]+\.wasm$/;
const REST_FILE = /\/rest-[0-9a-f]+\.wasm$/;

// The parts of the program: what shows the cluster, what a visitor needs who watches or uses the cluster's own menus, and the rest.
const [FIRST, WATCH, REST] = [0, 1, 2];

// boot.js requests its program with a digest, which the marked program does not match. So that one has its own address and no digest.
function marking() {
  const [fetch, instantiate] = [globalThis.fetch, WebAssembly.instantiate];
  globalThis.fetch = (address, options) => (/raftarium-web-\w+_bg\.wasm$/.test(address) ? fetch("./marked.wasm") : fetch(address, options));
  for (const way of ["instantiate", "instantiateStreaming"]) {
    const usual = WebAssembly[way];
    WebAssembly[way] = async (...words) => {
      const made = await usual(...words);
      globalThis.marks = (made.instance ?? made).exports.marks;
      return made;
    };
  }
}

// Times on the page's clock, in milliseconds. A real time would be wrong: on a slow machine, less or more happens in it, and the program
// would be split differently. The first part must suffice until `SHOWN`, which is before the first election at `CAMPAIGN`. At `ELECTED`,
// there is a leader, and visits speed up. At the end, entries are committed and all invitations are shown.
const [SHOWN, CAMPAIGN, ELECTED, WATCHED] = [150, 163, 300, 1400];

const browser = await chromium.launch({ executablePath, args });
const parts = [];

/** Waits until the page's clock shows this time. Then it puts the functions that this visit has called into a part, unless they are in an
 * earlier one. If the page is split, it fails if a text is missing: a part reads a text of a later one as zero bytes. Returns false, and
 * changes nothing, if the clock jumped beyond `latest`, because the machine was busy. */
async function watch(page, until, part, latest = Infinity) {
  // All in one call, so that the page does not run on before the functions are read.
  const [clock, called, content] = await page.evaluate(async (until) => {
    // German has a decimal comma.
    const clock = () => Number.parseFloat(document.querySelector("[data-clock]")?.textContent.replace(",", ".")) * 1000;
    while (!(clock() >= until)) await new Promise(requestAnimationFrame);
    return [clock(), Array.from(new Uint8Array(globalThis.marks?.buffer ?? 0)), document.documentElement.outerHTML];
  }, until);
  if (clock > latest) return false;
  for (const [index, mark] of called.entries()) parts[index] = Math.min(parts[index] ?? REST, mark ? part : REST);
  if (content.includes("\0")) throw new Error("a part of the program reads a text of a later part: see tools/splitter/src/data.rs");
  return true;
}

/** Uses what visitors use first: moves the pointer over things, and clicks a node and the button for play and pause. */
async function use(page) {
  for (const selector of ["[data-link]", '[data-command="menu"]', "[data-node]", '[data-command="play"]']) {
    const box = await page.locator(selector).first().boundingBox();
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2, { steps: 5 });
    await page.waitForTimeout(100);
  }
  for (const selector of ["[data-node]", '[data-command="play"]', '[data-command="play"]']) {
    await page.locator(selector).first().dispatchEvent("click");
    await page.waitForTimeout(200);
  }
}

/** Visits the page once. Returning visitors get the first two parts before the cluster is shown (boot.js). */
async function visit({ width, height, locale, returns }) {
  const context = await browser.newContext({ viewport: { width, height }, locale, serviceWorkers: "block" });
  const page = await context.newPage();
  const crashed = [];
  page.on("pageerror", (error) => crashed.push(error));
  if (returns) await context.addInitScript(() => localStorage.setItem("raftarium.newcomer", "no"));
  if (marked) {
    await context.route("**/marked.wasm", (route) => route.fulfill({ body: program, contentType: "application/wasm" }));
    await context.addInitScript(marking);
  } else {
    // Only callers that cannot wait get the later parts.
    await context.route(returns ? REST_FILE : LATER, (route) => (route.request().resourceType() === "fetch" ? undefined : route.continue()));
  }
  await page.goto(url, { waitUntil: "commit" });
  // The stage can change its size at once, when the fonts or a phone's toolbars move the rows around it.
  await page.locator("[data-node]").first().waitFor({ timeout: 120_000 });
  await page.setViewportSize({ width, height: height - 2 });
  if (!(await watch(page, SHOWN, returns ? WATCH : FIRST, CAMPAIGN))) {
    await context.close();
    return false;
  }
  await watch(page, ELECTED, WATCH);
  await page.keyboard.press("+");
  await page.keyboard.press("+");
  // Visitors turn their phones, and leave.
  await page.evaluate(() => ["resize", "visibilitychange", "pagehide"].forEach((kind) => document.dispatchEvent(new Event(kind, { bubbles: true }))));
  await watch(page, WATCHED, WATCH);
  // Most returning visitors have stored the whole program (offline.js).
  if (!returns) await use(page);
  await watch(page, WATCHED, WATCH);
  if (crashed.length > 0) throw crashed[0];
  await context.close();
  return true;
}

/** Repeats a visit if the machine was too busy. */
async function visitInTime(options) {
  for (let tries = 0; tries < 20; tries += 1) if (await visit(options)) return;
  throw new Error("this machine is too busy to see what the first picture needs: try again");
}

const [wide, narrow] = [{ width: 1280, height: 720 }, { width: 390, height: 844 }];
for (const returns of [false, true])
  await Promise.all([visitInTime({ ...wide, locale: "en", returns }), visitInTime({ ...narrow, locale: "de", returns })]);
await browser.close();
if (marked) {
  console.log(`functions in each part: ${[FIRST, WATCH, REST].map((part) => parts.filter((own) => own === part).length).join(", ")}`);
  await writeFile(process.env.RAFTARIUM_PARTS, Uint8Array.from(parts));
}
