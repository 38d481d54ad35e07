# Lakewright: `make help` lists the targets.
SHELL := /bin/bash
export CARGO_TARGET_DIR ?= $(CURDIR)/target
VENV := $(CURDIR)/.venv

# The seed selects the sample of long tests and the cases of the property tests.
export PROPTEST_RNG_SEED ?= $(or $(LAKEWRIGHT_TEST_SEED),1)
# Tests often wait for a node, so there are two more workers than cores, and at most one per 1.5 GB.
TEST_JOBS ?= $(shell awk -v jobs=$$(($$(nproc) + 2)) \
	'/^MemTotal:/ { fit = int($$2 / 1500000); print (fit < jobs ? fit : jobs) }' /proc/meminfo)
# Without cached bytecode, every worker and mock server would compile its modules again.
PYTEST := env -u PYTHONDONTWRITEBYTECODE $(VENV)/bin/python -m pytest -q -ra --durations=15 tests/python
# Runs one tier of tests/python/tiers.py: the timing-sensitive tests one at a time, then the others
# in parallel. A failure in the first pass does not prevent the second.
pytest = $(PYTEST) --tier=$(1) -m serial; serial=$$?; \
	$(PYTEST) --tier=$(1) -m 'not serial' -n $(TEST_JOBS) --no-loadscope-reorder && exit $$serial
# Each worker runs three nodes.
PYTEST_CLUSTER = $(PYTEST) -rfE --tier=short --cluster -n $$((($(TEST_JOBS) + 1) / 2)) --no-loadscope-reorder
PAUSED_TIME := -p lakewright-paused-time --features paused --tests
DEMO_ENV = $(if $(LAKEWRIGHT),LAKEWRIGHT_BINARY="$(LAKEWRIGHT)")
# Runs a command that compiles, then keeps the target directory within its budget.
pruned = $(1); status=$$?; tests/tools/prune_target.py; exit $$status

.NOTPARALLEL:
.PHONY: help setup demo demo-cluster demo-binary check test test-build test-rust test-python test-long test-cluster dist test-dist test-install manual reference sql-compare lint lint-types bench bench-all bench-binary bench-features bench-seller bench-sql bench-dashboard bench-catalog bench-cluster bench-tenants bench-noisy bench-load bench-scale bench-small bench-search bench-replication soak-sources soak-catalog soak-crash soak-tables chaos container

help: ## List the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /  \1\t/' | expand -t 16

setup: ## Install the tools and Python environments for `make test`
	@tests/tools/setup.sh test

demo: demo-binary ## Connect a seller's mock AWS account, and show its MRR, payouts and forecast (LAKEWRIGHT=FILE uses a built binary)
	@tests/tools/setup.sh demo
	@$(DEMO_ENV) .venv-standin/bin/python tests/tools/demo.py $(DEMO_ARGS)

demo-cluster: demo-binary ## Run three local nodes, kill one, verify that no record is lost, and query on all three (LAKEWRIGHT=FILE as for demo)
	@tests/tools/setup.sh demo-cluster
	@$(DEMO_ENV) python3 tests/tools/demo_cluster.py $(DEMO_ARGS)

demo-binary:
ifdef LAKEWRIGHT
	@[ -f "$(LAKEWRIGHT)" ] && [ -x "$(LAKEWRIGHT)" ] || { echo "demo: LAKEWRIGHT=$(LAKEWRIGHT) is not an executable file" >&2; exit 1; }
else
	@tests/tools/before_build.sh
	@tests/tools/setup.sh
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
endif

check: ## Lint and test only what has changed (BASE=COMMIT; CHECK_ARGS=--dry-run shows the selection)
	@tests/tools/setup.sh lint
	@$(call pruned,tests/tools/check_changed.py --jobs $(TEST_JOBS) $(addprefix --base=,$(BASE)) $(CHECK_ARGS))

test: test-rust test-python ## Test every feature with real clients (LAKEWRIGHT_TEST_SEED selects the sample of long tests)

test-build:
	@tests/tools/setup.sh test
	@$(call pruned,time cargo build --workspace --bins --tests)
	@$(call pruned,cargo build $(PAUSED_TIME))

test-rust: test-build ## Run only the Rust part of `make test`
	@time cargo test --workspace --no-fail-fast
	@cargo test $(PAUSED_TIME)

test-python: test-build ## Run only the Python part of `make test`
	@$(call pytest,short)
	@$(PYTEST) -rfE --tier=short --cluster-sample

test-long: ## Run all other tests: kill matrices, chaos, source conformance, vector stores (needs micromamba and sudo)
	@tests/tools/setup.sh test-long
	@$(call pruned,time cargo build --workspace --bins --tests)
	@tests/tools/check_container.sh
	@($(call pytest,long)); long=$$?; $(PYTEST_CLUSTER) && exit $$long

test-cluster: test-build ## Run the short tier on three nodes behind a load balancer, as `make test-long` does
	@$(PYTEST_CLUSTER)

dist: ## Build a tarball, a wheel and a .deb in dist/ (DIST_BINARY=FILE skips the release build; DIST_ARGS=--fast)
	@tests/tools/setup.sh
ifndef DIST_BINARY
	@$(call pruned,cargo build --release --locked -p lakewright-node --bin lakewright)
endif
	@python3 packaging/dist.py "$(or $(DIST_BINARY),$(CARGO_TARGET_DIR)/release/lakewright)" $(DIST_ARGS)

test-dist: ## Install each package in dist/ outside the checkout, and run the README's first steps
	@tests/tools/setup.sh dist
	@LAKEWRIGHT_DIST="$(CURDIR)/dist" $(VENV)/bin/python -m pytest -q tests/python/distribution/packages_long_test.py

test-install: ## Do the same for `cargo install --git` of the last commit (INSTALL_ARGS=--debug skips the release build)
	@tests/tools/setup.sh python
	@LAKEWRIGHT_INSTALL_ARGS="$(INSTALL_ARGS)" $(VENV)/bin/python -m pytest -q -s tests/python/distribution/cargo_install.py

manual: ## Build the manual as a searchable site in site/
	@tests/tools/setup.sh manual
	@.mdbook/bin/mdbook build docs

reference: ## Regenerate the reference pages of the manual
	@tests/tools/setup.sh python
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@$(VENV)/bin/python tests/python/reference/generate.py

sql-compare: ## Compare 2,000 generated queries with PostgreSQL (SQL_ARGS="--seed 2 --count 500", "--only 17" or "--low-memory")
	@tests/tools/setup.sh test
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@cd tests/python && $(VENV)/bin/python -m sql_compare $(SQL_ARGS)

lint: lint-types ## Check formatting, dependency features, clippy, ruff and mypy; warnings are errors
	@cargo fmt --all --check
	@$(VENV)/bin/ruff check --quiet .
	@$(VENV)/bin/ruff format --quiet --check .
	@$(VENV)/bin/python tests/tools/check_features.py
	@$(call pruned,time cargo clippy --workspace --all-targets --target-dir "$(CARGO_TARGET_DIR)/lint" -- -D warnings)

lint-types:
	@tests/tools/setup.sh lint
	@.venv-mypy/bin/mypy --strict --python-version 3.11 --cache-dir /dev/null --no-error-summary \
		packaging/dist.py tests/tools/check_changed.py tests/tools/prune_target.py

bench-all: bench-binary ## Run every benchmark that the manual reports, and keep the outputs in bench-data/results (LAKEWRIGHT=FILE uses a built binary)
	@tests/bench/all.sh

bench-binary:
ifndef LAKEWRIGHT
	@tests/tools/setup.sh
	@$(call pruned,cargo build --release -p lakewright-node --bin lakewright)
endif

ifdef LAKEWRIGHT
bench: export LAKEWRIGHT_BINARY = $(abspath $(LAKEWRIGHT))
bench-%: export LAKEWRIGHT_BINARY = $(abspath $(LAKEWRIGHT))
endif

bench: bench-binary ## Compare ingestion with DuckDB (BENCH_ARGS="throughput" runs one benchmark)
	@tests/tools/setup.sh bench
	@$(VENV)/bin/python tests/bench/bench.py $(BENCH_ARGS)

bench-features: bench-binary ## Time every feature through each interface, on two sizes and against peers (BENCH_ARGS="--seed 2 --only undo")
	@tests/tools/setup.sh features
	@$(VENV)/bin/python tests/bench/features.py $(BENCH_ARGS)

bench-seller: bench-binary ## Measure what a change and a new day cost in a seller's marts (BENCH_ARGS="--customers 100 --once")
	@tests/tools/setup.sh python
	@$(VENV)/bin/python tests/bench/seller.py $(BENCH_ARGS)

bench-catalog: ## Measure the catalog's size and load time as commits accumulate (BENCH_ARGS=500000 sets the runs, BENCH_ARGS="busy 20" streams into 20 tables)
	@tests/tools/setup.sh
	@$(call pruned,cargo run --release -p lakewright-tests --bin catalog-growth -- $(BENCH_ARGS))

bench-cluster: bench-binary ## Measure failover and the read barrier (BENCH_ARGS="failover" runs one)
	@tests/tools/setup.sh python
	@$(VENV)/bin/python tests/bench/cluster.py $(BENCH_ARGS)

soak-catalog: ## Kill a node repeatedly during catalog commits for an hour (or SOAK_SECONDS)
	@tests/tools/setup.sh python
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@$(VENV)/bin/python tests/tools/soak_catalog.py --seconds $${SOAK_SECONDS:-3600}

soak-crash: ## Kill a node over 60 times while it ingests 100,000 records, then verify the tables
	@tests/tools/setup.sh python
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@LAKEWRIGHT_CRASH_RECORDS=100000 LAKEWRIGHT_CRASH_KILLS=80 $(VENV)/bin/python -m pytest -q -s tests/python/crash_test.py

soak-tables: ## Compare tables with a model through random loads, undos, kills and restores (SEEDS=1-200 STEPS=25)
	@tests/tools/setup.sh test
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@LAKEWRIGHT_MODEL_SEEDS=$(or $(SEEDS),1-200) LAKEWRIGHT_MODEL_STEPS=$(or $(STEPS),25) \
		$(VENV)/bin/python -m pytest -q -n $(TEST_JOBS) tests/python/transactions/{model,model_long,doors,restricted,statements_long}_test.py

bench-tenants: bench-binary ## Measure the memory and CPU usage of 10,000 idle tenants
	@tests/tools/setup.sh python
	@cd tests/bench && $(VENV)/bin/python tenants.py $(TENANTS_ARGS)

bench-sql: bench-binary ## Check and time TPC-H and web log queries against DuckDB (BENCH_ARGS="--suite tpch --scale 0.1")
	@tests/tools/setup.sh sql
	@.venv-sql/bin/python tests/bench/sql.py $(BENCH_ARGS)

bench-dashboard: bench-binary ## Compare dashboard queries and key lookups with DuckDB and PostgreSQL (BENCH_ARGS="--rows 100000")
	@tests/tools/setup.sh test
	@$(VENV)/bin/python tests/bench/dashboard.py $(BENCH_ARGS)

bench-load: bench-binary ## Compare the time from a 100 MB CSV file to the first query result with DuckDB and dlt
	@tests/tools/setup.sh load
	@.venv-load/bin/python tests/bench/load.py $(LOAD_ARGS)

bench-scale: bench-binary ## Measure a growing table, 1 GiB loads, a PostgreSQL snapshot and two nodes (BENCH_ARGS="growth --loads 8" runs part)
	@tests/tools/setup.sh test
	@$(VENV)/bin/python tests/bench/scale.py $(BENCH_ARGS)

bench-small: bench-binary ## Measure one-row inserts, the time from ten rows to a view, and the CPU time of pushes (BENCH_ARGS="stream" runs one)
	@tests/tools/setup.sh test
	@$(VENV)/bin/python tests/bench/small.py $(BENCH_ARGS)

bench-search: bench-binary ## Measure the relevance of search on a data set in BEIR format (BEIR=FOLDER)
	@tests/tools/setup.sh python
	@$(VENV)/bin/python tests/bench/search_quality.py $(BEIR) $(SEARCH_ARGS)

bench-replication: bench-binary ## Measure the lag of PostgreSQL replication under pgbench
	@tests/tools/setup.sh test
	@$(VENV)/bin/python tests/bench/replication.py $(BENCH_ARGS)

soak-sources: ## Run the conformance suite with clock skew and 20 kills for every source
	@tests/tools/setup.sh test
	@$(call pruned,cargo build -p lakewright-node --bin lakewright)
	@LAKEWRIGHT_SOURCE_KILLS=20 $(VENV)/bin/python -m pytest -q -s tests/python/conformance_test.py

bench-noisy: bench-binary ## Measure how a busy tenant affects another tenant on the same node
	@tests/tools/setup.sh python
	@cd tests/bench && $(VENV)/bin/python noisy.py $(NOISY_ARGS)

chaos: ## Inject process, network, disk, clock and object store faults into three nodes (needs root; CHAOS_SECONDS, CHAOS_SEED, CHAOS_FAULTS)
	@tests/tools/setup.sh test
	@$(call pruned,cargo build -p lakewright-node -p lakewright-tests --bin lakewright --bin registers)
	@$(VENV)/bin/python tests/chaos/main.py

container: ## Build and test the container image with podman or docker (CONTAINER_BINARY=FILE skips the release build)
	@tests/tools/container.sh $(CONTAINER_BINARY)
