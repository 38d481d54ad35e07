#!/usr/bin/env bash
# Runs, in turn, the command behind each figure of docs/benchmarks.md and tests/bench/README.md.
# Each output goes to a file, and a failure or a missed goal does not stop the others.
#
# Usage: make bench-all [LAKEWRIGHT=FILE] [ONLY=PATTERN]
set -uo pipefail
cd "$(dirname "$0")/../.."
results=bench-data/results/$(date -u +%Y-%m-%dT%H%M%S)
status=0

# run NAME COMMAND...
run() {
  local name=$1 start=$SECONDS outcome=ok
  shift
  [[ $name =~ ${ONLY:-.} ]] || return 0
  local output=$results/$name.txt
  echo "\$ ${*@Q}" >"$output"
  if ! "$@" >>"$output" 2>&1; then
    status=1
    # A script's own verdict distinguishes a missed goal from a wrong answer.
    outcome=$(grep '^bench: ' "$output" | tail -1)
  fi
  printf '%-18s %5d s  %s\n' "$name" $((SECONDS - start)) "${outcome:-FAILED}" | tee -a "$results/summary.txt"
}

search_quality() {
  python3 tests/bench/lee_corpus.py bench-data/lee &&
    make bench-search BEIR=bench-data/lee SEARCH_ARGS="--words 0 --both 0"
}

mkdir -p "$results"
{
  git describe --always --dirty
  echo "${LAKEWRIGHT:-the release build}"
  echo "$(nproc) cores,$(grep -m1 'model name' /proc/cpuinfo | cut -d: -f2)"
} | tee "$results/summary.txt"

run features make bench-features
run ingestion make bench BENCH_ARGS="throughput memory idle"
run large-loads make bench-scale BENCH_ARGS="nodes tenants files postgres"
run growth make bench-scale BENCH_ARGS="growth --rows 2000000 --loads 10"
run replication make bench-replication
run small-changes make bench-small
run failover make bench-cluster BENCH_ARGS="failover --kills 10"
run idle-tenants make bench-tenants
run fleet-plan make bench-tenants TENANTS_ARGS=--plan
run noisy make bench-noisy
run flight make bench BENCH_ARGS=flight
run tpch make bench-sql BENCH_ARGS="--suite tpch"
run weblog make bench-sql BENCH_ARGS="--suite weblog"
run dashboard make bench-dashboard
run seller make bench-seller
run search-quality search_quality
run barrier make bench-cluster BENCH_ARGS=barrier
run first-answer make bench-load
echo "The outputs are in $results."
exit $status
