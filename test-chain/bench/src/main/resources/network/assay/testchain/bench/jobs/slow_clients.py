"""Opens many connections that ask for a large file and never read it. Prints how many the service admitted."""

import socket
import ssl
import sys


def connect(context: ssl.SSLContext, host: str, port: int, token: str) -> tuple[ssl.SSLSocket, bool]:
    plain = socket.socket()
    plain.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    plain.connect(("127.0.0.1", port))
    client = context.wrap_socket(plain, server_hostname=host)
    client.sendall(f"GET /large HTTP/1.1\r\nHost: {host}\r\nAssay-Token: {token}\r\n\r\n".encode())
    return client, client.recv(12) == b"HTTP/1.1 200"


def main() -> None:
    host, port, token, root, count = sys.argv[1:]
    context = ssl.create_default_context(cafile=root)
    clients = [connect(context, host, int(port), token) for _ in range(int(count))]
    print(sum(admitted for _, admitted in clients), flush=True)
    sys.stdin.read()


main()
