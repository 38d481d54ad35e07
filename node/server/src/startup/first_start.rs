//! Initializes a new cluster with its ID, first administrator and first token.

use std::sync::Arc;

use lakewright_catalog::Catalog;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{ClusterRecord, Role, Status, Tenant, Token, User};
use lakewright_proto::{ClusterId, Error, ErrorCode, TenantId, TokenId, UserId};
use lakewright_storage::clock::now_us;

use crate::auth::TokenSecret;
use crate::config::Config;
use crate::secrets::{KeyRing, TicketKey, write_private};

/// The e-mail address of the first administrator.
const ADMIN_EMAIL: &str = "admin@system";

/// Returns the cluster record, initializing the cluster if it is new.
pub async fn cluster(
    config: &Config,
    catalog: &Catalog,
    keys: &Arc<KeyRing>,
) -> Result<ClusterRecord, Error> {
    let existing = catalog.view().cluster().map_err(Error::from)?;
    if let Some(cluster) = existing {
        keys.check(&cluster.key_fingerprint)?;
        return Ok(cluster);
    }
    super::lake::begin_founding(&config.node.data_dir)?;
    let secret = TokenSecret::generate();
    let now = now_us();
    let system = Tenant::new(
        TenantId::generate(),
        "system".into(),
        "Administrators".into(),
        "standard".into(),
        now,
    );
    let admin = User {
        id: UserId::generate(),
        tenant_id: system.id,
        email: ADMIN_EMAIL.into(),
        display_name: "First administrator".into(),
        roles: vec![Role::Admin],
        status: Status::Active,
        created_at: now,
        former_emails: Vec::new(),
    };
    let token = Token {
        id: TokenId::generate(),
        tenant_id: system.id,
        user_id: admin.id,
        name: "first".into(),
        created_at: now,
        expires_at: None,
        revoked_at: None,
        scram: None,
    };
    // Write the file first so that a crash cannot lose the only token.
    let path = config.admin_token_file();
    let text = format!("{}\n", secret.expose());
    match write_private(&path, text.as_bytes()) {
        Err(e) if e.kind() == std::io::ErrorKind::AlreadyExists => {
            std::fs::remove_file(&path)
                .and_then(|()| write_private(&path, text.as_bytes()))
                .map_err(|e| {
                    Error::new(ErrorCode::Unavailable, format!("writing {}: {e}", path.display()))
                })?;
        }
        other => other.map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("writing {}: {e}", path.display()))
        })?,
    }
    let command = Command::InitCluster {
        id: ClusterId::generate(),
        key_fingerprint: keys.current.fingerprint(),
        system,
        admin,
        token,
        token_hash: secret.hash(),
        ticket_key: TicketKey::generate(keys, 1, now)?,
    };
    catalog.propose("node", command).await?;
    tracing::info!(path = %path.display(), "cluster initialised; the first administrator's token is in this file");
    let created = catalog.view().cluster().map_err(Error::from)?;
    created.ok_or_else(|| {
        Error::new(ErrorCode::Internal, "the cluster record is missing after initialisation")
    })
}
