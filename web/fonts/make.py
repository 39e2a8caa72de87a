"""Makes the page's fonts: Inter and JetBrains Mono with only the characters that the page uses.

    pip install fonttools==4.69.1 brotli==1.2.1
    npm install --prefix /tmp/fonts inter-ui@4.1.1 @fontsource-variable/jetbrains-mono@5.3.1
    python3 web/fonts/make.py /tmp/fonts/node_modules

Run it when tests/e2e/fonts.spec.ts reports a missing character. It removes the old files, and writes the new names into
index.html and web/styles/fonts.css.
"""

import hashlib
import re
import sys
from io import BytesIO
from pathlib import Path

from fontTools import subset
from fontTools.ttLib import TTFont
from fontTools.varLib import instancer

ROOT = Path(__file__).parents[2]
# Where texts of the page are written.
SOURCES = ["web/src", "crates/raft-lab/src", "crates/raft-narration/src", "web/cards.txt", "crates/raftarium-core/src", "crates/raft-sim/src", "crates/raft-lessons"]
SIGNS = "–—‘’‚“”„•…−←↑→↓≠≤≥✓✗"
# Inter keeps its optical sizes: headings are drawn finer than small print.
FONTS = {
    "inter": ("inter-ui/variable/InterVariable.woff2", ["kern", "tnum", "ccmp", "mark"]),
    # No ligatures: an entry reads as it was typed.
    "jetbrains-mono": ("@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-wght-normal.woff2", []),
}
# The lightest and the boldest text of the page.
WEIGHTS = (400, 700)


def characters():
    """ASCII and Latin-1, which people type, signs that texts often need, and whatever else the sources contain."""
    used = set(range(0x20, 0x7F)) | set(range(0xA0, 0x100)) | set(map(ord, SIGNS))
    for source in SOURCES:
        for file in [ROOT / source, *(ROOT / source).rglob("*")]:
            if file.suffix in (".rs", ".txt"):
                text = file.read_text()
                used |= set(map(ord, text)) | {int(code, 16) for code in re.findall(r"\\u\{(\w+)\}", text)}
    return {code for code in used if code >= 0x20}


def make(name, file, features):
    font = TTFont(file, recalcTimestamp=False)
    instancer.instantiateVariableFont(font, {"wght": WEIGHTS}, inplace=True)
    # The subsetter stumbles over variations without any change, which saving leaves out.
    font.flavor = None
    font.save(instance := BytesIO())
    font = TTFont(instance, recalcTimestamp=False)
    # The licence stays inside of the font (names 13 and 14).
    options = subset.Options(layout_features=features, name_IDs=[0, 1, 2, 3, 4, 5, 6, 13, 14], flavor="woff2")
    subsetter = subset.Subsetter(options)
    subsetter.populate(unicodes=characters())
    subsetter.subset(font)
    made = ROOT / "web/fonts/made.woff2"
    subset.save_font(font, made, options)
    digest = hashlib.sha384(made.read_bytes()).hexdigest()[:16]
    for old in made.parent.glob(f"{name}-*.woff2"):
        old.unlink()
    made.rename(made.with_name(f"{name}-{digest}.woff2"))
    for page in (ROOT / "index.html", ROOT / "web/styles/fonts.css"):
        page.write_text(re.sub(rf"\b{name}-\w+\.woff2", f"{name}-{digest}.woff2", page.read_text()))


for name, (file, features) in FONTS.items():
    make(name, Path(sys.argv[1]) / file, features)
