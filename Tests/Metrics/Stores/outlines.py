"""Compares a panel between two servers that scrape the same nodes."""

from screen import Screen


def outline(screen: Screen, title: str, ignored_columns: tuple[str, ...] = ()) -> object:
    """What two servers agree on, although they scrape at different moments."""
    shown = screen[title]
    if isinstance(shown, dict):
        return {name for name, value in shown.items() if value is not None}
    if screen.panels[title]["type"] == "table":
        return shown if isinstance(shown, str) else (len(shown), set(shown[0]) - set(ignored_columns))
    return sorted(cell.colour for cell in (shown if isinstance(shown, list) else [shown]))
