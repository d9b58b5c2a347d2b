"""What Grafana shows for a dashboard's JSON: queries, transformations, reducers, mappings and colours.

This is a model, written after Grafana's result_transformer.ts, merge.ts, groupingToMatrix.ts, filterByValue.ts, fieldDisplay.ts,
displayProcessor.ts and TimelineChart/utils.ts. Numbers are not formatted by their unit. layout.py has the sizes.
"""

import functools
import itertools
import json
import math
import re
import time
from typing import NamedTuple
from urllib.parse import quote

from programs import ROOT

DASHBOARD = ROOT / "grafana/quorum-cluster.json"
TARGETS = ROOT / "grafana/quorum-targets.json"
GREY = "#808080"
ALL = "$__all"
NO_DATA, NO_VIEW = ("no data", GREY), ("no view", GREY)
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
    - a table: its rows, with a cell in each coloured column and a bare value in the others, or the text of an empty table;
    - a timeline: the cells of each bar from left to right, with None for a gap;
    - a graph: the present value of each line in its legend.

    `scrape_interval` is the data source's setting. `variables` are those of the URL. `hurried` ignores the queries' own minimum steps, so
    that a test of real nodes need not wait minutes for a rate to forget their start.
    """

    def __init__(self, prometheus, end=None, seconds=None, scrape_interval=15, dashboard=DASHBOARD, hurried=False, **variables):
        self.json, self.results = load(dashboard), {}
        self.panels = {panel["title"]: panel for panel in panels_of(self.json) if panel["type"] != "row"}
        self.prometheus, self.end = prometheus, end or round(time.time(), 3)
        self.seconds = seconds or 3600 * int(re.fullmatch(r"now-(\d+)h", self.json["time"]["from"])[1])
        self.scrape_interval, self.hurried = scrape_interval, hurried
        self.definitions = {one["name"]: one for one in self.json["templating"]["list"]}
        self.variables = {name: value for name, value in variables.items() if not self.definitions[name].get("skipUrlSync")}

    def refresh(self):
        """As after a change of the time range: a variable with one value takes its first option if its value is not offered."""
        for name, variable in self.definitions.items():
            is_single = variable["type"] == "query" and not variable.get("multi")
            if is_single and name in self.variables and (variable["skipUrlSync"] or self.variables[name] not in self.options(name)):
                del self.variables[name]
        return self

    def variable(self, name):
        if name not in self.variables:
            self.variables[name] = self._default(self.definitions[name])
        if self.variables[name] == ALL:
            # A bookmark's "All" is kept at first, also by a variable that does not offer it.
            variable = self.definitions[name]
            return self._default(variable) if variable.get("includeAll") else ",".join(self.options(name))
        return self.variables[name]

    def options(self, name):
        """What a variable offers."""
        variable = self.definitions[name]
        if asked := re.fullmatch(r"label_values\((.+), (\S+)\)", variable["query"]["query"]):
            found = self._ask("series", **{"match[]": self._filled(asked[1])}, start=self.end - self.seconds, end=self.end)
            return sorted({labels.get(self._filled(asked[2])) for labels in found} - {None})
        result = self.series({"expr": re.fullmatch(r"query_result\((.+)\)", variable["query"]["query"])[1], "instant": True})
        lines = ("{" + ",".join(f'{key}="{value}"' for key, value in labels.items()) + "}" for labels, _ in result)
        pattern, flags = variable["regex"][1:].rsplit("/", 1)
        return sorted({found for line in lines for found in re.findall(pattern, line)[:None if "g" in flags else 1]})

    def annotations(self):
        """Their titles. An annotation's query has its own minimum step."""
        events = [event | {"interval": event["step"]} for event in self.json["annotations"].get("list", [])]
        return [legend(event["titleFormat"], labels) for event in events for labels, values in self.series(event) if any(values)]

    def legend(self, title, figure=None):
        """A graph's legend from the top: its first figure, or another one."""
        options, lines = self.panels[title]["options"]["legend"], self._lines(self.panels[title])
        key = options["calcs"][0]
        assert (figure or key) in options["calcs"]
        if "sortBy" in options:
            lines.sort(key=lambda line: rank(REDUCERS[FIGURES[options["sortBy"]]](line[1])), reverse=options["sortDesc"])
        return unique((name, REDUCERS[figure or key](values)) for name, values in lines)

    def __getitem__(self, title):
        panel = self.panels[title]
        return {"stat": self._tile, "table": self._table, "state-timeline": self._timeline, "timeseries": self._graph}[panel["type"]](panel)

    def column(self, title, key, column):
        """One column of a table, by another whose values are unique."""
        return unique((row.get(key), row.get(column)) for row in self.rows(title))

    def rows(self, title):
        shown = self[title]
        return [] if isinstance(shown, str) else shown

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
        least = self.scrape_interval if self.hurried or "interval" not in target else int(target["interval"].removesuffix("s"))
        step = max(least, min(STEPS, key=lambda step: abs(step - self.seconds / 1000)))
        query = self._filled(target["expr"], {"__interval": f"{step}s", "__rate_interval": f"{max(4 * least, step + least)}s"})
        if target.get("instant") and not target.get("range"):
            return [(one["metric"], [float(one["value"][1])]) for one in self._ask("query", query=query, time=self.end)]
        times = range(int(self.end - self.seconds) // step * step, int(self.end) + 1, step)
        result = self._ask("query_range", query=query, start=times[0], end=times[-1], step=step)
        return [(one["metric"], list(map({at: float(value) for at, value in one["values"]}.get, times))) for one in result]

    def columns(self, panel):
        """The options of a table's columns, from left to right."""
        rows, order = self._rows(panel), panel["transformations"][-1]["options"]
        places = {order["renameByName"][name]: place for name, place in order.get("indexByName", {}).items()}
        examples = {name: value for row in rows for name, value in row.items()}
        return {name: field(panel, name, examples[name]) for name in sorted(examples, key=lambda name: places.get(name, math.inf))}

    def _filled(self, query, steps=None):
        given = {"__range": f"{self.seconds}s", **(steps or {})}
        return re.sub(r"\$([a-z_]+)", lambda match: given.get(match[1]) or self.variable(match[1]), query)

    def _ask(self, route, **parameters):
        key = (route, *parameters.values())
        if key not in self.results:
            self.results[key] = self.prometheus.ask(route, **parameters)
        return self.results[key]

    def _default(self, variable):
        if variable["type"] == "textbox" or variable.get("allValue"):
            return variable.get("allValue") or variable["query"]
        saved = variable.get("current", {}).get("value")
        try:
            options = self.options(variable["name"])
        except OSError:
            # Grafana shows the error beside the variable, which keeps its saved value.
            if not isinstance(saved, str):
                raise
            return saved
        if variable.get("includeAll"):
            # Without a value of its own, "All" stands for every option.
            return any_of(options)
        return saved if saved in options else next(iter(options), "")

    def _lines(self, panel):
        lines = [(legend(target["legendFormat"], labels), values) for target in panel["targets"] for labels, values in self.series(target)]
        return [(name, values) for name, values in lines if not field(panel, name).get("custom.hideFrom", {}).get("legend")]

    def _tile(self, panel):
        options = panel["options"]
        assert options["colorMode"] == "background"
        reduce = options["reduceOptions"]
        assert reduce["values"] or reduce["calcs"] == ["last"]
        if reduce.get("fields"):
            (target,), name = panel["targets"], reduce["fields"].strip("/^$")
            assert target["format"] == "table"
            lines = [(name, [labels[name]]) for labels, _ in self.series(target)][-1:]
        else:
            lines = self._lines(panel)[:reduce["limit"] if reduce["values"] else None]
        cells = [(name, display(values[-1], field(panel, name))) for name, values in lines]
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
        columns = {name: config for name, config in self.columns(panel).items() if not config.get("custom.hidden")}
        rows = [{name: table_cell(row.get(name), config) for name, config in columns.items()} for row in self._rows(panel)]
        return rows or panel["fieldConfig"]["defaults"]["noValue"]

    def links(self, title, column):
        """Where the cells of a table's column lead, as far as that depends on their row."""
        panel = self.panels[title]
        (link,) = self.columns(panel)[column]["links"]

        def text(row, match):
            return quote(display(row.get(match[1]), field(panel, match[1], "")).value)

        return [re.sub(r"\$\{__data.fields.(\w+):percentencode\}", functools.partial(text, row), link["url"]) for row in self._rows(panel)]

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
        kind, wanted = override["matcher"]["id"], override["matcher"]["options"]
        # Grafana anchors a pattern without grouping it.
        if re.search(f"^{wanted}$", name) if kind == "byRegexp" else facts[kind] == wanted:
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
    kinds = {type(row.get(order["field"])) for row in rows}
    assert kinds != {float, type(None)}, f"Grafana cannot sort by {order['field']}, which some rows lack"
    return [sorted(rows, key=lambda row: rank(row.get(order["field"])), reverse=order["desc"])]


def organize(frames, options):
    (rows,), titles, excluded = frames, options["renameByName"], options["excludeByName"]
    return [[{titles.get(name, name): value for name, value in row.items() if not excluded.get(name)} for row in rows]]


def filter_by_value(frames, options):
    (rows,), (condition,) = frames, options["filters"]
    assert (options["type"], condition["config"]["id"]) == ("exclude", "isNull")
    return [[row for row in rows if row.get(condition["fieldName"]) is not None]]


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


TRANSFORMATIONS = {
    "merge": merge, "sortBy": sort, "organize": organize, "groupingToMatrix": to_matrix, "calculateField": calculate,
    "filterByValue": filter_by_value,
}
