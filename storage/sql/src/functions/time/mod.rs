//! Date and time functions with microsecond precision.

pub(super) mod amortize;
pub(crate) mod between;
pub(crate) mod bins;
pub(crate) mod clock;
pub mod microseconds;
pub(crate) mod midnight;
pub(crate) mod parts;
pub(crate) mod shifted;
pub(crate) mod texts;
pub(crate) mod zone;
pub(crate) mod zones;
