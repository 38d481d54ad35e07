"""The proxy with faults does what the cluster's tests take for granted."""
import socket, threading, time

import pytest
from faultproxy import FaultProxy


@pytest.fixture
def link():
    """A proxied echo server: the proxy and a connected socket."""
    server = socket.create_server(("127.0.0.1", 0))

    def echo(peer):
        with peer:
            while piece := peer.recv(65536):
                peer.sendall(piece)

    def accept():
        while True:
            try:
                peer, _ = server.accept()
            except OSError:
                return
            threading.Thread(target=echo, args=(peer,), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    host, port = server.getsockname()
    proxy = FaultProxy({"a": f"{host}:{port}"}, seed=7)
    address, at = proxy.addresses["a"].split(":")
    client = socket.create_connection((address, int(at)))
    client.settimeout(10)
    yield proxy, client
    client.close()
    proxy.close()
    server.close()


def ask(client, text):
    begun = time.monotonic()
    client.sendall(text)
    got = b""
    while len(got) < len(text):
        piece = client.recv(65536)
        assert piece, "the connection was closed"
        got += piece
    assert got == text
    return time.monotonic() - begun


def silent(client, seconds=0.3):
    client.settimeout(seconds)
    with pytest.raises(TimeoutError):
        client.recv(1)
    client.settimeout(10)


def test_bytes_pass_unchanged_and_in_order(link):
    _, client = link
    text = bytes(range(256)) * 8192
    sender = threading.Thread(target=client.sendall, args=(text,))
    sender.start()
    got = b""
    while len(got) < len(text):
        got += client.recv(1 << 20)
    sender.join()
    assert got == text


@pytest.mark.parametrize("direction", ["", "up", "down"])
def test_a_cut_holds_bytes_back_until_it_is_healed(link, direction):
    proxy, client = link
    ask(client, b"before")
    proxy.tell(f"cut a {direction}".strip())
    client.sendall(b"during")
    silent(client)
    proxy.tell("heal *")
    assert client.recv(6) == b"during"


def test_a_connection_made_during_a_cut_works_after_it(link):
    proxy, client = link
    proxy.tell("cut a")
    address, port = client.getpeername()
    late = socket.create_connection((address, port))
    late.sendall(b"late")
    silent(late)
    proxy.tell("heal a")
    assert late.recv(4) == b"late"
    late.close()


def test_delay_and_loss_make_answers_late_and_lose_nothing(link):
    proxy, client = link
    proxy.tell("delay a 150")
    assert ask(client, b"slow") >= 0.3
    proxy.tell("heal a")
    proxy.tell("loss a 40")
    took = [ask(client, b"x" * 100) for _ in range(12)]
    assert max(took) >= 0.2, "with these dice some piece is lost"
    # If either fault survived, no answer would arrive before the socket times out.
    proxy.tell("loss a 100")
    proxy.tell("delay a 3600000")
    proxy.tell("heal a")
    ask(client, b"healed")


def test_a_reset_closes_what_is_open(link):
    proxy, client = link
    ask(client, b"before")
    proxy.tell("reset a")
    assert client.recv(1) == b""


def test_unknown_commands_are_refused(link):
    proxy, _ = link
    for line in ["cut nobody", "blow a", "delay a much", ""]:
        with pytest.raises(AssertionError):
            proxy.tell(line)
