//! The restore report: recovered data, losses and next steps.

use std::collections::BTreeMap;

use chrono::{DateTime, SecondsFormat};
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Tenants};
use lakewright_catalog::records::Run;
use lakewright_proto::{Error, FileId};
use lakewright_server::backup::inventory::UnreferencedFile;
use lakewright_server::backup::record::Backup;

use super::plan::Step;

/// The result of a repair.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Repaired {
    /// Bronze files recovered from repacked files.
    pub bronze_files: u64,
    /// Recovered change, quality result and dead letter files.
    pub appended_files: u64,
    /// Rebuilt Silver tables, by tenant and name.
    pub rebuilt: Vec<String>,
    /// The objects that were found damaged, with their faults.
    pub damaged: Vec<(String, String)>,
    /// Unrecoverable objects and the consequences.
    pub lost: Vec<(String, String)>,
}

/// A file whose records were not adopted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lost {
    /// Its key.
    pub path: String,
    /// The record count, or 0 if unknown.
    pub records: u64,
    /// The reason.
    pub why: String,
}

/// Recovery totals for one source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Adopted {
    /// The number of Bronze files.
    pub files: u64,
    /// The number of records.
    pub records: u64,
}

/// The outcome of a restore.
#[derive(Clone, Debug)]
pub struct Report {
    /// The backup that was loaded.
    pub backup: Backup,
    /// Newer backups that are damaged.
    pub passed_over: Vec<String>,
    /// The time of the last restored change, in microseconds since the Unix epoch.
    pub catalog_time: i64,
    /// The number of log entries that were repeated from the journal.
    pub journal_entries: u64,
    /// Why later changes may be missing.
    pub journal_gap: Option<String>,
    /// The cluster's incarnation now.
    pub incarnation: u32,
    /// Data recovered from after the backup, by `tenant/connector/stream`.
    pub adopted: BTreeMap<String, Adopted>,
    /// The upload time of the last adopted file, in microseconds since the Unix epoch.
    pub adopted_until: Option<i64>,
    /// Adopted records that were received but may not have been committed.
    pub in_doubt: u64,
    /// Files that were not adopted.
    pub lost: Vec<Lost>,
    /// Repairs of objects deleted since the backup.
    pub repaired: Repaired,
    /// The number of recovered daily mart builds.
    pub gold_days: u64,
    /// Rejected mart builds, with reasons.
    pub gold_refused: Vec<(String, String)>,
    /// Maps pack versions missing from the backup to the versions used instead.
    pub replaced_packs: BTreeMap<String, String>,
    /// The grants and policies that administrators must set again.
    pub access_reviews: Vec<String>,
    /// What the operator must do because the cluster key was lost.
    pub key_steps: Vec<String>,
    /// Whether the lake is in a new place.
    pub is_copy: bool,
    /// What a copy has paused, and how to resume it.
    pub copy_notice: Option<String>,
    /// Runs that resume at startup.
    pub runs: Vec<Run>,
    /// The end of the deletion hold, in microseconds since the Unix epoch.
    pub held_until: Option<i64>,
    /// The backup that was written at the end.
    pub next_backup: Option<FileId>,
}

impl Report {
    /// Creates an empty report.
    pub fn new(backup: Backup, passed_over: Vec<String>, incarnation: u32) -> Self {
        Self {
            catalog_time: backup.catalog_time,
            journal_entries: 0,
            journal_gap: None,
            backup,
            passed_over,
            incarnation,
            adopted: BTreeMap::new(),
            adopted_until: None,
            in_doubt: 0,
            lost: Vec::new(),
            repaired: Repaired::default(),
            gold_days: 0,
            gold_refused: Vec::new(),
            replaced_packs: BTreeMap::new(),
            access_reviews: Vec::new(),
            key_steps: Vec::new(),
            is_copy: false,
            copy_notice: None,
            runs: Vec::new(),
            held_until: None,
            next_backup: None,
        }
    }

    /// Counts an adopted step.
    pub(crate) fn adopted(
        &mut self,
        services: &Services,
        file: &UnreferencedFile,
        step: &Step,
    ) -> Result<(), Error> {
        let source = source(services, file)?;
        let sum = self.adopted.entry(source).or_default();
        sum.files += 1;
        sum.records += step.to - step.from;
        self.adopted_until = self.adopted_until.max(Some(file.written_at));
        if step.in_doubt {
            self.in_doubt += step.to - step.from;
        }
        Ok(())
    }

    /// Formats the report for display.
    pub fn lines(&self) -> Vec<String> {
        let backup = &self.backup;
        let mut out = vec![format!(
            "restored the catalog as of {} from backup {}; the cluster incarnation is now {}",
            time(self.catalog_time),
            backup.id,
            self.incarnation
        )];
        out.push(format!("  repeated {} entries of the journal", self.journal_entries));
        out.extend(
            self.journal_gap.iter().map(|why| format!("  later changes are missing: {why}")),
        );
        out.extend(self.passed_over.iter().map(|b| format!("  skipped backup {b}")));
        let (files, records) =
            self.adopted.values().fold((0, 0), |(f, r), a| (f + a.files, r + a.records));
        match self.adopted_until {
            Some(until) => out.push(format!(
                "recovered {records} records in {files} files written after that, up to {}:",
                time(until)
            )),
            None => out.push("no later records had to be recovered from files".to_owned()),
        }
        out.extend(
            self.adopted.iter().map(|(source, a)| {
                format!("  {source}: {} records in {} files", a.records, a.files)
            }),
        );
        if self.in_doubt > 0 {
            out.push(format!(
                "  {} of these may have been uncommitted; their sources resume after them",
                self.in_doubt
            ));
        }
        out.extend(self.replaced_packs.iter().map(|(old, new)| {
            format!("  pack version {old} is not in the backup, so {new} validated its records; load and pin it again")
        }));
        out.extend(
            self.repaired.damaged.iter().map(|(path, why)| format!("{path} is damaged: {why}")),
        );
        if self.repaired.bronze_files > 0 {
            out.push(format!(
                "recovered {} Bronze files from repacked files",
                self.repaired.bronze_files
            ));
        }
        if self.repaired.appended_files > 0 {
            let n = self.repaired.appended_files;
            out.push(format!(
                "recovered {n} change, quality result and dead letter files from repacked files"
            ));
        }
        out.extend(self.repaired.rebuilt.iter().map(|t| {
            format!("{t} was rebuilt from Bronze because its files were deleted after the backup, or damaged")
        }));
        if self.gold_days > 0 {
            out.push(format!("recovered {} daily mart builds", self.gold_days));
        }
        let lost =
            self.lost.iter().map(|l| (format!("{} ({} records)", l.path, l.records), &l.why));
        let others = self
            .repaired
            .lost
            .iter()
            .chain(&self.gold_refused)
            .map(|(what, why)| (what.clone(), why));
        let lost: Vec<_> =
            lost.chain(others).map(|(what, why)| format!("  {what}: {why}")).collect();
        if lost.is_empty() && self.journal_gap.is_some() {
            out.push("all records in the object store were recovered".to_owned());
        } else if lost.is_empty() {
            out.push("all data in the object store was recovered".to_owned());
        } else {
            out.push(format!(
                "{} objects could not be recovered; sources resume from their first missing \
                 record:",
                lost.len()
            ));
            out.extend(lost);
        }
        out
    }

    /// Returns the operator's next steps.
    pub fn next_steps(&self) -> Vec<String> {
        let since = time(self.catalog_time);
        let mut out =
            vec![
            "start this node (`lakewright node`) to merge the recovered records into Silver \
             and resume open runs"
                .to_owned(),
            "if you have no administrator token, run `lakewright token recover` on this node"
                .to_owned(),
match self.is_copy {
true => "the original's nodes are unaffected; new nodes need an empty data directory",
false => "the old nodes cannot restart; join each one again with an empty data directory",
}.to_owned(),
];
        out.extend(self.copy_notice.clone());
        if self.journal_gap.is_some() {
            out.push(format!(
                "repeat any changes made after {since} to tenants, users, roles, connectors, \
                 packs, views and schedules, and any dead letter replays. If the journal is \
                 damaged or absent, also repeat loads, undos and legal holds; tokens revoked \
                 since then are valid again in that case, so revoke them"
            ));
            // Shared days and the deleted rows of a refresh are known only to the journal.
            out.push(format!(
                "check the days of marts that ended after {since}: in `MART__days`, each may be \
                 missing or have the rows of an earlier build of that day"
            ));
        }
        out.extend(self.access_reviews.iter().cloned());
        out.extend(self.key_steps.iter().cloned());
        if let Some(until) = self.held_until {
            out.push(format!(
                "object deletion is suspended until {}; after verifying the restore, run \
                 `lakewright backup release`",
                time(until)
            ));
        }
        out
    }
}

fn source(services: &Services, file: &UnreferencedFile) -> Result<String, Error> {
    let view = services.catalog.view();
    let tenant = view
        .get::<Tenants>(&file.footer.tenant)
        .map_err(Error::from)?
        .map_or_else(|| file.footer.tenant.to_string(), |t| t.slug);
    let Some(origin) = &file.footer.origin else { return Ok(tenant) };
    let connector =
        view.get::<Connectors>(&(file.footer.tenant, origin.connector)).map_err(Error::from)?;
    let connector = connector.map_or_else(|| origin.connector.to_string(), |c| c.name);
    Ok(format!("{tenant}/{connector}/{}", origin.stream))
}

/// Formats a microsecond timestamp as RFC 3339.
pub fn time(micros: i64) -> String {
    DateTime::from_timestamp_micros(micros)
        .map_or_else(|| micros.to_string(), |t| t.to_rfc3339_opts(SecondsFormat::Secs, true))
}
