//! The writes that Flight SQL had before it had transactions. Programs run them without ever
//! committing, so changes to views and access rules take effect at once.

use lakewright_proto::{invalid, Error};
use lakewright_query::activity::Statement;
use lakewright_query::tables::WriteStatement;
use lakewright_query::text::simplified;
use lakewright_query::views::{ViewName, ViewStatement};

use super::{Changed, Notice, SqlSession};
use crate::execution::running::Step;
use crate::session::command::identifier;
use crate::session::settings::strip_word;

/// The schemas that exist without `CREATE SCHEMA`.
const BUILT_IN: [&str; 5] = ["bronze", "silver", "gold", "platinum", "system"];

impl SqlSession {
    /// Runs a write of a Flight SQL client.
    pub(crate) async fn write_for_flight(
        &mut self,
        sql: &str,
        statement: &WriteStatement,
    ) -> Result<Changed, Error> {
        self.check_usable()?;
        self.caller.check_read_only()?;
        self.statement.iter().for_each(Statement::keep);
        if let Some(view) = statement.as_view().filter(|view| self.is_immediate(view)) {
            Box::pin(self.change_view(view)).await?;
            // A refresh only anticipates an automatic one.
            if !matches!(view, ViewStatement::Refresh(_)) {
                self.caller.transaction.mark_lasting(statement.tag(0));
            }
            return Ok(Changed::default());
        }
        let dropped = (statement.tag(0) == "DROP TABLE").then(|| dropped_table(sql)).flatten();
        let Some((schema, table)) = dropped else { return self.write(statement).await };
        if self.service.is_sent_table(&self.caller, schema.as_deref(), &table)? {
            return self.service.drop_table(&self.caller, &table).map(|()| Changed::default());
        }
        let changed = self.write(statement).await?;
        self.caller.state.dropped.lock().note_sql_drop(&table);
        Ok(changed)
    }

    /// Returns whether a released program could have run the statement in this state.
    fn is_immediate(&self, view: &ViewStatement) -> bool {
        let in_own_schema = |name: &ViewName| match name.0.as_slice() {
            [.., schema, _] => !BUILT_IN.contains(&schema.as_str()),
            _ => false,
        };
        let has_savepoint = self.caller.transaction.state.lock().has_savepoint();
        !self.caller.may_write
            || self.draft().is_transparent()
                && !has_savepoint
                && !view.names().into_iter().any(in_own_schema)
                && self.obstacle(view).is_none()
    }

    /// Returns why a statement cannot take effect at once.
    fn obstacle(&self, view: &ViewStatement) -> Option<&'static str> {
        let options = self.options();
        let builds = view.stored_query().is_some() || matches!(view, ViewStatement::Refresh(_));
        if matches!(view, ViewStatement::Access(_)) && options.transaction {
            return Some("a change of access could not be rolled back");
        }
        (builds && options.snapshot.is_some())
            .then_some("this transaction's snapshot would not include the materialized view's rows")
    }

    async fn change_view(&mut self, view: &ViewStatement) -> Result<(), Error> {
        let (service, caller, options) = (&self.service, &self.caller, self.options());
        let _slot = self.admit_write(caller, Step::Statement).await?;
        let views = service.view_store()?;
        options.require_writable()?;
        if let Some(why) = self.obstacle(view) {
            return Err(invalid(format!("{why}; run COMMIT first")));
        }
        let notices = views.change(&caller.who, options.schema, view).await?;
        if let (Some(logged), Some(sql)) = (&self.statement, view.stored_query()) {
            service.note_sources(caller, logged, sql).await;
        }
        self.notices.extend(notices.into_iter().map(Notice::plain));
        Ok(())
    }
}

/// Returns the schema and name in the plain `DROP TABLE` with which pandas replaces a table.
fn dropped_table(sql: &str) -> Option<(Option<String>, String)> {
    let text = simplified(sql).ok()?;
    let name = strip_word(&text, "drop table")?.trim_end_matches([';', ' ']);
    Some(match name.split_once('.') {
        Some((schema, table)) => (Some(identifier(schema).ok()?), identifier(table).ok()?),
        None => (None, identifier(name).ok()?),
    })
}
