// `cargo xtask measure-page`: the cost of a first visit. It has no limits to pass, because the figures depend on the machine.
import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { brotliCompressSync } from "node:zlib";
import { chromium } from "@playwright/test";

const TYPES = { css: "text/css", html: "text/html", js: "text/javascript", svg: "image/svg+xml", txt: "text/plain", wasm: "application/wasm" };

/** Serves the page as most web hosts do: compressed. Returns its address. */
async function serve() {
  const directory = new URL(process.env.RAFTARIUM_FOLDER);
  const files = new Map();
  for (const { name } of (await readdir(directory, { withFileTypes: true })).filter((entry) => entry.isFile())) {
    const bytes = await readFile(new URL(name, directory));
    const type = TYPES[name.split(".").at(-1)];
    const headers = type ? { "content-type": type, "content-encoding": "br" } : {};
    files.set(`/${name}`, { headers, body: type ? brotliCompressSync(bytes) : bytes });
  }
  files.set("/", files.get("/index.html"));
  const server = createServer((request, response) => {
    const file = files.get(new URL(request.url, "http://localhost").pathname);
    if (file) response.writeHead(200, file.headers).end(file.body);
    else response.writeHead(404).end();
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  return { server, url: `http://127.0.0.1:${server.address().port}/` };
}

const { server, url } = await serve();
const executablePath = process.env.RAFTARIUM_BROWSER ?? "/usr/bin/chromium";
const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking"];
const VISITS = 7;

async function visit() {
  const browser = await chromium.launch({ executablePath, args });
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, serviceWorkers: "block" });
  await page.goto(url);
  await page.locator("[data-node]").first().waitFor();
  const times = await page.evaluate(() => {
    const painted = performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? 0;
    const bytes = performance.getEntriesByType("resource").reduce((sum, { transferSize }) => sum + transferSize, 0);
    return { painted, now: performance.now(), bytes };
  });
  await browser.close();
  return times;
}

const visits = [];
for (let turn = 0; turn < VISITS; turn += 1) visits.push(await visit());
const middle = (of) => visits.map(of).toSorted((a, b) => a - b)[(VISITS - 1) / 2];
console.log(`first picture ${middle(({ painted }) => painted).toFixed(0)} ms, cluster there ${middle(({ now }) => now).toFixed(0)} ms after the address was asked for`);
console.log(`${(visits[0].bytes / 1e6).toFixed(2)} MB transferred, compressed with brotli (median of ${VISITS} visits)`);

for (const form of ["desktop", "mobile"]) {
  const report = join(await mkdtemp(join(tmpdir(), "lighthouse-")), "report.json");
  await promisify(execFile)(
    "npx",
    ["--yes", "lighthouse@12.8.2", url, ...(form === "desktop" ? ["--preset=desktop"] : []), "--quiet", "--output=json", `--output-path=${report}`, `--chrome-flags=--headless=new ${args.join(" ")}`],
    { env: { ...process.env, CHROME_PATH: executablePath }, maxBuffer: 1 << 26 },
  );
  const { categories, audits } = JSON.parse(await readFile(report, "utf8"));
  const scores = Object.entries(categories).map(([name, { score }]) => `${name} ${Math.round(score * 100)}`);
  const timed = ["first-contentful-paint", "largest-contentful-paint", "total-blocking-time", "cumulative-layout-shift"].map(
    (name) => `${name} ${audits[name].displayValue}`,
  );
  console.log(`Lighthouse, ${form}: ${[...scores, ...timed].join(", ")}`);
}
server.close();
