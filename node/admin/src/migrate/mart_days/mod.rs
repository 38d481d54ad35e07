//! Makes the readers of a mart whose name meant all of its days name `MART__days`.
//!
//! ```text
//! Before: SELECT as_of_date, sum(n) FROM totals GROUP BY 1
//! After:  SELECT as_of_date, sum(n) FROM gold."totals__days" AS "totals" GROUP BY 1
//! ```
//!
//! A mart or materialized view that ignored the days got only one, and keeps the name.

mod documents;
mod readers;
mod relations;

use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{Query, Statement};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, PublishCommand, PublishStep};
use lakewright_catalog::keyspace::{Bookmarks, Publications};
use lakewright_catalog::records::{Bookmark, Tenant};
use lakewright_metrics::is_metrics_file;
use lakewright_metrics::report::is_report_file;
use lakewright_proto::{Error, Layer, TenantId, invalid};
use lakewright_query::{LoadedPack, query_error};

use super::{MigrationHandler, Stored};
use readers::DailyMarts;

/// Gives a stored query the days that it got.
pub(super) async fn rewrite(stored: &Stored<'_>, query: &mut Query) -> Result<(), Error> {
    let marts = DailyMarts::find(stored.tenant, stored.packs);
    if marts.names().next().is_none() {
        return Ok(());
    }
    let old = query.to_string();
    let new = marts.reader_of(stored.kind, stored.plan).await?.query(&old);
    if new == old {
        return Ok(());
    }
    let parsed = lakewright_sql::dialect::parse(&new).map_err(|e| query_error(&e))?;
    let DfStatement::Statement(statement) = parsed else { return Err(no_query()) };
    let Statement::Query(rewritten) = *statement else { return Err(no_query()) };
    *query = *rewritten;
    Ok(())
}

fn no_query() -> Error {
    invalid("the definition is not a query")
}

/// Converts metrics, reports and saved queries, and has the marts published again.
pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let packs = handler.base.engine().packs(tenant.id)?;
    let marts = DailyMarts::find(tenant, &packs);
    for pack in packs.iter() {
        convert_pack(handler, tenant.id, &marts, pack).await?;
    }
    convert_saved(handler, tenant.id, &marts).await?;
    republish(handler, tenant.id, &marts).await
}

async fn convert_pack(
    handler: &MigrationHandler,
    tenant: TenantId,
    marts: &DailyMarts,
    pack: &LoadedPack,
) -> Result<(), Error> {
    let reader = marts.reader_in(pack);
    let mut files = pack.files.clone();
    for (path, content) in &mut files {
        let is_document = is_metrics_file(path) || is_report_file(path);
        if let Some(text) = std::str::from_utf8(content).ok().filter(|_| is_document) {
            *content = documents::yaml(text, &reader).into_bytes();
        }
    }
    if files == pack.files {
        return Ok(());
    }
    super::pack_files::replace(handler, tenant, pack, files).await
}

async fn convert_saved(
    handler: &MigrationHandler,
    tenant: TenantId,
    marts: &DailyMarts,
) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    let saved = catalog.view().scan::<Bookmarks>(&tenant)?;
    for (key, bookmark) in saved {
        match documents::address(&bookmark.address, &marts.plain_reader()) {
            Ok(None) => {}
            Ok(Some(address)) => {
                let converted = Bookmark { address, ..bookmark };
                catalog.propose("node", Command::SetBookmark(key, Some(converted))).await?;
            }
            // Only its owner may see the report's name.
            Err(_) => {
                let subject = format!("saved reports of user {}", key.1);
                let advice = "a report reads the earlier days of a mart; name MART__days in it";
                super::alert(handler, tenant, &subject, advice).await?;
            }
        }
    }
    Ok(())
}

/// Ends the Iceberg snapshots that have all days under a mart's name. They would otherwise stay
/// until its rows change.
async fn republish(
    handler: &MigrationHandler,
    tenant: TenantId,
    marts: &DailyMarts,
) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    for name in marts.names() {
        let publication =
            catalog.view().get::<Publications>(&(tenant, Layer::Gold, name.clone()))?;
        if let Some(publication) = publication.filter(|publication| publication.current.is_some()) {
            let command = PublishCommand::on(&publication, PublishStep::Withdraw(None));
            catalog.propose("node", Command::Publish(command)).await?;
        }
    }
    Ok(())
}
