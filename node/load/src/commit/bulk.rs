//! Loads rows that bulk ingestion has staged as an upload.

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::extend_pack;
use lakewright_actors::packs::infer::Table;
use lakewright_actors::transaction::Transaction;
use lakewright_catalog::records::OperationKind;
use lakewright_proto::{boxed, Error, ErrorCode};
use serde_json::json;

use super::{abandon, wait};
use crate::destination::{stream, Destination};
use crate::host::Lake;
use crate::invalid;

/// Staged rows with declared types.
pub struct Bulk<'a> {
    /// The destination and the columns of the rows.
    pub table: &'a Table,
    /// The name of the upload.
    pub upload: &'a str,
    /// The number of rows.
    pub rows: u64,
    /// Whether they replace those of the table.
    pub replaces: bool,
    /// Replaces the default entry in the table's log.
    pub summary: Option<&'a str>,
}

impl Bulk<'_> {
    /// Loads the rows in a transaction. `check` runs once the table is locked.
    ///
    /// # Errors
    /// Fails if any row is rejected. Only an append then keeps the other rows.
    #[boxed]
    pub async fn load(
        &self,
        lake: &Lake,
        check: &(dyn Fn() -> Result<(), Error> + Sync),
    ) -> Result<(), Error> {
        let (name, sent) = (&self.table.name, self.rows);
        let summary =
            self.summary.map_or_else(|| format!("bulk ingestion of {sent} rows"), str::to_owned);
        let transaction = lake.begin(name, OperationKind::Load, summary).await?;
        let span = super::span(lake, name, &transaction);
        super::traced(span, self.load_within(lake, transaction, check)).await
    }

    #[boxed]
    async fn load_within(
        &self,
        lake: &Lake,
        mut transaction: Transaction,
        check: &(dyn Fn() -> Result<(), Error> + Sync),
    ) -> Result<(), Error> {
        let (name, sent) = (&self.table.name, self.rows);
        let written = match check() {
            Ok(()) => Box::pin(self.write(lake, &mut transaction)).await,
            Err(e) => Err(e),
        };
        let (pinned, rejected) = match written {
            Ok(written) => written,
            Err(e) => return Err(abandon(transaction, e).await),
        };
        if rejected > 0 && self.replaces && lake.is_upgraded()? {
            let why = format!(
                "{rejected} of {sent} rows were rejected, so {name} was not replaced; see \
                 system.dead_letters"
            );
            return Err(abandon(transaction, invalid(why)).await);
        }
        Box::pin(transaction.commit(Vec::new())).await?;
        if let Some(hash) = pinned {
            lake.host.after_pin(&*lake.pack(&hash)?).await;
        }
        if rejected > 0 {
            return Err(invalid(format!(
                "{rejected} of {sent} rows were rejected and the rest were written to {name}; see \
                 `lakewright deadletter list`"
            )));
        }
        Ok(())
    }

    /// Returns the hash of any new pack version, and the number of rejected rows.
    async fn write(
        &self,
        lake: &Lake,
        transaction: &mut Transaction,
    ) -> Result<(Option<String>, u64), Error> {
        let to = Destination::find(lake, &self.table.name, false)?;
        let known = to.stored.as_ref().map(|stored| stored.files.clone()).unwrap_or_default();
        let mut files = extend_pack(self.table, known, true)?.files;
        let (target, row_keys) = match &to.stored {
            Some(stored) => {
                let is_declared = stored.identity == Identity::Declared;
                (stored.clone(), !is_declared && to.row_keys().unwrap_or(true))
            }
            None => {
                let target = to.bind(lake, files.unwrap_or_default())?;
                files = Some(target.files.clone());
                (target, true)
            }
        };
        let pinned = match files {
            Some(files) => Some(lake.host.store_pack(files, None, false).await?),
            None => None,
        };
        // Until all nodes are upgraded, the run itself deletes the old rows.
        let is_atomic = lake.is_upgraded()?;
        let mode = if self.replaces && !is_atomic { "replacement" } else { "changes" };
        let stream = stream(&target.entity, None);
        let config = json!({
            "url": format!("upload:{}", self.upload), "pattern": "**", "stream": stream,
            "mode": mode, "row_keys": row_keys, "settle_ms": 0, "poll_ms": 10,
        });
        let connector = to.connect(lake, &config).await?;
        let current = to.table.and_then(|table| table.pack).filter(|_| self.replaces && is_atomic);
        if let Some(current) = &current {
            Box::pin(transaction.replace(pinned.as_ref().unwrap_or(current), &connector)).await?;
        } else if let Some(hash) = &pinned {
            Box::pin(transaction.pin(hash, &connector)).await?;
        }
        let id = Box::pin(transaction.start_run(&connector, stream, &config)).await?;
        let counts = wait(lake, id, |_| {}).await?.counts;
        if counts.read < self.rows {
            let message =
                format!("only {} of {} staged rows could be read", counts.read, self.rows);
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        Ok((pinned, counts.rejected))
    }
}
