//! Rewrites `SHOW` statements for settings, schemas and filtered table lists to queries.

use datafusion::sql::sqlparser::ast::{
    ShowCreateObject, ShowStatementFilter, ShowStatementFilterPosition, ShowStatementOptions,
    Statement,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;
use lakewright_proto::quote;

use super::last;
use crate::planning::client::identifiers::quoted;
use crate::relations::client::settings::setting;

/// Returns the equivalent query, or `None` to leave the statement to DataFusion.
pub(super) fn query(statement: &Statement, is_postgres: bool) -> Option<Statement> {
    let sql = match statement {
        Statement::ShowVariable { variable }
            if is_postgres
                && matches!(variable.as_slice(), [all] if all.value.eq_ignore_ascii_case("all")) =>
        {
            "SELECT name, setting, short_desc AS description FROM pg_catalog.pg_settings".to_owned()
        }
        Statement::ShowVariable { variable } => {
            let words: Vec<String> = variable.iter().map(|i| i.value.to_lowercase()).collect();
            let name = match words.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
                ["time", "zone"] => "timezone",
                ["transaction", "isolation", "level"] => "transaction_isolation",
                [name] => *name,
                _ => return None,
            };
            let definition = setting(name)?;
            format!("SELECT current_setting('{}') AS {}", definition.name, quoted(definition.shown))
        }
        Statement::ShowSchemas { .. } => {
            "SELECT schema_name FROM information_schema.schemata ORDER BY 1".to_owned()
        }
        Statement::ShowDatabases { .. } | Statement::ShowCatalogs { .. } => {
            "SELECT current_database() AS database_name".to_owned()
        }
        Statement::ShowTables { show_options, .. }
            if show_options.show_in.is_some() || show_options.filter_position.is_some() =>
        {
            tables(show_options)?
        }
        Statement::ShowViews { materialized, show_options, .. } => {
            let condition = match materialized {
                true => " AND table_name IN (SELECT matviewname FROM pg_catalog.pg_matviews)",
                false => "",
            };
            format!("{} AND table_type = 'VIEW'{condition}", tables(show_options)?)
        }
        // DataFusion reads `information_schema.views` for SHOW CREATE TABLE.
        Statement::ShowCreate { obj_type: ShowCreateObject::View, obj_name } => {
            format!("SHOW CREATE TABLE {obj_name}")
        }
        _ => return None,
    };
    Parser::parse_sql(&GenericDialect, &sql).ok()?.pop()
}

/// `SHOW TABLES FROM silver LIKE 'sale%'`.
fn tables(options: &ShowStatementOptions) -> Option<String> {
    let mut sql = "SELECT * FROM information_schema.tables WHERE true".to_owned();
    if let Some(schema) = &options.show_in {
        sql +=
            &format!(" AND table_schema = {}", quote::literal(&last(schema.parent_name.as_ref()?)));
    }
    if let Some(
        ShowStatementFilterPosition::Infix(filter) | ShowStatementFilterPosition::Suffix(filter),
    ) = &options.filter_position
    {
        sql += &match filter {
            ShowStatementFilter::Like(pattern) | ShowStatementFilter::NoKeyword(pattern) => {
                format!(" AND table_name LIKE {}", quote::literal(pattern))
            }
            ShowStatementFilter::ILike(pattern) => {
                format!(" AND table_name ILIKE {}", quote::literal(pattern))
            }
            ShowStatementFilter::Where(condition) => format!(" AND ({condition})"),
        };
    }
    Some(sql)
}
