"""Every kind of object in the lake, and what happens when one is damaged."""

from dataclasses import dataclass
from enum import Enum, auto


class Outcome(Enum):
    # It is replaced without help.
    REPAIRED = auto()
    # It is listed as lost until it is put back.
    LOST = auto()
    # The same, but the catalog does not list it, so its absence is no fault.
    UNLISTED = auto()
    # Only the scrub and `backup verify` report it.
    SCRUBBED = auto()
    # Nothing depends on its contents, or it is written again when needed.
    HARMLESS = auto()
    # The node refuses to write until it is put back.
    FENCED = auto()


@dataclass(frozen=True)
class Kind:
    # The newest match is damaged.
    pattern: str
    outcome: Outcome


SALE = "silver/*/entity=sale"
KINDS = {
    "bronze": Kind("bronze/*/source=files.t/year=*/**/*.parquet", Outcome.LOST),
    "silver_rows": Kind(f"{SALE}/year=*/*/*", Outcome.REPAIRED),
    "silver_changes": Kind("silver/*/entity=t__changes/year=*/*/*", Outcome.LOST),
    "silver_deletes": Kind(f"{SALE}/_deletes/*", Outcome.REPAIRED),
    "key_index": Kind(f"{SALE}/_index/*", Outcome.REPAIRED),
    "gold_rows": Kind("gold/*/mart=daily/date=*/*", Outcome.REPAIRED),
    "gold_deletes": Kind("gold/*/mart=daily/_deletes/*", Outcome.REPAIRED),
    "platinum_rows": Kind("platinum/*/type=states/*/*.parquet", Outcome.REPAIRED),
    "search_segment": Kind("platinum/*/type=notes/*/*.zip", Outcome.REPAIRED),
    "search_segment:vectors": Kind("platinum/*/type=notes__vectors/*/*.zip", Outcome.REPAIRED),
    "gold_rows:statement": Kind("gold/*/mart=frozen*/date=*/*", Outcome.LOST),
    "system_rows": Kind("system/*/table=data_quality_results/year=*/*/*", Outcome.LOST),
    # Without a referenced part. Those have the kinds above.
    "bundle": Kind("bundles/*/*", Outcome.HARMLESS),
    "manifest": Kind("_lakewright/manifests/*/*/*", Outcome.LOST),
    "archive": Kind("_lakewright/archive/*", Outcome.LOST),
    "iceberg_metadata": Kind(f"{SALE}/_iceberg/metadata/*.json", Outcome.REPAIRED),
    "iceberg_manifest": Kind(f"{SALE}/_iceberg/metadata/*.avro", Outcome.REPAIRED),
    "iceberg_data": Kind(f"{SALE}/_iceberg/data/*", Outcome.REPAIRED),
    "iceberg_hint": Kind(f"{SALE}/_iceberg/metadata/*.text", Outcome.REPAIRED),
    "lance": Kind("platinum/*/*/*/vectors.lance/data/*", Outcome.REPAIRED),
    "access_log": Kind("system/*/table=access_log/*/*", Outcome.LOST),
    "erasure": Kind("system/*/_erasures/*/request.json", Outcome.LOST),
    "erasure:certificate": Kind("system/*/_erasures/*/certificates/*", Outcome.LOST),
    "ledger": Kind("ledgers/*/[!l]*/*", Outcome.LOST),
    "load_list": Kind("ledgers/*/loads/*", Outcome.UNLISTED),
    "inbox": Kind("inbox/*/*/*", Outcome.LOST),
    "receipt": Kind("system/*/_receipts/*/*", Outcome.HARMLESS),
    "idempotency_key": Kind("uploads/*/upload=*-keys/[!.]*", Outcome.HARMLESS),
    "upload": Kind("uploads/*/upload=kept/*.json", Outcome.LOST),
    "model": Kind("models/*/*/tokenizer.json", Outcome.LOST),
    "checksums": Kind("platinum/*/*/*/vectors.lance/.checksums/*", Outcome.HARMLESS),
    "backup_record": Kind("_lakewright/backups/*/backup.json", Outcome.UNLISTED),
    "backup_part": Kind("_lakewright/backups/*/00000.part", Outcome.SCRUBBED),
    "journal": Kind("_lakewright/journal/**/*", Outcome.UNLISTED),
    "journal_head": Kind("_lakewright/journal.head", Outcome.HARMLESS),
    "cluster_marker": Kind("_lakewright/cluster.json", Outcome.FENCED),
    "node": Kind("_lakewright/nodes/*", Outcome.HARMLESS),
    "restore_claim": Kind("_lakewright/restores/*", Outcome.HARMLESS),
    "scrub": Kind("_lakewright/scrub.json", Outcome.HARMLESS),
    "temporary": Kind("_lakewright/probe/*", Outcome.HARMLESS),
}
