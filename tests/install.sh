#!/usr/bin/env bash
# Installs `raftarium` as a user would, from its packages and from a git URL, also without C++, and tries each binary.
# It tests the last commit, and builds without optimisation. `cargo xtask test --only install` runs it.
set -euo pipefail

repository=$(git rev-parse --show-toplevel)
work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$work"' EXIT
# Not the checkout's target directory: Cargo would reuse the build of an older package of the same version.
export CARGO_TARGET_DIR=$work/target CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false
libraries=(raftarium-core raft-tape raft-sim raft-node raft-lessons raft-check)

# Prints the first match of a pattern in a log, as soon as there is one.
wait_for() {
    for _ in $(seq 600); do
        if grep -m 1 -oE "$1" "$2"; then return; fi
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
    "$@" > log 2>&1 &
    server=$!
    local address page script module
    address=$(wait_for "$page_address" log | grep -oE 'http://[0-9.:]+/')
    page=$(curl -fsS "$address")
    script=$(curl -fsS "$address$(grep -m 1 -oE 'boot-[0-9a-f]+\.js' <<< "$page")")
    module=$(grep -m 1 -oE 'raftarium-web-[0-9a-f]+_bg\.wasm' <<< "$script")
    curl -fsS -o module.wasm "$address$module"
    test "$(head -c 4 module.wasm | tail -c 3)" = asm
}

stop() {
    kill "$server"
    wait "$server" || true
    server=
}

try() {
    local binary=$1/bin/raftarium
    mkdir "$1/empty"
    cd "$1/empty"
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

git clone --quiet "$repository" "$work/clone"
cd "$work/clone"
cargo package --locked "${libraries[@]/#/--package=}" --package=raftarium

cd "$work"
mkdir unpacked
for archive in target/package/*.crate; do tar -xzf "$archive" -C unpacked; done
for directory in unpacked/*; do
    for file in README.md LICENSE-MIT LICENSE-APACHE; do
        test -s "$directory/$file" || { echo "$directory lacks $file" >&2; exit 1; }
    done
done
patches=()
for library in "${libraries[@]}"; do
    directory=$(echo "$work/unpacked/$library"-[0-9]*)
    patches+=(--config "patch.crates-io.$library.path=\"$directory\"")
done
cargo install --debug --root "$work/from-packages" --path unpacked/raftarium-[0-9]* "${patches[@]}"
try "$work/from-packages"

cargo install --debug --root "$work/from-git" --locked --git "file://$work/clone" raftarium
try "$work/from-git"
CXX=false cargo install --debug --root "$work/small" --locked --git "file://$work/clone" --no-default-features raftarium
try "$work/small"
echo "All three binaries serve the page and run a cluster."
