//! The grants of a transaction that also writes their relation, as dbt's `grants` makes them. dbt
//! expects them to end when it replaces the relation, and so does not revoke them.

use std::sync::Arc;

use lakewright_proto::{quote, Error, Feature};

use super::execute::Execution;
use crate::relations::views::names::key;
use crate::relations::views::{invalid, Views};
use crate::statements::access::change;
use crate::statements::access::statement::AccessStatement;
use crate::statements::views::check::ViewChange;

impl Execution<'_> {
    pub(super) fn change_access(&mut self, statement: &AccessStatement) -> Result<(), Error> {
        let statement = change::qualify_access(&self.reader.scope, statement)?;
        let (names, grantees) = statement.granted().unwrap_or_default();
        for name in names {
            let (schema, name) = name.split(&self.reader.scope.slug)?;
            let key = key(schema, name);
            match self.views.all.get_mut(&key) {
                Some(view) if view.is_temporary() => {
                    return Err(invalid("a temporary table cannot be granted"))
                }
                Some(view) if self.draft.edits.contains_key(&key) => {
                    self.reader.scope.catalog.require(Feature::TableEdits)?;
                    Arc::make_mut(view).grantees.extend(grantees.iter().cloned());
                }
                _ => {}
            }
        }
        self.draft.access.push(statement);
        Ok(())
    }
}

impl ViewChange {
    /// Returns a `REVOKE` for each grant that ends with a dropped or replaced relation.
    pub fn ended_grants(&self, old: &Views) -> Result<Vec<AccessStatement>, Error> {
        let mut sql = String::new();
        for (key, view) in &old.all {
            if self.renamed.values().any(|from| from == key) {
                continue;
            }
            let ((schema, name), new) = (view.address(key), self.views.all.get(key));
            for grantee in &view.grantees {
                if !new.is_some_and(|new| new.grantees.contains(grantee)) {
                    let [schema, name, grantee] =
                        [schema, name, grantee.as_str()].map(quote::identifier);
                    sql += &format!("REVOKE SELECT ON {schema}.{name} FROM {grantee};");
                }
            }
        }
        Ok(AccessStatement::parse(&sql)?.unwrap_or_default())
    }
}
