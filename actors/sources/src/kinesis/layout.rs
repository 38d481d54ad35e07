//! Maps a stream's shards to the catalog's. A recreated stream reuses shard IDs, so its keys carry
//! a generation: `shardId-000000000000@1`.

use aws_sdk_kinesis::types::{RecordDistributionStrategy, Shard};
use lakewright_catalog::records::Shard as StoredShard;
use lakewright_connector::wording::Cause;
use lakewright_connector::{SourceError, SourceShard};

use super::api::{self, Api};
use super::position::Position;
use super::retention::HOUR;
use crate::common::positions;

/// Splits a key into the shard's ID and its generation.
pub fn parse_key(key: &str) -> (&str, u32) {
    key.split_once('@').map_or((key, 0), |(id, number)| (id, number.parse().unwrap_or_default()))
}

/// The current state of a stream.
pub struct Layout {
    shards: Vec<Shard>,
    /// How many times the stream has been recreated.
    pub generation: u32,
    /// The creation time and the retention period in milliseconds, if they may be read.
    pub created: Option<i64>,
    pub retention: Option<i64>,
    /// Whether Kinesis places records without regard to their hash keys.
    pub ignores_keys: bool,
}

impl Layout {
    /// Reads the stream's state and compares it with the stored shards.
    pub async fn read(api: &Api, stored: &[StoredShard]) -> Result<Self, SourceError> {
        let shards = api.list().await?;
        let summary = api.summary().await;
        if shards.is_empty() {
            return Err(api.error("ListShards", "the stream is being created or deleted"));
        }
        let summary = summary.as_ref();
        let mut layout = Self {
            shards,
            generation: stored.iter().map(|s| parse_key(&s.key).1).max().unwrap_or_default(),
            created: summary.and_then(|s| s.stream_creation_timestamp.to_millis().ok()),
            retention: summary.map(|s| i64::from(s.retention_period_hours) * HOUR),
            ignores_keys: summary.is_some_and(|s| {
                s.record_distribution_strategy == Some(RecordDistributionStrategy::Auto)
            }),
        };
        if layout.is_recreated(api, stored).await? {
            layout.generation += 1;
        }
        Ok(layout)
    }

    async fn is_recreated(&self, api: &Api, stored: &[StoredShard]) -> Result<bool, SourceError> {
        let mut newest = "";
        let mut probe = None;
        for shard in stored {
            let (id, generation) = parse_key(&shard.key);
            let position: Option<Position> = positions::decode(shard.position.as_ref())?;
            let Some(position) = position.filter(|_| generation == self.generation) else {
                continue;
            };
            if let Some((before, now)) = position.created.zip(self.created) {
                return Ok(before != now);
            }
            newest = newest.max(id);
            if probe.is_none() && self.find(&shard.key).is_some() {
                probe = Some((id, position.after));
            }
        }
        // Within one stream, a shard expires only after successors with higher IDs exist.
        if self.shards.iter().all(|shard| shard.shard_id.as_str() < newest) {
            return Ok(true);
        }
        let Some((id, sequence)) = probe else { return Ok(false) };
        let iterator = api.iterator(id, api::at(&sequence)).await;
        Ok(iterator.is_err_and(|e| Cause::ForeignSequence.is_in(&e.to_string())))
    }

    /// Returns the shard with a key, unless it has expired or belongs to a deleted stream.
    pub fn find(&self, key: &str) -> Option<&Shard> {
        let (id, generation) = parse_key(key);
        self.shards.iter().find(|shard| generation == self.generation && shard.shard_id == id)
    }

    /// Returns the shards under their catalog keys.
    pub fn source_shards(&self) -> Vec<SourceShard> {
        let key = |id: &String| match self.generation {
            0 => id.clone(),
            generation => format!("{id}@{generation}"),
        };
        let shard = |s: &Shard| SourceShard {
            key: key(&s.shard_id),
            parents: s.parent_shard_id.iter().chain(&s.adjacent_parent_shard_id).map(key).collect(),
        };
        self.shards.iter().map(shard).collect()
    }
}
