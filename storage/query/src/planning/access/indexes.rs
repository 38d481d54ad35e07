//! Applies the masks and policies of a table to its search indexes and their Lance datasets.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::records::Privilege;
use lakewright_metrics::MASKED_INPUT;
use lakewright_proto::{Error, ErrorCode, Layer, boxed, invalid};
use lakewright_storage::pack::{SearchIndex, is_dataset_column};

use super::guarded::Guarded;
use super::protection::{guarded, protect};
use crate::planning::planner::Planner;
use crate::relations::access::masks::Masks;
use crate::relations::access::{Access, Privileges, Rights, denied};
use crate::relations::scope::Scope;

/// What one user cannot read of an index's table.
struct Hidden {
    /// The masked columns, with the causes.
    columns: BTreeMap<String, String>,
    has_rows: bool,
}

async fn hidden(scope: &Scope, rights: &Arc<Rights>, index: &SearchIndex) -> Result<Hidden, Error> {
    let layer = index.layer;
    let name = index.table.as_str();
    if layer == Layer::Silver {
        scope.access.require("silver", name)?;
        let address = ("silver".to_owned(), name.to_owned());
        let columns = scope.table_schema(layer, name)?;
        let protection = protect(scope, rights, layer, address, &columns, None)?;
        return Ok(Hidden { has_rows: protection.policies.is_some(), columns: protection.masked });
    }
    let table = guarded(scope, rights, layer, name).await?;
    let table = table
        .as_ref()
        .and_then(|provider| (provider.as_ref() as &dyn Any).downcast_ref::<Guarded>());
    let missing =
        || Error::new(ErrorCode::NotFound, format!("table {layer}.{name} does not exist"));
    let protection = &table.ok_or_else(missing)?.protection;
    Ok(Hidden { has_rows: protection.policies.is_some(), columns: protection.masked.clone() })
}

/// Returns the columns whose values an index stores.
fn stored_columns(index: &SearchIndex) -> impl Iterator<Item = &String> {
    index.text.iter().map(|column| &column.name).chain(&index.key)
}

/// Authorizes a search. Returns the session in which it can look up rows by their keys, and
/// whether policies hide some rows.
pub(crate) async fn for_search(
    planner: &Planner,
    index: &SearchIndex,
    takes_key: bool,
) -> Result<(Planner, bool), Error> {
    let Some(rights) = planner.scope.access.rights.as_ref() else {
        return Ok((planner.clone(), false));
    };
    let hidden = hidden(&planner.scope, rights, index).await?;
    let what = format!("index {}", index.name);
    // Even without passages, the matches would reveal the text.
    if let Some(cause) = stored_columns(index).find_map(|name| hidden.columns.get(name)) {
        let why = format!("it includes a masked column ({cause})");
        return Err(denied(&what, &why).because(MASKED_INPUT, &[]));
    } else if index.layer == Layer::Gold {
        return Ok((planner.clone(), hidden.has_rows));
    } else if takes_key && !rights.reads_raw() {
        return Err(denied(&what, "similar() takes a source key, so it requires RAW"));
    }
    let mut scope = planner.scope.clone();
    scope.access.sees_keys = true;
    Ok((Planner::of(&scope)?, hidden.has_rows))
}

/// What of an index's table may be copied to where no mask applies.
#[derive(Debug)]
pub struct Exposure {
    /// The columns that are masked for a user without privileges.
    pub protected: BTreeSet<String>,
    /// The columns that the Lance dataset adds to the passages.
    pub columns: Vec<String>,
    /// Whether the source keys of a Silver table are made of a protected value.
    has_protected_key: bool,
}

impl Exposure {
    /// Fails if the passages have a protected value that the index's definition does not allow.
    pub fn check_text(&self, index: &SearchIndex) -> Result<(), Error> {
        self.check_columns(index, index.text.iter().map(|column| &column.name))
    }

    /// Like [`Self::check_text`], for a copy that also has the keys of the rows.
    pub fn check(&self, index: &SearchIndex) -> Result<(), Error> {
        if self.has_protected_key && !index.allows_pii {
            return Err(refusal(index, &format!("the key of {} is masked", index.table)));
        }
        self.check_columns(index, stored_columns(index))
    }

    fn check_columns<'a>(
        &self,
        index: &SearchIndex,
        mut columns: impl Iterator<Item = &'a String>,
    ) -> Result<(), Error> {
        match columns.find(|name| !index.allows_pii && self.protected.contains(*name)) {
            Some(name) => {
                Err(refusal(index, &format!("column {name} is masked or cannot be traced")))
            }
            None => Ok(()),
        }
    }
}

fn refusal(index: &SearchIndex, cause: &str) -> Error {
    invalid(format!("{cause}; set `pii: true` on the index {}, or drop the mask", index.name))
}

/// Returns the columns of a dataset whose index lists none. Other datasets keep those of release 1.0.
fn default_columns(
    scope: &Scope,
    index: &SearchIndex,
    all: &[String],
) -> Result<Vec<String>, Error> {
    let mut columns = Vec::from(["title", "path"].map(str::to_owned));
    if !columns.iter().all(|name| all.contains(name)) {
        columns.clear();
    }
    // Users cannot add `columns` to a built-in pack.
    let packs = scope.packs()?;
    let defining_pack =
        packs.iter().find(|loaded| loaded.pack.search().iter().any(|i| i.name == index.name));
    if defining_pack.is_some_and(|loaded| loaded.is_builtin(scope.options.builtin)) {
        columns.extend(scope.keys.traits(&scope.catalog, scope.tenant, &index.table)?.words);
    }
    columns.retain(|name| all.contains(name) && is_dataset_column(name));
    Ok(columns)
}

/// Determines the exposure of an index under the tenant's current rules.
#[boxed]
pub(crate) async fn exposure(scope: &Scope, index: &SearchIndex) -> Result<Exposure, Error> {
    let schema = scope.indexed_rows(index)?.schema;
    let all: Vec<String> = schema.fields().iter().map(|field| field.name().clone()).collect();
    let rules = scope.resources.access_rules(scope.tenant)?;
    let nobody = Arc::new(Rights { rules, grantees: BTreeSet::new() });
    let mut access = Access::new(Some(Arc::clone(&nobody)));
    access.inherited.insert(Privilege::Select);
    // A dataset has all rows, so the policies of a Gold table's inputs do not refuse it.
    access.inherited.extend((index.layer == Layer::Gold).then_some(Privilege::BypassRls));
    let restricted = Scope { access, ..scope.clone() };
    let protected: BTreeSet<String> = match hidden(&restricted, &nobody, index).await {
        Err(e) if e.code == ErrorCode::PermissionDenied => all.iter().cloned().collect(),
        hidden => hidden?.columns.into_keys().collect(),
    };
    let mut columns = match &index.columns {
        Some(listed) => listed.clone(),
        None => default_columns(scope, index, &all)?,
    };
    columns.retain(|name| !protected.contains(name));
    let has_protected_key = index.layer == Layer::Silver
        && Masks::new(&restricted, &nobody, &Privileges::new()).covers_key(&index.table)?;
    Ok(Exposure { protected, columns, has_protected_key })
}
