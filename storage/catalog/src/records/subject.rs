//! Requests to erase a person. They identify the person only by HMACs.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

/// Where a value must occur for a record to match.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TermScope {
    /// As a whole field. In a table with `personal` columns, only those and the key erase a record.
    Field,
    /// As the whole value of a column.
    Column {
        /// The Silver table, or `None` for every table with the column.
        table: Option<String>,
        /// The column.
        column: String,
    },
    /// As whole words in any text.
    Mention,
}

/// What is needed to cut a candidate for a value out of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TermShape {
    /// A keyed hash of the first word, which avoids most HMAC computations.
    pub tag: u16,
    /// Bytes before the first word.
    pub lead: usize,
    /// Bytes in the value.
    pub length: usize,
    /// Whether case is ignored.
    pub ignores_case: bool,
}

/// One hashed identifier of a person.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SubjectTerm {
    /// Where it must occur.
    pub scope: TermScope,
    /// HMAC-SHA256 of the value under the tenant's erasure key.
    pub hmac: [u8; 32],
    /// The outline of the value.
    pub shape: TermShape,
    /// Whether it is an email address, which is unambiguous even without a column.
    pub is_email: bool,
    /// Whether a record that only refers to the person loses the value, instead of being erased.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_references: bool,
}

/// The steps of an erasure, in order. Each can be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ErasureStep {
    /// Finds the person's rows. Nothing has been removed yet.
    Find,
    /// Rewrites Bronze, Silver and the append-only tables.
    Rewrite,
    /// Rebuilds marts and search indexes.
    Rebuild,
    /// Deletes replaced files and published snapshots.
    Purge,
    /// Synchronizes sinks, rescans the lake and signs the certificate.
    Verify,
    /// The certificate exists.
    Done,
    /// The request was lifted before it removed anything.
    Cancelled,
}

impl ErasureStep {
    /// Returns the name shown to users.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Find => "finding",
            Self::Rewrite => "rewriting",
            Self::Rebuild => "rebuilding",
            Self::Purge => "purging",
            Self::Verify => "verifying",
            Self::Done => "done",
            Self::Cancelled => "cancelled",
        }
    }

    /// Returns whether work remains.
    pub fn is_open(self) -> bool {
        self < Self::Done
    }
}

/// A request to erase one person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubjectErasure {
    /// The tenant.
    pub tenant: TenantId,
    /// Its number within the tenant, from 1.
    pub number: u32,
    /// The person's identifiers. Any one of them selects a record.
    pub terms: Vec<SubjectTerm>,
    /// The requester's own reference, such as a ticket number.
    pub reference: String,
    /// The user who made the request.
    pub requested_by: String,
    /// Microseconds since 1970.
    pub requested_at: i64,
    /// The next step.
    pub step: ErasureStep,
    /// Why the step has not succeeded yet.
    pub waiting_for: Option<String>,
    /// The number of catalog records that quoted the person and were cleared.
    pub cleared: u64,
    /// When the certificate was signed.
    pub completed_at: Option<i64>,
    /// Whether the person's records are accepted again.
    pub is_lifted: bool,
}

impl SubjectErasure {
    /// Returns where `Secrets` holds a tenant's erasure key, so that key rotation includes it.
    pub fn secret_key(tenant: TenantId) -> (TenantId, ConnectorId, String) {
        (tenant, ConnectorId(uuid::Uuid::nil()), "erasure".to_owned())
    }
}

/// A table or column that was renamed after erasures had recorded its name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Renaming {
    /// The number of the last request before the change.
    pub last_request: u32,
    /// The table's name before the change.
    pub table: String,
    /// The renamed column, or `None` if the table was renamed.
    pub column: Option<String>,
    /// The new name.
    pub to: String,
}

impl SubjectErasure {
    /// Returns the terms under their original and all later names. `renamings` is in time order.
    pub fn terms_after(&self, renamings: &[Renaming]) -> Vec<SubjectTerm> {
        let mut terms: BTreeSet<SubjectTerm> = self.terms.iter().cloned().collect();
        for renaming in renamings.iter().filter(|r| self.number <= r.last_request) {
            for term in terms.clone() {
                let TermScope::Column { table, column } = &term.scope else { continue };
                let (table, column) = match &renaming.column {
                    _ if table.as_ref().is_some_and(|table| *table != renaming.table) => continue,
                    None if table.is_some() => (renaming.to.clone(), column.clone()),
                    Some(old) if old == column => (renaming.table.clone(), renaming.to.clone()),
                    _ => continue,
                };
                let scope = TermScope::Column { table: Some(table), column };
                terms.insert(SubjectTerm { scope, ..term });
            }
        }
        terms.into_iter().collect()
    }
}

/// A summary of a tenant's erasures. Tenants without any have no record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureCounter {
    /// The catalog version at which an erasure last made progress.
    pub generation: u64,
    /// Earlier catalog versions may show erased rows.
    pub floor: u64,
    /// The highest request number.
    pub last: u32,
    /// The steps of unfinished requests by number.
    pub open: BTreeMap<u32, ErasureStep>,
}

/// An object and its checksum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileDigest {
    /// Its key.
    pub path: String,
    /// Its SHA-256 in hexadecimal.
    pub sha256: String,
}

/// A file that an erasure replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RewrittenFile {
    /// The qualified table name.
    pub table: String,
    /// The rows that were erased.
    pub rows: u64,
    /// The old file.
    pub before: FileDigest,
    /// The files that hold its other rows.
    pub after: Vec<FileDigest>,
}
