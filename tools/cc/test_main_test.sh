#!/usr/bin/env bash
# A test program runs exactly the tests of the files that it is given. usage: test_main_test.sh SAMPLE_TESTS
set -euo pipefail
program=$1
unset XML_OUTPUT_FILE TESTBRIDGE_TEST_ONLY

# runs STATUS TESTS ARGUMENT...
runs() {
  local ran status=0
  ran=$("$program" "${@:3}" | sed -n 's/^\[ RUN *\] //p' | LC_ALL=C sort -r | paste -sd ' ') || status=$?
  [ "$status $ran" = "$1 $2" ] || { echo "with '${*:3}': expected '$1 $2', got '$status $ran'"; exit 1; }
}

runs 1 'Shared.Passes Shared.Fails One/Values.Passes/0'
runs 0 'Shared.Passes One/Values.Passes/0' good_test.cc
runs 1 'Shared.Fails' bad_test.cc
runs 0 'Shared.Passes' good_test.cc '--gtest_filter=Shared.*'
runs 0 'One/Values.Passes/0' good_test.cc --gtest_filter=-Shared.Passes
runs 64 '' good_test.cc missing_test.cc
runs 1 'Shared.Fails' folder/bad_test.cc
runs 64 '' other/bad_test.cc
runs 64 '' older/bad_test.cc
