#!/usr/bin/env bash
# The defaults that help pages state are the program's. A default in the form OPTION=VALUE is printed from the variable that the
# option sets; those that are written by hand, and all in words, are tested here. The ports are fixed, so it has its own network.
source cli/e2e/help_lib.sh "$1"

# says PAGE OPTION TEXT: the help states that default for the option.
says() {
  # shellcheck disable=SC2086  # A page has one or two words.
  bramah $1 --help | grep -A 1 -E -- "^  (-.,)?$2\b" | grep -F -- "$3" > /dev/null || fail "'bramah $1 --help' lacks '$3' for $2"
  echo "$2 $3" >> tested
}

# shows FILTER COMMAND...: the filter of jq is true of what the command prints as JSON, whatever its exit code.
shows() {
  BRAMAH_OUTPUT=json "${@:2}" > output 2> errors || true
  jq -se "flatten(1) | last | $1" output > /dev/null || fail "$1 is not true of: ${*:2}: $(cat output errors)"
}

of_cells() {
  eval "$(bramah cell up --detach)"
  says "cell up" --replicas "default: as saved in --dir, otherwise 5"
  says "cell up" --name "default: as saved in --dir, otherwise demo"
  shows '.cell == "demo" and (.replicas | length) == 5' bramah status
  says "cell up" --dir "default: temporary, removed on exit"
  bramah cell down
  await test ! -e "$BRAMAH_CELL_DIR"
  eval "$(bramah cell up --detach --dir cell -n 2 --name mine -- --lease 7s --election-min 900ms --rho-ppm 500)"
  bramah cell down
  eval "$(bramah cell up --detach --dir cell)"
  shows '.cell == "mine" and (.replicas | length) == 2' bramah status
  says "members transfer" ID "default: the first replica that is ready"
  local master
  master=$(bramah status -o json | jq .master)
  bramah members transfer
  shows ".master == 3 - $master" bramah status
}

of_clients() {
  local page
  for page in lock elect; do says $page --lease "default: the cell's, 12s"; done
  shows '.sessions[0] | .lease_ms <= 7000 and .lease_ms > 2000' bramah lock /ls/local/job -- bramah sessions list
  says "" --principal "=login name"
  shows ".sessions[0].principal == \"$(id -un)\"" bramah elect /ls/local/job --value a -- bramah sessions list
  says "locks list" path "default: /ls/local"
  shows '.locks | length == 1' bramah lock /ls/local/job -- bramah locks list
  says batch file "default: -"
  bramah batch <<< "create /ls/local/made 1"
  says cat --read "=current"
  shows '.contents == "1" and (has("applied_index") | not)' bramah cat /ls/local/made
  says bench workload "default: puts reads cached-reads locks hand-overs events"
  bramah bench --duration 1ms --files 1 > output
  [ "$(sed -nE '3,$s| .*||p' output | xargs)" = "puts reads cached-reads locks hand-overs events" ] || fail "$(cat output)"
  says dashboard --port "default: any free port"
  for page in first second; do start http:// "bramah dashboard"; done
}

of_backups() {
  bramah snapshot save backup
  stop_all
  unset BRAMAH_CELL_DIR
  says "snapshot restore" --cell "default: the old name"
  says "snapshot restore" --id "default: the next id"
  says "snapshot restore" --incarnation "default: at the clock, in microseconds"
  local option
  for option in --election-min --lease --rho-ppm; do says "snapshot restore" $option "default: the old one"; done
  shows '[.cell, .replica, .incarnation, .election_min_ms, .lease_ms, .rho_ppm] == ["mine", 3, 2, 900, 7000, 500]' \
    bramah snapshot restore backup --dir restored --listen 127.0.0.1:7001
  says "snapshot import" --log-dir "default: DIR"
  copy_zookeeper_data zookeeper-data
  shows '.verified.transactions == 6' bramah snapshot import zookeeper-data imported
  says "snapshot import" --operators "default: everyone"
  bramah snapshot restore imported --dir moved --id 9 --listen 127.0.0.1:7002 --at-once
  says server --listen "default: this member's endpoint"
  start " on port " "bramah server --cell zookeeper --id 9 --dir moved --members 9=127.0.0.1:7002"
  shows '.acl_change == "everyone"' bramah --endpoints 127.0.0.1:7002 acl /ls/local
}

of_replicas() {
  local id
  says server --found-with "=all"
  for id in 1 2 3; do
    [ "$id" != 3 ] || ! bramah --endpoints 127.0.0.1:7011,127.0.0.1:7012 --timeout 3s put /ls/local/file 1 ||
      fail "two of three replicas have founded a cell"
    start " on port " "bramah server --cell new --id $id --dir r$id --members 1=127.0.0.1:7011,2=127.0.0.1:7012,3=127.0.0.1:7013"
  done
  bramah --endpoints 127.0.0.1:7011,127.0.0.1:7012 put /ls/local/file 1
  shows '.lease_max_ns == 12e9' bramah --endpoints 127.0.0.1:7011,127.0.0.1:7012 status
  stop_all
}

# Prints the distinct values that a field has in the plans of some seeds, or `unset`.
drawn() { for seed in {0..59}; do grep -m 1 -oP "^ *$1: \K.*" "plan$seed" || echo unset; done | sort -nu | xargs; }

of_the_simulator() {
  local seed
  for seed in {0..59}; do bramah sim plan "$seed" > "plan$seed"; done
  says "sim run" --replicas "default: 1 to 5, chosen by the seed"
  [[ $(drawn founders) =~ ^(unset )?[1-5](\ [1-5])+$ ]] || fail "the numbers of initial members are $(drawn founders)"
  says "sim run" --clients "default: chosen by the seed and the profile, mostly 1 to 20"
  [[ $(drawn clients) =~ ^1\ .*\ 20$ ]] || fail "the numbers of clients are $(drawn clients)"
  says "sim run" --reads "default: chosen by the seed"
  [ "$(grep -hc 'quorum_reads: true' plan* | sort -u | xargs)" = "0 1" ] || fail "all seeds read in the same way"
  says "sim run" --durability "default: chosen by the seed, mostly always"
  [ "$(grep -l durability plan* | wc -l)" -lt 30 ] || fail "most seeds do not always sync"
  if bramah sim plan 7 --profile failover | grep durability; then fail "the profile failover does not always sync"; fi
  bramah sim plan 7 --profile unsynced | grep durability
  says "sim run" --duration "default: up to 1m, chosen by the seed"
  [ "$(drawn duration_ns | grep -o "[0-9]*$")" -le 60000000000 ] || fail "the durations are $(drawn duration_ns)"
  says "sim run" --max-failures "default: 100 with --out, else 0"
  echo 'replicas: 1  clients: 1  duration: 1s  expect { outage_max: 1ms }' > a.plan
  echo 'fault { kind: CRASH_MACHINE process: "r1" at: 500ms }' >> a.plan
  shows '.seeds_run == 150' bramah sim run --plan a.plan --seeds 0..150
  shows '.seeds_run | . >= 100 and . < 150' bramah sim run --plan a.plan --seeds 0..150 --out results --jobs 1
  says "sim run" --jobs "default: one per usable CPU"
  bramah sim run --seeds 0..1000000 &> /dev/null &
  await test_workers $!
  stop $!
  says "sim inject" --length "default: long enough to end a session"
  echo 'replicas: 1  clients: 1  duration: 30s  expect { outage_max: 5s }' > b.plan
  bramah sim inject b.plan --faults pause --process r1 --from 2s --to 4s > /dev/null || true
  [ "$(grep -oP 'for_ns: \K[0-9]+' injected.plan)" -gt 12000000000 ] || fail "the fault is shorter than a lease"
  says "sim list" topic "default: everything"
  shows 'has("faults") and has("knobs") and has("probes")' bramah sim list
  says "sim explore" scenario "default: election"
  shows '.bounds | startswith("election ")' bramah sim explore --depth 1
}

test_workers() { [ "$(wc -w < "/proc/$1/task/$1/children")" -eq "$(nproc)" ]; }

of_cells
of_clients
of_backups
of_replicas
of_the_simulator

# shellcheck disable=SC2086  # A page has one or two words.
pages_below | while read -r page; do bramah $page --help; done | grep -oP '[( ]\Kdefault: [^)]*' | sort -u > stated
grep -vxFf <(cut -d ' ' -f 2- tested) stated && fail "help states these defaults, which this test does not check"
echo "$(wc -l < stated) defaults in words hold"
