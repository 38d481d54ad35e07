//! The ledger of deliveries: the files that loads and connectors have committed to Bronze.

use std::collections::BTreeMap;

use lakewright_proto::{RunId, ShardId};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::parquet::Origin;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{LoadedFile, OffsetSet, RecordSet};

/// The recent deliveries that the ledger keeps for each shard of a folder. It keeps all of a load.
pub const MAX_DELIVERIES: u64 = 1_000;

/// Marks a delivery's ID as a UUID of version 8. The IDs of runs have version 7.
const ID_VERSION: u64 = 0x8000;
const ID_VARIANT: u64 = 1 << 63;

/// What a new file means for a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Disposition {
    /// Its records update the rows with the same key.
    Merge,
    /// Its records are added.
    Append,
    /// Its records take the place of the earlier ones.
    Replace,
}

impl Disposition {
    /// Returns the name that users see.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Merge => "merge",
            Self::Append => "append",
            Self::Replace => "replace",
        }
    }
}

/// The rows of a table that each delivery replaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Slice {
    /// Those of the period that a manifest describes.
    Manifest,
    /// Those from the same folder.
    Folder,
    /// Those from the same file.
    File,
    /// Those that have one of its values in the column with this ID.
    Column(i32),
    /// All of them. It implies [`Disposition::Replace`], which loads follow. Written from level 26.
    Table,
}

/// A set of files that replaces a slice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Export {
    /// What its versions have in common: a period's location, a folder or a file.
    pub series: String,
    /// A hash of its manifest, or else of its content.
    pub version: u64,
    /// A hash of what a listing shows of its files.
    pub listing: u64,
    /// Orders the versions, in microseconds since 1970.
    pub time: i64,
    /// The latest modification time of its files, in microseconds since 1970.
    pub modified: i64,
}

/// A date in the path of a loaded file, by which full exports are ordered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportDate {
    /// A number that orders its day, for each way in which the date can be read.
    pub days: Vec<Option<i64>>,
    /// The digits of its time of day.
    pub time: String,
    /// Whether its year has two digits, so that it may be no date at all.
    pub is_short: bool,
}

/// Why a delivery is held until a person decides.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// The file's name in the locations of its records.
    pub file: String,
    /// What is ambiguous. It quotes no value.
    pub reason: String,
    /// What the delivery may mean. It can also be skipped.
    pub choices: Vec<Disposition>,
    /// The records of a file that it may be a new version of.
    #[serde(default, skip_serializing_if = "RecordSet::is_empty")]
    pub corrects: RecordSet,
}

impl Question {
    /// The answer that leaves a delivery out.
    pub const SKIP: &str = "skip";
    /// The answer that puts a delivery in the place of the records that it corrects.
    pub const CORRECT: &str = "correct";

    /// Returns whether the delivery can only be a correction, which its run applies by itself.
    pub fn is_settled(&self) -> bool {
        self.choices.is_empty() && !self.corrects.is_empty()
    }

    /// Returns the names of all answers.
    pub fn answers(&self) -> Vec<&'static str> {
        let correct = (!self.corrects.is_empty()).then_some(Self::CORRECT);
        self.choices
            .iter()
            .map(|choice| choice.as_str())
            .chain(correct)
            .chain([Self::SKIP])
            .collect()
    }
}

/// The pack versions before and after a pack followed its source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowedPack {
    /// The hash of the earlier version.
    pub before: String,
    /// The hash of the later version.
    pub after: String,
}

/// One version of a file, the part that a run found appended to it, or a folder's [`Export`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The shard that read it.
    pub shard: ShardId,
    /// Its place among the shard's deliveries, from 0.
    pub number: u64,
    /// The run that began to read it.
    pub run: RunId,
    /// The file.
    pub file: LoadedFile,
    /// Its records, including the absence markers that it caused.
    pub offsets: OffsetSet,
    /// Whether it caused any absence markers.
    pub deletes: bool,
    /// The time of its first commit, in microseconds since 1970.
    pub at: i64,
    /// The catalog version of that commit.
    pub version: u64,
    /// The pack change that its batches needed.
    pub followed: Option<FollowedPack>,
    /// Set while it is held. Its records are then withdrawn.
    pub question: Option<Question>,
    /// The records that arrived before it but are later in the table's order.
    #[serde(default, skip_serializing_if = "RecordSet::is_empty")]
    pub yields_to: RecordSet,
    /// In a commit, the next offsets of the other shards that it was compared with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compared: Option<BTreeMap<ShardId, u64>>,
    /// Set until an export is applied or skipped. Its records are then withdrawn.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_staged: bool,
}

impl Delivery {
    /// Returns whether the table's rows depend on this entry.
    pub fn affects_rows(&self) -> bool {
        self.is_pending() || !self.yields_to.is_empty()
    }

    /// Returns whether it is held or staged, so that its records have never been in effect.
    pub fn is_pending(&self) -> bool {
        self.question.is_some() || self.is_staged
    }

    /// Returns whether it outlasts [`MAX_DELIVERIES`]. The first shows where the ledger began.
    pub fn is_permanent(&self) -> bool {
        self.number == 0 || self.affects_rows() || self.file.export.is_some()
    }

    /// Returns the ID under which it is undone.
    pub fn id(&self) -> RunId {
        RunId(Uuid::from_u64_pair((self.shard.0 << 16) | ID_VERSION, self.number | ID_VARIANT))
    }

    /// Returns the shard and the number in an ID, if it is that of a delivery.
    pub fn key_of(id: RunId) -> Option<(ShardId, u64)> {
        let (high, low) = id.0.as_u64_pair();
        (high & 0xffff == ID_VERSION).then_some((ShardId(high >> 16), low ^ ID_VARIANT))
    }

    /// Returns its records.
    pub fn records(&self) -> RecordSet {
        let mut records = RecordSet::default();
        records.insert(self.shard, &self.offsets);
        records
    }

    /// Returns the origin of a Bronze file that contains these parts of deliveries.
    pub fn record_in(origin: Origin, parts: &[Self]) -> Origin {
        Origin { deliveries: parts.iter().map(|part| serde_json::json!(part)).collect(), ..origin }
    }

    /// Returns the parts that the origin of the Bronze file at `path` records.
    pub fn recorded_in(origin: &Origin, path: &str) -> Result<Vec<Self>> {
        let parts = origin.deliveries.iter().cloned().map(serde_json::from_value::<Self>);
        parts.map(|part| part.map_err(|e| StorageError::corrupt(path, e.to_string()))).collect()
    }

    /// Adds a later part of the same delivery.
    pub fn extend(&mut self, part: &Self) {
        self.offsets.add(&part.offsets);
        self.deletes |= part.deletes;
        self.file.content = self.file.content.or(part.file.content);
        self.yields_to = std::mem::take(&mut self.yields_to).with(&part.yields_to);
        if let Some(later) = &part.followed {
            self.followed.get_or_insert_with(|| later.clone()).after.clone_from(&later.after);
        }
    }
}
