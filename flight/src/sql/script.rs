//! Runs an update that has several writes, as ADBC's `executescript` sends it.

use lakewright_proto::Error;
use lakewright_query::statement::Sql;
use lakewright_query::tables::WriteStatement;

use super::calls::FlightSql;
use crate::direct::request::WriteRequest;
use crate::session::command::Command;
use crate::session::store::Caller;

/// Returns the statements of a script, or `None` unless there are several and each is a write.
fn writes_of(script: &Sql) -> Result<Option<Vec<WriteStatement>>, Error> {
    // The parser reports an invalid token.
    let parts = script.split().unwrap_or_default();
    if parts.len() < 2 {
        return Ok(None);
    }
    let mut writes = Vec::new();
    for (part, _) in &parts {
        let Command::Write(statement) = Command::parse(part)? else { return Ok(None) };
        statement.require_parameters(0)?;
        writes.push(*statement);
    }
    // Access statements are parsed as one change.
    Ok(Some(writes).filter(|writes| !writes.iter().all(WriteStatement::changes_access)))
}

impl FlightSql {
    /// Executes an update that is not prepared. All its writes succeed or fail together.
    pub(super) async fn update_script(&self, caller: &Caller, sql: Sql) -> Result<i64, Error> {
        match writes_of(&sql).inspect_err(|e| self.parts.record_failure(caller, &sql, e))? {
            Some(writes) => {
                let count = self.write_all(caller, &sql, WriteRequest::Script(&writes)).await?;
                Ok(i64::try_from(count).unwrap_or(i64::MAX))
            }
            None => self.update(caller, sql, None).await,
        }
    }
}
