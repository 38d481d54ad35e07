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

use std::sync::Arc;

use super::WatchHandler;
use super::mail::server::MailServerHandler;
use crate::answers::ReportHandler;
use crate::base::Base;

pub(crate) use context::{Directory, is_report};
pub(super) use delivery::serve;

/// Handles the calls on mailings.
#[derive(Clone)]
pub struct MailingHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) reports: Arc<ReportHandler>,
    pub(crate) watches: Arc<WatchHandler>,
    pub(crate) mail_server: Arc<MailServerHandler>,
}
