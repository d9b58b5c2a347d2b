"""Fills a node's file of response times, in the format of ResponseTable.swift."""

import math
import random
import sqlite3
import zlib
from collections import Counter
from contextlib import closing

FIRST_DAY = 1 << 28
SLOTS_PER_ROW = 32


def packed(*numbers):
    result = bytearray()
    for number in numbers:
        while number >= 0x80:
            result.append(number & 0x7F | 0x80)
            number >>= 7
        result.append(number)
    return bytes(result)


def random_counts(chance, probes):
    """A site with a long tail: one response in fifty takes up to 30 times as long, and a few fail."""
    usual, spread = 10 ** chance.uniform(6, 8.7), chance.uniform(0.1, 0.8)
    times = (usual * chance.lognormvariate(0, spread) * (chance.uniform(1, 30) if chance.random() < 0.02 else 1) for _ in range(probes))
    buckets = Counter(1 + int(4 * math.log2(nanoseconds / 1024)) for nanoseconds in times)
    numbers, previous = [], min(buckets) - 1
    for bucket in sorted(buckets):
        numbers += [0, bucket - previous - 2, buckets[bucket]] if bucket > previous + 1 else [buckets[bucket]]
        previous = bucket
    return packed(chance.randrange(3), chance.randrange(3), min(buckets), max(buckets) - min(buckets) + 1, *numbers)


def fill(path, targets, now, seed):
    """Gives the first `targets` slots of an existing file a whole history, with a probe every 5 s."""
    chance, hour = random.Random(seed), int(now // 3600)
    hours, days = ([random_counts(chance, probes) for _ in range(60)] for probes in [720, 17_280])
    periods = [(FIRST_DAY + hour // 24 - age, days) for age in range(90, -1, -1)] + [(hour - age, hours) for age in range(192, -1, -1)]

    def rows(number, pool):
        for first in range(0, targets, SLOTS_PER_ROW):
            key = number << 32 | first // SLOTS_PER_ROW
            cells = chance.choices(pool, k=min(SLOTS_PER_ROW, targets - first))
            content = b"".join(bytes([position]) + cell for position, cell in enumerate(cells))
            yield key, zlib.crc32(content, key + (number << 16) & 0xFFFF_FFFF), content
    with closing(sqlite3.connect(path)) as database, database:
        for number, pool in periods:
            database.execute("INSERT OR REPLACE INTO periods (number) VALUES (?)", [number])
            database.executemany("INSERT OR REPLACE INTO counts VALUES (?, ?, ?)", rows(number, pool))
