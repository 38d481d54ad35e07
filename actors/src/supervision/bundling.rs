//! Decides which commits write their small files as one object.

use lakewright_catalog::records::{Run, RunMode};
use lakewright_proto::Feature;
use lakewright_storage::object::Store;
use lakewright_storage::object::bundle::Bundle;

use crate::error::WorkError;
use crate::services::Services;

/// Starts a bundle for a commit of a streaming run. The files of other runs are seldom replaced
/// soon, so each would be written again when its bundle is unpacked.
pub(super) fn start(
    services: &Services,
    store: &Store,
    run: &Run,
) -> Result<Option<Bundle>, WorkError> {
    let is_shared =
        run.mode == RunMode::Streaming && services.catalog.supports(Feature::Version2)?;
    Ok(is_shared.then(|| Bundle::new(store, run.tenant_id)))
}
