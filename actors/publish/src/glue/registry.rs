//! Creates, updates and drops Glue tables. Every operation reads Glue first, so it can be repeated
//! after a crash or on another node.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{Alert, ClusterRecord, Integration, TableName};
use lakewright_proto::{Advise as _, Error, ErrorCode, Message, Step, TenantId, async_impl};
use lakewright_query::SEARCH as LAYERS;
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::client::{Client, GlueOptions, RETRY_DELAYS_MS};
use super::definition::{self, CLUSTER, TENANT, items, parameter, text};
use super::{names, optimizers};
use crate::tables::{Mirror, Published};

/// The minimum interval between a tenant's alerts of one kind. The log has every occurrence.
const ALERT_INTERVAL: Duration = Duration::from_secs(3_600);

/// Mirrors published tables in Glue.
pub struct Glue {
    services: Arc<Services>,
    client: Client,
    prefix: String,
    alerted: Mutex<HashMap<(TenantId, &'static str), Instant>>,
}

/// A table's place in Glue.
struct Entry {
    tenant: TenantId,
    database: String,
    table: String,
    /// The cluster, with the ID that marks its tables.
    cluster: ClusterRecord,
}

impl Entry {
    /// Returns whether this cluster created a table or database.
    fn owns(&self, entity: &Value) -> bool {
        parameter(entity, CLUSTER) == self.cluster.id.to_string()
    }

    fn key(&self) -> Value {
        json!({ "DatabaseName": self.database, "Name": self.table })
    }
}

impl Glue {
    /// Creates the mirror without contacting Glue.
    pub fn new(services: Arc<Services>, options: GlueOptions) -> Result<Self, Error> {
        let client = Client::new(&options)?;
        Ok(Self { services, client, prefix: options.database_prefix, alerted: Mutex::default() })
    }

    /// Returns a table's place in Glue, unless a copy of the lake must leave Glue alone.
    fn entry(&self, slug: &str, name: &TableName) -> Result<Option<Entry>, Error> {
        let view = self.services.catalog.view();
        let cluster = &self.services.cluster;
        if view.site()?.pauses(&Integration::Glue) {
            return Ok(None);
        }
        Ok(Some(Entry {
            cluster: ClusterRecord { id: view.public_id(cluster)?, ..cluster.clone() },
            tenant: name.tenant_id,
            database: names::database(&self.prefix, slug, name.layer),
            table: names::table(&name.name),
        }))
    }

    async fn get(&self, entry: &Entry) -> Result<Option<Value>, Error> {
        let response = self.client.if_exists("GetTable", entry.key()).await?;
        Ok(response.map(|output| output["Table"].clone()))
    }

    /// Returns whether a table is the tenant's. Another writer may have removed the parameters.
    fn belongs_to(&self, table: &Value, entry: &Entry) -> bool {
        let tenant = entry.tenant;
        let location = text(&table["StorageDescriptor"]["Location"]);
        // A clone and its original have the same tenant IDs.
        let is_clone = entry.cluster.id != self.services.cluster.id;
        (entry.owns(table) && parameter(table, TENANT) == tenant.to_string())
            || !is_clone && location.contains(&format!("/tenant_id={tenant}/"))
    }

    /// Makes one attempt to register a table. Returns `Conflict` if Glue changed in the meantime.
    async fn register(&self, entry: &Entry, wanted: &Value) -> Result<(), Error> {
        let Some(registered) = self.get(entry).await? else {
            return self.create(entry, wanted).await;
        };
        if !self.belongs_to(&registered, entry) {
            if !entry.owns(&registered) {
                let message = format!(
                    "Glue table {}.{} exists, but this cluster did not create it; drop it or \
                     change glue.database_prefix",
                    entry.database, entry.table
                );
                return Err(Error::new(ErrorCode::AlreadyExists, message));
            }
            // A deleted tenant had the same slug, and its schema history must not be inherited.
            self.client.if_exists("DeleteTable", entry.key()).await?;
            return self.create(entry, wanted).await;
        }
        if !definition::is_current(&registered, wanted) {
            let input = json!({
                "DatabaseName": entry.database,
                "TableInput": definition::updated(&registered, wanted),
                "VersionId": registered["VersionId"],
                "SkipArchive": definition::same_schema(&registered, wanted),
            });
            self.client.call("UpdateTable", input).await?;
        }
        if definition::has_foreign_commit(&registered) {
            let message = "another writer changed the Glue table, and its change was overwritten; \
                           revoke its write access to Glue and to the bucket";
            self.alert(entry, "glue_table_changed", message.to_owned()).await;
        }
        // An update can activate the catalog's default optimizers, so this comes last.
        self.protect(entry, &registered, false).await;
        Ok(())
    }

    async fn create(&self, entry: &Entry, wanted: &Value) -> Result<(), Error> {
        let name = &entry.database;
        if self.client.if_exists("GetDatabase", json!({ "Name": name })).await?.is_none() {
            let parameters = json!({ CLUSTER: entry.cluster.id.to_string() });
            let input = json!({ "DatabaseInput": { "Name": name, "Parameters": parameters } });
            self.client.call("CreateDatabase", input).await?;
        }
        let input = json!({ "DatabaseName": name, "TableInput": wanted });
        self.client.call("CreateTable", input).await?;
        // The optimizer calls require the catalog ID, which only `GetTable` reveals.
        let created = self.client.call("GetTable", entry.key()).await?;
        self.protect(entry, &created["Table"], true).await;
        Ok(())
    }

    /// Switches a table's optimizers off. A failure does not stop registration, because stale
    /// metadata would expose more files to them.
    async fn protect(&self, entry: &Entry, table: &Value, is_new: bool) {
        match optimizers::switch_off(&self.client, table, is_new).await {
            Ok(removed) if removed.is_empty() => {}
            Ok(removed) => {
                let message = format!(
                    "removed Glue optimizers that could delete the lake's files ({}); ensure that \
                     their role cannot write to the bucket",
                    removed.join(", ")
                )
                .advise(", and run `{}`", [Step::VerifyTable]);
                self.alert(entry, "glue_optimizer_removed", message).await;
            }
            Err(e) => {
                let message = format!(
                    "cannot ensure that Glue's optimizers are off: {}; check the node's IAM policy",
                    e.message
                );
                self.alert(entry, "glue_optimizer_unchecked", message).await;
            }
        }
    }

    async fn alert(&self, entry: &Entry, kind: &'static str, message: impl Into<Message>) {
        let message = message.into();
        let subject = format!("{}.{}", entry.database, entry.table);
        tracing::warn!(table = subject, "{message}");
        {
            let mut alerted = self.alerted.lock();
            alerted.retain(|_, at| at.elapsed() < ALERT_INTERVAL);
            if alerted.contains_key(&(entry.tenant, kind)) {
                return;
            }
            alerted.insert((entry.tenant, kind), Instant::now());
        }
        let alert = Command::RaiseAlert(Alert::new(entry.tenant, kind, subject, message));
        if let Err(e) = self.services.catalog.propose("node", alert).await {
            tracing::warn!(error = %e, kind, "cannot raise an alert");
        }
    }

    /// Drops a deleted tenant's empty databases. Other tenants keep theirs, which may have grants.
    async fn drop_databases(&self, entry: &Entry, slug: &str) -> Result<(), Error> {
        let is_deleted = || self.services.catalog.view().tenant_by_slug(slug).map(|t| t.is_none());
        if !is_deleted()? {
            return Ok(());
        }
        for layer in LAYERS {
            let name = names::database(&self.prefix, slug, layer);
            let database = self.client.if_exists("GetDatabase", json!({ "Name": name })).await?;
            if !database.is_some_and(|output| entry.owns(&output["Database"])) {
                continue;
            }
            let input = json!({ "DatabaseName": name, "MaxResults": 1 });
            let Some(page) = self.client.if_exists("GetTables", input).await? else { continue };
            let is_empty = items(&page["TableList"]).is_empty() && page["NextToken"].is_null();
            // A new tenant may have taken the slug during these calls.
            if is_empty && is_deleted()? {
                self.client.if_exists("DeleteDatabase", json!({ "Name": name })).await?;
            }
        }
        Ok(())
    }
}

#[async_impl]
impl Mirror for Glue {
    fn id(&self) -> String {
        format!("{} {}", self.client.target(), self.prefix)
    }

    async fn update(&self, table: &Published) -> Result<(), Error> {
        let Some(entry) = self.entry(&table.tenant_slug, &table.name)? else { return Ok(()) };
        let wanted = definition::table_input(&entry.table, table, &entry.cluster)?;
        for delay in RETRY_DELAYS_MS {
            match self.register(&entry, &wanted).await {
                Err(e) if matches!(e.code, ErrorCode::Conflict | ErrorCode::NotFound) => {}
                result => return result,
            }
            tokio::time::sleep(Duration::from_millis(delay)).await;
        }
        self.register(&entry, &wanted).await
    }

    async fn remove(&self, tenant_slug: &str, name: &TableName) -> Result<(), Error> {
        let Some(entry) = self.entry(tenant_slug, name)? else { return Ok(()) };
        if self.get(&entry).await?.is_some_and(|registered| self.belongs_to(&registered, &entry)) {
            self.client.if_exists("DeleteTable", entry.key()).await?;
        }
        self.drop_databases(&entry, tenant_slug).await
    }
}
