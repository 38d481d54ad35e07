//! Defines all object keys. Partitions use Hive style so that Glue and Athena can read Bronze and
//! Gold. `tenant_id` is the UUID, never the slug.

use std::fmt;
use std::str::FromStr;

use chrono::NaiveDate;
use lakewright_proto::{ConnectorId, Error, FileId, NodeId, TableId, TenantId};
use uuid::Uuid;

mod bundles;
mod calendar;
mod names;
mod system;
#[cfg(test)]
mod tests;

pub use bundles::{BUNDLE_ROOT, Part, bundle, bundle_id, bundles, part_key};
pub use calendar::{Day, Month};
use names::refuse;
pub use names::{is_identifier, is_name_letter, source, validate_source, validate_table};
pub use system::*;

/// The marker that identifies the store's cluster.
pub const CLUSTER_MARKER: &str = "_lakewright/cluster.json";
/// The prefix of the objects by which restores claim their incarnation numbers.
pub const RESTORES: &str = "_lakewright/restores";
/// The position and results of the scrub.
pub const SCRUB_STATE: &str = "_lakewright/scrub.json";
/// Root of catalog backups, one directory each.
pub const BACKUP_ROOT: &str = "_lakewright/backups";
/// The prefix of the objects that describe nodes.
pub const NODES_ROOT: &str = "_lakewright/nodes";
/// The addresses of the live nodes, one per line.
pub const NODE_ADDRESSES: &str = "_lakewright/nodes/addresses";
/// Root of manifests, which list the older files of tables.
pub const MANIFEST_ROOT: &str = "_lakewright/manifests";

/// Roots of all objects that tables reference. Bundles come first, so that listing them in this
/// order finds a part that is unpacked meanwhile.
pub const TABLE_ROOTS: [&str; 7] =
    [BUNDLE_ROOT, "bronze", "silver", "gold", "platinum", "system", MANIFEST_ROOT];

/// Root of uploaded files that await ingestion.
pub const UPLOAD_ROOT: &str = "uploads";

/// Root of uploaded models.
const MODEL_ROOT: &str = "models";

/// Root of pushed records that await ingestion.
const INBOX_ROOT: &str = "inbox";

/// Root of the ledgers of the files that connectors have read.
const LEDGER_ROOT: &str = "ledgers";
/// Ends the name of a ledger segment that replaces all earlier ones.
pub const LEDGER_BASE: &str = ".base";

/// Root of temporary comparison tables, by node.
const SCRATCH_ROOT: &str = "_lakewright/scratch";

/// Returns the key of the empty object that distinguishes a copy of the lake from its original.
pub fn copy_mark(copy: lakewright_proto::ClusterId) -> String {
    format!("{NODES_ROOT}/copy-{copy}")
}

/// Returns the key at which a node records its Raft commitments outside its own disk.
pub fn node_witness(node: NodeId) -> String {
    format!("{NODES_ROOT}/{node}.json")
}

/// Returns a node's scratch prefix. Its contents are valid only for the process that wrote them.
pub fn scratch_root(node: NodeId) -> String {
    format!("{SCRATCH_ROOT}/node={node}")
}

/// Returns the scratch prefix of one job. Ordinary keys are nested under it.
pub fn scratch(node: NodeId, work: Uuid) -> String {
    format!("{}/{work}", scratch_root(node))
}

/// Strips a job's scratch prefix from a key, if present.
pub fn strip_scratch_prefix(key: &str) -> &str {
    key.strip_prefix(SCRATCH_ROOT).and_then(|rest| rest.splitn(4, '/').nth(3)).unwrap_or(key)
}

/// A probe key, deleted after use.
pub fn probe(id: Uuid) -> String {
    format!("_lakewright/probe/{id}")
}

/// A Silver table's rows, or its changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SilverPart {
    /// Data files.
    Rows(Month),
    /// Change rows (CDC), by the month in which they were committed.
    Changes(Month),
    /// A run of the key index.
    Index,
    /// A deletion vector.
    DeletionVector,
}

/// A parsed object key. That of a [`Part`] is parsed without its place in the bundle.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Key {
    /// Raw records of one ingest day.
    Bronze {
        /// The owner.
        tenant: TenantId,
        /// Connector kind and stream: `files.opportunity`.
        source: String,
        /// UTC day of ingest.
        day: Day,
        /// The file.
        file: FileId,
    },
    /// Rows of a mart as of one UTC day.
    Gold {
        /// The owner.
        tenant: TenantId,
        /// The mart.
        mart: String,
        /// The as-of date.
        date: Day,
        /// The file.
        file: FileId,
    },
    /// A deletion vector of a mart.
    GoldDeletes {
        /// The owner.
        tenant: TenantId,
        /// The mart.
        mart: String,
        /// The file.
        file: FileId,
    },
    /// Rows of a Platinum table.
    Platinum {
        /// The owner.
        tenant: TenantId,
        /// The table.
        table: String,
        /// Identifies the table's definition.
        version: String,
        /// The file.
        file: FileId,
    },
    /// A segment of a search index.
    Segment {
        /// The owner.
        tenant: TenantId,
        /// The index.
        index: String,
        /// Identifies the index's definition.
        version: String,
        /// The file.
        file: FileId,
    },
    /// A file of a Silver table.
    Silver {
        /// The owner.
        tenant: TenantId,
        /// The entity.
        entity: String,
        /// What kind of file.
        part: SilverPart,
        /// The file.
        file: FileId,
    },
    /// A file of a system table (`dead_letters`, `data_quality_results`, ...).
    System {
        /// The owner.
        tenant: TenantId,
        /// The table.
        table: String,
        /// The month of its rows.
        month: Month,
        /// The file.
        file: FileId,
    },
    /// An older file list of a table.
    Manifest {
        /// The owner.
        tenant: TenantId,
        /// The table.
        table: TableId,
        /// The manifest.
        file: FileId,
    },
    /// A part of a catalog backup, or the backup's metadata.
    Backup {
        /// The backup.
        backup: FileId,
        /// The part number, or `None` for the metadata, which is written last.
        part: Option<u32>,
    },
}

/// Returns the prefixes of all of a tenant's objects.
pub fn tenant_roots(tenant: TenantId) -> Vec<String> {
    let roots = TABLE_ROOTS.iter().chain([&UPLOAD_ROOT, &MODEL_ROOT, &INBOX_ROOT, &LEDGER_ROOT]);
    roots.map(|root| format!("{root}/tenant_id={tenant}")).collect()
}

/// Returns the prefix of a named upload.
pub fn uploads(tenant: TenantId, name: &str) -> String {
    format!("{UPLOAD_ROOT}/tenant_id={tenant}/upload={name}")
}

/// The folder of the console's uploads, among a tenant's others. No connector can name it.
pub const WAITING_FOLDER: &str = "console";

/// Returns the prefix of the console's uploads, which has a folder for each user.
pub fn waiting_uploads(tenant: TenantId) -> String {
    format!("{UPLOAD_ROOT}/tenant_id={tenant}/{WAITING_FOLDER}")
}

/// Returns the prefix of a connector's pending push requests.
pub fn inbox(tenant: TenantId, connector: ConnectorId) -> String {
    format!("{INBOX_ROOT}/tenant_id={tenant}/connector={connector}")
}

/// Returns the prefix of a tenant's file ledgers.
pub fn ledgers(tenant: TenantId) -> String {
    format!("{LEDGER_ROOT}/tenant_id={tenant}")
}

/// Returns the prefix of a tenant's models.
pub fn models(tenant: TenantId) -> String {
    format!("{MODEL_ROOT}/tenant_id={tenant}")
}

/// Returns the prefix of one model.
pub fn model(tenant: TenantId, name: &str) -> String {
    format!("{}/model={name}", models(tenant))
}

/// The root of a Bronze table: everything of one source.
pub fn bronze_root(tenant: TenantId, source: &str) -> String {
    format!("bronze/tenant_id={tenant}/source={source}")
}

/// The root of a Silver table.
pub fn silver_root(tenant: TenantId, entity: &str) -> String {
    format!("silver/tenant_id={tenant}/entity={entity}")
}

/// The root of a Silver table's changes.
pub fn changes_root(tenant: TenantId, entity: &str) -> String {
    format!("silver/tenant_id={tenant}/entity={entity}__changes")
}

/// The root of a system table.
pub fn system_root(tenant: TenantId, table: &str) -> String {
    format!("system/tenant_id={tenant}/table={table}")
}

/// The root of a mart.
pub fn gold_root(tenant: TenantId, mart: &str) -> String {
    format!("gold/tenant_id={tenant}/mart={mart}")
}

/// The root of a table of Platinum, or of a search index.
pub fn platinum_root(tenant: TenantId, index: &str) -> String {
    format!("platinum/tenant_id={tenant}/type={index}")
}

/// The root of a table's manifests.
pub fn manifest_root(tenant: TenantId, table: TableId) -> String {
    format!("{MANIFEST_ROOT}/tenant_id={tenant}/table={table}")
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bronze { tenant, source, day, file } => {
                write!(f, "{}/{day}/{file}.parquet", bronze_root(*tenant, source))
            }
            Self::Gold { tenant, mart, date, file } => {
                write!(f, "{}/date={}/{file}.parquet", gold_root(*tenant, mart), date.0)
            }
            Self::GoldDeletes { tenant, mart, file } => {
                write!(f, "{}/_deletes/{file}.puffin", gold_root(*tenant, mart))
            }
            Self::Platinum { tenant, table, version, file } => {
                write!(f, "{}/version={version}/{file}.parquet", platinum_root(*tenant, table))
            }
            Self::Segment { tenant, index, version, file } => {
                write!(f, "{}/version={version}/{file}.lance.zip", platinum_root(*tenant, index))
            }
            Self::Silver { tenant, entity, part, file } => match part {
                SilverPart::Rows(m) => {
                    write!(f, "{}/{m}/{file}.parquet", silver_root(*tenant, entity))
                }
                SilverPart::Changes(m) => {
                    write!(f, "{}/{m}/{file}.parquet", changes_root(*tenant, entity))
                }
                SilverPart::Index => {
                    write!(f, "{}/_index/{file}.run", silver_root(*tenant, entity))
                }
                SilverPart::DeletionVector => {
                    write!(f, "{}/_deletes/{file}.puffin", silver_root(*tenant, entity))
                }
            },
            Self::System { tenant, table, month, file } => {
                write!(f, "{}/{month}/{file}.parquet", system_root(*tenant, table))
            }
            Self::Manifest { tenant, table, file } => {
                write!(f, "{}/{file}.manifest", manifest_root(*tenant, *table))
            }
            Self::Backup { backup, part: Some(part) } => {
                write!(f, "{BACKUP_ROOT}/{backup}/{part:05}.part")
            }
            Self::Backup { backup, part: None } => write!(f, "{BACKUP_ROOT}/{backup}/backup.json"),
        }
    }
}

/// A field `name=value` of a key.
fn field<'a>(part: &'a str, name: &str) -> Option<&'a str> {
    part.strip_prefix(name)?.strip_prefix('=')
}

fn file_id(part: &str, ext: &str) -> Option<FileId> {
    part.strip_suffix(ext)?.strip_suffix('.')?.parse().ok()
}

fn month(y: &str, m: &str) -> Option<Month> {
    Some(Month {
        year: field(y, "year")?.parse().ok()?,
        month: field(m, "month")?.parse().ok().filter(|m| (1..=12).contains(m))?,
    })
}

fn parse(key: &str) -> Option<Key> {
    let parts: Vec<&str> = key.split('/').collect();
    let tenant = |p: &str| field(p, "tenant_id").and_then(|t| t.parse::<TenantId>().ok());
    let name = |p: &str, f: &str| field(p, f).filter(|n| !n.is_empty()).map(str::to_owned);
    Some(match parts.as_slice() {
        ["bronze", t, s, y, m, d, file] => {
            let mo = month(y, m)?;
            let day = NaiveDate::from_ymd_opt(mo.year, mo.month, field(d, "day")?.parse().ok()?)?;
            Key::Bronze {
                tenant: tenant(t)?,
                source: name(s, "source")?,
                day: Day(day),
                file: file_id(file, "parquet")?,
            }
        }
        ["gold", t, m, "_deletes", file] => Key::GoldDeletes {
            tenant: tenant(t)?,
            mart: name(m, "mart")?,
            file: file_id(file, "puffin")?,
        },
        ["gold", t, m, d, file] => {
            let date = NaiveDate::parse_from_str(field(d, "date")?, "%Y-%m-%d").ok()?;
            Key::Gold {
                tenant: tenant(t)?,
                mart: name(m, "mart")?,
                date: Day(date),
                file: file_id(file, "parquet")?,
            }
        }
        ["platinum", t, n, v, file] if file.ends_with(".parquet") => Key::Platinum {
            tenant: tenant(t)?,
            table: name(n, "type")?,
            version: name(v, "version")?,
            file: file_id(file, "parquet")?,
        },
        ["platinum", t, i, v, file] => Key::Segment {
            tenant: tenant(t)?,
            index: name(i, "type")?,
            version: name(v, "version")?,
            file: file_id(file, "lance.zip")?,
        },
        ["silver", t, e, "_index", file] => Key::Silver {
            tenant: tenant(t)?,
            entity: name(e, "entity")?,
            part: SilverPart::Index,
            file: file_id(file, "run")?,
        },
        ["silver", t, e, "_deletes", file] => Key::Silver {
            tenant: tenant(t)?,
            entity: name(e, "entity")?,
            part: SilverPart::DeletionVector,
            file: file_id(file, "puffin")?,
        },
        ["silver", t, e, y, m, file] => {
            let entity = name(e, "entity")?;
            let mo = month(y, m)?;
            let (entity, part) = match entity.strip_suffix("__changes") {
                Some(base) => (base.to_owned(), SilverPart::Changes(mo)),
                None => (entity, SilverPart::Rows(mo)),
            };
            Key::Silver { tenant: tenant(t)?, entity, part, file: file_id(file, "parquet")? }
        }
        ["system", t, n, y, m, file] => Key::System {
            tenant: tenant(t)?,
            table: name(n, "table")?,
            month: month(y, m)?,
            file: file_id(file, "parquet")?,
        },
        ["_lakewright", "manifests", t, n, file] => Key::Manifest {
            tenant: tenant(t)?,
            table: field(n, "table")?.parse().ok()?,
            file: file_id(file, "manifest")?,
        },
        ["_lakewright", "backups", backup, "backup.json"] => {
            Key::Backup { backup: backup.parse().ok()?, part: None }
        }
        ["_lakewright", "backups", backup, part] => Key::Backup {
            backup: backup.parse().ok()?,
            part: Some(part.strip_suffix(".part")?.parse().ok()?),
        },
        _ => return None,
    })
}

impl FromStr for Key {
    type Err = Error;

    fn from_str(s: &str) -> Result<Self, Error> {
        let part = bundles::split_part(s);
        let file = part.as_ref().map_or(s, |(file, ..)| file.as_str());
        // Accept only the canonical form.
        parse(file)
            .filter(|k| k.to_string() == file)
            .ok_or_else(|| refuse("key", s, "it does not match the lake's layout"))
    }
}

impl Key {
    /// Returns the file ID, or the backup ID for a backup part.
    pub fn file(&self) -> FileId {
        match self {
            Self::Bronze { file, .. }
            | Self::Gold { file, .. }
            | Self::GoldDeletes { file, .. }
            | Self::Platinum { file, .. }
            | Self::Segment { file, .. }
            | Self::Silver { file, .. }
            | Self::System { file, .. }
            | Self::Manifest { file, .. }
            | Self::Backup { backup: file, .. } => *file,
        }
    }

    /// The key of another file in the same place.
    pub fn with_file(mut self, other: FileId) -> Self {
        match &mut self {
            Self::Bronze { file, .. }
            | Self::Gold { file, .. }
            | Self::GoldDeletes { file, .. }
            | Self::Platinum { file, .. }
            | Self::Segment { file, .. }
            | Self::Silver { file, .. }
            | Self::System { file, .. }
            | Self::Manifest { file, .. }
            | Self::Backup { backup: file, .. } => *file = other,
        }
        self
    }

    /// The owner; backups of the catalog have none.
    pub fn tenant(&self) -> Option<TenantId> {
        match self {
            Self::Bronze { tenant, .. }
            | Self::Gold { tenant, .. }
            | Self::GoldDeletes { tenant, .. }
            | Self::Platinum { tenant, .. }
            | Self::Segment { tenant, .. }
            | Self::Silver { tenant, .. }
            | Self::System { tenant, .. }
            | Self::Manifest { tenant, .. } => Some(*tenant),
            Self::Backup { .. } => None,
        }
    }

    /// The part between the table's root and the file: `year=2026/month=11`, or "".
    pub fn partition(&self) -> String {
        match self {
            Self::Bronze { day, .. } => day.to_string(),
            Self::Gold { date, .. } => format!("date={}", date.0),
            Self::Platinum { version, .. } | Self::Segment { version, .. } => {
                format!("version={version}")
            }
            Self::Silver { part: SilverPart::Rows(m) | SilverPart::Changes(m), .. }
            | Self::System { month: m, .. } => m.to_string(),
            _ => String::new(),
        }
    }
}

/// Returns whether a key is one of the tenant's data files. This enforces tenant isolation, so
/// unparseable keys belong to no tenant.
pub fn belongs_to(tenant: TenantId, key: &str) -> bool {
    Key::from_str(key).is_ok_and(|k| k.tenant() == Some(tenant))
}
