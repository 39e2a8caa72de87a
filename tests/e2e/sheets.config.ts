// Runs sheets.ts. `cargo xtask sheets` sets the variables.
import { defineConfig } from "@playwright/test";
import pictures from "./pictures.config.ts";

export default defineConfig(pictures, {
  testMatch: "sheets.ts",
  outputDir: "results/artifacts/sheets",
  timeout: 600_000,
  fullyParallel: true,
  workers: 2,
  use: { deviceScaleFactor: 1, actionTimeout: 20_000 },
});
