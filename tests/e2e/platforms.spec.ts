// What `raftarium site` writes, behind servers that imitate other people's hosts: Moodle, Canvas, and one with its own policy.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { createServer, type RequestListener, type Server, type ServerResponse } from "node:http";
import { type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, extname, join } from "node:path";
import type { Page } from "@playwright/test";
import { chooseOption, expect, long, test } from "./lab.ts";

const PROGRAM = process.env.RAFTARIUM_PROGRAM ?? join(import.meta.dirname, "../../target/debug/raftarium");
const TYPES: Record<string, string> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const FILES = { directory: "index.html", "single file": "raft.html" };
const FORMS = ["directory", "single file"] as const;

let root: string;
const servers: Server[] = [];

test.beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "raftarium-platforms-"));
  execFileSync(PROGRAM, ["site", "."], { cwd: root });
  execFileSync(PROGRAM, ["site", "--single-file", FILES["single file"]], { cwd: root });
});

test.afterAll(async () => {
  for (const server of servers) server.close().closeAllConnections();
  await rm(root, { recursive: true });
});

/** Starts a server, and returns its origin. Its page `/course` has the query's `frame` as its content. */
async function serve(answer: (url: URL, response: ServerResponse) => unknown): Promise<string> {
  const listener: RequestListener = (request, response) => {
    const url = new URL(request.url!, "http://127.0.0.1");
    if (url.pathname !== "/course") return void answer(url, response);
    response.writeHead(200, { "content-type": "text/html" }).end(`<!doctype html><link rel="icon" href="data:,">${url.searchParams.get("frame")}`);
  };
  const server = createServer(listener);
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const send = (response: ServerResponse, path: string, headers = {}) =>
  readFile(join(root, path)).then(
    (body) => response.writeHead(200, { "content-type": TYPES[extname(path)] ?? "application/octet-stream", ...headers }).end(body),
    () => response.writeHead(404).end(),
  );

async function openFrame(page: Page, origin: string, address: string, id: string) {
  const frame = `<iframe id="${id}" src="${address.replaceAll("&", "&amp;")}" width="1100" height="620"></iframe>`;
  await page.goto(`${origin}/course?${new URLSearchParams({ frame })}`);
  return page.frameLocator("iframe");
}

// See `resource_display_embed` in mod/resource/locallib.php, and `resourcelib_embed_general` in lib/resourcelib.php.
test.describe("Moodle", () => {
  const UPLOADS = "/17/mod_resource/content/1";
  const moodle = () =>
    serve(({ pathname, searchParams }, response) => {
      const path = searchParams.get("file") ?? pathname.replace("/pluginfile.php", "");
      return path.startsWith(UPLOADS) ? send(response, basename(path)) : response.writeHead(404).end();
    });

  for (const [what, address] of [
    ["directory", `/pluginfile.php${UPLOADS}/index.html?embed=1`],
    ["single file", `/pluginfile.php${UPLOADS}/raft.html?forcedownload=0&embed=1`],
    ["single file without slash arguments", `/pluginfile.php?file=${encodeURIComponent(`${UPLOADS}/raft.html`)}&embed=1`],
  ] as const)
    test(`${what} is the whole page, also after a reload, and its embed code makes a frame`, long, async ({ page }) => {
      await page.addInitScript(() => Object.defineProperty(navigator, "clipboard", { value: undefined }));
      const origin = await moodle();
      const inner = await openFrame(page, origin, address, "resourceobject");
      await inner.locator('[data-place="tour"]').click();
      await expect(inner.locator(".course")).toBeVisible();
      await Promise.all([page.waitForEvent("framenavigated"), page.frames()[1]!.evaluate(() => location.reload())]);
      await inner.locator('[data-command="share"]').click();
      await inner.locator('[data-command="copy-embed"]').click();
      const frame = await inner.locator('[data-field="link"]').inputValue();
      await page.goto(`${origin}/course?${new URLSearchParams({ frame })}`);
      await expect(inner.locator("[data-embed] .course")).toBeVisible();
    });

  test("frames that an author has written stay frames", long, async ({ page }) => {
    const [origin, address] = [await moodle(), `/pluginfile.php${UPLOADS}/index.html?embed=1`];
    // Moodle gives its own id also to the frame of a URL resource.
    for (const [id, rest] of [["run", ""], ["resourceobject", "&seed=7"], ["resourceobject", "#logs/1,2/1/1"]] as const)
      await expect((await openFrame(page, origin, address + rest, id)).locator("[data-embed]"), id + rest).toBeVisible();
  });
});

// See `render_or_redirect_to_stored_file` in app/helpers/attachment_helper.rb, and `can_be_proxied?` in app/models/attachment.rb.
test.describe("Canvas", () => {
  const PROXIED_BYTES_MAX: Record<string, number> = { ".html": 128 * 1024, ".css": 64 * 1024 };
  async function openInCanvas(page: Page, file: string) {
    const storage = await serve(({ pathname, searchParams }, response) =>
      searchParams.has("token") ? send(response, basename(pathname)) : response.writeHead(401).end(),
    );
    const files = await serve(async ({ pathname }, response) => {
      const name = basename(pathname);
      const { size } = await stat(join(root, name)).catch(() => ({ size: Infinity }));
      if (size < (PROXIED_BYTES_MAX[extname(name)] ?? 0)) return send(response, name);
      return response.writeHead(302, { location: `${storage}/files/7/${name}?token=abc` }).end();
    });
    return openFrame(page, await serve((_, response) => response.writeHead(404).end()), `${files}/courses/1/files/7/course%20files/${file}?inline=1`, "file_content");
  }

  test("single file is the whole page", long, async ({ page }) => {
    const inner = await openInCanvas(page, FILES["single file"]);
    await inner.locator('[data-place="tour"]').click();
    await expect(inner.locator(".course")).toBeVisible();
  });

  test("directory cannot start, and recommends the single file", long, async ({ page, complaints }) => {
    complaints.expected = true;
    const inner = await openInCanvas(page, FILES.directory);
    await expect(inner.getByText(/Canvas.*another origin.*--single-file/)).toBeVisible();
  });
});

test.describe("server with a content security policy", () => {
  const withPolicy = (policy: string) => serve(({ pathname }, response) => send(response, pathname, { "content-security-policy": policy }));

  for (const form of FORMS) {
    test(`${form} names what the policy lacks`, long, async ({ page, complaints }) => {
      complaints.expected = true;
      await page.goto(`${await withPolicy("script-src 'self'")}/${FILES[form]}`);
      // The policy also blocks the scripts of the single file, so only its static text is left.
      await expect(page.getByText("'wasm-unsafe-eval'").locator("visible=true").first()).toBeVisible();
      await expect(page.getByText("too old")).toHaveCount(0);
    });

    test(`${form} runs and searches under the policy in the guide`, async ({ lab, page }) => {
      const guide = await readFile(new URL("../../docs/publishing.md", import.meta.url), "utf8");
      const [, policy] = new RegExp(`\\| the ${form} \\| \`(.*)\``).exec(guide)!;
      await page.goto(`${await withPolicy(policy!)}/${FILES[form]}?seed=7`);
      await expect(lab.nodes().first()).toBeVisible();
      await page.keyboard.press("/");
      await chooseOption(page.locator('[data-dialog="find"] [data-field="goal"]'), "split-vote");
      await lab.command("find-begin").click();
      await expect(page.locator("[data-find]")).toHaveAttribute("data-find", "found", { timeout: 50_000 });
    });
  }

  test("element names what the policy lacks", long, async ({ page, complaints }) => {
    complaints.expected = true;
    const frame = `<meta http-equiv="Content-Security-Policy" content="script-src 'self'">
      <script type="module" src="element/index.js"></script><raft-cluster></raft-cluster>`;
    await page.goto(`${await withPolicy("")}/course?${new URLSearchParams({ frame })}`);
    await expect(page.locator("raft-cluster .says")).toContainText("Add 'wasm-unsafe-eval' to script-src");
  });
});

test("file dialog has no filter, because iOS greys out extensions that it does not know", long, async ({ lab, page }) => {
  await lab.open();
  await expect(page.locator('input[type="file"]')).toHaveCount(1);
  await expect(page.locator("input[accept]")).toHaveCount(0);
});
