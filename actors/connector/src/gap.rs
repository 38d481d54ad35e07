//! Reports data that a source had but could not deliver.
//!
//! A reader attaches the notice to the first batch or position past the gap. The alert is stored
//! before that position commits, so a crash can repeat the report but cannot lose it.

use std::fmt::Display;

use lakewright_catalog::records::SOURCE_GAP;
use lakewright_proto::{Advise as _, Step};

use crate::SourceNotice;

/// How the missing data can be recovered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recovery<'a> {
    /// The reader is copying the stream again.
    NewCopy,
    /// The user must follow this instruction.
    Manual(&'a str),
    /// The user must follow this instruction, and then start a full run.
    FullRun(&'a str),
    /// The source no longer has the data.
    Impossible,
}

impl SourceNotice {
    /// Creates the notice of a gap. `missing` states which data is missing, and why.
    pub fn gap(missing: impl Display, recovery: Recovery<'_>) -> Self {
        let remedy = match recovery {
            Recovery::NewCopy => "the stream is being copied again to repair its tables",
            Recovery::Manual(instruction) => instruction,
            Recovery::FullRun(instruction) => {
                let message = format!("{missing}; {instruction}")
                    .advise(", then start a run with {}", [Step::ReadAgain]);
                return Self::new(SOURCE_GAP, message);
            }
            Recovery::Impossible => "the source no longer has this data, so it must be sent again",
        };
        Self::new(SOURCE_GAP, format!("{missing}; {remedy}"))
    }
}
