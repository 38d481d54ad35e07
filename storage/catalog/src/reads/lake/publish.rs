//! Lists the tables that are published as Iceberg, and selects the files that each name shows.

use lakewright_proto::{Feature, Layer, TableId, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::table::stored_schema::decode_schema;

use crate::keyspace::{GoldBuilds, Publications, TableIds, Tenants};
use crate::records::{IcebergMetadata, Publication, Table, TableName};
use crate::state::view::{Read, View};

/// The suffix of the table that has all stored days of a mart.
pub const DAYS_SUFFIX: &str = "__days";

/// A table that can be published.
#[derive(Clone, Debug)]
pub struct Publishable {
    /// The name in SQL.
    pub name: TableName,
    /// The stored table.
    pub table: Table,
    /// Its publication, if one was attempted.
    pub publication: Option<Publication>,
}

impl Publishable {
    /// Returns the current metadata.
    pub fn metadata(&self) -> Option<&IcebergMetadata> {
        self.publication.as_ref()?.current.as_ref()
    }

    /// Returns the URL from which the table can be read without a catalog.
    pub fn path(&self) -> Option<String> {
        Some(format!("{}{}", self.metadata()?.store, self.publication.as_ref()?.directory))
    }

    /// Returns the reason that publishing fails.
    pub fn error(&self) -> Option<&str> {
        Some(&self.publication.as_ref()?.failure.as_ref()?.message)
    }

    /// Returns `unpublished`, `pending`, `current` or `failing`.
    pub fn status(&self) -> &'static str {
        let is_announced =
            |p: &Publication| p.announced.as_ref().is_some_and(|a| a.revision == p.revision);
        match self.publication.as_ref().zip(self.metadata()) {
            _ if self.error().is_some() => "failing",
            None => "unpublished",
            Some((p, metadata)) if is_announced(p) && metadata.describes(&self.table) => "current",
            Some(_) => "pending",
        }
    }
}

impl View<'_> {
    /// Returns whether statements write a table's rows.
    pub fn is_sql_table(&self, table: &Table) -> Result<bool> {
        let last = self.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
        Ok(table.layer == Layer::Gold && last.is_some_and(|(_, build)| build.is_frozen()))
    }

    /// Returns whether a Gold table has more than one day.
    pub fn has_earlier_days(&self, table: &Table) -> Result<bool> {
        Ok(self.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() > 1)
    }

    /// Returns whether a table is that of a mart with `days: latest`.
    pub fn expires_days(&self, table: &Table) -> Result<bool> {
        let last = self.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
        Ok(last.is_some_and(|(_, build)| build.expires_days()))
    }

    /// Returns whether a table is published with only the columns that its statements declare.
    pub fn publishes_as_declared(&self, table: &Table) -> Result<bool> {
        // Nodes of 1.1 would publish the others again.
        Ok(self.is_sql_table(table)? && self.supports(Feature::Version2)?)
    }

    /// Returns whether a table is published as its newest day, and as all days under another name.
    pub fn publishes_days_apart(&self, table: &Table) -> Result<bool> {
        if table.layer != Layer::Gold {
            return Ok(false);
        } else if self.publishes_as_declared(table)? {
            return self.has_earlier_days(table);
        }
        // Nodes of 1.1 would withdraw the second name of a mart that keeps all days.
        Ok(self.supports(Feature::Version2)? || self.expires_days(table)?)
    }

    /// Returns all of a tenant's tables that can be published.
    pub fn publishable_tables(&self, tenant: TenantId) -> Result<Vec<Publishable>> {
        let mut all = Vec::new();
        if self.get::<Tenants>(&tenant)?.is_some() {
            for table in self.tables(tenant)? {
                all.extend(self.published_names(&table)?);
            }
        }
        Ok(all)
    }

    /// Looks up a table that can be published.
    pub fn publishable(&self, name: &TableName) -> Result<Option<Publishable>> {
        let mart = name.name.strip_suffix(DAYS_SUFFIX).filter(|_| name.layer == Layer::Gold);
        let table = self.table_by_name(name.tenant_id, name.layer, mart.unwrap_or(&name.name))?;
        let (Some(table), Some(_)) = (table, self.get::<Tenants>(&name.tenant_id)?) else {
            return Ok(None);
        };
        Ok(self.published_names(&table)?.into_iter().find(|publication| publication.name == *name))
    }

    /// Returns the publications that can name a table's files.
    pub fn publications_of(&self, table: TableId) -> Result<Vec<Publication>> {
        let Some(n) = self.get::<TableIds>(&table)? else { return Ok(Vec::new()) };
        let days = (n.tenant_id, n.layer, format!("{}{DAYS_SUFFIX}", n.name));
        let both = [self.get::<Publications>(&n.key())?, self.get::<Publications>(&days)?];
        Ok(both.into_iter().flatten().filter(|p| p.table == table).collect())
    }

    fn published_names(&self, table: &Table) -> Result<Vec<Publishable>> {
        // Search indexes, which are not Parquet, are the only Platinum tables without this column.
        if table.layer == Layer::Platinum
            && decode_schema(&table.name, &table.schema_ipc)?.index_of("_built_at").is_err()
        {
            return Ok(Vec::new());
        }
        let days =
            self.publishes_days_apart(table)?.then(|| format!("{}{DAYS_SUFFIX}", table.name));
        let named = |name: String| -> Result<Publishable> {
            let name = TableName { tenant_id: table.tenant_id, layer: table.layer, name };
            let publication =
                self.get::<Publications>(&name.key())?.filter(|p| p.table == table.id);
            Ok(Publishable { name, table: table.clone(), publication })
        };
        [table.name.clone()].into_iter().chain(days).map(named).collect()
    }
}
