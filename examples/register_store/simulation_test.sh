#!/usr/bin/env bash
# The store passes, the default seeds find each of its bugs, and the hunt of the manual goes as the manual says.
# usage: simulation_test.sh MANUAL SIMULATION BUG...
set -euo pipefail
readonly root=$PWD manual=$PWD/$1 correct=$PWD/$2
cd "$TEST_TMPDIR"
fails() { ! "$@"; }

"$correct" run --seeds 0..200 | tee swept
fails grep 'marks that no seed' swept
"$correct" run --seeds 0..100 --profile service-disks
echo 'duration: 3s replicas: 1 clients: 3' > calm.plan
"$correct" run --plan calm.plan --seeds 0..2 | grep 'marks that no seed has reached: fenced, recovered'

for bug in "${@:3}"; do
  name=${bug##*/}
  fails "$root/$bug" run --seeds 0..2000 --stop-on-first > "$name.found"
  seed=$(sed -n 's/^seed \([0-9]*\): service.promise.*/\1/p' "$name.found" | sort -n | head -n 1)
  "$root/$bug" shrink "$seed" --out "$name.plan" | tee "$name.shrunk"
  "$correct" replay "$name.plan" | tail -n 2
done

readonly buggy=${correct%/*}/forgotten_promise
grep -q "^$(grep -o 'seed [0-9]*: service.promise' "$manual")" forgotten_promise.found
grep -qF "$(grep -o '[0-9]* items became [0-9]*' "$manual")" forgotten_promise.shrunk
fails "$buggy" replay forgotten_promise.plan > timeline
grep -E '^    [0-9]\.[0-9]{6}  ' "$manual" > quoted
fails grep -vxFf timeline quoted
grep -oE -e '--until .* # .*' "$manual" > states
while read -r _ time _ process _ expected; do
  "$buggy" replay forgotten_promise.plan --until "$time" --state "$process" | grep -F "$expected"
done < states
[[ -s quoted && -s states ]]

grep -E '^    (duration|workload|fault|expect)' "$manual" > marks.plan
"$correct" replay marks.plan | tail -n 1
read -r -a compare < <(sed -n 's/^    simulation compare//p' "$manual")
"$correct" compare "${compare[@]}" | grep -E '^service write latency, median'

# Two runs that differ only in what the service does.
"$correct" replay forgotten_promise.plan --trace correct.jsonl > /dev/null
fails "$buggy" replay forgotten_promise.plan --trace buggy.jsonl > /dev/null
fails "$correct" diff correct.jsonl buggy.jsonl > parted
grep 'service message from=c3 text=promise' parted
