"""What fits into a panel: a model of Grafana's grid, column widths and legends, in pixels. Widths of text are estimates for its font."""

import math

LONGEST_NAME = 40  # Longer texts may be cut.
ROWS = 5  # So many rows of a table or a legend show without scrolling.
LAPTOP = 1440
PADDING, TITLE, TABLE_ROW, LEGEND_ROW = 9, 40, 36, 24
# The longest usual text of each unit.
FORMATTED = {"dateTimeFromNow": "a few seconds ago", "percentunit": "100.000%", "s": "4.38 mins", None: "10000"}


def text_width(text, font=14):
    return font * sum(0.32 if letter in "fijlrt.,:/ " else 0.85 if letter in "mwMW%→" else 0.6 for letter in text)


def room(panel):
    """The width and height below the title."""
    return panel["gridPos"]["w"] * (LAPTOP - 32) / 24 - 8 - 2 * PADDING, panel["gridPos"]["h"] * 38 - 8 - TITLE


def column_widths(columns, total):
    """Columns without a width share the rest equally. `minWidth` takes nothing from the others."""
    fixed = {name: config["custom.width"] for name, config in columns.items() if "custom.width" in config}
    share = (total - sum(fixed.values())) / max(1, len(columns) - len(fixed))
    return {name: fixed.get(name, max(share, config.get("custom.minWidth", 150))) for name, config in columns.items()}


def problems(screen):
    """What a person cannot read on a laptop. A wider screen takes room from nothing."""
    checks = {"stat": _tile, "table": _table, "state-timeline": _timeline, "timeseries": _graph}
    cut = [f"{title}: the title is cut" for title, panel in screen.panels.items() if text_width(title) + 50 > room(panel)[0]]
    return cut + [f"{title}: {problem}" for title, panel in screen.panels.items() for problem in checks[panel["type"]](screen, panel)]


def _cut(texts, width, font=14):
    return [f"{text} is cut" for text in texts if len(text) <= LONGEST_NAME and text_width(text, font) > width]


def _tile(_screen, panel):
    options = panel["options"]
    if options["textMode"] == "value_and_name" and options.get("text", {}).get("titleSize", 0) < 11:
        yield "names may shrink"


def _table(screen, panel):
    (width, height), rows = room(panel), screen.rows(panel["title"])
    columns = {name: config for name, config in screen.columns(panel).items() if not config.get("custom.hidden")}
    widths = column_widths(columns, width)
    if sum(widths.values()) > width + 1:
        yield "columns are hidden"
    if (1 + ROWS) * TABLE_ROW > height:
        yield "rows are hidden"
    for name, config in columns.items():
        values = (getattr(row[name], "value", row[name]) for row in rows)
        texts = {value if isinstance(value, str) else FORMATTED[config.get("unit")] for value in values}
        yield from _cut({name, *texts}, widths[name] - 13)


def _timeline(screen, panel):
    (width, height), bars = room(panel), screen[panel["title"]]
    if 12 * len(bars) > height - 55:
        yield "names overlap"
    yield from _cut(bars, 0.4 * width, 12)


def _graph(screen, panel):
    (width, height), legend = room(panel), panel["options"]["legend"]
    names, beside_name = list(screen[panel["title"]]), 45 + 60 * len(legend["calcs"])
    if legend["placement"] == "right":
        width, rows = 0.6 * width, 1 + ROWS
    else:
        # A list wraps into as many rows as its entries need.
        widest = max((text_width(name, 12) for name in names), default=0) + 30 + 50 * len(legend["calcs"])
        height, rows = 0.35 * height, math.ceil(min(len(names), ROWS) / max(1, width // widest))
    if rows * LEGEND_ROW > height:
        yield "the legend hides rows"
    yield from _cut(names, width - beside_name, 12)
