//! Infers tables from a source's schemas and a sample of its records, without storing any.

use std::collections::HashSet;
use std::time::Duration;

use lakewright_catalog::records::RunScope;
use lakewright_connector::{Connector, Fetch, OpenShard, SourceError, is_damage};
use lakewright_proto::boxed;
use lakewright_storage::pack::Nested;
use tokio::time::Instant;

use super::names::{distinct, stream_table_name};
use super::nested::Survey;
use super::{Field, FormatHints, Inference, Table};

/// The maximum sample size per stream.
const RECORDS: u64 = 100_000;
/// The maximum sampling time per stream.
const TIME: Duration = Duration::from_secs(60);
/// Bytes per fetch.
const BATCH: usize = 4 << 20;

/// The result of sampling a source.
#[derive(Default)]
pub struct Sampled {
    /// A table for each stream that has records or declares columns.
    pub tables: Vec<Table>,
    /// The nested data of each table.
    pub surveys: Vec<Survey>,
    /// The other streams that are empty.
    pub empty: Vec<String>,
    /// A message for each other stream, which did not deliver a record in time.
    pub delays: Vec<String>,
    /// A message for each stream that the source cannot deliver.
    pub refusals: Vec<String>,
}

/// Infers the tables of these streams, and surveys the nested data of each in its mode.
///
/// # Errors
/// Fails if the source cannot be read.
#[boxed]
pub async fn tables(
    source: &dyn Connector,
    streams: &[(String, Nested)],
) -> Result<Sampled, SourceError> {
    let mut sampled = Sampled::default();
    let mut taken = HashSet::new();
    let mut refusal = None;
    for (stream, nested) in streams {
        let declared = match source.columns(stream).await {
            Err(SourceError::Fatal(why)) if !source.streams_share_fate() => {
                sampled.refusals.push(format!("stream {stream} is omitted: {why}"));
                refusal.get_or_insert(SourceError::fatal(why));
                continue;
            }
            declared => declared?,
        };
        let mut inference = Inference::default();
        inference.columns.declare(&declared);
        inference.sample.ignores_copies = source.redelivers();
        let mut survey = Survey::new(*nested);
        let delay = match sample_stream(source, stream, &mut inference, &mut survey).await {
            Err(SourceError::Fatal(why)) if !source.streams_share_fate() => {
                sampled.refusals.push(format!("stream {stream} is omitted: {why}"));
                refusal.get_or_insert(SourceError::fatal(why));
                continue;
            }
            delay => delay?,
        };
        if inference.is_empty() && declared.is_empty() {
            match delay {
                Some(why) => sampled.delays.push(format!("cannot sample stream {stream}: {why}")),
                None => sampled.empty.push(stream.clone()),
            }
            continue;
        }
        let name = distinct(stream_table_name(stream), &mut taken);
        let mut table = inference.finish(&name, FormatHints::default());
        table.fields.iter_mut().for_each(Field::allow_for_unsampled);
        table.stream.clone_from(stream);
        table.source_key = source.key(stream).await?;
        if table.source_key.is_empty() && source.keys_every_record() {
            table.key.clear();
        }
        // Databases and taps deliver a row's current state, even if its timestamp is older.
        if !declared.is_empty() || !table.source_key.is_empty() {
            table.version = None;
        }
        sampled.tables.push(table);
        sampled.surveys.push(survey);
    }
    refusal.filter(|_| sampled.tables.is_empty()).map_or(Ok(sampled), Err)
}

/// Samples a stream. Returns the reason if the source was too slow to complete the sample.
async fn sample_stream(
    source: &dyn Connector,
    stream: &str,
    inference: &mut Inference,
    survey: &mut Survey,
) -> Result<Option<String>, SourceError> {
    let until = Instant::now() + TIME;
    let mut damage = None;
    let mut delay = None;
    for shard in source.shards(stream, RunScope::Incremental).await? {
        let open = OpenShard {
            stream: stream.to_owned(),
            shard,
            position: None,
            scope: RunScope::Incremental,
            scan: 0,
            offset: 0,
            shows_currencies: false,
        };
        let mut reader = source.open(open).await?;
        while inference.records() < RECORDS {
            let fetched = tokio::time::timeout_at(until, async {
                match reader.ready().await? {
                    Some(fetch) => Ok(fetch),
                    None => reader.next(BATCH).await,
                }
            });
            let Ok(fetched) = fetched.await else {
                return Ok(Some(format!("the source did not respond within {} s", TIME.as_secs())));
            };
            match fetched? {
                Fetch::Batch(batch) => {
                    inference.take(&batch);
                    survey.take(&batch);
                }
                Fetch::Progress(_, notices) => {
                    damage = damage.or_else(|| notices.into_iter().find(|n| is_damage(n.kind)));
                }
                Fetch::Again | Fetch::Files(_) => {}
                Fetch::Wait(pause, _) if inference.is_empty() && Instant::now() + pause < until => {
                    tokio::time::sleep(pause).await;
                }
                Fetch::Wait(_, why) => {
                    delay = Some(why);
                    break;
                }
                Fetch::Idle(_) | Fetch::End => break,
            }
        }
    }
    match damage.filter(|_| inference.is_empty()) {
        Some(notice) => Err(SourceError::fatal(notice.message)),
        None => Ok(delay),
    }
}
