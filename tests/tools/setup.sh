#!/usr/bin/env bash
# Installs the missing prerequisites of a make target. Requires Python and, except for the demos,
# Rust. System packages come from apt-get.
#
# Usage: tests/tools/setup.sh [build|demo|demo-cluster|python|lint|manual|dist|test|engines|dagster|tools|test-long|bench|sql|load|features]
#
# Python environments and npm packages are cached in ~/.cache/lakewright/environments, keyed by
# their requirements, and linked into the repository. A new clone therefore installs nothing.
set -euo pipefail
cd "$(dirname "$0")/../.."
cache=${XDG_CACHE_HOME:-$HOME/.cache}/lakewright/environments

log() { printf 'setup: %s\n' "$*"; }
fail() { log "$@" >&2; exit 1; }
has() { command -v "$1" >/dev/null; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

apt_install() {
  has apt-get || fail "apt-get was not found; install the equivalent of these packages: $*"
  log "installing $* with apt-get"
  local install=(env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends)
  as_root "${install[@]}" "$@" >/dev/null 2>&1 || {
    as_root apt-get update -q >/dev/null
    as_root "${install[@]}" "$@" >/dev/null
  }
}

# cached LINK KEY COMMAND...: runs `COMMAND... DIRECTORY` once per KEY and points LINK to DIRECTORY.
cached() {
  local link=$1 directory
  directory=$cache/${link#.}-$(sha256sum <<<"$2" | cut -c1-12)
  shift 2
  mkdir -p "$cache"
  (
    flock 9
    if [ ! -e "$directory/.ready" ]; then
      log "creating $link"
      rm -rf "$directory"
      "$@" "$directory"
      touch "$directory/.ready"
    fi
    [ -L "$link" ] || rm -rf "$link"
    [ "$link" -ef "$directory" ] || ln -sfn "$directory" "$link"
  ) 9>"$directory.lock"
}

# create_venv REQUIREMENTS DIRECTORY. pip compiles the bytecode, so imports are fast even where
# PYTHONDONTWRITEBYTECODE is set.
create_venv() {
  python3 -m venv "$2"
  echo "$1" >"$2/requirements.txt"
  "$2/bin/pip" install --quiet --disable-pip-version-check --requirement "$2/requirements.txt"
}

# venv LINK REQUIREMENTS_FILE
venv() {
  local requirements
  requirements=$(sed -E 's/ *#.*//; /^$/d' "$2")
  cached "$1" "$interpreter $requirements" create_venv "$requirements"
}

# Tools whose dependencies conflict with those of .venv get one environment each.
tool_venvs() {
  local name
  for name; do venv ".venv-$name" "tests/python/requirements-$name.txt"; done
}

clients() { venv .venv tests/python/requirements.txt; }

# npm_package LINK PACKAGE...
npm_package() {
  local link=$1
  shift
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null ||
    fail "Node.js 26 or later was not found; install it from https://nodejs.org"
  cached "$link" "$*" npm install --loglevel=error --no-audit --no-fund "$@" --prefix
}

# A Kinesis server.
kinesalite() { npm_package .node kinesalite@3.3.3; }

# The tests start their own servers, so the package must not create a system-wide cluster.
postgresql() {
  if compgen -G "/usr/lib/postgresql/*/bin/postgres" >/dev/null; then return; fi
  has apt-get || fail "the tests require Debian's or Ubuntu's postgresql package"
  local settings=/etc/postgresql-common/createcluster.d
  as_root mkdir -p "$settings"
  echo "create_main_cluster = false" | as_root tee "$settings/lakewright.conf" >/dev/null
  apt_install postgresql
  as_root rm "$settings/lakewright.conf"
}

# apt_require PACKAGE...: installs those that are missing.
apt_require() {
  local package missing=()
  for package; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} = 0 ] || apt_install "${missing[@]}"
}

# unpack_deb PACKAGE DIRECTORY: provides a package's programs without starting its service.
unpack_deb() (
  mkdir -p "$2"
  cd "$2"
  apt-get download -q "$1" >/dev/null 2>&1 || {
    as_root apt-get update -q >/dev/null
    apt-get download -q "$1" >/dev/null
  }
  dpkg-deb --extract "$1"_*.deb .
  rm "$1"_*.deb
)

# The names of HAProxy's libraries vary between distributions, so its package lists them.
load_balancer() {
  cached .haproxy haproxy unpack_deb haproxy
  if .haproxy/usr/sbin/haproxy -v >/dev/null 2>&1; then return; fi
  as_root apt-get update -q >/dev/null
  local libraries
  mapfile -t libraries < <(apt-cache depends haproxy | awk '/Depends: lib/ { print $2 }')
  apt_require "${libraries[@]}"
}

postgresql_clients() {
  apt_require libpostgresql-jdbc-java odbc-postgresql unixodbc
  has javac || apt_install default-jdk-headless
  # PgBouncer links these libraries, whose own package names vary between distributions.
  apt_require libc-ares-dev libevent-dev
  cached .pgbouncer pgbouncer unpack_deb pgbouncer
  npm_package .node-postgres pg@8.23.1
  tool_venvs drivers dbt
}

# Loaders, modelling tools and shells that connect to PostgreSQL.
postgresql_tools() {
  postgresql
  tool_venvs drivers tools
  npm_package .node-tools drizzle-kit@0.31.11 drizzle-orm@0.45.4 pg@8.23.1 \
    @malloydata/malloy@0.0.438 @malloydata/db-postgres@0.0.438
}

# conda_install PREFIX PACKAGE...
conda_install() {
  local prefix=$1
  shift
  if [ -e "$prefix/.ready" ]; then return; fi
  has micromamba || fail "micromamba is required to install $*; see https://mamba.readthedocs.io"
  log "installing $* from conda-forge in $prefix"
  as_root "$(command -v micromamba)" create --quiet --yes --prefix "$prefix" --override-channels \
    --channel conda-forge "$@"
  as_root touch "$prefix/.ready"
}

# Debian 12 has neither pgvector nor OpenSearch. Both refuse to run as root, so they are installed
# in a directory that every user can read.
vector_stores() { conda_install /opt/lakewright-tests postgresql=18 pgvector=0.8.1 opensearch=3.5.0; }

# Iceberg readers. Spark uses the Java 17 that comes with Trino, and OpenSearch's HTTP client.
engines() {
  vector_stores
  conda_install /opt/lakewright-trino trino-server=434
  tool_venvs spark
}

deployment_tools() {
  conda_install /opt/lakewright-packaging kubernetes-helm=4.2.0 actionlint=1.7.12 docker-compose=5.5.1
  conda_install /opt/lakewright-kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16
}

# Debian 12 has no mdBook. conda-forge's build saves compiling it.
mdbook() {
  local version=0.5.2 install
  if has micromamba; then
    install=(micromamba create --quiet --yes --override-channels --channel conda-forge "mdbook=$version" --prefix)
  else
    install=(env -u CARGO_TARGET_DIR cargo install --quiet --locked --no-default-features --features search "mdbook@$version" --root)
  fi
  cached .mdbook "mdbook $version" "${install[@]}"
}

test_tools() {
  clients
  has strace || apt_install strace
  has systemd-analyze || apt_install systemd
  compgen -G "/usr/lib/*/faketime/libfaketimeMT.so.1" >/dev/null || apt_install faketime
  has chromium || apt_install chromium
  cached .prometheus prometheus unpack_deb prometheus
  postgresql
  postgresql_clients
  load_balancer
  kinesalite
  npm_package .node-oidc oidc-provider@9.17.0
  tool_venvs taps ministack harlequin cfn-lint
}

# A demo can run a binary that was built elsewhere.
if [[ ${1:-} != demo* ]]; then
  has cargo || fail "cargo was not found; install Rust 1.100 or later from https://rustup.rs"
  has cc || apt_install build-essential
fi
interpreter=$(python3 -c 'import sys; assert sys.version_info >= (3, 11); print(sys.base_prefix, sys.version)' 2>/dev/null) ||
  fail "Python 3.11 or later is required as python3"
python3 -c 'import ensurepip' 2>/dev/null || apt_install python3-venv

case ${1:-build} in
  build | demo-cluster) ;;
  # The mock AWS servers read botocore's API models, and Marketplace uses CBOR.
  demo) venv .venv-standin <(grep -E '^(botocore|cbor2)' tests/python/requirements.txt) ;;
  python) clients ;;
  lint)
    clients
    tool_venvs mypy ;;
  manual) mdbook ;;
  dist)
    clients
    has systemd-analyze || apt_install systemd ;;
  test) test_tools ;;
  engines) engines ;;
  dagster) tool_venvs dagster ;;
  tools)
    clients
    postgresql_tools ;;
  test-long)
    vector_stores
    engines
    deployment_tools
    mdbook
    test_tools
    postgresql_tools
    tool_venvs tap-postgres tap-rest source-faker metricflow superset flightsql-dbapi dagster ;;
  bench)
    clients
    venv .venv-sail tests/bench/requirements-sail.txt ;;
  sql)
    clients
    venv .venv-sql <(grep -E '^(adbc|duckdb|pyarrow)' tests/python/requirements.txt; cat tests/bench/requirements-sql.txt) ;;
  load) venv .venv-load tests/bench/requirements-load.txt ;;
  features)
    clients
    postgresql
    venv .venv-ducklake tests/bench/requirements-ducklake.txt ;;
  *) fail "unknown target: $1" ;;
esac
