//! Publishing, storage tiers, retention and erasure.

pub(crate) mod erasure;
pub(crate) mod lance;
pub(crate) mod lifecycle;
pub(crate) mod publish;
