"""Serves a folder on ports 8080 and 25, and answers every DNS question with one address."""

import functools
import http.server
import socket
import sys
import threading


def serve_folder(folder, port):
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=folder)
    server = http.server.ThreadingHTTPServer(("0.0.0.0", port), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def serve_names(address):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((address, 53))
        print("ready", flush=True)
        while True:
            query, client = server.recvfrom(512)
            question = query[12 : query.index(0, 12) + 5]
            answer = b""
            if question.endswith(b"\0\1\0\1"):
                answer = bytes.fromhex("c00c000100010000003c0004")
                answer += socket.inet_aton(address)
            header = bytes.fromhex(f"81800001000{int(bool(answer))}00000000")
            server.sendto(query[:2] + header + question + answer, client)


serve_folder(sys.argv[1], 8080)
serve_folder(sys.argv[1], 25)
serve_names(sys.argv[2])
