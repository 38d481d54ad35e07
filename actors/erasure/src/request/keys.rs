//! Decides which keys of a person's records identify the person, and hashes them.

use std::collections::BTreeSet;

use lakewright_actors::pipeline::subject::{ErasureKey, Generation, is_email};
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Shards, SourceShards};
use lakewright_catalog::records::TermScope;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_storage::Result;

use crate::rewrite::{Found, RowKey};

/// Maximum keys of Silver rows per request.
const MAX_KEYS: usize = 250_000;

/// Hashes the keys of one tenant.
pub(super) struct Keys {
    key: ErasureKey,
    /// The key scopes that use positions in files.
    positional: Vec<String>,
    /// The tables whose loads have used them.
    keyless: Vec<String>,
}

impl Keys {
    pub fn new(services: &Services, tenant: TenantId, key: &ErasureKey) -> Result<Self> {
        let mut positional = Vec::new();
        for (_, connector) in services.catalog.view().scan::<Connectors>(&tenant)? {
            let config: serde_json::Value =
                serde_json::from_str(&connector.config_json).unwrap_or_default();
            if config["row_keys"] == true {
                positional.push(connector.key_scope());
                let view = services.catalog.view();
                for (_, id) in view.scan::<SourceShards>(&(tenant, connector.id))? {
                    positional.extend(view.get::<Shards>(&id)?.and_then(|shard| shard.key_scope));
                }
            }
        }
        // A load's settings belong to its run instead of its connector.
        let tables = services.catalog.view().tables(tenant)?;
        let mut keyless = Vec::new();
        for table in tables {
            let view = services.catalog.view();
            for operation in view.operations(table.id) {
                if operation?.row_keys == Some(true) {
                    keyless.push(table.name);
                    break;
                }
            }
        }
        Ok(Self { key: key.clone(), positional, keyless })
    }

    /// A later version of the file has someone else at the same position.
    fn is_position(&self, of: &RowKey) -> bool {
        of.key.rsplit_once('#').is_some_and(|(_, n)| n.parse::<u64>().is_ok())
            && (self.positional.contains(&of.scope) || self.keyless.contains(&of.table))
    }

    /// No export renumbers UUIDs or email addresses.
    fn is_permanent(of: &RowKey) -> bool {
        is_email(&of.key) || of.key.parse::<Generation>().is_ok()
    }

    /// Returns the hashes that select every version of the keys, except those that are `contested`.
    pub fn claims(&self, matches: &Found, contested: &BTreeSet<RowKey>) -> Result<Vec<[u8; 32]>> {
        let keys = matches.keys.keys().filter(|of| !self.is_position(of));
        if keys.clone().count() > MAX_KEYS {
            let why = format!(
                "the subject matches more than {MAX_KEYS} rows; erase it table by table with \
                 TABLE.COLUMN=VALUE"
            );
            return Err(Error::new(ErrorCode::InvalidArgument, why).into());
        }
        let mut hashes = Vec::new();
        for of in keys {
            let row = self.key.row(&of.table, &of.scope, &of.key);
            if Self::is_permanent(of) {
                hashes.push(row);
            } else {
                hashes.push(ErasureKey::seen(row));
                hashes
                    .extend((!contested.contains(of)).then(|| self.key.claim(row, of.generation)));
            }
        }
        Ok(hashes)
    }

    /// Returns the hashes that let a source give the person's keys to other people. `matches` must
    /// have all versions of the keys.
    pub fn reusable(&self, matches: &Found) -> Vec<[u8; 32]> {
        let mut hashes = Vec::new();
        for (of, identities) in &matches.keys {
            if Self::is_permanent(of) || self.is_position(of) {
                continue;
            }
            let claim = self.key.claim(self.key.row(&of.table, &of.scope, &of.key), of.generation);
            let before = hashes.len();
            for identity in identities {
                let emails = identity.cells.iter().filter(|(_, value)| is_email(value));
                let terms = emails.filter_map(|(_, e)| self.key.term(TermScope::Mention, e));
                hashes.extend(terms.map(|term| term.hmac));
                if let Some(name) = self.key.name(identity) {
                    hashes.extend([name, self.key.named(claim)]);
                }
            }
            if let Some(first) = identities.first() {
                for column in first.other_columns() {
                    if identities.iter().all(|other| other.other_columns().any(|c| c == column)) {
                        hashes.push(self.key.column(claim, column));
                    }
                }
            }
            if hashes.len() > before {
                hashes.push(self.key.reusable(claim));
            }
        }
        hashes
    }
}
