// `trunk serve` serves this script as offline.js. If an earlier visit has stored a page for this address, browsers
// would continue to show it. This script deletes it and reloads its tabs.
const leave = async () => {
  for (const name of await caches.keys()) if (name.startsWith(`raftarium ${registration.scope} `)) await caches.delete(name);
  await registration.unregister();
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
addEventListener("activate", (event) => event.waitUntil(leave().then(() => void reload())));
