# Runs checks, several at a time, and reports their progress, times and counts. Source it after lib.sh.
# shellcheck shell=bash
#
# A stage is a function `stage_NAME` that starts checks. Results go through files in $work, because checks run in subshells.

work=$(mktemp -d "${TMPDIR:-/tmp}/bramah-test.XXXXXX")
mkdir "$work/running"
touch "$work"/{passed,failed,skipped,times,endings}
stage='' background=()

stop_checks() {
  local group
  for group in $(jobs -p); do kill -TERM -- "-$group" 2> /dev/null || true; done
  wait 2> /dev/null
  rm -rf "$work"
}
trap stop_checks EXIT

# record passed|failed|skipped TEXT: counts one result.
record() { printf '%s\n' "$2" >> "$work/$1"; }

# record_skips WHERE LOG: counts the tests that GoogleTest skipped according to LOG, each with its reason.
record_skips() {
  awk -v where="$1" '
    /^\[ RUN / { reason = "" }
    previous ~ /: Skipped$/ && NF && !/^\[/ { reason = ": " $0 }
    /^\[  SKIPPED \] .* ms\)$/ { print where " " $4 reason }
    { previous = $0 }' "$2" >> "$work/skipped"
}

# excerpt LOG: its end, without Bazel's progress and the tests that passed.
excerpt() {
  grep -avE -e '^\[[0-9,]+ / [0-9,]+\] |^(INFO|Loading|Analyzing): |^//.* PASSED in ' \
    -e '^\[( +RUN | +OK |-+\])|^ok  |^Note: Google Test filter|^$' "$1" | tail -n 200 | sed 's/^/      /'
}

# cpu_ticks PID: the CPU time of that process and of all children that it has waited for; 0 if there is no such process.
cpu_ticks() { sed 's/.*) //' "/proc/$1/stat" 2> /dev/null | awk '{ sum = $12 + $13 + $14 + $15 } END { print sum + 0 }' || true; }

# The process id of this workspace's Bazel server. Unlike `bazel info`, this does not start one.
bazel_server() { cat bazel-out/../../../server/server.pid.txt 2> /dev/null || echo none; }

# check NAME COMMAND...: one counted check; fails if COMMAND does. Its output is shown only then. `set -e` is off in COMMAND.
# Compilers and tests are children of Bazel's server, so the CPU time that the server gains meanwhile counts too.
check() {
  local server before after status=0
  server=$(bazel_server)
  before=$(cpu_ticks "$server")
  (run_check "$@") || status=$?
  [ "$(bazel_server)" = "$server" ] || before=0
  after=$(cpu_ticks "$(bazel_server)")
  echo "$stage $SECONDS $SECONDS $((after > before ? after - before : 0))" >> "$work/times"
  return "$status"
}

# Needs a subshell of its own, whose CPU time is then that of the check alone.
run_check() {
  local name=$1 log="$work/running/$stage: ${1//\// }" start=$SECONDS shell=$BASHPID status=0
  "${@:2}" > "$log" 2>&1 || status=$?
  echo "$stage $start $SECONDS $(cpu_ticks "$shell")" >> "$work/times"
  if [ "$status" -eq 0 ]; then
    record passed "$name"
    printf 'ok    %-11s %-60s %4d s\n' "$stage" "$name" $((SECONDS - start))
  else
    record failed "$name: tools/test $stage"
    printf 'FAIL  %-11s %-60s %4d s\n%s\n' "$stage" "$name" $((SECONDS - start)) "$(excerpt "$log")"
    printf '%s: %s\n%s\n' "$stage" "$name" "$(excerpt "$log" | tail -n 10)" >> "$work/endings"
  fi
  rm -f "$log"
  return "$status"
}

# spawn COMMAND...: starts it in a process group of its own, which stop_checks can end as a whole.
spawn() {
  set -m
  "$@" < /dev/null &
  set +m
}

# check_in_background NAME COMMAND...: `check`, while later checks go on. COMMAND must not call Bazel in this workspace.
check_in_background() {
  spawn run_check "$@"
  background+=($!)
}

wait_for_background() {
  [ ${#background[@]} -eq 0 ] || wait "${background[@]}" || true
  background=()
}

# Prints the last line of each running check twice a minute.
show_progress() {
  local log
  while sleep 30 && kill -0 $$ 2> /dev/null; do
    for log in "$work"/running/*; do
      [ ! -e "$log" ] || printf '      [%4d s] %.115s\n' "$SECONDS" "${log##*/} ... $(tail -n 1 "$log" 2> /dev/null)"
    done
  done
}

# Ends with the counts; fails if a check failed or was killed before it had a result.
summary() {
  local log
  for log in "$work"/running/*; do [ ! -e "$log" ] || record failed "${log##*/}: was killed"; done
  printf '\n== summary after %d s; stages overlap\n' "$SECONDS"
  sort -s -k 2,2n "$work/times" | awk -v hertz="$(getconf CLK_TCK)" '
    !($1 in first) { order[++count] = $1; first[$1] = $2 }
    $3 > last[$1] { last[$1] = $3 }
    { cpu[$1] += $4 / hertz }
    END {
      for (i = 1; i <= count; ++i) {
        name = order[i]
        printf "%-11s %4d s %7.1f CPU s\n", name, last[name] - first[name], cpu[name]
      }
    }'
  sed 's/^/skipped: /' "$work/skipped"
  sed 's/^[^ ]/last lines of &/' "$work/endings"  # The end of a long log may be all that its reader gets.
  sed 's/^/failed: /' "$work/failed"
  echo "$(wc -l < "$work/passed") passed, $(wc -l < "$work/failed") failed, $(wc -l < "$work/skipped") skipped"
  [ ! -s "$work/failed" ]
}

# run_stages NAME...: runs all of them, also after a failure, and prints the summary.
run_stages() {
  echo "== stages: $*"
  spawn show_progress
  for stage in "$@"; do
    "stage_$stage" || [ -s "$work/failed" ] || record failed "could not start its checks: tools/test $stage"
  done
  wait_for_background
  summary
}
