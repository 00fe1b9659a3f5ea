#!/usr/bin/env bash
# With the options of each pkg-config file, the headers compile without a warning, and a program's own #warning still counts.
set -euo pipefail
fail() { echo "FAILED: $*" >&2; exit 1; }
mkdir -p "$TEST_TMPDIR"/{include,lib/pkgconfig}
cp -rL bramah "$TEST_TMPDIR/include"
cp -L packaging/*.pc "$TEST_TMPDIR/lib/pkgconfig"
sed -i 's/@release@/1/' "$TEST_TMPDIR"/lib/pkgconfig/*.pc
export PKG_CONFIG_PATH=$TEST_TMPDIR/lib/pkgconfig
cd "$TEST_TMPDIR/include"

# compiles MODULE STANDARD: the program on the standard input.
compiles() {
  local options
  read -r -a options < <(pkg-config --cflags "$1")
  g++ "-std=c++$2" -Wall -Wextra -Werror -fsyntax-only "${options[@]}" -x c++ -
}

# A program may include Abseil first.
printf '#include <%s>\n' absl/time/time.h bramah/*.h | compiles bramah-simulation 26 || fail "the headers warn"
for module in bramah bramah-shared; do
  echo '#include <bramah/explanation.h>' | compiles $module 23 || fail "a header warns with $module.pc"
done
said=$(printf '#include <bramah/explanation.h>\n#warning "mine"\n' | compiles bramah 23 2>&1) && fail "a #warning is hidden"
grep -q 'error: #warning "mine"' <<< "$said" || fail "$said"
