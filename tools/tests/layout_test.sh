#!/usr/bin/env bash
# tools/layout accepts a tree that is at every limit, and names what exceeds one.
set -euo pipefail

mkdir -p "$TEST_TMPDIR"/checkout/{tools,sim,bramah,lab,services,ui,core/{full,package/{a,b,c}}}
cp -L tools/{layout,lib.sh} "$TEST_TMPDIR/checkout/tools"
cd "$TEST_TMPDIR/checkout"

# class NAME FIELDS
class() { echo "namespace bramah { struct $1 { static constexpr int kMax = 1; void Run(); $(seq -f 'int f%g = 0;' "$2") }; }"; }

# rejects FILE TEXT: with standard input as FILE, the check fails and prints TEXT.
rejects() {
  cat > "$1"
  if said=$(tools/layout 2>&1); then echo "$1 was accepted"; exit 1; fi
  grep -qF "$2" <<< "$said" || { echo "expected '$2' in: $said"; exit 1; }
  rm "$1"
}

touch core/full/{1..25}.{cc,h}
{ class Raft 36; class Server::State 25; } > core/limits.h
echo '#include "core/package/b/b.h"' > core/package/a/a.h
echo '#include "core/package/c/c.h"' > core/package/b/b.h
echo '#include "core/package/a/a.h"' > core/package/c/c_test.cc
tools/layout

rejects core/full/more_test.cc 'core/full has 51 sources' < /dev/null
for folder in core sim bramah lab services ui; do class Wide 37 | rejects $folder/wide.h 'Wide has 37 fields'; done
class Server::State 26 | rejects core/server.cc 'Server::State has 26 fields'
rejects core/package/c/c.cc core/package/b < core/package/c/c_test.cc
