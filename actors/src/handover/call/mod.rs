//! The messages between the two nodes of a task.

mod records;
mod wire;

use std::fmt::Display;
use std::time::Duration;

use arrow_array::RecordBatch;
use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_storage::parquet::{Pages, WirePage};
use lakewright_storage::silver::MergeBatch;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::mpsc;

pub(crate) use self::records::is_portable;
use super::columns;
use crate::error::WorkError;

/// The time that the other node has for a step. Keepalives detect a dead node sooner.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);

/// A larger batch takes several messages, of which only the last has a head.
const MAX_BODY: usize = 16 << 20;

/// One message of a call.
pub struct Message {
    /// A MessagePack value.
    pub head: Bytes,
    /// An Arrow IPC stream of one batch, or nothing.
    pub body: Bytes,
}

/// The messages from the other node.
pub type Messages = BoxStream<'static, Result<Message, WorkError>>;

impl Message {
    pub(crate) fn new(head: &impl Serialize) -> Result<Self, WorkError> {
        Ok(Self { head: rmp_serde::to_vec_named(head).map_err(failed)?.into(), body: Bytes::new() })
    }

    fn head<T: DeserializeOwned>(&self) -> Result<T, WorkError> {
        rmp_serde::from_slice(&self.head).map_err(failed)
    }
}

/// Returns the error of a task, which a repetition may not have.
pub(crate) fn failed(e: impl Display) -> WorkError {
    WorkError::restart(e.to_string())
}

/// One end of a call.
pub(crate) struct Call {
    sender: mpsc::Sender<Message>,
    received: Messages,
    pub(crate) compresses: bool,
}

/// The compressed payloads of a batch, as the values, plain size and bytes of each page.
type Payloads = Vec<(u32, u64, Bytes)>;

impl Call {
    pub(crate) fn new(sender: mpsc::Sender<Message>, received: Messages, compresses: bool) -> Self {
        Self { sender, received, compresses }
    }

    async fn put(&mut self, message: Message) -> Result<(), WorkError> {
        match tokio::time::timeout(STEP_TIMEOUT, self.sender.send(message)).await {
            Ok(Ok(())) => Ok(()),
            // The call has ended, and its last response gives the reason.
            Ok(Err(_)) => self.next().await.and(Err(failed("the call ended early"))),
            Err(_) => Err(failed("it did not respond in time")),
        }
    }

    async fn next(&mut self) -> Result<Message, WorkError> {
        let next = tokio::time::timeout(STEP_TIMEOUT, self.received.try_next()).await;
        let next = next.map_err(|_| failed("it did not respond in time"))?;
        next?.ok_or_else(|| failed("the call ended early"))
    }

    pub async fn send(&mut self, head: &(impl Serialize + Sync)) -> Result<(), WorkError> {
        self.put(Message::new(head)?).await
    }

    pub async fn receive<T: DeserializeOwned>(&mut self) -> Result<T, WorkError> {
        self.next().await?.head()
    }

    /// Like [`Self::receive`], but without a time limit, because the caller waits for other work.
    pub async fn wait<T: DeserializeOwned>(&mut self) -> Result<T, WorkError> {
        self.received.try_next().await?.ok_or_else(|| failed("the call ended early"))?.head()
    }

    /// Waits until the other node ends the call.
    pub async fn ended(&mut self) {
        while let Some(Ok(_)) = self.received.next().await {}
    }

    pub async fn send_batch(
        &mut self,
        head: &(impl Serialize + Sync),
        batch: &RecordBatch,
    ) -> Result<(), WorkError> {
        let mut body = wire::encode(batch, self.compresses).map_err(failed)?;
        while body.len() > MAX_BODY {
            self.put(Message { head: Bytes::new(), body: body.split_to(MAX_BODY) }).await?;
        }
        self.put(Message { body, ..Message::new(head)? }).await
    }

    pub async fn receive_batch<T: DeserializeOwned>(
        &mut self,
    ) -> Result<(T, RecordBatch), WorkError> {
        let mut message = self.next().await?;
        let mut earlier = Vec::new();
        while message.head.is_empty() {
            earlier.extend_from_slice(&message.body);
            message = self.next().await?;
        }
        if !earlier.is_empty() {
            earlier.extend_from_slice(&message.body);
            message.body = earlier.into();
        }
        Ok((message.head()?, wire::decode(message.body).map_err(failed)?))
    }

    /// Sends validated rows.
    pub async fn send_rows(&mut self, batches: Vec<MergeBatch>) -> Result<(), WorkError> {
        self.send(&batches.len()).await?;
        for batch in batches {
            let (rows, pages) =
                columns::join(batch.strip_payloads()?, usize::MAX).map_err(failed)?;
            let pages = pages.iter().flat_map(|pages| pages.wire_pages());
            let payloads: Payloads =
                pages.map(|page| (page.rows, page.plain, page.bytes)).collect();
            self.send_batch(&payloads, &rows).await?;
        }
        Ok(())
    }

    pub async fn receive_rows(&mut self) -> Result<Vec<MergeBatch>, WorkError> {
        let mut batches = Vec::new();
        for _ in 0..self.receive::<usize>().await? {
            let (payloads, rows) = self.receive_batch::<Payloads>().await?;
            let mut pages = Pages::default();
            for (rows, plain, bytes) in payloads {
                pages.push(WirePage { rows, plain, bytes });
            }
            batches.push(columns::decode(&rows, &mut std::iter::once(pages)).map_err(failed)?);
        }
        Ok(batches)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::{ArrayRef, Int64Array};
    use futures::stream;

    use super::*;

    #[tokio::test]
    async fn a_large_batch_takes_several_messages() {
        let (sender, mut sent) = mpsc::channel::<Message>(8);
        let received = stream::poll_fn(move |cx| sent.poll_recv(cx));
        let received = received.inspect(|message| assert!(message.body.len() <= MAX_BODY));
        let mut echo = Call::new(sender, received.map(Ok).boxed(), false);
        let numbers: ArrayRef = Arc::new(Int64Array::from_iter_values(0..MAX_BODY as i64 / 4));
        let batch = RecordBatch::try_from_iter([("n", numbers)]).unwrap();
        echo.send_batch(&7, &batch).await.unwrap();
        assert_eq!(echo.receive_batch::<u8>().await.unwrap(), (7, batch));
    }
}
