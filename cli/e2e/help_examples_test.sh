#!/usr/bin/env bash
# Every help page has an example, and each example works as it is printed. The ports are fixed, so the test has its own network.
started=''  # The function start sets it.
source cli/e2e/help_lib.sh "$1"

# try PAGE [TEXT]: runs the examples of the page. With TEXT, the last one keeps running, and has to print that.
try() {
  local lines i
  # shellcheck disable=SC2086  # A page has one or two words.
  mapfile -t lines < <(examples_of $1 | sed "s/0001000000000004/${session:-}/")
  [ ${#lines[@]} -gt 0 ] || fail "the help of 'bramah $1' has no example"
  echo "$1" >> tried
  for i in "${!lines[@]}"; do
    echo "\$ ${lines[i]}"
    if [[ $# -gt 1 && $i -eq $((${#lines[@]} - 1)) ]]; then
      start "$2" "${lines[i]}"
    else
      eval "${lines[i]}" > output 2>&1 || [ $? -eq "${code:-0}" ] || fail "${lines[i]}: $(cat output)"
    fi
  done
}

try_each() { for page in "$@"; do try "$page"; done; }

try_and_stop() {
  try "$@"
  stop "$started"
}

simulate() {
  echo 'replicas: 3  clients: 1  duration: 3s  fault { kind: CRASH_MACHINE process: "master" at: 2s }' > failover.plan
  echo "$(< failover.plan) expect { outage_max: 1ms }" > failing.plan
  try_each sim "sim "{run,report,compare,replay,shrink,inject,plan,list,checkers}
  code=1 try "sim diff"     # The runs differ.
  code=2 try "sim explore"  # The search is cut short.
}

use_a_local_cell() {
  try_and_stop cell BRAMAH_ENDPOINTS
  try "cell up"
  try_each "" lock elect primary check put ls cat stat add batch create rm locks "locks list" mirror bench acl
  try_each znode "znode "{ls,cat,stat} status sessions "sessions list" snapshot "snapshot "{save,info,verify}
  code=1 try "snapshot diff"
  try_and_stop watch watching
  try_and_stop dashboard http://
  try_and_stop proxy serving
  if bramah dns --help | grep 'built without' > /dev/null; then echo dns >> tried; else try_and_stop dns serving; fi
  try session active
  session=$(bramah sessions list -o json | jq -r ".sessions[] | select(.pid == $started) | .session") try "sessions end"
  wait "$started" || true
  try_each "cell "{status,kill,resume,pause,resume,partition,heal,add,remove,new-secret,tls} "cert check" "cell down"
  unset BRAMAH_CELL_DIR
}

change_members() {
  local third
  try server " on port "
  export BRAMAH_ENDPOINTS=127.0.0.1:7001
  start " on port " "bramah server --cell demo --id 2 --dir r2 --listen 127.0.0.1:7002 --join $BRAMAH_ENDPOINTS"
  start " on port " "bramah server --cell demo --id 3 --dir r3 --listen 127.0.0.1:7003 --join $BRAMAH_ENDPOINTS"
  third=$started
  echo 127.0.0.1:7003 > spares.txt
  try_each members "members "{list,watch,add,replace}
  start " on port " "bramah server --cell demo --id 4 --dir r4 --listen 127.0.0.1:7004 --join $BRAMAH_ENDPOINTS"
  bramah members add 4=127.0.0.1:7004
  stop "$third"
  start " on port " "bramah server --cell demo --id 3 --dir r3 --listen 127.0.0.1:7013 --join $BRAMAH_ENDPOINTS"
  try_each "members "{move,remove,transfer}
  stop_all
}

work_on_files() {
  copy_zookeeper_data zookeeper-data
  try_each log "log "{inspect,verify} "snapshot "{restore,import} cert "cert "{ca,replica,principal,proxy,show,revoke}
}

simulate
use_a_local_cell
change_members
work_on_files
diff <({ echo; pages_below; } | sort) <(sort -u tried) || fail "the pages marked < have examples that this test does not run"
