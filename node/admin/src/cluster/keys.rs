//! The cluster key: verifies copies, and re-encrypts all secrets for a rotation.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Reseal};
use lakewright_catalog::reads::sealed::{StaleSecrets, find_stale_secrets};
use lakewright_catalog::records::{RingKey, SealedSecret};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::auth::Action;
use lakewright_server::secrets::{KeyRing, Purpose};
use tonic::Request;

use super::ClusterHandler;

/// Secrets per command, at about 400 bytes each.
const BATCH: usize = 1_000;

impl ClusterHandler {
    pub(crate) async fn verify_key_copy(
        &self,
        request: Request<pb::VerifyKeyCopyRequest>,
    ) -> Result<pb::VerifyKeyCopyResponse, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        let fingerprint = request.into_inner().key_fingerprint;
        // The audit log shows the value, so a key that was sent by mistake must not reach it.
        if hex::decode_to_slice(&fingerprint, &mut [0; 16]).is_err() {
            return Err(invalid("key_fingerprint must have 32 hexadecimal digits"));
        }
        self.base.propose(&caller.principal, "", Command::NoteKeyExport(fingerprint)).await?;
        Ok(pb::VerifyKeyCopyResponse {})
    }

    pub(crate) async fn reseal_secrets(
        &self,
        request: Request<pb::ResealSecretsRequest>,
    ) -> Result<pb::ResealSecretsResponse, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        let key_fingerprint = self.base.keys().current.fingerprint();
        let mut resealed = 0;
        loop {
            let stale_secrets =
                find_stale_secrets(&self.base.services().catalog.view(), &key_fingerprint)
                    .map_err(Error::from)?;
            let is_last = stale_secrets.is_empty();
            let batch = reencrypt_batch(self.base.keys(), stale_secrets)?;
            resealed += batch.len() as u64;
            let batch = Reseal { fingerprint: is_last.then(|| key_fingerprint.clone()), ..batch };
            match self.base.propose(&caller.principal, "", Command::Reseal(batch)).await {
                Ok(_) if is_last => {
                    return Ok(pb::ResealSecretsResponse { resealed, key_fingerprint });
                }
                // A node that still encrypts with the old key added a secret in the meantime.
                Err(e) if is_last && e.code == ErrorCode::Conflict => {}
                answered => drop(answered?),
            }
        }
    }
}

/// Re-encrypts the first batch of secrets with the current key.
fn reencrypt_batch(keys: &KeyRing, mut stale_secrets: StaleSecrets) -> Result<Reseal, Error> {
    stale_secrets.secrets.truncate(BATCH);
    stale_secrets.webhooks.truncate(BATCH - stale_secrets.secrets.len());
    let seal = |purpose: Purpose<'_>, old: &SealedSecret| {
        keys.reseal(purpose, &old.sealed)
            .map(|sealed| SealedSecret { sealed, version: old.version })
    };
    let mut out = Reseal::default();
    for (key, old) in stale_secrets.secrets {
        let purpose = Purpose::ConnectorField {
            tenant: key.0,
            connector: key.1,
            field: &key.2,
            version: old.version,
        };
        let new = seal(purpose, &old)?;
        out.secrets.push((key, old, new));
    }
    for (key, old) in stale_secrets.webhooks {
        let new =
            seal(Purpose::Webhook { tenant: key.0, name: &key.1, version: old.version }, &old)?;
        out.webhooks.push((key, old, new));
    }
    for old in stale_secrets.ticket_keys {
        let sealed = keys.reseal(Purpose::TicketKey { id: old.id }, &old.sealed)?;
        out.ticket_keys.push((old.clone(), RingKey { sealed, ..old }));
    }
    Ok(out)
}
