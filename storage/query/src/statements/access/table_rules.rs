//! Describes the masks and row policies of tables, and what they leave to each viewer. No row is read.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::reads::users;
use lakewright_catalog::records::{
    AccessRules, ColumnName, Grantee, Privilege, Role, RowPolicy, Securable, Status, User,
};
use lakewright_proto::{Error, ErrorCode, Layer, quote};
use lakewright_storage::table::stored_schema::decode_schema;

use super::{change, personal};
use crate::planning::access::applied::{self, TableAccess};
use crate::planning::planner::Planner;
use crate::relations::access::masks::{self, Masks};
use crate::relations::access::{Access, Privileges, Rights, is_open, is_raw};
use crate::relations::scope::Scope;

/// The mask of a column.
#[derive(Debug, Default)]
pub struct ColumnRules {
    /// The column.
    pub name: String,
    /// Whether it has a mask in this table.
    pub is_masked: bool,
    /// Whether its pack sets the mask.
    pub is_marked: bool,
    /// Whether it has no mask, although its name suggests personal data.
    pub is_suggested: bool,
}

/// A table that can have row policies.
#[derive(Debug)]
pub struct TableRules {
    /// The qualified name.
    pub table: String,
    /// Its columns, without the system's.
    pub columns: Vec<ColumnRules>,
    /// Whether `SET MASK` applies to it.
    pub is_maskable: bool,
}

/// What one viewer gets of a table.
#[derive(Debug, Default)]
pub struct TableReading {
    /// Why it is refused.
    pub refusal: Option<String>,
    /// The columns that read as null.
    pub masked: Vec<String>,
    /// The policies by name, or `None` if the viewer reads all rows.
    pub policies: Option<Vec<(String, RowPolicy)>>,
}

fn plain(name: &str) -> ColumnRules {
    ColumnRules { name: name.to_owned(), ..ColumnRules::default() }
}

fn suggest(columns: &mut [ColumnRules]) {
    let names = Vec::from_iter(columns.iter().map(|column| column.name.as_str()));
    let likely = BTreeSet::from_iter(personal::likely(&names).into_iter().map(str::to_owned));
    for column in columns {
        column.is_suggested = !column.is_masked && likely.contains(&column.name);
    }
}

fn silver_columns(
    scope: &Scope,
    rules: &Arc<AccessRules>,
    table: &str,
) -> Result<Option<Vec<ColumnRules>>, Error> {
    let Some(pack) = scope.marking_pack(table)? else { return Ok(None) };
    let Some(entity) = masks::entity(&pack, table) else { return Ok(None) };
    let nobody = Rights { rules: Arc::clone(rules), grantees: BTreeSet::new() };
    let privileges = Privileges::from([Privilege::BypassRls]);
    let mut masks = Masks::new(scope, &nobody, &privileges);
    let mut columns = Vec::new();
    for field in entity.fields().iter().filter(|field| field.name == field.display_name()) {
        columns.push(ColumnRules {
            is_masked: masks.cause(Layer::Silver, table, &field.name)?.is_some(),
            is_marked: field.pii || field.payload,
            ..plain(&field.name)
        });
    }
    // The built-in packs mark their personal data.
    if !pack.has_builtin_name(scope.options.builtin) {
        suggest(&mut columns);
    }
    Ok(Some(columns))
}

/// Returns `None` for a relation that stores no rows.
fn describe(
    scope: &Scope,
    rules: &Arc<AccessRules>,
    schema: &str,
    name: &str,
) -> Result<Option<TableRules>, Error> {
    let layer = [Layer::Gold, Layer::Platinum].into_iter().find(|layer| layer.as_str() == schema);
    let (mut columns, is_maskable) = if schema == Layer::Silver.as_str() {
        let Some(columns) = silver_columns(scope, rules, name)? else { return Ok(None) };
        (columns, true)
    } else if let Some((_, saved)) = scope.view_named(Some(schema), name)? {
        if !saved.stores_rows() {
            return Ok(None);
        }
        let mut columns = Vec::from_iter(saved.columns.iter().map(|(column, _)| ColumnRules {
            is_masked: rules.table_masks.contains(&ColumnName::new((schema, name), column)),
            ..plain(column)
        }));
        if saved.is_table() {
            suggest(&mut columns);
        }
        (columns, saved.is_table())
    } else if let Some(layer) = layer {
        let mut columns = Vec::new();
        if let Some(table) = scope.find(layer, name)? {
            let stored = decode_schema(&table.name, &table.schema_ipc)?;
            columns.extend(stored.fields().iter().map(|field| plain(field.name())));
        }
        (columns, false)
    } else {
        return Ok(None);
    };
    columns.retain(|column| !column.name.starts_with('_'));
    Ok(Some(TableRules { table: format!("{schema}.{name}"), columns, is_maskable }))
}

/// Describes the tables whose schema and name are selected.
pub(crate) fn tables(
    scope: &Scope,
    rules: &AccessRules,
    is_selected: &dyn Fn(&str, &str) -> bool,
) -> Result<Vec<TableRules>, Error> {
    let rules = proposed(rules);
    let mut tables = Vec::new();
    for (schema, name) in change::addresses(scope)? {
        if is_selected(&schema, &name) && !is_open(&schema, &name) && !is_raw(&schema, &name) {
            tables.extend(describe(scope, &rules, &schema, &name)?);
        }
    }
    Ok(tables)
}

/// Returns a notice for each table that new rules grant with likely personal data in view.
pub(crate) fn suggestions(
    scope: &Scope,
    old: &AccessRules,
    new: &AccessRules,
) -> Result<Vec<String>, Error> {
    let mut granted = BTreeSet::new();
    for grant in &new.grants {
        let earlier = old.grant(&grant.to, &grant.on);
        if let Securable::Table(schema, name) = &grant.on
            && grant.privileges.contains(&Privilege::Select)
            && !grant.privileges.contains(&Privilege::Unmask)
            && earlier.is_none_or(|earlier| !earlier.privileges.contains(&Privilege::Select))
        {
            granted.insert(format!("{schema}.{name}"));
        }
    }
    let is_granted = |schema: &str, name: &str| granted.contains(&format!("{schema}.{name}"));
    let mut notices = Vec::new();
    for TableRules { table, columns, .. } in tables(scope, new, &is_granted)? {
        let suggested = columns.into_iter().filter(|column| column.is_suggested);
        let names = Vec::from_iter(suggested.map(|column| column.name)).join(", ");
        if !names.is_empty() {
            notices.push(format!("{table} has no mask on columns that look personal: {names}"));
        }
    }
    Ok(notices)
}

/// Rules that are older than the stored ones would get their masks.
fn proposed(rules: &AccessRules) -> Arc<AccessRules> {
    Arc::new(AccessRules { revision: u64::MAX, ..rules.clone() })
}

/// Returns the active viewers whom the rules restrict, and who may select from a table.
pub(crate) fn viewers(
    scope: &Scope,
    rules: &AccessRules,
    (schema, name): (&str, &str),
) -> Result<Vec<(User, Arc<Rights>)>, Error> {
    let rules = proposed(rules);
    let mut viewers = Vec::new();
    for user in users::all(&scope.catalog.view(), scope.tenant)? {
        let reads_all =
            user.roles.iter().any(|role| matches!(role, Role::Analyst | Role::Engineer));
        if user.status == Status::Active && user.roles.contains(&Role::Viewer) && !reads_all {
            let rights = Rights::of(Arc::clone(&rules), &Grantee::User(user.id));
            if rights.on_table(schema, name).contains(&Privilege::Select) {
                viewers.push((user, Arc::new(rights)));
            }
        }
    }
    Ok(viewers)
}

/// Plans a viewer's query of a table, so that the result agrees with the enforcement.
pub(crate) async fn reading(
    planner: &Planner,
    rights: &Arc<Rights>,
    (schema, name): (&str, &str),
) -> Result<TableReading, Error> {
    let mut scope = planner.with_empty_marts()?.scope.clone();
    scope.access = Access::new(Some(Arc::clone(rights)));
    let planner = Planner::of(&scope)?;
    let sql = format!("SELECT * FROM {}.{}", quote::identifier(schema), quote::identifier(name));
    let planned = match scope.access.require(schema, name) {
        Ok(()) => planner.plan(&sql).await,
        Err(e) => Err(e),
    };
    let planned = match planned {
        Ok(planned) => planned,
        Err(e) if matches!(e.code, ErrorCode::PermissionDenied | ErrorCode::InvalidArgument) => {
            return Ok(TableReading { refusal: Some(e.message), ..TableReading::default() });
        }
        Err(e) => return Err(e),
    };
    let mut access = TableAccess { table: format!("{schema}.{name}"), ..TableAccess::default() };
    applied::add_protections(&planner, &planned, &mut access)?;
    let masked = access.masked.into_keys().filter(|column| !column.starts_with('_')).collect();
    Ok(TableReading { refusal: None, masked, policies: rights.policies(schema, name) })
}
