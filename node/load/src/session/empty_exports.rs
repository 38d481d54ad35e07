//! Loads the exports that have no records. Each empties its slice in a transaction of its own.

use std::collections::HashSet;

use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::LoadedTable;
use lakewright_catalog::records::{Disposition, LoadedFile, OperationKind, Slice};
use lakewright_connector::delivery::exports::{Candidate, Door, Standing};
use lakewright_proto::Error;

use crate::commit::trial::count_rows;
use crate::decide::slices::{earlier_records, exports_of, path_of};
use crate::decide::{ledger, Job};
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::invalid;
use crate::options::Sliced;

impl Job<'_> {
    /// Applies the exports whose parts are all `empty`. Returns an outcome for each existing table.
    pub(super) async fn load_empty_exports(
        self,
        empty: &[(String, Input)],
        groups: &[Group],
    ) -> Result<Vec<LoadedTable>, Error> {
        let (options, mut outcomes) = (self.options, Vec::<LoadedTable>::new());
        // A replacement of the table removes their rows anyway.
        if empty.is_empty()
            || options.replace
            || !options.mode.is_empty()
            || options.slice == "table"
        {
            return Ok(outcomes);
        }
        let others = || groups.iter().flat_map(|group| &group.inputs);
        let with_records: HashSet<String> = others().map(path_of).collect();
        let mut seen = HashSet::new();
        for (likely, input) in empty {
            let is_listed = input.file.listed.is_some();
            // The first part of a report names the table for all of them.
            let only = groups.first().filter(|_| is_listed && groups.len() == 1);
            let name = only.map_or(likely, |group| &group.name);
            let to = Destination::find(self.lake, name, options.name == *name)?;
            let Some(table) = &to.table else { continue };
            let slice = match table.slice {
                _ if table.disposition == Some(Disposition::Replace) => continue,
                _ if is_listed => Slice::Manifest,
                Some(slice @ (Slice::File | Slice::Folder)) => slice,
                _ => continue,
            };
            let all = empty.iter().map(|(_, own)| own).chain(others());
            let mut exports = exports_of(&Sliced::By(slice), all).into_iter();
            let path = path_of(input);
            let own = exports.find(|own| own.parts.iter().any(|part| part.name == path));
            let is_empty =
                |own: &Candidate| own.parts.iter().all(|p| !with_records.contains(&p.name));
            let Some(own) = own.filter(|own| is_empty(own) && seen.insert(own.name.clone())) else {
                continue;
            };
            let deleted = Box::pin(self.load_empty_export(name, slice, &own, input)).await?;
            match outcomes.iter_mut().find(|outcome| outcome.table == *name) {
                Some(outcome) => outcome.deleted += deleted,
                None => outcomes.push(LoadedTable {
                    table: name.clone(),
                    deleted,
                    ..Default::default()
                }),
            }
        }
        for outcome in &outcomes {
            if outcome.deleted > 0 || groups.is_empty() {
                self.client.send(Event::Outcome(outcome.clone())).await;
            }
        }
        Ok(outcomes)
    }

    /// Returns the number of deleted rows.
    async fn load_empty_export(
        self,
        table: &str,
        slice: Slice,
        own: &Candidate,
        input: &Input,
    ) -> Result<u64, Error> {
        let (Self { lake, client, options, .. }, shown) = (self, input.shown());
        let transaction = match options.dry_run {
            true => None,
            false => {
                let begin = lake.begin(table, OperationKind::Load, shown.to_owned());
                Some(client.queued(&format!("table {table}"), begin).await?)
            }
        };
        let mut to = Destination::for_input(lake, table, options.name == table, Some(shown))?;
        ledger::read(lake, &mut to).await?;
        let inputs = [Input { export: Some(own.export.clone()), ..input.clone() }];
        let earlier = earlier_records(&to, &Sliced::By(slice), &inputs);
        let withdrawn = lake.services.catalog.view().withdrawn_from(&to.resolve_slice(lake)?.0)?;
        let in_effect = earlier.without(&withdrawn);
        let door = Door { is_load: true, repeats_before: 0 };
        let refusal = match own.standing(slice, &to.ledger, door) {
            _ if options.reload => None,
            Standing::Incomplete(why) => Some(why),
            Standing::Outdated => Some("the table has a later version".to_owned()),
            // Without a manifest, it may be a saved error message.
            _ if own.manifest.is_none() && !in_effect.is_empty() => {
                return Err(invalid(format!(
                    "nothing was loaded, because {shown} has no records; pass --reload to delete \
                     the rows of its earlier version"
                )));
            }
            _ => own.count_fault(0),
        };
        if let Some(why) = &refusal {
            client.notice(format!("warning: skipped the export of {shown}: {why}")).await;
        }
        let applies = refusal.is_none() && !in_effect.is_empty();
        match transaction {
            Some(transaction) if applies => {
                let export = Some(Box::new(own.export.clone()));
                let file = LoadedFile { name: shown.to_owned(), export, ..LoadedFile::default() };
                Ok(transaction.commit_empty_export(file, &earlier).await?.deleted)
            }
            Some(transaction) => transaction.finish().await.map(|()| 0),
            None if applies => count_rows(lake, &to, &in_effect).await,
            None => Ok(0),
        }
    }
}
