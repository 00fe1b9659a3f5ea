#!/usr/bin/env bash
# The systemd unit, the example configuration and the maintainer scripts, against the program and without a running systemd.
set -euo pipefail
readonly bramah=$PWD/cli/bramah unit=packaging/bramah@.service work=$TEST_TMPDIR
fail() { echo "FAILED: $*" >&2; exit 1; }
setting() { sed -n "s/^$1=//p" "$unit"; }

# ends_for_good WHAT DIRECTORY: a replica on that directory exits with a code after which systemd does not restart it.
ends_for_good() {
  local code=0
  timeout 60 "$bramah" server --cell demo --id 1 --members 1=127.0.0.1:0 --dir "$2" || code=$?
  [[ " $(setting RestartPreventExitStatus) " == *" $code "* ]] || fail "$1 exits with $code, and would be restarted"
}
ends_for_good "an unusable directory" "$work/missing/data"
[[ " $(setting RestartPreventExitStatus) " == *" 65 "* ]] || fail "a damaged log would be restarted"
[ "$(setting Restart)" = always ] || fail "a replica that a signal has ended would stay down"
(($(setting StartLimitBurst) * $(setting RestartSec) < $(setting StartLimitIntervalSec))) ||
  fail "a wrong configuration would never reach the start limit"

"$bramah" server --config packaging/examples/replica.conf --print-config | grep '^operators = ' > /dev/null ||
  fail "the example founds a cell without operators"

packaging/units "$work/units" /usr
echo 'timeout = 7s' > "$work/daemon.conf"
for kind in proxy dns mirror watch; do
  file=$work/units/bramah-$kind@.service
  grep -qx NoNewPrivileges=yes "$file" || fail "the unit of $kind has no sandbox"
  grep -qx "User=bramah-$kind" "$file" || fail "$kind has no user of its own"
  grep -q "^u bramah-$kind " packaging/sysusers.d/bramah.conf || fail "nothing creates the user of $kind"
  read -r -a words < <(sed -n "s,^ExecStart=/usr/bin/bramah \(.*\) /etc/bramah/$kind/%i.conf,\1,p" "$file")
  [ "$kind" != dns ] || "$bramah" dns --help | grep -e --zone > /dev/null || continue  # built without ldns
  "$bramah" "${words[@]}" "$work/daemon.conf" --print-config | grep '^timeout = "7s"' > /dev/null ||
    fail "the unit of $kind does not read its configuration"
done

readonly wants=$work/root/etc/systemd/system/multi-user.target.wants
mkdir -p "$wants"
ln -s nowhere "$wants/bramah@demo.service"
ln -s nowhere "$wants/bramah-dns@demo.service"
ln -s nowhere "$wants/other.service"
DPKG_ROOT=$work/root sh packaging/debian/postrm remove
[ -L "$wants/bramah@demo.service" ] || fail "removing the package has disabled a replica"
DPKG_ROOT=$work/root sh packaging/debian/postrm purge
[ "$(ls "$wants")" = other.service ] || fail "after a purge, these are enabled: $(ls "$wants")"

# The manual's unit for an elected service: its command line starts a server, which reloads, and then stops with success.
manual() { sed -n "s/^$1=//p" docs/locks.md; }
mkdir "$work/report"
mkfifo "$work/said"
printf '#!/bin/sh\ntrap "echo reloaded" HUP\necho serving\nwhile :; do sleep 0.01; done\n' > "$work/server"
chmod +x "$work/server"
eval "$("$bramah" cell up -n 1 --detach --dir "$work/cell")"
trap '"$bramah" cell down --dir "$work/cell"' EXIT
read -r -a words < <(manual ExecStart |
  sed "s,/usr/bin/bramah,$bramah,; s,/usr/local/bin/report,$work/server,; s,%H,host,; s,%t,$work,")
env --default-signal "${words[@]}" > "$work/said" &
service=$!
exec 3< "$work/said"
says() { { read -r -t 60 -u 3 line && [[ $line == $1* ]]; } || fail "the elected service does not say: $1"; }
says "elected host:8080"
says serving
MAINPID=$service sh -c "$(manual ExecReload | sed 's,^/bin/,,')"
says reloaded
kill "$service"
wait "$service" || [ $? = "$(manual SuccessExitStatus)" ] || fail "a stop of the elected service counts as a failure"
