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
FLAWS = {
    "expired": None,
    "early": None,
    "no CA": x509.BasicConstraints(ca=False, path_length=None),
    "no further CA": x509.BasicConstraints(ca=True, path_length=0),
    "for clients": x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH]),
    "permits ours": x509.NameConstraints([x509.DNSName("lab.test"), LOOPBACK], None),
    "permits other names": x509.NameConstraints([x509.DNSName("other.test")], None),
    "permits other addresses": x509.NameConstraints([ELSEWHERE], None),
    "excludes our names": x509.NameConstraints(None, [x509.DNSName("lab.test")]),
    "excludes our address": x509.NameConstraints(None, [LOOPBACK]),
    "excludes other addresses": x509.NameConstraints(None, [ELSEWHERE]),
}


class Party:
    def __init__(self, name):
        self.name, self.key = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]), ec.generate_private_key(ec.SECP256R1())

    def issue(self, subject, days, flaw=None, names=None):
        start, end = {"expired": (-900, -1), "early": (1, 900)}.get(flaw, (-1, days))
        extensions = [x509.SubjectAlternativeName(names)] if names else [x509.BasicConstraints(ca=True, path_length=None)]
        extensions += [FLAWS[flaw]] if FLAWS.get(flaw) else []
        builder = x509.CertificateBuilder(self.name, subject.name, subject.key.public_key(), x509.random_serial_number(),
                                          NOW + timedelta(days=start), NOW + timedelta(days=end))
        for extension in {type(one): one for one in extensions}.values():
            builder = builder.add_extension(extension, critical=isinstance(extension, x509.BasicConstraints | x509.NameConstraints))
        return builder.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


@dataclass
class Hierarchy:
    """The bundle of trusted CAs, and the server's key and chain, in PEM. `host` is the name that clients ask for."""

    bundle: bytes
    served: bytes
    host: str
    story: str
    # Whether a trusted CA that is valid now has limits which every release has ignored.
    has_limited_root: bool


def hierarchy(seed):
    draw, story = random.Random(seed), []
    roots, middles = [Party(f"root {n}") for n in range(2)], [Party(f"middle {n}") for n in range(draw.randrange(3))]

    def versions(issuer, subject, counts):
        flaws = [draw.choice([None] * 9 + ["expired"] * 4 + list(FLAWS)) for _ in range(draw.choice(counts))]
        story.append(f"{subject.name.rfc4514_string()} by {issuer.name.rfc4514_string()}: {flaws}")
        return [issuer.issue(subject, draw.randrange(10, 800), flaw) for flaw in flaws]
    bundle = versions(roots[0], roots[0], [1, 2, 2]) + versions(roots[1], roots[1], [0, 1])
    has_limited_root = any(flaw in str(story) for flaw in ["no CA", "no further CA", "for clients"])
    sent, issuer = versions(roots[1], roots[0], [0, 0, 1]), roots[0]
    for middle in middles:
        sent += versions(issuer, middle, [1, 2, 2]) + versions(roots[1], middle, [0, 0, 1])
        issuer = middle
    draw.shuffle(bundle)
    draw.shuffle(sent)
    leaf, flaw = Party("leaf"), draw.choice([None] * 15 + ["expired", "for clients"])
    # docs/probes.md: a malformed name is never within permitted names that come with addresses.
    malformed = [] if "permits ours" in str(story) else ["a-.lab.test"]
    names = [x509.DNSName(draw.choice(["*.lab.test"] * 5 + malformed)), x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]
    key = leaf.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    host = draw.choice(["app.lab.test", "my_app.lab.test", "127.0.0.1"] * 4 + ["a.b.lab.test", "lab.test"])
    host = host if names[0].value.startswith("*") else names[0].value
    served = key + issuer.issue(leaf, 400, flaw, names) + b"".join(sent)
    return Hierarchy(b"".join(bundle), served, host, f"{host}; leaf: {flaw}; {story}", has_limited_root)
