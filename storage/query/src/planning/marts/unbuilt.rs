//! Explains why a mart has never been built.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Alerts;
use lakewright_proto::{Advise as _, Error, Message, Step};
use lakewright_storage::pack::Mart;

use super::shape;
use crate::relations::marts::{Input, LoadedPack, rates, stored_table};
use crate::relations::scope::Scope;

/// Returns why a mart has no table yet.
pub(crate) async fn why_unbuilt(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<Message, Error> {
    if !scope.is_required(pack, mart)? {
        return Ok(format!("it is built once {} has rows", mart.requires.join(" or ")).into());
    }
    let due = "its first build is pending"
        .advise("; `{}` builds it now", [Step::RebuildMart.on(&mart.name)]);
    let mut pending = vec![(Arc::clone(pack), mart.clone())];
    let mut marts = vec![mart.name.clone()];
    let mut tables = Vec::new();
    let mut has_rows = false;
    let mut failures = scope.catalog.view().scan::<Alerts>(&scope.tenant)?;
    failures.retain(|(_, alert)| alert.kind == "mart_failed");
    while let Some((pack, mart)) = pending.pop() {
        let shape = match shape::shape(scope, &pack, &mart).await {
            Ok(shape) => shape,
            Err(e) => return Ok(format!("its query is invalid: {}", e.message).into()),
        };
        for (layer, name) in &shape.reads {
            let name = stored_table(*layer, name).to_owned();
            let is_written =
                Input::of(&scope.catalog.view(), scope.tenant, *layer, &name)?.is_some();
            if is_written && failures.is_empty() {
                return Ok(due);
            }
            has_rows |= is_written;
            match scope.definition(*layer, &name)? {
                Some(upstream) if !is_written && !marts.contains(&name) => {
                    marts.push(name);
                    pending.push(upstream);
                }
                None if name != rates::NAME && !tables.contains(&name) => tables.push(name),
                _ => {}
            }
        }
    }
    let failure = failures.iter().rfind(|(_, alert)| marts.contains(&alert.subject));
    Ok(match failure {
        Some((_, alert)) => alert.to_message(),
        None if !has_rows && !tables.is_empty() => {
            format!("it is built once {} has rows", tables.join(" or ")).into()
        }
        None => due,
    })
}
