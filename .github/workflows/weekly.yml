# Runs `cargo xtask test --all` once a week. It is split into jobs, because a runner has six hours and a small disk.
name: weekly

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  RUSTUP_TOOLCHAIN: "1.95.0"
  CARGO_INCREMENTAL: "0"

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command:
          - .ci/run
          - cargo xtask test --only sweeps --only ignored
          - cargo xtask test --only core --only instructions --only etcd --only release --only mistakes
          - cargo xtask test --only translations --only docs --only advisories --only released --only benches
          - cargo xtask test --only small --only systems --only install
          - cargo xtask test --only dist --only stops --only measure
          - cargo xtask test --only dist --only latest-trunk --only firefox --only webkit
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with:
          # `released` compares with the last release.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile default
      - name: Allow the user namespace in which the tests of packet loss run
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ matrix.command }}
