//! Passes writes, and the data of `COPY FROM`, to the session.

use arrow::array::RecordBatch;
use futures::{SinkExt as _, StreamExt as _};
use lakewright_flight::Changed;
use lakewright_proto::Error;
use lakewright_query::tables::WriteStatement;
use lakewright_query::views::ViewName;
use pgwire::messages::copy::CopyInResponse;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::state::Connection;
use crate::error::{Result, SqlError, SqlState};
use crate::statement::command::CopyFrom;
use crate::statement::copy::input::Decoder;
use crate::transport::CopyReply;
use crate::values::columns::Column;

async fn next_data(requests: &mpsc::Sender<CopyReply>) -> Result<Option<Vec<u8>>> {
    let (reply, data) = oneshot::channel();
    // If this fails, so does receiving the reply.
    let _ = requests.send(reply).await;
    data.await.map_err(|_| SqlState::CONNECTION_FAILURE.fatal("the connection is closed"))?
}

impl Connection<'_> {
    /// Runs a statement, and commits it if it is the last of its exchange.
    pub(super) async fn write(&mut self, statement: &WriteStatement) -> Result<Changed> {
        let changed = match self.is_last {
            true => self.session.write_alone(statement).await?,
            false => self.session.write(statement).await?,
        };
        self.follow_session().map(|()| changed)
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
        let is_binary = copy.format.is_binary();
        let width = columns.len();
        let out = &mut *self.out;
        let requests = &self.copy_requests;
        let patience = self.cursor_lifetime;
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
        let session = &mut self.session;
        let write = async { session.write(&statement).await.map_err(SqlError::from) };
        let (changed, ()) = tokio::try_join!(write, feed)?;
        self.end_write().await?;
        self.out.complete(statement.tag(changed.rows))
    }

    async fn end_write(&mut self) -> Result<()> {
        match self.is_last {
            true => self.autocommit().await,
            false => self.follow_session(),
        }
    }

    /// Commits the changes that were made outside a transaction block.
    pub(super) async fn autocommit(&mut self) -> Result<()> {
        self.session.autocommit().await?;
        self.follow_session()
    }
}
