// Loads the WebAssembly module once for all clusters of a page.
import start, { Cluster, checkText, speak } from "./program/raftarium.js";

export type { Cluster } from "./program/raftarium.js";

/** A scene that starts shortly before its main event. */
export type Scene = "stop-leader" | "split-network" | "two-leaders" | "split-vote" | "uneven-logs" | "lose-messages";

/** `figure-2` leaves out all that Figure 2 of the paper does not have, such as the no-op. */
export type Raft = "figure-2" | "extensions";

/** What a new cluster shows. Without a run, scene or lesson, it starts a new run. */
export interface Options {
  /** The number of nodes, from 1 to 11. */
  nodes?: number;
  /** Chooses the random numbers of a new run: up to 16 hexadecimal digits. */
  seed?: string;
  /** The client of a new run keeps writing. */
  writing?: boolean;
  /** Which Raft a new run, a scene or given logs have. The default is `extensions`. */
  raft?: Raft;
  /** A link to a run, given logs, a lesson or a step of the tour, its part after the `#`, or the content of a saved recording. */
  run?: string;
  scene?: Scene;
  /** The text of a lesson file. */
  lesson?: string;
}

let wasmUrl: string | URL | undefined;
let instance: Promise<unknown> | undefined;

/**
 * Sets the address of the WebAssembly module, for bundlers that do not copy it. Call this before the first cluster
 * loads. A relative address is resolved against the page.
 */
export function setWasmUrl(url: string | URL): void {
  wasmUrl = url;
}

function resolveWasmUrl(): URL {
  if (wasmUrl !== undefined) return new URL(wasmUrl, globalThis.document?.baseURI ?? globalThis.location?.href);
  // A bundle that is not an ES module has no `import.meta.url`.
  if (!import.meta.url) throw new Error("this bundle does not know its own address");
  // Vite and webpack look for exactly this expression, and copy the file.
  return new URL("./program/raftarium_bg.wasm", import.meta.url);
}

/** Node.js cannot fetch files. The comments keep bundlers from following the import. */
async function readFile(url: URL): Promise<BufferSource> {
  const name: string = "node:fs/promises";
  const fs = (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)) as {
    readFile(file: URL): Promise<Uint8Array<ArrayBuffer>>;
  };
  return fs.readFile(url);
}

/** Every browser can compile the empty module, unless a content security policy forbids it. */
function isForbidden(): boolean {
  try {
    new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
    return false;
  } catch {
    return typeof WebAssembly === "object";
  }
}

async function instantiate(): Promise<void> {
  let url: URL | undefined;
  try {
    url = resolveWasmUrl();
    await start({ module_or_path: url.protocol === "file:" ? await readFile(url) : url });
  } catch (error) {
    if (isForbidden())
      throw new Error("This page forbids WebAssembly. Add 'wasm-unsafe-eval' to script-src in its content security policy.", { cause: error });
    const reason = error instanceof Error ? error.message : String(error);
    const advice = wasmUrl === undefined ? " If the file is elsewhere, pass its address to setWasmUrl()." : "";
    const file = url ?? wasmUrl ?? "raftarium_bg.wasm";
    throw new Error(`Cannot load ${file}: ${reason.replace(/\.$/, "")}.${advice}`, { cause: error });
  }
}

/** Loads the WebAssembly module once. After a failure, the next call tries again. */
export async function load(): Promise<void> {
  instance ??= instantiate().catch((error: unknown) => {
    instance = undefined;
    throw error;
  });
  await instance;
}

/** Creates a paused cluster. The first call loads the WebAssembly module. */
export async function createCluster({ nodes, seed, writing, raft, run, scene, lesson }: Options = {}): Promise<Cluster> {
  await load();
  const cluster = new Cluster(nodes, seed, writing, raft);
  if (run) cluster.open(run);
  else if (scene) cluster.scene(scene);
  else if (lesson) cluster.lesson(lesson);
  return cluster;
}

export { checkText, speak };
