// Runs trunk.check.ts. The stages `trunk` and `latest-trunk` of `cargo xtask test` set the variables.
import { defineConfig } from "@playwright/test";
import base from "./playwright.config.ts";

export default defineConfig(base, {
  testMatch: "trunk.check.ts",
  ...(process.env.RAFTARIUM_TRUNK ? { grep: /@latest/ } : { grepInvert: /@latest/ }),
  outputDir: "results/artifacts/trunk",
  // The tests build the page.
  timeout: 1_200_000,
  expect: { timeout: 60_000 },
  // A stored page must not hide an edit.
  use: { serviceWorkers: "allow" },
});
