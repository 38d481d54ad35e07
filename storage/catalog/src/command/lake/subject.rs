//! Commands that record the erasure of a person. None of them carries a personal value.

use std::fmt;

use lakewright_proto::{ConnectorId, FileId, RunId, TableId, TenantId};
use lakewright_storage::table::DataFile;
use serde::{Deserialize, Serialize};

use crate::records::{
    ErasureStep, ErrorRecord, GoldBuild, RewrittenFile, SealedSecret, SubjectErasure,
};

/// A catalog record that quotes a value from a row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum QuotedValue {
    /// The message of the alert with this time.
    Alert(u64),
    /// The error and gaps of a run.
    Run(RunId),
    /// The values that an open run has seen, by entity and column.
    Profile(RunId, String, String),
    /// The values that a connector has delivered, by entity and column.
    History(ConnectorId, String, String),
    /// The causes of a closed month's restatements, by month and revision.
    Closing(String, u32),
    /// The errors that another record keeps. Written from level 27.
    Error(ErrorRecord),
}

/// Replaces the files of any day of a Gold or Platinum table.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct ReplaceDay {
    /// The table.
    pub table: TableId,
    /// The build that was read. The command fails if it has changed.
    pub build: GoldBuild,
    /// The remaining rows.
    pub file: Option<DataFile>,
    /// The request and its evidence. A restore has none.
    pub evidence: Option<(u32, Vec<RewrittenFile>)>,
}

/// A change to a tenant's erasures. A `u32` is the number of the request.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum SubjectCommand {
    /// Stores the tenant's erasure key unless it has one.
    CreateKey(TenantId, SealedSecret),
    /// Adds a request, which starts suppression.
    Request(Box<SubjectErasure>),
    /// Puts back a request that is newer than a restored backup.
    Reinstate(Box<SubjectErasure>),
    /// Adds HMACs of the keys of the person's rows.
    AddKeys(TenantId, u32, Vec<[u8; 32]>),
    /// Moves a request to another step.
    Advance {
        /// The tenant.
        tenant: TenantId,
        /// The request.
        request: u32,
        /// The step that it must be at.
        from: ErasureStep,
        /// The next step.
        to: ErasureStep,
    },
    /// Records why a request cannot continue.
    Wait(TenantId, u32, String),
    /// Replaces a day of a mart.
    ReplaceDay(TenantId, Box<ReplaceDay>),
    /// Clears values from catalog records.
    Clear(TenantId, u32, Vec<QuotedValue>),
    /// Prevents uncommitted files from being committed, so that they can be deleted.
    Ban(TenantId, Vec<FileId>),
    /// Completes a request with the signature of its certificate.
    Certify(TenantId, u32, String),
    /// Ends suppression.
    Lift(TenantId, u32),
}

impl SubjectCommand {
    /// Returns whether the audit log records the command.
    pub fn is_audited(&self) -> bool {
        matches!(self, Self::Request(_) | Self::Reinstate(_) | Self::Certify(..) | Self::Lift(..))
    }

    /// Returns the tenant.
    pub fn tenant(&self) -> Option<TenantId> {
        Some(match self {
            Self::Request(request) | Self::Reinstate(request) => request.tenant,
            Self::CreateKey(tenant, _)
            | Self::AddKeys(tenant, ..)
            | Self::Advance { tenant, .. }
            | Self::Wait(tenant, ..)
            | Self::ReplaceDay(tenant, _)
            | Self::Clear(tenant, ..)
            | Self::Ban(tenant, _)
            | Self::Certify(tenant, ..)
            | Self::Lift(tenant, _) => *tenant,
        })
    }
}

impl fmt::Display for SubjectCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CreateKey(..) => f.write_str("create erasure key"),
            Self::Request(request) => write!(f, "request erasure {}", request.number),
            Self::Reinstate(request) => write!(f, "reinstate erasure {}", request.number),
            Self::AddKeys(_, n, keys) => write!(f, "add {} keys to erasure {n}", keys.len()),
            Self::Advance { request, to, .. } => {
                write!(f, "advance erasure {request} to {}", to.as_str())
            }
            Self::Wait(_, n, _) => write!(f, "delay erasure {n}"),
            Self::ReplaceDay(_, c) => write!(f, "replace day {} of {}", c.build.date, c.table),
            Self::Clear(_, n, all) => write!(f, "clear {} records for erasure {n}", all.len()),
            Self::Ban(_, files) => write!(f, "ban {} uncommitted files", files.len()),
            Self::Certify(_, n, signature) => {
                write!(f, "certify erasure {n} with signature {signature}")
            }
            Self::Lift(_, n) => write!(f, "lift erasure {n}"),
        }
    }
}
