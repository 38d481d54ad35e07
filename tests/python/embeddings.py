"""Services that speak OpenAI's API for embeddings."""

import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import orjson


class Embeddings(ThreadingHTTPServer):
    """Answers what `vector` makes of each text."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        # What was sent, and the models that do not answer.
        self.texts, self.fails = [], set()
        url = f"http://127.0.0.1:{self.server_port}/v1"
        self.settings = [f"embeddings.url={url}", "embeddings.api_key=sesame"]
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def vector(self, model, text):
        raise NotImplementedError


class Meanings(Embeddings):
    """Words of one meaning have one direction. The model `wider` has one number more."""

    CONCEPTS = (
        {"car", "cars", "automobile", "vehicle"},
        {"money", "cash", "funds"},
        {"rain", "storm", "weather"},
    )

    def vector(self, model, text):
        words = set(text.lower().replace(".", " ").split())
        rest = {"meanings": [0.01], "wider": [0.01, 0.01]}[model]
        return [*rest, *(float(len(words & concept)) for concept in self.CONCEPTS)]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        asked = orjson.loads(self.rfile.read(int(self.headers["content-length"])))
        assert (self.path, self.headers["authorization"]) == ("/v1/embeddings", "Bearer sesame")
        self.server.texts += asked["input"]
        data = [
            {"index": i, "embedding": self.server.vector(asked["model"], text)}
            for i, text in enumerate(asked["input"])
        ]
        body = orjson.dumps({"data": data[::-1]}, option=orjson.OPT_SERIALIZE_NUMPY)
        self.send_response(503 if asked["model"] in self.server.fails else 200)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass
