"""Seeded certificate hierarchies with renewed, cross-signed, constrained, expired and reordered certificates."""

import ipaddress
import random
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

NOW = datetime.now(UTC)
LOOPBACK, ELSEWHERE = (x509.IPAddress(ipaddress.ip_network(network)) for network in ["127.0.0.0/8", "192.0.2.0/24"])
UNKNOWN = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.32473.1"), b"\x05\x00")
FLAWS = {
    "expired": None,
    "early": None,
    "no CA": x509.BasicConstraints(ca=False, path_length=None),
    "no further CA": x509.BasicConstraints(ca=True, path_length=0),
    "signs no certificates": x509.KeyUsage(True, *[False] * 8),
    "unknown extension": UNKNOWN,
    "for clients": x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH]),
    "for anything": x509.ExtendedKeyUsage([ExtendedKeyUsageOID.ANY_EXTENDED_KEY_USAGE]),
    "permits ours": x509.NameConstraints([x509.DNSName("lab.test"), LOOPBACK], None),
    "permits other names": x509.NameConstraints([x509.DNSName("other.test"), LOOPBACK], None),
    "permits other addresses": x509.NameConstraints([ELSEWHERE], None),
    "excludes our names": x509.NameConstraints(None, [x509.DNSName("lab.test")]),
    "excludes our address": x509.NameConstraints(None, [LOOPBACK]),
    "excludes other addresses": x509.NameConstraints(None, [ELSEWHERE]),
    "excludes mail": x509.NameConstraints(None, [x509.RFC822Name("other.test"), ELSEWHERE]),
}
# Go cannot parse the malformed ones, and then refuses the server even if it has sent another path. So they are not drawn.
RARE_FLAWS = {
    "excludes one name": x509.NameConstraints(None, [x509.DNSName("db.lab.test")]),
    "excludes one name and other addresses": x509.NameConstraints(None, [x509.DNSName("db.lab.test"), ELSEWHERE]),
    "excludes our names with a final dot": x509.NameConstraints(None, [x509.DNSName("lab.test.")]),
    "excludes a malformed name": x509.NameConstraints(None, [x509.DNSName("db..test")]),
}


class Party:
    def __init__(self, name):
        self.name, self.key = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]), ec.generate_private_key(ec.SECP256R1())

    def issue(self, subject, days=400, flaw=None, name=None, age=1):
        """A server's certificate for `name` and 127.0.0.1, or without a name a CA's. It has no key identifiers."""
        start, end = {"expired": (-900, -1), "early": (1, 900)}.get(flaw, (-age, days))
        names = name and x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address("127.0.0.1")), x509.DNSName(name)])
        extensions = [names or x509.BasicConstraints(ca=True, path_length=None), (FLAWS | RARE_FLAWS).get(flaw)]
        builder = x509.CertificateBuilder(self.name, subject.name, subject.key.public_key(), x509.random_serial_number(),
                                          NOW + timedelta(days=start), NOW + timedelta(days=end))
        for extension in {type(one): one for one in extensions if one}.values():
            is_critical = extension is UNKNOWN or isinstance(extension, x509.BasicConstraints | x509.NameConstraints)
            builder = builder.add_extension(extension, is_critical)
        return builder.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)

    def serve(self, *chain):
        key = self.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        return key + b"".join(chain)


@dataclass
class Hierarchy:
    """The bundle of trusted CAs, and the server's key and chain, in PEM. `host` is the name that clients ask for."""

    bundle: bytes
    served: bytes
    story: str
    host: str = "db.lab.test"
    # Go accepted it before 1.25.5 (CVE-2025-61727).
    has_excluded_wildcard: bool = False


def hierarchy(seed):
    draw, story = random.Random(seed), []
    roots, middles = [Party(f"root {n * draw.randrange(3)}") for n in range(2)], [Party(f"middle {n}") for n in range(draw.randrange(3))]

    def versions(issuer, subject, counts):
        flaws = [draw.choice([None] * 13 + ["expired"] * 4 + list(FLAWS)) for _ in range(draw.choice(counts))]
        story.append(f"{subject.name.rfc4514_string()} by {issuer.name.rfc4514_string()}: {flaws}")
        return [issuer.issue(subject, draw.randrange(10, 800), flaw) for flaw in flaws]
    bundle = versions(roots[0], roots[0], [1, 2, 2]) + versions(roots[1], roots[1], [0, 1])
    sent, issuer = versions(roots[1], roots[0], [0, 0, 1]), roots[0]
    for middle in middles:
        sent += versions(issuer, middle, [1, 2, 2]) + versions(roots[1], middle, [0, 0, 1])
        issuer = middle
    draw.shuffle(bundle)
    draw.shuffle(sent)
    leaf, flaw = Party(draw.choice(["leaf"] * 5 + ["root 0"])), draw.choice([None] * 15 + ["expired", "for clients", "for anything"])
    name = draw.choice(["*.lab.test"] * 5 + ["a-.lab.test"])
    host = draw.choice(["app.lab.test", "my_app.lab.test", "127.0.0.1"] * 4 + ["a.b.lab.test", "lab.test"]) if "*" in name else name
    served = leaf.serve(issuer.issue(leaf, 400, flaw, name), *sent)
    return Hierarchy(b"".join(bundle), served, f"{host}; {leaf.name.rfc4514_string()}: {flaw}; {story}", host)


def rare_hierarchies():
    """Each flaw alone at each place, and certificates that only their keys tell apart."""
    root, middle, leaf, name = Party("root"), Party("middle"), Party("leaf"), "*.lab.test"
    for flaw in FLAWS | RARE_FLAWS:
        for place, (above, below) in {"root": (flaw, None), "middle": (None, flaw)}.items():
            served = leaf.serve(middle.issue(leaf, name=name), root.issue(middle, flaw=below))
            yield Hierarchy(root.issue(root, flaw=above), served, f"{place}: {flaw}", has_excluded_wildcard="one name" in flaw)
        namesake = Party("root")
        served = namesake.serve(root.issue(namesake, name="db.lab.test"))
        yield Hierarchy(root.issue(root, flaw=flaw), served, f"a root with the leaf's name: {flaw}")
    for malformed in ["db.lab.test.", "db..lab.test"]:
        served = leaf.serve(root.issue(leaf, name=malformed))
        yield Hierarchy(root.issue(root, flaw="excludes one name and other addresses"), served, malformed, "127.0.0.1")
    for flaw in [None, "expired", "unknown extension", "for clients"]:
        servers = [Party("server") for _ in range(3)]
        own = [server.issue(server, flaw=flaw, name=name) for server in servers]
        for number, server in enumerate(servers):
            yield Hierarchy(own[0] + own[1], server.serve(own[number]), f"self-signed {number}, where 0 and 1 are trusted: {flaw}")
    for flaw in [None, "no CA", "expired"]:
        successor = Party("root")
        served = leaf.serve(successor.issue(leaf, name=name), root.issue(successor, flaw=flaw))
        yield Hierarchy(root.issue(root), served, f"a root has signed its next key: {flaw}")
    served = leaf.serve(successor.issue(leaf, name=name), root.issue(successor))
    yield Hierarchy(root.issue(root, flaw="no further CA"), served, "a root that allows no further CA has signed its next key")
    yield Hierarchy(root.issue(root), leaf.serve(Party("root").issue(leaf, name=name)), "signed by another key of the root's name")
    yield Hierarchy(root.issue(root), leaf.serve(root.issue(leaf, name=name)), "an IPv4-mapped address", "::ffff:127.0.0.1")
