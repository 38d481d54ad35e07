//! Rewrites the marts and metrics of the packs that tenants have written or edited.

use std::sync::Arc;

use lakewright_catalog::records::Tenant;
use lakewright_proto::Error;
use lakewright_query::LoadedPack;
use lakewright_query::stored_text::{Kind, PlanText};
use lakewright_storage::pack::{Mart, Pack, Settings};

use super::pack_files::{is_written_by_tenant, replace};
use super::text::{self, Upgraded, for_review, upgrade_text};
use super::{MigrationHandler, Stored, alert, metrics, require_unmigrated};
use crate::data::packs::settings::Files;

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let packs = handler.base.engine().packs(tenant.id)?;
    require_unmigrated(handler, tenant.id)?;
    for pack in packs.iter() {
        if !is_written_by_tenant(pack) {
            continue;
        }
        let mut files = pack.files.clone();
        for mart in pack.pack.marts() {
            Box::pin(rewrite_mart(handler, tenant, pack, mart, &mut files)).await?;
        }
        Box::pin(metrics::rewrite(handler, tenant, pack, &mut files)).await?;
        replace(handler, tenant.id, pack, files).await?;
    }
    Ok(())
}

async fn rewrite_mart(
    handler: &MigrationHandler,
    tenant: &Tenant,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    files: &mut Files,
) -> Result<(), Error> {
    let session = handler.base.view_session(tenant.id)?.for_mart(pack, mart)?;
    let packs = session.packs()?;
    let settings = pack.pack.settings();
    let plan = with_settings(session.verbatim(), settings.clone());
    let catalog = &handler.base.services().catalog;
    let kind = Kind::Mart(pack, mart);
    let stored = Stored { catalog, tenant, packs: &packs, kind, plan: plan.as_ref(), rows: None };
    for (path, content) in files.iter_mut().filter(|(path, _)| !path.ends_with(".yaml")) {
        let written = String::from_utf8_lossy(content).into_owned();
        let expanded = settings.expand_sql(&written);
        let expanded = expanded.trim().trim_end_matches(';');
        if expanded != mart.sql && Some(expanded) != mart.explain.as_deref() {
            continue;
        }
        let sql = quote_settings(&written, settings);
        let upgraded = match upgrade_text(&stored, &sql).await? {
            Upgraded::Rewritten(new) if !accepts(pack, path, &new) => {
                Upgraded::Refused(text::MANUAL_ADVICE)
            }
            other => other,
        };
        let new = match upgraded {
            Upgraded::Same => None,
            Upgraded::Rewritten(new) => Some(new),
            Upgraded::Refused(advice) => {
                let subject = format!("mart {}", mart.name);
                let name = pack.pack.name();
                let message =
                    format!("{subject} fails until you change {path} in pack {name}: {advice}");
                alert(handler, tenant.id, &subject, &message).await?;
                Some(for_review(&sql, advice))
            }
        };
        if let Some(new) = new {
            *content = format!("{}\n", unquote_settings(new.trim_end(), settings)).into_bytes();
        }
    }
    Ok(())
}

/// Returns whether a pack stays valid with another query in a file, whose size is limited.
fn accepts(pack: &LoadedPack, path: &str, sql: &str) -> bool {
    let mut files = pack.files.clone();
    files.retain(|(other, _)| other != path);
    files.push((path.to_owned(), unquote_settings(sql, pack.pack.settings()).into_bytes()));
    Pack::parse(&files).is_ok()
}

/// Makes each `${NAME}` a quoted identifier, which the parser accepts and prints unchanged.
fn quote_settings(sql: &str, settings: &Settings) -> String {
    let quote = |sql: String, [name, ..]: [String; 3]| {
        sql.replace(&format!("${{{name}}}"), &format!("\"${{{name}}}\""))
    };
    settings.list().fold(sql.to_owned(), quote)
}

fn unquote_settings(sql: &str, settings: &Settings) -> String {
    let unquote = |sql: String, [name, ..]: [String; 3]| {
        sql.replace(&format!("\"${{{name}}}\""), &format!("${{{name}}}"))
    };
    settings.list().fold(sql.to_owned(), unquote)
}

/// Lets a function plan the results of [`quote_settings`].
fn with_settings(plan: Box<PlanText>, settings: Settings) -> Box<PlanText> {
    Box::new(move |sql: String| plan(settings.expand_sql(&unquote_settings(&sql, &settings))))
}
