#!/usr/bin/env bash
# The README quotes this service, and its commands print what it shows.
# usage: readme_test.sh SIMULATION SOURCE README
set -euo pipefail
readonly simulation=$PWD/$1 source=$PWD/$2 readme=$PWD/$3
cd "$TEST_TMPDIR"

# block LANGUAGE: the first such block of the README.
block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{ /^\`\`\`\$/q; /^\`\`\`/!p }" section; }
sed -n '/^## Put your own service/,$p' "$readme" > section

block cpp | sed -E 's/^ +//; /^(\/\/|$)/d' > quoted
[ -s quoted ]
sed -E 's/^ +//' "$source" | grep -vxFf - quoted && { echo "the README quotes these lines, which the source lacks"; exit 1; }

block sh | grep '^[$]simulation' > commands
env simulation="$simulation" bash commands > printed 2> /dev/null
block text | diff - printed
