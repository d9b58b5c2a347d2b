"""The manual's recipe for several clusters behind one real Prometheus."""

import json
import re
from collections import defaultdict

from programs import ROOT, Cluster, Prometheus, eventually, free_addresses

JOB = re.search(r"## More than 20,000 targets.*?```yaml\n(.*?)```", (ROOT / "docs/from-blackbox-exporter.md").read_text(), re.DOTALL)[1]


def test_six_clusters_share_the_targets_and_keep_each_rack_together(cleanup, tmp_path, binary):
    site, exporter = free_addresses(2)
    groups = [{"targets": [f"http://{site}/{rack}/{number}" for number in range(3 if rack else 90)], "labels": {"rack": rack}}
              for rack in ["", *(f"r{number}" for number in range(12))]]
    (tmp_path / "sites.json").write_text(json.dumps(groups))
    # The names need escaping in a query.
    pools = [f"probe/a b&c-{shard}" for shard in range(6)]
    jobs = [JOB.replace("blackbox-0", pool).replace('"0"', f'"{shard}"').replace("shard0.example:10310", exporter)
            for shard, pool in enumerate(pools)]
    prometheus = Prometheus(cleanup, tmp_path, "scrape_configs:\n" + "".join(jobs))

    def cluster(name, *own):
        (tmp_path / name).mkdir()
        return Cluster(cleanup, tmp_path / name, binary, f"--watch.prometheus={prometheus.url}", "--watch.prometheus-interval=1s",
                       *(f"--watch.prometheus-pool={pool}" for pool in own), names="a")
    shards, pair = [cluster(str(shard), pool) for shard, pool in enumerate(pools)], cluster("pair", *pools[:2], "typo")

    def check():
        shares, homes = [shard.targets() for shard in shards], defaultdict(set)
        assert sorted(name for share in shares for name in share) == sorted(f"{url}#http_2xx" for one in groups for url in one["targets"])
        for shard, share in enumerate(shares):
            for target in share.values():
                homes[target["labels"].get("rack")].add(shard)
        assert len(homes.pop(None)) == 6 and [len(home) for home in homes.values()] == [1] * 12
        assert set(pair.targets()) == {*shares[0], *shares[1]} and re.search("typo.* has no targets", pair.log())
    eventually(check)
