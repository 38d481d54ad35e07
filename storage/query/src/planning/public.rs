//! Reads `public.t` as the table that the search path finds, so that queries written for the source
//! database run unchanged.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, Ident, ObjectName, ObjectNamePart, Select, SelectItem, SelectItemQualifiedWildcardKind,
    Statement, VisitorMut,
};
use lakewright_proto::{Error, Layer};
use lakewright_sql::walk::Walk as _;

use crate::planning::planner::Planner;
use crate::relations::names::normalized;

const PUBLIC: &str = "public";

/// Replaces the schema `public` with the layer of each table. Dropping it instead would let a
/// WITH query hide the table.
pub(crate) fn resolve_public(planner: &Planner, statement: &mut Statement) -> Result<(), Error> {
    statement.walk_mut(&mut Public(planner)).break_value().map_or(Ok(()), Err)
}

struct Public<'a>(&'a Planner);

impl Public<'_> {
    fn layer(&self, table: &str) -> Result<Option<Layer>, Error> {
        if self.0.scope.saved_views()?.all.contains_key(table) {
            return Ok(Some(Layer::Gold));
        }
        let table = table.strip_suffix("__history").unwrap_or(table);
        Ok(self.0.scope.locate(&self.0.scope.search, table)?)
    }

    fn replace(&self, schema: &mut Ident, table: &Ident) -> ControlFlow<Error> {
        if normalized(schema) == PUBLIC {
            match self.layer(&normalized(table)) {
                Ok(layer) => {
                    layer.map_or(PUBLIC, |layer| layer.as_str()).clone_into(&mut schema.value)
                }
                Err(error) => return ControlFlow::Break(error),
            }
        }
        ControlFlow::Continue(())
    }
}

impl VisitorMut for Public<'_> {
    type Break = Error;

    fn pre_visit_relation(&mut self, name: &mut ObjectName) -> ControlFlow<Error> {
        match name.0.as_mut_slice() {
            [.., ObjectNamePart::Identifier(schema), ObjectNamePart::Identifier(table)] => {
                self.replace(schema, table)
            }
            _ => ControlFlow::Continue(()),
        }
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<Error> {
        select.projection.iter_mut().try_for_each(|item| match item {
            SelectItem::QualifiedWildcard(SelectItemQualifiedWildcardKind::ObjectName(name), _) => {
                self.pre_visit_relation(name)
            }
            _ => ControlFlow::Continue(()),
        })
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Error> {
        let Expr::CompoundIdentifier(parts) = expr else { return ControlFlow::Continue(()) };
        let [.., schema, table, _] = parts.as_mut_slice() else { return ControlFlow::Continue(()) };
        self.replace(schema, table)
    }
}
