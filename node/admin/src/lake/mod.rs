//! Publishing, storage tiers, retention and erasure.

pub(crate) mod erasure;
pub(crate) mod lance;
pub(crate) mod lifecycle;
pub(crate) mod publish;

use std::sync::Arc;

use lakewright_publish::tables::Publisher;
use lakewright_publish::vectors::LancePublisher;

use crate::base::Base;
use crate::ingestion::dead_letters::DeadLetterHandler;

/// Handles the calls on publishing, storage tiers, retention and erasure.
#[derive(Clone)]
pub(crate) struct LakeHandler {
    pub base: Arc<Base>,
    pub dead_letters: Arc<DeadLetterHandler>,
    pub lance: LancePublisher,
    pub publisher: Arc<Publisher>,
}
