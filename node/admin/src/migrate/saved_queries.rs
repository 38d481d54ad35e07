//! Rewrites the SQL of reports, and of the queries and questions that users have saved or watch.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Bookmarks;
use lakewright_catalog::records::{Bookmark, Tenant};
use lakewright_metrics::Definitions;
use lakewright_metrics::question::Question;
use lakewright_metrics::report::{Report, Saved, is_report_file};
use lakewright_proto::{Error, invalid};
use lakewright_query::LoadedPack;
use lakewright_query::stored_text::Kind;
use lakewright_storage::pack::edit::{self, Value};

use super::text::{self, REVIEW_CALL, Upgraded, for_review, upgrade_expression, upgrade_text};
use super::{MigrationHandler, Stored, alert, fragments, pack_files, require_unmigrated};

/// The console page of a saved query, whose text is in the parameter `q`.
pub(super) const SQL_PAGE: &str = "/sql?";

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    let session = handler.base.view_session(tenant.id)?;
    let pinned = session.packs()?;
    let saved = catalog.view().scan::<Bookmarks>(&tenant.id)?;
    let definitions = lakewright_metrics::for_tenant(&catalog.view(), tenant.id)?;
    require_unmigrated(handler, tenant.id)?;
    let plan = session.verbatim();
    let stored = Stored {
        catalog,
        tenant,
        packs: &pinned,
        kind: Kind::Query,
        plan: plan.as_ref(),
        rows: None,
    };
    let mut rewriter = Rewriter { stored, definitions: &definitions, refusals: Vec::new() };
    for pack in pinned.iter().filter(|pack| pack_files::is_written_by_tenant(pack)) {
        Box::pin(rewrite_pack(handler, &mut rewriter, pack)).await?;
    }
    for (key, bookmark) in saved {
        let address = Box::pin(rewriter.address(&bookmark.address)).await?;
        // Only its owner may see the item's name.
        rewriter.report(handler, &format!("saved items of user {}", key.1)).await?;
        if address != bookmark.address {
            let converted = Bookmark { address, ..bookmark };
            catalog.propose("node", Command::SetBookmark(key, Some(converted))).await?;
        }
    }
    Ok(())
}

async fn rewrite_pack(
    handler: &MigrationHandler,
    rewriter: &mut Rewriter<'_>,
    pack: &LoadedPack,
) -> Result<(), Error> {
    let mut files = pack.files.clone();
    for (path, content) in &mut files {
        let Some(old) = std::str::from_utf8(content).ok().filter(|_| is_report_file(path)) else {
            continue;
        };
        let new = rewriter.yaml(old).await?;
        *content = new.into_bytes();
        rewriter.report(handler, &format!("{path} of pack {}", pack.pack.name())).await?;
    }
    pack_files::replace(handler, rewriter.stored.tenant.id, pack, files).await
}

struct Rewriter<'a> {
    stored: Stored<'a>,
    definitions: &'a Definitions,
    /// What must be changed in the texts that were disabled since the last report.
    refusals: Vec<&'static str>,
}

impl Rewriter<'_> {
    /// Raises an alert for each disabled text.
    async fn report(&mut self, handler: &MigrationHandler, subject: &str) -> Result<(), Error> {
        for advice in std::mem::take(&mut self.refusals) {
            let message = format!(
                "a query in {subject} is marked with NEEDS REVIEW or {REVIEW_CALL}, and fails until \
                 it is changed: {advice}"
            );
            alert(handler, self.stored.tenant.id, subject, &message).await?;
        }
        Ok(())
    }

    async fn address(&mut self, address: &str) -> Result<String, Error> {
        if let Ok(Some(Saved::Own(report))) = Saved::parse(address) {
            let old = report.to_yaml()?;
            let new = self.yaml(&old).await?;
            if new != old {
                return Saved::Own(Arc::new(Report::parse(&new)?)).address();
            }
        } else if let Some(old) = Question::parse(address) {
            let mut new = old.clone();
            let rows = self.rows_of_metric(old.metrics.first().map_or("", String::as_str));
            for condition in &mut new.conditions {
                self.condition(condition, &rows).await?;
            }
            if new.conditions != old.conditions {
                return Ok(new.address());
            }
        } else if let Some(query) = address.strip_prefix(SQL_PAGE) {
            let old: Vec<(String, String)> = serde_urlencoded::from_str(query).unwrap_or_default();
            let mut new = old.clone();
            for (name, sql) in &mut new {
                if name == "q" {
                    self.query(sql).await?;
                }
            }
            if new != old {
                let query = serde_urlencoded::to_string(new).map_err(|e| invalid(e.to_string()))?;
                return Ok(format!("{SQL_PAGE}{query}"));
            }
        }
        Ok(address.to_owned())
    }

    /// Rewrites a report. A file that is not YAML defines none.
    async fn yaml(&mut self, text: &str) -> Result<String, Error> {
        let Ok(old) = edit::parse(text) else { return Ok(text.to_owned()) };
        let mut new = old.clone();
        if let Some(Value::Sequence(blocks)) = new.get_mut("blocks") {
            for block in blocks {
                self.block(block).await?;
            }
        }
        if new == old {
            return Ok(text.to_owned());
        }
        edit::edit(text, |document| *document = new).map_err(invalid)
    }

    async fn block(&mut self, block: &mut Value) -> Result<(), Error> {
        if let Some(Value::String(sql)) = block.get_mut("sql") {
            self.query(sql).await?;
        }
        let rows = match (block["sql"].as_str(), block["table"].as_str()) {
            (Some(sql), _) => format!("({}\n) AS block", sql.trim().trim_end_matches(';')),
            (None, Some(table)) => table.to_owned(),
            (None, None) => self.rows_of_metric(block["metrics"][0].as_str().unwrap_or_default()),
        };
        if let Some(Value::Sequence(conditions)) = block.get_mut("where") {
            for condition in conditions {
                if let Value::String(condition) = condition {
                    self.condition(condition, &rows).await?;
                }
            }
        }
        Ok(())
    }

    fn rows_of_metric(&self, metric: &str) -> String {
        match self.definitions.metric(metric) {
            Ok((model, _)) => fragments::rows_of(model),
            Err(_) => fragments::NO_ROWS.to_owned(),
        }
    }

    async fn query(&mut self, sql: &mut String) -> Result<(), Error> {
        match upgrade_text(&self.stored, sql).await? {
            Upgraded::Same => {}
            Upgraded::Rewritten(new) => *sql = new,
            Upgraded::Refused(advice) => {
                *sql = for_review(sql, advice);
                self.refusals.push(advice);
            }
        }
        Ok(())
    }

    async fn condition(&mut self, condition: &mut String, rows: &str) -> Result<(), Error> {
        if condition.contains(REVIEW_CALL) {
            return Ok(());
        }
        let stored = Stored { rows: Some(rows), ..self.stored };
        let sql = format!("SELECT 1 WHERE {condition}");
        match upgrade_expression(&stored, &sql, text::rules(&stored)).await? {
            Upgraded::Same => {}
            Upgraded::Rewritten(new) => *condition = new,
            Upgraded::Refused(advice) => {
                *condition = format!("{REVIEW_CALL}({condition}\n)");
                self.refusals.push(advice);
            }
        }
        Ok(())
    }
}
