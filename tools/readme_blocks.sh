# Turns the marked command blocks of a Markdown file into one script. Source it.
# shellcheck shell=bash
#
# A block is run if the line before it is `<!-- run -->`. A line `<!-- shows: REGEX -->` behind it demands that what the block has
# printed matches that extended regular expression. Blocks run in order in one shell, so a later one sees the variables and the
# background jobs of an earlier one. A block after `<!-- prints -->` is the whole output of the block that ran last; only real time
# and numbers of ten or more digits, such as generations, may differ. After `<!-- resembles -->`, all numbers and hashes may
# differ. Both leave out the lines of progress that a sweep or the shrinker prints on a slow machine.

# readme_script FILE: the script, on standard output. It stops at the first command that fails and at the first output that does
# not match, naming the line of the block. Fails if a marker is malformed or has no block, because a check would be skipped.
readme_script() {
  cat << 'END'
set -euo pipefail
shown=$(mktemp) block=''
exec 3>&1 4>&2
ended() {
  status=$?
  exec >&3 2>&4
  if [ -n "$block" ]; then cat "$shown"; echo "the block at line $block failed with status $status"; status=1; fi
  rm -f "$shown"
  exit "$status"
}
trap ended EXIT
masked() { sed -E '/^[0-9]+ (of [0-9]+ seeds|runs), /d' | sed -E "s/$1/N/g"'; $a\'; }
matches() { diff <(printf '%s' "$2" | masked "$1") <(masked "$1" < "$shown"); }
prints() { matches '[0-9]{10,}|[0-9.]+ s of real time' "$1"; }
resembles() { matches '[0-9a-f]{16}|[0-9]+([.][0-9]+)?' "$1"; }
END
  awk -v quote="'" '
    function shell_quoted(text) { gsub(quote, quote "\\" quote quote, text); return quote text quote }
    function fail(why) { print FILENAME ":" NR ": " why > "/dev/stderr"; failed = 1; exit 1 }
    /^<!-- (run|prints|resembles) -->$/ { armed = $2; next }
    armed && armed != "run" && /^```/ { in_output = armed; armed = 0; output = ""; next }
    in_output && /^```$/ { print in_output " " shell_quoted(output); in_output = 0; next }
    in_output { output = output $0 "\n"; next }
    armed && /^```/ { inside = 1; armed = 0; count++; print "block=" NR; print "exec > \"$shown\" 2>&1"; next }
    inside && /^```$/ { inside = 0; print "exec >&3 2>&4"; print "cat \"$shown\""; next }
    inside { print; next }
    /^<!-- shows: .* -->$/ {
      pattern = $0
      sub(/^<!-- shows: /, "", pattern)
      sub(/ -->$/, "", pattern)
      print "grep -qE -- " shell_quoted(pattern) " \"$shown\" || { echo expected to see: " shell_quoted(pattern) "; exit 1; }"
      next
    }
    /^[ \t>]*<!-- *(run|shows|prints|resembles)/ { fail("malformed marker; write it alone on its line, unindented, with a Unix line ending") }
    armed && NF { fail("the marker above has no block; put an unindented ``` on this line") }
    END {
      if (!failed && (armed || inside || in_output)) fail("the last marked block is incomplete; close it with ```")
      print "block=; echo " count + 0 " blocks"
    }' "$1"
}

# check_quoted_tables FILE: fails unless each row of a table after `<!-- quotes: PAGE -->` is the beginning of a row in PAGE.
check_quoted_tables() {
  local folder line page='' rows=0
  folder=$(dirname "$1")
  while IFS= read -r line; do
    if [[ $line =~ \<!--\ *quotes:\ *([^ ]+) ]]; then
      page=$folder/${BASH_REMATCH[1]} rows=0
    elif [[ -n $page && $line == '|'* ]]; then
      [[ $'\n'$(< "$page") == *$'\n'"$line"* ]] || { echo "$1: $page has no row $line" >&2; return 1; }
      rows=$((rows + 1))
    elif [ "$rows" -gt 0 ]; then
      page=''
    fi
  done < "$1"
}
