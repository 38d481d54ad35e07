//! Runs Singer taps and Airbyte sources that the node's operator has allowed.
//!
//! - [`Tap`](tap::Tap) is a configured program, which [`process`] runs with resource limits.
//! - [`singer`] and [`airbyte`] parse messages and select streams.
//! - [`reader`] builds batches. The position is the tap's last state message, committed together
//!   with the preceding records.

mod airbyte;
mod catalog;
mod config;
mod connector;
mod message;
mod position;
mod process;
mod reader;
mod secrets;
mod singer;
mod tap;
#[cfg(test)]
mod tests;
mod version;

pub use connector::TapKind;
