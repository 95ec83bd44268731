#!/usr/bin/python3
"""A web service on port 8000: it names its machine, hashes uploads, echoes a WebSocket message and streams."""

import base64
import hashlib
import os
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

WEBSOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
NAME = f"{os.environ.get('VERSION', 'first')} {os.urandom(4).hex()}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def reply(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        if "Sec-WebSocket-Key" in self.headers:
            self.echo()
        elif self.path == "/events":
            self.begin_stream()
        else:
            self.reply(NAME + "\n")

    def do_PUT(self):
        digest = hashlib.sha256()
        left = int(self.headers["Content-Length"])
        while left and (part := self.rfile.read(min(left, 1 << 20))):
            digest.update(part)
            left -= len(part)
        self.reply(digest.hexdigest())

    def begin_stream(self):
        """Sends one event and never ends, so only an unbuffered relay delivers it."""
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        self.wfile.write(b"data: one\n\n")
        threading.Event().wait()

    def echo(self):
        accept = hashlib.sha1((self.headers["Sec-WebSocket-Key"] + WEBSOCKET_GUID).encode()).digest()
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(accept).decode())
        self.end_headers()
        kind, length = self.rfile.read(2)
        mask = self.rfile.read(4)
        text = bytes(byte ^ mask[i % 4] for i, byte in enumerate(self.rfile.read(length & 127)))
        self.wfile.write(bytes([kind, len(text)]) + text)
        self.close_connection = True


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
print("listening as", NAME, flush=True)
ThreadingHTTPServer(("", 8000), Handler).serve_forever()
