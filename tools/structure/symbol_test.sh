#!/usr/bin/env bash
# The archives of core and sim obey symbol_check.sh, and the check would notice if they did not.
# usage: symbol_test.sh IMPURE ARCHIVE...
set -euo pipefail
check=tools/structure/symbol_check.sh
impure=$1
shift

if said=$("$check" "$impure"); then
  echo "the check accepted an impure object"
  exit 1
fi
for symbol in open socket rand getenv clock_gettime pthread_mutex_lock std::random_device std::thread std::chrono std::cout \
  std::basic_ifstream absl::Mutex absl::Now; do
  grep -q "refers to $symbol" <<< "$said" || { echo "the check did not name $symbol in:"; echo "$said"; exit 1; }
done

# The archives define every function of ours that they call, so none that is needed was left out of the check.
ours() { nm "$1" --format=just-symbols "${@:2}" | grep -E '^_ZNK?6bramah' | sort -u; }
outside=$(comm -23 <(ours --undefined-only "$@") <(ours --defined-only "$@") | c++filt)
[ -z "$outside" ] || { echo "no checked archive defines:"; echo "$outside"; exit 1; }

"$check" "$@"
