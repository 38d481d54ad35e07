//! Idempotent client requests. A retry returns the original response.

use lakewright_proto::CommandId;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::{Command, Expected, IdentityCommand};
use crate::records::archive::Recalled;

/// A command with its identity.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope {
    /// Idempotency key. A retry with the same ID and content returns the original response.
    pub id: CommandId,
    /// The caller's email address, or `node`.
    pub principal: String,
    /// Fingerprint of the client request. It identifies retries, whose commands differ in generated
    /// IDs and ciphertext.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<[u8; 32]>,
    /// The command.
    pub command: Command,
    /// The old records that the command needs. They are added when it is proposed.
    #[serde(default, skip_serializing_if = "Recalled::is_empty")]
    pub recalled: Recalled,
    /// The catalog version that a node had reached before it first proposed its own command. Such
    /// a command can be retried only for minutes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stamp: Option<u64>,
    /// The command is rejected unless this holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<Expected>,
}

impl Envelope {
    /// Wraps a command with a new ID.
    pub fn new(principal: impl Into<String>, command: Command) -> Self {
        Self {
            id: CommandId::generate(),
            principal: principal.into(),
            request: None,
            command,
            recalled: Recalled::default(),
            stamp: None,
            expected: None,
        }
    }
}

/// Identifies a caller and its request.
#[derive(Clone, Debug)]
pub struct Requester {
    /// An e-mail, or `node`.
    pub principal: String,
    /// The request's ID and fingerprint, or `None` if it is never retried.
    pub request: Option<(CommandId, [u8; 32])>,
    /// The condition of the request's own command.
    pub expected: Option<Expected>,
}

impl Requester {
    /// Returns the request's ID.
    pub fn id(&self) -> Option<CommandId> {
        self.request.map(|(id, _)| id)
    }

    /// Sets the condition.
    #[must_use]
    pub fn expecting(self, expected: Option<Expected>) -> Self {
        Self { expected, ..self }
    }

    /// Derives the identity of one step of a multi-command request, which has no condition.
    #[must_use]
    pub fn step(&self, name: &str) -> Self {
        let of_step = |(id, mark): (CommandId, [u8; 32])| {
            let digest = Sha256::new().chain_update(id.as_bytes()).chain_update(name).finalize();
            let mut bytes = [0; 16];
            bytes.copy_from_slice(&digest[..16]);
            (CommandId(Uuid::from_bytes(bytes)), mark)
        };
        Self {
            principal: self.principal.clone(),
            request: self.request.map(of_step),
            expected: None,
        }
    }

    /// Returns the ID for a deterministic command. An empty string means that a new ID is needed.
    pub fn request_id(&self) -> String {
        self.request.map(|(id, _)| id.to_string()).unwrap_or_default()
    }
}

impl From<&str> for Requester {
    fn from(principal: &str) -> Self {
        Self { principal: principal.to_owned(), request: None, expected: None }
    }
}

impl Command {
    /// Returns the ID or name of the object that the command creates, or an empty string.
    pub fn created_id(&self) -> String {
        match self {
            Self::CreateTenant { tenant, .. } => tenant.id.to_string(),
            Self::CreateUser(user) => user.id.to_string(),
            Self::CreateToken { token, .. }
            | Self::Identity(IdentityCommand::Issue { token, .. }) => token.id.to_string(),
            Self::CreateConnector { connector, .. } => connector.id.to_string(),
            Self::StartRun { run, .. } => run.to_string(),
            Self::CreateWebhook(webhook) => webhook.name.clone(),
            Self::CreateSink(sink, _) => sink.id.to_string(),
            Self::NoteRequest(note) => note.clone(),
            Self::PutPack(pack) => pack.hash.clone(),
            // A join token is identified only by its hash.
            Self::CreateJoinToken { hash, .. } => hash
                .first_chunk::<16>()
                .map(|b| Uuid::from_bytes(*b).to_string())
                .unwrap_or_default(),
            _ => String::new(),
        }
    }
}
