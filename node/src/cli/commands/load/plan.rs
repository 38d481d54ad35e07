//! Reads a group's files in full and plans its table, before anything is changed.

use std::collections::BTreeSet;
use std::io::IsTerminal as _;

use lakewright_actors::packs::infer::keys::{Choice, Evidence, FirstRows, Identity, Load};
use lakewright_actors::packs::infer::stored::{extend_pack, new_pack, Stored};
use lakewright_actors::packs::infer::Table;
use lakewright_proto::Error;
use lakewright_storage::pack::KeyScope;

use super::examine::{scan, Scan};
use super::groups::Group;
use super::packs::other_pack;
use super::upload::Sent;
use super::{invalid, overwrite, preview, progress, Hints, LoadArgs};
use crate::cli::output::{Format, Output};
use crate::cli::Context;

/// The result of reading a group's files.
pub(super) struct Examined {
    pub table: Table,
    pub identity: Identity,
    pub evidence: Evidence,
    /// The beginning of the first file.
    pub first_rows: FirstRows,
    /// The number of records in the files, including malformed ones.
    pub records: u64,
    pub notices: Vec<String>,
}

/// Everything that is needed to load a group.
pub(super) struct Plan {
    pub group: Group,
    pub found: Examined,
    /// The table as it will be after the load.
    pub target: Stored,
    /// Whether the table does not exist yet.
    pub is_new: bool,
    /// Whether the target's pack has to be pinned.
    pub is_pack_changed: bool,
    /// The group's only file, if it was uploaded during planning.
    pub sent: Option<Sent>,
}

/// Infers a group's table and verifies its key over every record. `ctx` allows prompts.
pub(super) async fn examine(
    ctx: Option<&Context>,
    out: Output,
    group: &Group,
    hints: &Hints,
    load: Load<'_>,
) -> Result<Examined, Error> {
    let mut answers = hints.answers();
    let bar = progress::examining(out, &group.name);
    let Scan { inference, key, mut evidence, beginnings } =
        scan(group, answers, load, &bar).await?;
    let records = bar.position();
    bar.finish_and_clear();
    let mut table = inference.finish(&group.name, answers);
    while let Some((ctx, ambiguity)) = ctx.zip(table.ambiguities.first()) {
        preview::ask(ctx, ambiguity, &mut answers)?;
        table = inference.finish(&group.name, answers);
    }
    let [first_rows, second_rows] = beginnings;
    evidence.are_unrelated =
        evidence.is_row_number && first_rows.is_unrelated(&second_rows, &table.fields, &key);
    let (identity, notice) = load.decide(&mut table, key, evidence)?;
    // A remark explains the inferred type, which an existing column need not have.
    let added = load.stored.map(|stored| table.new_fields(&stored.entity));
    let remarks = added.as_ref().unwrap_or(&table.fields).iter().filter_map(|f| f.remark.clone());
    let notices = remarks.chain(notice).collect();
    Ok(Examined { table, identity, evidence, first_rows, records, notices })
}

/// Makes a table read the column spellings of all files.
fn respell(table: &mut Stored, group: &Group) -> Result<Vec<String>, Error> {
    let mut notices = Vec::new();
    for names in group.inputs.iter().map(|input| &input.columns).collect::<BTreeSet<_>>() {
        notices.extend(table.respell(names)?);
    }
    Ok(notices)
}

/// Prevents a load from bypassing the key of another pack's table, on which its marts depend.
fn enforce_key(stored: &mut Stored, appends: bool) -> Result<(), Error> {
    let table = stored.entity.table();
    let pack = other_pack(&stored.files, table).filter(|_| stored.identity.is_keyed());
    let Some(pack) = pack else { return Ok(()) };
    if appends {
        return Err(invalid(format!(
            "cannot append to {table} because pack {} defines its key; omit --append",
            pack.name()
        )));
    }
    stored.identity = Identity::Declared;
    Ok(())
}

/// Plans the load of a group into a new or `stored` table.
pub(super) async fn plan(
    ctx: &Context,
    tenant: &str,
    args: &LoadArgs,
    mut group: Group,
    mut stored: Option<Stored>,
) -> Result<Plan, Error> {
    if let Some(stored) = stored.as_ref().filter(|_| args.hints.header.is_none()) {
        group.match_header(stored).await;
    }
    if let Some(stored) = &mut stored {
        enforce_key(stored, args.append)?;
    }
    let before = stored.as_ref().map(|stored| stored.files.clone());
    let respelled = stored.as_mut().map(|stored| respell(stored, &group)).transpose()?;
    let choice = if args.append { Choice::Append } else { args.hints.choice() };
    let load = Load { choice: &choice, stored: stored.as_ref(), replaces: args.replace };
    let can_ask = std::io::stdin().is_terminal() && ctx.out.format() == Format::Table;
    let mut found = examine(can_ask.then_some(ctx), ctx.out, &group, &args.hints, load).await?;
    if !found.table.ambiguities.is_empty() {
        return Err(invalid(preview::ambiguity_messages(&found.table).join("; ")));
    }
    if found.identity == Identity::Appended && group.inputs[0].path.is_none() && !args.replace {
        return Err(invalid(format!(
            "cannot append from a URL to {0}; first run `lakewright load --name {0} --key none`",
            group.name
        )));
    }
    found.notices.extend(respelled.into_iter().flatten());
    let mut target = match stored {
        None => Stored::new(new_pack(&found.table, found.identity), &group.name, None)?,
        Some(mut stored) => {
            let is_explicit = args.hints.name.is_some() || args.replace;
            let merged = extend_pack(&found.table, stored.files.clone(), is_explicit)?;
            if !args.replace {
                let notice =
                    Box::pin(overwrite::check(ctx, tenant, &group, &found, &stored)).await?;
                found.notices.extend(notice);
            }
            found.notices.extend(merged.remarks);
            if let Some(files) = merged.files {
                stored.update(files)?;
            }
            stored
        }
    };
    found.notices.extend(respell(&mut target, &group)?);
    if let Choice::Key(columns) = &choice {
        if target.declare_key(columns)? {
            let notice = "the key changed, so the table is rebuilt from every record loaded so far";
            found.notices.push(notice.to_owned());
        }
    }
    // Absent rows are looked up only in the connector's own scope.
    if args.replace && matches!(target.entity.scope(), KeyScope::Path(_)) {
        return Err(invalid(format!(
            "--replace cannot remove rows from {}, because its key has a `scope`",
            group.name
        )));
    }
    target.identity = found.identity;
    let is_pack_changed = before.as_ref() != Some(&target.files);
    if let Some(pack) = other_pack(&target.files, &group.name).filter(|_| is_pack_changed) {
        return Err(invalid(format!(
            "the files do not fit table {}, and `load` cannot change pack {}; they would need: {}",
            group.name,
            pack.name(),
            found.notices.join("; ")
        )));
    }
    Ok(Plan { group, found, target, is_new: before.is_none(), is_pack_changed, sent: None })
}
