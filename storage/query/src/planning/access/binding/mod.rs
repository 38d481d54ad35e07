//! Fixes what the names in a row policy mean.
//!
//! SQL looks for a missing column in the enclosing query, so a condition can still plan after a
//! change, and admit other rows. Its meaning depends only on which relations have the columns that
//! it [`names`], and on their types. A binding records that, and both changes and queries compare
//! it with the present.

pub(crate) mod groups;
mod names;
pub(crate) mod nulls;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::{DataType, Schema, SchemaRef};
use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::records::{
    AccessRules, BoundNames, BoundRelation, PolicyBinding, RowPolicy, TypeClass,
};
use lakewright_proto::{Error, ErrorCode, invalid, quote};

use crate::planning::planner::Planner;
use crate::relations::access::Address;
use crate::relations::scope::{Scope, search};
use crate::relations::views::DAY_COLUMN;
use groups::unknown_groups;
use names::Names;

pub(crate) use groups::unknown_roles;

/// Separates a fault of a policy from an error that a retry may not repeat.
pub(crate) fn fault<T>(result: Result<T, Error>) -> Result<Result<T, String>, Error> {
    match result {
        Err(e) if matches!(e.code, ErrorCode::InvalidArgument | ErrorCode::NotFound) => {
            Ok(Err(e.message))
        }
        other => other.map(Ok),
    }
}

fn class_of(kind: &DataType) -> Option<TypeClass> {
    match kind {
        DataType::Dictionary(_, values) => class_of(values),
        DataType::Boolean => Some(TypeClass::Boolean),
        DataType::Date32 | DataType::Date64 | DataType::Timestamp(..) => Some(TypeClass::Time),
        _ if kind.is_numeric() => Some(TypeClass::Number),
        _ => kind.is_string().then_some(TypeClass::Text),
    }
}

/// Returns the columns that do not depend on how a relation is stored.
fn listed(columns: &Schema) -> impl Iterator<Item = &String> {
    let names = columns.fields().iter().map(|field| field.name());
    names.filter(|name| !name.starts_with('_') && *name != DAY_COLUMN)
}

/// Records the use of a column, if the relation has it.
fn add(bound: &mut BoundRelation, columns: &Schema, name: &str, is_untyped: bool) {
    if let Ok(field) = columns.field_with_name(name) {
        let class = bound.columns.entry(name.to_owned()).or_default();
        *class = class.or(class_of(field.data_type()).filter(|_| !is_untyped));
    }
}

/// Fails unless a relation still supplies what it was bound to.
fn require_kept(name: &str, was: &BoundRelation, now: &BoundRelation) -> Result<(), Error> {
    for (column, class) in &was.columns {
        match now.columns.get(column) {
            None => return Err(invalid(format!("it reads column {column} of {name}"))),
            Some(other) if class.is_some() && other != class => {
                return Err(invalid(format!("it depends on the type of {name}.{column}")));
            }
            Some(_) => {}
        }
    }
    if !now.listed.starts_with(&was.listed) {
        return Err(invalid(format!("it depends on all columns of {name}, in their order")));
    } else if now.owner.is_some() && now.owner != was.owner {
        return Err(invalid(format!("{name} is now a view of another user")));
    }
    Ok(())
}

pub(crate) fn sql_name((schema, name): &Address) -> String {
    format!("{}.{}", quote::identifier(schema), quote::identifier(name))
}

/// Returns a session that resolves names as the evaluation of a policy does.
pub(crate) fn for_policies(scope: &Scope) -> Result<Planner, Error> {
    let mut scope = scope.clone();
    scope.search = search(None);
    scope.session_settings = Arc::default();
    Planner::of(&scope)?.with_empty_marts()
}

/// Returns all columns of a relation, including those that `*` omits.
pub(crate) async fn relation_columns(
    planner: &Planner,
    relation: &str,
) -> Result<SchemaRef, Error> {
    let plan = planner.logical_plan(&format!("SELECT 1 FROM {relation} AS t")).await?;
    let mut node = &plan;
    while let LogicalPlan::Projection(projection) = node {
        node = projection.input.as_ref();
    }
    Ok(Arc::clone(node.schema().inner()))
}

/// Finds what the names of a condition on `table`, which has the columns `table_schema`, mean now.
async fn bind_names(
    planner: &Planner,
    names: &Names,
    table: &str,
    table_schema: &Schema,
) -> Result<BoundNames, Error> {
    let mut bound = BoundNames::default();
    let mut schemas = BTreeMap::new();
    for (key, written) in &names.relations {
        schemas.insert(key.clone(), relation_columns(planner, written).await?);
        let (schema, name) = key.split_once('.').unwrap_or_default();
        let view = planner.scope.view_named(Some(schema), name)?;
        let owner = view.filter(|(_, view)| !view.is_model()).map(|(_, view)| view.owner);
        bound.reads.insert(key.clone(), BoundRelation { owner, ..BoundRelation::default() });
    }
    let mut lists_columns = names.lists_columns;
    for reference in &names.references {
        let column = reference.column.as_str();
        let qualifier = reference.qualifier.as_deref();
        let holders = schemas.iter().filter(|(_, all)| all.index_of(column).is_ok());
        let holders: BTreeSet<String> = holders.map(|(key, _)| key.clone()).collect();
        let suppliers = reference.suppliers(&holders);
        if suppliers.relations.is_empty() && reference.needs_supplier() {
            return Err(invalid(format!(
                "no table of its subquery has a column {column}, so {table}.{column} would be \
                 compared with itself"
            )));
        }
        // `deal.id` names the table, even if a relation has a column `deal`.
        if reference.has_fields && column == table && table_schema.index_of(column).is_err() {
            continue;
        }
        for (key, read) in &mut bound.reads {
            if suppliers.relations.contains(key) {
                add(read, &schemas[key], column, reference.is_untyped);
            }
        }
        lists_columns |= suppliers.relations.is_empty() && reference.names_source();
        if suppliers.reaches_table && qualifier.is_none_or(|name| name == table) {
            add(&mut bound.own, table_schema, column, reference.is_untyped);
            let is_row = column == table && table_schema.index_of(column).is_err();
            for name in listed(table_schema).filter(|_| is_row) {
                add(&mut bound.own, table_schema, name, false);
            }
            bound.names_table |= is_row || qualifier.is_some();
        }
    }
    for (key, read) in bound.reads.iter_mut().filter(|_| lists_columns) {
        let columns = &schemas[key];
        for name in listed(columns) {
            let class = columns.field_with_name(name).ok().and_then(|f| class_of(f.data_type()));
            read.listed.push((name.clone(), class));
        }
    }
    Ok(bound)
}

/// Fails unless a policy means what it meant when it was bound.
pub(crate) async fn require_bound(
    planner: &Planner,
    rules: &AccessRules,
    policy: &RowPolicy,
    table: &str,
    table_schema: &Schema,
) -> Result<(), Error> {
    if let Some(PolicyBinding::Failed(cause)) = &policy.binding {
        return Err(invalid(cause.clone()));
    }
    if let Some(group) = unknown_groups(rules, &policy.condition).iter().find(|g| g.may_restrict) {
        return Err(invalid(format!("group {} does not exist", group.name)));
    }
    let names = Names::of(&policy.condition)?;
    let now = bind_names(planner, &names, table, table_schema).await?;
    let Some(was) = policy.bound() else { return Ok(()) };
    // The same text names the same relations.
    for ((name, was), now) in was.reads.iter().zip(now.reads.values()) {
        require_kept(name, was, now)?;
        if let Some(new) = now.columns.keys().find(|new| !was.columns.contains_key(*new)) {
            return Err(invalid(format!(
                "column {new} of {name} would hide the column that it means; qualify that \
                 name in the condition"
            )));
        } else if names.has_natural_join && now.listed != was.listed {
            return Err(invalid(format!("its natural join depends on all columns of {name}")));
        }
    }
    // The table is searched last, so its new columns hide nothing.
    require_kept(table, &was.own, &now.own)
}

pub(crate) async fn plan_condition(
    planner: &Planner,
    table: &Address,
    condition: &str,
) -> Result<(), Error> {
    let from = sql_name(table);
    let alias = quote::identifier(&table.1);
    let sql = format!("SELECT 1 FROM {from} AS {alias} WHERE false OR ({condition})");
    let planned = planner.plan(&sql).await?.bind(Vec::new())?;
    planner.schema(&planned).await.map(drop)
}

/// Checks a policy's condition, qualifies its relations and binds its columns.
pub(crate) async fn bind_policy(
    caller: &Planner,
    table: &Address,
    policy: RowPolicy,
) -> Result<RowPolicy, Error> {
    let planner = for_policies(&caller.scope)?;
    let table = table.clone();
    caller
        .run_on_query_pool(Box::pin(async move {
            plan_condition(&planner, &table, &policy.condition).await?;
            let condition = names::qualified(&planner.scope, &policy.condition)?;
            if condition != policy.condition {
                plan_condition(&planner, &table, &condition).await?;
            }
            let names = Names::of(&condition)?;
            let from = sql_name(&table);
            let table_schema = relation_columns(&planner, &from).await?;
            let mut bound = bind_names(&planner, &names, &table.1, &table_schema).await?;
            bound.is_strict = nulls::is_strict(&condition);
            Ok(RowPolicy { condition, binding: Some(PolicyBinding::Bound(bound)), ..policy })
        }))
        .await
}
