#!/usr/bin/env bash
# The mistake is found, and what remains of it is one pause, as docs/properties.md says.
set -euo pipefail
simulation=$1
cd "$TEST_TMPDIR"
"$OLDPWD/$simulation" run --seeds 256..257 > found && exit 1
grep -q 'seed 256: service.promise at .*: writer 3 wrote after another had the lock' found
"$OLDPWD/$simulation" shrink 256 --out pause.plan > shrunk
grep -qE '^service.promise: [0-9]{3} items became [0-9] in ' shrunk || { cat shrunk; exit 1; }
[ "$(grep -o '^fault { kind: [A-Z_]*' pause.plan)" = 'fault { kind: PAUSE' ] || { cat pause.plan; exit 1; }
"$OLDPWD/$simulation" replay pause.plan > replayed && exit 1
grep -q 'VIOLATION of service.promise' replayed
