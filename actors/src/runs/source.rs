//! Builds a source from a connector's record, which need not be saved.

pub(super) mod local;

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::Connector as Record;
use lakewright_connector::Connector;
use lakewright_proto::{Error, Step};

use crate::services::Services;

use local::build_here;
pub use local::{build_with, configuration};

/// Builds a connector's source, after checking the access policy.
pub fn build_source(services: &Services, record: &Record) -> Result<Arc<dyn Connector>, Error> {
    super::folder::across_nodes(services, record, build_here(services, record)?)
}

/// Adds to a source's failure how to change its credentials, if the connector has any.
pub fn advise_credentials(services: &Services, record: &Record, failure: Error) -> Error {
    let stored = services.catalog.view().scan::<Secrets>(&(record.tenant_id, record.id));
    // An external ID alone signs nobody in.
    let signs_in = |field: &str| field != "external_id";
    match stored.is_ok_and(|all| all.iter().any(|((.., field), _)| signs_in(field))) {
        true => failure.advise(
            "; if its credentials have changed, run `{}`",
            [Step::ChangeCredentials.on(&record.name)],
        ),
        false => failure,
    }
}
