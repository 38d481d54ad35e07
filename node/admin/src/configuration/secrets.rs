//! References to secrets, whose values the files never contain.

use std::collections::BTreeSet;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Secrets;
use lakewright_proto::{ConnectorId, Error, invalid};
use lakewright_server::auth::Action;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::change::Context;

/// `from_secret: NAME`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Reference {
    pub from_secret: String,
}

/// Unlike a derived implementation, this does not quote a value that was written by mistake.
impl<'de> Deserialize<'de> for Reference {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Self::of(&Value::deserialize(from)?).ok_or_else(|| serde::de::Error::custom(NOT_A_VALUE))
    }
}

/// The reason of the error for a secret without a value. Its argument is the name in lower case.
pub(super) const MISSING_SECRET: &str = "missing_secret";
/// The error for a secret that is not a reference.
pub(super) const NOT_A_VALUE: &str = "write a secret as {from_secret: NAME}, not as a value";

impl Reference {
    pub(super) fn of(value: &Value) -> Option<Self> {
        let name = value.as_object().filter(|all| all.len() == 1)?.get("from_secret")?.as_str()?;
        Some(Self { from_secret: name.to_owned() })
    }

    /// Returns a reference whose name can be part of an environment variable's.
    pub(super) fn named(parts: &[&str]) -> Self {
        let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '_' };
        Self { from_secret: parts.join("_").chars().map(plain).collect() }
    }

    /// Numbers the name if another resource has it, as `a-b` and `a_b` would.
    pub(super) fn unique(self, used: &mut BTreeSet<String>) -> Self {
        let mut name = self.from_secret.clone();
        let mut number = 1;
        while !used.insert(name.clone()) {
            number += 1;
            name = format!("{}_{number}", self.from_secret);
        }
        Self { from_secret: name }
    }

    pub(super) fn missing(&self) -> Error {
        let name = &self.from_secret;
        let variable = name.to_uppercase();
        invalid(format!("secret {name} needs a value; set LAKEWRIGHT_SECRET_{variable}"))
            .because(MISSING_SECRET, &[&name.to_lowercase()])
    }

    /// Returns the value that the caller gave. A plan shows whether it is the stored one, so the
    /// caller must be allowed to replace that.
    pub(super) fn given(&self, cx: Context<'_>, writes: Action) -> Result<Option<String>, Error> {
        let Some(value) = cx.secrets.get(&self.from_secret.to_lowercase()) else { return Ok(None) };
        cx.permit(writes)?;
        // CI systems substitute an empty text for a secret that they withhold.
        match value.is_empty() {
            true => Err(self.missing()),
            false => Ok(Some(value.clone())),
        }
    }

    /// Returns the given value, or else the one that may be kept.
    pub(super) fn value(
        &self,
        cx: Context<'_>,
        writes: Action,
        kept: Option<&str>,
    ) -> Result<String, Error> {
        self.given(cx, writes)?.or(kept.map(str::to_owned)).ok_or_else(|| self.missing())
    }
}

/// A decrypted secret.
pub(super) struct Stored {
    pub text: String,
    /// It changes when a user sets the secret, but not when a source rotates it.
    pub version: u32,
}

/// Returns a secret of a connector, a sink or the identity provider.
pub(super) fn stored(
    cx: Context<'_>,
    of: ConnectorId,
    field: &str,
) -> Result<Option<Stored>, Error> {
    let services = cx.handler.base.services();
    let sealed = services.catalog.view().get::<Secrets>(&(cx.id(), of, field.to_owned()))?;
    let Some(sealed) = sealed else { return Ok(None) };
    let text = services.secrets.open(cx.id(), of, field, &sealed)?;
    Ok(Some(Stored { text, version: sealed.version }))
}
