// How the browser tests run. `cargo xtask test --only e2e` serves the page and passes its address.
import { availableParallelism } from "node:os";
import { defineConfig } from "@playwright/test";
import { ALONE, TIMEOUT } from "./clock.ts";

const url = process.env.RAFTARIUM_URL;
if (!url) throw new Error("RAFTARIUM_URL is not set: run `cargo xtask test --only e2e`, which serves the page and sets it");

// Chromium runs every test but those marked `@firefox`. Firefox skips those marked `@chromium`, which need features that only Chromium has,
// such as thread times and complete emulation of media features.
const chromium = {
  browserName: "chromium",
  launchOptions: {
    executablePath: process.env.RAFTARIUM_BROWSER ?? "/usr/bin/chromium",
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      // A test must see a scroll at once, and not only after its animation.
      "--disable-smooth-scrolling",
    ],
  },
} as const;
const firefox = {
  browserName: "firefox",
  channel: "moz-firefox",
  launchOptions: {
    executablePath: process.env.RAFTARIUM_BROWSER ?? "/usr/bin/firefox-esr",
    // translators.ts starts the translator from Firefox's own window, which needs this flag.
    args: ["--remote-allow-system-access"],
    // A headless Firefox says that it has no mouse. 6 is a fine pointer that can hover.
    firefoxUserPrefs: { "ui.primaryPointerCapabilities": 6, "ui.allPointerCapabilities": 6 },
  },
} as const;
const engine = process.env.RAFTARIUM_ENGINE === "firefox" ? firefox : chromium;

// Tests that take too long to run for every change. They have their own stages.
const LONG = /@long/;
const MEASURE = /@measure/;
// The stage runs twice: first the tests that can run in parallel, then the rest. Without RAFTARIUM_PART, all tests run one by one.
const part = process.env.RAFTARIUM_PART;
const together = part === "together" || part === "long";
const left = [
  part === "together" && ALONE,
  part !== undefined && part !== "long" && LONG,
  part === "alone" && MEASURE,
  engine === firefox ? /@chromium|@measure/ : /@firefox/,
].filter((pattern) => pattern instanceof RegExp);
const only = part === "alone" ? ALONE : part === "long" ? LONG : part === "measure" ? MEASURE : undefined;

export default defineConfig({
  testDir: ".",
  outputDir: `results/artifacts/${part ?? "all"}`,
  reporter: [["list"]],
  // Pages mostly wait, so three of them keep two cores busy.
  workers: together ? Math.min(3, availableParallelism() + 1) : 1,
  fullyParallel: together,
  timeout: 60_000,
  grep: only,
  grepInvert: left.length > 0 ? left : undefined,
  // Pages that run in parallel slow each other down.
  expect: { timeout: together ? TIMEOUT : TIMEOUT / 2 },
  use: {
    baseURL: url,
    viewport: { width: 1280, height: 720 },
    // A service worker would answer from its cache instead of the server. Only offline.spec.ts allows it.
    serviceWorkers: "block",
    screenshot: engine === firefox ? "off" : "only-on-failure",
    ...engine,
  },
});
