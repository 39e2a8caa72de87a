// The page of a running cluster: watching it, acting on its nodes, and going back in time.
//
// `raftarium cluster up` serves the page with which it was built. So that these tests check the current page, they open that one, and
// pass its requests on to the program.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFile, mkdtemp, rm } from "node:fs/promises";
import { createServer as createHttpServer, request } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, findingsInBothThemes, type Lab, long, test as base } from "./lab.ts";

const PROGRAM = process.env.RAFTARIUM_PROGRAM ?? join(import.meta.dirname, "../../target/debug/raftarium");

/** A cluster of three processes. */
interface Cluster {
  /** The address of the current page, with the token. */
  address: string;
  /** The address of the program's own page, without the token. */
  server: string;
  token: string;
  directory: string;
  process: ChildProcess;
}

/** Finds a port P so that P, and the ports that the nodes derive from it, are free. */
async function freePort(): Promise<number> {
  const isFree = async (port: number) => {
    const server = createServer();
    const listens = new Promise<boolean>((done) => {
      server.once("error", () => done(false));
      server.listen(port, "127.0.0.1", () => server.close(() => done(true)));
    });
    return listens;
  };
  for (let attempt = 0; attempt < 50; attempt++) {
    const port = 20_000 + Math.floor(Math.random() * 10_000);
    const needed = [0, 1, 2, 3, 1001, 1002, 1003, 1004, 2001, 2002, 2003, 2004].map((step) => isFree(port + step));
    if ((await Promise.all(needed)).every(Boolean)) return port;
  }
  throw new Error("there are no free ports");
}

async function start(): Promise<Cluster> {
  const directory = await mkdtemp(join(tmpdir(), "raftarium-live-"));
  const port = await freePort();
  return serve(directory, ["cluster", "up", "--data", join(directory, "cluster"), "--port", String(port)]);
}

/** Starts a program that serves the page, and waits for its address. */
async function serve(directory: string, words: string[], env = process.env): Promise<Cluster> {
  const program = spawn(PROGRAM, words, { env, stdio: ["ignore", "pipe", "pipe"] });
  let printed = "";
  for (const stream of [program.stdout, program.stderr]) stream.on("data", (bytes: Buffer) => (printed += bytes.toString()));
  await expect.poll(() => printed, { message: "the program prints the address", timeout: 20_000 }).toMatch(/\?live=\w+/);
  const [, server = "", token = ""] = /(http:\/\/127\.0\.0\.1:\d+)\/\?live=(\w+)/.exec(printed) ?? [];
  return { address: await startProxy(server, token), server, token, directory, process: program };
}

/**
 * Serves the current page, and passes its requests for a real cluster on to the program. Returns the page's address. `page.route` cannot do
 * this, because Firefox does not show it the body of a request.
 */
async function startProxy(program: string, token: string): Promise<string> {
  const site = new URL(base.info().project.use.baseURL!);
  const proxy = createHttpServer((incoming, outgoing) => {
    const { method, url = "" } = incoming;
    const live = /\/live\/(feed|act)$/.exec(url)?.[0];
    const { host, origin, referer, ...headers } = incoming.headers;
    const passed = request(live ? program + live : site.origin + url, { method, headers, agent: false }, (answer) => {
      pipeline(answer, outgoing.writeHead(answer.statusCode!, answer.headers), () => {});
    });
    // The program has ended.
    passed.on("error", () => outgoing.destroy());
    incoming.pipe(passed);
  });
  await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${site.pathname}?live=${token}`;
}

const test = base.extend<{ cluster: Cluster; strip: ReturnType<Lab["page"]["locator"]> }>({
  cluster: async ({ page }, use) => {
    const cluster = await start();
    await use(cluster);
    await page.goto("about:blank");
    if (cluster.process.exitCode === null) {
      cluster.process.kill("SIGINT");
      await once(cluster.process, "exit");
    }
    await rm(cluster.directory, { recursive: true, force: true });
  },
  strip: async ({ page }, use) => use(page.locator("[data-strip]")),
});

async function watch(lab: Lab, cluster: Cluster): Promise<string> {
  await lab.page.goto(cluster.address);
  await expect(lab.page.locator("[data-strip]")).toHaveAttribute("data-strip", "present");
  await expect(lab.nodes()).toHaveCount(3);
  return lab.leader();
}

// The nodes log in UTC, and the page must agree with them wherever the browser is.
test.use({ timezoneId: "Asia/Tokyo" });

test("page shows a running cluster, and a command of a client", long, async ({ lab, cluster, strip }) => {
  const leader = await watch(lab, cluster);
  await expect(strip).toContainText("Real cluster, live");
  await expect(lab.page.locator("[data-clock]")).toHaveText(/^\d\d:\d\d:\d\d\.\d{3}/);
  await expect(lab.page.locator(".stage")).toContainText("#3");
  await expect(lab.page.locator("[data-scenes]")).toHaveCount(0);
  await lab.command("act").click();
  await lab.submit("set x 5");
  await expect(lab.page.locator("[data-notice]")).toContainText("set x 5: OK");
  await expect(lab.committed(leader).filter({ hasText: "x=5" })).toHaveCount(1);
  // The entries that the three members wrote at their start are tiles.
  await expect(lab.committed(leader).filter({ has: lab.page.locator(".entry-text") })).toHaveCount(1);
  await expect(lab.page.locator("[data-log] [data-fold]")).toHaveCount(0);
});

test("stopped leader is replaced, and the user can go back and ask why", async ({ lab, cluster, strip, page }) => {
  const leader = await watch(lab, cluster);
  await lab.command("act").click();
  await expect(strip).toContainText("You change the real cluster");
  // One click must not kill a real process: it opens the menu.
  await lab.node(leader).click();
  await lab.actions().locator('[data-command="stop"]').click();
  await expect(lab.node(leader)).toHaveAttribute("data-state", "stopped");
  await expect.poll(() => lab.leader()).not.toBe(leader);
  const next = await lab.leader();

  await lab.command("watch").click();
  await page.locator("body").press("[");
  await expect(strip).toHaveAttribute("data-strip", "past");
  await page.locator("body").press("!");
  await expect(page.locator("[data-inspector], .why")).not.toHaveCount(0);
  await page.keyboard.press("Escape");

  // While watching, an action starts a simulation.
  await lab.nodeCommand(next, "stop");
  await expect(strip).toHaveAttribute("data-strip", "what-if");
  await expect(strip).toContainText("What if? Simulated from a real moment");
  await lab.command("go-live").click();
  await expect(strip).toHaveAttribute("data-strip", "present");
  await expect(lab.node(next)).toHaveAttribute("data-state", "running");

  await lab.command("act").click();
  await lab.nodeCommand(leader, "restart");
  await expect(lab.node(leader)).toHaveAttribute("data-state", "running");
  await page.reload();
  await expect(lab.command("watch")).toHaveAttribute("aria-pressed", "true");
});

test("paused node is marked, and cut links can be mended", long, async ({ lab, cluster, page }) => {
  const leader = await watch(lab, cluster);
  await expect.poll(() => lab.inRole("follower")).toHaveLength(2);
  const [follower, other] = await lab.inRole("follower");
  if (!follower || !other) throw new Error("there are two followers");
  await lab.command("act").press("Enter");
  await lab.nodeCommand(follower, "pause-node");
  await expect(lab.node(follower)).toHaveAttribute("data-absent", "true");
  await expect(page.locator("#stage")).toContainText(/silent for \d+ s/);
  await lab.nodeCommand(follower, "resume-node");
  await expect(lab.node(follower)).not.toHaveAttribute("data-absent", "true");
  const pair = [leader, other].sort().join("-");
  await lab.link(pair).press("Enter");
  await expect(lab.link(pair)).toHaveAttribute("data-cut", "both");
  await lab.command("mend-all").click();
  await expect(lab.link(pair)).not.toHaveAttribute("data-cut", "both");
  await lab.command("watch").press("Enter");
  await expect(page.locator("[data-strip]")).not.toHaveAttribute("data-acts");
});

test("node that joins appears on the page", long, async ({ lab, cluster, page }) => {
  await watch(lab, cluster);
  const [config, port] = [join(cluster.directory, "cluster/cluster.toml"), Number(new URL(cluster.server).port)];
  await appendFile(config, `\n[nodes.4]\nraft = "127.0.0.1:${port + 2004}"\nhttp = "127.0.0.1:${port + 1004}"\njoins = true\n`);
  const joiner = spawn(PROGRAM, ["node", "-c", config, "-n", "4"], { stdio: "ignore" });
  try {
    await expect(lab.node("D")).toHaveAttribute("data-state", "running");
    execFileSync(PROGRAM, ["members", "add", "4", "-c", config]);
    await expect(lab.node("D")).toHaveAttribute("data-member", "voter");
    await expect(page.locator('[data-log="D"] .entry-text').last()).toHaveText("+#4");
    await lab.panel("feed");
    await expect(page.locator(".aside").getByText("#4 is a learner without a vote")).toHaveText(/^#4 is a learner/);
  } finally {
    joiner.kill("SIGINT");
    await once(joiner, "exit");
  }
});

test("incident open shows the incident at once, also after a reload", long, async ({ lab, cluster, strip, page }) => {
  await watch(lab, cluster);
  const config = join(cluster.directory, "cluster/cluster.toml");
  const reign = () => {
    const { leader, term } = JSON.parse(execFileSync(PROGRAM, ["members", "--json", "-c", config], { encoding: "utf8" }));
    return { leader, term };
  };
  // On a busy machine, the nodes may elect another leader at any time.
  let [leader, file, attempts] = ["", "", 0];
  await expect(() => {
    const before = reign();
    expect(before.leader).not.toBeNull();
    [leader, file] = ["ABC"[before.leader - 1]!, join(cluster.directory, `monday-${attempts++}.incident`)];
    execFileSync(PROGRAM, ["incident", "save", "-c", config, file]);
    expect(reign()).toEqual(before);
  }).toPass({ timeout: 30_000 });
  // Without a search path, the program finds no browser, so it only prints the address.
  const opened = await serve(cluster.directory, ["incident", "open", file], { ...process.env, PATH: "" });
  try {
    await page.goto("about:blank");
    await page.goto(opened.address);
    await expect(strip).toHaveAttribute("data-strip", "incident");
    await expect.poll(() => lab.leader()).toBe(leader);
    const time = (await lab.clock())!.slice(0, 8);
    await expect(strip).toContainText(`Incident, ${time} UTC`);
    await page.reload();
    await expect(strip).toHaveAttribute("data-strip", "incident");
    const back = lab.command("to-incident");
    for (const goBack of [() => back.click(), () => back.press("Enter")]) {
      await lab.nodeCommand(leader, "stop");
      await expect(lab.node(leader)).toHaveAttribute("data-state", "stopped");
      await goBack();
      await expect(lab.node(leader)).toHaveAttribute("data-state", "running");
    }
  } finally {
    opened.process.kill("SIGINT");
    await once(opened.process, "exit");
  }
});

test("page says that the program has ended", long, async ({ lab, cluster, strip, complaints }) => {
  complaints.expected = true;
  await watch(lab, cluster);
  cluster.process.kill("SIGINT");
  await expect(strip).toContainText("No connection");
});

for (const size of [{ width: 1280, height: 720 }, { width: 390, height: 844 }])
  test(`page of a running cluster is accessible, at ${size.width}`, long, async ({ lab, cluster, page }) => {
    await page.setViewportSize(size);
    await watch(lab, cluster);
    expect(await findingsInBothThemes(lab, (theme) => `live-${size.width}-${theme}`)).toEqual([]);
    await lab.command("act").click();
    expect(await findingsInBothThemes(lab, (theme) => `live-acting-${size.width}-${theme}`)).toEqual([]);
  });
