//! The ledger of deliveries: the files that loads and connectors have committed to Bronze.
//!
//! A delivery is **held** while it has a [`Question`] for a person, and an export is **staged**
//! until it is applied or skipped. In both states, its records are withdrawn. An **export** is a
//! set of files that replaces a **slice**: a part of the table's rows, such as those of one period.

use std::collections::BTreeMap;

use lakewright_proto::{RunId, ShardId};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::parquet::Origin;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::operation::is_zero;
use super::{LoadedFile, OffsetSet, RecordSet, Table};

/// The recent deliveries that the ledger keeps for each shard of a folder. It keeps all of a load.
pub const MAX_DELIVERIES: u64 = 1_000;

/// Marks a delivery's ID as a UUID of version 8. The IDs of runs have version 7.
const ID_VERSION: u64 = 0x8000;
const ID_VARIANT: u64 = 1 << 63;

/// What each delivery does to a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Rule {
    /// Its records are added.
    #[default]
    Append,
    /// Its records update the rows with the same key.
    Merge,
    /// It takes the place of a slice of the rows.
    Replace(Slice),
}

impl Table {
    /// Returns the rule that a user has confirmed, if any.
    pub fn rule(&self) -> Option<Rule> {
        self.slice.map(Rule::Replace).or(self.disposition.map(|stored| match stored {
            Disposition::Append => Rule::Append,
            Disposition::Merge => Rule::Merge,
            Disposition::Replace => Rule::Replace(Slice::Table),
        }))
    }

    /// Returns the slice that an export replaces. Without such a rule, only a manifest makes one.
    pub fn export_slice(&self) -> Slice {
        match self.rule() {
            Some(Rule::Replace(slice)) => slice,
            _ => Slice::Manifest,
        }
    }
}

/// The stored form of a [`Rule`], apart from its slice.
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

/// A sample of a file's records, with which later files are compared.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Evidence {
    /// The smallest hashes of its records.
    pub records: Vec<u32>,
    /// The smallest hashes of their keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<u32>,
    /// If the keys count from 1, a hash of the first values of each text column.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub numbered: Vec<u32>,
    /// The time that most of them are from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period: Option<RecordPeriod>,
}

/// A range of the values of a column that dates its records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordPeriod {
    /// The column's name.
    pub column: String,
    /// The start, in microseconds since 1970.
    pub first: i64,
    /// The end, which is included.
    pub last: i64,
}

/// A date in the path of a loaded file, as release 1.1 stored it.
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
    /// What the delivery may mean, as release 1.1 asked it.
    pub choices: Vec<Disposition>,
    /// The records of the files whose place it has taken in its folder.
    #[serde(default, skip_serializing_if = "RecordSet::is_empty")]
    pub corrects: RecordSet,
    /// The likely rule, if it is held until the table has one. Written from level 27.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub likely: String,
    /// The estimated number of its records that restate earlier ones. Written from level 27.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub repeated: u64,
    /// The withdrawn records that its file starts with, which applying it replaces. Written from
    /// level 27.
    #[serde(default, skip_serializing_if = "RecordSet::is_empty")]
    pub continues: RecordSet,
}

impl Question {
    /// The answer that leaves a delivery out.
    pub const SKIP: &str = "skip";
    /// The answer that applies one delivery by the table's current rule.
    pub const APPLY: &str = "apply";

    /// Creates the question about a fault of one file, which no rule answers.
    pub fn about_file(file: String, reason: String, effect: Disposition) -> Self {
        Self { file, reason, choices: vec![effect], ..Self::default() }
    }

    /// Returns whether the delivery only continues an earlier one, which its run replaces by itself.
    pub fn is_settled(&self) -> bool {
        self.choices.is_empty() && self.likely.is_empty() && !self.corrects.is_empty()
    }

    /// Returns whether confirming the table's rule answers it.
    pub fn is_about_rule(&self) -> bool {
        let is_correction = !self.choices.is_empty() && !self.corrects.is_empty();
        !self.likely.is_empty() || self.choices.len() > 1 || is_correction
    }

    /// Returns the answers for this delivery alone.
    pub fn answers(&self) -> Vec<&'static str> {
        vec![Self::APPLY, Self::SKIP]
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

    /// Removes what a node of release 1.1 would not store.
    pub fn downgrade(&mut self) {
        self.file.downgrade();
        if let Some(asked) = self.question.as_mut().filter(|asked| !asked.likely.is_empty()) {
            asked.choices = vec![Disposition::Append, Disposition::Replace];
            asked.likely.clear();
            asked.repeated = 0;
        }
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
