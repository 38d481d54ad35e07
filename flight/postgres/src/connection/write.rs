//! Runs the statements that change views and tables.

use lakewright_query::views::{WriteStatement, IN_PLACE_HINT};
use pgwire::messages::response::TransactionStatus;

use super::settings::current;
use super::state::Connection;
use crate::error::{Result, SqlError, SqlState};

/// Returns the model that the comment before a statement of dbt names.
pub(super) fn dbt_model(sql: &str) -> Option<String> {
    let (comment, _) = sql.strip_prefix(r#"/* {"app": "dbt""#)?.split_once("*/")?;
    let (id, _) = comment.split_once(r#""node_id": "model."#)?.1.split_once('"')?;
    id.split('.').nth(1).map(str::to_owned)
}

impl Connection<'_> {
    pub(super) async fn write(&mut self, statement: &WriteStatement) -> Result<()> {
        let tag = statement.tag();
        if self.session.options().is_read_only() {
            return Err(SqlState::READ_ONLY.error("cannot write in a read-only transaction"));
        }
        // dbt builds other models under a temporary name. This one would fail from its second run.
        if statement.new_table().is_some_and(|name| self.dbt_model.as_deref() == Some(name)) {
            let message = format!("incremental models are not supported: {IN_PLACE_HINT}");
            return Err(SqlState::NOT_SUPPORTED.error(message));
        }
        self.session.write(statement).await.map_err(|e| match SqlError::from(e) {
            // The session is read-only for this user, as it reports.
            e if e.state == SqlState::INSUFFICIENT_PRIVILEGE
                && self.session.options().reports_read_only() =>
            {
                SqlError { state: SqlState::READ_ONLY, ..e }
            }
            e => e,
        })?;
        let zone = current(&self.session, "timezone");
        if statement.stores_query() && zone != "UTC" {
            let message = format!("stored rows are computed in UTC, not in time zone {zone}");
            self.out.notice("WARNING", &SqlState::SUCCESS.error(message))?;
        }
        if !self.is_in_script {
            self.autocommit().await?;
        }
        self.out.complete(tag)
    }

    /// Commits the changes that were made outside a transaction block.
    pub(super) async fn autocommit(&mut self) -> Result<()> {
        if self.status == TransactionStatus::Idle {
            self.session.commit().await?;
        }
        Ok(())
    }
}
