//! Cluster key rotation.

use lakewright_proto::*;

use super::world::*;
use crate::Read;
use crate::command::*;
use crate::keyspace::*;
use crate::reads::sealed::{StaleSecrets, find_stale_secrets};
use crate::records::*;

/// Returns a mock ciphertext for the given key.
fn sealed(key: u8, content: u8) -> SealedSecret {
    SealedSecret { sealed: [[1].as_slice(), &[key; 16], &[content; 40]].concat(), version: 1 }
}

fn fingerprint(key: u8) -> Option<String> {
    Some(hex::encode([key; 16]))
}

#[test]
fn rotation_completes_once_all_secrets_are_reencrypted() {
    let mut w = World::new();
    let secret = (tenant(), connector(), "token".to_owned());
    w.done(Command::UpdateConnector {
        connector: Connector { version: 1, ..a_connector() },
        secrets: vec![("token".into(), sealed(1, 7))],
        forget: vec![],
    });
    w.done(Command::CreateWebhook(Webhook { secret: sealed(1, 8), ..a_webhook("ops") }));
    let only = |fingerprint| Command::Reseal(Reseal { fingerprint, ..Reseal::default() });
    assert_eq!(w.refused(only(fingerprint(2))), ErrorCode::Conflict);

    let stale = find_stale_secrets(&w.store.view(), &fingerprint(2).unwrap()).unwrap();
    assert!(
        stale.secrets.contains(&(secret.clone(), sealed(1, 7)))
            && stale.webhooks.len() == 1
            && stale.ticket_keys.len() == 1
    );
    // The secret changes after rotation has read it.
    w.done(Command::UpdateConnector {
        connector: Connector { version: 2, ..a_connector() },
        secrets: vec![("token".into(), sealed(1, 9))],
        forget: vec![],
    });
    let again = |s: &SealedSecret| sealed(2, s.sealed[17]);
    let ring = |k: &RingKey| RingKey { sealed: sealed(2, 1).sealed, ..k.clone() };
    let reseal = |stale: StaleSecrets| {
        Command::Reseal(Reseal {
            fingerprint: None,
            discards: false,
            secrets: stale.secrets.iter().map(|(k, s)| (k.clone(), s.clone(), again(s))).collect(),
            webhooks: stale
                .webhooks
                .iter()
                .map(|(k, s)| (k.clone(), s.clone(), again(s)))
                .collect(),
            ticket_keys: stale.ticket_keys.iter().map(|k| (k.clone(), ring(k))).collect(),
        })
    };
    w.done(reseal(stale));
    let now = |w: &World| w.store.view().get::<Secrets>(&secret).unwrap().unwrap();
    assert!(now(&w) == sealed(1, 9), "the old secret was restored");
    assert!(w.webhook("ops").secret == sealed(2, 8));
    assert_eq!(w.refused(only(fingerprint(2))), ErrorCode::Conflict, "one is left");

    let left = find_stale_secrets(&w.store.view(), &fingerprint(2).unwrap()).unwrap();
    assert_eq!(left.len(), 1);
    w.done(reseal(left));
    assert!(now(&w) == sealed(2, 9));
    w.done(only(fingerprint(2)));
    assert_eq!(w.store.view().cluster().unwrap().map(|c| c.key_fingerprint), fingerprint(2));
}
