//! Finds encrypted secrets by the key fingerprint in their ciphertext, without decrypting them.

use lakewright_proto::{ConnectorId, TenantId};
use lakewright_storage::error::Result;

use crate::keyspace::{Cluster, Secrets, Webhooks};
use crate::records::{RingKey, SealedSecret};
use crate::state::view::Read;

/// Secrets that need re-encryption.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct StaleSecrets {
    /// Connector secrets by configuration key.
    pub secrets: Vec<((TenantId, ConnectorId, String), SealedSecret)>,
    /// Webhook secrets by name.
    pub webhooks: Vec<((TenantId, String), SealedSecret)>,
    /// Signing keys of tickets.
    pub ticket_keys: Vec<RingKey>,
}

impl StaleSecrets {
    /// Returns the number of secrets.
    pub fn len(&self) -> usize {
        self.secrets.len() + self.webhooks.len() + self.ticket_keys.len()
    }

    /// Returns whether there are no secrets.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// Returns the secrets encrypted with a key other than `fingerprint`.
pub fn find_stale_secrets(catalog: &impl Read, fingerprint: &str) -> Result<StaleSecrets> {
    let is_other =
        |sealed: &[u8]| sealed.get(1..17).map(hex::encode).as_deref() != Some(fingerprint);
    let secrets = catalog.all::<Secrets>()?.into_iter().filter(|(_, s)| is_other(&s.sealed));
    let webhooks = catalog
        .all::<Webhooks>()?
        .into_iter()
        .map(|(key, w)| (key, w.secret))
        .filter(|(_, s)| is_other(&s.sealed));
    let cluster = catalog.get::<Cluster>(&String::new())?;
    let ticket_keys =
        cluster.into_iter().flat_map(|c| c.ticket_keys).filter(|k| is_other(&k.sealed));
    Ok(StaleSecrets {
        secrets: secrets.collect(),
        webhooks: webhooks.collect(),
        ticket_keys: ticket_keys.collect(),
    })
}
