"""A name server on port 53, over UDP and TCP, whose responses a test gives byte by byte."""

import socketserver
import struct
from collections.abc import Callable
from contextlib import ExitStack, suppress

from programs import serve

A, NS, CNAME, TXT, AAAA = 1, 2, 5, 16, 28
SERVFAIL, NXDOMAIN, REFUSED = 2, 3, 5
QUESTION_NAME = b"\xc0\x0c"


def record(kind: int, data: bytes, ttl: int = 60, owner: bytes = QUESTION_NAME) -> bytes:
    return owner + struct.pack("!HHIH", kind, 1, ttl, len(data)) + data


class Query:
    def __init__(self, message: bytes, over_tcp: bool) -> None:
        end = message.index(0, 12)
        self.message, self.over_tcp = message[:end + 5], over_tcp
        self.name = "".join("." if byte < 32 else chr(byte) for byte in message[13:end])
        self.kind = int.from_bytes(message[end + 1:end + 3])

    def response(self, *answers: bytes, code: int = 0, truncated: bool = False) -> bytes:
        header = struct.pack("!5H", 0x8180 | code | truncated << 9, 1, len(answers), 0, 0)
        return self.message[:2] + header + self.message[12:] + b"".join(answers)


def start_name_server(stack: ExitStack, respond: Callable[[Query], list[bytes]], host: str = "127.0.0.1", may_block: bool = True) -> None:
    """If `respond` may block, each datagram gets a thread. On a busy machine, starting those limits the queries a second."""
    class Datagram(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with suppress(OSError):
                for message in respond(Query(self.request[0], over_tcp=False)):
                    self.request[1].sendto(message, self.client_address)

    class Stream(socketserver.StreamRequestHandler):
        disable_nagle_algorithm = True

        def handle(self) -> None:
            with suppress(OSError):
                while size := int.from_bytes(self.rfile.read(2)):
                    for message in respond(Query(self.rfile.read(size), over_tcp=True)):
                        self.wfile.write(len(message).to_bytes(2))
                        self.wfile.write(message)

    serve(stack, (socketserver.ThreadingUDPServer if may_block else socketserver.UDPServer)((host, 53), Datagram))
    serve(stack, socketserver.ThreadingTCPServer((host, 53), Stream))
