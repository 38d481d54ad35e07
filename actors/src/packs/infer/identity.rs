//! The ways in which a load identifies rows.

/// How the records of a load are matched with rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Identity {
    /// By a key that the user chose.
    Declared,
    /// By a key that inference chose.
    Guessed,
    /// By file path and position, so a file replaces its earlier rows.
    Position,
    /// By file content and position, regardless of the pack's key.
    Appended,
    /// By the pack's `per_record` key.
    Record,
}

impl Identity {
    /// Returns whether records are merged on key columns.
    pub fn is_keyed(self) -> bool {
        matches!(self, Self::Declared | Self::Guessed)
    }
}
