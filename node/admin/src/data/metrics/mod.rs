//! Metric RPCs.

mod close;
pub(crate) mod definitions;
mod why;

use std::sync::Arc;

use crate::base::Base;

/// Handles the calls on metrics and closed months.
#[derive(Clone)]
pub(crate) struct MetricHandler {
    pub base: Arc<Base>,
}
