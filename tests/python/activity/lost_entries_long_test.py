"""A node replaces the lost files of the access log whose entries it still has."""

from contextlib import closing
from pathlib import Path

from activity_tenant import Company
from cluster import Cluster


def test_lost_files_of_an_idle_node_are_written_again(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 2)) as cluster:
        # A query of the log adds an entry on its own node, which replaces that node's file anyway.
        reader, idle = cluster.start().nodes
        company = Company(reader)
        idle.sql("SELECT 1", company.ann)
        entries = company.log("id")
        assert entries
        for is_stopping in (False, True):
            files = list(cluster.lake.glob("system/*/table=access_log/*/*.parquet"))
            assert files
            for file in files:
                file.unlink()
            if is_stopping:
                idle.stop(60)
            assert company.log("id") == entries
