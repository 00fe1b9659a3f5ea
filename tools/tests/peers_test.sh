#!/usr/bin/env bash
# What tools/peers/run makes of its figures: medians, a table, and a plot that is well-formed whatever the machine is called.
source tools/lib.sh

fail() { echo "$*"; exit 1; }
equal() { [ "$2" = "$3" ] || fail "$1: expected '$2', found '$3'"; }

report() { jq -r -L tools/peers "include \"report\"; $1" "$TEST_TMPDIR/summary"; }

# Three rounds; in one of them etcd failed.
jq -n -c -L tools/peers 'include "report";
  def measured($round; $system; $workload; $rate; $p50):
    {operations_per_second: $rate, p50_ns: $p50} | figure({$round, $system, $workload, in_flight: 16});
  measured(1; "etcd"; "puts"; 900; 1), measured(3; "etcd"; "puts"; 1000; 1),
  measured(1; "floor"; "puts"; 1234567; 1), measured(2; "floor"; "puts"; 5; 1), measured(3; "floor"; "puts"; 9999999; 1),
  measured(1; "floor"; "events"; 7; 456789),
  ({resident_bytes: 250000000} | figure({round: 1, system: "etcd", workload: "memory", in_flight: 1}))' > "$TEST_TMPDIR/figures"
jq -s -L tools/peers 'include "report";
  summary({machine: "A&B <i>\"7\"</i>", rounds: 3, seconds: 2, systems: ["floor", "etcd"]})' \
  "$TEST_TMPDIR/figures" > "$TEST_TMPDIR/summary"

equal "medians" '[{"etcd":950,"floor":1234567},{"floor":0.456789},{"etcd":250}]' "$(report '.results | map(.medians) | tojson')"
equal "the table" "\
                            in flight      floor       etcd
puts/s                             16  1,234,567        950
put sent to event seen, ms         16       0.46          -
1,000,000 nodes, MB                 1          -        250" "$(report table)"

figures() { jq -cn -L tools/peers "include \"report\"; [$2 | figure({workload: \"$1\"}) | .workload, .value]"; }
equal "a fleet" '["fleet",7,"fleet-p99",3]' "$(figures fleet '{operations_per_second: 7, p99_ns: 3e6}')"
equal "lost sessions" '["sessions",4]' "$(figures sessions '{operations_per_second: 7, errors: 4}')"

# check_plot PYTHON
check_plot() {
  report plotted | MPLCONFIGDIR=$TEST_TMPDIR "$1" -B tools/peers/plot.py "$TEST_TMPDIR/plot.svg"
  texts=$(python3 - "$TEST_TMPDIR/plot.svg" << 'END'
import sys
import xml.etree.ElementTree
for text in xml.etree.ElementTree.parse(sys.argv[1]).iter("{http://www.w3.org/2000/svg}text"):
    print(text.text)
END
  )
  for text in 'operations per second' milliseconds megabytes '1,234,567' 950 0.46 'A&B <i>"7"</i>'; do
    grep -qF "$text" <<< "$texts" || fail "the plot does not show '$text': $texts"
  done
}
if python=$(python_with matplotlib); then
  check_plot "$python"
else  # in GoogleTest's words, which tools/test counts
  printf '%s\n' "plot: Skipped" "needs Matplotlib" "[  SKIPPED ] plot (0 ms)"
fi

# refused WORDS OPTION...: the command line is refused with these words, before anything is started.
refused() {
  local said
  if said=$(tools/peers/run "${@:2}" 2>&1); then fail "accepted: ${*:2}"; fi
  [[ $said == *"$1"* ]] || fail "${*:2}: $said"
}
refused "--rounds and --seconds go from 1 to 99" --rounds 0
refused "not 'etcd,consul'" --systems etcd,consul
refused "-o needs a value" -o
