#!/usr/bin/env bash
# Ten workers are reduced to one while another prompt writes and reads as fast as it can. They leave in turn by handing their keys
# over and by dying with all their processes. After each loss every key has its value, and no deleted one is back.
source examples/gikv/testing/prompt.sh
readonly keys=1000
start_cell 3
open_prompt
say start '^10 workers serve'
for ((key = 0; key < keys; ++key)); do
  say "put k$key value $key"
  ((key % 10)) || say "delete k$key"
done > said

touch loaded
while [ -e loaded ]; do gikv <<< 'bench 5'; done > load &
load=$!
for worker in {1..9}; do
  if ((worker % 2)); then kill_worker "$worker"; else say "kill -v $worker" 'is gone'; fi
  (
    for ((key = 0; key < keys; ++key)); do
      if ((key % 10)); then say "get k$key" "^value $key$"; else say "get k$key" '^nothing is stored'; fi
    done
  ) > said || { tail -n 3 said; exit 1; }
  echo "$((10 - worker)) left: all $keys keys are as they were written"
done
say 'kill -v 10' '^this is the last worker'
rm loaded
wait "$load"
grep 'per second' load
if grep 'no answer' load; then exit 1; fi
echo "waiting for the master to clean up"
until [ "$(workers_in_cell)" = 10/ ]; do gikv <<< 'bench 1' > /dev/null; done
