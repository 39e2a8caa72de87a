// Sets the chosen theme and language before the first paint: a dark page does not flash white, and a page that cannot start says so in
// the reader's language. Without a choice, or without storage, the theme follows the system, and the language is the browser's first one
// that the page has. Inside another page (`embed=1`) only the address counts, because a frame stores nothing.
"use strict";
{
  const query = new URLSearchParams(location.search);
  // Moodle frames an uploaded file as `pluginfile.php/...?embed=1` (mod/resource/locallib.php), and means the whole page. This script
  // runs first, so it takes that parameter out of the address: for the other scripts, and for a reload at `#tour`.
  const isMoodleUpload =
    location.pathname.split("/").includes("pluginfile.php") &&
    (window.frameElement || {}).id === "resourceobject" &&
    !location.hash &&
    [...query.keys()].every((name) => ["embed", "file", "forcedownload"].includes(name));
  if (isMoodleUpload) {
    query.delete("embed");
    const address = new URL(location.href);
    address.search = query;
    history.replaceState(null, "", address);
  }
  const embedded = query.get("embed") === "1";
  const stored = (name) => {
    try {
      return embedded ? null : localStorage.getItem(`raftarium.${name}`);
    } catch {
      // Storage may be forbidden, and the page works without.
      return null;
    }
  };

  const requested = [query.get("lang"), stored("language")];
  const supported = [...requested, ...(navigator.languages || [])]
    .map((language) => String(language || "").toLowerCase().split("-")[0])
    .find((language) => language === "en" || language === "de");
  document.documentElement.lang = supported || "en";

  const theme = embedded ? query.get("theme") : stored("theme");
  if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
}
