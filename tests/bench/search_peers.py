"""Other indexes of vectors. Each gives what is asked, and its settings from the cheapest on: a
setting is in force once it is told."""

import contextlib
import tempfile
import types

import lakewright  # noqa: F401 - it puts the tests' helpers on the path
import pyarrow as pa

K = 10


@contextlib.contextmanager
def pgvector_table(base):
    import servers
    from pgvector.psycopg import register_vector

    with servers.pgvector(shared_buffers="1GB", maintenance_work_mem="1GB") as server:
        _, database = server.create()
        database.execute("CREATE EXTENSION vector")
        register_vector(database)
        database.execute(f"CREATE TABLE item (id int, v vector({base.shape[1]}))")
        cursor = database.cursor(binary=True)
        with cursor.copy("COPY item FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(["int4", "vector"])
            for row in enumerate(base):
                copy.write_row(row)
        database.execute("CREATE INDEX ON item USING hnsw (v vector_ip_ops)")
        database.execute("ANALYZE item")
        sql = f"SELECT id FROM item ORDER BY v <#> %b LIMIT {K}"

        def one(query):
            return [row[0] for row in cursor.execute(sql, [query], prepare=True)]

        def many(queries):
            cursor.executemany(sql, [[query] for query in queries], returning=True)
            return [result.fetchall() for result in cursor.results()]

        def settings():
            for width in (20, 30, 40, 60, 80, 120, 160, 240, 320, 480, 640, 1_000):
                database.execute(f"SET hnsw.ef_search = {width}")
                yield f"HNSW, ef_search {width}"

        with database:
            yield types.SimpleNamespace(one=one, many=many), settings()


@contextlib.contextmanager
def lancedb_table(base):
    import lancedb

    with tempfile.TemporaryDirectory() as directory:
        lists = pa.FixedSizeListArray.from_arrays(base.reshape(-1), base.shape[1])
        rows = pa.table({"id": range(len(base)), "vector": lists})
        items, tuned = lancedb.connect(directory).create_table("item", rows), {}
        items.create_index(metric="dot", index_type="IVF_RQ", num_partitions=len(base) // 1_000)

        def many(queries):
            asked = items.search(queries).distance_type("dot").select(["id", "_distance"]).limit(K)
            asked = asked.nprobes(tuned["probes"]).refine_factor(tuned["refine"])
            return asked.to_arrow()["id"].to_pylist()

        def settings():
            for probes, refine in ((5, 2), (10, 2), (10, 4), (20, 4), (40, 4), (40, 8), (100, 16)):
                tuned.update(probes=probes, refine=refine)
                yield f"IVF_RQ, {probes} probes, refine {refine}"

        yield types.SimpleNamespace(one=many, many=lambda q: many(list(q))), settings()


@contextlib.contextmanager
def faiss_index(base):
    import faiss

    index = faiss.index_factory(base.shape[1], "IVF256,Flat", faiss.METRIC_INNER_PRODUCT)
    index.train(base)
    index.add(base)

    def many(queries):
        return index.search(queries, K)[1].tolist()

    def settings():
        for index.nprobe in (1, 2, 4, 8, 16, 32, 64, 128, 256):
            yield f"IVF, {index.nprobe} probes"

    yield types.SimpleNamespace(one=lambda query: many(query[None])[0], many=many), settings()
