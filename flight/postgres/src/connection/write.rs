//! Runs the statements that change views and tables.

use std::collections::BTreeSet;

use arrow::array::RecordBatch;
use futures::{SinkExt as _, StreamExt as _};
use lakewright_flight::SqlSession;
use lakewright_proto::Error;
use lakewright_query::tables::WriteStatement;
use lakewright_query::views::ViewName;
use lakewright_query::COMPATIBILITY;
use pgwire::messages::copy::CopyInResponse;
use pgwire::messages::response::TransactionStatus;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::settings::current;
use super::state::Connection;
use crate::error::{Result, SqlError, SqlState};
use crate::statement::command::CopyFrom;
use crate::statement::copy::input::Decoder;
use crate::transport::CopyReply;
use crate::values::columns::Column;

/// Runs a statement and returns the number of rows that it has changed.
async fn run(session: &mut SqlSession, statement: &WriteStatement) -> Result<u64> {
    let done = session.write(statement).await;
    done.map_err(|e| match SqlError::from(e) {
        // Released clients expect the error of a read-only server.
        e if e.state == SqlState::INSUFFICIENT_PRIVILEGE
            && !statement.changes_access()
            && current(session, COMPATIBILITY) != "on" =>
        {
            SqlError { state: SqlState::READ_ONLY, ..e }
        }
        e => e,
    })
}

async fn next_data(requests: &mpsc::Sender<CopyReply>) -> Result<Option<Vec<u8>>> {
    let (reply, data) = oneshot::channel();
    // If this fails, so does receiving the reply.
    let _ = requests.send(reply).await;
    data.await.map_err(|_| SqlState::CONNECTION_FAILURE.fatal("the connection is closed"))?
}

impl Connection<'_> {
    pub(super) async fn write(&mut self, statement: &WriteStatement) -> Result<()> {
        let warned = self.session.draft().warnings();
        let rows = run(&mut self.session, statement).await?;
        self.complete_write(statement, rows, warned).await
    }

    /// Decodes the client's data while the engine writes the previous batch.
    pub(super) async fn copy_from(&mut self, copy: CopyFrom) -> Result<()> {
        let columns = Column::all(&*self.session.describe(&copy.sql).await?)?;
        let mut decoder = Decoder::new(&copy.format, &columns)?;
        let (mut batches, received) =
            futures::channel::mpsc::channel::<std::result::Result<RecordBatch, Error>>(0);
        // The client is asked for data only once the engine has accepted the statement.
        let (accept, accepted) = oneshot::channel();
        let rows = futures::stream::once(async move {
            let _ = accept.send(());
            received
        });
        let statement =
            WriteStatement::copy(ViewName(copy.table), copy.columns, rows.flatten().boxed());
        let (is_binary, width) = (copy.format.is_binary(), columns.len());
        let (out, requests, patience) = (&mut *self.out, &self.copy_requests, self.cursor_lifetime);
        let feed = async {
            if accepted.await.is_err() {
                return Ok(());
            }
            out.send(&CopyInResponse::new(
                is_binary.into(),
                width as i16,
                vec![is_binary.into(); width],
            ))?;
            out.flush().await?;
            while !batches.is_closed() {
                let data = timeout(patience, next_data(requests)).await.map_err(|_| {
                    SqlState::QUERY_CANCELED
                        .error("COPY received no data within flight.query_timeout")
                })??;
                if let Some(batch) = decoder.push(data.as_deref())? {
                    // The engine reports why it has stopped reading.
                    let _ = batches.feed(Ok(batch)).await;
                }
                if data.is_none() {
                    batches.close_channel();
                }
            }
            Ok::<(), SqlError>(())
        };
        let warned = self.session.draft().warnings();
        let (rows, ()) = tokio::try_join!(run(&mut self.session, &statement), feed)?;
        self.complete_write(&statement, rows, warned).await
    }

    async fn complete_write(
        &mut self,
        statement: &WriteStatement,
        rows: u64,
        warned: BTreeSet<String>,
    ) -> Result<()> {
        let draft = self.session.draft();
        // In a transaction block, released clients expect these errors from `COMMIT`.
        let defers = self.status != TransactionStatus::Idle
            && current(&self.session, "defer_write_errors") == "on";
        if let Some(e) = draft.failure().filter(|_| !defers) {
            return Err(e.clone().into());
        }
        for warning in &draft.warnings() - &warned {
            self.out.notice("WARNING", &SqlState::SUCCESS.error(warning))?;
        }
        let zone = current(&self.session, "timezone");
        if statement.stores_query() && zone != "UTC" {
            let message = format!("stored rows are computed in UTC, not in time zone {zone}");
            self.out.notice("WARNING", &SqlState::SUCCESS.error(message))?;
        }
        if self.is_last {
            self.autocommit().await?;
        }
        self.out.complete(statement.tag(rows))
    }

    /// Commits the changes that were made outside a transaction block.
    pub(super) async fn autocommit(&mut self) -> Result<()> {
        if self.status == TransactionStatus::Idle {
            for notice in self.session.commit(&self.is_final).await? {
                self.out.notice("NOTICE", &SqlState::SUCCESS.error(&notice))?;
            }
        }
        Ok(())
    }
}
