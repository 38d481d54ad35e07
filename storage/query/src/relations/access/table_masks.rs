//! The masks that are set on the columns of SQL tables. They belong to names: a mask covers the
//! column that has its name, and everything that was derived from a column with that name.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::{AccessRules, ColumnName, Privilege};
use lakewright_proto::{Error, Layer, invalid};

use super::derivation::{ANY_COLUMN, ANY_TABLE, Source};
use super::{Access, Address, Privileges, Rights, denied};
use crate::relations::marts::last_build;
use crate::relations::scope::Scope;
use crate::relations::tables::SavedTable;
use crate::relations::views::names::key;
use crate::relations::views::{Heading, SavedRelation, Views};

/// The masks that apply to one user, by the key of their table.
pub(crate) struct TableMasks<'a>(BTreeMap<String, Vec<&'a ColumnName>>);

impl<'a> TableMasks<'a> {
    /// `privileges` are those of the user on the relation that is read.
    pub(crate) fn new(rights: &'a Rights, privileges: &Privileges) -> Self {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for mask in
            rights.rules.table_masks.iter().filter(|_| !privileges.contains(&Privilege::Unmask))
        {
            // The mask of a dropped Silver table covers nothing until a table takes its name.
            if mask.schema != "silver"
                && !rights.on_table(&mask.schema, &mask.table).contains(&Privilege::Unmask)
            {
                all.entry(key(Some(&mask.schema), &mask.table)).or_default().push(mask);
            }
        }
        Self(all)
    }

    /// Returns why the values of a table's column are masked, if they are.
    pub(crate) fn cause(&self, key: &str, column: &str) -> Option<String> {
        if key == ANY_TABLE {
            let cause = "an earlier release copied it from a table that was renamed or dropped";
            return (!self.0.is_empty()).then(|| cause.to_owned());
        }
        let mut masks = self.0.get(key)?.iter();
        let mask = masks.find(|mask| column == ANY_COLUMN || mask.column == column)?;
        Some(format!("PII in {}.{}.{}", mask.schema, mask.table, mask.column))
    }
}

impl Access {
    /// Fails if a plain view, which the session has entered, has the name of a masked column.
    pub(crate) fn require_no_mask(
        &self,
        address: (&str, &str),
        view: &Heading,
    ) -> Result<(), Error> {
        let rights = self.rights.as_ref().filter(|_| !self.inherited.contains(&Privilege::Unmask));
        for mask in rights.iter().flat_map(|rights| rights.rules.masks_on(address)) {
            if view.columns.iter().any(|(name, _)| *name == mask.column) {
                let why = format!("it has replaced a table whose column {} is masked", mask.column);
                return Err(denied(&format!("view {}.{}", mask.schema, mask.table), &why));
            }
        }
        Ok(())
    }
}

impl SavedRelation {
    /// Returns the names that a column had before it or its table was renamed.
    pub(crate) fn former_names(&self, column: &str) -> BTreeSet<ColumnName> {
        let names = self.table_definition().and_then(|table| table.former_names.get(column));
        names.cloned().unwrap_or_default()
    }
}

impl Views {
    /// Returns whether a relation has this key, or a table remembers that it had it.
    pub(crate) fn knows_key(&self, wanted: &str) -> bool {
        let tables = self.all.values().filter_map(|view| view.table_definition());
        let mut former = tables.flat_map(|table| table.former_names.values().flatten());
        self.all.contains_key(wanted)
            || former.any(|name| key(Some(&name.schema), &name.table) == wanted)
    }

    /// Returns whether a stored column has this name.
    pub(crate) fn has_column(&self, name: &ColumnName) -> bool {
        let view = self.all.get(&key(Some(&name.schema), &name.table));
        view.is_some_and(|view| {
            view.stores_rows() && view.columns.iter().any(|(column, _)| *column == name.column)
        })
    }
}

impl Scope {
    /// Applies `SET MASK` or `DROP MASK` outside Silver.
    pub(crate) fn set_table_mask(
        &self,
        rules: &mut AccessRules,
        (schema, table): &Address,
        column: &str,
        is_masked: bool,
    ) -> Result<(), Error> {
        let views = self.saved_views()?;
        let name = ColumnName::new((schema, table), column);
        let view = views.all.get(&key(Some(schema), table)).filter(|view| view.is_table());
        let former = view.map(|view| view.former_names(column)).unwrap_or_default();
        if !is_masked && rules.table_masks.remove(&name) {
            let needed = rules.table_masks.iter().filter_map(|mask| {
                let view = views.all.get(&key(Some(&mask.schema), &mask.table))?;
                Some(view.former_names(&mask.column))
            });
            let needed: BTreeSet<_> = needed.flatten().collect();
            for column in former.difference(&needed).filter(|column| !views.has_column(column)) {
                rules.table_masks.remove(column);
            }
            return Ok(());
        }
        let inherited = "has the masks of the Silver tables that it reads";
        if view.is_none() {
            return Err(invalid(format!("{schema}.{table} {inherited}")));
        } else if !views.has_column(&name) {
            return Err(invalid(format!("column {column} of {table} does not exist")));
        } else if !is_masked {
            return Err(invalid(format!(
                "column {column} has no mask of its own; {schema}.{table} {inherited}"
            )));
        }
        rules.table_masks.extend(former.into_iter().chain([name]));
        Ok(())
    }

    /// Returns the columns of a committed table that are masked in the Silver table of its seed.
    pub(crate) fn masked_in_seed(
        &self,
        key: &str,
        table: &SavedTable,
    ) -> Result<Vec<ColumnName>, Error> {
        let seed = table.seed().map(|seed| self.find(Layer::Silver, seed)).transpose()?.flatten();
        let Some((seed, stored)) = seed.zip(self.find(Layer::Gold, key)?) else {
            return Ok(Vec::new());
        };
        let build = last_build(&self.catalog.view(), stored.id)?;
        let derivation = build.map(|build| self.recorded(&build)).transpose()?.flatten();
        let masks = self.stored_rules()?.masks;
        let is_masked = |(source, column): &(Source, String)| {
            *source == Source::Silver(seed.id)
                && masks.iter().any(|mask| mask.is_on(seed.id, column, None))
        };
        let mut columns = derivation.unwrap_or_default().columns;
        columns.retain(|_, origins| origins.iter().any(is_masked));
        Ok(columns.keys().map(|column| ColumnName::new(table.address(key), column)).collect())
    }
}
