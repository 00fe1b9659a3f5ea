#!/usr/bin/env bash
# The mistake is found at once, and what remains of it is one fault.
set -euo pipefail
simulation=$1
cd "$TEST_TMPDIR"
"$OLDPWD/$simulation" run --seeds 0..1 > found && exit 1
grep -q 'seed 0: service.promise at .*: writer [23] wrote after another had the lock' found
"$OLDPWD/$simulation" shrink 0 --out small.plan > shrunk
grep -qE '^service.promise: [0-9]+ items became [0-9] in ' shrunk || { cat shrunk; exit 1; }
[ "$(grep -c '^fault' small.plan)" = 1 ] || { cat small.plan; exit 1; }
"$OLDPWD/$simulation" replay small.plan > replayed && exit 1
grep -q 'VIOLATION of service.promise' replayed
