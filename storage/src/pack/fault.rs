//! The errors that parsing a pack reports.

use std::fmt;

/// An error in a pack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PackFault {
    /// The file.
    pub file: String,
    /// The 1-based line, or 0 for the whole file.
    pub line: u32,
    /// The error message.
    pub message: String,
}

/// All errors in a pack. Never empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PackFaults(pub Vec<PackFault>);

impl fmt::Display for PackFaults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let n = self.0.len();
        write!(f, "{n} error{}", if n == 1 { "" } else { "s" })?;
        self.0.iter().try_for_each(|p| write!(f, "\n  {}:{}: {}", p.file, p.line, p.message))
    }
}

impl std::error::Error for PackFaults {}
