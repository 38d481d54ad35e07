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

/// The messages that follow the conventions without exception.
pub(crate) const PLAIN: &str = "
    ApplyConfigurationResponse BackupVerification Broken Bucket ColumnNumbers CompactTableResponse
    ConfigurationChange ConfigurationEffects ExpiredData Hold LanceDataset LayerSummary
    LineageEdge LineageNode MailResult MailServer MartColumnDiff MissingField Outcomes Pack Plan
    QualityScore RaftState RecordVerdict ReplayDeadLettersResponse RowDiff RunCounts RunningQuery
    ScrubFault ScrubPass ScrubStatus SubjectErasureMatch SubjectErasureRecords
    SubjectErasureTable UndoOperationResponse UnnamedField ValueDiff WalkLineageResponse";

pub(crate) const ADJUSTED: &[(&str, &[Rule])] = &[
    ("Alert", &[Null("connector_id run_id")]),
    ("AlterTableResponse", &[Rename("table_id", "id")]),
    ("AuditEntry", &[Null("tenant refused changes")]),
    ("Backup", &[Null("sha256")]),
    ("ClockStatus", &[Null("problem")]),
    ("ClosedFigure", &[Null("value current change why"), Omit("previous")]),
    ("Column", &[Omit("is_json")]),
    ("Connector", &[Parse("config_json"), Omit("recent_runs credentials failure"), Compute]),
    (
        "DeadLetter",
        &[
            Null("entity rule location source_key payload_sha256 closed_as"),
            Omit("csv_names csv_values payload_format paths"),
        ],
    ),
    ("DefinitionChange", &[Null("reason")]),
    ("DeletedTable", &[Rename("kept_until", "expires_at"), Omit("children"), Compute]),
    ("DiffPackReport", &[Null("pinned")]),
    ("EntityDiff", &[Null("refused"), Omit("columns"), Compute]),
    ("EntityDrift", &[Omit("unnamed missing"), Compute]),
    ("FleetStatus", &[Null("error"), Omit("tenant"), Compute]),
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
    ("LedgerEntry", &[Flatten("outcomes")]),
    ("Mailing", &[Rename("schedule_text", "schedule"), Omit("schedule problem")]),
    ("Mart", &[Null("error waiting refresh full_reason"), Rename("took", "took_seconds")]),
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
    ("Node", &[Null("zone"), Omit("dead_nodes"), Compute]),
    ("PackPlanEntry", &[Null("reason"), Compute]),
    ("PlaceStatus", &[Null("notice")]),
    ("QualityResult", &[Null("source_key")]),
    ("RecordOrigin", &[Omit("payload_format"), Compute]),
    ("RuleAnswer", &[Null("mode slice")]),
    ("RuleDiff", &[Compute]),
    ("Schedule", &[Null("last_error")]),
    ("Shard", &[Null("position")]),
    ("Sink", &[Null("last_error")]),
    ("SourceComparison", &[Omit("error lost approximated")]),
    ("SourceRow", &[Omit("columns")]),
    ("Stream", &[Omit("source_name table table_exists")]),
    ("SubjectErasure", &[Null("waiting_for reference")]),
    ("SubjectErasurePlan", &[Null("refusal")]),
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
    ("User", &[Show("etag")]),
    ("Webhook", &[Null("last_error"), Omit("kinds"), Compute]),
];
