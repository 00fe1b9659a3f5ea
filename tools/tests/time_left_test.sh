#!/usr/bin/env bash
# The estimate weighs each translation unit by its sources, and counts only what the running build has compiled.
set -euo pipefail

mkdir -p "$TEST_TMPDIR"/checkout/{tools,bramah,cli,core/testing,lab,net_real,services,sim,ui}
cp -L tools/{lib.sh,time_left} "$TEST_TMPDIR/checkout/tools"
cd "$TEST_TMPDIR/checkout"
truncate -s 50 core/small.cc
truncate -s 200 core/first.cc core/second.cc
truncate -s 550 sim/large.cc
truncate -s 9000 core/first_test.cc core/testing/fake.cc
touch -d @2000 mark

# compiled TIME UNIT SOURCE...
compiled() {
  mkdir -p "bazel-bin/package/_objs/$2_object"
  printf '#include "%s"\n' "${@:3}" > "bazel-bin/package/$2.unit.cc"
  touch -d "@$1" "bazel-bin/package/_objs/$2_object/$2.unit.o"
}

# says SECONDS TEXT
says() {
  local said
  said=$(tools/time_left mark "$1")
  [ "$said" = "$2" ] || { echo "expected '$2', got '$said'"; exit 1; }
}

says 5 '0:05 gone, several minutes left'
compiled 1000 large sim/large.cc
compiled 3000 small core/small.cc
says 61 '1:01 gone, several minutes left'
compiled 3000 pair core/first.cc core/second.cc
says 540 '9:00 gone, about 11 min left'
compiled 3000 large sim/large.cc
says 1200 '20:00 gone, less than a minute left'
