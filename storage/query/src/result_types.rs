//! Chooses the types in which a session returns results, and keeps those of stored SQL.

use arrow_schema::SchemaRef;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::command::PinViews;
use lakewright_proto::Error;
use lakewright_sql::typing::{self, ResultTypes};

use crate::failure::query_error;
use crate::session::QuerySession;

impl QuerySession {
    /// Returns the result types of the statements that this session plans.
    pub(crate) fn result_types(&self) -> ResultTypes {
        let (scope, settings) = (&self.scope, &self.scope.session_settings);
        match (settings.is_postgres, settings.has_postgres_types()) {
            // Planning has already reported any error.
            _ if self.is_in_model().unwrap_or(false) => ResultTypes::Model,
            _ if scope.overlay.pack.is_some() || !scope.views.enclosing.is_empty() => {
                ResultTypes::Stored
            }
            (false, _) => ResultTypes::Arrow,
            (true, false) => ResultTypes::Listener,
            (true, true) => ResultTypes::Postgres,
        }
    }

    /// Adapts the plan of a view, mart or model, so that its columns keep their types.
    pub(crate) fn keep_stored_types(&self, plan: LogicalPlan) -> Result<LogicalPlan, Error> {
        let (overlay, enclosing) = (&self.scope.overlay, &self.scope.views.enclosing);
        let mart = overlay.chain.last();
        let adapted = if overlay.pack.as_ref().is_some_and(|own| own.pack.name() != PinViews::PACK)
        {
            match mart {
                Some((layer, name)) => {
                    self.keep_division(plan, self.table_schema(*layer, name).ok())
                }
                None => typing::keep_integers(plan).and_then(|p| typing::keep_fractions(p.data)),
            }
        } else if self.is_in_model()? {
            typing::keep_model_types(plan)
        } else if let Some(name) = enclosing.last().or(mart.map(|(_, name)| name)) {
            let plan = match self.views()?.all.get(name).filter(|view| !view.postgres_division) {
                Some(view) => self.keep_division(plan, Some(view.schema())),
                None => Ok(plan),
            };
            match enclosing.len() == 1 && self.scope.session_settings.has_postgres_types() {
                true => plan.and_then(|plan| typing::keep_listed_types(plan, &self.state)),
                false => plan,
            }
        } else {
            Ok(plan)
        };
        adapted.map_err(|e| query_error(&e))
    }

    /// Keeps the fractions of quotients, and truncates those that are stored as integers.
    fn keep_division(&self, plan: LogicalPlan, stored: Option<SchemaRef>) -> DfResult<LogicalPlan> {
        let plan = typing::keep_fractions(plan)?;
        let Some(stored) = stored else { return Ok(plan) };
        let truncated = typing::keep_integers(plan.clone())?;
        if !truncated.transformed {
            return Ok(plan);
        }
        let typed = typing::assign(&plan, &self.state, ResultTypes::Stored)?.plan;
        let changes = typed.schema().fields().iter().enumerate().any(|(at, new)| {
            // A view's column list can rename its columns.
            let old =
                stored.fields().find(new.name()).map(|(_, old)| old).or(stored.fields().get(at));
            new.data_type().is_floating()
                && plan.schema().field(at).data_type().is_integer()
                && old.is_some_and(|old| old.data_type().is_integer())
        });
        Ok(if changes { truncated.data } else { plan })
    }
}
