//! Finds the version at which queries read a Silver table, which excludes uncommitted loads.

use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_storage::error::Result;

use crate::keyspace::{LoadSpans, LoadingTables};
use crate::records::{LoadingTable, Table};
use crate::state::view::{Read as _, View};

impl View<'_> {
    /// Returns the Silver table whose loads hide a table: itself, or the base of a change table.
    fn loaded_table(&self, table: &Table) -> Result<Option<Table>> {
        if table.layer != Layer::Silver {
            return Ok(None);
        }
        if table.buckets > 0 {
            return Ok(Some(table.clone()));
        }
        let name = table.name.strip_suffix("__changes").unwrap_or(&table.name);
        let base = self.table_by_name(table.tenant_id, Layer::Silver, name)?;
        Ok(base.filter(|base| base.changes == Some(table.id)))
    }

    /// Returns the state before an unfinished load, if one hides the latest changes of a table.
    pub fn loading(&self, table: &Table) -> Result<Option<LoadingTable>> {
        match self.loaded_table(table)? {
            Some(base) => self.get::<LoadingTables>(&(base.tenant_id, base.id)),
            None => Ok(None),
        }
    }

    /// Returns the last version up to `version` at which a table had only committed rows.
    pub fn committed_version(&self, table: &Table, version: u64) -> Result<u64> {
        let Some(base) = self.loaded_table(table)? else { return Ok(version) };
        // The caller's record may be older than this view.
        let Some(base) = self.table_by_name(base.tenant_id, Layer::Silver, &base.name)? else {
            return Ok(version);
        };
        let loading = self.get::<LoadingTables>(&(base.tenant_id, base.id))?;
        if let Some(loading) = loading.filter(|loading| loading.from <= version) {
            let has_changed = base.version >= loading.from;
            return Ok(if has_changed { loading.last_visible() } else { version });
        }
        // The end of a span gives the table a new version.
        if version >= base.version {
            return Ok(version);
        }
        Ok(match self.previous::<LoadSpans>(&base.id, &(base.id, version))? {
            Some(((_, from), span)) if version < span.until => from - 1,
            _ => version,
        })
    }

    /// Like [`Self::committed_version`], but fails if the files of that version may be deleted.
    pub fn readable_version(&self, table: &Table, version: u64) -> Result<u64> {
        let committed = self.committed_version(table, version)?;
        if committed == version {
            return Ok(version);
        }
        let oldest = self.cluster()?.map_or(0, |cluster| cluster.oldest_readable);
        if committed >= oldest.max(self.erasure_floor(&table.tenant_id)?) {
            return Ok(committed);
        }
        let message = format!(
            "silver.{} has an unfinished load, and its earlier state is no longer stored; repeat \
             the query when the load has committed or has been rolled back",
            table.name
        );
        Err(Error::new(ErrorCode::Unavailable, message).into())
    }

    /// Returns a table's record with the version, rows and update time that queries see.
    pub fn committed_table(&self, table: Table) -> Result<Table> {
        Ok(match self.loading(&table)?.filter(|loading| table.version >= loading.from) {
            Some(loading) => Table {
                version: loading.last_visible(),
                rows: if table.buckets > 0 { loading.rows } else { table.rows },
                updated_at: loading.updated_at,
                ..table
            },
            None => table,
        })
    }
}
