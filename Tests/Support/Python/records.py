"""Records of events as weeks of operation would leave them."""

import contextlib
import json
import sqlite3
import time


def fill(path, mebibytes, names, days=20):
    """Adds failures to a stopped node's record until it has this size. Half of the bytes are mass outages of all `names`."""
    def row(at, subjects):
        event = json.dumps({"at": at, "kind": "probe_failed", "subjects": subjects[:5], "count": len(subjects), "summary": "status 500",
                            "detail": "", "fields": {"reason": "status 500", "phase": "transfer"}})
        owner, listed = (subjects[0], "") if len(subjects) == 1 else ("\tprobe_failed", "".join(f"\n{name}\t" for name in subjects))
        return at, owner, len(event) + len(listed), event, listed

    at, number = int(1000 * (time.time() - days * 86_400)), 0
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        while database.execute("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size").fetchone()[0] < mebibytes << 20:
            rows = [row(at, names)]
            for _ in range(rows[0][2] // 280 + 1):
                at, number = at + 11_000, number + 1
                rows.append(row(at, [names[number % len(names)]]))
            database.executemany("INSERT INTO events (at, owner, bytes, event, subjects) VALUES (?, ?, ?, ?, ?)", rows)
