//! Explains that a table lacks the records of held files, and how to decide about them.

use lakewright_actors::transaction::files::held_records;
use lakewright_catalog::View;
use lakewright_catalog::records::{Delivery, Run};
use lakewright_proto::{Error, Step};

use crate::base::Base;
use crate::data::rule_question::rule_question;

/// Returns the table that lacks held records of a run, and their number.
pub(super) fn records(view: &View<'_>, run: &Run) -> Result<Option<(String, u64)>, Error> {
    match held_records(view, run)? {
        0 => Ok(None),
        count => {
            Ok(view.sliced_table(run.tenant_id, &run.entity)?.map(|table| (table.name, count)))
        }
    }
}

/// Describes the first table of a run's stream that has a held delivery which `counts`.
pub(super) async fn describe(
    base: &Base,
    run: &Run,
    counts: impl Fn(&Delivery) -> bool,
) -> Result<Option<String>, Error> {
    let catalog = &base.services().catalog;
    let mut tables = catalog.view().tables(run.tenant_id)?;
    tables.retain(|table| table.buckets > 0 && table.parent.is_none());
    for table in tables.iter().filter(|table| table.streams.contains(&run.entity)) {
        let deliveries = catalog.view().deliveries_to(table)?;
        let open_question =
            deliveries.into_iter().filter(|of| counts(of)).find_map(|of| of.question);
        let Some(open_question) = open_question else { continue };
        let name = &table.name;
        let why = match Box::pin(rule_question(base.services(), table)).await? {
            Some(question) => question.text,
            None => {
                let command = Step::Resolve.on(name).command();
                format!("{}: {}; see `{command}`", open_question.file, open_question.reason)
            }
        };
        return Ok(Some(format!("table {name} has held files: {why}")));
    }
    Ok(None)
}
