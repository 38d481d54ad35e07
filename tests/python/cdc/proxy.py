"""A proxy through which a test sees, delays or alters what is sent to PostgreSQL."""

import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator


@contextlib.contextmanager
def proxy(port: int, intercept: Callable[[bytes], bytes]) -> Iterator[int]:
    """Forwards each message's body as `intercept` returns it, which must keep its length."""

    class Handler(socketserver.StreamRequestHandler):
        disable_nagle_algorithm = True

        def relay_answers(self, upstream: socket.socket) -> None:
            with contextlib.suppress(OSError):
                while data := upstream.recv(65536):
                    self.request.sendall(data)
            # The client must see that the server has closed the connection.
            with contextlib.suppress(OSError):
                self.request.shutdown(socket.SHUT_RDWR)

        def handle(self) -> None:
            with socket.create_connection(("127.0.0.1", port)) as upstream:
                upstream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.relay_answers, args=[upstream], daemon=True).start()
                while head := self.rfile.read(1):
                    # Startup messages have no type byte before their length.
                    head += self.rfile.read(3 if head == b"\0" else 4)
                    body = self.rfile.read(int.from_bytes(head[-4:], "big") - 4)
                    upstream.sendall(head + intercept(body))

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
