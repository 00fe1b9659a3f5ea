#!/usr/bin/env bash
# Plans that once failed and some seeds of the simulated name service are clean.
set -euo pipefail
for plan in "${@:2}"; do
  "$1" replay "$plan" | tail -n 3
done
"$1" run --seeds 0..60 --jobs 2 -o json | grep '"verdict": *"ok"'
