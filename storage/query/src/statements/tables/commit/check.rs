//! Checks a transaction that changes definitions against the committed views.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, ErrorCode, boxed, quote};

use super::new_revision;
use crate::planning::planner::Planner;
use crate::relations::views::{SavedRelation, Views};
use crate::statements::tables::store::StoredTable;
use crate::statements::tables::{Draft, grants};
use crate::statements::views::check::{self, ViewChange};

impl Draft {
    /// Drops dbt's backups of the models that were replaced.
    pub(super) fn drop_backups(&mut self, committed: &Views) -> Result<(), Error> {
        let before = self.apply(committed)?;
        let mut after = before.clone();
        self.backups.retain(|key, _| before.all.contains_key(key));
        for backup in self.backups.values() {
            after.all.remove(backup);
        }
        self.record(&before, &after);
        Ok(())
    }
}

/// Runs the draft's materialized views that read a changed table, because they are built only
/// after the commit.
#[boxed]
pub(super) async fn try_waiting_views(planner: &Planner) -> Result<(), Error> {
    let views = planner.scope.saved_views()?;
    let written = views.written(true).into_iter().chain(views.written(false)).collect();
    for key in views.readers_of(&written) {
        if views.view(&key).is_some_and(|view| view.is_pending) {
            let name = quote::identifier(&key);
            let planned = planner.plan(&format!("SELECT * FROM gold.{name}")).await?;
            let mut rows = planner.run(planned).await?;
            while rows.try_next().await?.is_some() {}
        }
    }
    Ok(())
}

/// Checks a draft against the committed views, and returns its text for the audit log.
pub(super) fn check_draft<'a>(
    planner: &'a Planner,
    old: &'a Views,
    draft: &'a Draft,
    tables: &'a [StoredTable],
) -> BoxFuture<'a, Result<(ViewChange, String), Error>> {
    Box::pin(async move {
        let mut views = draft.apply(old)?;
        let mut refreshed = BTreeSet::new();
        for (key, view) in views.all.iter_mut().filter(|(_, view)| view.is_pending()) {
            match Arc::make_mut(view) {
                SavedRelation::Table(table) => new_revision(table),
                SavedRelation::View(view) => {
                    view.is_pending = false;
                    refreshed.insert(key.clone());
                }
            }
        }
        // PostgreSQL drops the readers of a model with its backup, and dbt relies on their names
        // being free. Those that still work stay until they are created again.
        let replaced: BTreeSet<String> =
            draft.backups.keys().chain(&draft.reshaped).cloned().collect();
        let mut readers = views.readers_of(&replaced);
        readers.retain(|key| !draft.edits.contains_key(key));
        let dropped = &(&draft.cascaded | &draft.dropped) | &readers;
        if replaced.iter().any(|key| !old.defines_alike(&views, key)) {
            let mut broken = BTreeSet::new();
            for (key, e) in check::recheck_views(planner, &mut views, readers.clone()).boxed().await
            {
                if e.code != ErrorCode::InvalidArgument {
                    return Err(e);
                }
                broken.insert(key);
            }
            let broken = &(&broken | &views.readers_of(&broken)) & &readers;
            views.all.retain(|key, _| !broken.contains(key));
            readers = &readers - &broken;
        }
        // A full refresh drops a model with its readers and creates it again. Metrics need theirs.
        for (_, key) in check::metric_inputs(&planner.scope)? {
            let sources = old.sources(&key);
            let mut lost: Vec<&str> =
                sources.iter().filter_map(|read| read.strip_prefix("gold.")).collect();
            lost.push(&key);
            lost.retain(|key| old.all.contains_key(*key) && !views.all.contains_key(*key));
            if lost.iter().all(|key| draft.cascaded.contains(*key)) {
                for key in lost {
                    views.all.insert(key.to_owned(), Arc::clone(&old.all[key]));
                    readers.insert(key.to_owned());
                }
            }
        }
        if let Some(project) = &mut views.project {
            project.replaceable.extend(readers.iter().cloned());
        }
        let mut change = check::check_views(planner, old, views).boxed().await?;
        let mut checker = planner.clone();
        if !draft.access.is_empty() {
            let after = planner.with_draft(draft.apply(old)?)?;
            let rules = grants::try_rules(&after, draft).await?.rules;
            checker.scope.access.unsaved = Some(Arc::new(rules));
        }
        check::check_policies(&checker, &change.views, &dropped).await?;
        change.footprint = draft.footprint(&planner.scope, old, &change.views)?;
        for table in tables.iter().filter(|table| table.rows.commit.build.is_incremental()) {
            change.drops.retain(|key| key != table.key());
        }
        change.renamed.clone_from(&draft.renamed);
        let is_gone =
            |key: &String| old.all.contains_key(key) && !change.views.all.contains_key(key);
        change.only_replaces = !draft.dropped.iter().any(is_gone);
        change.discarded = dropped.iter().chain(draft.backups.keys()).cloned().collect();
        let drops: BTreeSet<String> = change.drops.iter().cloned().collect();
        let outdated = &drops | &change.views.readers_of(&drops);
        change.builds.retain(|key| !readers.contains(key) || outdated.contains(key));
        refreshed.extend(change.builds.drain(..));
        change.builds = change.views.in_order(refreshed);
        let action = describe(old, &change.views, draft);
        Ok((change, action))
    })
}

fn describe(old: &Views, new: &Views, draft: &Draft) -> String {
    let written = draft.edits.keys().filter(|key| new.all.contains_key(*key)).cloned();
    let keeps_rows = |key: &String| {
        draft.edits[key]
            .1
            .as_ref()
            .and_then(|view| view.rows())
            .is_some_and(|rows| rows.continues(key))
    };
    let (changed, written): (BTreeSet<String>, BTreeSet<String>) = written.partition(keeps_rows);
    let (replaced, created) = written.into_iter().partition(|key| old.all.contains_key(key));
    let dropped = old.all.keys().filter(|key| !new.all.contains_key(*key)).cloned().collect();
    let (added, removed) = draft.schemas.keys().cloned().partition(|name| draft.schemas[name]);
    let parts: [(&str, BTreeSet<String>); 7] = [
        ("create schema", added),
        ("create", created),
        ("replace", replaced),
        ("change", changed),
        ("change sequence", draft.sequences.names()),
        ("drop", dropped),
        ("drop schema", removed),
    ];
    let parts = parts.iter().filter(|(_, names)| !names.is_empty());
    let kind = if draft.has_only_plain_views { " view" } else { "" };
    parts
        .map(|(verb, names)| format!("{verb}{kind} {}", Views::list(names)))
        .collect::<Vec<_>>()
        .join("; ")
}
