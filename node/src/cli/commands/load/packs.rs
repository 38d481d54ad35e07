//! Fetches and pins the pack of a loaded table.

use std::time::Duration;

use lakewright_actors::packs::infer::stored::Files;
use lakewright_api::admin::{
    DescribeTableRequest, DescribeTableResponse, GetPackRequest, ListAlertsRequest,
    LoadPackRequest, PackFile,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::{Entity, Pack};
use tonic::{Code, Status};

use super::invalid;
use crate::cli::client::{explain, Admin};

/// The interval between checks of a rebuild.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

async fn describe(
    admin: &Admin,
    tenant: &str,
    name: &str,
) -> Result<DescribeTableResponse, Status> {
    let request =
        DescribeTableRequest { tenant: tenant.to_owned(), table: format!("silver.{name}") };
    Ok(admin.clone().describe_table(request).await?.into_inner())
}

/// Returns the files of the pack `name`, in the version that its table uses. Empty if there is no
/// such pack.
pub(super) async fn stored_pack(admin: &Admin, tenant: &str, name: &str) -> Result<Files, Error> {
    let files = defining_pack(admin, tenant, name).await?;
    let Some(pack) = other_pack(&files, name) else { return Ok(files) };
    let remedy = match accepts_files(&pack, name) {
        true => format!(", or pass --name {name} to load into it"),
        false => String::new(),
    };
    Err(invalid(format!(
        "table {name} belongs to pack {}; choose another table with --name{remedy}",
        pack.name()
    )))
}

/// Like [`stored_pack`], but also returns another pack if its table accepts files.
pub(super) async fn chosen_pack(admin: &Admin, tenant: &str, name: &str) -> Result<Files, Error> {
    let files = defining_pack(admin, tenant, name).await?;
    match other_pack(&files, name) {
        Some(pack) if !accepts_files(&pack, name) => stored_pack(admin, tenant, name).await,
        _ => Ok(files),
    }
}

/// Returns the pack unless it is named after the table. `load` never changes such a pack.
pub(super) fn other_pack(files: &Files, table: &str) -> Option<Pack> {
    Pack::parse(files).ok().filter(|pack| pack.name() != table)
}

/// Returns whether the table is the only reader of a stream with its name.
fn accepts_files(pack: &Pack, table: &str) -> bool {
    pack.entities_for(table).map(Entity::table).eq([table])
}

async fn defining_pack(admin: &Admin, tenant: &str, name: &str) -> Result<Files, Error> {
    let version = match describe(admin, tenant, name).await {
        Ok(found) => found.table.map(|table| table.pack).filter(|hash| !hash.is_empty()),
        Err(s) if s.code() == Code::NotFound => None,
        Err(s) => return Err(explain(&s)),
    };
    let pack = version.unwrap_or_else(|| name.to_owned());
    let request = GetPackRequest { tenant: tenant.to_owned(), pack };
    let found = match admin.clone().get_pack(request).await {
        Ok(found) => found.into_inner(),
        Err(s) if s.code() == Code::NotFound => return Ok(Vec::new()),
        Err(s) => return Err(explain(&s)),
    };
    Ok(found.files.into_iter().map(|f| (f.path, f.content)).collect())
}

/// Stores and pins a table's pack.
pub(super) async fn pin_files(
    admin: &Admin,
    tenant: &str,
    name: &str,
    files: Files,
) -> Result<(), Error> {
    let files = files.into_iter().map(|(path, content)| PackFile { path, content }).collect();
    let request = LoadPackRequest { files, pin_tenant: tenant.to_owned(), ..Default::default() };
    let done = admin.clone().load_pack(request).await.map_err(|s| explain(&s))?.into_inner();
    match done.faults.first() {
        None => Ok(()),
        Some(f) => Err(invalid(format!("invalid pack for table {name}: {}", f.message))),
    }
}

/// Waits until a table has no pending rebuild, and returns its row count.
pub(super) async fn rebuilt(admin: &Admin, tenant: &str, name: &str) -> Result<u64, Error> {
    loop {
        let found = describe(admin, tenant, name).await.map_err(|s| explain(&s))?;
        let Some(rebuild) = found.rebuild.filter(|rebuild| !rebuild.reason.is_empty()) else {
            return Ok(found.table.map_or(0, |table| table.rows));
        };
        let request = ListAlertsRequest {
            tenant: tenant.to_owned(),
            kind: "rebuild_failed".to_owned(),
            ..Default::default()
        };
        let alerts = admin.clone().list_alerts(request).await.map_err(|s| explain(&s))?;
        let since = rebuild.requested_at.map(|at| at.seconds);
        let mut alerts = alerts.into_inner().alerts.into_iter();
        if let Some(failure) =
            alerts.find(|a| a.subject == name && a.at.map(|at| at.seconds) >= since)
        {
            return Err(Error::new(ErrorCode::Unavailable, failure.message));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
