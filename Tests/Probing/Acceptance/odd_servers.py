"""Small servers for what nginx and dnsmasq do not do: dialogues, broken responses, and checks of the request."""

import gzip
import http.server
import socket
import socketserver
import zlib
from urllib.parse import parse_qsl, urlsplit

OK = b"HTTP/1.1 200 OK\r\n"
RAW_RESPONSES = {
    "old": b"HTTP/1.0 200 OK\r\n\r\nwelcome",
    "chunked": OK + b"Transfer-Encoding: chunked\r\n\r\n3\r\nwel\r\n4\r\ncome\r\n0\r\n\r\n",
    "hints": b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + OK + b"Content-Length: 0\r\n\r\n",
    "no-reason": b"HTTP/1.1 200\r\nContent-Length: 0\r\n\r\n",
    "bare-newlines": b"HTTP/1.1 200 OK\nContent-Length: 7\n\nwelcome",
    "binary": OK + b"\r\n\xff\x00welcome\xfe",
    "deflate": OK + b"Content-Encoding: deflate\r\n\r\n" + zlib.compress(b"welcome", wbits=-15),
    "gzip-megabyte": OK + b"Content-Encoding: gzip\r\n\r\n" + gzip.compress(bytes(1 << 20)),
    "gzip-cut": OK + b"Content-Encoding: gzip\r\n\r\n" + gzip.compress(b"welcome")[:-6],
    "cut": OK + b"Content-Length: 100\r\n\r\nwelcome",
    "cut-chunks": OK + b"Transfer-Encoding: chunked\r\n\r\n3\r\nwel\r\n",
    "empty-length": OK + b"Content-Length: \r\n\r\nwelcome",
    "empty-and-length": OK + b"Content-Length:\r\nContent-Length: 2\r\n\r\nab",
    "two-lengths": OK + b"Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
    "nothing": b"",
}


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 128

    def handle_error(self, request, address):
        """Probes hang up at any moment."""


class Application(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query, keep_blank_values=True))
        facts = {"method": self.command, "body": self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()}
        match url.path.split("/")[2:]:
            case ["require"]:
                self.respond(200 if all(facts.get(key, self.headers.get(key, "")) == value for key, value in query.items()) else 403)
            case ["redirect", status]:
                self.respond(int(status), query)
            case ["hops", count]:
                self.respond(302 if int(count) else 200, {"Location": int(count) - 1})
            case ["raw", name]:
                self.wfile.write(RAW_RESPONSES[name])
            case ["stall"]:
                self.wfile.write(OK + b"Content-Length: 100\r\n\r\n")
                self.rfile.read()

    do_HEAD = do_POST = do_PUT = do_GET

    def respond(self, status, headers=None):
        self.send_response(status)
        for name, value in {"Content-Length": 0, **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *arguments):
        pass


def dialogue(*steps):
    """A handler that sends each `bytes`, requires each `str` as a line, and starts TLS at an `SSLContext`."""
    def handle(connection, address, server):
        for step in steps:
            if isinstance(step, bytes):
                connection.sendall(step)
            elif not isinstance(step, str):
                connection = step.wrap_socket(connection, server_side=True)
            elif connection.makefile("rb", buffering=0).readline() != step.encode():
                break
        connection.close()
    return handle


def silence(connection, address, server):
    while connection.recv(4096):
        pass


def dns_over_tls(context):
    def message(connection):
        with connection.makefile("rb") as stream:
            length = stream.read(2)
            return length + stream.read(int.from_bytes(length))

    def handle(connection, address, server):
        with context.wrap_socket(connection, server_side=True) as client, socket.create_connection(("127.0.0.1", 53)) as resolver:
            resolver.sendall(message(client))
            client.sendall(message(resolver))
    return handle


def refuse_recursion(request, address, server):
    """Responds to a DNS query without records: REFUSED if it asks for recursion, otherwise NOERROR."""
    query, connection = request
    connection.sendto(query[:2] + (b"\x81\x05" if query[2] & 1 else b"\x80\x00") + query[4:], address)
