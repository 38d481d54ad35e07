//! Answers tool calls through the admin API and Flight SQL.

use lakewright_api::admin as pb;
use lakewright_console::{Connections, bind_question, compare_question, only_statement};
use lakewright_metrics::question::{Bound, Comparison, Question};
use lakewright_proto::{Error, ErrorCode, invalid, quote};
use lakewright_reports::wire::{encode_question, receive};
use serde_json::{Value, json};

use super::brief::{TEXT_CHARS, brief, clip_text};
use super::tools::Arguments;
use crate::client::explain;
use crate::commands::report::view::{self, Reading};
use crate::commands::rows::{self, Rows};
use crate::output::{derived, explain_views};

/// Maximum bytes of the rows of an answer.
const MAX_BYTES: usize = 256 << 10;
const DEFAULT_ROWS: u32 = 100;
/// The default number of search results, contributors and traced rows.
const DEFAULT_ITEMS: u32 = 10;
/// The default number of rows of each block of a report.
const DEFAULT_BLOCK_ROWS: u32 = 25;
const LONG_DOCUMENTS: &str =
    "Documents that exceed the size limit end in …. Pass `passages` for their matching parts.";

/// An answer, with the address of the console page that shows it and any further parameters.
type Linked = (Value, String, Vec<(&'static str, String)>);

pub(super) struct Assistant {
    pub(super) to: Connections,
    /// Whether only the text of an answer is shortened. Programs read the data of `lakewright mcp`.
    pub(super) has_whole_data: bool,
}

/// Rejects the only functions with which a query affects others.
fn check_read_only(sql: &str) -> Result<(), Error> {
    let sql = sql.to_lowercase();
    if sql.contains("pg_cancel_backend") || sql.contains("pg_terminate_backend") {
        return Err(invalid("an assistant cannot cancel other queries"));
    }
    Ok(())
}

/// Returns the question in the arguments.
fn question(args: &Arguments<'_>, metrics: Vec<String>) -> Result<Question, Error> {
    let by = args.list("by");
    let conditions = args.list("where");
    check_read_only(&conditions.concat())?;
    let question = Question { by, conditions, ..Question::of(metrics) };
    Ok(question.filtered(args.list("filters")).during(&args.text("period")))
}

/// Adds the question in words and the warnings about its answer.
fn described(mut answer: Value, ask: &Bound, mut notices: Vec<String>) -> Value {
    let answer_notices = answer["notices"].as_array().into_iter().flatten();
    notices.extend(answer_notices.filter_map(Value::as_str).map(str::to_owned));
    if !notices.is_empty() {
        answer["notices"] = json!(notices);
    }
    answer["question"] = json!(ask.words());
    answer
}

impl Assistant {
    /// Returns the answer as text and as data.
    pub(super) async fn answer(
        &self,
        tool: &str,
        arguments: &Value,
    ) -> Result<(String, Value), Error> {
        let args = &Arguments::new(tool, arguments)?;
        let linked = match tool {
            "list_metrics" => Box::pin(self.list_metrics(args)).await,
            "list_dimension_values" => Box::pin(self.list_values(args)).await,
            "query_metrics" => Box::pin(self.query_metrics(args)).await,
            "compare_periods" => Box::pin(self.compare(args)).await,
            "list_reports" => Box::pin(self.list_reports()).await,
            "read_report" => Box::pin(self.read_report(args)).await,
            "search" => Box::pin(self.search(args)).await,
            "trace_figure" => Box::pin(self.trace(args)).await,
            _ => Box::pin(self.run_sql(args)).await,
        };
        let has_conditions =
            ["where", "filters", "key"].iter().any(|name| !args.list(name).is_empty());
        let (mut answer, address, params) = linked.map_err(|mut e| {
            if has_conditions && e.code == ErrorCode::InvalidArgument {
                e.message.push_str(" (a period is written as 2026-03, 2026-Q1 or 2026-03-01)");
            }
            e
        })?;
        let url = self.to.console_url.as_ref().and_then(|base| {
            reqwest::Url::parse_with_params(&format!("{base}{address}"), params).ok()
        });
        answer["console_url"] = json!(url.map(String::from));
        let short =
            brief(answer.clone(), arguments["limit"].is_null(), arguments["query"].as_str());
        Ok((short.to_string(), if self.has_whole_data { answer } else { short }))
    }

    /// Returns a query's passport and its first rows. A limit of 0 only plans it.
    pub(super) async fn rows(
        &self,
        query: &str,
        limit: u32,
        max_bytes: usize,
    ) -> Result<Rows, Error> {
        rows::read(&self.to.flight, query, limit, max_bytes).await
    }

    async fn bind(&self, question: Question) -> Result<Bound, Error> {
        bind_question(self.to.admin.clone().admin(), String::new(), question)
            .await
            .map_err(|s| explain(&s))
    }

    async fn freshness(&self, query: &str) -> Result<Value, Error> {
        Ok(self.rows(query, 0, 0).await?.freshness)
    }

    async fn run_sql(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let text = args.text("sql");
        check_read_only(&text)?;
        let query = only_statement(&text).ok_or_else(|| invalid("pass exactly one query"))?;
        let rows = self.rows(&query, args.limit(DEFAULT_ROWS), MAX_BYTES).await?;
        Ok((rows.view(), "/sql".to_owned(), vec![("q", text)]))
    }

    async fn list_metrics(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let request = pb::ListMetricsRequest {
            tenant: String::new(),
            model: args.text("model"),
            ..Default::default()
        };
        let admin = self.to.admin.clone().admin();
        let response = lakewright_api::whole_list!(admin, list_metrics, metrics, request);
        let mut listing = response.map_err(|s| explain(&s))?.into_inner();
        let freshness = self.freshness("SELECT 1").await?;
        let wanted = args.text("containing").to_lowercase();
        let limit = args.limit(u32::MAX) as usize;
        listing.metrics.retain(|m| {
            format!("{}.{} {}", m.model, m.name, m.description).to_lowercase().contains(&wanted)
        });
        let describe = |m: &pb::Metric| {
            json!({
                "metric": format!("{}.{}", m.model, m.name), "description": m.description,
                "expression": m.expression, "dimensions": m.dimensions,
            })
        };
        let metrics: Value = listing.metrics.iter().take(limit).map(describe).collect();
        let answer = json!({
            "metrics": metrics, "truncated": listing.metrics.len() > limit, "errors": listing.errors,
            "freshness": freshness,
        });
        Ok((answer, "/metrics".to_owned(), vec![("model", args.text("model"))]))
    }

    async fn list_values(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let dimension = args.text("dimension");
        let text = args.text("containing");
        let ask = self.bind(Question::of([args.text("metric")]).grouped_by(&dimension)).await?;
        let value_rows =
            self.rows(&ask.values(&dimension, &text)?, args.limit(DEFAULT_ROWS), MAX_BYTES).await?;
        let answer = json!({
            "values": value_rows.rows.concat(), "truncated": value_rows.is_truncated,
            "freshness": value_rows.freshness,
        });
        Ok((answer, ask.question.address(), vec![("pick", dimension), ("find", text)]))
    }

    async fn query_metrics(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let ask = self.bind(question(args, args.list("metrics"))?).await?;
        let request = pb::AnswerQuestionRequest {
            order: pb::AnswerOrder::Newest.into(),
            max_rows: args.limit(DEFAULT_ROWS),
            ..encode_question(&ask.question)
        };
        let response = self.to.admin.clone().admin().answer_question(request).await;
        let response = response.map_err(|s| explain(&s))?.into_inner();
        let (result, notes) = receive(&ask, response, MAX_BYTES).await.map_err(|s| explain(&s))?;
        let mut table = Rows::of(&result, MAX_BYTES);
        // Each metric is followed by its count of omitted rows.
        let keys = ask.question.by.len();
        let count = ask.metrics.len();
        let pairs = (keys..keys + count).flat_map(|at| [at, at + count]);
        let order = Vec::from_iter((0..keys).chain(pairs));
        table.columns = order.iter().map(|at| table.columns[*at].clone()).collect();
        for row in &mut table.rows {
            *row = order.iter().map(|at| row[*at].clone()).collect();
        }
        let mut notices = self.unknown_values(&ask).await?;
        notices.extend(notes.sentences());
        Ok((described(table.view(), &ask, notices), ask.question.address(), Vec::new()))
    }

    async fn compare(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let comparison = Some(Comparison { from: args.text("from"), to: args.text("to") });
        let mut ask = self
            .bind(Question { comparison, ..question(args, vec![args.text("metric")])? })
            .await?;
        let notices = self.unknown_values(&ask).await?;
        let admin = self.to.admin.clone().admin();
        let comparison =
            compare_question(admin, String::new(), &mut ask, args.limit(DEFAULT_ITEMS)).await;
        let mut answer = derived::json(&comparison.map_err(|s| explain(&s))?);
        answer["freshness"] = self.freshness(&ask.statement()?).await?;
        Ok((described(answer, &ask, notices), ask.question.address(), Vec::new()))
    }

    async fn list_reports(&self) -> Result<Linked, Error> {
        let admin = self.to.admin.clone().admin();
        let request = pb::ListReportsRequest::default();
        let response = lakewright_api::whole_list!(admin, list_reports, reports, request);
        let listed = response.map_err(|s| explain(&s))?.into_inner().reports;
        let reports = listed.iter().map(view::summary).collect::<Result<Value, _>>()?;
        let answer = json!({ "reports": reports, "freshness": self.freshness("SELECT 1").await? });
        Ok((answer, "/reports".to_owned(), Vec::new()))
    }

    async fn read_report(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let reading = Reading {
            tenant: String::new(),
            id: args.text("report"),
            block: args.text("block"),
            period: args.text("period"),
            filters: args.list("filters"),
            max_rows: args.limit(DEFAULT_BLOCK_ROWS),
            max_bytes: MAX_BYTES,
        };
        let report = view::read(&self.to.admin, &reading).await?;
        let mut params = Vec::from_iter(reading.filters.into_iter().map(|pair| ("f", pair)));
        params.extend(Some(("range", reading.period)).filter(|(_, range)| !range.is_empty()));
        Ok((report.view(), format!("/reports/{}", report.id), params))
    }

    async fn search(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let mut index = args.text("index");
        let words = args.text("query");
        let limit = args.limit(DEFAULT_ITEMS);
        if index.is_empty() {
            let indexes =
                self.rows("SELECT name FROM system.indexes", DEFAULT_ROWS, MAX_BYTES).await?;
            index = match Vec::from_iter(indexes.rows.into_iter().flatten().flatten()).as_slice() {
                [] => return Err(invalid("the tenant has no search index")),
                [only] => only.clone(),
                all => return Err(invalid(format!("choose an index: {}", all.join(", ")))),
            };
        }
        let from = quote::literal(&index);
        let text = quote::literal(&words);
        let mut params = vec![("index", index), ("q", words)];
        let mut call = format!("search({from}, {text}, {limit})");
        let mut columns = "*".to_owned();
        if let Some(passages) = args.number("passages") {
            call = format!(
                "search({from}, {text}, {limit}, passages => {passages}, excerpt => {TEXT_CHARS})"
            );
            columns = self.unindexed_columns(&from, &call).await?;
            params.push(("passages", passages.to_string()));
        }
        let query = format!("SELECT {columns} FROM {call} ORDER BY rank");
        let mut is_clipped = false;
        let clip = |column: &str, text: &mut String| {
            is_clipped |= column != "passage" && clip_text(text);
        };
        let hits = rows::read_shortening(&self.to.flight, &query, limit, MAX_BYTES, clip);
        let mut answer = hits.await?.view();
        if is_clipped {
            answer["truncated"] = json!(true);
            answer["notices"] = json!([LONG_DOCUMENTS]);
        }
        Ok((answer, "/search".to_owned(), params))
    }

    /// Lists the columns of a search without those that its passages come from, except the title.
    async fn unindexed_columns(&self, index_literal: &str, call: &str) -> Result<String, Error> {
        let all = self.rows(&format!("SELECT * FROM {call}"), 0, 0).await?.columns;
        let query = format!("SELECT text_columns FROM system.indexes WHERE name = {index_literal}");
        let indexed = self.rows(&query, 1, MAX_BYTES).await?.rows.concat().pop().flatten();
        let indexed = indexed.unwrap_or_default();
        let is_kept = |name: &&String| {
            ["rank", "score", "passage", "title"].contains(&name.as_str())
                || indexed.split(", ").all(|indexed_column| indexed_column != name.as_str())
        };
        Ok(Vec::from_iter(all.iter().filter(is_kept).map(|name| quote::identifier(name)))
            .join(", "))
    }

    async fn trace(&self, args: &Arguments<'_>) -> Result<Linked, Error> {
        let question = question(args, vec![args.text("metric")])?.with_key(&args.list("key"));
        let ask =
            self.bind(question.ok_or_else(|| invalid("write a key as DIMENSION=VALUE"))?).await?;
        let mut notices = self.unknown_values(&ask).await?;
        let request = pb::ExplainRequest {
            table: format!("metrics.{}", ask.outline.model),
            column: ask.metrics[0].name.clone(),
            question: ask.question.address(),
            limit: args.limit(DEFAULT_ITEMS),
            ..Default::default()
        };
        let response = self.to.admin.clone().admin().explain(request).await;
        let explanation = response.map_err(|s| explain(&s))?.into_inner();
        let mut answer = explain_views::explanation(&explanation);
        notices.extend(explanation.caveats);
        answer["freshness"] = self.freshness(&ask.statement()?).await?;
        Ok((described(answer, &ask, notices), ask.question.trace_address(), Vec::new()))
    }
}
