"""The texts and colours that replace a label's value. `WordsTests` holds the causes and warnings to the program's."""

GREY = "#808080"
# Worst last. A timeline's query gives each state its position, from 1.
STATES = {
    "up": ("● up", "green"), "maintenance": ("■ maintenance", "blue"), "unknown": ("? unknown", GREY),
    "degraded": ("▲ degraded", "yellow"), "suspect": ("◐ suspect", "orange"), "down": ("▼ down", "red"),
}
MEMBER_REASONS = {"refused": "connection refused", "silent": "timed out", "closed": "connections closed", "stopped": "shut down"}
TARGET_REASONS = {
    "refused": "connection refused", "silent": "timed out", "closed": "connection closed", "unreachable": "host unreachable",
    "name server silent": "DNS timed out", "certificate": "certificate not valid", "no HTTP": "no HTTP response",
}
WAITS = {
    "hold": "for its hold", "dependency": "for its parent", "recovering": "it responds again", "flapping": "it is flapping",
    "stopped": "it was shut down", "duplicate": "its twin pages", "no_data": "for data", "maintenance": "in maintenance",
}
WARNINGS = {
    "partial": "lost by some probers", "unreliable": "unreliable", "slow": "slow", "fallback": "up only through a fallback",
    "certificate": "certificate expiring",
}
