// The page as Trunk and `cargo xtask run` serve it. trunk.config.ts runs these tests.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, type Lab, test } from "./lab.ts";

const ROOT = join(import.meta.dirname, "../..");
const PORT = process.env.RAFTARIUM_TRUNK_PORT ?? "";
const SERVED = `http://127.0.0.1:${PORT}/`;

/** Sees an election and a commit, cuts a link and stops the leader, all with the mouse. */
async function tryThePage(lab: Lab, address: string): Promise<void> {
  const { page } = lab;
  await page.goto(`${address}?seed=2a&speed=1`);
  const leader = await lab.leader(60_000);
  await lab.submit("set x 57");
  await lab.panel("feed");
  await expect(page.locator("[data-feed]")).toContainText("x=57 is committed");

  // No message covers a link between two followers.
  await lab.pause();
  const pair = ["A-B", "C-D"].find((pair) => !pair.includes(leader)) ?? "";
  const [one, other] = await Promise.all(pair.split("-").map((name) => lab.node(name).locator("[data-disc]").boundingBox()));
  if (!one || !other) throw new Error("the nodes are not drawn");
  await page.mouse.click((one.x + other.x + one.width) / 2, (one.y + other.y + one.height) / 2);
  await expect(lab.link(pair)).toHaveAttribute("data-cut", "both");

  await lab.node(leader).click();
  await expect(lab.node(leader)).toHaveAttribute("data-state", "stopped");
  await lab.command("play").click();
  expect(await lab.leader(60_000)).not.toBe(leader);
}

const XTASK_RUN = ["cargo", "xtask", "run"];

/** Runs a server while `visit` lasts, and returns what it has printed. */
async function whileServing([program, ...words]: string[], visit: () => Promise<void>): Promise<string> {
  const server = spawn(program!, [...words, "--port", PORT], { cwd: ROOT, stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(server, "close");
  let printed = "";
  server.stdout.on("data", (bytes) => (printed += bytes));
  try {
    while (!(await fetch(SERVED).then(({ ok }) => ok, () => false))) {
      expect(server.exitCode ?? server.signalCode, printed).toBeNull();
      await setTimeout(200);
    }
    await visit();
  } finally {
    server.kill("SIGINT");
    await closed;
  }
  return printed;
}

test("cargo xtask run shows a working page, after an edit that of trunk serve, which reloads after the next", async ({ lab, page, complaints }) => {
  const isCurrent = spawnSync("cargo", ["xtask", "page-archive", "--check"], { cwd: ROOT }).status === 0;
  const printed = await whileServing(XTASK_RUN, async () => {
    await tryThePage(lab, SERVED);
    await page.goto("about:blank");
  });
  expect(printed.includes("The prebuilt page is at"), printed).toBe(isCurrent);

  const file = join(ROOT, "web/styles/base.css");
  const edit = (value: string) => `:root { --edited: ${value}; }\n`;
  try {
    await appendFile(file, edit("once"));
    await whileServing(XTASK_RUN, async () => {
      await tryThePage(lab, SERVED);
      await expect(page.locator("html")).toHaveCSS("--edited", "once");
      expect(complaints.errors).toEqual([]);
      // A reload cancels requests.
      complaints.expected = true;
      await appendFile(file, edit("twice"));
      await expect(page.locator("html")).toHaveCSS("--edited", "twice", { timeout: 300_000 });
      await expect(lab.nodes().first()).toBeVisible();
    });
  } finally {
    await writeFile(file, (await readFile(file, "utf8")).replace(edit("once"), "").replace(edit("twice"), ""));
  }
});

test("the latest trunk serve shows a working page @latest", async ({ lab, page }) => {
  await whileServing([process.env.RAFTARIUM_TRUNK!, "serve", "--skip-version-check", "--dist", "target/site"], async () => {
    await tryThePage(lab, SERVED);
    await page.goto("about:blank");
  });
});

test("release build of the latest Trunk is a working page @latest", async ({ lab, baseURL }) => {
  await tryThePage(lab, baseURL!);
});
