//! Reports how a load affects the rows that the table already has.

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::pipeline::arrival::database_of;
use lakewright_proto::{Advise as _, Error, Message, Step};
use lakewright_storage::table::KeyKind;

use super::Plan;
use crate::host::Lake;
use crate::invalid;

/// Returns the notices. Fails if a record could not be matched with its row.
pub(super) fn notices(lake: &Lake, plan: &Plan) -> Result<Vec<Message>, Error> {
    let Plan { to, target, stream, .. } = plan;
    let Some(stored) = to.stored.as_ref().filter(|_| to.rows() > 0) else { return Ok(Vec::new()) };
    let connector = to.any_connector(lake);
    let view = lake.services.catalog.view();
    let scope = view.load_scope(&connector, stream)?;
    let feeds = view.feeds(lake.tenant, stream)?;
    let is_shared = feeds.iter().any(|of| !of.is_loaded() && of.scope() == scope);
    // Unlike a folder's next export, a database sends only the rows that change.
    if plan.replaces && is_shared && database_of(&feeds).count() > 0 {
        let why =
            format!("cannot replace {}, because its rows are replicated from a database", to.name);
        return Err(invalid(why).advise(
            "; omit --replace to update rows by key, or take back an earlier load with `{}`",
            [Step::Undo.on(&to.name)],
        ));
    }
    // A database supplies its keys as text, which for other types is not their canonical form.
    let is_plain =
        |kind: KeyKind| matches!(kind, KeyKind::Int | KeyKind::Decimal(0) | KeyKind::Date);
    let unmatched = target.entity.key_types().iter().find(|of| !is_plain(of.kind));
    let has_source_keys =
        is_shared && !target.entity.is_rekeyed() && database_of(&feeds).count() > 0;
    if let Some(part) = unmatched.filter(|_| has_source_keys) {
        return Err(invalid(format!(
            "the files cannot be matched with the replicated rows of {}, because the key {} is not \
             text, an integer or a date; change the rows in the database instead",
            to.name, part.path
        )));
    }
    let merged = target.entity.key_repair().and_then(|repair| repair.scopes.get(&scope));
    let mut notices: Vec<Message> = Vec::new();
    let is_keyed = target.identity != Identity::Position && !target.entity.is_per_record();
    for of in feeds.iter().filter(|of| !of.is_loaded() && of.shard.next_offset > 0) {
        let name = &of.connector.name;
        if of.scope() != *merged.unwrap_or(&scope) {
            notices.extend((is_keyed || plan.replaces).then(|| {
                format!("the rows of connector {name} have another key scope and do not change")
                    .into()
            }));
        } else if plan.replaces {
            let notice = format!("this also replaces the rows of connector {name}");
            notices.push(notice.advise("; `{}` restores them", [Step::Undo.on(&to.name)]));
        }
    }
    let cleared = cleared_columns(plan, stored).filter(|_| is_keyed && !plan.replaces);
    notices.sort_by(|a, b| a.text.cmp(&b.text));
    notices.dedup();
    notices.extend(cleared.map(Message::from));
    Ok(notices)
}

/// Warns about the first JSON file that lacks stored columns.
fn cleared_columns(plan: &Plan, stored: &Stored) -> Option<String> {
    plan.inputs.iter().filter(|input| input.is_json).find_map(|input| {
        let mut lacking = plan.target.lacking(&input.columns);
        lacking.retain(|name| stored.entity.fields().iter().any(|def| def.name == *name));
        (!lacking.is_empty()).then(|| {
            format!(
                "records of {} lack {}; a JSON record is a whole row, so the rows that they update \
                 become null there; to keep the values, load the change as CSV or Parquet instead",
                input.shown(),
                lacking.join(", ")
            )
        })
    })
}
