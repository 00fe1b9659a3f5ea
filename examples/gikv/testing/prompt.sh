# shellcheck shell=bash
# For tests that talk with the prompt. Their arguments are the programs `bramah` and `gikv`.
set -euo pipefail
bramah=$PWD/$1 program=$PWD/$2
cd "$TEST_TMPDIR"

gikv() { "$program"; }

# start_cell REPLICAS
start_cell() {
  local line
  exec 3< <(exec "$bramah" cell up -n "$1" --dir cell 2> log)
  cell=$!
  trap 'kill "$cell"' EXIT
  while read -r line <&3; do
    if [[ $line == export\ BRAMAH_ENDPOINTS=* ]]; then break; fi
  done
  eval "$line"
}

stop_cell() {
  trap - EXIT
  kill "$cell"
  cat <&3 > /dev/null
}

# The prompt that `say` and `hear` talk with.
open_prompt() {
  mkfifo typed shown
  gikv < typed > shown &
  exec 4> typed 5< shown
  hear '^GIKV keeps keys'
}

# hear PATTERN: the next line of the prompt is like that. It is left in $heard.
hear() {
  read -r heard <&5
  echo "$heard"
  [[ $heard =~ $1 ]] || { echo "expected: $1"; exit 1; }
}

# say LINE [PATTERN...]: one pattern for each line of the answer.
say() {
  local pattern
  echo "gikv> ${1:0:80}"
  echo "$1" >&4
  for pattern in "${@:2}"; do hear "$pattern"; done
}

workers_in_cell() { "$bramah" ls /ls/local/GIKV/Worker; }

# kill_worker NUMBER...: all their processes at once.
kill_worker() {
  local worker directory file card pids=()
  for worker in "$@"; do
    directory=/ls/local/GIKV/Worker/$worker
    for file in ViewServer $("$bramah" ls "$directory/Backup" | sed 's,^,Backup/,'); do
      card=$("$bramah" cat "$directory/$file")
      pids+=("${card#* }")
    done
  done
  kill -KILL "${pids[@]}"
}
