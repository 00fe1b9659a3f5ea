"""Draws a dot for each system and workload, on logarithmic axes. usage: plot.py FILE.svg < the `plotted` of report.jq"""
import json
import math
import sys
from typing import Any

import matplotlib
from matplotlib.axes import Axes
from matplotlib.figure import Figure

Json = dict[str, Any]
ROW_INCHES = 0.19


def draw_panel(axes: Axes, panel: Json) -> None:
    rows = panel["rows"]
    axes.set_yticks(range(len(rows)), [row["label"] for row in rows])
    for place, (row, label) in enumerate(zip(rows, axes.get_yticklabels())):
        if row.get("heading"):
            label.set_fontweight("bold")
        elif "value" in row:
            axes.plot(row["value"], place, "o", color="C0" if row["label"].startswith("bramah") else "gray", clip_on=False)
            axes.annotate(row["text"], (row["value"], place), xytext=(7, 0), textcoords="offset points", va="center")
    exponents = [math.log10(row["value"]) for row in rows if "value" in row] or [0]
    axes.set(xscale="log", xlim=(10 ** math.floor(min(exponents)), 10 ** (math.floor(max(exponents)) + 1)))
    axes.set(xlabel=panel["axis"], ylim=(len(rows), -1), frame_on=False)
    axes.xaxis.set_major_formatter("{x:,.10g}")
    axes.minorticks_off()
    axes.tick_params(length=0, pad=8)
    axes.grid(axis="x", alpha=0.5)


def main() -> None:
    figure = json.load(sys.stdin)
    heights = [len(panel["rows"]) + 1 for panel in figure["panels"]]
    # Text stays text, and no name of a machine is read as a formula.
    with matplotlib.rc_context({"svg.fonttype": "none", "text.parse_math": False, "font.size": 9}):
        drawing = Figure(figsize=(9, ROW_INCHES * sum(heights) + 0.6 * len(heights) + 0.8), layout="constrained")
        drawing.suptitle("Bramah beside other systems, on one machine")
        drawing.supxlabel(figure["method"], fontsize="small")
        for panel, place in zip(figure["panels"], drawing.add_gridspec(len(heights) or 1, height_ratios=heights or None)):
            draw_panel(drawing.add_subplot(place), panel)
        drawing.savefig(sys.argv[1], format="svg")


if __name__ == "__main__":
    main()
