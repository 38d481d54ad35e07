//! Adds up the outcome of a load in terms of the user's files.

use std::collections::HashSet;
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::transaction::records_of_keys;
use lakewright_api::admin::{LoadRejection, LoadedTable};
use lakewright_catalog::records::{Effect, RecordSet, Run};
use lakewright_proto::quote::literal;
use lakewright_proto::{Advise as _, Error, ErrorCode, Message, Step};
use lakewright_sources::files::{BAD_JSON, CONTENT_SKIPPED, LISTS_NESTED, describe_place};
use lakewright_storage::table::OutcomeCounts;

use crate::client::Client;
use crate::decide::entries::tag;
use crate::decide::{Job, Plan};
use crate::decode::input::Input;
use crate::destination::parse;
use crate::host::Lake;

/// Maximum number of rejection reasons to report.
pub(super) const REASONS: usize = 5;
/// Maximum number of rejected records that a replacement compares with the table.
pub(super) const MAX_KEYS: usize = 50_000;
/// The keys in one query.
const QUERY_KEYS: usize = 2_000;

/// The totals of a table's runs.
pub(super) struct Summary<'a> {
    plan: &'a Plan,
    client: Client,
    pub table: LoadedTable,
    /// The number of records in Bronze, including the markers of deleted rows.
    ingested: u64,
    /// The number of records that became neither a row nor a dead letter.
    pub unmapped: u64,
    /// The number of records with an invalid element, once for each child table.
    pub incomplete: u64,
    /// The keys of rejected records, which are empty if they are unreadable.
    rejected_keys: Vec<String>,
}

/// Replaces the names of uploaded files in a message with the user's paths.
fn with_paths(message: &str, inputs: &[Input]) -> String {
    let named = inputs.iter().filter(|i| !i.name.is_empty());
    named.fold(message.to_owned(), |text, input| {
        text.replace(&input.listed_name(), input.shown()).replace(&input.name, input.shown())
    })
}

/// Converts `NAME[/MEMBER]@PLACE` to the user's path and a line or row number.
fn locate(location: &str, inputs: &[Input]) -> Option<String> {
    let (name, place) = location.rsplit_once('@')?;
    let input = inputs.iter().find(|input| tag(&input.name) == tag(name))?;
    let member = name.split_once('/').map(|(_, member)| member);
    let place = place.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
    let place = describe_place(&input.config, input.file.path.as_deref()?, member, place)?;
    Some(format!("{}, {place}", with_paths(name, inputs)))
}

impl<'a> Summary<'a> {
    pub fn new(plan: &'a Plan, client: &Client) -> Self {
        Self {
            plan,
            client: client.clone(),
            table: plan.summary.clone(),
            ingested: 0,
            unmapped: 0,
            incomplete: 0,
            rejected_keys: Vec::new(),
        }
    }

    pub fn add_run(&mut self, run: &Run) {
        // Another table may map the same stream.
        let ledger = run.ledger.get(self.plan.target.entity.name()).or(run.ledger.values().next());
        let outcomes = ledger.map(|ledger| ledger.outcomes).unwrap_or_default();
        self.ingested += run.counts.read;
        self.unmapped += run.counts.unmapped;
        self.table.run = run.id.to_string();
        self.table.read += run.counts.read.saturating_sub(outcomes.deleted);
        let incomplete = match ledger.filter(|_| !self.table.child_tables.is_empty()) {
            Some(ledger) => run.counts.rejected.saturating_sub(ledger.checked.rejected),
            None => 0,
        };
        self.incomplete += incomplete;
        self.table.rejected += run.counts.rejected - incomplete;
        self.table.flagged += ledger.map_or(run.counts.flagged, |ledger| ledger.checked.flagged);
        self.add_outcomes(outcomes);
    }

    pub fn add_outcomes(&mut self, outcomes: OutcomeCounts) {
        self.table.inserted += outcomes.inserted;
        self.table.updated += outcomes.updated;
        self.table.unchanged += outcomes.unchanged;
        self.table.deleted += outcomes.deleted;
        self.table.stale += outcomes.stale;
    }

    /// Reports how a replacement changed the rows, instead of what its runs did.
    pub fn set_effect(&mut self, Effect { inserted, updated, deleted, unchanged }: Effect) {
        let table = &mut self.table;
        table.inserted = inserted;
        table.updated = updated;
        table.deleted = deleted;
        table.stale = 0;
        table.unchanged = unchanged + self.plan.summary.unchanged;
        // Only a missed forecast makes a new table replace one.
        if table.is_new {
            table.stale = table.read.saturating_sub(inserted + table.rejected + self.unmapped);
        }
    }

    /// Adds the effect of withdrawing earlier records after the new ones were merged.
    pub fn add_withdrawal(&mut self, effect: Effect) {
        let table = &mut self.table;
        table.deleted += effect.deleted;
        if self.plan.to.replaced_file.is_some() {
            // A row falls back on another record, which may be a new one with a lower version.
            table.updated += effect.updated;
            table.stale = table.stale.saturating_sub(effect.updated);
        }
    }

    /// Like [`Self::set_effect`], but leaves out the rows of other slices.
    pub fn set_slice_effect(&mut self, effect: Effect, superseded: u64) {
        let other = self.plan.summary.read + self.table.rejected + self.unmapped + superseded;
        let rest = self.table.read.saturating_sub(other + effect.inserted + effect.updated);
        self.set_effect(Effect { unchanged: effect.unchanged.min(rest), ..effect });
        self.table.stale = superseded;
    }

    /// Returns the table's entity, if child tables have dead letters of their own.
    pub fn parent_entity(&self) -> Option<&'a str> {
        (!self.table.child_tables.is_empty()).then_some(self.plan.target.entity.name())
    }

    pub fn add_reason(&mut self, location: &str, detail: &str, key: &str, inputs: &[Input]) {
        if self.rejected_keys.len() < MAX_KEYS {
            self.rejected_keys.push(key.trim().to_owned());
        }
        if self.table.reasons.len() < REASONS {
            let location = locate(location, inputs).unwrap_or_else(|| with_paths(location, inputs));
            self.table.reasons.push(LoadRejection { location, detail: detail.to_owned() });
        }
    }

    /// Reports an alert of a run, as a warning if the table lacks rows for some of the data.
    pub fn alert(&mut self, kind: &str, message: impl Into<Message>, inputs: &[Input]) {
        let is_warning = [BAD_JSON, CONTENT_SKIPPED, LISTS_NESTED].contains(&kind);
        let text = with_paths(&self.client.text(message), inputs);
        self.notice(if is_warning { self.client.warning(text) } else { text });
    }

    pub fn notice(&mut self, message: impl Into<Message>) {
        let message = self.client.text(message);
        if !self.table.notices.contains(&message) {
            self.table.notices.push(message);
        }
    }

    /// Fails if a replacement has read fewer records than its files had when they were examined.
    pub fn require_all_records(&self) -> Result<(), Error> {
        let read = self.ingested;
        let total = self.plan.records;
        // A run skips the exports of a URL that are incomplete.
        let is_uploaded = self.plan.inputs.iter().all(|input| input.file.path.is_some());
        if !(self.plan.replaces || self.plan.slices.is_some() && is_uploaded) || read >= total {
            return Ok(());
        }
        let causes = self.table.notices[self.plan.summary.notices.len()..].join("; ");
        let why = format!("nothing was replaced, because only {read} of {total} records were read");
        Err(Error::new(ErrorCode::Unavailable, format!("{why}: {causes}")))
    }

    /// Returns the earlier records that a replacement keeps, so that no row is deleted because its
    /// new record was rejected. Marks the load as failed if they cannot be kept.
    pub async fn keep_rejected(&mut self, job: Job<'_>) -> Result<RecordSet, Error> {
        let to = &self.plan.to;
        let rejected = self.table.rejected;
        // The earlier row at the same position can be a different record.
        let is_keyed = self.plan.target.identity.is_keyed();
        let applies = self.plan.replaces && is_keyed && rejected > 0 && to.rows() > 0;
        if !applies || job.options.reject_invalid || self.is_failure() {
            return Ok(RecordSet::default());
        }
        let kept = self.records_to_keep(job).await?;
        Ok(kept.unwrap_or_else(|why| {
            let error = format!(
                "{} was not replaced, because it could lose the rows of {rejected} rejected \
                 records: {why}; correct them",
                to.name
            )
            .advise(", or pass {} to replace it without them", [Step::RejectInvalid]);
            self.table.error = self.client.text(error);
            RecordSet::default()
        }))
    }

    async fn records_to_keep(
        &mut self,
        job: Job<'_>,
    ) -> Result<Result<RecordSet, &'static str>, Error> {
        let to = &self.plan.to;
        let keys = &self.rejected_keys;
        let lake = job.lake;
        if keys.iter().any(String::is_empty) {
            return Ok(Err("some have no readable key"));
        }
        let old = to.stored.as_ref().filter(|old| old.key_columns() == self.table.key);
        let Some((old, table)) = old.zip(to.table.as_ref()) else {
            return Ok(Ok(RecordSet::default()));
        };
        if self.table.rejected > keys.len() as u64 {
            return Ok(Err("there are too many to look up"));
        }
        let live = self.live_keys(lake, keys).await?;
        if live.is_empty() {
            return Ok(Ok(RecordSet::default()));
        }
        let old = Arc::new(parse(&old.files)?);
        let new = Arc::new(parse(&self.plan.target.files)?);
        let kept = records_of_keys(&lake.services, table, [&old, &new], &live).await?;
        if kept.is_some() {
            let notice =
                format!("kept {} earlier rows whose new records were rejected", live.len());
            self.notice(notice.advise("; pass {} to delete them", [Step::RejectInvalid]));
        }
        Ok(kept.ok_or("their earlier records have expired or do not fit the new types"))
    }

    /// Returns the keys that have a row.
    async fn live_keys(&self, lake: &Lake, keys: &[String]) -> Result<HashSet<String>, Error> {
        let to = &self.plan.to;
        let mut live = HashSet::new();
        for keys in keys.chunks(QUERY_KEYS) {
            let listed: Vec<String> = keys.iter().map(|key| literal(key)).collect();
            let name = &to.name;
            let listed = listed.join(", ");
            let query = format!(
                "SELECT _source_key FROM silver.\"{name}\" WHERE _source_key IN ({listed})"
            );
            live.extend(lake.host.query_loading(name, &query).await?.concat());
        }
        Ok(live)
    }

    /// Returns whether the load must leave the rows as they were.
    pub fn is_failure(&self) -> bool {
        self.is_all_rejected() || !self.table.error.is_empty()
    }

    fn is_all_rejected(&self) -> bool {
        self.table.rejected > 0 && self.table.rejected + self.plan.summary.read >= self.table.read
    }

    /// Explains how to get back rows that the user may not have meant to replace.
    pub fn offer_undo(&mut self) {
        let Plan { to, target, replaces, .. } = self.plan;
        let name = &to.name;
        let replaced = self.table.updated + self.table.deleted;
        let is_guess = target.identity == Identity::Guessed && to.rule.is_none() && !replaces;
        let is_guess = is_guess && to.replaced_file.is_none();
        if is_guess && target.entity.version().is_none() && replaced > 0 {
            self.notice(format!("replaced {replaced} rows with the same guessed key").advise(
                "; to undo this load: {}; to restore every record: {}",
                [Step::Undo.on(name), Step::RemoveKey.on(name)],
            ));
        }
    }

    pub fn finish(mut self) -> LoadedTable {
        if self.unmapped > 0 {
            let notice = format!(
                "skipped {} of the records, which an erasure suppresses or the pack excludes",
                self.unmapped
            );
            self.notice(notice.advise("; see `{}`", [Step::ListErasures]));
        }
        if self.incomplete > 0 {
            let count = self.incomplete;
            let notice = format!("{count} lists have elements that their child tables rejected");
            let notice = notice.advise("; see `{}`", [Step::ListDeadLetters]);
            self.notice(self.client.warning(notice));
        }
        if self.is_failure() {
            self.set_effect(Effect::default());
        }
        if self.is_all_rejected() {
            self.table.error = format!(
                "all {} records for {} were rejected, so the table is unchanged",
                self.table.rejected, self.table.table
            );
        }
        self.table
    }
}
