//! Describes and changes the credentials of a connector.
//!
//! Its *credentials* are its kind's secrets, and the ID of an AWS access key, which changes together
//! with its secret.

use std::collections::BTreeMap;

use lakewright_actors::runs::source::configuration;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Requester;
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::Connector;
use lakewright_proto::{Error, ErrorCode, Message, SourceKind, invalid};
use lakewright_storage::object::StoreUrl;
use serde_json::Value;

use super::ConnectorHandler;
use super::connector_draft::Draft;
use super::connector_secrets::parse_config;

const ACCESS_KEY_ID: &str = "access_key_id";
const EXTERNAL_ID: &str = "external_id";

fn label(key: &str) -> String {
    match key {
        ACCESS_KEY_ID => "AWS access key ID".to_owned(),
        "secret_access_key" => "AWS secret access key".to_owned(),
        "session_token" => "AWS session token".to_owned(),
        EXTERNAL_ID => "External ID of the AWS role".to_owned(),
        "config" => "All settings of the tap, as JSON".to_owned(),
        _ => key[..1].to_uppercase() + &key[1..].replace('_', " "),
    }
}

/// The credentials of one connector.
pub(super) struct Credentials<'a> {
    pub handler: &'a ConnectorHandler,
    pub connector: &'a Connector,
}

impl Credentials<'_> {
    /// Lists them, without their values.
    pub fn describe(&self) -> Result<Vec<pb::Credential>, Error> {
        let Self { handler, connector } = *self;
        let config: Value = serde_json::from_str(&connector.config_json).unwrap_or_default();
        let url = config["url"].as_str().unwrap_or_default();
        let is_local = connector.kind == SourceKind::Files.name()
            && matches!(StoreUrl::parse(url), Ok(StoreUrl::Local(_)));
        if is_local || connector.reads_uploads() {
            return Ok(Vec::new());
        }
        let credential = |key: &str, is_set: bool| pb::Credential {
            key: key.to_owned(),
            label: label(key),
            secret: key != ACCESS_KEY_ID,
            is_set,
            multiline: ["private_key", "config"].contains(&key),
        };
        let view = handler.base.services().catalog.view();
        let mut credentials = Vec::new();
        for &key in handler.kind(&connector.kind)?.secret_keys() {
            if key == "secret_access_key" {
                credentials.push(credential(ACCESS_KEY_ID, config[ACCESS_KEY_ID].is_string()));
            }
            let stored =
                view.get::<Secrets>(&(connector.tenant_id, connector.id, key.to_owned()))?;
            credentials.push(credential(key, stored.is_some()));
        }
        Ok(credentials)
    }

    /// Saves new values if the source accepts them.
    pub async fn change(
        &self,
        by: &Requester,
        values: &BTreeMap<String, String>,
    ) -> Result<(), Error> {
        let refused = |cause: Message| {
            Error::new(ErrorCode::Unmet, cause)
                .within(|cause| format!("the test failed, so nothing was changed: {cause}"))
        };
        let config = self.settings_with(values)?;
        let draft = match Draft::change(self.handler, self.connector.clone(), config, false).await {
            // The login at the source failed.
            Err(e) if e.code == ErrorCode::Unavailable => return Err(refused(e.into())),
            draft => draft?,
        };
        draft.test().await?.map_err(refused)?;
        draft.save(by).await.map(drop)
    }

    /// Returns the stored settings with new credentials, and without the secrets that are kept.
    fn settings_with(&self, values: &BTreeMap<String, String>) -> Result<Value, Error> {
        let name = &self.connector.name;
        let keys = Vec::from_iter(self.describe()?.into_iter().map(|credential| credential.key));
        if keys.is_empty() {
            return Err(invalid(format!("connector {name} needs no credentials")));
        }
        // An unknown key is not quoted, because it may be a secret in the wrong place.
        if values.keys().any(|key| !keys.contains(key)) {
            let keys = keys.join(", ");
            return Err(invalid(format!("the only credentials of connector {name} are {keys}")));
        }
        if values.is_empty() || values.values().any(String::is_empty) {
            return Err(invalid("enter the new value of a credential"));
        }
        let mut config = parse_config(&self.connector.config_json)?;
        // Another access key would drop it, although it belongs to the role.
        if values.contains_key(ACCESS_KEY_ID)
            && let Some(id) =
                configuration(self.handler.base.services(), self.connector)?.get(EXTERNAL_ID)
        {
            config[EXTERNAL_ID] = id.clone();
        }
        for (key, value) in values {
            config[key] = value.as_str().into();
        }
        Ok(config)
    }
}
