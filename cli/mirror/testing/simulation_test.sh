#!/usr/bin/env bash
# Some seeds of the simulated mirrors are clean, and one change reaches 24 cells in time.
set -euo pipefail
"$1" run --seeds 0..30 --jobs 2 -o json | grep '"verdict": *"ok"'
"$1" fan-out replay "$2" | grep 'reached all 24 copies'
