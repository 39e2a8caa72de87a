// Runs trunk.check.ts against `trunk serve`. `cargo xtask test --only trunk` sets the variables.
import { defineConfig } from "@playwright/test";
import base from "./playwright.config.ts";

const port = process.env.RAFTARIUM_TRUNK_PORT;

export default defineConfig(base, {
  testMatch: "trunk.check.ts",
  outputDir: "results/artifacts/trunk",
  // The tests build the page.
  timeout: 1_200_000,
  expect: { timeout: 60_000 },
  webServer: {
    // `cargo xtask run` is `trunk serve` with the project's tools on the PATH.
    command: `cargo xtask run --port ${port}`,
    cwd: "../..",
    url: `http://127.0.0.1:${port}/`,
    timeout: 1_200_000,
  },
});
