#!/usr/bin/env bash
# A package of the core sees only those that its line below names, and the three libraries. usage: layering_test.sh GRAPH
set -euo pipefail

# What each package may see.
layers='
base
wire: base
api: base wire
entry: base
lock: base wire
session: base wire
zk/store: base
admission: base wire api
zk: base wire api admission zk/store
zk/import: base zk zk/store
cell: base wire api lock session zk/store
cell/model: base api session cell
storage: base api entry
raft: base wire api entry storage
admin: base wire api raft
replica: base wire api entry storage raft cell admission zk zk/store
client: base wire api
proxy: base wire api admission client
backup: base wire api entry storage raft cell zk/store
'

# The edges of a graph that the layers do not have.
strangers() {
  awk -v layers="$layers" '
    function package(label) { sub(/:.*/, "", label); return label }
    BEGIN {
      count = split(layers, lines, "\n")
      for (i = 1; i <= count; i++) {
        seen = split(lines[i], names, /:? /)
        sub(/:$/, "", names[1])
        for (k = 1; k <= seen; k++) allowed["//core/" names[1], "//core/" names[k]] = 1
      }
    }
    $2 == "->" {
      gsub(/"/, "")
      if ($1 ~ /^\/\/tools\/cc:/ && $3 !~ /^\/\/(core\/|tools\/cc:.*[.]unit$)/) print $1, $2, $3
      if ($1 !~ /^\/\/core\//) next
      if ($1 ~ /_code$/ && $3 ~ /^\/\/tools\/cc:/) next  # its object code, in a unit that the line above keeps within the core
      if ($3 ~ /^@system\/\/:(absl|protobuf|xxhash)$/) next
      if (!((package($1), package($3)) in allowed)) print $1, $2, $3
    }' "$1"
}

sample=$TEST_TMPDIR/sample
printf '  "%s" -> "%s"\n' \
  //core/raft:raft //core/storage:storage //core/raft:raft //core/raft:view //core/raft:raft @system//:absl \
  //core/storage:storage //core/raft:view //core/raft:raft //corepart:x //core/client:client //core/cell:view \
  //core/cell:cell //core/cell/testing:steps //core/api:api //sim/base:base //core/base:base @system//:asio \
  //core/api:api_code //tools/cc:shared //tools/cc:shared //core/api:api //tools/cc:shared //sim/app:app > "$sample"
if [ "$(strangers "$sample" | cut -d' ' -f3 | paste -sd' ' -)" != \
  "//core/raft:view //corepart:x //core/cell:view //core/cell/testing:steps //sim/base:base @system//:asio //sim/app:app" ]; then
  echo "this test would not notice a stranger"
  exit 1
fi

[ "$(grep -c '^ *"//core/.* -> ' "$1")" -ge 50 ] || { echo "the graph is empty"; exit 1; }
if [ -n "$(strangers "$1")" ]; then
  echo "not a layer below:"
  strangers "$1"
  exit 1
fi
