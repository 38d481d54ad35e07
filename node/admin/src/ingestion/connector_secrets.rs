//! Decides which secrets are kept when a connector is updated.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::Connector;
use lakewright_connector::ConnectorKind;
use lakewright_connector::aws::{Access, apply_queue_url};
use lakewright_proto::{Error, ErrorCode, SourceKind};
use serde_json::{Map, Value};

use super::ConnectorHandler;

/// The secret that a source may replace at each login.
pub(super) const REFRESH_TOKEN: &str = "refresh_token";

/// Parses a connector's settings. The parser's message quotes no value.
pub(super) fn parse_config(config_json: &str) -> Result<Value, Error> {
    serde_json::from_str(config_json).map_err(|e| {
        Error::new(ErrorCode::InvalidArgument, format!("the configuration is not valid JSON: {e}"))
    })
}

/// The secrets that a connector had before an update.
pub(crate) struct StoredSecrets {
    /// Their names.
    pub all: Vec<String>,
    /// Those that the update leaves unchanged.
    pub kept: Vec<String>,
    /// Whether the account is already known, so that the update needs no login.
    pub is_verified: bool,
}

impl ConnectorHandler {
    /// Copies omitted secrets into the new configuration unless `drops` is set.
    pub(crate) fn keep_secrets(
        &self,
        kind: &dyn ConnectorKind,
        old: &Connector,
        new: &mut Value,
        drops: bool,
    ) -> Result<StoredSecrets, Error> {
        let mut had = Vec::new();
        for field in kind.secret_keys() {
            let key = (old.tenant_id, old.id, (*field).to_owned());
            let sealed =
                self.base.services().catalog.view().get::<Secrets>(&key).map_err(Error::from)?;
            if let Some(sealed) = sealed {
                had.push((
                    (*field).to_owned(),
                    self.base.services().secrets.open(old.tenant_id, old.id, field, &sealed)?,
                ));
            }
        }
        if let Some(config) = new.as_object_mut().filter(|_| drops) {
            for (field, _) in &had {
                config.entry(field).or_insert(Value::Null);
            }
        }
        let before = serde_json::from_str(&old.config_json).unwrap_or_default();
        let invalid = |why: String| Error::new(ErrorCode::InvalidArgument, why);
        let all: Vec<String> = had.iter().map(|(field, _)| field.clone()).collect();
        let mut kept: Vec<String> = all.iter().filter(|f| new.get(*f).is_none()).cloned().collect();
        keep(kind.name(), &before, new, &had).map_err(invalid)?;
        kept.retain(|field| new.get(field).is_some());
        // A login would spend a single-use token that running streams need.
        let is_verified = kept.iter().any(|field| field == REFRESH_TOKEN);
        if is_verified {
            inherit_account(&before, new).map_err(invalid)?;
        }
        Ok(StoredSecrets { all, kept, is_verified })
    }
}

/// Copies the account that the kept credentials belong to.
fn inherit_account(old: &Value, new: &mut Value) -> Result<(), String> {
    for key in ["account", "key_scope"] {
        if new[key].is_null() {
            new[key] = old[key].clone();
        }
    }
    if new["account"] == old["account"] {
        return Ok(());
    }
    Err(format!(
        "account: the stored credentials belong to account {}; create a separate connector for \
         another account",
        old["account"]
    ))
}

/// Keeps omitted secrets and removes null ones. Secrets are never carried over to a different
/// address.
fn keep(kind: &str, old: &Value, new: &mut Value, had: &[(String, String)]) -> Result<(), String> {
    let stays = address(kind, old, old) == address(kind, old, new);
    let Some(config) = new.as_object_mut() else { return Ok(()) };
    for (field, secret) in had {
        match config.get(field) {
            None if stays => drop(config.insert(field.clone(), secret.as_str().into())),
            None if field == "secret_access_key"
                && config.get("access_key_id").is_some_and(Value::is_string) =>
            {
                return Err(
                    "secret_access_key: the stored secret cannot be reused with a different \
                     address or access key; provide the secret again"
                        .to_owned(),
                );
            }
            Some(Value::Null) => drop(config.remove(field)),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the settings that determine where secrets are sent and as which identity. An omitted
/// account ID is inherited from `old`.
fn address(kind: &str, old: &Value, config: &Value) -> Value {
    let Some(kind) = SourceKind::named(kind) else { return config.clone() };
    let keys: &[&str] = match kind {
        SourceKind::Files | SourceKind::DataSubscriptions => {
            &["endpoint", "sts_endpoint_url", "access_key_id", "role_arn"]
        }
        SourceKind::PartnerCentral
        | SourceKind::Sqs
        | SourceKind::Kinesis
        | SourceKind::Marketplace => {
            &["endpoint_url", "sts_endpoint_url", "access_key_id", "role_arn", "queue_url"]
        }
        SourceKind::Salesforce => &["client_id", "username"],
        // The URL also controls server verification, and `sslrootcert` selects the trusted CA.
        SourceKind::Postgres => {
            &["url", "sslrootcert", "sts_endpoint_url", "access_key_id", "role_arn"]
        }
        SourceKind::Singer | SourceKind::Airbyte => &["tap"],
        // HubSpot's token is sent to `url`, handled below. A push secret is never sent.
        SourceKind::HubSpot | SourceKind::Push => &[],
        // Every change counts as a new address.
        SourceKind::Sitemap => return config.clone(),
    };
    let setting = |from: &Value, key: &str| from.get(key).filter(|value| !value.is_null()).cloned();
    let mut out: Map<String, Value> =
        keys.iter().filter_map(|key| Some(((*key).to_owned(), setting(config, key)?))).collect();
    out.insert("region".into(), setting(config, "region").unwrap_or_else(|| "us-east-1".into()));
    out.insert(
        "account_id".into(),
        setting(config, "account_id").or_else(|| setting(old, "account_id")).into(),
    );
    // Compare the bucket or host, ignoring the path.
    let url = config.get("url").and_then(Value::as_str).unwrap_or_default();
    out.insert("bucket".into(), url.split('/').take(3).collect::<Vec<_>>().join("/").into());
    out.insert("events".into(), events_server(config).into());
    out.into()
}

/// Returns the server of Partner Central's event queue, unless it is AWS's.
fn events_server(config: &Value) -> Option<String> {
    let mut access = Access::take(&mut Map::new(), &mut Vec::new());
    apply_queue_url(&mut access, config["events_queue_url"].as_str()?).ok()?;
    access.endpoint_url
}

#[cfg(test)]
mod tests {
    //! Tests for secret retention.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::*;

    fn kept(kind: &str, old: &Value, mut new: Value) -> Result<Value, String> {
        let had: Vec<_> = ["secret_access_key", "session_token"]
            .iter()
            .map(|f| ((*f).to_owned(), format!("old {f}")))
            .collect();
        keep(kind, old, &mut new, &had).map(|()| new)
    }

    #[test]
    fn omitted_secrets_are_kept_and_null_removes_them() {
        let old = json!({"url": "s3://a/in", "access_key_id": "K", "poll_ms": 1});
        let new = kept("files", &old, json!({"url": "s3://a/other", "access_key_id": "K", "region": "us-east-1", "session_token": null}))
            .unwrap();
        assert_eq!(new["secret_access_key"], "old secret_access_key");
        assert!(new.get("session_token").is_none());
        let secrets = kept(
            "files",
            &old,
            json!({"url": "s3://b", "access_key_id": "L", "secret_access_key": "new"}),
        )
        .unwrap();
        assert_eq!(
            (secrets["secret_access_key"].as_str(), secrets.get("session_token")),
            (Some("new"), None)
        );
    }

    #[test]
    fn secrets_are_not_reused_for_another_address() {
        let files =
            json!({"url": "s3://a/in", "access_key_id": "K", "endpoint": "https://one.example"});
        let partner = json!({"access_key_id": "K", "account_id": "1", "key_scope": "1", "endpoint_url": "https://one.example"});
        for (kind, old, change) in [
            ("files", &files, json!({"url": "s3://b/in"})),
            ("files", &files, json!({"endpoint": "https://two.example"})),
            ("files", &files, json!({"endpoint": null})),
            ("files", &files, json!({"region": "eu-central-1"})),
            ("files", &files, json!({"access_key_id": "L"})),
            ("partner_central", &partner, json!({"endpoint_url": "https://two.example"})),
            ("partner_central", &partner, json!({"sts_endpoint_url": "https://two.example"})),
            ("partner_central", &partner, json!({"account_id": "2"})),
            ("partner_central", &partner, json!({"events_queue_url": "https://two.example/1/q"})),
            ("one that nobody knows yet", &partner, json!({"host": "two.example"})),
        ] {
            let mut new = old.clone();
            new.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
            let refused = kept(kind, old, new).unwrap_err();
            assert!(
                refused.contains("provide the secret again") && !refused.contains("old"),
                "{change}: {refused}"
            );
        }
        // No secret is required without an access key.
        let role = kept("partner_central", &partner, json!({"role_arn": "arn:aws:iam::2:role/r"}))
            .unwrap();
        assert!(
            role.get("secret_access_key").is_none() && role.get("session_token").is_none(),
            "{role}"
        );
        // The account ID was discovered through STS, so omitting it is not a change.
        let same = kept(
            "partner_central",
            &partner,
            json!({"access_key_id": "K", "endpoint_url": "https://one.example", "poll_seconds": 5}),
        )
        .unwrap();
        assert_eq!(same["session_token"], "old session_token");
        let mut with_events = partner.clone();
        with_events["events_queue_url"] = "https://sqs.us-east-1.amazonaws.com/1/q".into();
        let same = kept("partner_central", &partner, with_events).unwrap();
        assert_eq!(same["session_token"], "old session_token");
    }
}
