//! Finds what users' own views and tables need, so that pruning leaves it instead of failing.

use std::collections::BTreeMap;

use lakewright_proto::Error;
use lakewright_query::views::{Views, base};

use super::PACK;
use super::tables::{SEQUENCE, TABLE};
use super::views::VIEW;
use crate::configuration::change::Context;

/// Returns the name of the pack that defines each table, mart, index and metric model.
fn defining_packs(cx: Context<'_>) -> Result<BTreeMap<String, String>, Error> {
    let session = cx.handler.base.engine().session(cx.id(), None)?;
    let mut all = BTreeMap::new();
    for loaded in session.packs()?.iter() {
        let tables = crate::data::packs::view_pack::tables_of(&loaded.pack);
        all.extend(tables.into_iter().map(|table| (table, loaded.pack.name().to_owned())));
    }
    for model in &session.definitions()?.models {
        all.insert(format!("metrics.{}", model.name), model.origin.pack.clone());
    }
    Ok(all)
}

/// Spares the inputs of each relation that neither these files nor earlier ones declare.
pub(super) fn spare_inputs(
    cx: Context<'_>,
    views: &Views,
    is_declared: impl Fn(&str) -> bool,
) -> Result<(), Error> {
    let kind_of = |key: &str| if views.table(key).is_some() { TABLE } else { VIEW };
    let mut of_users = Vec::from_iter(&views.all);
    of_users.retain(|(key, relation)| {
        !is_declared(key) && !cx.ownership.has(kind_of(key), key, Some(relation.owner))
    });
    if of_users.is_empty() {
        return Ok(());
    }
    let packs = defining_packs(cx)?;
    for (key, _) in of_users {
        let (relations, sequences) = views.needs_of(key);
        let reader = format!("{} {key}", kind_of(key));
        for relation in &relations {
            let saved = relation.strip_prefix("gold.").filter(|key| views.all.contains_key(*key));
            match (saved, packs.get(base(relation))) {
                (Some(key), _) => cx.ownership.spare(kind_of(key), key, &reader),
                (None, Some(pack)) => cx.ownership.spare(PACK, pack, &reader),
                (None, None) => {}
            }
        }
        sequences.iter().for_each(|name| cx.ownership.spare(SEQUENCE, name, &reader));
    }
    Ok(())
}
