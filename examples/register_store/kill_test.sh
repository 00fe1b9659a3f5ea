#!/usr/bin/env bash
# Three real processes keep what they have acknowledged when their leader is killed, and when all of them are.
set -euo pipefail
readonly bramah=$PWD/$1 store=$PWD/$2
cd "$TEST_TMPDIR"
declare -a pids inputs outputs
trap 'kill "${pids[@]}" 2> /dev/null' EXIT

exec {cell}< <(exec "$bramah" cell up -n 1 --dir cell 2> cell.log)
pids[0]=$!
until [[ ${line:-} == export\ BRAMAH_ENDPOINTS=* ]]; do read -r line <&"$cell"; done
eval "$line"

# The cell has its port at one loopback address only, so the stores can have the same port at three others.
readonly port=${BRAMAH_ENDPOINTS##*:}
readonly endpoints=(127.0.0.{2,3,4}:"$port")
mkfifo log
exec {log}<> log

start() {
  local input output
  rm -f "in$1" "out$1"
  mkfifo "in$1" "out$1"
  "$store" "$1" "data$1" "${endpoints[@]}" < "in$1" > "out$1" 2>&"$log" &
  pids[$1]=$!
  exec {input}> "in$1" {output}< "out$1"
  inputs[$1]=$input outputs[$1]=$output
}

crash() {
  kill -KILL "${pids[$1]}"
  wait "${pids[$1]}" || true
}

# Sets `leader` to the process that serves next.
await_leader() {
  local line=
  until [[ $line =~ process\ ([1-3])\ serves$ ]]; do
    read -r -t 60 line <&"$log"
    echo "$line"
  done
  leader=${BASH_REMATCH[1]}
}

# ask PROCESS COMMAND PATTERN
ask() {
  local answer
  echo "$2" >&"${inputs[$1]}"
  read -r -t 60 answer <&"${outputs[$1]}"
  echo "$1: $2: $answer"
  [[ $answer =~ $3 ]]
}

for process in 1 2 3; do start "$process"; done
await_leader
ask "$leader" "put colour green" '^ok green$'
ask $((leader % 3 + 1)) "get colour" '^error: this process is not the leader'

former=$leader
crash "$former"
await_leader
ask "$leader" "get colour" '^ok green$'
ask "$leader" "put colour blue" '^ok blue$'

# The former leader has missed the last put, and the present one does not come back.
third=$((6 - former - leader))
crash "$third"
crash "$leader"
start "$former"
start "$third"
await_leader
ask "$leader" "get colour" '^ok blue$'
