//! Renames a WITH query that has the name of an enclosing one, which DataFusion rejects.
//!
//! ```text
//! Before: WITH q AS (…) SELECT (WITH q AS (…) SELECT a FROM q)
//! After:  WITH q AS (…) SELECT (WITH <new name> AS (…) SELECT a FROM <new name> AS q)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Ident, ObjectName, Query, Statement, TableFactor, VisitorMut,
};

use super::syntax::{folded, last_name, quoted, table_alias};
use crate::walk::Walk as _;

/// Gives nested WITH queries unique names.
pub(crate) fn rename(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Scopes(Vec::new()));
}

/// The names that each enclosing query defines.
struct Scopes(Vec<Vec<String>>);

impl VisitorMut for Scopes {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let ctes = query.with.iter().flat_map(|with| &with.cte_tables);
        self.0.push(ctes.map(|cte| folded(&cte.alias.name)).collect());
        ControlFlow::Continue(())
    }

    /// Inner queries are renamed first, so all remaining references are to this query's names.
    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let names = self.0.pop().unwrap_or_default();
        let Some(mut with) = query.with.take() else { return ControlFlow::Continue(()) };
        for (at, old) in names.into_iter().enumerate() {
            if self.0.iter().any(|outer| outer.contains(&old)) {
                let mut rename =
                    Rename { new: quoted(&format!("__with_{}_{at}", self.0.len())), old };
                with.cte_tables[at].alias.name = rename.new.clone();
                for later in &mut with.cte_tables[at + usize::from(!with.recursive)..] {
                    later.walk_mut(&mut rename)?;
                }
                query.walk_mut(&mut rename)?;
            }
        }
        query.with = Some(with);
        ControlFlow::Continue(())
    }
}

struct Rename {
    old: String,
    new: Ident,
}

impl VisitorMut for Rename {
    type Break = ();

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, alias, args: None, .. } = factor
            && name.0.len() == 1
            && last_name(name) == self.old
        {
            alias.get_or_insert_with(|| table_alias(quoted(&self.old)));
            *name = ObjectName::from(vec![self.new.clone()]);
        }
        ControlFlow::Continue(())
    }
}
