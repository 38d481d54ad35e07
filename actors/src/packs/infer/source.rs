//! The tables that a source's records make: some of each stream are read, and none is stored.

use std::time::Duration;

use lakewright_storage::catalog::records::RunScope;
use tokio::time::Instant;

use super::floats::DIGITS;
use super::{table_name, Answers, Inference, Kind, Table};
use crate::sources::{Connector, Fetch, OpenShard, SourceError};

/// Records of a stream that are looked at, at most.
const RECORDS: u64 = 100_000;
/// Room of numbers: records that were not seen may have more decimals, and a column cannot get them
/// later.
const DECIMALS: u8 = 6;
/// How long one is read, at most.
const TIME: Duration = Duration::from_secs(60);
/// Bytes that are read at once.
const BATCH: usize = 4 << 20;

/// What the records of these streams mean; nothing of a stream that has none now.
///
/// # Errors
/// The source's own, where it cannot be read.
pub async fn tables(source: &dyn Connector, streams: &[String]) -> Result<Vec<Table>, SourceError> {
    let mut tables = Vec::new();
    for stream in streams {
        let inference = look(source, stream).await?;
        if !inference.is_empty() {
            let mut table = inference.finish(&table_name(stream), Answers::default());
            let numbers = source.numbers(stream).await?;
            for field in &mut table.fields {
                field.kind = match field.kind {
                    Kind::Int if numbers.contains(&field.from) => Kind::Decimal(DECIMALS, DIGITS),
                    Kind::Decimal(scale, _) => Kind::Decimal(scale.max(DECIMALS), DIGITS),
                    kind => kind,
                };
            }
            let source_key = source.key(stream).await?;
            tables.push(Table { stream: stream.clone(), source_key, ..table });
        }
    }
    Ok(tables)
}

async fn look(source: &dyn Connector, stream: &str) -> Result<Inference, SourceError> {
    let until = Instant::now() + TIME;
    let mut inference = Inference::default();
    for shard in source.shards(stream, RunScope::Incremental).await? {
        let open = OpenShard {
            stream: stream.to_owned(),
            shard,
            position: None,
            scope: RunScope::Incremental,
            scan: 0,
            offset: 0,
        };
        let mut reader = source.open(open).await?;
        while inference.records() < RECORDS {
            let fetched = tokio::time::timeout_at(until, async {
                match reader.ready().await? {
                    Some(fetch) => Ok(fetch),
                    None => reader.next(BATCH).await,
                }
            });
            // What came by then has to do.
            let Ok(fetched) = fetched.await else { return Ok(inference) };
            match fetched? {
                Fetch::Batch(batch) => inference.take(&batch),
                Fetch::Progress(..) | Fetch::Again => {}
                Fetch::Idle(_) | Fetch::Wait(..) | Fetch::End => break,
            }
        }
    }
    Ok(inference)
}
