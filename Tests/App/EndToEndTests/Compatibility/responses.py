"""Turns responses into lines of released.txt."""

import re
from collections.abc import Iterator

# Labels whose values queries select by.
ENUMERATIONS = {"state", "role", "reason", "result", "probe", "by", "kind"}


def json_keys(value: object, path: str) -> Iterator[str]:
    if isinstance(value, dict):
        for key, child in value.items():
            yield from json_keys(child, f"{path}.{key}")
    elif isinstance(value, list):
        yield f"json {path} array"
        for child in value:
            yield from json_keys(child, f"{path}[]")
    elif value is not None:
        yield f"json {path} " + ("boolean" if isinstance(value, bool) else "string" if isinstance(value, str) else "number")


def metrics(text: str) -> Iterator[str]:
    for name, kind in re.findall(r"(?m)^# TYPE (\w+) (\w+)", text):
        yield f"metric {name} {kind}"
    for name, labels in re.findall(r"(?m)^(\w+)\{(.*)\}", text):
        for label, value in re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels):
            yield f"label {name} {label}"
            if "maintenance" in name and label == "reason":
                continue
            if label in ENUMERATIONS or (label == "to" and name.endswith("_total")):
                yield f"label {name} {label}={value}"
