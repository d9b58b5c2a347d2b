"""What Grafana shows for a dashboard's JSON: queries, transformations, reducers, mappings and colours.

This is a model, written after Grafana's result_transformer.ts, merge.ts, groupingToMatrix.ts, fieldDisplay.ts, displayProcessor.ts and
TimelineChart/utils.ts. Numbers are not formatted by their unit. layout.py has the sizes.
"""

import functools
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
    "max": lambda values: max(value for value in values if value is not None),
    "sum": lambda values: sum(value for value in values if value is not None),
}
FIGURES = {"Last": "last", "Max": "max", "Total": "sum"}
STEPS = [1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 900, 1800, 3600]


class Cell(NamedTuple):
    value: object
    colour: str | None


def panels_of(parent):
    """Rows too, and the panels inside collapsed ones."""
    return [one for panel in parent.get("panels", []) for one in [panel, *panels_of(panel)]]


@functools.cache
def load(dashboard):
    return json.loads(dashboard.read_text())


class Screen:
    """`screen[title]` is what that panel shows over the dashboard's default range, or the last `seconds`:

    - a tile: a cell, or cells by name if it shows names beside values;
    - a table: its rows, with a cell in each coloured column and a bare value in the others;
    - a timeline: the cells of each bar from left to right, with None for a gap;
    - a graph: the present value of each line.

    `scrape_interval` is the data source's setting. `variables` are those of the URL.
    """

    def __init__(self, prometheus, end=None, seconds=None, scrape_interval=15, dashboard=DASHBOARD, **variables):
        self.json, self.results = load(dashboard), {}
        self.panels = {panel["title"]: panel for panel in panels_of(self.json) if panel["type"] != "row"}
        self.prometheus, self.end = prometheus, end or round(time.time(), 3)
        self.seconds = seconds or 3600 * int(re.fullmatch(r"now-(\d+)h", self.json["time"]["from"])[1])
        self.step = max(scrape_interval, min(STEPS, key=lambda step: abs(step - self.seconds / 1000)))
        self.definitions = {one["name"]: one for one in self.json["templating"]["list"]}
        self.variables = {name: value for name, value in variables.items() if not self.definitions[name].get("skipUrlSync")} | {
            "__interval": f"{self.step}s", "__interval_ms": str(1000 * self.step),
            "__range": f"{self.seconds}s", "__range_s": str(self.seconds),
            "__rate_interval": f"{max(4 * scrape_interval, self.step + scrape_interval)}s",
        }

    def variable(self, name):
        if name not in self.variables:
            self.variables[name] = self._default(self.definitions[name])
        return self.variables[name]

    def options(self, name):
        """What a variable with `query_result` offers."""
        variable = self.definitions[name]
        result = self.series({"expr": re.fullmatch(r"query_result\((.+)\)", variable["query"]["query"])[1], "instant": True})
        lines = ("{" + ",".join(f'{key}="{value}"' for key, value in labels.items()) + "}" for labels, _ in result)
        pattern, flags = variable["regex"][1:].rsplit("/", 1)
        return sorted({found for line in lines for found in re.findall(pattern, line)[:None if "g" in flags else 1]})

    def annotations(self):
        """Each title, followed by its tags. Unlike a legend, a title shows the name of a label that is missing."""
        def text(event, labels):
            title = re.sub(r"\{\{(\w+)\}\}", lambda match: labels.get(match[1], match[1]), event["titleFormat"])
            return " ".join([title, *(labels[key] for key in event.get("tagKeys", "").split(",") if key in labels)])

        events = self.json["annotations"].get("list", [])
        return [text(event, labels) for event in events for labels, values in self.series(event) if any(values)]

    def legend(self, title, figure=None):
        """A graph's legend from the top: the figure that sorts it, or another one."""
        options, lines = self.panels[title]["options"]["legend"], self._lines(self.panels[title])
        key = FIGURES[options["sortBy"]]
        assert {key, figure or key} <= set(options["calcs"])
        lines.sort(key=lambda line: rank(REDUCERS[key](line[1])), reverse=options["sortDesc"])
        return unique((name, REDUCERS[figure or key](values)) for name, values in lines)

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
        query = re.sub(r"\$([a-z_]+)", lambda match: self.variable(match[1]), target["expr"])
        if target.get("instant") and not target.get("range"):
            return [(one["metric"], [float(one["value"][1])]) for one in self._ask("query", query=query, time=self.end)]
        times = range(int(self.end - self.seconds) // self.step * self.step, int(self.end) + 1, self.step)
        result = self._ask("query_range", query=query, start=times[0], end=times[-1], step=self.step)
        return [(one["metric"], list(map({at: float(value) for at, value in one["values"]}.get, times))) for one in result]

    def columns(self, panel):
        """The options of a table's columns, from left to right."""
        rows, order = self._rows(panel), panel["transformations"][-1]["options"]
        places = {order["renameByName"][name]: place for name, place in order.get("indexByName", {}).items()}
        examples = {name: value for row in rows for name, value in row.items()}
        return {name: field(panel, name, examples[name]) for name in sorted(examples, key=lambda name: places.get(name, math.inf))}

    def _ask(self, route, **parameters):
        key = (route, *parameters.values())
        if key not in self.results:
            self.results[key] = self.prometheus.ask(route, **parameters)
        return self.results[key]

    def _default(self, variable):
        if variable["type"] == "textbox" or variable.get("allValue"):
            return variable.get("allValue") or variable["query"]
        options, saved = self.options(variable["name"]), variable.get("current", {}).get("value")
        if variable.get("includeAll"):
            # Without a value of its own, "All" stands for every option.
            return any_of(options)
        return saved if saved in options else next(iter(options), "")

    def _lines(self, panel):
        return [(legend(target["legendFormat"], labels), values) for target in panel["targets"] for labels, values in self.series(target)]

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
        assert set(panel["options"]["legend"]["calcs"]) <= REDUCERS.keys()
        return unique((name, values[-1]) for name, values in self._lines(panel))

    def _timeline(self, panel):
        config = panel["fieldConfig"]["defaults"]
        assert not config["custom"].get("spanNulls")
        by_threshold = panel["options"]["mergeValues"] and config["color"]["mode"] == "thresholds"

        def cell(value):
            return None if value is None else Cell("threshold", colour(value, config)) if by_threshold else display(value, config)

        return unique((name, [one for one, _ in itertools.groupby(map(cell, values))]) for name, values in self._lines(panel))

    def _table(self, panel):
        columns = self.columns(panel)
        return [{name: table_cell(row.get(name), config) for name, config in columns.items()} for row in self._rows(panel)]

    def _rows(self, panel):
        frames = []
        for target in panel["targets"]:
            assert target["format"] == "table"
            name = "Value" if len(panel["targets"]) == 1 else f"Value #{target['refId']}"
            frames.append([{"Time": self.end, **labels, name: value} for labels, values in self.series(target) for value in values])
        for step in panel["transformations"]:
            frames = TRANSFORMATIONS[step["id"]](frames, step["options"])
        (rows,) = frames
        return rows


def any_of(values: list[str]) -> str:
    """Several values of a variable in a query, as Grafana's `interpolateQueryExpr` writes them. It escapes a few characters fewer."""
    return "(" + "|".join(map(re.escape, values)).replace("\\", "\\\\") + ")"


def unique(pairs):
    pairs = list(pairs)
    assert len(dict(pairs)) == len(pairs), f"a name is shown twice: {pairs}"
    return dict(pairs)


def legend(pattern, labels):
    return re.sub(r"\{\{(\w+)\}\}", lambda match: labels.get(match[1], ""), pattern).strip()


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


def rank(value):
    return value is not None, value or 0


def sort(frames, options):
    (rows,), (order,) = frames, options["sort"]
    return [sorted(rows, key=lambda row: rank(row.get(order["field"])), reverse=order["desc"])]


def organize(frames, options):
    (rows,), titles, excluded = frames, options["renameByName"], options["excludeByName"]
    return [[{titles.get(name, name): value for name, value in row.items() if not excluded.get(name)} for row in rows]]


def to_matrix(frames, options):
    (cells,), down, across = frames, options["rowField"], options["columnField"]
    rows, empty = {}, dict.fromkeys(cell[across] for cell in cells)
    for cell in cells:
        rows.setdefault(cell[down], {f"{down}\\{across}": cell[down], **empty})[cell[across]] = cell[options["valueField"]]
    return [list(rows.values())]


def calculate(frames, options):
    assert options["mode"] == "reduceRow"
    (rows,), reduce = frames, REDUCERS[options["reduce"]["reducer"]]
    return [[row | {options["alias"]: reduce([value for value in row.values() if isinstance(value, float)])} for row in rows]]


TRANSFORMATIONS = {"merge": merge, "sortBy": sort, "organize": organize, "groupingToMatrix": to_matrix, "calculateField": calculate}
