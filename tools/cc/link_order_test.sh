#!/usr/bin/env bash
# In each program, the code of the core lies before that of the command line and of the tests. usage: link_order_test.sh PROGRAM...
set -euo pipefail

for program in "$@"; do
  layers=$(nm --numeric-sort --demangle --defined-only "$program" |
    sed -nE 's/.* T bramah::raft::Raft::.*/core/p; s/.* [Tt] (bramah::(cli|lab)::Add.*Verb|.*_Test::TestBody)\([^()]*\)$/top/p' |
    uniq | paste -sd ' ')
  [ "$layers" = 'core top' ] || { echo "$program has its layers in the order '$layers'; correct cc_program"; exit 1; }
done
