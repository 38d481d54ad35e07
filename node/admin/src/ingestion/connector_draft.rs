//! Validates, tests and saves the settings of a connector.
//!
//! A *draft* is a new or changed connector that is not saved yet. A secret is *kept* if a change
//! omits it, and *rotated* if the source replaces it during a login.

use std::sync::Arc;

use lakewright_actors::runs::folder::test_elsewhere;
use lakewright_actors::runs::source::build_with;
use lakewright_catalog::command::{Command, Requester};
use lakewright_catalog::records::{Alert, Connector, ConnectorStatus, SealedSecret};
use lakewright_connector::Connector as Source;
use lakewright_connector::host::{SecretStore, UnsavedSecrets};
use lakewright_proto::{ConnectorId, Error, Feature, Message, SourceKind, TenantId};
use lakewright_sources::files::FilesConfig;
use serde_json::Value;

use super::ConnectorHandler;
use super::connector_delete::keep_scope;
use super::connector_secrets::{REFRESH_TOKEN, StoredSecrets};

/// A connector with valid settings, before it is saved.
pub(super) struct Draft<'a> {
    handler: &'a ConnectorHandler,
    /// The record. After a change, it still has the stored version.
    pub connector: Connector,
    /// All of its secrets, including the kept ones.
    secrets: Vec<(String, SealedSecret)>,
    /// Receives the rotated secrets, unless the stored connector does because they are its own.
    rotated: Option<Arc<UnsavedSecrets>>,
    origin: Origin,
}

enum Origin {
    /// The warning to raise about a deleted connector whose place it may take.
    New(Option<Box<Alert>>),
    /// The secrets of the stored connector.
    Stored(StoredSecrets),
}

impl<'a> Draft<'a> {
    /// Drafts a new connector.
    pub async fn create(
        handler: &'a ConnectorHandler,
        tenant: TenantId,
        name: &str,
        kind: &str,
        mut config: Value,
    ) -> Result<Self, Error> {
        let kind = handler.kind(kind)?;
        if kind.name() == SourceKind::DataSubscriptions.name() {
            // A node of the previous release could be assigned its shards.
            handler.base.services().catalog.require(Feature::Version2)?;
        }
        let id = ConnectorId::generate();
        // The catalog refuses a duplicate name, so do not spend a single-use token on it.
        let is_name_free = handler.base.connector(tenant, name).is_err();
        handler.default_row_keys(tenant, kind.name(), &mut config)?;
        let (config_json, secrets) =
            handler.prepare_config(kind, tenant, id, 1, config.clone(), is_name_free).await?;
        let connector = Connector {
            id,
            tenant_id: tenant,
            name: name.to_owned(),
            kind: kind.name().to_owned(),
            config_json,
            status: ConnectorStatus::Active,
            created_at: 0,
            version: 1,
        };
        let (connector, warning) = handler.inherit_scope(connector, &config)?;
        let origin = Origin::New(warning.map(Box::new));
        Ok(Self { handler, connector, secrets, rotated: Some(Arc::default()), origin })
    }

    /// Drafts other settings for a stored connector. Omitted secrets are kept unless `drops_secrets`.
    pub async fn change(
        handler: &'a ConnectorHandler,
        mut connector: Connector,
        mut config: Value,
        drops_secrets: bool,
    ) -> Result<Self, Error> {
        let kind = handler.kind(&connector.kind)?;
        let Connector { tenant_id, id, version, .. } = connector;
        handler.default_row_keys(tenant_id, kind.name(), &mut config)?;
        let stored = handler.keep_secrets(&**kind, &connector, &mut config, drops_secrets)?;
        if let Ok(Value::Object(earlier)) = serde_json::from_str(&connector.config_json)
            && let Some(settings) = config.as_object_mut()
        {
            FilesConfig::keep_earlier_defaults(&earlier, settings);
        }
        let logs_in = !stored.is_verified;
        let (config_json, secrets) =
            handler.prepare_config(kind, tenant_id, id, version + 1, config, logs_in).await?;
        connector.config_json = keep_scope(&connector, config_json);
        // Running streams need a kept single-use token, so its successor is stored at once.
        let has_new_secrets = secrets.iter().any(|(field, _)| !stored.kept.contains(field));
        // The stored secrets may belong to another address, so a draft that keeps none cannot read them.
        let rotated = (stored.kept.is_empty() || logs_in && has_new_secrets).then(Arc::default);
        Ok(Self { handler, connector, secrets, rotated, origin: Origin::Stored(stored) })
    }

    /// Returns whether saving it creates a connector.
    pub fn is_new(&self) -> bool {
        matches!(self.origin, Origin::New(_))
    }

    /// Returns the settings with the secrets decrypted.
    pub fn configuration(&self) -> Result<Value, Error> {
        let Connector { tenant_id, id, .. } = self.connector;
        let mut config = super::connector_secrets::parse_config(&self.connector.config_json)?;
        for (field, sealed) in &self.secrets {
            config[field] =
                self.handler.base.services().secrets.open(tenant_id, id, field, sealed)?.into();
        }
        Ok(config)
    }

    /// Builds its source on this node.
    pub fn source(&self) -> Result<Arc<dyn Source>, Error> {
        let rotated = self.rotated.clone().map(|store| store as Arc<dyn SecretStore>);
        build_with(self.handler.base.services(), &self.connector, self.configuration()?, rotated)
    }

    /// Returns a summary of the source, or why it cannot be read.
    pub async fn test(&self) -> Result<Result<String, Message>, Error> {
        let mut cause = match self.source()?.test().await {
            Ok(summary) => return Ok(Ok(summary)),
            Err(e) => Message::from(Error::from(e)),
        };
        if let Some(summary) = test_elsewhere(self.handler.base.services(), &self.connector).await {
            return Ok(Ok(summary));
        }
        if self.rotated.is_some() && self.secrets.iter().any(|(field, _)| field == REFRESH_TOKEN) {
            cause
                .text
                .push_str("; the test has used the refresh token, so a single-use one is spent");
        }
        Ok(Err(cause))
    }

    /// Saves the connector, and returns its ID as text.
    pub async fn save(self, by: &Requester) -> Result<String, Error> {
        let Self { handler, connector, mut secrets, rotated, origin } = self;
        let Connector { tenant_id, id, .. } = connector;
        for (field, sealed) in &mut secrets {
            let successor = rotated.as_ref().and_then(|store| store.read(field).ok().flatten());
            if let Some(successor) = successor {
                *sealed = handler.base.seal(tenant_id, id, field, sealed.version, &successor)?;
            }
        }
        match origin {
            Origin::New(warning) => {
                let created =
                    handler.base.make(by, Command::CreateConnector { connector, secrets }).await?;
                if let Some(alert) = warning {
                    handler
                        .base
                        .services()
                        .catalog
                        .propose("node", Command::RaiseAlert(*alert))
                        .await?;
                }
                Ok(created.id)
            }
            Origin::Stored(StoredSecrets { all: mut forget, kept, .. }) => {
                forget.retain(|had| secrets.iter().all(|(field, _)| field != had));
                // The source may have rotated a kept secret since it was read.
                secrets.retain(|(field, _)| !kept.contains(field));
                handler
                    .base
                    .make(by, Command::UpdateConnector { connector, secrets, forget })
                    .await?;
                Ok(id.to_string())
            }
        }
    }
}
