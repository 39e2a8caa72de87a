// Runs pictures.ts. `cargo xtask preview` sets the variables.
import { defineConfig } from "@playwright/test";

export default defineConfig({
  testDir: ".",
  testMatch: "pictures.ts",
  outputDir: "results/artifacts/pictures",
  reporter: [["list"]],
  timeout: 120_000,
  expect: { timeout: 20_000 },
  use: {
    baseURL: process.env.RAFTARIUM_URL,
    viewport: { width: 1120, height: 680 },
    deviceScaleFactor: 1.5,
    colorScheme: "light",
    locale: "en",
    serviceWorkers: "block",
    launchOptions: {
      executablePath: process.env.RAFTARIUM_BROWSER,
      // With partial raster, the edges of a shape depend on which frames were drawn before.
      args: ["--no-sandbox", "--disable-gpu", "--force-color-profile=srgb", "--disable-lcd-text", "--font-render-hinting=none", "--disable-partial-raster"],
    },
  },
});
