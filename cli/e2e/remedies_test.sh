#!/usr/bin/env bash
# Makes ordinary mistakes, and follows the remedy of each error.
started=''  # The function start sets it.
source cli/e2e/help_lib.sh "$1"

# advises REMEDY COMMAND...: the command fails, and its error has that text.
advises() {
  if "${@:2}" > said 2>&1 < "${input:-/dev/null}"; then fail "this succeeds: ${*:2}"; fi
  grep -qF -- "$1" said || fail "${*:2}: expected '$1' in: $(cat said)"
}

with_subcommands() {
  advises "use 'bramah sim replay'" bramah replay 7
  bramah sim replay 7 --to 1s > /dev/null
  advises "use 'bramah sim list' or 'bramah locks list' or " bramah list
  advises "run 'bramah snapshot --help'" bramah snapshot create
  advises "write a command's options after its name" bramah sim --details run --seeds 0..1
  bramah sim run --details --seeds 0..1
  advises "the nearest is 'status'" bramah stauts
  advises "the nearest is 'status'" bramah help stauts
  advises "the nearest is 'replay'" bramah sim repaly 7
  advises "the nearest is '--details'" bramah sim run --detail --seeds 0..1
  advises "the nearest is '--timeout'" bramah ls --timout=1s /ls/local
  advises "begins with a typographic dash; type two hyphens" bramah lock $'\xe2\x80\x94try' /ls/local/job -- true
  advises "has no command 'frobnicate'; run 'bramah --help'" bramah frobnicate
  [ "$(bramah help)" = "$(bramah --help)" ] || fail "'bramah help' differs from --help"
  [ "$(bramah help sim run)" = "$(bramah sim run --help)" ] || fail "'bramah help sim run' differs from --help"
}

with_the_simulator() {
  echo 'replicas: 1  clients: 1  duration: 1s' > a.plan
  advises "has no option '--seed'; pass a range, as in --seeds 0..100, or run one seed with 'bramah sim replay SEED'" \
    bramah sim run --seed 7
  bramah sim run --plan a.plan --seeds 0..100
  advises "use 'sim compare --vary NAME=A,B'" bramah sim compare --plan a.plan --seeds 0..1 --set pre_vote=true,false
  bramah sim compare --plan a.plan --seeds 0..1 --vary pre_vote=true,false
  advises "give each knob a --set of its own" bramah sim plan a.plan --set pre_vote=true,lease=20s
  bramah sim plan a.plan --set pre_vote=true --set lease=20s
  bramah sim plan a.plan --set durability=everysec | grep 'durability: EVERY_SECOND'
}

with_a_cell() {
  advises "write -n 2 for the number of replicas" bramah cell up 2
  eval "$(bramah cell up -n 2 --detach --dir cell -- --election-min 1s)"
  advises "; check the path" bramah rm /ls/local/missing
  echo "rm /ls/local/missing" > script
  input=script advises "; check the path" bramah batch
  advises "write 'bramah elect PATH --value VALUE [-- CMD ARGS...]'" bramah elect /ls/local/primary host-a
  bramah elect /ls/local/primary --value host-a -- true
  bramah cell kill 2
  await advises_recovery
  bramah cell resume 2
  bramah members remove 2
  advises "add a replica first" bramah members remove 1
  bramah cell add
  bramah members remove 1
  bramah cell down
}

# Without a quorum, no member can be replaced.
advises_recovery() {
  bramah status > said 2>&1 || true
  grep -F 'restore the cell from replica 1' said | grep -F '"Moves, copies and loss of quorum"' && ! grep -F 'bramah members' said
}

# Root may read any file, so the replica then runs as another user.
with_files_of_another_user() {
  local as=() remedy="chmod -R u+rwX" server="bramah server --cell solo --id 1 --dir data --members 1=127.0.0.1:0"
  start " on port " "$server"
  await test -e data/identity
  stop "$started"
  if [ "$(id -u)" -eq 0 ]; then
    install -m 755 "$(command -v bramah)" bramah
    chmod 755 .
    chown 12345 data
    as=(setpriv --reuid 12345 --regid 12345 --clear-groups) remedy="chown -R 12345" server=./$server
  else
    chmod 0 data/*
  fi
  # shellcheck disable=SC2086  # These are commands with arguments.
  {
    advises "'$remedy' on data" "${as[@]}" $server
    advises "'$remedy' on data" "${as[@]}" ${server%% *} log verify data
    $remedy data
    "${as[@]}" ${server%% *} log verify data
  }
}

# as_another_user COMMAND...: runs it without access to the paths in $private.
as_another_user() {
  local status=0
  if [ "$(id -u)" -eq 0 ]; then
    setpriv --reuid 12345 --regid 12345 --clear-groups "./$1" "${@:2}"
  else
    chmod 0 "${private[@]}"
    "$@" || status=$?
    chmod 700 "${private[@]}"
    return "$status"
  fi
}

# It uses the stopped cell of with_a_cell, and the copy of the program that with_files_of_another_user has made.
with_private_files() {
  private=(ca empty backups/later cell/r*)
  bramah cert ca ca --cell demo
  mkdir -m 700 empty
  mkdir -m 777 backups out
  advises "cannot use ca: Permission denied; run this as the owner" as_another_user bramah cert principal ca ann --out out/ann
  advises "cannot use empty: Permission denied" as_another_user bramah cert ca empty --cell demo
  advises "cannot create empty/seeds: Permission denied" as_another_user bramah sim run --seeds 0..1 --out empty/seeds
  chmod go+rwX cell cell/[!r]*
  advises "Permission denied; run this as its owner" as_another_user bramah cell up --dir cell --detach
  [ "$(id -u)" -eq 0 ] || return 0
  bramah cert principal ca ann --out ann
  chown 12345 ann/self.pem
  bramah cert principal ca ann --out ann --renew 2>&1 | grep -F 'give it back: chown 12345 ann/self.pem'
}

with_subcommands
with_the_simulator
with_a_cell
with_files_of_another_user
with_private_files
