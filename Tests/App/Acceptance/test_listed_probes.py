"""`watch list` shows how each target is probed."""

import json

from programs import eventually, free_addresses


def test_a_probe_is_shown_whether_it_is_guessed_labelled_or_given_with_the_file(start_cluster, tmp_path):
    port, site, cache, database = free_addresses(4)
    (tmp_path / "list.json").write_text(json.dumps([
        {"targets": [port, f"http://{site}/"]}, {"targets": [cache], "labels": {"module": "redis_ping"}}]))
    (tmp_path / "databases.json").write_text(json.dumps([{"targets": [database]}]))
    cluster = start_cluster("--watch.file=list.json", "--watch.file=postgres_ping=databases.json", names="a")

    def check():
        head, *rows = [line.split() for line in cluster.succeed("watch", "list").split("\n\n")[0].splitlines()]
        assert head == ["TARGET", "STATE", "SINCE", "ADDRESS", "REASON", "PROBE", "LABELS"]
        assert {row[3]: row[5] for row in rows} == {port: "tcp", f"http://{site}/": "http", cache: "redis_ping", database: "postgres_ping"}
    eventually(check, seconds=30)
