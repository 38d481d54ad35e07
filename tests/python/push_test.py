"""Records that others send by HTTP: each is a row once, whatever dies, and only from who may."""

import gzip
import hashlib
import hmac
import json
import urllib.error
import urllib.request

from lake import wait_until

PACK = """
pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
"""


def post(node, body, path="/push/acme/shop", **headers):
    """The answer's status and JSON."""
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    address = f"http://{node.addresses()['admin']}{path}"
    body = body.encode() if isinstance(body, str) else body
    request = urllib.request.Request(address, body, headers, method="POST")
    try:
        with urllib.request.urlopen(request, timeout=30) as answer:
            return answer.status, json.loads(answer.read())
    except urllib.error.HTTPError as e:
        return e.code, json.loads(e.read())


def test_what_is_sent_is_a_row_once(node, tmp_path):
    node.token = node.tenant("acme")
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop" / "entities.yaml").write_text(PACK)
    node.cli("pack", "load", str(tmp_path / "shop"), "--pin", "--tenant", "acme")
    config = json.dumps({"stream": "sales", "secret": "sesame-open", "poll_seconds": 0.2})
    create = ["--name", "shop", "--kind", "push", "--config", config]
    shown = node.cli("connector", "create", "--tenant", "acme", *create).stdout
    assert "sesame" not in shown + node.cli("connector", "show", "--tenant", "acme", "shop").stdout
    authorized = {"Authorization": f"Bearer {node.token}"}

    def ids():
        return [row[0] for row in node.sql("SELECT id FROM sale ORDER BY id")]

    # It waits in the lake until a run reads it, also through a kill.
    assert post(node, '{"id": 1}\n{"id": 2}\n', **authorized) == (
        200,
        {"stored": True, "repeated": False},
    )
    packed = gzip.compress(b'[{"id": 3}, {"id": 4}]')
    assert post(node, packed, Content_Encoding="gzip", **authorized)[0] == 200
    node.kill()
    node.start()
    assert node.settled(node.run(connector="shop"))["status"] == "succeeded"
    assert ids() == [1, 2, 3, 4]

    # A signature stands for a token, and a key for a request that is sent again.
    signed = gzip.compress(b'{"id": 5}')
    signature = hmac.new(b"sesame-open", signed, hashlib.sha256).hexdigest()
    once = {"X_Hub_Signature_256": f"sha256={signature}", "Idempotency_Key": "five"}
    assert [post(node, signed, **once)[1]["repeated"] for _ in range(2)] == [False, True]
    assert post(node, '{"id": 55}', **authorized, Idempotency_Key="five")[0] == 422
    node.kill()
    node.start(crash_at="bronze.commit.after")
    node.cli("run", "start", "--tenant", "acme", "shop", "--mode", "streaming", check=False)
    wait_until("the node dies between commit and deletion", lambda: not node.alive(), 60)
    node.start()
    assert post(node, signed, **once)[1]["repeated"], "it was read, and is known"
    post(node, "no JSON", **authorized)
    post(node, '{"id": 6}', **authorized)
    wait_until("the run goes on", lambda: ids() == [1, 2, 3, 4, 5, 6], 60)
    wait_until("the requests are deleted", lambda: not node.objects("inbox"), 30)
    assert post(node, '{"id": 55}', **authorized, Idempotency_Key="five")[0] == 422
    assert post(node, '{"id": 5}', **authorized, Idempotency_Key="five")[1]["repeated"]
    stored = "SELECT count(*) FROM bronze.push_sales"
    wait_until("all is stored once", lambda: node.sql(stored) == [(7,)], 30)
    (letter,) = node.json("deadletter", "list", "--tenant", "acme")
    assert "expected a JSON object" in letter["detail"], letter


def test_nobody_sends_who_may_not(node):
    node.token = node.tenant("acme")
    other, analyst = node.tenant("globex"), node.tenant("initech", roles=["analyst"])
    create = ["connector", "create", "--tenant", "acme", "--name", "shop", "--kind", "push"]
    node.cli(*create, "--config", '{"secret": "sesame-open"}')
    refused = {
        401: [
            {},
            {"Authorization": "Bearer lw_nothing"},
            {"X_Hub_Signature_256": "sha256=" + "0" * 64},
        ],
        404: [{"Authorization": f"Bearer {other}"}],
    }
    for status, all_headers in refused.items():
        for headers in all_headers:
            assert post(node, '{"id": 1}', **headers)[0] == status, headers
    # Without a token nobody learns what there is.
    nobody = post(node, "{}")
    assert post(node, "{}", "/push/acme/other") == post(node, "{}", "/push/none/x") == nobody
    as_analyst = {"Authorization": f"Bearer {analyst}"}
    assert post(node, "{}", "/push/initech/any", **as_analyst)[0] == 403
    authorized = {"Authorization": f"Bearer {node.token}"}
    large = b"[" + b"1," * (9 << 20) + b"1]"
    for body, encoding, status in [
        (b" \n", "", 400),
        (gzip.compress(b"{}")[:-4], "gzip", 400),
        (b"{}", "br", 415),
        (b'{"name": "Zo\xeb"}', "", 400),
        (large, "", 413),
        (gzip.compress(large), "gzip", 413),
    ]:
        assert post(node, body, Content_Encoding=encoding, **authorized)[0] == status
    assert "0 requests" in node.cli("connector", "test", "--tenant", "acme", "shop").stdout


def test_a_sender_is_told_to_wait_while_too_much_is_unread(node):
    node.token = node.tenant("acme")
    flags = ["--name", "shop", "--kind", "push", "--config", '{"stream": "sales"}']
    node.cli("connector", "create", *flags)
    authorized = {"Authorization": f"Bearer {node.token}"}
    assert post(node, '{"id": 1}', **authorized)[0] == 200
    # The lake has a gigabyte of requests, as one file without blocks.
    (waiting,) = [name for name in node.objects() if "inbox" in name]
    with (large := (node.lake / waiting).with_name("large")).open("wb") as file:
        file.truncate(1 << 30)

    def refusal():
        address = f"http://{node.addresses()['admin']}/push/acme/shop"
        try:
            urllib.request.urlopen(
                urllib.request.Request(address, b'{"id": 2}', authorized)
            ).close()
        except urllib.error.HTTPError as e:
            return e.code, e.headers["Retry-After"]

    assert wait_until("a request is refused", refusal) == (429, "10")
    large.unlink()
    wait_until("there is room again", lambda: not refusal())
