//! Parses sizes such as `64MiB`.

use std::fmt;

/// Bytes, written as `64MiB`, `16KB` or a plain number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ByteSize(pub u64);

const BINARY_UNITS: [(&str, u64); 3] = [("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)];

impl ByteSize {
    /// Parses a size such as `64MiB`. `64M` is refused, because programs disagree on its meaning.
    pub fn parse(text: &str) -> Result<Self, String> {
        match bytesize::ParseOptions::default().reject_short_units().parse(text) {
            // The parser saturates.
            Ok(bytesize::ByteSize(bytes)) if bytes < u64::MAX => Ok(Self(bytes)),
            _ => Err(format!(
                "{text:?} is not a size; expected a number with an optional unit (B, KB, MB, GB, \
                 KiB, MiB or GiB), such as 64MiB"
            )),
        }
    }

    /// Converts to `usize`, saturating on overflow.
    pub fn as_usize(self) -> usize {
        usize::try_from(self.0).unwrap_or(usize::MAX)
    }
}

/// Prints the exact size, so that parsing it gives the same number.
impl fmt::Display for ByteSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match BINARY_UNITS
            .iter()
            .find(|(_, factor)| self.0 >= *factor && self.0.is_multiple_of(*factor))
        {
            Some((unit, factor)) => write!(f, "{}{unit}", self.0 / factor),
            None => write!(f, "{}B", self.0),
        }
    }
}
