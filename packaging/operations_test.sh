#!/usr/bin/env bash
# Replaces a replica, and restores and moves a cell, with the commands and configuration lines of docs/replicas.md.
# usage: packaging/operations_test.sh PROGRAM
#
# A machine is a directory, and its address is a loopback port. A stand-in for systemctl runs the ExecStart of the packaged unit.
# If the test runs as root, the replicas run as another user, so files with the wrong owner fail as they would under systemd.
set -euo pipefail
unset "${!BRAMAH_@}"
readonly manual=$PWD/docs/replicas.md unit=$PWD/packaging/bramah@.service example=$PWD/packaging/examples/replica.conf
# The other user may be unable to enter TEST_TMPDIR.
work=$(mktemp -d "${TMPDIR:-/tmp}/bramah-operations.XXXXXX")
chmod 755 "$work"
install -D -m 755 "$1" "$work/bin/bramah"
PATH=$work/bin:$PATH

declare -A address=() process=()
trap 'jobs -p | xargs -r kill 2> /dev/null || true; wait; rm -rf "$work"' EXIT

fail() {
  tail -n 20 "$work"/cell/*/journal >&2
  echo "FAILED: $*" >&2
  exit 1
}

# await COMMAND...: waits until the command succeeds. Only a failure reaches the deadline.
await() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || fail "gave up waiting for: $*"
    sleep 0.05
  done
}

# Sockets that are bound but do not listen keep the ports from other processes, also while a replica is down.
coproc ports {
  exec python3 -c '
import socket, sys
sockets = [socket.socket() for _ in range(6)]
for each in sockets:
    each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    each.bind(("127.0.0.1", 0))
    print(each.getsockname()[1], flush=True)
sys.stdin.read()'
}
for machine in one two three four five six; do
  read -r -u "${ports[0]}" port
  address[$machine]=127.0.0.1:$port
done

uid=$(id -u) gid=$(id -g) as_bramah=()
if [ "$uid" -eq 0 ]; then uid=12345 gid=12345 as_bramah=(setpriv --reuid 12345 --regid 12345 --clear-groups); fi

# Rewrites the paths, the user and the addresses on standard input for $machine. Fails at an address that it does not know.
localize() {
  local name edits=()
  for name in "${!address[@]}"; do edits+=(-e "s/\b$name\.example:7000/${address[$name]}/g"); done
  sed -E "${edits[@]}" -e "s, (/etc/bramah|/var/lib/bramah), $work/cell/$machine\1,g" \
    -e "s/runuser -u bramah --/${as_bramah[*]}/; s/ bramah: / $uid:$gid /; s/-o bramah -g bramah/-o $uid -g $gid/" \
    -e '/\.example/Q1'
}

setting() { sed -n "s/^$1=//p" "$unit" | sed 's,@prefix@/bin/,,; s/%i/demo/g'; }

listens() {
  kill -0 "${process[$machine]}" || fail "the replica on $machine has exited"
  tail -n "+$1" "$work/cell/$machine/journal" | grep ' on port ' > /dev/null
}

systemctl() {
  local root=$work/cell/$machine directory words lines
  case $* in
    'enable --now bramah@demo' | 'start bramah@demo')
      [ -z "${process[$machine]:-}" ] || fail "the replica on $machine is already running"
      for directory in $(setting StateDirectory); do
        install -d -o "$uid" -g "$gid" -m "$(setting StateDirectoryMode)" "$root/var/lib/$directory"
      done
      read -r -a words < <(setting ExecStart | localize)
      lines=$(wc -l < "$root/journal")
      (cd / && umask "$(setting UMask)" && exec "${as_bramah[@]}" "${words[@]}") < /dev/null &>> "$root/journal" &
      process[$machine]=$!
      await listens $((lines + 1))
      ;;
    'disable --now bramah@demo' | 'stop bramah@demo')
      [ -n "${process[$machine]:-}" ] || return 0
      kill "${process[$machine]}"
      wait "${process[$machine]}" || fail "the replica on $machine has failed"
      unset "process[$machine]"
      ;;
    *) fail "the test does not know: systemctl $*" ;;
  esac
}

# edit LINE: puts `KEY = VALUE` into the file of $machine, or comments out `#KEY`.
edit() {
  local file=$work/cell/$machine/etc/bramah/demo.conf key=${1%% *}
  sed -i "s/^${key#\#} = /#&/" "$file"
  [[ $1 == '#'* ]] || echo "$1" >> "$file"
}

# run_block TEXT: carries out a block of the manual on each machine that its first line names.
run_block() {
  local place=${1%%$'\n'*} machines line lines
  machines=${place##* on }
  echo "$1"
  case $place in
    "# on the CA's machine" | '# as an operator') machines=one ;;
    '# as root on '* | '# in /etc/bramah/demo.conf on '*) machines=${machines//,/} machines=${machines/ and / } ;;
    *) fail "the test does not know where this block applies: $place" ;;
  esac
  for machine in $machines; do
    lines=$(localize <<< "${1#*$'\n'}") || fail "the test does not know an address in this block"
    while read -r -u 3 line; do
      case $place in
        '# in '*) edit "$line" ;;
        '# as an operator') eval "as_operator $line" || fail "$line" ;;
        *) eval "$line" || fail "$line" ;;
      esac
    done 3<<< "$lines"
  done
}

as_operator() { BRAMAH_ENDPOINTS=$endpoints BRAMAH_TLS=ann BRAMAH_TIMEOUT=60s "$@"; }

section() { awk -v heading="$1" '/^#+ / { inside = substr($0, index($0, " ") + 1) == heading } inside' "$manual"; }

# Carries out the indented blocks of the text on standard input that begin with a comment.
follow() {
  local blocks block
  mapfile -d '' blocks < <(awk -v RS= '/^    +# / { gsub(/\\\n +/, ""); gsub(/\n +/, "\n"); sub(/^ +/, ""); printf "%s%c", $0, 0 }')
  [ ${#blocks[@]} -gt 0 ] || fail "the manual has no blocks here"
  for block in "${blocks[@]}"; do run_block "$block"; done
}

# The cell of docs/install.md. All machines share one working directory, which stands for copying files between them.
install_cell() {
  local id=0
  endpoints=${address[one]},${address[two]},${address[three]}
  for machine in "${!process[@]}"; do systemctl stop bramah@demo; done
  cd "$work"
  rm -rf cell
  mkdir -p cell/{one,two,three,four}/{etc/bramah,var/lib}
  chmod -R a+rX cell
  mkdir -m 700 cell/home
  cd cell/home
  bramah cert ca demo-ca --cell demo
  bramah cert principal demo-ca ann --out ann
  for machine in one two three four; do
    localize < "$example" > "../$machine/etc/bramah/demo.conf"
    chmod 644 "../$machine/etc/bramah/demo.conf"
    touch "../$machine/journal"
  done
  for machine in one two three; do
    edit "id = $((++id))"
    bramah cert replica demo-ca --id "$id" --out "../$machine/etc/bramah/tls"
    chown -R "$uid:$gid" "../$machine/etc/bramah/tls"
    systemctl enable --now bramah@demo
  done
  as_operator bramah put /ls/local/motd hello
} > /dev/null

# is_healthy IDS: exactly these members answer, and `status` has nothing to report.
is_healthy() {
  as_operator bramah status -o json 2> /dev/null | python3 -c '
import json, sys
status = json.load(sys.stdin)
ids = " ".join(str(id) for id in sorted(replica["id"] for replica in status["replicas"]))
sys.exit(ids != sys.argv[1] or bool(status["problems"] or status["warnings"]))' "$1"
}

# check_cell IDS: the cell has these members and the data, also after all replicas have restarted with their final files.
check_cell() {
  local machines=("${!process[@]}") id
  endpoints=$(for machine in "${machines[@]}"; do echo "${address[$machine]}"; done | paste -sd,)
  await is_healthy "$1"
  [ "$(as_operator bramah cat /ls/local/motd)" = hello ] || fail "the data is lost"
  for machine in "${machines[@]}"; do systemctl stop bramah@demo; done
  for machine in "${machines[@]}"; do
    : > "../$machine/journal"
    systemctl start bramah@demo
  done
  await is_healthy "$1"
  for id in $1; do
    as_operator bramah members transfer "$id"
    [ "$(as_operator bramah cat /ls/local/motd)" = hello ] || fail "replica $id lacks the data"
  done
  for machine in "${machines[@]}"; do
    ! grep -e --members "../$machine/journal" || fail "the file on $machine contradicts the cell"
  done
}

echo "== a replacement on a new machine"
install_cell
follow < <(section 'Replace a replica')
check_cell '1 2 4'

echo "== a replacement on the same machine"
install_cell
follow < <(section 'Replace a replica' | sed 's/\bfour\b/three/g')
check_cell '1 2 4'

# The status of the replicas at their present addresses names the one on `one`.
advises_restore() {
  endpoints=${address[one]},${address[two]},${address[three]}
  grep -F '"restore_from": 1,' < <(as_operator bramah status -o json 2> /dev/null) > /dev/null
}

# The restored cell opens at once, which the manual allows because no client is left.
recover_cell() {
  await advises_restore
  follow < <(section 'Moves, copies and loss of quorum')
  follow < <(section Restores | sed 's/snapshot restore -/& --at-once/') 2> >(tee restore.err >&2)
  if grep -F self.pem restore.err; then fail "restore cannot use the certificate of its replica"; fi
  check_cell '1 2 3'
}

echo "== a restore from the directory of a survivor"
install_cell
as_operator bramah members transfer 1
for machine in two three; do systemctl stop bramah@demo; done
recover_cell

echo "== a move of two replicas"
as_operator bramah members transfer 1
for machine in two three; do systemctl stop bramah@demo; done
address[two]=${address[five]} address[three]=${address[six]}
for machine in one two three; do rm -r "../$machine/var/lib/bramah/demo.before-restore"; done
for machine in two three; do
  edit "$(localize <<< 'members = 1=one.example:7000,2=two.example:7000,3=three.example:7000')"
  systemctl start bramah@demo
done
recover_cell
