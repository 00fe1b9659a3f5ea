# What tools/peers/run tells of its figures.

def titles: {
  puts: "puts/s",
  "large-puts": "64 KiB values: puts/s",
  reads: "linearizable reads/s",
  "plain-reads": "plain reads/s",
  "hand-overs": "hand-overs of a lock/s",
  "blocking-reads": "blocking reads/s",
  mixed: "9 reads to 1 put, calls/s",
  fleet: "256 connections, calls/s",
  "fleet-p99": "256 connections, p99, ms",
  "python-locks": "Python: lock and release/s",
  "python-reads": "Python: reads/s",
  "python-cached": "Python: cached reads/s",
  events: "put sent to event seen, ms",
  downtime: "leader killed to put, ms",
  sessions: "sessions lost in failover",
  memory: "1,000,000 nodes, MB"};

def median: sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2;

# What counts of a measurement is a time, a size, a count, or else a rate. The rest is not the same for all systems.
def figure($load):
  $load + if $load.workload == "events" or $load.workload == "downtime" then {unit: "ms", value: (.p50_ns / 1e6)}
          elif $load.workload == "memory" then {unit: "MB", value: (.resident_bytes / 1e6)}
          elif $load.workload == "sessions" then {unit: "sessions", value: .errors}
          elif $load.workload == "fleet" then
            {unit: "operations_per_second", value: .operations_per_second},
            {workload: "fleet-p99", unit: "ms", value: (.p99_ns / 1e6)}
          else {unit: "operations_per_second", value: .operations_per_second} end;

# From the figures of all rounds, and what else is known of the run.
def summary($run):
  $run + {
    results: (
      group_by([(.workload as $workload | titles | keys_unsorted | index($workload)), .in_flight])
      | map(
          (.[0] | {workload, in_flight, unit})
          + {medians: (group_by(.system) | map({(.[0].system): map(.value) | median}) | add)})),
    figures: .};

# 1234.5 is "1,235", 0.4567 is "0.46".
def readable:
  if . < 10 then . * 100 | round / 100 | tostring
  else round | tostring | until(test("^[0-9]{1,3}(,|$)"); sub("(?<head>[0-9])(?<tail>[0-9]{3}(,.*)?)$"; "\(.head),\(.tail)"))
  end;

def left($width): . + " " * ($width - length);
def right($width): " " * ($width - length) + .;

def progress: "  \(titles[.workload]), \(.in_flight) in flight: \(.value | readable)";

# What follows takes a summary.

def table:
  .systems as $systems
  | (["", "in flight"] + $systems),
    (.results[] | [titles[.workload], (.in_flight | tostring), (.medians[$systems[]] | if . then readable else "-" end)])
  | (.[0] | left(26)) + (.[1:] | map(right(11)) | join(""));

def method:
  (if .rounds == 1 then "One round" else "Medians of \(.rounds) rounds" end)
    + ", \(.seconds) s for each workload. Three replicas on \(.machine), every write synced.",
  "Bramah confirms reads by clocks, etcd by a quorum; ZooKeeper's leader and the floor answer without asking anybody.";

def axes: {
  operations_per_second: "operations per second (more is better)",
  ms: "milliseconds (less is better)",
  MB: "resident megabytes of the largest server (less is better)"};

# The input of plot.py: a panel for each unit, with a heading for each workload and a row for each system below it.
def plotted:
  .systems as $systems
  | def rows:
      {"label": "\(titles[.workload] | sub("(/s|, ms|, MB)$"; "")), \(.in_flight) in flight", heading: true},
      ($systems[] as $system | {"label": $system} + (.medians[$system] | if . > 0 then {value: ., text: readable} else {} end));
    {method: ([method] | join("\n")),
     panels: [(axes | keys_unsorted[]) as $unit | {axis: axes[$unit], rows: [.results[] | select(.unit == $unit) | rows]}
              | select(.rows != [])]};
