//! Rewrites the marts and metrics of the packs that tenants have written or edited.

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr, SelectItem};
use lakewright_actors::packs::tables::plan_for;
use lakewright_catalog::command::{Command, PinViews};
use lakewright_catalog::records::Tenant;
use lakewright_proto::{invalid, Error, TenantId};
use lakewright_query::stored_text::Kind;
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{Mart, Pack};
use lakewright_storage::table::stored_schema::decode_schema;

use super::syntax::{call, wrap};
use super::text::{self, for_review, upgrade_text, Upgraded};
use super::{alert, builtin, metrics, require_unmigrated, Stored};
use crate::data::packs::new_record;
use crate::data::packs::settings::Files;
use crate::service::AdminService;

pub(super) async fn run(admin: &AdminService, tenant: &Tenant) -> Result<(), Error> {
    let packs = admin.engine().packs(tenant.id)?;
    require_unmigrated(admin, tenant.id)?;
    for pack in packs.iter() {
        let is_unedited = pack.is_builtin(BUILTIN) || builtin::is_released(pack);
        if is_unedited || pack.pack.name() == PinViews::PACK {
            continue;
        }
        let mut files = pack.files.clone();
        for mart in pack.pack.marts() {
            Box::pin(rewrite_mart(admin, tenant, pack, mart, &mut files)).await?;
        }
        Box::pin(metrics::rewrite(admin, tenant, pack, &mut files)).await?;
        replace(admin, tenant.id, pack, files).await?;
    }
    Ok(())
}

async fn rewrite_mart(
    admin: &AdminService,
    tenant: &Tenant,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    files: &mut Files,
) -> Result<(), Error> {
    let session = admin.view_session(tenant.id)?.for_mart(pack, mart)?;
    let packs = session.packs()?;
    let plan = session.verbatim();
    let stored =
        Stored { tenant, packs: &packs, kind: Kind::Mart(pack, mart), plan: plan.as_ref() };
    let truncated = with_integer_quotients(&mart.sql, &integer_columns(admin, tenant.id, mart)?);
    let sql = truncated.as_ref().unwrap_or(&mart.sql);
    match upgrade_text(&stored, sql).await? {
        Upgraded::Same => set_query(files, &mart.sql, sql),
        Upgraded::Rewritten(new) => set_query(files, &mart.sql, &new),
        Upgraded::Refused(advice) => {
            let subject = format!("mart {}", mart.name);
            let message = format!(
                "{subject} is not built until you change its query in pack {}: {advice}",
                pack.pack.name()
            );
            alert(admin, tenant.id, &subject, &message).await?;
            set_query(files, &mart.sql, &for_review(&mart.sql, advice));
        }
    }
    if let Some(explain) = &mart.explain {
        match upgrade_text(&stored, explain).await? {
            Upgraded::Same => {}
            Upgraded::Rewritten(new) => set_query(files, explain, &new),
            Upgraded::Refused(advice) => set_query(files, explain, &for_review(explain, advice)),
        }
    }
    Ok(())
}

/// Replaces a query in the files that hold it.
fn set_query(files: &mut Files, old: &str, new: &str) {
    for (_, content) in files.iter_mut().filter(|_| old != new) {
        if String::from_utf8_lossy(content).trim().trim_end_matches(';') == old {
            *content = format!("{new}\n").into_bytes();
        }
    }
}

fn integer_columns(
    admin: &AdminService,
    tenant: TenantId,
    mart: &Mart,
) -> Result<BTreeSet<String>, Error> {
    let table = admin.services().catalog.view().table_by_name(tenant, mart.layer, &mart.name)?;
    let Some(table) = table else { return Ok(BTreeSet::new()) };
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let integers = schema.fields().iter().filter(|field| field.data_type().is_integer());
    Ok(integers.map(|field| field.name().clone()).collect())
}

/// `extract(year FROM day) / 10` truncated in a column that an earlier build stored as an integer.
pub(super) fn with_integer_quotients(sql: &str, columns: &BTreeSet<String>) -> Option<String> {
    let old = text::parse(sql).filter(|_| text::review_advice(sql).is_none())?;
    let mut new = old.clone();
    for item in &mut text::first_select(&mut new.body)?.projection {
        if let SelectItem::ExprWithAlias { expr, alias } = item {
            if columns.contains(&alias.value.to_lowercase()) {
                truncate(expr, false);
            }
        }
    }
    (new != old).then(|| text::print(&new))
}

fn truncate(expr: &mut Expr, is_divided: bool) {
    let is_part = matches!(expr, Expr::Extract { .. })
        || call(expr).is_some_and(|(name, _)| name == "date_part");
    match expr {
        _ if is_part && is_divided => wrap(expr, "CAST($1 AS BIGINT)"),
        Expr::Nested(inner) => truncate(inner, is_divided),
        Expr::BinaryOp { left, op, right } => {
            let is_divided = is_divided || *op == BinaryOperator::Divide;
            truncate(left, is_divided);
            truncate(right, is_divided);
        }
        _ => {}
    }
}

/// Pins other files for a pack, without checking its marts and metrics.
pub(super) async fn replace(
    admin: &AdminService,
    tenant: TenantId,
    old: &LoadedPack,
    files: Files,
) -> Result<(), Error> {
    if files == old.files {
        return Ok(());
    }
    let pack = Pack::parse(&files)
        .map_err(|faults| invalid(format!("migrated pack {} has {faults}", old.pack.name())))?;
    let (tables, _) = plan_for(admin.services(), tenant, &pack)?;
    let record = new_record(&LoadedPack::new(pack, files), tenant);
    let command = Command::ReplacePack(tenant, old.pack.hash().to_owned(), record, tables);
    admin.services().catalog.propose("node", command).await?;
    Ok(())
}
