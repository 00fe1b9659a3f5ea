#!/usr/bin/env bash
# Each shared library uses the C++ run-time library of the process, and Debian 12's suffices. usage: runtime_test.sh LIBRARY...
set -euo pipefail
fail() { echo "FAILED: $*" >&2; exit 1; }

for library in "$@"; do
  imported=$(nm --dynamic --undefined-only --demangle "$library")
  # Behind each is a state of the process: the heap, the terminate handler, the exceptions in flight, the locale, error categories.
  for function in 'operator new(' 'operator delete(' 'std::terminate(' __cxa_throw __cxa_begin_catch 'std::locale::classic(' \
    'std::_V2::system_category('; do
    grep -qF " U $function" <<< "$imported" || fail "$library does not import $function"
  done
  for newest in GLIBCXX_3.4.30 CXXABI_1.3.13 GCC_12.0.0; do
    needed=$(grep -oE "@${newest%_*}_[0-9.]+" <<< "$imported" | cut -c 2- | sort -V | tail -n 1)
    printf '%s\n' "$needed" "$newest" | sort -C -V || fail "$library needs $needed, and Debian 12 has $newest"
  done
done
