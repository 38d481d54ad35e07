//! Resolves secrets of the form `{"secrets_manager": {...}}`. A reference has its own role or keys,
//! because the node's credentials could read the secrets of the node and of every tenant.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use lakewright_proto::{TenantId, boxed};
use lakewright_storage::cache::Cache;
use lakewright_storage::network::NetworkPolicy;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tokio::sync::Mutex;

use super::identity::Identity;
use super::{Access, clock};
use crate::access::SourceReach;
use crate::http::{RequestError, send};
use crate::{SourceError, settings};

/// How long a value is normally reused.
pub const MAX_AGE: Duration = Duration::from_secs(300);
/// How long a failure is reused, so that unauthenticated pushes cannot multiply requests.
const FAILURE_AGE: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(15);
const CACHED_SECRETS: u64 = 512;
/// The limit of Secrets Manager.
const MAX_SECRET_BYTES: usize = 65_536;
const MARKER: &str = "secrets_manager";

/// The last outcome of reading a reference, and its time.
type Slot = Arc<Mutex<Option<(Instant, Result<String, SourceError>)>>>;

static CACHE: LazyLock<Cache<(TenantId, [u8; 32]), Slot>> =
    LazyLock::new(|| Cache::new(CACHED_SECRETS));

/// Secrets or their references, by setting.
pub type Fields = BTreeMap<&'static str, String>;

fn settings_of(secret: &str) -> Option<Value> {
    let Ok(Value::Object(mut object)) = serde_json::from_str(secret) else { return None };
    object.remove(MARKER).filter(|_| object.is_empty())
}

/// Returns whether a stored secret is a reference.
pub fn is_reference(secret: &str) -> bool {
    settings_of(secret).is_some()
}

/// Returns the references among a configuration's secrets, given as objects or as JSON text.
pub fn references(config: &Value, secret_keys: &[&'static str]) -> Fields {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    // The access check needs the external ID before anything is resolved.
    let keys = secret_keys.iter().filter(|key| **key != "external_id");
    keys.map(|key| (*key, text(&config[*key]))).filter(|(_, secret)| is_reference(secret)).collect()
}

/// Returns a configuration with the given secrets.
pub fn with_values(mut config: Value, values: &Fields) -> Value {
    if let Some(object) = config.as_object_mut() {
        object.extend(values.iter().map(|(key, value)| ((*key).to_owned(), json!(value))));
    }
    config
}

/// Resolves each of a connector's references.
#[boxed]
pub async fn resolve_all(
    references: &Fields,
    tenant: TenantId,
    reach: &SourceReach,
    max_age: Duration,
) -> Result<Fields, SourceError> {
    let mut values = Fields::new();
    for (key, reference) in references {
        values.insert(*key, resolve(reference, tenant, reach, max_age).await?);
    }
    Ok(values)
}

/// Returns the value that a reference names, or any other secret unchanged. Unless `max_age` is
/// zero, the last value outlives an outage of Secrets Manager.
#[boxed]
pub async fn resolve(
    secret: &str,
    tenant: TenantId,
    reach: &SourceReach,
    max_age: Duration,
) -> Result<String, SourceError> {
    let Some(settings) = settings_of(secret) else { return Ok(secret.to_owned()) };
    let reference = Reference::parse(settings, tenant, reach).map_err(|errors| {
        SourceError::fatal(format!("invalid {MARKER} reference: {}", errors.join("; ")))
    })?;
    let key: (TenantId, [u8; 32]) = (tenant, Sha256::digest(secret).into());
    let slot = CACHE.get(&key).unwrap_or_else(|| {
        let slot = Slot::default();
        CACHE.put(key, Arc::clone(&slot), 1);
        slot
    });
    let mut last = slot.lock().await;
    if let Some((at, outcome)) = &*last {
        let limit = if outcome.is_ok() { max_age } else { max_age.min(FAILURE_AGE) };
        if at.elapsed() < limit {
            return outcome.clone();
        }
    }
    let read = tokio::time::timeout(TIMEOUT, Box::pin(reference.read(reach.network()))).await;
    let read =
        read.unwrap_or_else(|_| Err(SourceError::retry("the request timed out".to_owned(), false)));
    let is_outage = matches!(read, Err(SourceError::Retry { .. }));
    let read = read.map_err(|e| {
        SourceError::retry(format!("cannot read secret {}: {e}", reference.id), !is_outage)
    });
    let kept = match last.take() {
        Some((_, Ok(value))) if is_outage => Ok(value),
        _ => read.clone(),
    };
    *last = Some((Instant::now(), kept.clone()));
    if max_age.is_zero() { read } else { kept }
}

struct Reference {
    id: String,
    /// Selects one value of a JSON secret.
    key: Option<String>,
    access: Access,
}

impl Reference {
    fn parse(value: Value, tenant: TenantId, reach: &SourceReach) -> Result<Self, Vec<String>> {
        let Value::Object(mut map) = value else {
            return Err(vec!["expected an object with secret_id, and a role or keys".to_owned()]);
        };
        let mut errors = Vec::new();
        let [id, key] =
            ["secret_id", "key"].map(|name| settings::text(&mut map, name, &mut errors));
        let id = id.unwrap_or_default();
        if id.is_empty() {
            errors.push("secret_id: required; use the secret's name or ARN".to_owned());
        }
        if let Some(region) = id.strip_prefix("arn:").and_then(|arn| arn.split(':').nth(2)) {
            map.entry("region").or_insert_with(|| region.into());
        }
        let access = Access::take_regional(&mut map, &mut errors);
        errors.extend(map.keys().map(|key| format!("{key}: unknown setting")));
        if access.keys.is_none() && access.role.is_none() {
            errors.push(
                "role_arn: required without access keys, because secrets are never read with the \
                 node's own credentials"
                    .to_owned(),
            );
        } else {
            let reach = SourceReach { own_credentials: false, ..reach.clone() };
            errors.extend(access.check_access(tenant, &reach, false));
        }
        match errors.is_empty() {
            true => Ok(Self { id, key, access }),
            false => Err(errors),
        }
    }

    async fn read(&self, network: NetworkPolicy) -> Result<String, SourceError> {
        let signer = Identity::new(self.access.clone(), network).signer().await?;
        // AWS's own endpoints can have private addresses in a VPC.
        let (url, network) = match &self.access.endpoint_url {
            Some(url) => (url.clone(), network),
            None => (endpoint(&self.access.region)?, NetworkPolicy::Private),
        };
        let client = network.client_without_redirects().build();
        let request = client
            .map_err(|e| SourceError::fatal(format!("cannot create the HTTP client: {e}")))?
            .post(url)
            .header("content-type", "application/x-amz-json-1.1")
            .header("x-amz-target", "secretsmanager.GetSecretValue")
            .body(json!({ "SecretId": self.id }).to_string());
        let request =
            signer.sign("secretsmanager", request).map_err(|e| SourceError::fatal(e.message))?;
        let response = send(request).await.map_err(RequestError::source_error)?;
        let body: Value = response.json().unwrap_or_default();
        if response.status.is_success() {
            return select(&body, self.key.as_deref()).map_err(SourceError::fatal);
        }
        // Only the code is reported, because the message can quote the signed request.
        let code = body["__type"].as_str().unwrap_or("no error code");
        let why = format!("Secrets Manager returned {} ({code:.100})", response.status);
        if clock::is_skew_error(&response.text()) {
            return Err(SourceError::retry(clock::explain(&why), false));
        }
        Err(SourceError::retry(
            why,
            !(response.is_transient() || code.ends_with("ThrottlingException")),
        ))
    }
}

/// Returns a region's endpoint, unless the node's environment overrides it as it does for the SDK.
fn endpoint(region: &str) -> Result<String, SourceError> {
    let overrides = ["AWS_ENDPOINT_URL_SECRETS_MANAGER", "AWS_ENDPOINT_URL"];
    if let Some(url) = overrides.iter().find_map(|name| std::env::var(name).ok()) {
        return Ok(url);
    }
    let domain = match region.split_once('-') {
        Some(("cn", _)) => "amazonaws.com.cn",
        Some(("eusc", _)) => "amazonaws.eu",
        Some(_) => "amazonaws.com",
        None => return Err(SourceError::fatal(format!("{region:?} is not an AWS region"))),
    };
    Ok(format!("https://secretsmanager.{region}.{domain}/"))
}

/// Extracts the secret from a `GetSecretValue` response. Errors never quote it.
fn select(response: &Value, key: Option<&str>) -> Result<String, String> {
    let text = response["SecretString"].as_str().filter(|text| text.len() <= MAX_SECRET_BYTES);
    let text = text.ok_or("the secret is not text of at most 64 KiB")?;
    let Some(key) = key else { return Ok(text.to_owned()) };
    // A number keeps its exact digits.
    let object: BTreeMap<String, Box<serde_json::value::RawValue>> =
        serde_json::from_str(text).map_err(|_| "the secret is not a JSON object; omit `key`")?;
    let value = object.get(key).map(|value| value.get()).filter(|value| *value != "null");
    let value = value.ok_or_else(|| format!("the secret has no key {key:?}"))?;
    Ok(serde_json::from_str(value).unwrap_or_else(|_| value.to_owned()))
}

#[cfg(test)]
mod tests {
    //! Tests of references. They open no connections.

    use super::*;
    use crate::access::external_id;

    #[test]
    fn references_never_use_the_nodes_rights() {
        let tenant = TenantId::generate();
        let own_roles = vec!["arn:aws:iam::1:role/node".to_owned()];
        let reach = SourceReach { own_roles, ..SourceReach::everything() };
        let region = |role: Option<&str>, owner: TenantId| {
            let settings = json!({
                "secret_id": "arn:aws:secretsmanager:eu-west-1:1:secret:a",
                "role_arn": role,
                "external_id": role.map(|_| external_id(owner)),
            });
            Reference::parse(settings, tenant, &reach).ok().map(|r| r.access.region)
        };
        assert_eq!(region(Some("arn:aws:iam::1:role/a"), tenant).as_deref(), Some("eu-west-1"));
        assert_eq!(region(Some("arn:aws:iam::1:role/a"), TenantId::generate()), None);
        assert_eq!(region(Some("arn:aws:iam::1:role/path/Node"), tenant), None);
        assert_eq!(region(None, tenant), None);
    }

    #[test]
    fn a_key_selects_its_exact_value() {
        let response = json!({ "SecretString": r#"{"a": "x\ny", "pin": 1.50, "none": null}"# });
        assert_eq!(select(&response, Some("a")).as_deref(), Ok("x\ny"));
        assert_eq!(select(&response, Some("pin")).as_deref(), Ok("1.50"));
        assert!(select(&response, Some("none")).is_err());
        assert!(select(&json!({ "SecretBinary": "AA==" }), None).is_err());
    }
}
