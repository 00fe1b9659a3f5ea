# A local cell for benchmarks, in the folder $work. It and all other background jobs end with the script. Source it after lib.sh.
# If the script fails, the folder stays, with the logs of all processes.
# shellcheck shell=bash
unset "${!BRAMAH_@}"
work=$(mktemp -d "${TMPDIR:-/tmp}/bramah-bench.XXXXXX")
end_bench() {
  local status=$?
  jobs -p | xargs -r kill 2> /dev/null || true
  wait
  if ((status == 0)); then rm -rf "$work"; else echo "the logs are in $work; remove it when you have read them" >&2; fi
}
trap end_bench EXIT

# build_load TARGET: builds the program, and copies it to $work.
build_load() {
  bazel build --noshow_progress "$1" 2> /dev/null || die "$1 does not build; see bazel build $1"
  cp "bazel-bin/${1/://}" "$work"
}

# await FILE PATTERN: until the latest background job prints it.
await() {
  until grep -qs "$2" "$work/$1"; do
    kill -0 $! 2> /dev/null || die "$(tail -n 1 "$work/$1")"
    sleep 0.05
  done
}

# start_cell PROGRAM: sets $bramah and the cell's environment variables.
start_cell() {
  bramah=$1
  [ -x "$bramah" ] || die "there is no program $bramah; run make build first"
  "$bramah" cell up -n 3 --dir "$work/cell" > "$work/cell.txt" 2>&1 &
  await cell.txt ^master:
  eval "$(grep ^export "$work/cell.txt")"
}
