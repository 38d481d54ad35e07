//! Lists primary and foreign keys for the metadata calls of Flight SQL.

use lakewright_proto::{Error, Layer};

use crate::relations::scope::Scope;
use crate::relations::tables::definition::ReferentialAction;
use crate::relations::tables::listing::ConstraintKind;
use crate::relations::views::Heading;

/// A key of a table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct KeyListing {
    /// The table's schema.
    pub schema: String,
    /// The table's name.
    pub table: String,
    /// The name of the constraint.
    pub name: String,
    /// The columns, in the order of the key.
    pub columns: Vec<String>,
}

/// A foreign key. Its rules have the codes of JDBC.
#[derive(Clone, Debug)]
pub struct ReferenceListing {
    /// The referencing columns.
    pub from: KeyListing,
    /// The referenced key.
    pub to: KeyListing,
    /// What a change of the referenced key does.
    pub update_rule: u8,
    /// What a deletion of the referenced row does.
    pub delete_rule: u8,
}

fn rule(action: ReferentialAction) -> u8 {
    match action {
        ReferentialAction::Cascade => 0,
        ReferentialAction::Restrict => 1,
        ReferentialAction::SetNull => 2,
        ReferentialAction::NoAction => 3,
        ReferentialAction::SetDefault => 4,
    }
}

fn in_silver(table: &str, name: String, columns: Vec<String>) -> KeyListing {
    KeyListing { schema: Layer::Silver.to_string(), table: table.to_owned(), name, columns }
}

fn in_saved(key: &str, view: &Heading, name: String, columns: Vec<String>) -> KeyListing {
    let (schema, table) = view.address(key);
    KeyListing { schema: schema.to_owned(), table: table.to_owned(), name, columns }
}

/// Returns the primary keys of the tables with this name, in any schema.
pub(crate) fn primary_keys(scope: &Scope, table: &str) -> Result<Vec<KeyListing>, Error> {
    let views = scope.saved_views()?;
    let columns = scope.primary_key(Layer::Silver, table)?;
    let mut keys = Vec::new();
    keys.extend((!columns.is_empty()).then(|| in_silver(table, format!("{table}_pkey"), columns)));
    for (key, view) in &views.all {
        if view.address(key).1 != table || !scope.is_granted(Layer::Gold, key) {
            continue;
        }
        for constraint in views.constraints_of(key).named {
            if let ConstraintKind::Primary(columns) = constraint.kind {
                keys.push(in_saved(key, view, constraint.name, columns));
            }
        }
    }
    keys.sort();
    Ok(keys)
}

/// Returns the foreign keys of packs, which are not enforced, and those of SQL tables.
pub(crate) fn references(scope: &Scope) -> Result<Vec<ReferenceListing>, Error> {
    let views = scope.saved_views()?;
    let mut all = Vec::new();
    for foreign_key in scope.foreign_keys()? {
        all.push(ReferenceListing {
            from: in_silver(
                &foreign_key.table,
                format!("{}_{}_fkey", foreign_key.table, foreign_key.column),
                vec![foreign_key.column],
            ),
            to: in_silver(
                &foreign_key.to_table,
                format!("{}_pkey", foreign_key.to_table),
                vec![foreign_key.to_column],
            ),
            update_rule: rule(ReferentialAction::NoAction),
            delete_rule: rule(ReferentialAction::NoAction),
        });
    }
    for (key, view) in views.all.iter().filter(|(key, _)| scope.is_granted(Layer::Gold, key)) {
        for constraint in views.constraints_of(key).named {
            let ConstraintKind::Foreign(foreign) = constraint.kind else { continue };
            let parent = views.all.get(&foreign.parent);
            let Some(parent) = parent.filter(|_| scope.is_granted(Layer::Gold, &foreign.parent))
            else {
                continue;
            };
            all.push(ReferenceListing {
                from: in_saved(key, view, constraint.name, foreign.columns),
                to: in_saved(&foreign.parent, parent, foreign.target, foreign.referenced),
                update_rule: rule(constraint.options.on_update),
                delete_rule: rule(constraint.options.on_delete),
            });
        }
    }
    Ok(all)
}
