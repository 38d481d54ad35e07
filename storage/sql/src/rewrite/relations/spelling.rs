//! Respells the names that DataFusion would look up in the wrong case or in the wrong scope.
//!
//! ```text
//! Before: SELECT * EXCLUDE (N) FROM unnest(a) id WHERE EXISTS (SELECT FROM t WHERE t.id = id.id)
//! After:  SELECT * EXCLUDE (n) FROM … WHERE t.id = <any schema>.id.id)
//! ```

use datafusion::sql::sqlparser::ast::{
    ExcludeSelectItem, Expr, Ident, ObjectName, ObjectNamePart, SelectItem,
};

use super::namespace::Namespace;
use super::syntax::folded;

/// Returns the names in a wildcard's EXCLUDE, EXCEPT and REPLACE lists that are not folded yet.
pub(super) fn unfolded_names(item: &mut SelectItem) -> Vec<&mut Ident> {
    let (SelectItem::Wildcard(options) | SelectItem::QualifiedWildcard(_, options)) = item else {
        return Vec::new();
    };
    let excluded: &mut [ObjectName] = match &mut options.opt_exclude {
        Some(ExcludeSelectItem::Single(name)) => std::slice::from_mut(name),
        Some(ExcludeSelectItem::Multiple(names)) => names,
        None => &mut [],
    };
    let mut names = Vec::new();
    for part in excluded.iter_mut().flat_map(|name| &mut name.0) {
        if let ObjectNamePart::Identifier(name) = part {
            names.push(name);
        }
    }
    if let Some(except) = &mut options.opt_except {
        names.push(&mut except.first_element);
        names.extend(&mut except.additional_elements);
    }
    let replaced = options.opt_replace.iter_mut().flat_map(|list| &mut list.items);
    names.extend(replaced.map(|item| &mut item.column_name));
    names.retain(|name| folded(name) != name.value);
    names
}

/// Folds those names, which DataFusion takes as they are written. An exact match comes first, so
/// a column "Total" needs no quotes there.
pub(super) fn fold_wildcard_names(item: &mut SelectItem, scope: &Namespace) {
    for name in unfolded_names(item) {
        if !scope.has_column(&name.value) && scope.has_column(&folded(name)) {
            name.value.make_ascii_lowercase();
        }
    }
}

/// Keeps `k.c`, of an outer table `k`, from being read as a field of a nearer column `k`. A table
/// alias matches under any schema, and a column does not.
pub(super) fn skip_nearer_column(expr: &mut Expr, scopes: &[Namespace]) {
    let Expr::CompoundIdentifier(parts) = expr else { return };
    let [table, column] = parts.as_slice() else { return };
    let table = folded(table);
    let column = folded(column);
    let Some(at) = scopes.iter().rposition(|scope| scope.has_table_column(&table, &column)) else {
        return;
    };
    if scopes[at + 1..].iter().any(|scope| scope.has_column(&table)) {
        parts.insert(0, Ident::new("__outer"));
    }
}
