//! The API messages that the CLI prints, and where their documented JSON differs from them.
//!
//! A field that is added to one of these messages is printed too. Omit it here if it holds a secret
//! or bulk data. A message within a listed one must be listed as well, or be omitted.

use Rule::{Compute, Flatten, Null, Omit, Parse, Rename, Show};

/// An exception to the conventions. Spaces separate the names of fields.
pub(crate) enum Rule {
    /// An empty string or 0 means that the value is absent.
    Null(&'static str),
    /// The string is a JSON document.
    Parse(&'static str),
    /// The JSON has the second name.
    Rename(&'static str, &'static str),
    /// The fields of the nested message take its place.
    Flatten(&'static str),
    /// The field is not printed.
    Omit(&'static str),
    /// The field is printed although it is in `HIDDEN`.
    Show(&'static str),
    /// `src/output/derived/computed.rs` adds fields.
    Compute,
}

impl Rule {
    pub(crate) fn fields(&self) -> impl Iterator<Item = &'static str> {
        match *self {
            Null(names) | Parse(names) | Rename(names, _) | Flatten(names) => names,
            Omit(names) | Show(names) => names,
            Compute => "",
        }
        .split_whitespace()
    }
}

/// The fields that serve API clients and the console.
pub(crate) const HIDDEN: [&str; 2] = ["advice", "etag"];

pub(crate) const MESSAGES: &[(&str, &[Rule])] = &[
    ("Alert", &[Null("connector_id run_id")]),
    ("AlterTableResponse", &[Rename("table_id", "id")]),
    ("ApplyConfigurationResponse", &[]),
    ("AuditEntry", &[Null("tenant refused changes")]),
    ("Backup", &[Null("sha256")]),
    ("BackupVerification", &[]),
    ("Broken", &[]),
    ("Bucket", &[]),
    ("ClockStatus", &[Null("problem")]),
    ("ClosedFigure", &[Null("value current change why"), Omit("previous")]),
    ("Column", &[Omit("is_json")]),
    ("ColumnNumbers", &[]),
    ("CompactTableResponse", &[]),
    ("ConfigurationChange", &[]),
    ("ConfigurationEffects", &[]),
    ("Connector", &[Parse("config_json"), Omit("recent_runs credentials failure"), Compute]),
    (
        "DeadLetter",
        &[
            Null("entity rule location source_key payload_sha256 closed_as"),
            Omit("csv_names csv_values"),
        ],
    ),
    ("DefinitionChange", &[Null("reason")]),
    ("DiffPackReport", &[Null("pinned")]),
    ("EntityDiff", &[Null("refused"), Omit("columns"), Compute]),
    ("EntityDrift", &[Omit("unnamed missing"), Compute]),
    ("ExpiredData", &[]),
    ("FleetStatus", &[Null("error"), Omit("tenant"), Compute]),
    ("Hold", &[]),
    ("IcebergTable", &[Null("path metadata_location version error")]),
    ("IdentityProvider", &[Omit("mappings")]),
    (
        "IngestionRun",
        &[
            Null("replay_of error waits_for"),
            Parse("stats_json"),
            Flatten("counts"),
            Omit("damage held held_records held_table"),
        ],
    ),
    ("LanceDataset", &[]),
    ("LayerSummary", &[]),
    ("LedgerEntry", &[Flatten("outcomes")]),
    ("LineageEdge", &[]),
    ("LineageNode", &[]),
    ("MailResult", &[]),
    ("MailServer", &[]),
    ("Mailing", &[Rename("schedule_text", "schedule"), Omit("schedule problem")]),
    ("Mart", &[Null("error waiting refresh full_reason"), Rename("took", "took_seconds")]),
    ("MartColumnDiff", &[]),
    ("MartDiff", &[Null("failed")]),
    ("Member", &[Omit("report_pending")]),
    ("MetricChange", &[Null("before after change"), Omit("since until")]),
    (
        "MetricComparison",
        &[
            Null("before after"),
            Rename("from_condition", "from"),
            Rename("to_condition", "to"),
            Omit("masked"),
        ],
    ),
    ("MetricContributor", &[Null("before after"), Parse("key_json"), Rename("key_json", "key")]),
    ("MetricDiff", &[Null("month before after failed")]),
    ("MetricPartChange", &[Null("before after change remainder")]),
    (
        "MetricRowChange",
        &[Null("before after amount"), Parse("key_json"), Rename("key_json", "key")],
    ),
    ("MetricSourceRecord", &[Null("cause")]),
    ("MissingField", &[]),
    ("Node", &[Null("zone"), Omit("dead_nodes"), Compute]),
    ("Outcomes", &[]),
    ("Pack", &[]),
    ("PackPlanEntry", &[Null("reason"), Compute]),
    ("PlaceStatus", &[Null("notice")]),
    ("Plan", &[]),
    ("QualityResult", &[Null("source_key")]),
    ("QualityScore", &[]),
    ("RaftState", &[]),
    ("RecordOrigin", &[Omit("payload_format"), Compute]),
    ("RecordVerdict", &[]),
    ("ReplayDeadLettersResponse", &[]),
    ("RowDiff", &[]),
    ("RuleAnswer", &[Null("mode slice")]),
    ("RuleDiff", &[Compute]),
    ("RunCounts", &[]),
    ("RunningQuery", &[]),
    ("Schedule", &[Null("last_error")]),
    ("ScrubFault", &[]),
    ("ScrubPass", &[]),
    ("ScrubStatus", &[]),
    ("Shard", &[Null("position")]),
    ("Sink", &[Null("last_error")]),
    ("SourceComparison", &[Omit("error lost approximated")]),
    ("SourceRow", &[Omit("columns")]),
    ("Stream", &[Omit("source_name table table_exists")]),
    ("SubjectErasure", &[Null("waiting_for reference")]),
    ("SubjectErasureMatch", &[]),
    ("SubjectErasurePlan", &[Null("refusal")]),
    ("SubjectErasureRecords", &[]),
    ("SubjectErasureTable", &[]),
    ("SyncProgress", &[Null("error")]),
    ("SyncedStream", &[Null("error")]),
    ("SyncedTable", &[Null("error")]),
    ("Table", &[Null("pack"), Omit("open_dead_letters held_files"), Compute]),
    ("TableAccess", &[Omit("own_privileges")]),
    (
        "TableOperation",
        &[Null("principal question"), Rename("run_ids", "runs"), Omit("files replaced_files")],
    ),
    ("TableRebuild", &[Null("reason pack failure")]),
    ("Tenant", &[Null("pack"), Rename("plan_name", "plan")]),
    ("TenantUsage", &[Omit("plan"), Compute]),
    ("Token", &[Null("user kind parent_id"), Compute]),
    ("UndoOperationResponse", &[]),
    ("UnnamedField", &[]),
    ("User", &[Show("etag")]),
    ("ValueDiff", &[]),
    ("WalkLineageResponse", &[]),
    ("Webhook", &[Null("last_error"), Omit("kinds"), Compute]),
];
