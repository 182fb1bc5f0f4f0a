#!/bin/sh
# Builds target/connector, a static program for Linux on this machine's CPU architecture. Run it again after each edit.
set -eu
cd "$(dirname "$0")"
cpu=$(uname -m | sed s/arm64/aarch64/)
if [ "$(uname -s)" = Linux ]; then
  target=$cpu-unknown-linux-gnu
  export RUSTFLAGS="-C target-feature=+crt-static"
else
  target=$cpu-unknown-linux-musl
  export RUSTFLAGS="-C linker=rust-lld"
  rustup target add "$target"
fi
cargo build --release --target "$target" --target-dir target
cp "target/$target/release/connector" target/connector
