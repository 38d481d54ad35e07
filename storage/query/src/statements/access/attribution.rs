//! Names the relations whose data a query reads, for the access log.

use std::collections::BTreeSet;

use lakewright_proto::{Error, Layer, boxed};
use lakewright_sql::statement::Sql;

use super::change;
use crate::planning::catalog;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::statements::views::check;

/// Returns the tables and views that a query reads, as `schema.name`. History, earlier days and
/// search indexes also count as their table.
#[boxed]
pub(crate) async fn relations_read(
    planner: &Planner,
    sql: &Sql,
    planned: &Planned,
) -> Result<BTreeSet<String>, Error> {
    let scope = planner.scope.unrestricted();
    let mut names = BTreeSet::new();
    for (layer, name) in catalog::tables_read(planned.plan())? {
        let (schema, table) = scope.address(layer, &name)?;
        names.extend([format!("{layer}.{name}"), format!("{schema}.{table}")]);
        if layer == Layer::Platinum {
            let subject = scope.find(layer, &name)?.map(|index| index.subject);
            let source = scope.find(Layer::Silver, &subject.unwrap_or_default())?;
            names.extend(source.map(|table| format!("silver.{}", table.name)));
        }
    }
    let views = planner.scope.saved_views()?;
    if !views.may_be_read_by(sql) {
        return Ok(names);
    }
    // The plan no longer has the views. A statement such as `EXPLAIN` names none.
    let named = check::relations_in(planner, sql, scope.search.first().copied()).await;
    let mut pending = named.unwrap_or_default();
    while let Some(name) = pending.pop_first() {
        let view = name.strip_prefix("gold.").and_then(|key| views.all.get_key_value(key));
        let Some((key, view)) = view.filter(|(_, view)| !view.stores_rows()) else { continue };
        let (schema, name) = view.address(key);
        if names.insert(format!("{schema}.{name}")) {
            pending.extend(view.reads().iter().cloned());
        }
    }
    Ok(names)
}

/// Like `relations_read`, for a query that has no plan yet, or that the user may not run.
#[boxed]
pub(crate) async fn relations_of(scope: &Scope, sql: &str) -> Result<BTreeSet<String>, Error> {
    let free = Planner::of(&scope.unrestricted())?;
    let sql = &Sql::new(sql);
    match free.plan_statement(sql).await {
        Ok(planned) => relations_read(&free, sql, &planned).await,
        // The user was refused before the mistake was found.
        Err(_) if scope.access.rights.is_some() => {
            let mut named = check::relations_in(&free, sql, scope.search.first().copied()).await?;
            let addresses = change::addresses(&free.scope)?;
            named.retain(|relation| {
                addresses.iter().any(|(of, name)| *relation == format!("{of}.{name}"))
            });
            Ok(named)
        }
        Err(e) => Err(e),
    }
}
