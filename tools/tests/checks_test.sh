#!/usr/bin/env bash
# tools/test counts and names what passed, failed and was skipped, also in the background and in packages that Bazel never loaded.
set -euo pipefail

fail() { echo "$*"; exit 1; }

mkdir -p "$TEST_TMPDIR/checkout/tools"
cp -L tools/{checks.sh,lib.sh,test} "$TEST_TMPDIR/checkout/tools"
cd "$TEST_TMPDIR/checkout"

# stub FILE STATUS: a program that prints standard input and ends with STATUS.
stub() {
  { echo '#!/bin/sh'; echo "cat <<'END'"; cat; echo END; echo "exit $2"; } > "$1"
  chmod +x "$1"
}

# counts SUMMARY STAGE...: the last line of tools/test, and an exit code that agrees with it.
counts() {
  local status=0 expected=1
  said=$(BAZEL=$PWD/bazel TMPDIR=$TEST_TMPDIR tools/test "${@:2}" 2>&1) || status=$?
  [[ $1 != *' 0 failed'* ]] || expected=0
  [ "$status $(tail -n 1 <<< "$said")" = "$expected $1" ] || fail "expected '$1', got exit $status after: $said"
}

shows() { grep -qE -- "$1" <<< "$said" || fail "expected '$1' in: $said"; }

# Each target counts, and so does the run of Bazel as a whole.
stub bazel 0 << 'END'
//core/base:bytes_test                                          (cached) PASSED in 0.1s
//core/base:hash_test                                                    PASSED in 0.1s
END
counts "3 passed, 0 failed, 0 skipped" bazel
shows '^bazel +[0-9]+ s +[0-9.]+ CPU s$'

mkdir -p bazel-testlogs/core/base/hash_test
cat > bazel-testlogs/core/base/hash_test/test.log << 'END'
[ RUN      ] Hash.NeedsRoot
./core/base/hash_test.cc:9: Skipped
run the test as root
[  SKIPPED ] Hash.NeedsRoot (0 ms)
[  SKIPPED ] 1 test, listed below:
[  SKIPPED ] Hash.NeedsRoot
END
counts "3 passed, 0 failed, 1 skipped" bazel
shows '^skipped: //core/base:hash_test Hash.NeedsRoot: run the test as root$'
rm -r bazel-testlogs

# The cause of a failure is not lost among the lines of progress that follow it.
{ echo 'hash_test.cc:7: Failure'; seq -f '[%g / 999] Compiling' 500; cat; } << 'END' | stub bazel 3
//core/base:bytes_test                                          (cached) PASSED in 0.1s
//core/base:hash_test                                                    FAILED in 0.1s
END
counts "1 passed, 2 failed, 0 skipped" bazel
shows 'hash_test.cc:7: Failure'
shows '^failed: .*bazel test //core/base:hash_test$'

# A BUILD file that does not load: its tests are not even named.
stub bazel 1 << 'END'
ERROR: package contains errors: core/lock
//core/base:bytes_test                                          (cached) PASSED in 0.1s
END
counts "1 passed, 1 failed, 0 skipped" bazel

# Nothing came of it, and nothing says why.
stub bazel 37 < /dev/null
counts "0 passed, 1 failed, 0 skipped" bazel

# Checks in the background.
stub tools/rules 0 < /dev/null
stub tools/features 1 <<< 'a row has no test'
counts "1 passed, 1 failed, 0 skipped" features rules
shows 'a row has no test'
said=${said#*== summary}
shows '^last lines of features: '
shows '^ +a row has no test$'
printf '%s\n' '#!/bin/sh' 'kill -KILL $PPID' > tools/features
counts "1 passed, 1 failed, 0 skipped" features rules

# A program that does not build is built once, and nothing runs with an older one.
stub tools/build 1 < /dev/null
counts "0 passed, 1 failed, 0 skipped" readme demo

# CPU time goes to the stage that used it: a second in the background, and a second in a server that is no child of the run.
printf '%s\n' '#!/bin/sh' '(ulimit -t 1; while :; do :; done)' 'echo > "${DONE:-features_done}"' > tools/features
printf '%s\n' '#!/bin/sh' 'echo > request; cat response features_done' > bazel
mkfifo request response features_done
mkdir -p base/{server,execroot/bramah/bazel-out}
ln -s base/execroot/bramah/bazel-out .
while read -r < request; do DONE=/dev/null tools/features 2> /dev/null; echo > response; done &
trap 'kill $!' EXIT
echo $! > base/server/server.pid.txt
echo > request && cat response  # what the server used before the run does not count
counts "3 passed, 0 failed, 0 skipped" features rules bazel
for stage in features bazel; do shows "^$stage .* (0\.[6-9]|1\.[0-5]) CPU s$"; done
shows '^rules .* 0\.[0-4] CPU s$'
