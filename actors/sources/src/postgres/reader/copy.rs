//! Starts, resumes and pages through the copy of a table.

use std::sync::Arc;
use std::time::Instant;

use lakewright_connector::{Fetch, SourceError, SourceNotice};
use lakewright_proto::RecordOperation::Upsert;

use super::{Step, TableReader};
use crate::common::positions;
use crate::postgres::blocks::Blocks;
use crate::postgres::definition::{CheckedColumns, Definition, Repair};
use crate::postgres::pager::{Pager, Place, Selection};
use crate::postgres::position::Position;
use crate::postgres::records::Records;
use crate::postgres::server::{self, wait};
use crate::postgres::table::Table;
use crate::postgres::wal::changes::WalPosition;

impl TableReader {
    /// Starts a copy that replaces the table's rows, and follows the WAL from the current LSN.
    pub(super) async fn replace(
        &mut self,
        notice: Option<SourceNotice>,
    ) -> Result<Fetch, SourceError> {
        // A stream that cannot read its table must not get a position, which would hold the slot.
        self.table.probe(&self.session.client).await?;
        let now = server::now(&self.session.client).await?;
        let version = self.position.place.version;
        let is_keyless = self.table.is_keyless();
        if is_keyless && now.is_standby {
            return Err(SourceError::fatal(format!(
                "table {} has no key, so it cannot be copied from a standby; add a primary key, \
                 or connect to the primary",
                self.table.sql()
            )));
        } else if is_keyless && self.has_rows {
            return self.clear(notice);
        }
        self.position = Position {
            place: WalPosition { lsn: now.lsn, version, ..WalPosition::default() },
            shape: self.table.shape(),
            definition: Some(Definition::of(&self.table)),
            columns: Some(CheckedColumns::of(&self.table)),
            horizon: Some(self.survey.horizon),
            routes: self.table.routes.clone(),
            copy: Some(Vec::new()),
            full: self.full.unwrap_or_default(),
            is_repair: self.position.is_repair,
            omission: self.position.omission,
            retention: self.position.retention,
            ..Position::default()
        };
        self.has_followed = false;
        self.mark_verified(now.at);
        self.resume_copy().await?;
        self.exporting = self.has_rows.then(|| positions::encode(&self.position)).transpose()?;
        if !is_keyless {
            self.position.identity = self.table.identity();
        }
        self.progress(notice)
    }

    /// Starts a copy that replaces the table's rows and keeps the place in the WAL. Until it ends,
    /// the stored position has the old definition, so an interrupted copy is repeated.
    pub(super) async fn reconcile(
        &mut self,
        notice: Option<SourceNotice>,
    ) -> Result<Fetch, SourceError> {
        if self.table.is_keyless() {
            return self.replace(notice).await;
        }
        self.resume_copy().await?;
        self.exporting = Some(positions::encode(&self.position)?);
        self.accept_definition();
        self.begin_copy(false);
        self.position.is_repair = true;
        self.progress(notice)
    }

    fn begin_copy(&mut self, is_one_row: bool) {
        self.position.shape = self.table.shape();
        self.position.copy = Some(Vec::new());
        self.position.columns = Some(CheckedColumns::of(&self.table));
        self.position.copies_one_row = is_one_row;
    }

    fn accept_definition(&mut self) {
        self.position.definition = Some(Definition::of(&self.table));
        self.position.horizon = Some(self.survey.horizon);
        self.position.truncated_by = None;
        self.position.written.retain(|id| !self.table.has_partition(*id));
    }

    /// Returns whether a partition has delivered rows and is gone, even if no poll has seen it.
    async fn has_lost_partition(&self) -> Result<bool, SourceError> {
        let lacks_one =
            |table: &Table| self.position.written.iter().any(|id| !table.has_partition(*id));
        if !lacks_one(&self.table) {
            return Ok(false);
        }
        // The partition can also be newer than the poll.
        let current = self.session.describe().await?.table(&self.stream)?;
        Ok(lacks_one(&current))
    }

    /// Starts a copy if DDL has changed rows. The WAL must be drained first, so that no change with
    /// the old definition follows the copy.
    pub(super) async fn repair(&mut self) -> Result<Option<Fetch>, SourceError> {
        let shape = self.position.shape;
        let mut repair = match &self.position.definition {
            Some(definition) => definition.repair(shape, &self.table),
            None => {
                (shape != self.table.shape()).then_some(Repair::Replace("a column was altered"))
            }
        };
        if !matches!(repair, Some(Repair::Replace(_))) && self.has_lost_partition().await? {
            repair = Some(Repair::Replace("a partition was added and removed again"));
        }
        if self.table.is_keyless() && !matches!(repair, None | Some(Repair::Replace(_))) {
            repair = Some(Repair::Replace("it has no key, and its columns or partitions changed"));
        }
        if let Some(Repair::Replace(why)) = repair {
            self.position.is_repair = true;
            let notice = self.gap(why);
            return self.replace(Some(notice)).await.map(Some);
        }
        let Position { definition, horizon, truncated_by, .. } = self.position;
        if definition.is_some_and(|old| old.is_rewritten(&self.table))
            && !self.table.stayed_logged(&self.session.client, horizon, truncated_by).await?
        {
            let is_explained = repair.is_some() || truncated_by.is_some();
            let notice =
                (!is_explained).then(|| self.gap("it was rewritten and may have been unlogged"));
            return self.reconcile(notice).await.map(Some);
        }
        let has_same_values = shape != 0
            && definition.is_some_and(|old| old.has_same_files(&self.table))
            && self.position.columns.is_some_and(|old| old.has_same_values(&self.table));
        self.accept_definition();
        let above = match repair {
            None => return Ok(None),
            Some(Repair::NewPartitions(above)) => Some(above),
            Some(_) => None,
        };
        self.begin_copy(has_same_values);
        self.position.partitions_above = above;
        let was_attached =
            |above: u32| self.table.partitions.iter().any(|p| p.id > above && p.was_attached);
        let notice = above.is_some_and(was_attached).then(|| self.gap("a partition was attached"));
        self.progress(notice).map(Some)
    }

    pub(super) async fn resume_copy(&mut self) -> Result<Fetch, SourceError> {
        let client = &self.session.client;
        let now = server::now(client).await?;
        self.position.place.next_version(now.at);
        // A standby shows each transaction as soon as it has replayed the commit.
        let xid = match now.is_standby {
            true => None,
            false => Some(server::abort_transaction(client).await?),
        };
        self.position.history.get_or_insert_default().aborted = xid;
        self.step = Step::Settle(xid);
        Ok(Fetch::Again)
    }

    pub(super) async fn settle(&mut self, below: Option<i64>) -> Result<Fetch, SourceError> {
        let client = &self.session.client;
        if let Some(below) = below
            && !server::has_settled(client, below).await?
        {
            return Err(wait(
                "transactions that were open when the copy started are still running",
            ));
        }
        if self.table.is_keyless() {
            return self.begin_scan().await;
        }
        let condition = match self.position.partitions_above {
            Some(above) => Some(self.table.in_partitions(client, above).await?),
            None => None,
        };
        if self.table.has_unproven_key && !self.position.copies_one_row {
            // The scan would hold up the other tables on the shared connection.
            self.table.check_key(&self.session.connect().await?, condition.as_deref()).await?;
        }
        let place = self.first_place().await?;
        self.begin_pages(condition.unwrap_or_else(|| "true".to_owned()), place)
    }

    /// Chooses the order of a copy, and finds where it resumes.
    async fn first_place(&self) -> Result<Place, SourceError> {
        let Position { copy, address, partitions_above, copies_one_row, .. } = &self.position;
        let key = copy.clone().unwrap_or_default();
        // An update can move a row to a block that was already read. A replacing copy would then
        // delete that row, until the WAL restores it.
        if self.exporting.is_some() || *copies_one_row || !key.is_empty() {
            return Ok(Place::Key(key));
        }
        let blocks = Blocks::open(&self.session.client, &self.table, *partitions_above, *address);
        Ok(blocks.await?.map_or(Place::Key(key), Place::Blocks))
    }

    pub(super) fn begin_pages(
        &mut self,
        condition: String,
        place: Place,
    ) -> Result<Fetch, SourceError> {
        let selection = Selection {
            session: Arc::clone(&self.session),
            table: Arc::clone(&self.table),
            condition,
            is_one_row: self.position.copies_one_row,
        };
        self.step = Step::Copy(Box::new(Pager::new(selection, place)));
        Ok(Fetch::Again)
    }

    pub(super) async fn copy(&mut self, mut pager: Box<Pager>) -> Result<Fetch, SourceError> {
        let page = pager.next().await;
        (self.position.copy, self.position.address) = match pager.place() {
            Place::Blocks(blocks) => (Some(Vec::new()), Some(blocks.next)),
            Place::Key(key) => (Some(key.clone()), None),
        };
        self.step = Step::Copy(pager);
        let Some(page) = page? else { return self.end_pages().await };
        let columns = &self.table.columns;
        let WalPosition { lsn, version, .. } = self.position.place;
        let places = self.table.key_positions();
        let mut records = Records::new(&self.stream, self.record_bytes).with_columns(columns);
        let mut key = vec![String::new(); places.len()];
        for row in 0..page.rows() {
            for (part, at) in key.iter_mut().zip(&places) {
                page.get(row, *at).ok_or_else(|| self.table.ambiguous_key())?.clone_into(part);
            }
            let values = columns.iter().enumerate().map(|(at, column)| (column, page.get(row, at)));
            records.push((&key, version, lsn), Upsert, values);
        }
        self.finish_batch(records)
    }

    async fn end_pages(&mut self) -> Result<Fetch, SourceError> {
        let client = &self.session.client;
        let now = server::now(client).await?;
        if self.position.address.is_none() || now.is_standby {
            return self.end_copy();
        }
        let until = server::insert_lsn(client).await?;
        if now.lsn < until {
            // The WAL writer flushes an incomplete page only up to the end of a transaction.
            server::abort_transaction(client).await?;
        }
        self.step = Step::Flush(until);
        Ok(Fetch::Again)
    }

    pub(super) async fn end_flushed_copy(&mut self, until: u64) -> Result<Fetch, SourceError> {
        match server::now(&self.session.client).await?.lsn >= until {
            true => self.end_copy(),
            false => Err(wait("the server has not flushed the changes during the copy")),
        }
    }

    pub(super) fn end_copy(&mut self) -> Result<Fetch, SourceError> {
        self.position.copy = None;
        self.position.partitions_above = None;
        self.position.address = None;
        self.position.copies_one_row = false;
        self.stale_at = Instant::now();
        if self.exporting.take().is_some() {
            self.step = Step::EndExport(self.report_position()?);
            return Ok(Fetch::Again);
        }
        self.step = if self.is_sample { Step::Rest } else { Step::Poll };
        self.progress(None)
    }
}
