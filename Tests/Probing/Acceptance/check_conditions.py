"""Seeded JSON conditions and bodies, here and in the blackbox_exporter on the PATH. For `make test-versions`."""

# Limits of a condition:
# - A condition may be up to 1,024 bytes long in a label, and up to 4,096 bytes in a module. It may be nested 32 levels deep, and a JSON
#   body 10,000 levels. A probe has no result if its condition compares values that are nested more than 32 levels deep, or counts or
#   compares an object with more than 100,000 keys. It also has no result if the evaluation takes too many steps, as nested macros over a
#   large body can.

import json
import os
import random
import subprocess
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from healthy_sites import Site
from programs import eventually, fetch, free_addresses, request, samples, start

SEED = int(os.environ.get("CONDITIONS_SEED", "1"))
BLACKBOX = "prometheus-blackbox-exporter"
OPTIONS = ["fail_if_body_json_matches_cel", "fail_if_body_json_not_matches_cel"]
KEYS = ["a", "b", "c"]
SIZED = [".a", ".b", ".b", ".c"]
SCALARS = ["null", "true", "false", "0", "1", "-1", "2", "1.0", "0.5", "1e2", "9007199254740993", '""', '"a"', '"ab"', '"1"', '"é"',
           r'"e\u0301"', r'"\r\n"', r'"\ud83d"', r'"\ud83d\ude00"', '"🇸🇪"']
TEXTS = ["''", "'a'", '"b"', "'ab'", "'1'", "'é'", r"'\xe9'", r"'\351'", r"'\ufffd'", r"'\U0001F600'", r"r'\n'", r"'\n'", "'''a'b'''"]
NUMBERS = ["0", "1", "2", "-1", "100", "0.5", "1.0", "1e2", ".5", "9007199254740992"]
PATTERNS = ["'^a'", "'b$'", r"r'^\d+$'", "'^.$'", "'(?i)A'", "''"]
BROKEN = ["", " ", "\ufeff{}", '{"a":1,}', "[1,]", "{} x", "true // fine", "NaN", "1e999", "-", "01", '"\t"', "{'a':1}", '{"a":"\udcff"}',
          "[" * 10_000 + "]" * 10_000, "[" * 10_001 + "]" * 10_001, "1" + "0" * 400, "1e-999", "\0"]
# Valid CEL outside the subset, and errors.
OTHERS = [
    "body.a + 1 > 2", "-body.a < 0", "body.a % 2 == 0", "int(body.a) == 1", "string(body.a) == ''", "type(body) == map", "body == {'a': 1}",
    "size(body.filter(x, x)) > 0", "body.map(x, x, 1) == []", "body.exists_one(x, x)", "body.a == 0x1", "body.a == 1u", "body.a == b'a'",
    "timestamp(body.a) > timestamp('2020-01-01T00:00:00Z')", "duration(body.a).getHours() < 1", "body.a.matches(body.b)", "dyn(1) == 1",
    "body.matches('(')", ".body.a", "body.`a-b` == 1", "body.a.lowerAscii() == ''", "body.?a", "body.a = 1", "status == 1", "body.a ==",
    "body.in", "body.if", "has(body['a'])", "size(body)", "[1,] == body", "body.all(i, v, v)", "body.a == 9223372036854775808", "'a",
    "body.a == -9223372036854775808", r"body == '\ud800'", "body.a // why\n == 1", "size(1) == 1", "1 == null", "!!1 == 1",
]


class Draws(random.Random):
    def json(self, depth):
        kind = self.choice("slm" if depth < 2 else "lmmm") if depth else "s"
        if kind == "l":
            return "[" + ", ".join(self.json(depth - 1) for _ in range(self.randrange(4))) + "]"
        if kind == "m":
            return "{" + ",".join(f'"{key}": {self.json(depth - 1)}' for key in self.choices(KEYS, k=self.randrange(1, 7))) + "}"
        return self.choice(SCALARS)

    def body(self):
        """Most have the shape that most paths expect, because an error hides all other differences."""
        if self.random() < 0.2:
            return self.json(self.randrange(4))
        text, number = (self.choice([one for one in SCALARS if one[0] in start]) for start in ['"', "-0129"])
        elements = ",".join(self.json(self.choice([0, 0, 1])) for _ in range(self.randrange(4)))
        return f'{{"a":{self.json(1)},"b":[{elements}],"c":{{"a":{self.json(1)},"b":{text}}},"text":{text},"number":{number}}}'

    def path(self, names, usual=(".a", ".b", ".c", ".c.a", ".c.b", ".b[0]", ".text", ".number")):
        if self.random() < 0.85:
            return names[-1] if len(names) > 1 and self.random() < 0.7 else "body" + self.choice(usual)
        steps = [".a", ".b", ".c", ".a", ".b", "['a']", "[0]", "[1]", "[1.0]", "[-1]", f"[{names[-1]}]", "[body.a]"]
        return self.choice(names) + "".join(self.choices(steps, k=self.choice([0, 1, 1, 1, 2])))

    def value(self, names, depth):
        return self.choice([
            lambda: self.path(names), lambda: self.path(names), lambda: self.choice(TEXTS), lambda: self.choice(NUMBERS),
            lambda: self.choice(["null", "true", "false"]), lambda: f"size({self.path(names, SIZED)})",
            lambda: f"{self.path(names, SIZED)}.size()",
            lambda: "[" + ", ".join(self.value(names, depth - 1) for _ in range(self.randrange(3) if depth > 0 else 0)) + "]",
        ])()

    def condition(self, names, depth):
        def inner(*more):
            return self.condition([*names, *more], depth - 1)

        def text():
            return self.path(names, [".text", ".c.b"])
        simple = [
            lambda: f"{self.path(names)} {self.choice(['==', '!=', '<', '<=', '>', '>='])} {self.value(names, 1)}",
            lambda: f"{self.value(names, 1)} {self.choice(['==', '!=', '<', 'in'])} {self.value(names, 1)}",
            lambda: f"{self.path(names, ['.number'])} {self.choice(['<', '<=', '>', '>=', '=='])} {self.choice(NUMBERS)}",
            lambda: f"{text()} {self.choice(['<', '>=', '=='])} {self.choice(TEXTS)}",
            lambda: f"{self.value(names, 1)} in {self.path(names, SIZED)}", lambda: f"has({self.path(names)}.{self.choice(KEYS)})",
            lambda: f"{text()}.{self.choice(['startsWith', 'endsWith', 'contains'])}({self.choice([*TEXTS, text()])})",
            lambda: f"{text()}.matches({self.choice(PATTERNS)})", lambda: self.path(names),
        ]
        nested = [
            lambda: f"{inner()} && {inner()}", lambda: f"({inner()} || {inner()})", lambda: f"!({inner()})",
            lambda: f"({inner()} ? {inner()} : {inner()})",
            lambda: f"{self.path(names, SIZED)}.{self.choice(['all', 'exists'])}(v{depth}, {inner(f'v{depth}')})",
        ]
        return self.choice(simple + nested * 2 if depth else simple)()


def module_file(conditions):
    return json.dumps({"modules": {f"m{number}-{option}": {"prober": "http", "http": {option: condition}}
                                   for number, condition in enumerate(conditions) for option in OPTIONS}}, ensure_ascii=False)


def test_conditions_load_and_decide_as_in_blackbox_exporter(binary, cleanup, tmp_path, start_cluster):
    draws = Draws(SEED)
    subprocess.run([BLACKBOX, "--version"], check=True)

    def load(number, condition):
        """Whether each program accepts a file with it, and whether we can use its module."""
        file = tmp_path / f"{number}.yml"
        file.write_text(module_file([condition]))
        theirs = subprocess.run([BLACKBOX, "--config.check", f"--config.file={file}"], capture_output=True)
        ours = subprocess.run([binary, "check-config", f"--probe.config-file={file}"], capture_output=True, text=True, cwd=tmp_path)
        assert ours.returncode in (0, 2), ours.stderr
        return theirs.returncode == 0, ours.returncode == 0, "cannot be used" not in ours.stdout

    seeded = [draws.condition(["body"], draws.randrange(3)) for _ in range(600)]
    with ThreadPoolExecutor(2) as pool:
        loads = dict(zip(OTHERS + seeded, pool.map(load, range(len(OTHERS + seeded)), OTHERS + seeded), strict=True))
    assert [condition for condition, (theirs, ours, _) in loads.items() if theirs and not ours] == []
    assert [condition for condition in seeded if loads[condition] == (True, True, False)] == []
    usable = [condition for condition, results in loads.items() if all(results)]
    print("loads there, loads here, usable:", Counter(loads.values()))
    print("only here:", [condition for condition in OTHERS if loads[condition][:2] == (False, True)])

    bodies = [draws.body() for _ in range(200)] + BROKEN
    site = Site(cleanup, {f"/{number}": (200, body.encode(errors="surrogateescape")) for number, body in enumerate(bodies)})
    usable += ["true", r"body.a == '\ufffd'"]
    (tmp_path / "all.yml").write_text(module_file(usable))
    (address,) = free_addresses(1)
    start(cleanup, tmp_path, "blackbox", BLACKBOX, "--config.file=all.yml", f"--web.listen-address={address}")
    programs = [address, start_cluster("--probe.config-file=all.yml", "--web.enable-probe", names="a").web["a"]]
    for program in programs:
        eventually(lambda program=program: fetch(f"http://{program}/metrics"))

    def results(case):
        """Of each program and option: `probe_success` and `probe_failed_due_to_cel`."""
        found = [[samples(request(f"http://{program}/probe?module=m{case[0]}-{option}&target={site.url}/{case[1]}")[2])
                  for option in OPTIONS] for program in programs]
        return [tuple((one.get("probe_success"), one.get("probe_failed_due_to_cel")) for one in pair) for pair in found]

    cases = [(number, body) for number in range(len(usable)) for body in draws.sample(range(200), 12)]
    cases += [(number, body) for number in [len(usable) - 2, len(usable) - 1] for body in range(200, len(bodies))]
    with ThreadPoolExecutor(4) as pool:
        found = list(pool.map(results, cases))
    differences = [(usable[number], bodies[body][:200], *pair) for (number, body), pair in zip(cases, found, strict=True)
                   if pair[0] != pair[1]]
    assert not differences, "\n".join(map(str, sorted(differences, key=lambda one: len(one[0]))[:30]))
    outcomes = Counter(theirs for theirs, _ in found)
    print(f"{len(cases)} pairs of a condition and a body:", outcomes)
    assert len(outcomes) == 3 and min(outcomes.values()) > len(cases) / 10, "true, false and errors all occur often"
