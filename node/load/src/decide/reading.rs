//! Applies what a table remembers about reading its files, and records a chosen encoding.

use encoding_rs::{Encoding, UTF_8};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, OperationCommand, OperationStep};
use lakewright_catalog::keyspace::{Connectors, Tenants};
use lakewright_catalog::records::Connector;
use lakewright_proto::{Error, Feature, RunId, SourceKind};
use serde_json::Value;

use super::Job;
use crate::decode::groups::Group;
use crate::destination::Destination;
use crate::invalid;
use crate::options::given;

impl Job<'_> {
    /// Completes the settings of the inputs from their table.
    pub(super) fn use_table_settings(
        self,
        group: &mut Group,
        to: &Destination,
    ) -> Result<(), Error> {
        let leading_zeros = self.keeps_leading_zeros(to)?;
        let encoding = to.table.as_ref().and_then(|table| table.encoding.as_deref());
        let earlier = to.settings();
        let has_settings = self.lake.services.catalog.supports(Feature::Version2)?;
        if !has_settings && !self.options.total_row.is_empty() {
            return Err(invalid(
                "the choice about a total row is available once all nodes have been upgraded",
            ));
        }
        let checks_currency = to.stored.iter().any(|stored| stored.entity.checks_currency());
        for input in &mut group.inputs {
            input.shows_currencies = checks_currency;
            // A URL feeds one table, so the reader has to report the sheets that it skips.
            if has_settings && input.file.path.is_none() {
                input.config["further_sheets"] = Value::from(false);
            }
            input.config["leading_zeros"] = Value::from(leading_zeros);
            input.use_table_encoding(encoding);
            if input.config["total_row"].is_null() && earlier["total_row"].is_string() {
                input.config["total_row"] = earlier["total_row"].clone();
            }
        }
        Ok(())
    }

    /// Leading zeros change the text of keys, so a table has them always or never.
    fn keeps_leading_zeros(self, to: &Destination) -> Result<bool, Error> {
        let view = self.lake.services.catalog.view();
        let tenant = view.get::<Tenants>(&self.lake.tenant)?;
        let is_migrated = tenant.is_some_and(|tenant| tenant.is_migrated());
        let keeps = |connector: &Connector| {
            let settings: Value = serde_json::from_str(&connector.config_json).unwrap_or_default();
            // Every load that kept them has stated that.
            settings["leading_zeros"].as_bool().unwrap_or(is_migrated && !connector.reads_uploads())
        };
        if let Some(connector) = &to.connector {
            return Ok(keeps(connector));
        }
        let Some(table) = to.table.as_ref().filter(|table| table.rows > 0) else { return Ok(true) };
        for (_, connector) in view.scan::<Connectors>(&self.lake.tenant)? {
            if connector.kind != SourceKind::Files.name() || keeps(&connector) {
                continue;
            }
            for stream in &table.streams {
                if !view.shards(self.lake.tenant, connector.id, stream)?.is_empty() {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Stores the encoding that the user has chosen, once everything else has succeeded.
    pub async fn record_encoding(self, to: &Destination) -> Result<(), Error> {
        let catalog = &self.lake.services.catalog;
        let label = given(&self.options.encoding).filter(|_| !self.options.dry_run);
        let Some(chosen) = label.and_then(|label| Encoding::for_label(label.as_bytes())) else {
            return Ok(());
        };
        let encoding = (chosen != UTF_8).then(|| chosen.name().to_owned());
        let recorded = to.table.as_ref().and_then(|table| table.encoding.clone());
        if encoding != recorded && catalog.supports(Feature::Version2)? {
            let command = OperationCommand {
                tenant: self.lake.tenant,
                table: to.name.clone(),
                id: RunId::generate(),
                step: OperationStep::SetEncoding(encoding),
            };
            Box::pin(catalog.propose(&self.lake.principal, Command::Operation(command))).await?;
        }
        Ok(())
    }
}
