#!/usr/bin/env bash
# A top-level folder uses only those below it, and the client libraries link nothing of the server, the simulator or the
# command line. usage: layers_test.sh GRAPH
set -euo pipefail

# From the bottom up. Folders on one line do not use each other.
readonly layers='core
net_real sim
bramah ui
services
lab
cli'

# Prints the edges that lead up or sideways. The public target for simulations is the one way up.
edges_against_layers() {
  tr -d '"' < "$1" | awk -v layers="$layers" '
    function folder(label) { sub(/^\/\//, "", label); sub(/[\/:].*/, "", label); return label }
    BEGIN {
      height = split(layers, lines, "\n")
      for (i = 1; i <= height; i++) for (k = split(lines[i], names, " "); k > 0; k--) level[names[k]] = i
    }
    { from = folder($1); to = folder($3) }
    $1 == "//bramah:simulation" && to == "lab" { next }
    from in level && to in level && from != to && level[to] >= level[from]'
}

# Prints the targets that a client library reaches and must not, also by way of a shared translation unit.
too_much_in_clients() {
  tr -d '"' < "$1" | awk '
    function visit(target,  targets, i) {
      if (seen[target]++) return
      if (target ~ /^\/\/(sim|ui|services|lab|cli)[\/:]/) print target
      if (target ~ /^\/\/core\// && target !~ /^\/\/core\/(api|base|client|wire):/) print target
      for (i = split(uses[target], targets, " "); i > 0; i--) visit(targets[i])
    }
    { uses[$1] = uses[$1] " " $3 }
    END { visit("//bramah:client"); visit("//bramah:c") }' | sort
}

sample=$TEST_TMPDIR/sample
printf '"%s" -> "%s"\n' \
  //cli:cli //lab/commands:commands //bramah:simulation //lab/commands:commands //lab/service:service //lab/campaign:campaign \
  //services/dns:dns //lab/programs:programs //sim/run:run //net_real/base:base //bramah:c //bramah:client \
  //bramah:client //tools/cc:shared //tools/cc:shared //ui/pages:pages //bramah:c //sim/plan:plan \
  //tools/cc:shared //core/api:api //tools/cc:shared //core/lock:lock > "$sample"
if [ "$(edges_against_layers "$sample" | cut -d' ' -f1 | paste -sd' ')" != "//services/dns:dns //sim/run:run" ] ||
  [ "$(too_much_in_clients "$sample" | paste -sd' ')" != "//core/lock:lock //sim/plan:plan //ui/pages:pages" ]; then
  echo "this test would not notice a wrong dependency"
  exit 1
fi

for target in //bramah:c //bramah:client //cli:bramah; do
  grep -qF "\"$target\" ->" "$1" || { echo "the graph lacks $target"; exit 1; }
done
wrong=$(edges_against_layers "$1" | sed 's/^/not a layer below: /'; too_much_in_clients "$1" | sed 's/^/a client library links /')
[ -z "$wrong" ] || { echo "$wrong"; exit 1; }
