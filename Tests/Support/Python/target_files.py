"""Clusters whose nodes each have a target file. A list is written with one letter for each target."""

import json

from programs import HOST, Cluster, eventually

TEMPLATE = "# The targets to probe, in the format of Prometheus's file_sd_configs. A change reaches the whole cluster.\n"


def groups(letters, host=HOST):
    """A capital letter is the small one's target with another label."""
    return "".join(
        f"- {{targets: ['{host}:{ord(letter.lower())}'], labels: {{module: tcp, member: t{letter.lower()}, rack: {letter}}}}}\n"
        for letter in letters) or "[]\n"


class FiledCluster(Cluster):
    """All nodes begin with the list `first`, in the file `NAME.yml`. They read `NAME*.yml`."""

    def __init__(self, stack, directory, binary, first="abc", names="abc"):
        self.directory = directory
        self.write(first, names)
        super().__init__(stack, directory, binary, "--watch.interval=1h", names=names)
        self.wait_until_equal(names)

    def start(self, name, *flags):
        super().start(name, f"--watch.file={name}*.yml", *flags)

    def write(self, letters, names):
        for name in names:
            self.replace(f"{name}.yml", groups(letters))

    def replace(self, file, text):
        (self.directory / "next").write_text(text)
        (self.directory / "next").rename(self.directory / file)

    def apply(self, letters):
        self.replace("hotfix.yml", groups(letters))
        self.succeed("watch", "apply", "hotfix.yml")

    def active(self, name="a"):
        return "".join(target["labels"]["rack"] for _, target in sorted(self.targets(name).items()))

    def wait_for_list(self, letters):
        def check():
            assert {name: self.active(name) for name in self.running} == dict.fromkeys(self.running, letters)
        eventually(check, seconds=60, pause=0.2)

    def wait_until_equal(self, names):
        """Waits until the cluster has recorded that these nodes' files are the active list."""
        for name in names:
            def check(name=name):
                assert self.metrics(name).get("quorum_target_list_differs") == 0
                result = self.run("watch", "export", f"--output={name}.yml", "--timeout=60", name=name)
                assert result.returncode == 0 and "has not accepted" not in result.stderr, result.stderr
            eventually(check, pause=0.2)

    def wait_until_down(self, dead):
        def check():
            for name in self.running:
                members = json.loads(self.get("/api/v1/view?proven=false", name))["members"]
                assert [member["member"] for member in members if member["state"] == "down"] == [dead]
        eventually(check, pause=0.2)

    def findings(self, kind, name):
        return json.dumps([one for one in json.loads(self.get("/api/v1/status", name)).get("findings", []) if one["kind"] == kind])

    def wait_for_finding(self, kind, words, name="a"):
        def check():
            assert words in self.findings(kind, name)
        eventually(check, seconds=180, pause=0.2)

    def wait_until_nothing_is_held(self):
        def check():
            assert [self.findings("list_held", name) for name in self.running] == ["[]"] * len(self.running)
        eventually(check, pause=0.2)
