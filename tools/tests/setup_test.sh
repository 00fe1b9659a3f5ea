#!/usr/bin/env bash
# tools/setup finds tools and headers wherever they come from, and calls apt-get only on Debian 12.
set -euo pipefail
cd "$TEST_TMPDIR"
mkdir bin include
readonly setup=$TEST_SRCDIR/$TEST_WORKSPACE/tools/setup
printf '#!/bin/sh\necho "$*" >> %q\n' "$PWD/apt.log" > bin/apt-get
printf '#!/bin/sh\necho 0\n' > bin/id
touch bin/{own-tool,bazel} include/own.h apt.log
chmod +x bin/*
export PATH=$PWD/bin:$PATH CPLUS_INCLUDE_PATH=$PWD/include OS_RELEASE=$PWD/os-release

# expect CODE TEXT LINE...: of tools/setup with a list of these lines.
expect() {
  local status=0 said
  printf '%s\n' "${@:3}" > list
  said=$("$setup" "$PWD/list" 2>&1) || status=$?
  [[ $status == "$1" && $said == *"$2"* ]] || { echo "expected $1 and '$2', got $status: $said"; exit 1; }
}

echo VERSION_CODENAME=noble > os-release
expect 0 'is present' 'a program own-tool' 'b header own.h' 'c bazel only/in/debian'
expect 1 'missing: absent-tool absent.h; run ' 'a program absent-tool' 'b header absent.h' 'c header own.h'
expect 1 'missing: cores' 'a program cores'  # a function of tools/lib.sh, as bazel is, and no program
expect 0 'absent.h is missing; what needs it is left out' 'a header absent.h optional'
echo VERSION_CODENAME=bookworm > os-release
printf '#!/bin/sh\necho "own-cc (Linux 99.1) 16.2.0"\n' > bin/own-tool
for enough in 9 16 16.2; do expect 0 'is present' "own-tool release $enough"; done
for newer in 16.10 17; do expect 1 "own-tool is 16.2.0, but $newer or later is needed" "own-tool release $newer"; done
expect 1 'absent-tool is missing, but 1 or later' 'absent-tool release 1'
CONDA_PREFIX=$PWD expect 1 'missing: absent.h' 'a header absent.h'
[ ! -s apt.log ] || { echo "apt-get was called: $(cat apt.log)"; exit 1; }

expect 0 'done' 'present program own-tool' 'needed header absent.h' 'wanted header absent.h optional'
grep -x 'install .*--no-install-recommends needed wanted' apt.log
printf '#!/bin/sh\nexit 100\n' > bin/apt-get
expect 1 'run as root: apt-get update && apt-get install needed' 'needed header absent.h'
printf '#!/bin/sh\necho v18.1.0\n' > bin/node
chmod +x bin/node
expect 1 'micromamba create -n node -c conda-forge nodejs=26' 'node release 26'
expect 1 'micromamba create -n cmake -c conda-forge cmake=99' 'cmake release 99'
