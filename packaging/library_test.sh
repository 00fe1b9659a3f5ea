#!/usr/bin/env bash
# The installed libraries, by pkg-config: several shared objects in one process, and a simulated service.
# shellcheck disable=SC2046  # pkg-config prints lists of flags
set -euo pipefail
readonly source=$PWD bramah=$PWD/cli/bramah root=$TEST_TMPDIR/root
fail() { echo "FAILED: $*" >&2; exit 1; }
needed() { objdump -p "$1" | awk '$1 == "NEEDED" && /bramah/ { print $2 }'; }

version=$("$bramah" --version)
packaging/install_library packaging "$root" "${version#bramah }"
export PKG_CONFIG_PATH=$root/lib/pkgconfig LD_LIBRARY_PATH=$root/lib
cd "$TEST_TMPDIR"

exec 3< <(exec "$bramah" cell up -n 1 --dir cell)
cell=$!
trap 'kill "$cell"; cat <&3 > /dev/null' EXIT

echo "== shared objects; every installed header compiles as C++17"
g++ -std=c++17 -fPIC -c $(printf -- '-include %s ' "$root"/include/bramah/*.h) "$source/packaging/testing/plugin.cc" \
  $(pkg-config --cflags bramah-shared)
g++ -shared -Wl,-z,defs plugin.o $(pkg-config --libs bramah) -o static1.so
g++ -shared -Wl,-z,defs plugin.o $(pkg-config --libs bramah-shared) -o shared1.so
g++ "$source/packaging/testing/load_plugins.cc" -o load_plugins
cp static1.so static2.so
cp shared1.so shared2.so
[ -z "$(needed static1.so)" ] || fail "bramah.pc links $(needed static1.so)"
[ "$(needed shared1.so)" = "libbramah-shared.so.$(pkg-config --modversion bramah)" ] || fail "the soname is $(needed shared1.so)"
! nm -C static1.so | grep ' u .*bramah::' || fail "all copies of the library in a process would share these variables"

line=$(grep -m 1 '^export BRAMAH_ENDPOINTS=' <&3)
eval "$line"
for scope in local global; do
  for plugins in "static1 static2" "shared1 shared2" "static1 shared1 static2" "shared1 static1 static2"; do
    # shellcheck disable=SC2086  # a list of names
    ./load_plugins "$scope" $(printf './%s.so ' $plugins) || fail "$plugins, with $scope symbols"
  done
done

echo "== an older compiler is refused"
printf '#%s\n' 'include <version>' 'undef _GLIBCXX_RELEASE' 'define _GLIBCXX_RELEASE 12' 'include <bramah/simulation.h>' > older.cc
! g++ -E older.cc $(pkg-config --cflags bramah-simulation) > /dev/null 2> refusal || fail "GCC 12 is accepted"
grep 'need GCC 16' refusal

echo "== a second copy leaks nothing"
echo 'int main(void) { return 0; }' |
  gcc -fsanitize=address -x c - -Wl,--no-as-needed $(pkg-config --libs bramah-c bramah-shared) -o two_copies
./two_copies

echo "== CMake tells which dependency is missing, and goes on if Bramah is optional"
mkdir optional
# shellcheck disable=SC2016  # CMake expands them
printf '%s\n' 'cmake_minimum_required(VERSION 4.4)' 'project(optional NONE)' 'find_package(bramah QUIET)' \
  'message("found: ${bramah_FOUND}; ${bramah_NOT_FOUND_MESSAGE}")' > optional/CMakeLists.txt
cmake -S optional -B optional/with "-Dbramah_ROOT=$root" 2>&1 | grep '^found: 1'
PKG_CONFIG_LIBDIR=/nonexistent cmake -S optional -B optional/without "-Dbramah_ROOT=$root" &> configured
grep '^found: 0; .*absl_status' configured

echo "== a simulated service"
g++ -std=c++20 "$source/examples/fenced_document/simulation.cc" $(pkg-config --cflags --libs bramah-simulation) -o simulation
./simulation run --seeds 0..40 > swept || true
grep -m 1 "wrote after another had the lock" swept

echo "== a property"
g++ -std=c++20 "$source/examples/properties/first_property.cc" $(pkg-config --cflags --libs bramah-simulation gtest_main) \
  -lrapidcheck -o property
./property
