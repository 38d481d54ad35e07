//! Resolves the references in a connector's configuration, and finds the secrets that change.

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, SwapSecret};
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::Connector;
use lakewright_proto::{ConnectorId, Error, invalid};
use lakewright_server::auth::Action;
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::configuration::change::Context;
use crate::configuration::secrets::{self, NOT_A_VALUE, Reference};

/// A tap's settings, which are stored as one secret.
const TAP_SETTINGS: &str = "config";
/// A token that a login may spend.
const REFRESH_TOKEN: &str = "refresh_token";

/// One declared secret of a connector.
pub(super) struct Resolved {
    pub field: &'static str,
    /// The value to send, or `None` to keep the stored one.
    pub value: Option<String>,
    pub is_changed: bool,
    /// The error if the stored value cannot be kept.
    pub needed: Error,
}

/// Returns whether a value is or contains a reference.
pub(super) fn has_reference(value: &Value) -> bool {
    match value {
        Value::Array(all) => all.iter().any(has_reference),
        Value::Object(all) => Reference::of(value).is_some() || all.values().any(has_reference),
        _ => false,
    }
}

/// Returns a secret's digest, which ignores the layout of JSON.
fn digest(text: &str) -> String {
    let parsed = serde_json::from_str::<Value>(text).ok().filter(Value::is_object);
    let canonical = parsed.map(|mut value| {
        value.sort_all_objects();
        value.to_string()
    });
    hex::encode(Sha256::digest(canonical.as_deref().unwrap_or(text)))
}

fn digest_field(field: &str) -> String {
    format!("applied_{field}")
}

/// Replaces the references within a tap's settings. Those without a value take that of `stored`,
/// and are added to `kept`.
fn fill(
    cx: Context<'_>,
    value: &mut Value,
    stored: &Value,
    kept: &mut Vec<Reference>,
) -> Result<(), Error> {
    if let Some(reference) = Reference::of(value) {
        *value = match reference.given(cx, Action::ManageConnectors)? {
            Some(secret) => Value::String(secret),
            None if stored.is_null() => return Err(reference.missing()),
            None => {
                kept.push(reference);
                stored.clone()
            }
        };
    } else if let Value::Object(all) = value {
        all.iter_mut().try_for_each(|(key, member)| fill(cx, member, &stored[key], kept))?;
    } else if let Value::Array(all) = value {
        all.iter_mut()
            .enumerate()
            .try_for_each(|(at, element)| fill(cx, element, &stored[at], kept))?;
    }
    Ok(())
}

/// Resolves one secret setting.
pub(super) fn resolve(
    cx: Context<'_>,
    old: Option<&Connector>,
    field: &'static str,
    mut declared: Value,
) -> Result<Resolved, Error> {
    let read = |field: &str| old.map_or(Ok(None), |old| secrets::stored(cx, old.id, field));
    let stored = read(field)?;
    let mut kept = Vec::new();
    let (declared_text, needed) = match Reference::of(&declared) {
        Some(reference) => (reference.given(cx, Action::ManageConnectors)?, reference.missing()),
        None if field == TAP_SETTINGS && declared.is_object() => {
            // The plan shows whether these settings are the stored ones.
            cx.permit(Action::ManageConnectors)?;
            let settings =
                stored.as_ref().and_then(|secret| serde_json::from_str(&secret.text).ok());
            fill(cx, &mut declared, &settings.unwrap_or_default(), &mut kept)?;
            let why = || invalid("config: another tap needs new credentials");
            (Some(declared.to_string()), kept.first().map_or_else(why, Reference::missing))
        }
        None => return Err(invalid(format!("{field}: {NOT_A_VALUE}"))),
    };
    let (declared_text, stored) = match (declared_text, stored) {
        (Some(declared_text), Some(stored)) => (declared_text, stored),
        (None, None) => return Err(needed),
        (value, _) => return Ok(Resolved { field, is_changed: value.is_some(), value, needed }),
    };
    let declared_digest = digest(&declared_text);
    let is_stored = declared_digest == digest(&stored.text);
    // The source has replaced the value that was applied, which may no longer work.
    let is_rotated = !is_stored
        && read(&digest_field(field))?
            .is_some_and(|was| was.version == stored.version && was.text == declared_digest);
    let is_changed = !is_stored && !is_rotated;
    // Other settings may send a kept secret to another address.
    if is_changed && !kept.is_empty() {
        return Err(needed);
    }
    let is_sent = is_changed || is_stored && kept.is_empty() && field != REFRESH_TOKEN;
    Ok(Resolved { field, value: is_sent.then_some(declared_text), is_changed, needed })
}

/// Stores the digests of the applied secrets that a source can rotate.
pub(super) async fn remember(
    cx: Context<'_>,
    id: ConnectorId,
    applied: &[Resolved],
) -> Result<(), Error> {
    let catalog = &cx.handler.base.services().catalog;
    for secret in
        applied.iter().filter(|secret| [TAP_SETTINGS, REFRESH_TOKEN].contains(&secret.field))
    {
        let Some((value, stored)) =
            secret.value.as_ref().zip(secrets::stored(cx, id, secret.field)?)
        else {
            continue;
        };
        let key = (cx.id(), id, digest_field(secret.field));
        let old = catalog.view().get::<Secrets>(&key)?;
        let new = Some(cx.handler.base.seal(key.0, id, &key.2, stored.version, &digest(value))?);
        catalog.propose("node", Command::SwapSecret(SwapSecret { key, old, new })).await?;
    }
    Ok(())
}
