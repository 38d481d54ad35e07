#!/usr/bin/env bash
# Runs `cargo check` on only the files that packaging/Containerfile copies into its build stage.
# Needs no container engine.
set -euo pipefail
cd "$(dirname "$0")/../.."
# Clippy has already checked the dependencies there.
CARGO_TARGET_DIR=$(realpath -m "${CARGO_TARGET_DIR:-target}/lint")
export CARGO_TARGET_DIR
context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT

# The copies have new modification times, so Cargo checks every workspace crate again.
grep '^COPY [^-]' packaging/Containerfile | while read -r -a words; do
  destination=$context/${words[-1]}
  mkdir -p "$destination"
  for source in "${words[@]:1:${#words[@]}-2}"; do
    if [ -d "$source" ]; then source=$source/.; fi
    cp -R "$source" "$destination"
  done
done

cd "$context"
cargo check --locked -p lakewright-node --bin lakewright
