"""S3 servers (SeaweedFS, and moto, which imitates AWS) and a proxy before them that loses calls or is away.
`python stores.py seaweed|moto DIRECTORY` is a server for tests in other languages: it prints its port and ends with its standard input."""
import asyncio, json, pathlib, random, shutil, subprocess, sys, threading

from lake import ROOT, free_ports, wait_until

KEY, SECRET = "AKTEST", "SKTEST"


class Server:
    """An S3 server with one bucket named `lake`; what differs is its program."""

    def __init__(self, directory):
        self.program = ROOT / ".venv" / "bin" / self.name
        if not self.program.exists():
            raise AssertionError(f"{self.program} is missing; run: make setup")
        self.dir = pathlib.Path(directory)
        self.dir.mkdir(parents=True, exist_ok=True)
        self.process = None

    def start(self):
        args = self.arguments()
        self.log = open(self.dir / "server.log", "ab")
        self.process = subprocess.Popen([str(a) for a in (self.program, *args)], stdout=self.log, stderr=self.log)
        wait_until(f"{self.name} takes a bucket", self.make_bucket, 240)
        return self

    def make_bucket(self):
        assert self.process.poll() is None, (self.dir / "server.log").read_text()[-3000:]
        try:
            self.files().create_dir("lake")
            with self.files().open_output_stream("lake/_ready") as out:
                out.write(b"ready")
            return True
        except OSError:
            return False

    def files(self):
        """The store as a file system: `lake/...`."""
        from pyarrow import fs
        return fs.S3FileSystem(access_key=KEY, secret_key=SECRET, endpoint_override=f"127.0.0.1:{self.port}", scheme="http", region="us-east-1",
                               allow_bucket_creation=True, request_timeout=5, connect_timeout=2)

    def objects(self, prefix, below=""):
        """Names below a prefix, relative to it."""
        from pyarrow import fs
        found = self.files().get_file_info(fs.FileSelector(f"lake/{prefix}/{below}", recursive=True, allow_not_found=True))
        return {f.path.removeprefix(f"lake/{prefix}/") for f in found if f.type == fs.FileType.File}

    def settings(self, port=None, prefix="node", host="127.0.0.1"):
        """A node's settings for this store, through a proxy's port if there is one."""
        return [f"storage.url=s3://lake/{prefix}", f"storage.endpoint=http://{host}:{port or self.port}", "storage.region=us-east-1",
                f"storage.access_key_id={KEY}", f"storage.secret_access_key={SECRET}", "storage.allow_http=true"]

    def connector(self, prefix, port=None):
        """A `files` connector's settings for a prefix of this store."""
        return {"url": f"s3://lake/{prefix}", "endpoint": f"http://127.0.0.1:{port or self.port}", "region": "us-east-1", "access_key_id": KEY,
                "secret_access_key": SECRET, "allow_http": True}

    def stop(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.dir / "data", ignore_errors=True)


class Seaweed(Server):
    """Keeps its objects in a directory, and checks signatures against one identity."""
    name = "weed"

    def arguments(self):
        identity = {"name": "admin", "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin", "Read", "List", "Tagging", "Write"]}
        (self.dir / "s3.json").write_text(json.dumps({"identities": [identity]}))
        names = ["master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port", "s3.port.grpc"]
        ports = dict(zip(names, free_ports(len(names))))
        self.port = ports["s3.port"]
        data = self.dir / "data"
        data.mkdir(exist_ok=True)
        return ["server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={data}", "-master.volumeSizeLimitMB=64", "-master.telemetry=false", "-volume.max=50",
                "-filer", "-s3", f"-s3.config={self.dir / 's3.json'}", "-s3.port.iceberg=0", "-s3.port.lance=0", *[f"-{k}={v}" for k, v in ports.items()],
                f"-filer.localSocket={self.dir / 'filer.sock'}", f"-s3.localSocket={self.dir / 's3.sock'}"]


class Moto(Server):
    """Answers in AWS's own words. It keeps its objects in memory, takes any secret, and says of every upload in parts that it began in 2010."""
    name = "moto_server"

    def arguments(self):
        [self.port] = free_ports(1)
        return ["-H", "127.0.0.1", "-p", self.port]


class FaultProxy:
    """Forwards TCP to a port. `fail` is the share of requests that are lost: half of them before the server has seen
    them, half after, when only the answer is missing. `slow` is how many seconds later each answer begins. `away` refuses
    everything. Seeded."""

    def __init__(self, target, seed=1, host="127.0.0.1"):
        self.target, self.fail, self.slow, self.away = target, 0.0, 0.0, False
        self.random = random.Random(seed)
        self.requests = self.lost = self.refused = 0
        self.open = set()
        self.loop = asyncio.new_event_loop()
        ready = threading.Event()

        async def serve():
            self.server = await asyncio.start_server(self.connection, host, 0)
            self.port = self.server.sockets[0].getsockname()[1]
            ready.set()

        def run():
            self.loop.run_until_complete(serve())
            self.loop.run_forever()

        self.thread = threading.Thread(target=run, daemon=True)
        self.thread.start()
        assert ready.wait(10)

    async def connection(self, reader, writer):
        self.open.add(writer)
        upstream = None
        try:
            if self.away:
                self.refused += 1
                return
            back, upstream = await asyncio.open_connection("127.0.0.1", self.target)
            state = {"asking": False, "mute": False}
            done, rest = await asyncio.wait([asyncio.ensure_future(self.requests_of(reader, upstream, state)), asyncio.ensure_future(self.answers_of(back, writer, state))],
                                            return_when=asyncio.FIRST_COMPLETED)
            for task in rest:
                task.cancel()
            await asyncio.gather(*done, *rest, return_exceptions=True)
        except OSError:
            pass
        finally:
            self.open.discard(writer)
            for w in (writer, upstream):
                if w is not None:
                    w.transport.abort()

    async def requests_of(self, reader, upstream, state):
        while data := await reader.read(1 << 16):
            if self.away:
                self.refused += 1
                return
            if not state["asking"]:  # the first bytes after an answer begin a request
                state["asking"] = True
                self.requests += 1
                if self.random.random() < self.fail:
                    self.lost += 1
                    if self.random.random() < 0.5:
                        return
                    state["mute"] = True
            upstream.write(data)
            await upstream.drain()

    async def answers_of(self, back, writer, state):
        while data := await back.read(1 << 16):
            if state["asking"] and self.slow:
                await asyncio.sleep(self.slow)
            state["asking"] = False
            if state["mute"] or self.away:
                return
            writer.write(data)
            await writer.drain()

    def go_away(self):
        """Cuts every connection and refuses new ones until `come_back`."""
        self.away = True
        self.loop.call_soon_threadsafe(lambda: [w.transport.abort() for w in list(self.open)])

    def come_back(self):
        self.away = False

    def close(self):
        self.away = True

        async def end():
            self.server.close()
            for writer in list(self.open):
                writer.transport.abort()
            # Each connection ends with its client's.
            if tasks := asyncio.all_tasks() - {asyncio.current_task()}:
                await asyncio.wait(tasks, timeout=5)
            self.loop.stop()

        self.loop.call_soon_threadsafe(lambda: self.loop.create_task(end()))
        self.thread.join(10)


if __name__ == "__main__":
    server = {"seaweed": Seaweed, "moto": Moto}[sys.argv[1]](sys.argv[2])
    try:
        print(server.start().port, flush=True)
        sys.stdin.read()
    finally:
        server.stop()
