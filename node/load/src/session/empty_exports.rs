//! Loads the exports that have no records. Each empties its slice in a transaction of its own.

use std::collections::BTreeMap;

use lakewright_api::admin::LoadedTable;
use lakewright_api::admin::load_files_response::Event;
use lakewright_catalog::records::{LoadedFile, OperationKind, Rule, Slice};
use lakewright_connector::delivery::{Decided, Delivered, Incoming, Outcome, Policy, decide};
use lakewright_proto::Error;

use crate::decide::Job;
use crate::decide::counts::count_rows;
use crate::decide::deliveries::incoming;
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::invalid;

/// The files of a table, of which the first are empty.
struct Parts<'a> {
    table: &'a str,
    slice: Slice,
    empty: Vec<&'a Input>,
    files: Vec<Incoming>,
}

impl Parts<'_> {
    /// Returns the exports that have only empty files.
    fn decide(&self, to: &Destination, is_forced: bool) -> Vec<Decided> {
        let rule = Rule::Replace(self.slice);
        let policy = Policy { rule, is_confirmed: true, is_forced, ..Policy::default() };
        let mut all = decide(&policy, &to.ledger, &self.files, &|_: &Delivered| false).deliveries;
        all.retain(|of| of.export.is_some() && of.files.iter().all(|at| *at < self.empty.len()));
        all
    }
}

impl Job<'_> {
    /// Applies the exports whose parts are all `empty`. Returns an outcome for each existing table.
    pub(super) async fn load_empty_exports(
        self,
        empty: &[(String, Input)],
        groups: &[Group],
    ) -> Result<Vec<LoadedTable>, Error> {
        let options = self.options;
        let mut outcomes = Vec::new();
        // A replacement of the table removes their rows anyway.
        if options.append || options.replace || !options.mode.is_empty() || options.slice == "table"
        {
            return Ok(outcomes);
        }
        let mut by_table = BTreeMap::<&String, Vec<&Input>>::new();
        for (likely, input) in empty {
            // The first part of a report names the table for all of them.
            let only = groups.first().filter(|_| groups.len() == 1);
            by_table.entry(only.map_or(likely, |group| &group.name)).or_default().push(input);
        }
        for (table, empty) in by_table {
            let mut to = Destination::find(self.lake, table, options.name == *table)?;
            let slice = match to.table.as_ref().map(|table| table.rule()) {
                None | Some(Some(Rule::Replace(Slice::Table))) => continue,
                _ if empty.iter().any(|input| input.file.listed.is_some()) => Slice::Manifest,
                Some(Some(Rule::Replace(slice @ (Slice::File | Slice::Folder)))) => slice,
                _ => continue,
            };
            let all = empty.iter().copied().chain(groups.iter().flat_map(|group| &group.inputs));
            let files = all.map(|input| incoming(input, slice == Slice::Manifest)).collect();
            let parts = Parts { table, slice, empty, files };
            to.read_history(self.lake).await?;
            let mut outcome = LoadedTable { table: table.clone(), ..LoadedTable::default() };
            for export in parts.decide(&to, options.reload) {
                outcome.deleted +=
                    Box::pin(self.load_empty_export(&parts, export.files[0])).await?;
            }
            if outcome.deleted > 0 || groups.is_empty() {
                self.client.send(Event::Outcome(outcome.clone())).await;
            }
            outcomes.push(outcome);
        }
        Ok(outcomes)
    }

    /// Applies the export that starts with the file at `first`. Returns the number of deleted rows.
    async fn load_empty_export(self, parts: &Parts<'_>, first: usize) -> Result<u64, Error> {
        let Self { lake, client, options, .. } = self;
        let table = parts.table;
        let shown = parts.empty[first].shown();
        let transaction = match options.dry_run {
            true => None,
            false => {
                let begin = lake.begin(table, OperationKind::Load, shown.to_owned());
                Some(client.queued(&format!("table {table}"), begin).await?)
            }
        };
        // Another load may have come first.
        let mut to = Destination::for_input(lake, table, options.name == table, Some(shown))?;
        to.read_history(lake).await?;
        let decided = parts.decide(&to, options.reload).into_iter().find(|of| of.files[0] == first);
        let manifest = parts.files[first].manifest.as_ref();
        let fault = manifest.and_then(|of| of.count_fault(0)).filter(|_| !options.reload);
        let mut replaced = None;
        let refusal = match decided.map(|of| (of.outcome, of.export)) {
            Some((Outcome::Incomplete(why), _)) => Some(why),
            Some((Outcome::Outdated(_), _)) => Some("the table has a later version".to_owned()),
            Some((Outcome::Replace(earlier), export)) if fault.is_none() => {
                replaced = Some((earlier, export));
                None
            }
            _ => fault,
        };
        if let Some(why) = refusal {
            client.notice(client.warning(format!("skipped the export of {shown}: {why}"))).await;
        }
        let (earlier, export) = replaced.unwrap_or_default();
        let withdrawn = lake.services.catalog.view().withdrawn_from(&to.resolve_rule(lake)?.0)?;
        let in_effect = earlier.without(&withdrawn);
        // Without a manifest, it may be a saved error message.
        if !in_effect.is_empty() && manifest.is_none() && !options.reload {
            let error = invalid(format!("nothing was loaded, because {shown} has no records"));
            let reload = [lakewright_proto::Step::Reload];
            return Err(error.advise("; pass {} to delete the rows of its earlier version", reload));
        }
        match transaction {
            Some(transaction) if in_effect.is_empty() => transaction.finish().await.map(|()| 0),
            Some(transaction) => {
                let export = export.map(Box::new);
                let file = LoadedFile { name: shown.to_owned(), export, ..LoadedFile::default() };
                Ok(transaction.commit_empty_export(file, &earlier).await?.deleted)
            }
            None => count_rows(lake, &to, &in_effect).await,
        }
    }
}
