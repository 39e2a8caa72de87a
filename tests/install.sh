#!/usr/bin/env bash
# Installs `raftarium` as a user would, from its packages and from a git URL, also without C++, and tries each binary.
# It tests the last commit, and builds without optimisation. `cargo xtask test --only install` runs it.
#
# `tests/install.sh --quick BINARY` compiles nothing: it checks the packages of the working tree, and tries BINARY.
set -euo pipefail

if [ $# -ne 0 ] && ! { [ $# -eq 2 ] && [ "$1" = --quick ] && [ -f "$2" ]; }; then
    echo "usage: tests/install.sh [--quick BINARY], where BINARY is an existing file" >&2
    exit 2
fi

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$work"' EXIT
# Not the checkout's target directory: Cargo would reuse the build of an older package of the same version.
export CARGO_TARGET_DIR=$work/target CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false
libraries=(raftarium-core raft-tape raft-sim raft-node raft-lessons raft-check)
packages=("${libraries[@]/#/--package=}" --package=raftarium)
# A debug build would serve this directory instead of its own page.
unset RAFTARIUM_PAGE_FILES

fail() {
    echo "$1" >&2
    exit 1
}

# first_match PATTERN TEXT. `grep -m 1 -o` would print all matches in a line, and a minified file is one line.
first_match() {
    [[ $2 =~ $1 ]] && echo "${BASH_REMATCH[0]}"
}

# Prints the first match of a pattern in a log, as soon as there is one.
wait_for() {
    for _ in $(seq 600); do
        if first_match "$1" "$(cat "$2")"; then return; fi
        sleep 0.1
    done
    echo "no '$1' in this output:" >&2
    cat "$2" >&2
    return 1
}

# start PATTERN COMMAND...: starts the binary, waits until it prints an address that matches, and checks that it
# serves the page with its WebAssembly module there.
start() {
    local page_address=$1
    shift
    : > log
    "$@" > log 2>&1 &
    server=$!
    local address page boot script module
    address=$(wait_for "$page_address" log | grep -oE 'http://[0-9.:]+/')
    page=$(curl -fsS "$address")
    boot=$(first_match 'boot-[0-9a-f]+\.js' "$page") || fail "the page names no boot script"
    script=$(curl -fsS "$address$boot")
    module=$(first_match 'raftarium-web-[0-9a-f]+_bg\.wasm' "$script") || fail "$boot names no WebAssembly module"
    curl -fsS -o module.wasm "$address$module"
    test "$(head -c 4 module.wasm | tail -c 3)" = asm
}

stop() {
    kill "$server"
    wait "$server" || true
    server=
}

try() {
    local binary=$1
    cd "$(mktemp -d "$work/empty.XXXXXX")"
    start 'http://[0-9.:]+/' "$binary" open --no-browser --port 0
    stop
    local port=$((20000 + RANDOM % 10000))
    start 'http://[0-9.:]+/\?live=' "$binary" cluster up --port "$port"
    # Write at one node, and read at another.
    curl -fsS --retry 30 --retry-all-errors -X PUT -d 57 "http://127.0.0.1:$((port + 1001))/v1/keys/x" > /dev/null
    test "$(curl -fsS "http://127.0.0.1:$((port + 1002))/v1/keys/x")" = 57
    stop
    cd "$work"
}

# Prints the paths that a Rust file includes, or that a build script reads. Its unit tests, which come last, may
# use files of the repository.
included_by() {
    awk '/^#\[cfg\((all\()?test[,)]/ { getline; if (/^mod .*[{]$/) exit } { printf "%s ", $0 }' "$1" |
        grep -oE '(include(_str|_bytes)?!\( *"|#\[path = "|rerun-if-changed=)[^"{]+"' |
        sed -E 's/"$//; s/.*["=]//'
}

# check_package SOURCES PACKAGE: checks that an unpacked package has what its build needs.
check_package() {
    local package=$2 name=${2##*/} sources file included
    sources=$(cd "$1" && find . -name '*.rs' ! -name '*tests.rs' ! -path '*/tests/*' | cut -c 3-)
    for file in README.md LICENSE-MIT LICENSE-APACHE $sources; do
        test -s "$package/$file" || fail "$name lacks $file"
    done
    for file in $(cd "$package" && xargs grep -lE 'include(_str|_bytes)?!|#\[path|rerun-if' <<< "$sources"); do
        for included in $(included_by "$package/$file"); do
            test -e "$package/$(dirname "$file")/$included" || fail "$name lacks $included, which $file needs"
        done
    done
}

# package CHECKOUT OPTIONS...: packages the published crates, unpacks them into $work/unpacked, and checks them.
package() {
    local checkout=$1 archive name
    shift
    cd "$checkout"
    cargo package --locked "${packages[@]}" "$@"
    cd "$work"
    mkdir unpacked
    for archive in target/package/*.crate; do tar -xzf "$archive" -C unpacked; done
    for name in "${libraries[@]}" raftarium; do
        check_package "$checkout/crates/$name" "$(echo "unpacked/$name"-[0-9]*)"
    done
}

if [ $# -ne 0 ]; then
    given=$(cd "$(dirname "$2")" && pwd)/$(basename "$2")
    # A lock file would need the registry.
    package "$repository" --quiet --no-verify --allow-dirty --exclude-lockfile
    try "$given"
    echo "The packages are complete, and the binary serves the page and runs a cluster."
    exit
fi

git clone --quiet "$repository" "$work/clone"
package "$work/clone"
patches=()
for library in "${libraries[@]}"; do
    directory=$(echo "$work/unpacked/$library"-[0-9]*)
    patches+=(--config "patch.crates-io.$library.path=\"$directory\"")
done
cargo install --debug --root "$work/from-packages" --path unpacked/raftarium-[0-9]* "${patches[@]}"
try "$work/from-packages/bin/raftarium"

cargo install --debug --root "$work/from-git" --locked --git "file://$work/clone" raftarium
try "$work/from-git/bin/raftarium"
CXX=false cargo install --debug --root "$work/small" --locked --git "file://$work/clone" --no-default-features raftarium
try "$work/small/bin/raftarium"
echo "All three binaries serve the page and run a cluster."
