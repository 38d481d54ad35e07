//! Catalog access that the steps share.

use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, SubjectCommand};
use lakewright_catalog::keyspace::RewrittenFiles;
use lakewright_catalog::records::{RewrittenFile, SubjectErasure};
use lakewright_proto::{Error, TenantId};

/// Maximum list entries per command.
pub const BATCH: usize = 4_096;

pub async fn propose(services: &Services, command: SubjectCommand) -> Result<(), Error> {
    services.catalog.propose("node", Command::Subject(command)).await?;
    Ok(())
}

pub async fn add_keys(
    services: &Services,
    tenant: TenantId,
    number: u32,
    keys: &[[u8; 32]],
) -> Result<(), Error> {
    for some in keys.chunks(BATCH) {
        propose(services, SubjectCommand::AddKeys(tenant, number, some.to_vec())).await?;
    }
    Ok(())
}

pub fn rewritten(
    services: &Services,
    request: &SubjectErasure,
) -> Result<Vec<RewrittenFile>, Error> {
    let mut files = Vec::new();
    services
        .catalog
        .each::<RewrittenFiles>(&(request.tenant, request.number), |_, f| files.push(f))?;
    Ok(files)
}
