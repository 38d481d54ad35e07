//! Checks a pack's marts and metrics against a tenant's tables before the pack is pinned.

use std::sync::Arc;

use lakewright_catalog::reads::lake::renamed::Renamed;
use lakewright_metrics::report;
use lakewright_proto::{Advise as _, Error, Layer, Step, boxed, invalid, quote};
use lakewright_query::marts::VIEWS;
use lakewright_query::{LoadedPack, QueryEngine, QuerySession};
use lakewright_storage::pack::Mart;

use crate::{Proposal, refresh, retyped};

/// The result of a check.
#[derive(Debug, Default)]
pub struct Checked {
    /// What prevents pinning, such as `mart totals`, with the cause.
    pub refused: Vec<(String, Error)>,
    /// Warnings.
    pub notices: Vec<String>,
}

/// Checks that one pack of a proposal works, and that the marts of other packs keep working.
#[boxed]
pub async fn check(
    engine: &QueryEngine,
    proposal: &Proposal,
    pack: &Arc<LoadedPack>,
) -> Result<Checked, Error> {
    let tenant = proposal.tenant;
    let rest = proposal.without(pack);
    let builtin = engine.options().builtin;
    let pinned = engine.session(tenant, None)?;
    let mut checked = Checked::default();
    let beside = rest.pinned_in(engine, engine.session(tenant, None)?)?;
    let pinned_name = proposal.pinned_name(pack.pack.name());
    check_names(engine, &beside, (pack, pinned_name), &mut checked)?;
    // Tests prove the built-in packs, which saves planning them for each tenant.
    // That does not hold beside another version of a pack that they read.
    let is_foreign_to = |reader: &LoadedPack, lender: &LoadedPack| {
        reads(reader, lender) && !lender.is_builtin(builtin)
    };
    let mut others = beside.packs()?.to_vec();
    others.retain(|other| {
        other.pack.name() != pack.pack.name()
            && (!other.is_builtin(builtin) || is_foreign_to(other, pack))
    });
    let lenders = others.iter().filter(|other| is_foreign_to(pack, other));
    let lenders: Vec<&str> = lenders.map(|lender| lender.pack.name()).collect();
    let is_builtin = pack.is_builtin(builtin) && lenders.is_empty();
    let supplemented = newly_supplemented(&pinned, pack)?;
    if is_builtin && others.is_empty() && supplemented.is_empty() {
        return Ok(checked);
    }
    let trial = proposal.session(engine)?;
    let unproven = match is_builtin {
        true => supplemented,
        false => pack.pack.marts().iter().collect(),
    };
    for mart in unproven {
        let subject = format!("mart {}", mart.name);
        match check_mart(&trial, pack, mart).await {
            Ok(()) => {}
            Err(e) if pack.is_builtin(builtin) && !lenders.is_empty() => {
                let hint =
                    format!("load this release's version of {} first", lenders.join(" and "));
                checked.refused.push((subject, invalid(format!("{}; {hint}", e.message))));
            }
            Err(e) => checked.refused.push((subject, e)),
        }
    }
    // The other proposed versions have their own checks.
    for other in others.iter().filter(|pinned| rest.versions().all(|new| !Arc::ptr_eq(pinned, new)))
    {
        for mart in other.pack.marts() {
            if other.pack.name() != VIEWS
                && may_break(&pinned, other, mart, pack).await
                && let Err(e) = check_mart(&trial, other, mart).await
            {
                checked
                    .refused
                    .push((format!("mart {} of pack {}", mart.name, other.pack.name()), e));
            }
        }
    }
    if checked.refused.is_empty() {
        let mut faults = lakewright_metrics::check(
            &engine.catalog().view(),
            tenant,
            &pack.files,
            &rest.files(),
        )?;
        if faults.is_empty() {
            let view = engine.catalog().view();
            let beside = rest.files();
            faults = report::check(&view, tenant, &pack.pack, &pack.files, &beside, builtin)?;
        }
        if faults.is_empty() && !is_builtin {
            faults = trial.check_metrics(pack).await?;
            checked.notices.extend(metric_notices(&trial, pack)?);
        }
        checked.refused.extend(
            faults.into_iter().map(|f| (format!("{}:{}", f.file, f.line), invalid(f.message))),
        );
    }
    if checked.refused.is_empty() {
        checked.refused = Box::pin(retyped::conflicts(&pinned, &pack.pack, builtin)).await?;
    }
    Ok(checked)
}

/// Returns the marts whose tables could not take the column types that a proposal gives them. Each
/// error names its mart.
#[boxed]
pub async fn unstorable_marts(
    engine: &QueryEngine,
    proposal: &Proposal,
) -> Result<Vec<(String, Error)>, Error> {
    let pinned = engine.session(proposal.tenant, None)?;
    let trial = proposal.session(engine)?;
    let mut refused = Vec::new();
    for (pack, mart) in trial.marts()? {
        // Tests prove the built-in packs, and materialized views have their own checks.
        if pack.is_builtin(engine.options().builtin) || pack.pack.name() == VIEWS {
            continue;
        }
        let table =
            engine.catalog().view().table_by_name(proposal.tenant, mart.layer, &mart.name)?;
        let Some(table) = table else { continue };
        // A mart that cannot be planned is reported by `check`.
        let Ok(shape) = trial.mart_shape(&pack, &mart).await else { continue };
        let Err(e) = refresh::schema::require_storable(&table, &mart, &shape.schema) else {
            continue;
        };
        // A mart that fails already must not block every change.
        let was_failing = match pinned.mart(mart.layer, &mart.name)? {
            Some((pack, old)) => {
                pinned.mart_shape(&pack, &old).await.is_ok_and(|old| old.schema == shape.schema)
            }
            None => false,
        };
        if !was_failing && pinned.superseded_table(&pack, &mart)?.is_none() {
            let discard = Step::DeleteTable.on(format_args!("{}.{}", mart.layer, mart.name));
            let e = e.within(|text| format!("{text}, or discard its stored days"));
            refused.push((mart.name, e.advise(" with `{}`", [discard])));
        }
    }
    Ok(refused)
}

/// Returns the warnings about a pack's metrics whose failure depends on the rows.
fn metric_notices(trial: &QuerySession, pack: &LoadedPack) -> Result<Vec<String>, Error> {
    let definitions = trial.definitions()?;
    let mut joined = definitions.aggregates_of_joined_rows();
    joined.retain(|(metric, _)| metric.origin.pack == pack.pack.name());
    Ok(joined.into_iter().map(|(_, notice)| notice).collect())
}

/// Returns the marts that name a supplement which is not pinned yet. One that has since been
/// dropped must not block an upgrade.
fn newly_supplemented<'a>(
    pinned: &QuerySession,
    pack: &'a LoadedPack,
) -> Result<Vec<&'a Mart>, Error> {
    let packs = pinned.packs()?;
    let existing_supplements: Vec<_> =
        packs.iter().flat_map(|pinned| pinned.pack.supplements()).collect();
    let added =
        pack.pack.supplements().filter(|supplement| !existing_supplements.contains(supplement));
    let names: Vec<String> = added.map(|(_, name)| quote::literal(name)).collect();
    let names_one = |mart: &Mart| names.iter().any(|name| mart.sql.contains(name.as_str()));
    Ok(pack.pack.marts().iter().filter(|mart| names_one(mart)).collect())
}

fn reads(reader: &LoadedPack, lender: &LoadedPack) -> bool {
    reader.pack.reads().iter().any(|name| name == lender.pack.name())
}

/// Returns whether a mart is valid and can read a mart, a metric or the tables that `changed` lends.
async fn may_break(
    session: &QuerySession,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    changed: &LoadedPack,
) -> bool {
    session
        .mart_shape(pack, mart)
        .await
        .is_ok_and(|shape| shape.depth > 1 || shape.uses_definitions || reads(pack, changed))
}

/// Checks the names in `reads`, and that no mart takes over the table of another pack's mart.
fn check_names(
    engine: &QueryEngine,
    pinned: &QuerySession,
    (pack, pinned_name): (&LoadedPack, &str),
    checked: &mut Checked,
) -> Result<(), Error> {
    let builtin = engine.options().builtin;
    let builtin_names: Vec<&str> = builtin.iter().map(|(name, _)| *name).collect();
    for name in pack.pack.reads().iter().filter(|name| !builtin_names.contains(&name.as_str())) {
        let message = format!(
            "{name:?} is not a built-in pack; the built-in packs are {}",
            builtin_names.join(", ")
        );
        checked.refused.push(("reads".to_owned(), invalid(message)));
    }
    for entity in pack.pack.omitted() {
        checked.notices.push(format!(
            "entity {}: it is left out, because silver.{} is another table; to get it, rename that \
             table and load the pack again",
            entity.name(),
            entity.table()
        ));
    }
    for mart in pack.pack.marts() {
        let subject = format!("mart {}", mart.name);
        let name = format!("{}.{}", mart.layer, mart.name);
        let table =
            engine.catalog().view().table_by_name(pinned.tenant(), mart.layer, &mart.name)?;
        let is_built = table.is_some();
        if mart.layer == Layer::Gold
            && pack.has_builtin_name(builtin)
            && pinned.views()?.all.contains_key(&mart.name)
        {
            checked.notices.push(format!("{subject}: it is not stored, because {name} is a view"));
            continue;
        }
        let Some((owner, other)) = pinned.mart(mart.layer, &mart.name)? else {
            let writer =
                table.and_then(|t| t.pack).map(|hash| engine.pack(&hash)).transpose()?.flatten();
            // The pack may have been renamed several times since the last build.
            let mut names = engine
                .catalog()
                .view()
                .former_names(pinned.tenant(), Renamed::Pack(pinned_name))?;
            names.extend([pack.pack.name(), pinned_name].map(str::to_owned));
            // A mart that moves to another pack continues its table.
            let is_unrelated = |writer: &Arc<LoadedPack>| {
                names.iter().all(|name| name != writer.pack.name())
                    && !writer
                        .pack
                        .marts()
                        .iter()
                        .any(|old| old.name == mart.name && old.sql == mart.sql)
            };
            if let Some(writer) = writer.filter(|w| mart.layer == Layer::Gold && is_unrelated(w)) {
                let message = format!("{name} still has the rows of pack {}", writer.pack.name())
                    .advise("; remove them with `{}`", [Step::DeleteTable.on(&name)]);
                checked.refused.push((subject, invalid(message)));
            }
            continue;
        };
        let owner_name = owner.pack.name();
        if owner_name == pack.pack.name() || other.sql == mart.sql {
            continue;
        }
        match (pack.has_builtin_name(builtin), owner.has_builtin_name(builtin)) {
            (true, false) => checked.notices.push(format!(
                "{subject}: it is not stored, because pack {owner_name} defines {name}"
            )),
            (false, true) if !is_built || pinned.superseded_table(pack, mart)?.is_some() => checked
                .notices
                .push(format!("{subject}: it replaces the {name} of pack {owner_name}")),
            (false, true) if mart.layer == Layer::Gold => {
                let message = format!(
                    "pack {owner_name} already defines {name}, which has rows of earlier days; choose another name"
                );
                checked.refused.push((subject, invalid(message)));
            }
            _ => {
                let message =
                    format!("pack {owner_name} already defines {name}; choose another name");
                checked.refused.push((subject, invalid(message)));
            }
        }
    }
    Ok(())
}

/// Fails unless a mart can be planned and stored.
async fn check_mart(
    trial: &QuerySession,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<(), Error> {
    let shape = trial.mart_shape(pack, mart).await?;
    refresh::schema::columns(mart, &shape.schema)?;
    let session = trial.for_mart(pack, mart)?;
    for name in &mart.requires {
        if !session.can_require(name)? {
            return Err(invalid(format!(
                "`requires` names {name}, which is neither a Silver table nor a stored system table"
            )));
        }
    }
    if let Some(name) = mart.by.iter().find(|name| shape.schema.index_of(name).is_err()) {
        return Err(invalid(format!("`by` names {name}, which the query does not return")));
    }
    Ok(())
}
