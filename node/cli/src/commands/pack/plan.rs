//! Prints what pinning a pack version does to tables and other definitions.

use lakewright_api::admin::{DefinitionChange, PackPlanEntry, PlanPackResponse};
use lakewright_proto::Error;
use serde_json::{Value, json};

use crate::Context;
use crate::output::derived;

/// Describes a change in one line.
pub(crate) fn describe(change: &DefinitionChange) -> String {
    let DefinitionChange { kind, name, action, reason, .. } = change;
    let why = if reason.is_empty() { String::new() } else { format!(" ({reason})") };
    format!("{action} {kind} {name}{why}")
}

/// Prints a plan, with a row for each definition that differs from that of the pinned version.
pub(super) fn show_planned(ctx: &Context, planned: &PlanPackResponse) -> Result<(), Error> {
    let mut rows = Vec::new();
    let mut notices = planned.notices.clone();
    // The entities of a first version show that everything is new.
    let is_first = planned.pinned.is_empty() && !planned.plan.is_empty();
    for change in &planned.definitions {
        let entity = format!("{} {}", change.kind, change.name);
        if change.indirect {
            notices.push(format!("pinning will {}", describe(change)));
        } else if !is_first && planned.plan.iter().all(|refused| refused.entity != entity) {
            let reason = change.reason.clone();
            let mut row = derived::json(&PackPlanEntry { entity, reason, ..Default::default() });
            row["action"] = json!(change.action);
            rows.push(row);
        }
    }
    show(ctx, &planned.plan, rows, &notices)
}

/// Prints the entities of a plan, followed by `more` rows.
pub(super) fn show(
    ctx: &Context,
    plan: &[PackPlanEntry],
    more: Vec<Value>,
    notices: &[String],
) -> Result<(), Error> {
    notices.iter().for_each(|notice| ctx.out.remark(notice));
    let rows: Vec<_> = plan.iter().map(derived::json).chain(more).collect();
    ctx.out.list(
        &rows,
        &[
            ("ENTITY", "entity"),
            ("ACTION", "action"),
            ("COLUMNS", "columns"),
            ("RULES", "rules"),
            ("REASON", "reason"),
            ("ROWS", "rows"),
            ("RECORDS READ", "records"),
            ("BYTES READ", "size"),
        ],
        "no changes",
    )?;
    if plan.iter().any(|p| p.records > 0) {
        ctx.out.remark(
            "Tables are rebuilt from Bronze and remain queryable during the rebuild. No source is \
             contacted.",
        );
    }
    Ok(())
}
