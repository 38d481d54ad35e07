//! Keeps plans alive, so that later queries of a session reuse the marts that they have planned.

use lakewright_proto::Error;
use lakewright_query::{Planned, QuerySession};
use tokio::sync::Mutex;

/// The plans of one request or check.
#[derive(Default)]
pub(crate) struct Plans(Mutex<Vec<Planned>>);

impl Plans {
    pub(crate) async fn plan(&self, session: &QuerySession, sql: &str) -> Result<Planned, Error> {
        let planned = session.plan(sql).await?;
        self.0.lock().await.push(planned.clone());
        Ok(planned)
    }
}
