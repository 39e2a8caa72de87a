// Serves the builds that `cargo xtask measure-page` compares.
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";

const TYPES = { css: "text/css", html: "text/html", js: "text/javascript", svg: "image/svg+xml", txt: "text/plain", wasm: "application/wasm" };

/** Serves the page as most web hosts do: compressed. Returns its address. */
async function serve(directory) {
  const files = new Map();
  for (const { name } of (await readdir(directory, { withFileTypes: true })).filter((entry) => entry.isFile())) {
    const bytes = await readFile(new URL(name, directory));
    const type = TYPES[name.split(".").at(-1)];
    const headers = type ? { "content-type": type, "content-encoding": "gzip" } : {};
    files.set(`/${name}`, { headers, body: type ? gzipSync(bytes) : bytes });
  }
  files.set("/", files.get("/index.html"));
  const server = createServer((request, response) => {
    const file = files.get(new URL(request.url, "http://localhost").pathname);
    if (file) response.writeHead(200, file.headers).end(file.body);
    else response.writeHead(404).end();
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  server.unref();
  return `http://127.0.0.1:${server.address().port}/`;
}

/** Returns the address of `page`, and that of `baseline` if RAFTARIUM_BASELINE names the directory of another build. */
export async function serveBuilds() {
  const builds = { page: await serve(new URL(process.env.RAFTARIUM_FOLDER)) };
  if (process.env.RAFTARIUM_BASELINE) builds.baseline = await serve(pathToFileURL(`${process.env.RAFTARIUM_BASELINE}/`));
  return builds;
}
