//! An entry of the access log.

use lakewright_catalog::records::{AccessCount, AccessCounts};
use lakewright_proto::{Error, ErrorCode, NodeId, reasons};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::Actor;
use crate::relations::system::cells::Kind::{Number, Real, Text, Texts, Time};
use crate::relations::system::cells::{Cell, Kind, maybe, number, text};

const REFUSED: &str = "refused";
const MAX_MESSAGE_CHARS: usize = 256;

/// The columns of `system.access_log` and of its files.
pub(crate) const COLUMNS: &[(&str, Kind)] = &[
    ("at", Time),
    ("principal", Text),
    ("kind", Text),
    ("outcome", Text),
    ("statement", Text),
    ("tables", Texts),
    ("rows", Number),
    ("took_ms", Real),
    ("error", Text),
    ("protocol", Text),
    ("address", Text),
    ("token_id", Text),
    ("node", Number),
    ("id", Text),
];

/// A line of a spool, which the next release must be able to read.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) at: i64,
    pub(super) id: Uuid,
    pub(super) tables: Vec<String>,
    pub(super) rows: Option<u64>,
    pub(super) took_us: Option<u64>,
    principal: String,
    kind: String,
    outcome: String,
    statement: String,
    error: Option<String>,
    protocol: String,
    address: Option<String>,
    token: Option<String>,
    node: u64,
}

pub(super) fn kind(is_export: bool) -> &'static str {
    if is_export { "export" } else { "query" }
}

impl Entry {
    pub(super) fn new(node: NodeId, actor: &Actor, kind: &str, statement: String) -> Self {
        Self {
            id: Uuid::now_v7(),
            principal: actor.user.clone(),
            kind: kind.to_owned(),
            outcome: "ok".to_owned(),
            statement,
            protocol: actor.client.protocol.to_owned(),
            address: actor.client.address.map(|address| address.ip().to_string()),
            token: actor.client.token.map(|token| token.to_string()),
            node: node.0,
            ..Self::default()
        }
    }

    pub(super) fn refuse(&mut self, why: &Error) {
        self.outcome = REFUSED.to_owned();
        self.error = Some(why.message.chars().take(MAX_MESSAGE_CHARS).collect());
    }

    pub(super) fn interrupt(&mut self) {
        self.outcome = "failed".to_owned();
        self.error = Some("node_stopped".to_owned());
    }

    /// Keeps only the name of the error, because its message can quote values.
    pub(super) fn fail(&mut self, error: &Error) {
        let outcome = match error.code {
            ErrorCode::PermissionDenied | ErrorCode::Unauthenticated => REFUSED,
            _ if error.is(reasons::READ_ONLY) || error.is(reasons::QUERY_LIMIT) => REFUSED,
            ErrorCode::Cancelled => "cancelled",
            _ => "failed",
        };
        let name =
            error.reason.as_ref().map_or_else(|| format!("{:?}", error.code), |r| r.name.clone());
        let mut words = String::new();
        for letter in name.chars() {
            words.extend((letter.is_uppercase() && !words.is_empty()).then_some('_'));
            words.push(letter.to_ascii_lowercase());
        }
        self.outcome = outcome.to_owned();
        self.error = Some(words);
    }

    pub(super) fn count(&self, counts: &mut AccessCounts) {
        counts.entry(self.kind.clone()).or_default().add_all(&AccessCount {
            accesses: 1,
            refused: u64::from(self.outcome == REFUSED),
            rows: self.rows.unwrap_or(0),
            took_us: self.took_us.unwrap_or(0),
        });
    }

    pub(super) fn cells(self) -> Vec<Cell> {
        vec![
            number(self.at),
            maybe(Some(self.principal).filter(|name| !name.is_empty())),
            Cell::Text(self.kind),
            Cell::Text(self.outcome),
            Cell::Text(self.statement),
            Cell::Texts(self.tables),
            self.rows.map_or(Cell::Null, number),
            self.took_us.map_or(Cell::Null, |us| Cell::Real(us as f64 / 1e3)),
            maybe(self.error),
            Cell::Text(self.protocol),
            maybe(self.address),
            maybe(self.token),
            number(self.node),
            text(self.id),
        ]
    }
}
