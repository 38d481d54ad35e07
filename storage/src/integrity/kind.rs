//! Every kind of object in the lake, and where each has its checksum.

use uuid::Uuid;

use super::embedded::Format;
use crate::paths::{BUNDLE_ROOT, Key, SilverPart};

/// The folder of sidecars in an upload, a model or a Lance dataset.
pub const CHECKSUMS_FOLDER: &str = ".checksums";

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident = $name:literal,)*) => {
        /// A kind of object.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum ObjectKind {
            $($(#[$doc])* $kind,)*
        }

        impl ObjectKind {
            /// All kinds.
            pub const ALL: &'static [Self] = &[$(Self::$kind,)*];

            /// Returns the name that users see.
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)*
                }
            }
        }
    };
}

kinds! {
    /// Raw records.
    Bronze = "bronze",
    /// A data file of a Silver table.
    SilverRows = "silver_rows",
    /// Change rows of a Silver table.
    SilverChanges = "silver_changes",
    /// A deletion vector of a Silver table.
    SilverDeletes = "silver_deletes",
    /// A run of a key index.
    KeyIndex = "key_index",
    /// A data file of a mart.
    GoldRows = "gold_rows",
    /// A deletion vector of a mart.
    GoldDeletes = "gold_deletes",
    /// A data file of a Platinum table.
    PlatinumRows = "platinum_rows",
    /// A segment of a search index.
    SearchSegment = "search_segment",
    /// A data file of a system table.
    SystemRows = "system_rows",
    /// The small files of one command.
    Bundle = "bundle",
    /// An older file list of a table.
    Manifest = "manifest",
    /// Old catalog records.
    Archive = "archive",
    /// An Iceberg metadata file.
    IcebergMetadata = "iceberg_metadata",
    /// An Iceberg manifest or manifest list.
    IcebergManifest = "iceberg_manifest",
    /// Position deletes, or a converted copy of a data file.
    IcebergData = "iceberg_data",
    /// The name of the current Iceberg metadata file.
    IcebergHint = "iceberg_hint",
    /// A file of a published Lance dataset.
    Lance = "lance",
    /// A file of the access log.
    AccessLog = "access_log",
    /// The record or certificate of an erasure.
    Erasure = "erasure",
    /// A segment of a connector's ledger of files.
    Ledger = "ledger",
    /// The list of a load's files.
    LoadList = "load_list",
    /// A pushed request.
    Inbox = "inbox",
    /// Shows that a pushed request awaits ingestion. Only its existence matters.
    Receipt = "receipt",
    /// The key of an ingested request. Only its existence matters.
    IdempotencyKey = "idempotency_key",
    /// A file that awaits ingestion.
    Upload = "upload",
    /// A file of an embedding model.
    Model = "model",
    /// The checksums of an upload, a model's file or a Lance file.
    Checksums = "checksums",
    /// The description of a backup.
    BackupRecord = "backup_record",
    /// A part of a backup.
    BackupPart = "backup_part",
    /// A segment of the catalog's journal.
    Journal = "journal",
    /// The name of the journal's last segment.
    JournalHead = "journal_head",
    /// The identity of the lake's cluster.
    ClusterMarker = "cluster_marker",
    /// A record that a node keeps about itself or its peers.
    Node = "node",
    /// A restore's claim to an incarnation. Only its name matters.
    RestoreClaim = "restore_claim",
    /// The position and results of the scrub.
    Scrub = "scrub",
    /// A probe, or a file of a scratch table.
    Temporary = "temporary",
}

impl ObjectKind {
    /// Returns the kind of the object with this key, or `None` if Lakewright writes no such key.
    pub fn of(key: &str) -> Option<Self> {
        if let Ok(parsed) = key.parse::<Key>() {
            return Some(Self::of_parsed(&parsed));
        }
        let parts: Vec<&str> = key.split('/').collect();
        if parts[0] != "_lakewright" && !parts.get(1)?.starts_with("tenant_id=") {
            return None;
        }
        Some(match parts.as_slice() {
            ["_lakewright", "cluster.json"] => Self::ClusterMarker,
            ["_lakewright", "journal.head"] => Self::JournalHead,
            ["_lakewright", "journal", _, ..] => Self::Journal,
            ["_lakewright", "archive", _, ..] => Self::Archive,
            ["_lakewright", "restores", _] => Self::RestoreClaim,
            ["_lakewright", "scrub.json"] => Self::Scrub,
            ["_lakewright", "nodes", _, ..] => Self::Node,
            ["_lakewright", "probe" | "scratch" | "staging", ..] => Self::Temporary,
            ["uploads" | "models", _, _, CHECKSUMS_FOLDER, _]
            | ["platinum", _, _, _, "vectors.lance", CHECKSUMS_FOLDER, _] => Self::Checksums,
            ["uploads", _, folder, _] if holds_keys(folder) => Self::IdempotencyKey,
            ["uploads", _, _, _, ..] => Self::Upload,
            ["models", _, _, _, ..] => Self::Model,
            ["platinum", _, _, _, "vectors.lance", _, ..] => Self::Lance,
            [BUNDLE_ROOT, _, _] => Self::Bundle,
            ["inbox", _, _, _] => Self::Inbox,
            ["ledgers", _, "loads", _] => Self::LoadList,
            ["ledgers", _, _, _] => Self::Ledger,
            ["system", _, "_erasures", _, ..] => Self::Erasure,
            ["system", _, "_receipts", _, _] => Self::Receipt,
            [_, _, _, "_iceberg", .., name] => match name.rsplit_once('.')?.1 {
                "json" => Self::IcebergMetadata,
                "avro" => Self::IcebergManifest,
                "parquet" => Self::IcebergData,
                "text" => Self::IcebergHint,
                _ => return None,
            },
            ["system", _, "table=access_log", _, _] => Self::AccessLog,
            _ => return None,
        })
    }

    fn of_parsed(key: &Key) -> Self {
        match key {
            Key::Bronze { .. } => Self::Bronze,
            Key::Gold { .. } => Self::GoldRows,
            Key::GoldDeletes { .. } => Self::GoldDeletes,
            Key::Platinum { .. } => Self::PlatinumRows,
            Key::Segment { .. } => Self::SearchSegment,
            Key::Silver { part: SilverPart::Rows(_), .. } => Self::SilverRows,
            Key::Silver { part: SilverPart::Changes(_), .. } => Self::SilverChanges,
            Key::Silver { part: SilverPart::Index, .. } => Self::KeyIndex,
            Key::Silver { part: SilverPart::DeletionVector, .. } => Self::SilverDeletes,
            Key::System { .. } => Self::SystemRows,
            Key::Manifest { .. } => Self::Manifest,
            Key::Backup { part: None, .. } => Self::BackupRecord,
            Key::Backup { part: Some(_), .. } => Self::BackupPart,
        }
    }
}

fn holds_keys(folder: &str) -> bool {
    let connector = folder.strip_prefix("upload=").and_then(|name| name.strip_suffix("-keys"));
    connector.is_some_and(|id| id.parse::<Uuid>().is_ok())
}

/// Returns the format of an object that has an embedded checksum.
pub fn format_of(key: &str) -> Option<Format> {
    use ObjectKind::*;
    match ObjectKind::of(key)? {
        Bronze | SilverRows | SilverChanges | GoldRows | PlatinumRows | SystemRows | Archive
        | IcebergData | AccessLog => Some(Format::Parquet),
        SilverDeletes | GoldDeletes => Some(Format::Puffin),
        SearchSegment => Some(Format::Zip),
        IcebergManifest => Some(Format::Avro),
        Journal | Ledger => Some(Format::Zstd),
        Inbox => Some(Format::Request),
        IcebergMetadata | Erasure | LoadList | BackupRecord | ClusterMarker | Node | Scrub => {
            key.ends_with(".json").then_some(Format::Json)
        }
        // These have a sidecar.
        Lance | Upload | Model => None,
        // These formats have checksums of their own.
        KeyIndex | Bundle | Manifest | BackupPart | Checksums => None,
        // These hold at most the name of another object, and scratch tables are read as tables.
        IcebergHint | JournalHead | IdempotencyKey | Receipt | RestoreClaim | Temporary => None,
    }
}
