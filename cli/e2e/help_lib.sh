# What the tests of help pages and remedies share. Source it with the program as $1. It puts that program on PATH, and enters an
# empty directory.
# shellcheck shell=bash
set -euo pipefail
unset "${!BRAMAH_@}"
PATH=$(dirname "$(realpath -s "$1")"):$PATH
source_root=$PWD
scratch=$(mktemp -d -p "${TEST_TMPDIR:-/tmp}")
cd "$scratch"
# A busy machine can keep a cell from answering within the default.
export BRAMAH_TIMEOUT=60s

stop_all() {
  jobs -p | xargs -r kill 2> /dev/null || true
  [ -z "${BRAMAH_CELL_DIR:-}" ] || bramah cell down &> /dev/null || true
  wait
}
trap 'stop_all; rm -rf "$scratch"' EXIT

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# await COMMAND...: waits until the command succeeds. Only a failure reaches the deadline.
await() {
  local deadline=$((SECONDS + 60))
  until "$@" &> /dev/null; do
    [ $SECONDS -lt $deadline ] || fail "gave up waiting for: $*"
    sleep 0.05
  done
}

# start TEXT LINE: runs the command line in the background until it has printed TEXT. Its process id is in $started.
start() {
  local log
  log=$(mktemp -p .)
  bash -c "exec $2" > "$log" 2>&1 &
  # shellcheck disable=SC2034  # The tests use it.
  started=$!
  (await grep -qF -- "$1" "$log") || fail "$2: $(cat "$log")"
}

stop() {
  kill "$1"
  wait "$1" || true
}

# The lines under "Examples:" in the help of a subcommand.
examples_of() { bramah help "$@" | sed -n '/^Examples:$/,/^$/s/^  //p'; }

# Prints the subcommands below one, at any depth, each as it is typed.
pages_below() {
  local name headings='Subcommands|Simulate|Use a cell|Operate a cell'
  bramah "$@" --help | grep '^Usage: .*SUBCOMMAND' > /dev/null || return 0
  for name in $(bramah "$@" --help | sed -nE "/^($headings):\$/,/^\$/s/^  ([a-z][a-z-]*) .*/\1/p"); do
    echo "${*:+$* }$name"
    pages_below "$@" "$name"
  done
}

copy_zookeeper_data() { cp -rL "$source_root/testdata/zookeeper" "$1"; }
