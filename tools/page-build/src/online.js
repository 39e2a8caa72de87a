// `trunk serve` and `cargo xtask run` serve this script as offline.js. If an earlier visit has stored a page for this
// address, browsers would continue to show it. This script deletes it and reloads its tabs.
const leave = async () => {
  const stored = (await caches.keys()).filter((name) => name.startsWith(`raftarium ${registration.scope} `));
  for (const name of stored) await caches.delete(name);
  await registration.unregister();
  // The prebuilt page registers this script at each visit, and must not reload each time.
  if (stored.length > 0) void reload();
};

// A tab that is still opening may be missing from the list, or refuse to reload, so this tries again. A reloaded tab is not on the list.
// This does not wait for `navigate`, which may never answer.
const reload = async () => {
  for (let attempt = 0; attempt < 10; attempt += 1) {
    for (const tab of await clients.matchAll({ type: "window" })) tab.navigate(tab.url).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 3000));
  }
};

addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) => event.waitUntil(leave()));
