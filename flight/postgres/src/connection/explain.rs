//! `EXPLAIN` with PostgreSQL's options in parentheses.

use arrow::util::display::array_value_to_string;
use futures::TryStreamExt as _;
use lakewright_sql::statement::{Sql, Value, Values, constant};

use super::state::Connection;
use crate::error::{Result, SqlState};
use crate::statement::tokens::Tokens;
use crate::values::parameters::boolean;

/// The options that only select details of PostgreSQL's plans.
const DETAILS: [&str; 6] = ["buffers", "costs", "settings", "summary", "timing", "wal"];

impl Connection<'_> {
    /// Returns a statement in a form that the engine accepts.
    pub(super) async fn with_explain_options(&mut self, sql: &Sql) -> Result<Sql> {
        let Some((explain, is_json)) = translate(sql)? else { return Ok(sql.clone()) };
        if !is_json {
            return Ok(explain);
        }
        let query = self.session.bind(&explain, None).await?;
        let batch = self.session.run(query).await?.try_next().await?;
        let plans = batch.as_ref().filter(|b| b.num_rows() > 0).and_then(|b| b.columns().last());
        let plans = plans.ok_or_else(|| SqlState::INTERNAL.error("EXPLAIN returned no plan"))?;
        let plan = Value::Constant(constant::text(array_value_to_string(plans, 0)?));
        Ok(Sql::new("SELECT CAST($1 AS json) AS \"QUERY PLAN\"").bind(&Values::from_iter([plan])))
    }
}

/// Returns the engine's statement and whether it returns JSON, if `sql` has such options.
fn translate(sql: &Sql) -> Result<Option<(Sql, bool)>> {
    let mut t = Tokens::of(sql)?;
    if !t.eat("explain") || t.peek() != "(" || { t }
        .eat_any(&["( select", "( with", "( values", "( ("])
    {
        return Ok(None);
    }
    let mut analyze = "";
    let mut verbose = "";
    let mut is_json = false;
    for mut option in t.list()? {
        let written = option.text();
        let name = option.name()?;
        let value = option.text().trim_matches('\'').to_lowercase();
        match (name.as_str(), if value.is_empty() { Some(true) } else { boolean(&value) }) {
            ("format", _) if value == "json" || value == "text" => is_json = value == "json",
            ("analyze" | "analyse", Some(is_on)) => analyze = if is_on { " ANALYZE" } else { "" },
            ("verbose", Some(is_on)) => verbose = if is_on { " VERBOSE" } else { "" },
            (detail, Some(_)) if DETAILS.contains(&detail) => {}
            _ => {
                return Err(SqlState::NOT_SUPPORTED
                    .error(format!("EXPLAIN option {written} is not supported")));
            }
        }
    }
    match is_json {
        true if analyze.is_empty() => Ok(Some((sql.part("EXPLAIN FORMAT pgjson ", t.rest), true))),
        true => Err(SqlState::NOT_SUPPORTED.error("EXPLAIN ANALYZE supports only FORMAT TEXT")),
        false => Ok(Some((sql.part(&format!("EXPLAIN{analyze}{verbose} "), t.rest), false))),
    }
}
