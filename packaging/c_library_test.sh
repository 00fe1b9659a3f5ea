#!/usr/bin/env bash
# The installed C library: what it exports, and the program of docs/c.md, built as C99 by pkg-config.
# shellcheck disable=SC2046  # pkg-config prints lists of flags
set -euo pipefail
readonly source=$PWD bramah=$PWD/cli/bramah root=$TEST_TMPDIR/root
fail() { echo "FAILED: $*" >&2; exit 1; }

packaging/install_c_library packaging "$root" 1.0
export PKG_CONFIG_PATH=$root/lib/pkgconfig LD_LIBRARY_PATH=$root/lib
cd "$TEST_TMPDIR"

echo "== the library exports the listed symbols, and the header declares them"
nm -D --defined-only "$root/lib/libbramah-c.so.1" | awk '{ sub(/@.*/, "", $3); print $3 }' | LC_ALL=C sort |
  diff "$source/packaging/c_symbols.txt" - || fail "list a new symbol in c_symbols.txt; a released one has to stay"
gcc -E -P "$root/include/bramah/c.h" > declarations
grep -oE 'bramah_[a-z_]+\(' declarations | tr -d '(' | LC_ALL=C sort | diff "$source/packaging/c_symbols.txt" -
! grep -E '\( *\*' declarations || fail "the interface must not have function pointers"

echo "== a C99 program without Abseil's headers takes a lock"
# shellcheck disable=SC2016  # the backquotes are Markdown's
sed -n '/^```c$/,/^```$/p' "$source/docs/c.md" | sed '/^```/d' > report.c
gcc -std=c99 -pedantic -Wall -Wextra -Werror -MD report.c $(pkg-config --cflags --libs bramah-c) -o report
! grep absl report.d || fail "the header includes Abseil"
objdump -p report | grep -q 'NEEDED *libbramah-c\.so\.1$' || fail "the soname has changed"

exec 3< <(exec "$bramah" cell up -n 1 --dir cell)
cell=$!
trap 'kill "$cell"; cat <&3 > /dev/null' EXIT
line=$(grep -m 1 '^export BRAMAH_ENDPOINTS=' <&3)
eval "$line"
./report | grep '^locked, fence [1-9]'
[ "$("$bramah" cat /ls/local/report-state)" = "written" ] || fail "the fenced write is missing"
"$bramah" lock --try /ls/local/report -- true || fail "the program has exited without releasing its lock"

echo "== the library allocates as the program does"
gcc -c report.c $(pkg-config --cflags bramah-c)
g++ report.o "$source/packaging/testing/own_new.cc" $(pkg-config --libs bramah-c) -o with_own_new
gcc -fsanitize=address report.o $(pkg-config --libs bramah-c) -o sanitized
for program in with_own_new sanitized; do
  ASAN_OPTIONS=detect_leaks=0 "./$program" | grep '^locked, fence [1-9]' || fail "the program $program does not finish"
done
