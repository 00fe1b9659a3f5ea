"""Writes a figure of //papers/experiments:measure as NAME.csv and NAME.svg. usage: plot.py NAME < FIGURE.json"""
import csv
import json
import math
import sys
from typing import Any

import matplotlib
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.ticker import FuncFormatter, LogLocator, NullFormatter

Json = dict[str, Any]
COLUMNS = ["panel", "series", "x", "quantity", "simulated", "published", "source", "tolerance", "fitted"]
PUBLISHED: Json = {"linestyle": "none", "markersize": 5, "markerfacecolor": "white", "zorder": 3}
MARKERS = {"published": "D", "formula": "D", "published, and fitted": "x"}


def write_csv(figure: Json, path: str) -> None:
    with open(path, "w", newline="", encoding="utf-8") as file:
        table = csv.DictWriter(file, COLUMNS, lineterminator="\n")
        table.writeheader()
        for panel in figure["panels"]:
            for point in panel["points"]:
                row = {name: f"{value:.6g}" if isinstance(value, float) else value for name, value in point.items()}
                table.writerow({"panel": panel["title"], "quantity": panel["y_label"], **row})


def distinct(points: list[Json], field: str) -> list[Any]:
    """The values of a field, in the order of their first appearance."""
    return list(dict.fromkeys(point[field] for point in points))


def origin(point: Json) -> str:
    """The key in MARKERS of the point's published value; empty if it has none."""
    if "published" not in point:
        return ""
    return "published, and fitted" if "fitted" in point else "formula" if point["source"] == "formula" else "published"


def draw_series(axes: Axes, panel: Json, name: str, colour: str) -> None:
    def coordinates(points: list[Json], field: str) -> tuple[list[float], list[float]]:
        places, values = [place(point) for point in points], [point[field] for point in points]
        return (values, places) if panel["kind"] == "distribution" else (places, values)

    names, categories = distinct(panel["points"], "series"), distinct(panel["points"], "x")
    width = 0.8 / len(names)

    def place(point: Json) -> float:
        if panel["kind"] != "bars":
            return float(point["x"])
        return categories.index(point["x"]) + (names.index(name) - (len(names) - 1) / 2) * width

    points = sorted((point for point in panel["points"] if point["series"] == name), key=place)
    if panel["kind"] == "bars":
        axes.bar(*coordinates(points, "simulated"), width=width, color=colour, label=name)
        axes.set_xticks(range(len(categories)), categories, rotation=25, ha="right", rotation_mode="anchor")
    else:
        style = ["-", "--", ":"][names.index(name) % 3] if len(names) <= 4 else "-"  # so that equal curves both show
        axes.plot(*coordinates(points, "simulated"), color=colour, label=name, linestyle=style,
                  drawstyle="steps-post" if panel["kind"] == "steps" else "default")
    for label, marker in MARKERS.items():
        if published := [point for point in points if origin(point) == label]:
            axes.plot(*coordinates(published, "published"), color="black" if panel["kind"] == "bars" else colour, marker=marker,
                      **PUBLISHED)


def draw_panel(axes: Axes, panel: Json) -> None:
    for number, name in enumerate(distinct(panel["points"], "series")):
        draw_series(axes, panel, name, f"C{number}")
    places, values = (axes.yaxis, axes.xaxis) if panel["kind"] == "distribution" else (axes.xaxis, axes.yaxis)
    for axis, letter, field in [(places, "x", "x"), (values, "y", "simulated")]:
        axis.set_label_text(panel[f"{letter}_label"])
        numbers = [point[field] for point in panel["points"]]
        if not panel[f"log_{letter}"] or max(numbers) <= 0:
            continue
        set_scale = axes.set_xscale if axis is axes.xaxis else axes.set_yscale
        if min(numbers) > 0:
            set_scale("log")
            axis.set_major_locator(LogLocator(subs=(1, 2, 5) if max(numbers) < 200 * min(numbers) else (1,)))
        else:
            set_scale("symlog", linthresh=10 ** math.floor(math.log10(min(number for number in numbers if number > 0))))
        axis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:,.10g}"))
        axis.set_minor_formatter(NullFormatter())
    if panel["y_ticks"]:
        axes.set_yticks(range(len(panel["y_ticks"])), panel["y_ticks"])
    handles = axes.get_legend_handles_labels()[0]
    for label in dict.fromkeys(filter(None, map(origin, panel["points"]))):
        handles.append(Line2D([], [], color="black", label=label, marker=MARKERS[label], **PUBLISHED))
    if panel["kind"] == "bars":
        axes.margins(y=0.3)  # room for the legend
    if panel["kind"] == "bars" and panel["y_label"].endswith("(%)"):
        bottom, top = axes.get_ylim()
        axes.set_yticks([tick for tick in axes.get_yticks() if bottom <= tick <= min(top, 100)])
    beside = {"loc": "upper left", "bbox_to_anchor": (1, 1)} if panel["kind"] == "distribution" else {}
    axes.legend(handles=handles, fontsize="x-small", **beside)
    axes.set_title(panel["title"], fontsize="medium")
    axes.set_axisbelow(True)
    axes.grid(alpha=0.3)


def write_svg(figure: Json, path: str) -> None:
    count = len(figure["panels"])
    columns = 2 if count == 4 else count
    rows = count // columns
    # Text stays text, and the same figure gives the same bytes.
    with matplotlib.rc_context({"svg.fonttype": "none", "svg.hashsalt": "bramah", "font.size": 9}):
        drawing = Figure(figsize=({1: 6, 2: 11}.get(columns, 12), 3.8 * rows), layout="constrained")
        drawing.suptitle(figure["title"])
        for number, panel in enumerate(figure["panels"]):
            draw_panel(drawing.add_subplot(rows, columns, number + 1), panel)
        drawing.savefig(path, metadata={"Date": None, "Creator": None})


def main() -> None:
    figure = json.load(sys.stdin)
    write_csv(figure, f"{sys.argv[1]}.csv")
    write_svg(figure, f"{sys.argv[1]}.svg")


if __name__ == "__main__":
    main()
