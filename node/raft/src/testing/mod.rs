//! An in-memory state and network for tests.

#[cfg(test)]
pub(crate) mod in_process_network;

#[cfg(test)]
pub(crate) mod memory_state;
