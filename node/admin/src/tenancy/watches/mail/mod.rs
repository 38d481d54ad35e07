//! Sends watched reports by e-mail. The job of watches drives it.
//!
//! A **mailing** is the schedule and the recipients of a saved report. Each occurrence is a
//! **round**, which has one **delivery** for each recipient.

mod calls;
mod context;
mod delivery;
mod message;
pub(crate) mod schedule;
pub(crate) mod server;
mod smtp;

pub(crate) use calls::MailingCalls;
pub(crate) use context::{Directory, is_report};
pub(super) use delivery::serve;
pub(crate) use server::MailServerCalls;
