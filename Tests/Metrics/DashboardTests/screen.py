"""What Grafana shows for a dashboard's JSON: queries, transformations, reducers, mappings and colours.

This is a model, written after Grafana's result_transformer.ts, merge.ts, groupingToMatrix.ts, fieldDisplay.ts, displayProcessor.ts and
TimelineChart/utils.ts. Numbers are not formatted by their unit.
"""

import itertools
import json
import math
import re
import time
from typing import NamedTuple

from programs import ROOT

DASHBOARD = ROOT / "grafana/quorum-cluster.json"
TARGETS = ROOT / "grafana/quorum-targets.json"
GREY = "#808080"
NO_DATA = ("no data", GREY)
DEFAULT_THRESHOLDS = {"steps": [{"color": "green"}, {"value": 80, "color": "red"}]}
REDUCERS = {
    "last": lambda values: values[-1],
    "lastNotNull": lambda values: next((value for value in reversed(values) if value is not None), None),
}


class Cell(NamedTuple):
    value: object
    colour: str | None


def panels_of(parent):
    """Rows too, and the panels inside collapsed ones."""
    return [one for panel in parent.get("panels", []) for one in [panel, *panels_of(panel)]]


class Screen:
    """`screen[title]` is what that panel shows over the dashboard's default range, or the last `seconds`:

    - a tile: a cell, or cells by name if it shows names beside values;
    - a table: its rows, with a cell in each coloured column and a bare value in the others;
    - a timeline: the cells of each bar from left to right, with None for a gap;
    - a graph: the legend's first figure for each line.
    """

    def __init__(self, prometheus, end=None, seconds=None, scrape_interval=15, dashboard=DASHBOARD, **variables):
        self.json = json.loads(dashboard.read_text())
        self.panels = {panel["title"]: panel for panel in panels_of(self.json) if panel["type"] != "row"}
        self.prometheus, self.end = prometheus, end or round(time.time(), 3)
        self.seconds = seconds or 3600 * int(re.fullmatch(r"now-(\d+)h", self.json["time"]["from"])[1])
        self.step = max(scrape_interval, self.seconds // 1000)
        self.variables = {one["name"]: one.get("allValue") or one["query"] for one in self.json["templating"]["list"]} | variables | {
            "__range": f"{self.seconds}s", "__range_s": str(self.seconds),
            "__rate_interval": f"{max(4 * scrape_interval, self.step + scrape_interval)}s",
        }
        for one in self.json["templating"]["list"]:
            # Without a value of its own, "All" stands for every option.
            if one.get("includeAll") and not one.get("allValue") and one["name"] not in variables:
                self.variables[one["name"]] = "(" + "|".join(map(re.escape, self.options(one["name"]))).replace("\\", "\\\\") + ")"

    def options(self, name):
        """What a variable with `query_result` offers."""
        (variable,) = (one for one in self.json["templating"]["list"] if one["name"] == name)
        result = self.series({"expr": re.fullmatch(r"query_result\((.+)\)", variable["query"]["query"])[1], "instant": True})
        lines = (",".join(f'{key}="{value}"' for key, value in labels.items()) for labels, _ in result)
        return sorted(re.search(variable["regex"][1:-1], line)[1] for line in lines)

    def __getitem__(self, title):
        panel = self.panels[title]
        return {"stat": self._tile, "table": self._table, "state-timeline": self._timeline, "timeseries": self._graph}[panel["type"]](panel)

    def column(self, title, key, column):
        """One column of a table, by another whose values are unique."""
        return unique((row.get(key), row.get(column)) for row in self[title])

    def green(self):
        """The titles of the panels that show the present in green."""
        def is_green(shown):
            if isinstance(shown, dict | list):
                return any(map(is_green, shown.values() if isinstance(shown, dict) else shown))
            return isinstance(shown, Cell) and shown.colour == "green"

        def present(title):
            return [bar[-1] for bar in self[title].values()] if self.panels[title]["type"] == "state-timeline" else self[title]

        return {title for title in self.panels if is_green(present(title))}

    def series(self, target):
        """Labels and values. A range query has None at each step without a sample."""
        query = re.sub(r"\$(\w+)", lambda match: self.variables.get(match[1], match[0]), target["expr"])
        if target.get("instant") and not target.get("range"):
            return [(one["metric"], [float(one["value"][1])]) for one in self.prometheus.ask("query", query=query, time=self.end)]
        times = range(int(self.end - self.seconds) // self.step * self.step, int(self.end) + 1, self.step)
        result = self.prometheus.ask("query_range", query=query, start=times[0], end=times[-1], step=self.step)
        return [(one["metric"], list(map({at: float(value) for at, value in one["values"]}.get, times))) for one in result]

    def _lines(self, panel):
        return [(legend(target, labels), values) for target in panel["targets"] for labels, values in self.series(target)]

    def _tile(self, panel):
        options = panel["options"]
        assert options["colorMode"] == "background"
        (reducer,) = options["reduceOptions"]["calcs"]
        cells = [(name, display(REDUCERS[reducer](values), field(panel, name))) for name, values in self._lines(panel)]
        cells = cells or [("", display(None, panel["fieldConfig"]["defaults"]))]
        if options["textMode"] == "value_and_name":
            return unique(cells)
        cells = [Cell(name, cell.colour) if options["textMode"] == "name" else cell for name, cell in cells]
        return cells[0] if len(cells) == 1 else cells

    def _graph(self, panel):
        return unique((name, REDUCERS[panel["options"]["legend"]["calcs"][0]](values)) for name, values in self._lines(panel))

    def _timeline(self, panel):
        config = panel["fieldConfig"]["defaults"]
        assert not config["custom"].get("spanNulls")
        by_threshold = panel["options"]["mergeValues"] and config["color"]["mode"] == "thresholds"

        def cell(value):
            return None if value is None else Cell("threshold", colour(value, config)) if by_threshold else display(value, config)

        return unique((name, [one for one, _ in itertools.groupby(map(cell, values))]) for name, values in self._lines(panel))

    def _table(self, panel):
        frames = []
        for target in panel["targets"]:
            assert target["format"] == "table"
            name = "Value" if len(panel["targets"]) == 1 else f"Value #{target['refId']}"
            frames.append([{"Time": self.end, **labels, name: value} for labels, values in self.series(target) for value in values])
        for step in panel["transformations"]:
            frames = {"merge": merge, "organize": organize, "groupingToMatrix": to_matrix}[step["id"]](frames, step["options"])
        (rows,) = frames
        for order in panel["options"].get("sortBy", []):
            rows.sort(key=lambda row, name=order["displayName"]: row.get(name, -math.inf), reverse=order["desc"])
        columns = {name: field(panel, name, value) for row in rows for name, value in row.items()}
        return [{name: table_cell(row.get(name), config) for name, config in columns.items()} for row in rows]


def unique(pairs):
    pairs = list(pairs)
    assert len(dict(pairs)) == len(pairs), f"a name is shown twice: {pairs}"
    return dict(pairs)


def legend(target, labels):
    return re.sub(r"\{\{(\w+)\}\}", lambda match: labels.get(match[1], ""), target.get("legendFormat", "")).strip()


def field(panel, name, example=0.0):
    """The options of one field, after the overrides."""
    defaults = panel["fieldConfig"]["defaults"]
    config = defaults | {f"custom.{key}": value for key, value in defaults.get("custom", {}).items()}
    facts = {"byName": name, "byType": "string" if isinstance(example, str) else "number"}
    for override in panel["fieldConfig"]["overrides"]:
        if facts[override["matcher"]["id"]] == override["matcher"]["options"]:
            config |= {option["id"]: option["value"] for option in override["properties"]}
    return config


def display(value, config):
    key = str(int(value)) if isinstance(value, float) and value.is_integer() else value
    for mapping in config.get("mappings", []):
        assert mapping["type"] == "value"
        if word := mapping["options"].get(key):
            return Cell(word["text"], word["color"])
    return Cell(config.get("noValue", "") if value is None else value, colour(value, config))


def colour(value, config):
    """Whatever is not a number has the base threshold's colour."""
    if config.get("color", {}).get("mode") == "fixed":
        return config["color"]["fixedColor"]
    base, *steps = config.get("thresholds", DEFAULT_THRESHOLDS)["steps"]
    return [base, *(step for step in steps if isinstance(value, float) and value >= step["value"])][-1]["color"]


def table_cell(value, config):
    cell = display(value, config)
    return cell.value if config["custom.displayMode"] == "auto" else cell


def merge(frames, _options):
    """A row joins every earlier one that it does not contradict."""
    if len(frames) == 1:
        return frames
    rows = []
    for row in itertools.chain(*frames):
        partners = [other for other in rows if all(other.get(name, value) == value for name, value in row.items())]
        for other in partners:
            other.update(row)
        if not partners:
            rows.append(row)
    return [rows]


def organize(frames, options):
    (rows,), titles, excluded = frames, options["renameByName"], options["excludeByName"]
    return [[{titles.get(name, name): value for name, value in row.items() if not excluded.get(name)} for row in rows]]


def to_matrix(frames, options):
    (cells,), down, across = frames, options["rowField"], options["columnField"]
    rows = {}
    for cell in cells:
        rows.setdefault(cell[down], {f"{down}\\{across}": cell[down]})[cell[across]] = cell[options["valueField"]]
    return [list(rows.values())]
