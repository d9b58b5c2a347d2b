"""The kinds of panel, with options under which missing data never looks healthy."""

from collections.abc import Mapping, Sequence
from string import ascii_uppercase
from typing import NamedTuple, TypeVar

from grafana_foundation_sdk.builders import common as options
from grafana_foundation_sdk.builders import dashboard, prometheus, stat, statetimeline, table, timeseries
from grafana_foundation_sdk.models import common
from grafana_foundation_sdk.models import dashboard as model
from grafana_foundation_sdk.models.prometheus import PromQueryFormat, QueryEditorMode

from clauses import expanded
from words import GREY

Panel = stat.Panel | statetimeline.Panel | table.Panel | timeseries.Panel
Kind = TypeVar("Kind", stat.Panel, statetimeline.Panel, table.Panel, timeseries.Panel)
Steps = Mapping[float, str]  # The colour from each value upwards.
Words = Mapping[int, tuple[str, str]] | Mapping[str, tuple[str, str]]  # The text and the colour that replace a value.
Style = Mapping[str, object]  # Field options, by Grafana's ids.
Queries = Mapping[str, str]  # By legend.

DATASOURCE = model.DataSourceRef("prometheus", "${datasource}")
NAMES, NAMES_AND_VALUES = common.BigValueTextMode.NAME, common.BigValueTextMode.VALUE_AND_NAME


class Column(NamedTuple):
    """Shows `label`, or else the value of `query`. Without a query, the label comes from another column's.

    Columns without a width in pixels share the rest equally.
    """

    title: str
    label: str = ""
    width: int = 0
    style: Style = {}
    query: str = ""


def thresholds(steps: Steps, base: str = GREY) -> dashboard.ThresholdsConfig:
    """Grafana gives a missing value the base colour."""
    levels = [model.Threshold(None, base), *(model.Threshold(value, colour) for value, colour in steps.items())]
    return dashboard.ThresholdsConfig().mode(model.ThresholdsMode.ABSOLUTE).steps(levels)


def mappings(words: Words) -> list[model.ValueMapping]:
    results = {str(value): model.ValueMappingResult(*word, index=index) for index, (value, word) in enumerate(words.items())}
    return [model.ValueMap(results)]


def worded(texts: Mapping[str, str]) -> Style:
    return {"mappings": mappings({value: (text, "text") for value, text in texts.items()})}


def filled(words: Words) -> Style:
    return {"mappings": mappings(words), "custom.displayMode": "color-background-solid", "custom.align": "left"}


def coloured(steps: Steps, base: str = GREY) -> Style:
    return {"thresholds": thresholds(steps, base).build(), "custom.displayMode": "color-text"}


def link(title: str, url: str) -> Style:
    """A variable with a URL needs the format `raw`, because Grafana would encode the brackets of an IPv6 address."""
    return {"links": [{"title": title, "url": url, "targetBlank": not url.startswith("/")}]}


def properties(style: Style) -> list[model.DynamicConfigValue]:
    return [model.DynamicConfigValue(*option) for option in style.items()]


def paint(panel: Kind, colours: Mapping[str, str]) -> Kind:
    """Gives each series whose name matches a regular expression its own colour."""
    for names, colour in colours.items():
        panel.override_by_regexp(names, properties({"color": _fixed(colour).build()}))
    return panel


def tile(
    title: str, description: str, queries: Queries, steps: Steps, words: Words | None = None,
    text: common.BigValueTextMode = common.BigValueTextMode.VALUE,
) -> stat.Panel:
    """The present value. Its queries are instant, because a reduced range query keeps the last value of a series that has ended."""
    panel = (
        _panel(stat.Panel(), title, description, [_query(query).instant().legend_format(name) for name, query in queries.items()])
        .reduce_options(options.ReduceDataOptions().calcs(["last"]).values(False)).no_value("no view").mappings(mappings(words or {}))
        .color_mode(common.BigValueColorMode.BACKGROUND).graph_mode(common.BigValueGraphMode.NONE).text_mode(text)
        .color_scheme(dashboard.FieldColor().mode(model.FieldColorModeId.THRESHOLDS)).thresholds(thresholds(steps))
        .orientation(common.VizOrientation.HORIZONTAL)
    )
    # Grafana would shrink a name until nobody can read it.
    return panel.text(options.VizTextDisplayOptions().title_size(16).value_size(24)) if text == NAMES_AND_VALUES else panel


def first_tile(title: str, description: str, queries: Queries, steps: Steps, words: Words) -> stat.Panel:
    """Shows the first query that has a result."""
    return tile(title, description, queries, steps, words).reduce_options(options.ReduceDataOptions().calcs([]).values(True).limit(1))


def label_tile(title: str, description: str, label: str, words: Words, query: str) -> stat.Panel:
    return (
        tile(title, description, {}, {}, words).with_target(_query(query).ref_id("A").instant().format(PromQueryFormat.TABLE))
        .reduce_options(options.ReduceDataOptions().calcs(["last"]).values(False).fields(f"/^{label}$/"))
    )


def timeline(title: str, description: str, queries: Queries, words: Words) -> statetimeline.Panel:
    """The colour mode is `fixed`, because `thresholds` merges values by threshold and ignores the mappings."""
    return (
        _panel(statetimeline.Panel(), title, description, [_query(query).range().legend_format(name) for name, query in queries.items()])
        .color_scheme(_fixed(GREY)).mappings(mappings(words)).merge_values(True).fill_opacity(80).legend(_legend())
    )


def graph(title: str, description: str, unit: str, queries: Queries, figures: str = "last max", below: str = "") -> timeseries.Panel:
    """Lines over time. The legend is a table at the side, sorted by its first figure, or a list with the figure `below`.

    Its figure is `last`, because `lastNotNull` keeps the value of a dead node.
    """
    at_side = _legend().display_mode(common.LegendDisplayMode.TABLE).placement(common.LegendPlacement.RIGHT).calcs(figures.split())
    return (
        _panel(timeseries.Panel(), title, description, [_query(query).range().legend_format(name) for name, query in queries.items()])
        .unit(unit).min(0).span_nulls(False).color_scheme(dashboard.FieldColor().mode(model.FieldColorModeId.PALETTE_CLASSIC))
        .legend(_legend().calcs([below]) if below else at_side.sort_by(figures.split()[0].capitalize()).sort_desc(True))
        .tooltip(options.VizTooltipOptions().mode(common.TooltipDisplayMode.MULTI).sort(common.SortOrder.DESCENDING))
    )


def listing(
    title: str, description: str, *columns: Column, order: Sequence[str], hidden: Sequence[str] = (), only_first: bool = False,
) -> table.Panel:
    """A table whose queries are joined on their shared labels. Labels without a column follow the columns, unless they are `hidden`.

    `order` names labels or values, with "-" for descending. Grafana cannot sort by a value that some rows lack.
    `only_first` drops the rows that the first query lacks.
    """
    queries = [column.query for column in columns if column.query]
    values = {query: "Value" if len(queries) == 1 else f"Value #{ascii_uppercase[index]}" for index, query in enumerate(queries)}
    titles = {column.label or values[column.query]: column.title for column in columns}
    panel = _table(title, description, queries).with_transformation(_step("merge"))
    if only_first:
        # Before Grafana 9.5, the field is called "Value" while no other query has a result. Then this filter drops nothing.
        titles["Value"] = titles["Value #A"]
        lacks_value = {"fieldName": "Value #A", "config": {"id": "isNull", "options": {}}}
        panel.with_transformation(_step("filterByValue", type="exclude", match="all", filters=[lacks_value]))
    for field in reversed(order):
        panel.with_transformation(_sorted(field))
    panel.with_transformation(_organized(titles, "Time", "cluster", "job", *hidden, *values.values()))
    for column in columns:
        if style := {**column.style, **({"custom.width": column.width} if column.width else {})}:
            panel.override_by_name(column.title, properties(style))
    return panel


def matrix(title: str, description: str, row: Column, column: str, cells: Style, worst: str = "") -> table.Panel:
    """A cell for each pair of two labels' values. Both are ordered by name, unless `worst` titles a column of each row's maximum."""
    corner = f"{row.label}\\{column}"
    by_worst = [_step("calculateField", mode="reduceRow", reduce={"reducer": "max"}, alias=worst), _sorted(f"-{worst}")]
    panel = _table(title, description, [row.query]).thresholds(thresholds({}, "transparent")).transformations([
        _sorted(column), _step("groupingToMatrix", rowField=row.label, columnField=column, valueField="Value"), _sorted(corner),
        *(by_worst if worst else []), _organized({corner: row.title, **({worst: worst} if worst else {})}),
    ])
    panel.override_by_field_type("number", properties({"custom.align": "center", **cells}))
    return panel.override_by_name(row.title, properties({"custom.width": row.width}))


def _step(name: str, **settings: object) -> model.DataTransformerConfig:
    return model.DataTransformerConfig(name, options=settings)


def _sorted(field: str) -> model.DataTransformerConfig:
    """Grafana sorts by one field at a time, and keeps the order of equal rows."""
    return _step("sortBy", sort=[{"field": field.lstrip("-"), "desc": field.startswith("-")}])


def _organized(titles: Mapping[str, str], *hidden: str) -> model.DataTransformerConfig:
    excluded = {field: True for field in hidden if field not in titles}
    return _step("organize", excludeByName=excluded, indexByName={field: index for index, field in enumerate(titles)}, renameByName=titles)


def _table(title: str, description: str, queries: Sequence[str]) -> table.Panel:
    panel = _panel(table.Panel(), title, description, [_query(query).instant().format(PromQueryFormat.TABLE) for query in queries])
    # No default unit: with one, Grafana formats a label such as "007" as a number.
    panel.build().field_config = model.FieldConfigSource(model.FieldConfig(custom={"displayMode": "auto", "minWidth": 90}))
    # The first text is for an empty table, and the second for an empty cell.
    return panel.show_header(True).thresholds(thresholds({})).no_value("no view").override_by_regexp(".*", properties({"noValue": "–"}))


def _panel(panel: Kind, title: str, description: str, queries: Sequence[prometheus.Dataquery]) -> Kind:
    for index, query in enumerate(queries):
        panel.with_target(query.ref_id(ascii_uppercase[index]))
    return panel.title(title).description(description).datasource(DATASOURCE)


def _query(query: str) -> prometheus.Dataquery:
    built = prometheus.Dataquery().expr(expanded(query)).editor_mode(QueryEditorMode.CODE).datasource(DATASOURCE)
    # This minimum step makes a rate's window two minutes, which is enough for one scrape a minute.
    return built.interval("30s") if "$__rate_interval" in query else built


def _legend() -> options.VizLegendOptions:
    return options.VizLegendOptions().show_legend(True).display_mode(common.LegendDisplayMode.LIST).placement(common.LegendPlacement.BOTTOM)


def _fixed(colour: str) -> dashboard.FieldColor:
    return dashboard.FieldColor().mode(model.FieldColorModeId.FIXED).fixed_color(colour)


SINCE: Style = {"unit": "dateTimeFromNow", "mappings": mappings({0: ("–", "text")})}
ITS_PAGE = link("Open its page", "${page:raw}/?target=${__value.raw:percentencode}")
# Never green, because uptime leaves out the time without data.
UPTIME_STEPS: Steps = {0: "red", 0.99: "orange", 0.999: "blue"}
UPTIME: Style = {"unit": "percentunit", "decimals": 3, **coloured(UPTIME_STEPS)}
