//! Online and offline copies of the replicated state.

pub mod copy;
pub mod survivor;
