//! Answers tool calls through the admin API and Flight SQL.

use arrow::util::display::array_value_to_string;
use arrow_array::Array as _;
use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_metrics::{Grain, MISSING};
use lakewright_proto::{invalid, quote, Error};
use serde_json::{json, Value};

use super::tools::Arguments;
use crate::client::explain;
use crate::commands::metric::compare;
use crate::commands::{console, sql};
use crate::output::explain_views;
use crate::Context;

/// Maximum bytes of the rows of an answer.
const MAX_BYTES: usize = 256 << 10;
const DEFAULT_ROWS: u32 = 100;
/// The default number of search results, contributors and traced rows.
const DEFAULT_ITEMS: u32 = 10;

/// An answer, with the path and parameters of the console page that shows it.
type Linked = (Value, &'static str, Vec<(&'static str, String)>);

pub(super) struct Assistant<'a> {
    pub(super) ctx: &'a Context,
    pub(super) console_url: Option<String>,
}

/// Rejects the only function with which a query affects others.
fn read_only(query: String) -> Result<String, Error> {
    if query.to_lowercase().contains("pg_cancel_backend") {
        return Err(invalid("an assistant cannot cancel other queries"));
    }
    Ok(query)
}

/// Returns the sort key of a metric. A total ranks by size, so that the limit keeps large losses.
fn largest_first(metric: &pb::Metric) -> String {
    let value = format!("MEASURE({})", quote::identifier(&metric.name));
    match metric.aggregate.as_str() {
        "sum" => format!("greatest({value}, -{value}) DESC NULLS LAST"),
        _ => format!("{value} DESC NULLS LAST"),
    }
}

impl Assistant<'_> {
    pub(super) async fn answer(&self, tool: &str, given: &Value) -> Result<Value, Error> {
        let args = &Arguments::new(tool, given)?;
        let (mut answer, path, params) = match tool {
            "list_metrics" => Box::pin(self.list_metrics(args)).await?,
            "query_metrics" => Box::pin(self.query_metrics(args)).await?,
            "compare_periods" => Box::pin(self.compare(args)).await?,
            "search" => Box::pin(self.search(args)).await?,
            "trace_figure" => Box::pin(self.trace(args)).await?,
            _ => {
                let query = read_only(args.text("sql"))?;
                (self.rows(&query, args.limit(DEFAULT_ROWS)).await?, "/sql", vec![("q", query)])
            }
        };
        // The console can be turned off.
        let base = console::address(self.ctx, self.console_url.clone()).await.ok();
        let url =
            base.and_then(|base| reqwest::Url::parse_with_params(&(base + path), params).ok());
        answer["console_url"] = json!(url.map(String::from));
        Ok(answer)
    }

    /// Returns a query's passport and its first rows as text. A limit of 0 only plans it.
    async fn rows(&self, query: &str, limit: u32) -> Result<Value, Error> {
        // Only a query can start with a parenthesis, so the server accepts no other statement.
        let query = format!("({}\n)", query.trim_end().trim_end_matches(';'));
        let mut client = Box::pin(sql::connect_to_tenant(self.ctx)).await?;
        let info = Box::pin(sql::begin(&mut client, query)).await?;
        let freshness: Value = serde_json::from_slice(&info.app_metadata).unwrap_or_default();
        let schema =
            info.clone().try_decode_schema().map_err(|e| sql::explain_flight(&e.into()))?;
        let columns: Vec<&String> = schema.fields().iter().map(|field| field.name()).collect();
        let (mut rows, mut bytes, mut truncated) = (Vec::new(), 0, false);
        'read: for ticket in
            info.endpoint.into_iter().filter_map(|e| e.ticket).filter(|_| limit > 0)
        {
            let mut batches = client.do_get(ticket).await.map_err(|e| sql::explain_flight(&e))?;
            while let Some(batch) = batches.try_next().await.map_err(|e| sql::explain_flight(&e))? {
                for at in 0..batch.num_rows() {
                    let values = batch.columns().iter().map(|column| {
                        let is_valid =
                            column.logical_nulls().is_none_or(|nulls| nulls.is_valid(at));
                        is_valid.then(|| array_value_to_string(column, at)).transpose()
                    });
                    let row: Value = values
                        .collect::<Result<_, _>>()
                        .map_err(|e| sql::explain_flight(&e.into()))?;
                    bytes += row.to_string().len();
                    truncated = rows.len() == limit as usize || bytes > MAX_BYTES;
                    if truncated {
                        break 'read;
                    }
                    rows.push(row);
                }
            }
        }
        Ok(
            json!({ "columns": columns, "rows": rows, "truncated": truncated, "freshness": freshness }),
        )
    }

    async fn metric(&self, metric: String) -> Result<pb::Metric, Error> {
        let request = pb::GetMetricRequest { tenant: self.ctx.tenant(), metric };
        let found = self.ctx.admin().await?.get_metric(request).await.map_err(|s| explain(&s))?;
        Ok(found.into_inner().metric.unwrap_or_default())
    }

    async fn freshness(&self, metric: &pb::Metric) -> Result<Value, Error> {
        let (name, model) = (quote::identifier(&metric.name), quote::identifier(&metric.model));
        Ok(self.rows(&format!("SELECT MEASURE({name}) FROM metrics.{model}"), 0).await?
            ["freshness"]
            .take())
    }

    async fn list_metrics(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let request =
            pb::ListMetricsRequest { tenant: self.ctx.tenant(), model: args.text("model") };
        let found = self
            .ctx
            .admin()
            .await?
            .list_metrics(request)
            .await
            .map_err(|s| explain(&s))?
            .into_inner();
        let describe = |m: &pb::Metric| {
            json!({
                "metric": format!("{}.{}", m.model, m.name), "description": m.description,
                "expression": m.expression, "dimensions": m.dimensions,
            })
        };
        let metrics: Value = found.metrics.iter().map(describe).collect();
        let freshness = self.rows("SELECT 1", 0).await?["freshness"].take();
        let answer = json!({ "metrics": metrics, "errors": found.errors, "freshness": freshness });
        Ok((answer, "/metrics", vec![("model", args.text("model"))]))
    }

    async fn query_metrics(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let by = args.list("by");
        let keys: Vec<String> = by.iter().map(|name| quote::identifier(name)).collect();
        let (mut columns, mut models, mut ranking) = (keys.clone(), Vec::new(), None);
        for name in args.list("metrics") {
            let metric = self.metric(name).await?;
            let names =
                ["", MISSING].map(|suffix| quote::identifier(&format!("{}{suffix}", metric.name)));
            columns.extend(names.map(|name| format!("MEASURE({name}) AS {name}")));
            models.push(quote::identifier(&metric.model));
            ranking = ranking.or_else(|| Some(largest_first(&metric)));
        }
        models.dedup();
        let [model] = models.as_slice() else {
            return Err(invalid("name at least one metric, and only metrics of one model"));
        };
        let mut clauses = vec![format!("SELECT {} FROM metrics.{model}", columns.join(", "))];
        for (at, condition) in args.list("where").iter().enumerate() {
            clauses.push(format!("{} ({condition})", if at == 0 { "WHERE" } else { "AND" }));
        }
        if !keys.is_empty() {
            let periods = by.iter().zip(&keys).filter(|(name, _)| Grain::by_name(name).is_some());
            let order: Vec<String> =
                periods.map(|(_, key)| format!("{key} DESC NULLS LAST")).chain(ranking).collect();
            clauses.push(format!("GROUP BY {} ORDER BY {}", keys.join(", "), order.join(", ")));
        }
        let query = read_only(clauses.join("\n"))?;
        Ok((self.rows(&query, args.limit(DEFAULT_ROWS)).await?, "/sql", vec![("q", query)]))
    }

    async fn compare(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let request = pb::CompareMetricRequest {
            tenant: self.ctx.tenant(),
            metric: args.text("metric"),
            from_period: args.text("from"),
            to_period: args.text("to"),
            by: args.list("by"),
            filters: args.list("where"),
            limit: args.limit(DEFAULT_ITEMS),
        };
        let found =
            self.ctx.admin().await?.compare_metric(request).await.map_err(|s| explain(&s))?;
        let mut answer = compare::view(found.get_ref());
        answer["freshness"] = self.freshness(&self.metric(args.text("metric")).await?).await?;
        let mut params = ["metric", "from", "to"].map(|name| (name, args.text(name))).to_vec();
        for name in ["by", "where"] {
            params.extend(args.list(name).into_iter().map(|value| (name, value)));
        }
        Ok((answer, "/compare", params))
    }

    async fn search(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let (mut index, words, limit) =
            (args.text("index"), args.text("query"), args.limit(DEFAULT_ITEMS));
        if index.is_empty() {
            let query = "SELECT name FROM system.indexes".to_owned();
            index = match Box::pin(sql::text_rows(self.ctx, query)).await?.concat().as_slice() {
                [] => return Err(invalid("the tenant has no search index")),
                [only] => only.clone(),
                all => return Err(invalid(format!("choose an index: {}", all.join(", ")))),
            };
        }
        let (from, text) = (quote::literal(&index), quote::literal(&words));
        let query = format!("SELECT * FROM search({from}, {text}, {limit}) ORDER BY rank");
        Ok((self.rows(&query, limit).await?, "/search", vec![("index", index), ("q", words)]))
    }

    async fn trace(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let metric = self.metric(args.text("metric")).await?;
        let request = pb::ExplainRequest {
            tenant: self.ctx.tenant(),
            table: format!("metrics.{}", metric.model),
            column: metric.name.clone(),
            key: args.list("key"),
            limit: args.limit(DEFAULT_ITEMS),
            ..Default::default()
        };
        let mut params = vec![("table", request.table.clone()), ("column", request.column.clone())];
        params.extend(request.key.iter().map(|pair| ("key", pair.clone())));
        let found = self.ctx.admin().await?.explain(request).await.map_err(|s| explain(&s))?;
        let mut answer = explain_views::explanation(found.get_ref());
        answer["freshness"] = self.freshness(&metric).await?;
        Ok((answer, "/explain", params))
    }
}
