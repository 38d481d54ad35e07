//! Connector deletion and lookup of deleted connectors.

use std::time::Duration;

use lakewright_actors::runs::source::{build_source, configuration};
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, SwapSecret};
use lakewright_catalog::keyspace::{Connectors, Secrets};
use lakewright_catalog::records::{Alert, Connector};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_connector::{Connector as Source, SourceError};
use lakewright_proto::{Advise as _, Error, Step};
use lakewright_server::auth::Action;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use tonic::Request;

use super::ConnectorHandler;
use crate::succession::{deleted_at, is_predecessor, location};

/// Timeout and retry delay for releasing resources at the source.
const RELEASE: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(500);

/// Settings of a tap that select an account. A host or a client ID can serve several.
const ACCOUNT_SETTINGS: [&str; 17] = [
    "account",
    "account_id",
    "account_ids",
    "customer_id",
    "database",
    "dbname",
    "instance_url",
    "org_id",
    "organization",
    "organization_id",
    "project_id",
    "realm_id",
    "repository",
    "shop",
    "spreadsheet_id",
    "subdomain",
    "tenant_id",
];
/// The endings of a tap's settings that change when credentials are rotated.
const SECRET_SETTINGS: [&str; 7] =
    ["token", "secret", "password", "credentials", "credentials_json", "api_key", "private_key"];

/// Releases the source's resources, retrying because a stopped reader may briefly still hold them.
async fn release(source: &dyn Source) -> Result<(), String> {
    let mut why = "timed out".to_owned();
    let tries = async {
        while let Err(e) = source.release().await {
            why = e.to_string();
            if matches!(e, SourceError::Fatal(_)) {
                return false;
            }
            tokio::time::sleep(PAUSE).await;
        }
        true
    };
    match tokio::time::timeout(RELEASE, tries).await {
        Ok(true) => Ok(()),
        _ => Err(format!(
            "could not release resources at the source, such as replication slots: {why}"
        )),
    }
}

impl ConnectorHandler {
    pub(crate) async fn delete_connector(
        &self,
        request: Request<pb::DeleteConnectorRequest>,
    ) -> Result<pb::DeleteConnectorResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        // Include deleted connectors so that a retry succeeds. The catalog rejects other repeats.
        let record = self.base.past_connector(caller.tenant.id, &r.connector)?;
        let command = Command::DeleteConnector { tenant: record.tenant_id, connector: record.id };
        // Build the source first, because deletion removes its secrets.
        let source = build_source(self.base.services(), &record);
        let is_paused = source.as_ref().is_err_and(|e| Rejection::PausedInCopy.caused(e));
        self.remember_credentials(&record).await?;
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        let warning = match source.ok().filter(|_| deleted_at(&record).is_none()) {
            Some(source) => release(source.as_ref()).await.err().unwrap_or_default(),
            None if is_paused => "this lake is a copy, so resources at the source, such as \
                                  replication slots, were kept for the original"
                .to_owned(),
            None => String::new(),
        };
        Ok(pb::DeleteConnectorResponse { warning })
    }

    /// Stores an encrypted digest of credentials that are the only sign of their account.
    async fn remember_credentials(&self, record: &Connector) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        let field = Connector::CREDENTIALS_DIGEST;
        let config = configuration(self.base.services(), record).ok();
        let Some(digest) = config.and_then(|config| credentials_digests(&config).pop()) else {
            return Ok(());
        };
        if deleted_at(record).is_none() {
            let key = (record.tenant_id, record.id, field.to_owned());
            let old = catalog.view().get::<Secrets>(&key)?;
            let new = Some(self.base.seal(record.tenant_id, record.id, field, 0, &digest)?);
            catalog.propose("node", Command::SwapSecret(SwapSecret { key, old, new })).await?;
        }
        Ok(())
    }

    /// Returns the deleted connectors with the same name and source, most recent first.
    fn predecessors(&self, new: &Connector) -> Result<Vec<Connector>, Error> {
        let all = self.base.services().catalog.view().scan::<Connectors>(&new.tenant_id)?;
        let mut all: Vec<Connector> = all.into_iter().map(|(_, old)| old).collect();
        all.retain(|old| is_predecessor(old, new));
        all.sort_by_key(|old| std::cmp::Reverse(deleted_at(old)));
        Ok(all)
    }

    /// Gives a new connector the key scope of a deleted one with the same name, source and account,
    /// so that it updates those rows instead of duplicating them. `config` includes the secrets.
    /// Also returns an alert if the credentials differ or cannot be compared.
    pub(crate) fn inherit_scope(
        &self,
        mut new: Connector,
        config: &Value,
    ) -> Result<(Connector, Option<Alert>), Error> {
        let earlier = self.predecessors(&new)?;
        let field = Connector::CREDENTIALS_DIGEST;
        let Some(last) = earlier.first().filter(|_| new.configured_scope().is_none()) else {
            return Ok((new, None));
        };
        let mut advice = Some("their rows are kept separate".advise(&format!("; if the account is the same, set key_scope to {:?} before a run, or afterwards use `{{}}`", last.key_scope()), [Step::MergeScope.on(last.key_scope())]));
        let digests = credentials_digests(config);
        for old in &earlier {
            let key = (old.tenant_id, old.id, field.to_owned());
            let sealed = self.base.services().catalog.view().get::<Secrets>(&key)?;
            let digest = sealed.map(|s| self.base.services().secrets.open(key.0, key.1, field, &s));
            let digest = digest.transpose()?;
            // Earlier releases stored no digest, and always passed the rows on.
            let is_unknown = digest.is_none() && !digests.is_empty() && old.id == last.id;
            let is_same =
                digest.as_ref().map_or(digests.is_empty(), |digest| digests.contains(digest));
            if (is_unknown || is_same) && aws_account(old) == aws_account(&new) {
                new.config_json = with_default_scope(new.config_json, old.key_scope());
                let warning = "it takes over the rows; if the account differs, set a new key_scope before a run";
                advice = (digest.as_ref() != digests.first()).then(|| warning.into());
                break;
            }
        }
        let alert = advice.map(|advice| {
            let message = advice.within(|advice| format!(
"connector {:?} may read another account than the deleted connector of that name: \
                 {advice}",
                new.name));
            let about = Alert::new(new.tenant_id, "key_scope_changed", new.name.as_str(), message);
            Alert { connector: Some(new.id), ..about }
        });
        Ok((new, alert))
    }
}

/// Returns a connector's new configuration, keeping its key scope unless another is given.
pub(crate) fn keep_scope(old: &Connector, config_json: String) -> String {
    match old.configured_scope() {
        Some(scope) => with_default_scope(config_json, scope),
        None => config_json,
    }
}

/// Hashes a tap's settings, except for those that cannot select an account. If they name the account,
/// a second hash also omits the secrets.
fn credentials_digests(config: &Value) -> Vec<String> {
    let mut settings: Value = match &config["config"] {
        Value::String(text) => serde_json::from_str(text).unwrap_or_default(),
        other => other.clone(),
    };
    settings.sort_all_objects();
    let Value::Object(mut named) = settings else { return Vec::new() };
    let hash = |settings: Value| hex::encode(Sha256::digest(settings.to_string()));
    named.retain(|name, _| !name.ends_with("_date") && !name.ends_with("_size"));
    let mut digests = Vec::from_iter((!named.is_empty()).then(|| hash(named.clone().into())));
    if ACCOUNT_SETTINGS
        .iter()
        .filter_map(|name| named.get(*name))
        .any(|value| !value.is_null() && *value != "")
    {
        named.retain(|name, _| !SECRET_SETTINGS.iter().any(|end| name.ends_with(end)));
        digests.push(hash(named.into()));
    }
    digests
}

/// Returns the account in an AWS access key ID. After its prefix, a current ID has a set bit and the
/// account's 40 bits in base 32. AWS does not document this, so other IDs only equal themselves.
fn account_in_key(id: &str) -> Option<String> {
    let digits = id.strip_prefix("AKIA").or(id.strip_prefix("ASIA")).filter(|_| id.len() == 20)?;
    let value = |digit: u8| (b'A'..=b'Z').chain(b'2'..=b'7').position(|symbol| symbol == digit);
    let bits =
        digits.bytes().try_fold(0_u128, |bits, digit| Some((bits << 5) | value(digit)? as u128))?;
    (bits >> 39).checked_sub(1 << 40).map(|account| format!("{account:012}"))
}

/// Returns what selects the AWS account of a source whose address does not include it.
fn aws_account(connector: &Connector) -> Option<String> {
    let config: Value = serde_json::from_str(&connector.config_json).ok()?;
    let is_named = config["kinesis_stream"].as_str().is_some_and(|name| !name.starts_with("arn:"));
    let account = location(&config)[0].or(config["access_key_id"].as_str());
    account
        .filter(|_| is_named || connector.kind == "marketplace")
        .map(|id| account_in_key(id).unwrap_or_else(|| id.to_owned()))
}

fn with_default_scope(config_json: String, scope: String) -> String {
    let Ok(Value::Object(mut config)) = serde_json::from_str(&config_json) else {
        return config_json;
    };
    config.entry("key_scope").or_insert(Value::String(scope));
    Value::Object(config).to_string()
}

#[cfg(test)]
mod tests {
    //! Tests of source identity.

    use super::account_in_key;

    #[test]
    fn only_current_access_key_ids_contain_an_account() {
        let account = |rest: &str| account_in_key(&format!("AKIA{rest}"));
        assert_eq!(account("SP2TPHJSQEXAMPLE").as_deref(), Some("171436882533"));
        assert_eq!(account("SP2TPHJSAEXAMPLE").as_deref(), Some("171436882532"));
        assert_eq!(account("IOSFODNN7EXAMPLE"), None);
    }
}
