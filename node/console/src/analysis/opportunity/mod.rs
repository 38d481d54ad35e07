//! One opportunity: its facts, its AWS team and the won deals that resemble it.

mod similar;
mod team;

use askama::Template;
use chrono::NaiveDate;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use lakewright_proto::quote::literal;

use self::similar::Similar;
use self::team::Team;
use super::look::Look;
use super::result::passport::{HIDDEN, Passport};
use super::result::{ResultSet, Row, select};
use super::{Link, catalog, page};
use crate::web::{Context, Error, Response, Result, fmt, url};

pub(super) const TABLE: &str = "silver.partner_central_opportunity";
pub(super) const ID: &str = "pc_opportunity_id";
/// The label and column of each fact that is shown as it is stored.
const DETAILS: [(&str, &str); 8] = [
    ("Owner", "owner_email"),
    ("Type", "opportunity_type"),
    ("Industry", "industry"),
    ("Origin", "aws_origin"),
    ("AWS involvement", "aws_involvement_type"),
    ("Stage at AWS", "aws_stage"),
    ("Engagement score", "aws_engagement_score"),
    ("Competitor", "competitor_name"),
];
const NOTES: [(&str, &str); 8] = [
    ("Customer's problem", "customer_business_problem"),
    ("Use case", "customer_use_case"),
    ("Next steps", "next_steps"),
    ("Next steps at AWS", "aws_next_steps"),
    ("AWS recommends", "aws_next_best_actions"),
    ("Review comments", "review_comments"),
    ("Reason for the review status", "review_status_reason"),
    ("Reason for the loss", "closed_lost_reason"),
];

/// The other columns that the page reads.
const COLUMNS: &str = "pc_opportunity_id catalog project_title customer_company_name outcome \
    lifecycle_stage review_status close_date partner_solution_id created_at last_modified_at \
    expected_revenue_usd total_contract_value total_contract_value_currency";

/// Returns the address of an opportunity's page.
pub(super) fn address(id: &str) -> String {
    url("/opportunity", &[("id", id)])
}

/// A row of opportunities. A column that an older pack lacks has no value.
#[derive(Clone, Copy)]
struct Deal<'a> {
    result: &'a ResultSet,
    row: &'a Row,
}

impl<'a> Deal<'a> {
    fn get(self, column: &str) -> Option<&'a str> {
        self.result.get(self.row, column).filter(|value| !value.trim().is_empty())
    }

    /// Formats a value, or says that it is masked.
    fn shown(self, column: &str, format: impl Fn(&str) -> String) -> Option<String> {
        let hidden = || self.result.passport.is_masked(column).then(|| HIDDEN.to_owned());
        self.get(column).map(format).or_else(hidden)
    }

    fn text(self, column: &str) -> Option<String> {
        self.shown(column, str::to_owned)
    }

    fn id(self) -> &'a str {
        self.get(ID).unwrap_or_default()
    }

    fn title(self) -> String {
        self.get("project_title").unwrap_or(self.id()).to_owned()
    }

    /// Returns the expected revenue, or the partner's own amount if it has no exchange rate.
    fn value(self) -> Option<String> {
        let money = |format: &str, amount: &str| Look::new("", None).or(format).show(amount);
        self.shown("expected_revenue_usd", |amount| money("usd", amount)).or_else(|| {
            let amount = money("number", self.get("total_contract_value")?);
            Some(format!("{amount} {}", self.get("total_contract_value_currency")?))
        })
    }
}

struct Fact {
    label: &'static str,
    value: Link,
}

impl Fact {
    fn of(label: &'static str, text: Option<String>) -> Option<Self> {
        Some(Self { label, value: Link { text: text?, href: String::new() } })
    }
}

#[derive(Template)]
#[template(path = "analysis/opportunity.html")]
struct Opportunity {
    title: String,
    id: String,
    is_sandbox: bool,
    figures: Vec<Fact>,
    details: Vec<Fact>,
    notes: Vec<Fact>,
    team: Team,
    similar: Similar,
    /// The page of the source record, or empty.
    record: String,
    passport: Passport,
}

/// Values that other tables have for an opportunity, where the reader may see them.
#[derive(Default)]
struct Related {
    customer_id: Option<String>,
    solution: Option<String>,
    stage_since: Option<String>,
}

impl Related {
    async fn read(cx: &Context, deal: Deal<'_>, readable: &[String]) -> Result<Self> {
        let literal_of = |column: &str| literal(deal.get(column).unwrap_or_default());
        let value = |table: &'static str, condition: String, column: &'static str| async move {
            if !readable.iter().any(|name| name == table) {
                return Ok::<_, Error>(None);
            }
            let selected =
                select(cx, &format!("SELECT * FROM {table} WHERE {condition}"), 1).await?;
            Ok(selected.rows.first().and_then(|row| selected.get(row, column)).map(str::to_owned))
        };
        let id = literal_of(ID);
        let link = format!("source = 'opportunity' AND source_id = {id}");
        let visit = format!("{ID} = {id} AND opportunities = 1");
        let solution = format!("solution_id = {}", literal_of("partner_solution_id"));
        Ok(Self {
            customer_id: value("gold.customer_links", link, "customer_id").await?,
            solution: value("silver.partner_central_solution", solution, "title").await?,
            stage_since: value("gold.stage_visits", visit, "stage_since").await?,
        })
    }
}

/// Formats a date, or the UTC day of a timestamp.
fn day(value: &str) -> String {
    let parsed = value.get(..10).and_then(|day| day.parse::<NaiveDate>().ok());
    parsed.map_or_else(|| value.to_owned(), |day| day.format("%-d %b %Y").to_string())
}

fn figures(deal: Deal<'_>, related: &Related) -> Vec<Fact> {
    let since = related.stage_since.as_deref().map(day);
    let date = match (deal.get("outcome"), since) {
        (Some("won"), since @ Some(_)) => Fact::of("Launched on", since),
        (Some(_), since @ Some(_)) => Fact::of("Closed on", since),
        _ => Fact::of("Target close date", deal.shown("close_date", day)),
    };
    let all = [
        Fact::of("Value", deal.value()),
        Fact::of("Stage", deal.shown("lifecycle_stage", fmt::label)),
        date,
        Fact::of("Review by AWS", deal.text("review_status")),
    ];
    all.into_iter().flatten().collect()
}

fn details(deal: Deal<'_>, related: Related) -> Vec<Fact> {
    let mut customer = Fact::of("Customer", deal.text("customer_company_name"));
    if let Some((fact, id)) = customer.as_mut().zip(related.customer_id) {
        fact.value.href = url("/customers", &[("customer_id", id.as_str())]);
    }
    let solution = related.solution.or_else(|| deal.text("partner_solution_id"));
    let stored = DETAILS.map(|(label, column)| Fact::of(label, deal.text(column)));
    let dates = [("Created", "created_at"), ("Last change", "last_modified_at")]
        .map(|(label, column)| Fact::of(label, deal.shown(column, day)));
    let first = [customer, Fact::of("Solution", solution)];
    first.into_iter().chain(stored).chain(dates).flatten().collect()
}

/// Reads the columns of the page that the pinned pack has. Reading all would give a viewer a notice
/// about raw ones.
async fn read(cx: &Context, id: &str) -> Result<ResultSet> {
    let stored = select(cx, &format!("SELECT * FROM {TABLE} LIMIT 0"), 0).await?.schema;
    let listed = DETAILS.iter().chain(&NOTES).map(|(_, column)| *column);
    let mut columns = Vec::from_iter(COLUMNS.split(' ').chain(listed).chain([team::COLUMN]));
    columns.retain(|column| stored.index_of(column).is_ok());
    if cx.can(Action::QueryData) {
        columns.push("_source_key AS __key, _key_scope AS __scope");
    }
    // The Sandbox catalog can repeat an ID.
    let sql = format!(
        "SELECT {} FROM {TABLE} WHERE {ID} = {} \
         ORDER BY catalog IS NOT DISTINCT FROM 'Sandbox', last_modified_at DESC",
        columns.join(", "),
        literal(id)
    );
    select(cx, &sql, 1).await
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    cx.flight()?;
    let mut readable = Vec::new();
    for layer in [pb::Layer::Silver, pb::Layer::Gold] {
        readable.extend(catalog::tables(&cx, layer).await?.iter().map(catalog::qualified));
    }
    let unknown = || Error::not_found("there is no such opportunity among those that you may see");
    if !readable.iter().any(|name| name == TABLE) {
        return Err(unknown());
    }
    let result = Box::pin(read(&cx, cx.param("id"))).await?;
    let deal = Deal { result: &result, row: result.rows.first().ok_or_else(unknown)? };
    let related = Box::pin(Related::read(&cx, deal, &readable)).await?;
    let record = super::result::grid::silver_link(&result, deal.row, TABLE, "");
    let body = Opportunity {
        title: deal.title(),
        id: deal.id().to_owned(),
        is_sandbox: deal.get("catalog") == Some("Sandbox"),
        figures: figures(deal, &related),
        details: details(deal, related),
        notes: NOTES
            .iter()
            .filter_map(|(label, column)| Fact::of(label, deal.text(column)))
            .collect(),
        team: Team::of(deal),
        similar: Box::pin(Similar::to(&cx, deal)).await?,
        record: record.unwrap_or_default(),
        passport: result.passport.clone(),
    };
    cx.render(page("reports", &body.title).parent("Co-sell", "/reports/co-sell"), &body)
}
