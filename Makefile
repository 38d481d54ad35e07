# Lakewright: `make help` lists what there is.
SHELL := /bin/bash
export CARGO_TARGET_DIR ?= $(CURDIR)/target
VENV := $(CURDIR)/.venv

.PHONY: help setup demo demo-cluster test test-rust test-python test-servers test-apis test-recovery test-rest sql-compare lint bench bench-stream bench-lineage bench-cluster bench-tenants bench-noisy bench-load bench-search bench-sources soak-sources soak-catalog soak-crash chaos container

help: ## This list
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /  \1\t/' | expand -t 16

setup: ## Install what building and testing need (mold, protoc, strace, a Python environment)
	@tests/tools/setup.sh python

demo: ## One node reads stand-ins of Partner Central, Marketplace and a CRM, follows changes, and a mart moves (first build: 25 to 35 minutes; then 2 minutes)
	@tests/tools/setup.sh demo
	@echo "demo: building lakewright (the first time this takes 25 to 35 minutes on 2 cores)"
	@cargo build -p lakewright-node --bin lakewright
	@tests/tools/demo.sh $(DEMO_ARGS)

demo-cluster: ## Three nodes on this machine, many shards, one node killed, and the numbers that prove it (a minute and a half)
	@tests/tools/setup.sh
	@cargo build -p lakewright-node --bin lakewright
	@python3 tests/tools/demo_cluster.py $(DEMO_ARGS)

test: ## Every test: units and properties, the crash sample, real clients (times: docs/contributing.md)
	@tests/tools/setup.sh python
	@$(MAKE) --no-print-directory test-rust test-python

test-rust: ## Units, properties, tidy, crash sample
	@tests/tools/setup.sh python
	@echo "test: building (times: docs/contributing.md)"
	@time cargo test --workspace --no-run
	@cargo build -p lakewright-node --bin lakewright
	@time cargo test --workspace

test-python: ## Real clients against a real node: ADBC, pyarrow, grpcurl
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node -p lakewright-tests --bin lakewright --bin faultproxy --bin registers --bin spoiled
	@time $(PYTEST) $(ALONE)
	@time $(MAKE) --no-print-directory --jobs=4 --output-sync test-servers test-apis test-recovery test-rest

# Suites often wait, so four run at a time. Those that time clusters run alone. Those that share the
# servers of conftest.py run in one process, which starts each of them once.
PYTEST := $(VENV)/bin/python -m pytest -q
suites = $(wildcard $(patsubst %,tests/python/%_test.py,$(1)))
ALONE := $(call suites,chaos cluster crash)
SERVERS := $(call suites,conformance partner_events postgres s3 streams taps vectors)
APIS := $(call suites,crm lookups marketplace partner_central* partner_fixtures sitemap standin*)
RECOVERY := $(call suites,backup compat failing_disk joining mishaps new_key snapshot)

test-servers:
	@$(PYTEST) $(SERVERS)

test-apis:
	@$(PYTEST) $(APIS)

test-recovery:
	@$(PYTEST) $(RECOVERY)

test-rest:
	@$(PYTEST) tests/python $(addprefix --ignore=,$(ALONE) $(SERVERS) $(APIS) $(RECOVERY))

sql-compare: ## 2,000 generated queries beside PostgreSQL (about 5 minutes; SQL_ARGS="--seed 2 --count 500", or "--only 17" for one of them)
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node --bin lakewright
	@cd tests/python && $(VENV)/bin/python -m sql_compare $(SQL_ARGS)

lint: ## Formatting, clippy and ruff, warnings are errors (cold: about 8 minutes)
	@tests/tools/setup.sh python
	@cargo fmt --all --check
	@$(VENV)/bin/ruff check --quiet .
	@$(VENV)/bin/ruff format --quiet --check .
	@time cargo clippy --workspace --all-targets -- -D warnings

bench: ## Ingestion against DuckDB on the same work, release build; BENCH_ARGS="throughput" for that alone (first time: about 40 minutes)
	@tests/tools/setup.sh bench
	@cargo build --release -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/bench/bench.py $(BENCH_ARGS)

bench-stream: ## Small commits every 2 s for half an hour: files per partition and query times stay level (STREAM_ARGS="--minutes 6 --every 0.5" for less)
	@tests/tools/setup.sh python
	@cargo build --release -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/bench/stream.py $(STREAM_ARGS)

bench-lineage: ## Lineage walks among 1,000,000 edges, and `explain cell` of 1,000,000 rows (about 30 minutes; LINEAGE_ARGS="--edges 10000" for less)
	@tests/tools/setup.sh python
	@cargo build --release -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/bench/lineage.py $(LINEAGE_ARGS)
	@$(VENV)/bin/python tests/bench/bench.py explain

bench-cluster: ## What three nodes cost against one, batches between nodes, commits, failover, placement (15 minutes; BENCH_ARGS="failover" for that alone)
	@tests/tools/setup.sh python
	@cargo build --release -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/bench/cluster.py $(BENCH_ARGS)

soak-catalog: ## An hour of SIGKILLs against catalog commits (SOAK_SECONDS sets another time)
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/tools/soak_catalog.py --seconds $${SOAK_SECONDS:-3600}

soak-crash: ## Over 60 kills over 100,000 records, compared with an oracle (about 8 minutes)
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node --bin lakewright
	@LAKEWRIGHT_CRASH_RECORDS=100000 LAKEWRIGHT_CRASH_KILLS=80 $(VENV)/bin/python -m pytest -q -s tests/python/crash_test.py

bench-tenants: ## What 10,000 idle tenants cost a node: memory and CPU (about 10 minutes)
	@tests/tools/setup.sh python
	@cargo build --release -p lakewright-node --bin lakewright
	@cd tests/bench && $(VENV)/bin/python tenants.py $(TENANTS_ARGS)

bench-load: ## From a CSV file of 100 MB to the first answer, beside DuckDB and dlt, release build (five minutes)
	@tests/tools/setup.sh load
	@cargo build --release -p lakewright-node --bin lakewright
	@.venv-load/bin/python tests/bench/load.py $(LOAD_ARGS)

bench-search: ## Search beside pgvector, LanceDB and FAISS; a model's speed; how soon changes are found (BEIR=FOLDER: the quality of answers alone)
	@tests/tools/setup.sh search
	@cargo build --release -p lakewright-node --bin lakewright
ifdef BEIR
	@.venv-search/bin/python tests/bench/search_quality.py $(BEIR)
else
	@.venv-search/bin/python tests/bench/search_model.py
	@.venv-search/bin/python tests/bench/search.py $(SEARCH_ARGS)
endif

bench-sources: ## From a put into Kinesis to a query, and a Singer tap beside target-parquet
	@tests/tools/setup.sh sources
	@cargo build --release -p lakewright-node --bin lakewright
	@$(VENV)/bin/python tests/bench/sources.py $(SOURCES_ARGS)

soak-sources: ## The whole conformance suite, with wrong clocks and 20 kills for each kind of source
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node --bin lakewright
	@LAKEWRIGHT_SOURCE_KILLS=20 $(VENV)/bin/python -m pytest -q -s tests/python/conformance_test.py

bench-noisy: ## What a noisy tenant does to its neighbour on one node, release build
	@tests/tools/setup.sh python
	@cargo build --release -p lakewright-node --bin lakewright
	@cd tests/bench && $(VENV)/bin/python noisy.py $(NOISY_ARGS)

chaos: ## Three nodes in real networks under every fault of machines, links, disks, clocks and stores; root (CHAOS_SECONDS, CHAOS_SEED, CHAOS_FAULTS)
	@tests/tools/setup.sh python
	@cargo build -p lakewright-node -p lakewright-tests --bin lakewright --bin registers
	@$(VENV)/bin/python tests/chaos/main.py

container: ## The container image, built and tried with podman or docker (compiles a release build; CONTAINER_BINARY=FILE takes a binary that is there)
	@tests/tools/container.sh $(CONTAINER_BINARY)
