#!/usr/bin/env bash
# Before the first debug build, says how long it takes, and fails if the machine is too small for it.
# LAKEWRIGHT_SKIP_CHECKS=1 builds regardless.
set -euo pipefail
cd "$(dirname "$0")/../.."
target=${CARGO_TARGET_DIR:-target}
if [ -x "$target/debug/lakewright" ]; then exit; fi

disk_gib=12
memory_gib=6
two_core_minutes=45

mkdir -p "$target/debug"
# An interrupted build already occupies part of the space.
disk=$(($(df -Pk "$target" | awk 'NR == 2 { print $4 }') + $(du -sk "$target/debug" | cut -f1)))
memory=$(awk '/^(MemAvailable|SwapFree):/ { sum += $2 } END { printf "%d", sum }' /proc/meminfo)
for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
  limit=$(cat "$file" 2>/dev/null || true)
  if [[ $limit =~ ^[0-9]+$ ]] && ((limit / 1024 < memory)); then memory=$((limit / 1024)); fi
done

# require RESOURCE AVAILABLE_KIB NEEDED_GIB REMEDY
require() {
  if (($2 >> 20 >= $3)) || [ "${LAKEWRIGHT_SKIP_CHECKS:-}" = 1 ]; then return; fi
  echo "demo: the build needs $3 GiB of $1, but $(($2 >> 20)) GiB are available;" \
    "$4, or set LAKEWRIGHT_SKIP_CHECKS=1 to try anyway" >&2
  exit 1
}
require "disk space in $target" "$disk" "$disk_gib" "set CARGO_TARGET_DIR to a larger disk"
require memory "$memory" "$memory_gib" "close other programs or add swap space"

echo "demo: the first build compiles all dependencies, which takes about $two_core_minutes minutes on two cores" \
  "(this machine has $(nproc)). An interrupted build resumes, and later runs reuse it."
