//! Reads a table in the order of its blocks, which costs the server little more than a plain `COPY`.
//!
//! A row keeps its `ctid` until it is updated, and the WAL then has the row, or until its table is
//! rewritten, which gives the table another data file. The ranges therefore need no common snapshot,
//! but each is valid only if the file is still the same after it was read.
//!
//! An asynchronous commit moves a row before its WAL is flushed, and a crash moves it back. A copy
//! therefore ends only when that WAL is flushed, and does not resume after a crash.

use std::sync::Arc;

use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use tokio_postgres::{Client, Row};

use super::page::Page;
use super::position::Address;
use super::server::query_error;
use super::session::Session;
use super::table::Table;

/// Limits the time for which a range of dead or filtered rows occupies the shared connection.
const MAX_BLOCKS: usize = 4_096;
/// A block of 8 KiB has fewer rows than this. A smaller page may have to end within a block.
const BLOCK_ROWS: usize = 300;

/// A table that stores rows.
struct Leaf {
    id: u32,
    name: String,
    file: u32,
    /// Its size when reading began. The WAL has the rows of later blocks.
    blocks: u32,
    statistics_since: i64,
}

/// The unread part of a table.
#[derive(Clone)]
pub struct Blocks {
    /// In order of their IDs.
    leaves: Arc<[Leaf]>,
    current: usize,
    pub next: Address,
    /// The number of blocks in about one page.
    width: usize,
}

impl Leaf {
    fn start(&self) -> Address {
        let Self { id, file, statistics_since, .. } = *self;
        Address { leaf: id, file, statistics_since, ..Address::default() }
    }

    /// Lists those of these tables that can be read by blocks.
    ///
    /// Servers before version 14 scan the whole table for each range. Privileges on single columns do
    /// not cover `ctid`, and those on a parent do not cover a query that names its child.
    async fn readable(client: &Client, ids: &[u32]) -> Result<Vec<Self>, SourceError> {
        let sql = "SELECT c.oid, c.oid::regclass::text, c.relfilenode,
                (pg_relation_size(c.oid) / current_setting('block_size')::int8)::oid,
                (SELECT coalesce(extract(epoch FROM stats_reset) * 1e6, 0)::int8
                    FROM pg_stat_bgwriter)
            FROM pg_class c JOIN pg_am a ON a.oid = c.relam
            WHERE c.oid = ANY($1) AND a.amname = 'heap'
                AND current_setting('server_version_num')::int >= 140000
                AND has_schema_privilege(c.relnamespace, 'USAGE')
                AND has_table_privilege(c.oid, 'SELECT') AND NOT row_security_active(c.oid)
            ORDER BY c.oid";
        let leaf = |row: &Row| {
            Ok(Self {
                id: row.try_get(0)?,
                name: row.try_get(1)?,
                file: row.try_get(2)?,
                blocks: row.try_get(3)?,
                statistics_since: row.try_get(4)?,
            })
        };
        let rows = client.query(sql, &[&ids]).await;
        rows.and_then(|rows| rows.iter().map(leaf).collect()).map_err(query_error)
    }

    /// Returns whether the name still refers to the same file, and to a part of `table`.
    async fn is_unchanged(&self, client: &Client, table: u32) -> Result<bool, SourceError> {
        let sql = "WITH RECURSIVE family(id) AS (
                SELECT oid FROM pg_class WHERE oid = to_regclass($1) AND relfilenode = $2
                UNION SELECT inhparent FROM family JOIN pg_inherits ON inhrelid = id)
            SELECT EXISTS (SELECT FROM family WHERE id = $3)";
        client.query_one_scalar(sql, &[&self.name, &self.file, &table]).await.map_err(query_error)
    }
}

impl Blocks {
    /// Starts or resumes a copy of the leaves whose ID is above `above`. Returns `None` if one cannot
    /// be read by blocks, or if `resumed` has lost its meaning.
    pub async fn open(
        client: &Client,
        table: &Table,
        above: Option<u32>,
        resumed: Option<Address>,
    ) -> Result<Option<Self>, SourceError> {
        let mut ids: Vec<u32> = table.partitions.iter().map(|leaf| leaf.id).collect();
        if !table.is_partitioned && !table.is_inherited() {
            ids.push(table.id);
        }
        ids.retain(|id| above.is_none_or(|above| *id > above));
        ids.retain(|id| resumed.is_none_or(|address| *id >= address.leaf));
        let leaves = Leaf::readable(client, &ids).await?;
        let Some(start) = leaves.first().map(Leaf::start) else { return Ok(None) };
        let next = resumed.unwrap_or(start);
        let is_valid = leaves.len() == ids.len()
            && (next.leaf, next.file) == (start.leaf, start.file)
            && next.statistics_since == start.statistics_since;
        Ok(is_valid.then(|| Self { leaves: leaves.into(), current: 0, next, width: 1 }))
    }

    pub fn has_ended(&self) -> bool {
        self.current == self.leaves.len()
    }

    /// Reads the next page, of at most `limit` rows. Returns `None` if the rows may have moved.
    pub async fn read(
        &mut self,
        session: &Session,
        table: &Table,
        limit: usize,
    ) -> Result<Option<Page>, SourceError> {
        let leaves = Arc::clone(&self.leaves);
        let leaf = &leaves[self.current];
        let Address { block: first, item, .. } = self.next;
        let end = first.saturating_add(self.width as u32).min(leaf.blocks);
        let range = format!("ctid >= '({first},{item})' AND ctid < '({end},0)'");
        let page = self.read_range(session, table, &range, end, limit).await?;
        if !leaf.is_unchanged(&session.client, table.id).await? {
            return Ok(None);
        }
        let passed = self.next.block.saturating_sub(first).max(1) as usize;
        // The margin keeps a somewhat denser range from being read twice.
        let fitting = passed * limit * 7 / 8 / page.rows().max(1);
        self.width = fitting.clamp(1, MAX_BLOCKS.min(passed * 8));
        if self.next.block >= leaf.blocks {
            self.current += 1;
            self.next = leaves.get(self.current).map_or(self.next, Leaf::start);
        }
        Ok(Some(page))
    }

    /// Reads a range that ends before block `end`, or the beginning of it that fits in a page.
    async fn read_range(
        &mut self,
        session: &Session,
        table: &Table,
        range: &str,
        end: u32,
        mut limit: usize,
    ) -> Result<Page, SourceError> {
        let columns = table.column_list();
        let name = &self.leaves[self.current].name;
        let rows = format!("FROM ONLY {name} WHERE {range} AND ({})", table.row_filter());
        let after_range = Address { block: end, item: 0, ..self.next };
        // The server would sort for `ORDER BY ctid`, so only a range that must be cut asks for it.
        if limit >= BLOCK_ROWS {
            let select = format!("SELECT {columns} {rows} LIMIT {limit}");
            let page = Page::read(session, &select, table.columns.len()).await?;
            if !page.is_full(limit) {
                self.next = after_range;
                return Ok(page);
            }
            // The server sends all rows up to the limit, even if they are discarded.
            limit = page.rows();
        }
        let select = format!("SELECT {columns}, ctid {rows} ORDER BY ctid LIMIT {limit}");
        let page = Page::read(session, &select, table.columns.len() + 1).await?;
        self.next = match page.is_full(limit) {
            true => page
                .get(page.rows() - 1, table.columns.len())
                .and_then(|ctid| self.next.after(ctid))
                .ok_or_else(|| retry("PostgreSQL sent a malformed ctid".to_owned()))?,
            false => after_range,
        };
        Ok(page)
    }
}
