//! Tenants, users, tokens, connectors, packs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lakewright_proto::{ConnectorId, Feature, Message, TenantId, TokenId, UserId};
use serde::{Deserialize, Serialize};

use super::cluster::serde_bytes_vec;

/// The status of a tenant or user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// Access is allowed.
    Active,
    /// Tokens are rejected and connectors are stopped. Data is kept.
    Suspended,
}

/// An organisation whose data is isolated from other tenants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tenant {
    /// Its id.
    pub id: TenantId,
    /// Its name in SQL and on the command line; unique.
    pub slug: String,
    /// The display name.
    pub name: String,
    /// The name of its plan, which sets no limits unless it is defined.
    pub plan: String,
    /// Active or suspended.
    pub status: Status,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// A setting of versions before 2.0. Only their nodes and the migrations read it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub postgres_compatibility: bool,
    /// The release whose behaviour it had before 2.0. Only older nodes and the migrations read it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<Release>,
    /// The catalog level to which its stored data has been migrated.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub migrated_to: u32,
    /// When that migration ended, if it had one. Pack versions from before it are not rewritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub migrated_at: Option<i64>,
    /// By name, the digest of each built-in pack as it was last pinned without edits.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub builtin_packs: BTreeMap<String, String>,
}

impl Tenant {
    /// Returns an active tenant, which also follows PostgreSQL on a node of the previous release.
    pub fn new(id: TenantId, slug: String, name: String, plan: String, created_at: i64) -> Self {
        Self {
            id,
            slug,
            name,
            plan,
            status: Status::Active,
            created_at,
            postgres_compatibility: true,
            compatibility: Some(Release::V0_4),
            migrated_to: Feature::Version2.level(),
            migrated_at: None,
            builtin_packs: BTreeMap::new(),
        }
    }

    /// Returns whether its stored definitions have the meaning that this build gives them.
    pub fn is_migrated(&self) -> bool {
        self.migrated_to >= Feature::Version2.level()
    }
}

fn is_zero(level: &u32) -> bool {
    *level == 0
}

/// A value of the setting `compatibility` of versions before 2.0. Oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Release {
    /// 0.1.
    #[serde(rename = "c4870f5")]
    V0_1,
    /// 0.2 and 0.3.
    #[serde(rename = "d1d3a82")]
    V0_3,
    /// 0.4, 1.0 and 1.1.
    #[serde(rename = "70f37cf")]
    V0_4,
}

/// Writes the release's commit, as stored audit entries have it.
impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::V0_1 => "c4870f5",
            Self::V0_3 => "d1d3a82",
            Self::V0_4 => "70f37cf",
        })
    }
}

/// A deleted tenant and its cleanup progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erasure {
    /// The tenant's record at deletion.
    pub tenant: Tenant,
    /// Deletion time. All times are in microseconds since 1970.
    pub deleted_at: i64,
    /// Objects deleted so far.
    pub objects: u64,
    /// Bytes deleted so far.
    pub bytes: u64,
    /// Time of the last cleanup pass.
    pub looked_at: Option<i64>,
    /// Time at which a pass found no objects after the grace period for late writers.
    pub gone_at: Option<i64>,
}

/// A user role. No role includes another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Manages tenants (in `system`), users and tokens.
    Admin,
    /// Manages connectors and runs.
    Operator,
    /// Loads packs, replays dead letters.
    Engineer,
    /// Runs queries and reads raw records.
    Analyst,
    /// Queries what has been granted.
    Viewer,
    /// Plans configurations.
    Planner,
    /// Plans and applies configurations.
    Deployer,
}

impl Role {
    /// Returns whether the role is for automation. In `system`, such a role covers all tenants.
    pub fn is_automation(self) -> bool {
        matches!(self, Self::Planner | Self::Deployer)
    }
}

/// A user or service account of one tenant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    /// Its id.
    pub id: UserId,
    /// Its tenant.
    pub tenant_id: TenantId,
    /// Unique within the tenant.
    pub email: String,
    /// The display name.
    pub display_name: String,
    /// The granted roles.
    pub roles: Vec<Role>,
    /// Active or suspended.
    pub status: Status,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// Earlier addresses, newest last. Each still names the user until another user takes it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_emails: Vec<String>,
}

/// An API token. Only hashes of its secret are stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    /// Its id.
    pub id: TokenId,
    /// Its user's tenant.
    pub tenant_id: TenantId,
    /// Its user.
    pub user_id: UserId,
    /// The display name.
    pub name: String,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// Expiry time in microseconds since 1970, if any.
    pub expires_at: Option<i64>,
    /// Microseconds since 1970, once it is revoked.
    pub revoked_at: Option<i64>,
    /// Absent if the token was created by a release before 0.4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scram: Option<Box<ScramKeys>>,
}

/// The SCRAM-SHA-256 verifier of a token, as defined in RFC 5802.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScramKeys {
    /// Checks the client's proof.
    pub stored: [u8; 32],
    /// Signs the server's response.
    pub server: [u8; 32],
}

/// Whether a connector runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ConnectorStatus {
    /// Runs on demand or on a schedule.
    Active,
    /// It does not run until it is resumed.
    Paused,
    /// Disabled after repeated failures until an operator clears it.
    Broken {
        /// The last failure.
        reason: Message,
        /// Microseconds since 1970.
        since: i64,
    },
    /// Hidden from users. The record and the ingested data are kept.
    Deleted {
        /// Microseconds since 1970.
        at: i64,
    },
}

/// A configured source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connector {
    /// Its id.
    pub id: ConnectorId,
    /// Its tenant.
    pub tenant_id: TenantId,
    /// Unique within the tenant.
    pub name: String,
    /// `files`, ...
    pub kind: String,
    /// Its configuration as JSON, without the values of secrets.
    pub config_json: String,
    /// Whether it runs.
    pub status: ConnectorStatus,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// Incremented by each configuration change.
    pub version: u64,
}

impl Connector {
    /// The only secret that outlives a connector: a digest that recognizes its credentials.
    pub const CREDENTIALS_DIGEST: &str = "credentials_digest";

    /// Returns the namespace of its keys: the `key_scope` setting, or else its ID.
    pub fn key_scope(&self) -> String {
        self.configured_scope().unwrap_or_else(|| self.id.to_string())
    }

    /// Returns whether it reads uploaded files.
    pub fn reads_uploads(&self) -> bool {
        lakewright_proto::upload::name_in_config(&self.config_json).is_some()
    }

    /// Returns the `key_scope` setting.
    pub fn configured_scope(&self) -> Option<String> {
        let config: serde_json::Value = serde_json::from_str(&self.config_json).ok()?;
        config.get("key_scope")?.as_str().map(str::to_owned)
    }

    /// Returns whether this connector has taken over the rows of a deleted one.
    pub fn replaces(&self, old: &Self) -> bool {
        let scope = self.key_scope();
        matches!(old.status, ConnectorStatus::Deleted { .. })
            && old.id != self.id
            && old.kind == self.kind
            && old.key_scope() == scope
            && (old.name == self.name || old.id.to_string() == scope)
    }
}

/// An immutable pack version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pack {
    /// SHA-256 of its canonical content, hexadecimal.
    pub hash: String,
    /// The pack's name.
    pub name: String,
    /// Its files.
    pub files: Vec<PackFile>,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// Tenants that loaded the pack and may use it. The system tenant's packs are shared.
    #[serde(default)]
    pub tenants: BTreeSet<TenantId>,
    /// Whether only an undo or its preview stored it. Its name then selects it only if it is pinned.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_derived: bool,
}

/// A file of a pack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackFile {
    /// Its path within the pack: `entities.yaml`.
    pub path: String,
    /// Its bytes.
    #[serde(with = "serde_bytes_vec")]
    pub content: Vec<u8>,
}
