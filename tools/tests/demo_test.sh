#!/usr/bin/env bash
# Which program the demo's tour runs, and what the demo says if it has none.
set -euo pipefail

mkdir -p "$TEST_TMPDIR"/checkout/{examples,path,tools}
cp -L tools/{demo,lib.sh,setup} "$TEST_TMPDIR/checkout/tools"
cd "$TEST_TMPDIR/checkout"
# Only the programs that the scripts need, so that a `bramah` of this machine is not found.
for name in bash cat dirname grep mkdir rm sed sort tail touch; do ln -s "$(type -P "$name")" path; done
readonly path=$PWD/path

stub() { printf '#!/bin/sh\n%s\n' "$2" > "$1" && chmod +x "$1"; }
stub examples/tour 'echo "tour of $*"'

# ends CODE LAST_LINE COMPILER INSTALLED PACKAGE BUILD [ARGUMENT]: COMPILER is a version, and BUILD is the build's exit code.
ends() {
  local said status=0
  rm -f path/{g++,bramah} built
  [ "$3" = none ] || stub path/g++ "echo g++ $3"
  [ "$4" = none ] || stub path/bramah 'echo bramah 0.8'
  printf '%s\n' 'g++ release 16' "package program $5" > tools/packages.txt
  stub tools/build "touch built; exit $6"
  said=$(PATH=$path tools/demo "${@:7}" 2>&1) || status=$?
  # shellcheck disable=SC2053  # a pattern
  [[ $status == "$1" && ${said##*$'\n'} == $2 ]] || { echo "with ${*:3}: expected $1 and '$2', got $status: $said"; exit 1; }
  [[ $2 == *@(bin/bramah|build failed)* || ! -e built ]] || { echo "with ${*:3}: something was built"; exit 1; }
}

ends 0 'tour of bin/bramah bin' 16.2 none cat 0
ends 0 'tour of bin/bramah bin' 16.2 installed cat 0
ends 0 'tour of bramah' none installed absent 0
ends 0 'tour of bramah' 12.2 installed cat 0
ends 0 'tour of /opt/bramah' 16.2 installed cat 0 /opt/bramah
ends 1 'setup: g++ is missing, *micromamba create*' none none cat 0
ends 1 'setup: g++ is 12.2, *micromamba create*' 12.2 none cat 0
ends 1 'setup: missing: absent; *micromamba create*' 16.2 none absent 0
ends 1 'demo: the build failed; *bin/demo.log' 16.2 installed cat 1
