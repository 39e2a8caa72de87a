# A tag such as v0.1.0 releases binaries for Linux, macOS and Windows, and the page as an archive and as
# one file.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  RUSTUP_TOOLCHAIN: "1.95.0"
  CARGO_INCREMENTAL: "0"

jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile default
      - name: The tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(cargo pkgid raftarium | sed 's/.*[#@]//')"
      - name: The page inside the binary is current
        run: cargo xtask page-archive --check
      - run: cargo xtask test --only translations
      - name: Allow the user namespace in which the tests of packet loss run
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run
      - run: cargo xtask test --only docs --only core --only small --only instructions --only install

  binary:
    needs: check
    strategy:
      matrix:
        include:
          # In an older Debian, so that the binary runs with an older glibc.
          - { os: ubuntu-24.04, target: x86_64-unknown-linux-gnu, container: "rust:1.95-bullseye" }
          - { os: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu, container: "rust:1.95-bullseye" }
          - { os: macos-latest, target: aarch64-apple-darwin }
          - { os: macos-latest, target: x86_64-apple-darwin }
          - { os: windows-latest, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    env:
      TARGET: ${{ matrix.target }}
      # Otherwise the binary needs vcruntime140.dll, which is not part of Windows.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target "$TARGET"
      - name: Build
        # In a container, git refuses the checkout, which belongs to another user. `raftarium merge` compares
        # commits, so all binaries need the twelve digits that build.rs would get from git.
        run: |
          export RAFTARIUM_COMMIT="${GITHUB_SHA:0:12}"
          cargo build --profile release-lto --locked --package raftarium --target "$TARGET"
      - name: The binary knows its commit
        if: runner.os == 'Linux'
        run: |
          "target/$TARGET/release-lto/raftarium" --version | grep "commit ${GITHUB_SHA:0:12}"
      - name: Pack
        run: |
          name="raftarium-$GITHUB_REF_NAME-$TARGET"
          mkdir "$name" archives
          cp README.md CHANGELOG.md LICENSE-* "$name"
          cargo run --locked --package page-build -- licences binary "$name" "$TARGET"
          if [ "$RUNNER_OS" = Windows ]; then
            cp "target/$TARGET/release-lto/raftarium.exe" "$name"
            7z a "archives/$name.zip" "$name"
          else
            cp "target/$TARGET/release-lto/raftarium" "$name"
            tar -czf "archives/$name.tar.gz" "$name"
          fi
      - name: Pack the page
        if: matrix.target == 'x86_64-unknown-linux-gnu'
        run: |
          name="raftarium-$GITHUB_REF_NAME"
          "target/$TARGET/release-lto/raftarium" site "$name-site"
          tar -czf "archives/$name-site.tar.gz" "$name-site"
          "target/$TARGET/release-lto/raftarium" site --single-file "archives/$name.html"
      - uses: actions/upload-artifact@v7
        with:
          name: binary-${{ matrix.target }}
          path: archives

  release:
    needs: binary
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: binary-*
          merge-multiple: true
      - run: sha256sum raftarium-* > SHA256SUMS
      - name: Publish the binaries and the page
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes raftarium-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
