//! Requests of people and programs: who lost an answer asks again, and gets the first one.

use lakewright_proto::CommandId;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::Command;

/// Since this level a command is known again by the request that it is for.
pub(in crate::catalog) const REQUEST_LEVEL: u32 = 5;

/// Who asks, and for which request.
#[derive(Clone, Debug)]
pub struct Asker {
    /// An e-mail, or `node`.
    pub principal: String,
    /// The request's id and its mark; none: it does not come again.
    pub request: Option<(CommandId, [u8; 32])>,
}

impl Asker {
    /// The same for one command of a request that takes several.
    #[must_use]
    pub fn step(&self, name: &str) -> Self {
        let of_step = |(id, mark): (CommandId, [u8; 32])| {
            let digest = Sha256::new().chain_update(id.as_bytes()).chain_update(name).finalize();
            let mut bytes = [0; 16];
            bytes.copy_from_slice(&digest[..16]);
            (CommandId(Uuid::from_bytes(bytes)), mark)
        };
        Self { principal: self.principal.clone(), request: self.request.map(of_step) }
    }

    /// The id under which a command is proposed that is the same each time; empty: a new one.
    pub fn request_id(&self) -> String {
        self.request.map(|(id, _)| id.to_string()).unwrap_or_default()
    }
}

impl From<&str> for Asker {
    fn from(principal: &str) -> Self {
        Self { principal: principal.to_owned(), request: None }
    }
}

impl Command {
    /// What it makes, by the id or name that the request is answered with; empty: nothing new.
    pub fn makes(&self) -> String {
        match self {
            Self::CreateTenant { tenant, .. } => tenant.id.to_string(),
            Self::CreateUser(user) => user.id.to_string(),
            Self::CreateToken { token, .. } => token.id.to_string(),
            Self::CreateConnector { connector, .. } => connector.id.to_string(),
            Self::StartRun { run, .. } => run.to_string(),
            Self::CreateWebhook(webhook) => webhook.name.clone(),
            Self::CreateSink(sink, _) => sink.id.to_string(),
            Self::PutPack(pack) => pack.hash.clone(),
            // Only its hash tells a join token from others.
            Self::CreateJoinToken { hash, .. } => hash
                .first_chunk::<16>()
                .map(|b| Uuid::from_bytes(*b).to_string())
                .unwrap_or_default(),
            _ => String::new(),
        }
    }
}
