"""Writes a history into Prometheus by remote write, which unlike promtool's backfilling carries staleness markers."""

import functools
import struct

from programs import fetch

# The head accepts samples that are younger than half a block.
FLAGS = ["--web.enable-remote-write-receiver", "--storage.tsdb.min-block-duration=30d", "--storage.tsdb.max-block-duration=30d"]
STALE = struct.pack("<Q", 0x7FF0000000000002)
REQUEST_BYTES = 4 << 20


def backfill(prometheus, cluster, phases, end, interval=15, beyond=1):
    """The last phase lasts until `beyond` seconds after `end`. Scrapes come a second before each multiple of the interval."""
    starts = [end - int(60 * phase.minutes) + interval - 1 for phase in phases]
    before, request = {}, bytearray()
    for phase, start, stop in zip(phases, starts, [*starts[1:], end + beyond], strict=True):
        samples = phase.samples(cluster, end - 60 * phase.minutes)
        encoded = {labels: _samples(value, range(start, stop, interval)) for labels, value in samples.items()}
        if not phase.after_restart:
            encoded |= dict.fromkeys(before.keys() - samples.keys(), _sample(STALE, start))
        for labels, points in encoded.items():
            request += _field(1, b"".join(map(_label, labels)) + points)
            if len(request) > REQUEST_BYTES:
                _flush(prometheus, request)
        before = samples
    if request:
        _flush(prometheus, request)


def _flush(prometheus, request):
    # A Snappy block of one literal.
    block = _varint(len(request)) + struct.pack("<BI", 63 << 2, len(request) - 1) + request
    fetch(f"{prometheus.url}/api/v1/write", block, {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"})
    request.clear()


@functools.lru_cache(256)
def _samples(value, times):
    return b"".join(_sample(struct.pack("<d", value(at) if callable(value) else value), at) for at in times)


def _sample(value, at):
    return _field(2, b"\x09" + value + b"\x10" + _varint(1000 * at))


@functools.lru_cache(256)
def _label(pair):
    return _field(1, _field(1, pair[0].encode()) + _field(2, pair[1].encode()))


def _field(number, content):
    return bytes([number << 3 | 2]) + _varint(len(content)) + content


def _varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)
