//! Records a table's mode or slice, and settles the deliveries that were held for lack of one.

use lakewright_actors::transaction::{Target, Undo};
use lakewright_catalog::command::{Command, OperationCommand, OperationStep};
use lakewright_catalog::records::{Disposition, OperationKind, Question, Slice, Table};
use lakewright_proto::{Error, Layer, RunId};

use crate::decide::Job;
use crate::destination::Destination;
use crate::find::{exports, LocalFile};
use crate::host::Lake;

impl Job<'_> {
    /// Lets manifests select the files, unless the options or the table say otherwise. Returns the
    /// warnings.
    pub(super) fn follow_manifests(self, files: &mut Vec<LocalFile>) -> Result<Vec<String>, Error> {
        let (view, options) = (self.lake.services.catalog.view(), self.options);
        let table = view.table_by_name(self.lake.tenant, Layer::Silver, &options.name)?;
        let replaces = |table: Table| match table.partial_slice() {
            Some(slice) => slice == Slice::Manifest,
            None => table.disposition.is_none_or(|mode| mode == Disposition::Replace),
        };
        let applies = match (options.mode.as_str(), options.slice.as_str()) {
            ("", "") => options.replace || !options.append && table.is_none_or(replaces),
            (mode, slice) => mode == "replace" || matches!(slice, "table" | "manifest"),
        };
        drop(view);
        Ok(if applies { exports::select(files) } else { Vec::new() })
    }

    /// Stores the load's mode or slice, once everything else has succeeded. Each replaces the other.
    pub(super) async fn record_mode(self, to: &Destination) -> Result<(), Error> {
        if self.options.dry_run || to.chosen.is_none() && to.slice.is_none() {
            return Ok(());
        }
        let (Lake { services, principal, tenant, .. }, mut steps) = (self.lake, Vec::new());
        let (table, slice) = to.resolve_slice(self.lake)?;
        let is_whole = self.options.slice == "table";
        let slice = slice.or(is_whole.then_some(Slice::Table));
        steps.extend((table.slice != slice).then_some(OperationStep::SetSlice(slice)));
        if to.chosen.is_some() || table.disposition.is_some() {
            steps.push(OperationStep::SetDisposition(to.chosen));
        }
        for step in steps {
            let (table, id) = (to.name.clone(), RunId::generate());
            let command = OperationCommand { tenant: *tenant, table, id, step };
            Box::pin(services.catalog.propose(principal, Command::Operation(command))).await?;
        }
        Ok(())
    }

    /// Replaces a table with the last of its held full exports, and skips the earlier ones.
    pub(super) async fn settle_held(self, to: &Destination) -> Result<(), Error> {
        let (table, _) = to.resolve_slice(self.lake)?;
        let mut held = self.lake.services.catalog.view().deliveries_to(&table)?;
        // Only a file that repeats an earlier one has these choices.
        let choices = [Disposition::Append, Disposition::Replace];
        held.retain(|of| of.question.as_ref().is_some_and(|asked| asked.choices == choices));
        for (at, of) in held.iter().enumerate() {
            let is_last = at + 1 == held.len();
            let answer = if is_last { Disposition::Replace.as_str() } else { Question::SKIP };
            let transaction = self.lake.begin(&to.name, OperationKind::Undo, String::new()).await?;
            Undo::resolve(transaction, &Target::Id(of.id()), answer).await?.apply().await?;
        }
        Ok(())
    }
}
