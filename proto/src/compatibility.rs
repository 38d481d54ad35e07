//! The releases, and the behaviours in which they conflict.
//!
//! A tenant's `compatibility` setting names the release whose side it takes. A behaviour belongs
//! here only if two releases gave different, valid results for the same program. If one of them
//! refused the program or gave a wrong result, all tenants get the correct one.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{Error, ErrorCode};

/// A release that changed a [`Behaviour`], or the last one before any did. Oldest first.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum Release {
    /// 0.1.
    #[serde(rename = "c4870f5")]
    V0_1,
    /// 0.2 and 0.3.
    #[serde(rename = "d1d3a82")]
    V0_3,
    /// 0.4, 1.0 and 1.1.
    #[default]
    #[serde(rename = "70f37cf")]
    V0_4,
}

/// What a release does differently from those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behaviour {
    /// Timestamps, intervals and floats become PostgreSQL's text. Before, they became Arrow's.
    PostgresText,
    /// Expressions follow PostgreSQL where 0.3 documented another result. For example,
    /// `sum(integer) / n` truncates and `extract(...) / n` does not, which was the reverse.
    PostgresExpressions,
    /// The PostgreSQL listener asks for SCRAM, lists business keys instead of system columns, and
    /// can drop and alter ingested tables.
    PostgresListener,
    /// The column cache is in addition to `node.total_cache_bytes`. The tenant `system` decides.
    SeparateColumnCache,
    /// The console's CSV download has a byte order mark, and `_extra` last.
    SpreadsheetCsv,
    /// A mart that ignores `as_of_date` reads one day of a mart with an explicit `days: all`.
    /// Before, it read every day.
    MartsReadOneDay,
    /// A metric fails if it would sum a joined row twice. Before, the row counted for each match.
    JoinedRowsCountOnce,
    /// `stage_visits` and `stage_conversion` include the stages that an opportunity skipped.
    ImpliedStages,
    /// A copy of a file is skipped, a rewritten file without a key replaces its rows, and appended
    /// rows have the declared key. Before, each of them added its records.
    FilesByContent,
    /// Ingestion stops at a key that repeats within a file, a column that its source has dropped,
    /// or text in a column that a view computes with. Before, it continued.
    GuardedIngestion,
    /// A run waits through an outage of its source. Before, it failed at the restart limit.
    EndlessRetries,
    /// Inference gives PostgreSQL's arrays, times and enums their own types, and a replacement
    /// takes back a widening to text. Before, such columns were text.
    PreciseInference,
}

impl Behaviour {
    /// Returns the release that introduced the behaviour.
    const fn since(self) -> Release {
        match self {
            Self::PostgresText => Release::V0_3,
            Self::PostgresExpressions
            | Self::SeparateColumnCache
            | Self::PostgresListener
            | Self::FilesByContent
            | Self::GuardedIngestion
            | Self::EndlessRetries
            | Self::PreciseInference
            | Self::MartsReadOneDay
            | Self::JoinedRowsCountOnce
            | Self::ImpliedStages
            | Self::SpreadsheetCsv => Release::V0_4,
        }
    }
}

impl Release {
    /// Returns whether a tenant with this setting has the behaviour.
    pub fn has(self, behaviour: Behaviour) -> bool {
        self >= behaviour.since()
    }

    /// Returns the release's name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::V0_1 => "0.1",
            Self::V0_3 => "0.3",
            Self::V0_4 => "0.4",
        }
    }

    /// Returns the release's commit, which stands for it in stored data and in the API's responses.
    pub const fn commit(self) -> &'static str {
        match self {
            Self::V0_1 => "c4870f5",
            Self::V0_3 => "d1d3a82",
            Self::V0_4 => "70f37cf",
        }
    }
}

/// Accepts a name or a commit.
impl FromStr for Release {
    type Err = Error;

    fn from_str(name: &str) -> Result<Self, Error> {
        match name {
            "0.1" | "c4870f5" => Ok(Self::V0_1),
            "0.2" | "46285a4" | "0.3" | "d1d3a82" => Ok(Self::V0_3),
            "0.4" | "70f37cf" | "1.0" | "781c629" | "1.1" => Ok(Self::V0_4),
            _ => Err(Error::new(
                ErrorCode::InvalidArgument,
                format!("unknown release {name:?}; use 0.1, 0.2, 0.3, 0.4, 1.0 or 1.1"),
            )),
        }
    }
}

/// Writes the commit, because programs read it in the API and the audit log.
impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.commit())
    }
}
