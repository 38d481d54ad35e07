//! Cluster identity, keys, stored responses, audit entries and alerts.

use std::fmt;

use lakewright_proto::{
    Advice, ClusterId, CommandId, ConnectorId, Error, Message, RunId, TenantId,
};
use serde::{Deserialize, Serialize};

/// The cluster's identity and counters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRecord {
    /// Generated at the first start.
    pub id: ClusterId,
    /// Raised by each restore from a backup; part of every epoch.
    pub incarnation: u32,
    /// The reserved `system` tenant, whose users administer the cluster.
    pub system_tenant: TenantId,
    /// Fingerprint of the key that encrypts secrets.
    pub key_fingerprint: String,
    /// Encrypted ticket signing keys, newest last.
    pub ticket_keys: Vec<RingKey>,
    /// Creation time in microseconds since 1970.
    pub created_at: i64,
    /// The last allocated shard ID.
    pub last_shard: u64,
    /// The last allocated Bronze commit number.
    pub last_commit_seq: u64,
    /// The last allocated epoch counter.
    pub last_epoch: u64,
    /// The last allocated scan number, for sources without record versions.
    pub last_scan: u64,
    /// The oldest catalog version whose files are all still available.
    #[serde(default)]
    pub oldest_readable: u64,
    /// End of the garbage collection hold after a restore, in catalog time (microseconds).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_until: Option<i64>,
    /// The first Bronze commit at level 9, which revised the merge rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revised_from: Option<u64>,
    /// The last gap in catalog time, unless it has been confirmed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_jump: Option<super::ClockJump>,
    /// Fingerprint of the last key of which an operator has shown a copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exported_key: Option<String>,
    /// The highest stamp of a command whose response has been forgotten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expired_stamp: Option<u64>,
}

impl ClusterRecord {
    /// Returns whether nothing may expire, because the clock may be far ahead.
    pub fn doubts_clock(&self) -> bool {
        self.clock_jump.is_some_and(super::ClockJump::is_in_doubt)
    }

    /// Returns whether garbage collection is suspended to protect files that a restore has not
    /// recovered.
    pub fn holds_objects(&self, now_us: i64) -> bool {
        self.held_until.is_some_and(|until| now_us < until)
    }
}

/// An encrypted signing key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RingKey {
    /// Its id, as in tickets.
    pub id: u32,
    /// Encrypted with the cluster key.
    #[serde(with = "serde_bytes_vec")]
    pub sealed: Vec<u8>,
    /// Creation time in microseconds since 1970.
    pub created_at: i64,
}

/// An encrypted secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedSecret {
    /// The ciphertext.
    #[serde(with = "serde_bytes_vec")]
    pub sealed: Vec<u8>,
    /// The secret's version, part of the associated data.
    pub version: u32,
}

/// A command's original response, kept for a day for retries.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// SHA-256 of the command, or the request's fingerprint.
    pub content_hash: [u8; 32],
    /// The encoded reply.
    #[serde(with = "serde_bytes_vec")]
    pub reply: Vec<u8>,
    /// The created object, for a successful request with a fingerprint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub made: Option<CreatedObject>,
}

/// The response to a stamped command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecentAnswer {
    /// Catalog time in microseconds since 1970.
    pub at: i64,
    /// The encoded reply.
    #[serde(with = "serde_bytes_vec")]
    pub reply: Vec<u8>,
}

/// The object that a request created.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CreatedObject {
    /// Its ID or name. Empty if nothing was created.
    pub id: String,
    /// Catalog time in microseconds since 1970, or 0 if not recorded.
    pub at: i64,
}

// Keep the payloads out of logs and panic messages.
impl fmt::Debug for RingKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "RingKey {{ id: {}, created_at: {}, sealed: {} bytes }}",
            self.id,
            self.created_at,
            self.sealed.len()
        )
    }
}

impl fmt::Debug for SealedSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "SealedSecret {{ version: {}, sealed: {} bytes }}",
            self.version,
            self.sealed.len()
        )
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Answer {{ reply: {} bytes }}", self.reply.len())
    }
}

/// An entry in the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// Microseconds since 1970, catalog time.
    pub at: i64,
    /// The command's id.
    pub command: CommandId,
    /// The affected tenant, if any.
    pub tenant: Option<TenantId>,
    /// The caller's email address, or `node`.
    pub principal: String,
    /// A description of the command, without secrets.
    pub action: String,
    /// The error, if the command was rejected.
    pub refused: Option<Error>,
    /// The old and new values of what the command changed.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub changes: String,
}

/// Alert kind: a source could not deliver some of its data.
pub const SOURCE_GAP: &str = "source_gap";
/// Alert kind: the lake is not writable.
pub const LAKE_UNAVAILABLE: &str = "lake_away";
/// The subject of lake alerts.
pub const LAKE: &str = "lake";
/// Alert kind: the lake is writable again.
pub const LAKE_AVAILABLE: &str = "lake_back";
/// Alert kind: a node's clock differs from the leader's.
pub const CLOCK_DIFFERS: &str = "clock_differs";
/// Alert kind: the clocks agree again.
pub const CLOCK_AGREES: &str = "clock_agrees";
/// Alert kind: the newest catalog backup is too old.
pub const BACKUP_OLD: &str = "backup_old";
/// Alert kind: a recent backup exists again.
pub const BACKUP_NEW: &str = "backup_new";
/// Alert kind: the cluster key may exist only on disks that are disposable.
pub const KEY_NOT_EXPORTED: &str = "key_not_exported";
/// Alert kind: the cluster key also exists elsewhere.
pub const KEY_EXPORTED: &str = "key_exported";
/// Alert kind: a node has stopped responding. Raised from level 27.
pub const NODE_DEAD: &str = "node_dead";
/// Alert kind: that node responds again, or was removed.
pub const NODE_BACK: &str = "node_back";

/// Pairs of alert kinds that start and end a condition. Only transitions raise alerts, so restarted
/// or concurrent monitors create no duplicates.
pub const CONDITIONS: &[(&str, &str)] = &[
    ("freshness", "freshness_restored"),
    (LAKE_UNAVAILABLE, LAKE_AVAILABLE),
    (CLOCK_DIFFERS, CLOCK_AGREES),
    (BACKUP_OLD, BACKUP_NEW),
    ("source_unavailable", "source_restored"),
    (super::CLOCK_JUMPED, super::CLOCK_SETTLED),
    (super::POLICY_BROKEN, super::POLICY_RESTORED),
    (super::LAKE_COPIED, super::LAKE_DECLARED),
    (KEY_NOT_EXPORTED, KEY_EXPORTED),
    (NODE_DEAD, NODE_BACK),
    (super::MAIL_FAILED, super::MAIL_RESTORED),
];

/// An event that needs attention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    /// Microseconds since 1970, catalog time.
    pub at: i64,
    /// The tenant.
    pub tenant: TenantId,
    /// A stable identifier, such as `freshness`, `connector_broken` or a source-specific kind.
    pub kind: String,
    /// The affected run, connector or table.
    pub subject: String,
    /// The problem and its remedy.
    pub message: String,
    /// The related run, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<RunId>,
    /// The related connector, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub connector: Option<ConnectorId>,
    /// The clauses of the message that spell remedies. Written from level 27.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advice: Vec<Advice>,
}

impl Alert {
    /// Creates an alert without a run or connector. The catalog sets its time.
    pub fn new(
        tenant: TenantId,
        kind: impl Into<String>,
        subject: impl Into<String>,
        message: impl Into<Message>,
    ) -> Self {
        let Message { text, advice } = message.into();
        Self {
            at: 0,
            tenant,
            kind: kind.into(),
            subject: subject.into(),
            message: text,
            advice,
            run: None,
            connector: None,
        }
    }
}

/// Byte strings as MessagePack binary, not as arrays of numbers.
pub(crate) mod serde_bytes_vec {
    use serde::Serializer;
    use serde::de::{Deserializer, Error, SeqAccess, Visitor};

    /// Writes binary.
    pub fn serialize<S: Serializer>(v: &[u8], s: S) -> Result<S::Ok, S::Error> {
        s.serialize_bytes(v)
    }

    /// Reads binary.
    pub fn deserialize<'de, D: Deserializer<'de>>(d: D) -> Result<Vec<u8>, D::Error> {
        struct Bytes;
        impl<'de> Visitor<'de> for Bytes {
            type Value = Vec<u8>;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("bytes")
            }
            fn visit_bytes<E: Error>(self, v: &[u8]) -> Result<Vec<u8>, E> {
                Ok(v.to_vec())
            }
            fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Vec<u8>, A::Error> {
                let mut out = Vec::new();
                while let Some(b) = seq.next_element()? {
                    out.push(b);
                }
                Ok(out)
            }
        }
        d.deserialize_bytes(Bytes)
    }
}
