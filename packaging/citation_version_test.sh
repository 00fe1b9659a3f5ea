#!/usr/bin/env bash
# citation_version_test.sh BRAMAH: CITATION.cff names the release of the program.
set -euo pipefail

release=$("$1" --version | sed 's/.* //; s/+.*//')
if ! grep -qxF "version: \"$release\"" CITATION.cff; then
  echo "CITATION.cff does not name this release; set its version to \"$release\"" >&2
  exit 1
fi
