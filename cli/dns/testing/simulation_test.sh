#!/usr/bin/env bash
# Some seeds of the simulated name service are clean.
set -euo pipefail
"$1" run --seeds 0..60 --jobs 2 -o json | grep '"verdict": *"ok"'
