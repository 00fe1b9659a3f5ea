# The figures of tools/peers/run as SVG: a dot for each system, on an axis that goes by powers of ten.
include "report";

def width: 780;
def axis_left: 280;
def axis_right: 670;
def row_height: 18;    # of a system
def title_height: 28;  # of the workload above its rows
def axis_height: 56;
def axes: {
  operations_per_second: "operations per second (more is better)",
  ms: "milliseconds (less is better)",
  MB: "resident megabytes of the largest server (less is better)"};

def text($x; $y; $class): "<text x=\"\($x)\" y=\"\($y)\" class=\"\($class)\">\(@html)</text>";
def line($x; $top; $bottom): "<line x1=\"\($x)\" y1=\"\($top)\" x2=\"\($x)\" y2=\"\($bottom)\"/>";
def dot($x; $y; $class): "<circle cx=\"\($x)\" cy=\"\($y)\" r=\"5\" class=\"\($class)\"/>";

# Takes the results that share an axis, and draws them below $top.
def panel($top; $systems; $unit):
  (title_height + row_height * ($systems | length)) as $height
  | ($top + length * $height + 8) as $bottom
  | [.[].medians[] | log10] as $logs
  | ($logs | min | floor) as $low
  | ([($logs | max | ceil), $low + 1] | max) as $high
  | def x: axis_left + (log10 - $low) / ($high - $low) * (axis_right - axis_left) | round;
    (range($low; $high + 1) | pow(10; .) | line(x; $top; $bottom), (x as $x | readable | text($x; $bottom + 16; "tick"))),
    ($unit | text((axis_left + axis_right) / 2; $bottom + 36; "tick")),
    (to_entries[]
      | ($top + .key * $height + title_height - 8) as $y
      | .value as $result
      | (titles[$result.workload] | sub("(/s|, ms|, MB)$"; "") | "\(.), \($result.in_flight) in flight"
          | text(16; $y; "workload")),
        ($systems | to_entries[]
          | ($y + (.key + 1) * row_height) as $y
          | .value as $system
          | ($system | text(axis_left - 14; $y; "system")),
            ($result.medians[$system] | values
              | dot(x; $y - 4; $system), (x as $x | readable | text($x + 10; $y; "value")))));

# Takes a summary.
def plot:
  . as $summary
  | (.systems | length * row_height + title_height) as $height
  | [(axes | keys_unsorted[]) as $unit | .results | map(select(.unit == $unit)) | select(length > 0)] as $panels
  | (reduce $panels[] as $results ([16]; . + [.[-1] + ($results | length) * $height + axis_height + 12])) as $tops
  | $tops[-1] as $bottom
  | "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 \(width) \($bottom + 50)\" role=\"img\">",
    "<title>Bramah beside other systems, on one machine</title>",
    "<style>
  rect { fill: #fff }
  text { font: 13px sans-serif; fill: #222; stroke: #fff; stroke-width: 4px; paint-order: stroke }
  line { stroke: #ccc }
  circle { fill: #777 }
  .bramah, .bramah-zk { fill: #06c }
  .workload { font-weight: bold }
  .tick { text-anchor: middle }
  .system { text-anchor: end }
  .method { font-size: 11px }
  @media (prefers-color-scheme: dark) {
    rect { fill: #111 }
    text { fill: #ddd; stroke: #111 }
    line { stroke: #444 }
    circle { fill: #999 }
    .bramah, .bramah-zk { fill: #5af }
  }
</style>",
    "<rect width=\"100%\" height=\"100%\"/>",
    (range($panels | length) as $i | $panels[$i] | panel($tops[$i]; $summary.systems; axes[.[0].unit])),
    ([method] | to_entries[] | .key as $line | .value | text(16; $bottom + 16 + 16 * $line; "method")),
    "</svg>";
