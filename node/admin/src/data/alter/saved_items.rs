//! Finds the saved questions and the reports that name a table, which a rename would break.
//!
//! An *item* is one of these. Each of its *blocks* takes rows from a query, and may name their
//! columns in its settings. A *probe* is a query that plans as long as those names exist.

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::{Ident, ObjectName, visit_relations};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_catalog::keyspace::{Bookmarks, Users};
use lakewright_catalog::records::{Pack, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_metrics::TableModelName;
use lakewright_metrics::question::Question;
use lakewright_metrics::report::{Block, Report, Saved, name_of};
use lakewright_proto::{Error, UserId, quote};
use lakewright_query::LoadedPack;
use lakewright_query::views::base;
use lakewright_sql::statement::Sql;

/// The console page of a saved query, whose text is in the parameter `q`.
const SQL_PAGE: &str = "/sql?";

/// A saved question or a report that names the table.
pub(super) struct SavedItem {
    /// What it is, and who can change it.
    pub title: String,
    /// The blocks that name the table, each with the statement that does.
    blocks: Vec<(String, Block)>,
}

impl SavedItem {
    /// Returns the queries that fail without a column if the item needs it.
    pub fn probes(&self, column: &str) -> Vec<String> {
        let mut probes = Vec::new();
        for (query, block) in &self.blocks {
            let rows = format!("FROM ({query}\n) AS block");
            probes.push(query.clone());
            probes.extend(
                block.conditions.iter().map(|test| format!("SELECT 1 {rows} WHERE {test}")),
            );
            if names_column(block, column) {
                probes.push(format!("SELECT {} {rows}", quote::identifier(column)));
            }
        }
        probes
    }
}

/// Returns the items that name a table, among those that `reader` can see. Another user's private
/// item is left out: a refusal would disclose what it reads, and only its owner could end it.
pub(super) fn naming(
    view: &View<'_>,
    table: &Table,
    pinned: &[Arc<LoadedPack>],
    reader: UserId,
) -> Result<Vec<SavedItem>, Error> {
    let mut items = Vec::new();
    let mut add = |title: String, blocks: &[Block]| {
        let mut naming = Vec::new();
        for block in blocks {
            let statements = Sql::new(rows_of(block)).split().unwrap_or_default();
            let readers = statements.iter().filter(|(sql, _)| names_table(sql, &table.name));
            naming.extend(readers.map(|(sql, _)| (sql.text().to_owned(), block.clone())));
        }
        items.extend((!naming.is_empty()).then_some(SavedItem { title, blocks: naming }));
    };
    for loaded in pinned.iter().filter(|loaded| !Pack::BUILTIN.contains(&loaded.pack.name())) {
        for (path, content) in &loaded.files {
            let Some(name) = name_of(path) else { continue };
            let Ok(report) = Report::parse(&String::from_utf8_lossy(content)) else { continue };
            add(format!("report {name} of pack {}", loaded.pack.name()), &report.blocks);
        }
    }
    for ((tenant, owner, _), saved) in view.scan::<Bookmarks>(&table.tenant_id)? {
        let Some(user) = view.get::<Users>(&(tenant, owner))? else { continue };
        let title = |kind: &str| format!("{kind} {:?} of {}", saved.name, user.email);
        match Saved::parse(&saved.address) {
            Ok(Some(Saved::Own(report))) if report.is_shared || owner == reader => {
                add(title("report"), &report.blocks);
            }
            Ok(None) if owner == reader => {
                add(title("saved question"), question(&saved.address).as_slice());
            }
            _ => {}
        }
    }
    Ok(items)
}

/// Returns the question or query at an address as a block.
fn question(address: &str) -> Option<Block> {
    if let Some(Question { metrics, mut by, filters, conditions, .. }) = Question::parse(address) {
        by.extend(filters.into_iter().map(|filter| filter.dimension));
        return Some(Block { metrics, by, conditions, ..Block::default() });
    }
    let parameters: Vec<(String, String)> =
        serde_urlencoded::from_str(address.strip_prefix(SQL_PAGE)?).ok()?;
    let (_, sql) = parameters.into_iter().find(|(name, _)| name == "q")?;
    Some(Block { sql, ..Block::default() })
}

/// Returns the model of a block's metrics, if it is that which every table has.
fn table_model(block: &Block) -> Option<TableModelName<'_>> {
    TableModelName::parse(block.metrics.first()?.split_once('.')?.0)
}

/// Returns the SQL of a block's rows. It is empty for a defined model, which is a dependent itself.
fn rows_of(block: &Block) -> String {
    match table_model(block) {
        Some(TableModelName { schema, table, .. }) => {
            format!("SELECT * FROM {}.{}", quote::identifier(schema), quote::identifier(table))
        }
        None if block.table.is_empty() => block.sql.clone(),
        None => format!("SELECT * FROM {}", block.table),
    }
}

fn folded(name: &Ident) -> String {
    if name.quote_style.is_some() { name.value.clone() } else { name.value.to_lowercase() }
}

/// Returns whether a statement reads a Silver table, or the index that is renamed with it.
fn names_table(sql: &Sql, table: &str) -> bool {
    let Ok(Statement::Statement(statement)) = sql.syntax() else { return false };
    let is_table = |relation: &ObjectName| {
        let mut parts = relation.0.iter().rev().filter_map(|part| part.as_ident()).map(folded);
        parts.next().is_some_and(|name| base(&name) == table)
            && parts.next().is_none_or(|schema| schema == "silver")
    };
    let search = visit_relations(&**statement, |relation| match is_table(relation) {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    });
    let index = Token::SingleQuotedString(format!("{table}_text"));
    search.is_break() || sql.lexemes().unwrap_or_default().iter().any(|(token, _)| *token == index)
}

/// Returns whether a block's settings name a column.
fn names_column(block: &Block, column: &str) -> bool {
    let totals = ["sum_of_", "average_of_"].map(|prefix| format!("{prefix}{column}"));
    let is_total = |metric: &String| {
        totals.iter().any(|total| metric.rsplit('.').next() == Some(total.as_str()))
    };
    let shown = block.columns.iter().flat_map(|shown| shown.key.iter().chain([&shown.name]));
    let lists = [&block.by, &block.dimensions, &block.order, &block.totals];
    let mut names = lists.into_iter().flatten().chain(block.filters.keys()).chain(shown);
    // An item of `order` can have a direction.
    names
        .any(|name| name == column || name.rsplit_once(' ').is_some_and(|(name, _)| name == column))
        || block.time == column
        || block.metrics.iter().any(is_total)
        || table_model(block).is_some_and(|model| model.time == Some(column))
}
