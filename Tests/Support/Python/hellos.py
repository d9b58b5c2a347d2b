"""The first message of a TLS handshake as bytes. Some systems' OpenSSL lacks the DHE suites, and then cannot name them."""

import struct

# With RSA and DSS, and AES or ChaCha20.
DHE_SUITES = {0x32, 0x33, 0x38, 0x39, 0x40, 0x67, 0x6A, 0x6B, 0x9E, 0x9F, 0xA2, 0xA3, 0xC09E, 0xC09F, 0xC0A2, 0xC0A3, 0xCCAA}
# With ECDSA and RSA, and AES-128 as CBC or GCM.
ECDHE_SUITES = {0xC009, 0xC013, 0xC02B, 0xC02F}
HANDSHAKE, ALERT, HANDSHAKE_FAILURE = 22, 21, 40


def sized(data):
    return struct.pack("!H", len(data)) + data


def numbers(*values):
    return sized(struct.pack(f"!{len(values)}H", *values))


def read_record(connection):
    with connection.makefile("rb") as stream:
        kind, _, length = struct.unpack("!BHH", stream.read(5))
        return kind, stream.read(length)


def response_to(connection, version, suites):
    """Offers only these suites, in a version up to 1.2. Returns the number of the alert, or None if the server chooses one."""
    groups, signatures = b"\0\x0a" + sized(numbers(23, 24, 25, 29)), b"\0\x0d" + sized(numbers(0x403, 0x503, 0x804, 0x401))
    body = struct.pack("!H", version) + bytes(33) + numbers(*sorted(suites)) + b"\1\0" + sized(groups + signatures)
    connection.sendall(struct.pack("!BH", HANDSHAKE, 0x301) + sized(b"\1\0" + sized(body)))
    kind, content = read_record(connection)
    assert kind in (HANDSHAKE, ALERT), kind
    return content[1] if kind == ALERT else None


def offered_suites(connection):
    """Reads a client's first message."""
    hello = read_record(connection)[1]
    rest = hello[39 + hello[38]:]
    return set(struct.unpack_from(f"!{int.from_bytes(rest[:2]) // 2}H", rest, 2))
