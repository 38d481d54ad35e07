//! The guided form that connects a source.

use askama::Template;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::{first_run, new_tables, view};
use crate::web::{self, Context, Error, Form, Params, Response, Result, segment};

const SCHEDULES: [(&str, &str); 4] = [
    ("0 * * * *", "Hourly"),
    ("*/15 * * * *", "Every 15 minutes"),
    ("0 6 * * *", "Daily at 06:00 UTC"),
    ("none", "On demand"),
];
/// The marts that the home page charts.
const HOME_MARTS: [&str; 2] = ["pipeline_mart", "revenue_mart"];

pub(super) async fn describe(
    cx: &Context,
    settings: Option<pb::SourceSettings>,
) -> Result<pb::DescribeSourcesResponse> {
    let request = pb::DescribeSourcesRequest { tenant: cx.tenant(), settings };
    Ok(cx.admin().describe_sources(request).await?.into_inner())
}

/// Returns the form of a connector's kind.
pub(super) fn source_of<'a>(
    sources: &'a [pb::SourceForm],
    connector: &pb::Connector,
) -> Option<&'a pb::SourceForm> {
    let kind = connector.kind().as_str_name().trim_start_matches("CONNECTOR_KIND_").to_lowercase();
    sources.iter().find(|source| source.name == kind)
}

/// Returns the name of a connector's kind.
pub(super) fn title(sources: &[pb::SourceForm], connector: &pb::Connector) -> String {
    source_of(sources, connector).map(|source| source.title.clone()).unwrap_or_default()
}

#[derive(Template)]
#[template(path = "ingestion/connect/sources.html")]
struct Sources {
    sources: Vec<pb::SourceForm>,
}

#[derive(Template)]
#[template(path = "ingestion/connect/form.html")]
struct Guide<'a> {
    cx: &'a Context,
    source: pb::SourceForm,
    aws: pb::DescribeSourcesResponse,
    form: &'a Params,
    outcome: pb::ConnectSourceResponse,
    schedules: Vec<(&'static str, &'static str, bool)>,
}

impl Guide<'_> {
    fn is_aws(&self) -> bool {
        self.source.fields.iter().any(|field| field.aws_credential)
    }

    fn is_chosen(&self, key: &str, choice: &str) -> bool {
        let chosen = self.form.all(key);
        chosen.is_empty() || chosen.contains(&choice)
    }

    fn default_name(&self) -> String {
        self.source.name.replace('_', "-")
    }
}

fn choice_label(choice: &str) -> String {
    let capitalized =
        |word: &str| word.split_at_checked(1).map(|(first, rest)| first.to_uppercase() + rest);
    choice.split('_').filter_map(capitalized).collect::<Vec<_>>().join(" ")
}

fn settings(source: &pb::SourceForm, form: &Params) -> pb::SourceSettings {
    let mut settings = pb::SourceSettings {
        source: source.name.clone(),
        config_json: form.get("config").to_owned(),
        ..Default::default()
    };
    // A checkbox group also sends an empty value, which distinguishes "none" from "not shown".
    let mut groups = Vec::<&str>::new();
    for field in &source.fields {
        let value = if field.secret { form.get(&field.key) } else { form.get(&field.key).trim() };
        if !field.choices.is_empty() {
            groups.push(&field.key);
        } else if !value.is_empty() {
            settings.fields.insert(field.key.clone(), value.to_owned());
        }
    }
    for key in groups.into_iter().filter(|key| !form.all(key).is_empty()) {
        settings.fields.insert(key.to_owned(), form.all(key).join(","));
    }
    settings
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    respond(&cx, cx.param("kind"), &Params::default(), "policy").await
}

/// Builds the home page's marts now, because background builds are paced.
async fn finish(cx: &Context) -> Result<Response> {
    let request = pb::ListMartsRequest { tenant: cx.tenant(), ..Default::default() };
    let marts =
        lakewright_api::whole_list!(cx.admin(), list_marts, marts, request)?.into_inner().marts;
    let mut to = if cx.can(Action::RunQueries) { "/tables" } else { "/" };
    let mut problems = Vec::new();
    for mart in marts.into_iter().filter(|mart| HOME_MARTS.contains(&mart.name.as_str())) {
        to = "/";
        if mart.stale || mart.built_at.is_none() {
            let request = pb::RebuildMartRequest {
                tenant: cx.tenant(),
                mart: mart.name,
                ..Default::default()
            };
            problems.extend(
                cx.admin()
                    .rebuild_mart(request)
                    .await
                    .err()
                    .map(|s| crate::web::Error::from(s).message),
            );
        }
    }
    Ok(cx.redirect(to, &problems.join("; ")))
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    if form.get("do") == "finish" {
        return finish(&cx).await;
    }
    respond(&cx, form.get("kind"), &form, form.get("do")).await
}

async fn respond(cx: &Context, kind: &str, form: &Params, action: &str) -> Result<Response> {
    if !cx.can(Action::ManageConnectors) {
        return Err(Error::denied("creating a connector requires the role operator"));
    }
    let mut page = view::page("connectors", "New connector").parent("Connectors", "/connectors");
    let aws = describe(cx, None).await?;
    let Some(source) = aws.sources.iter().find(|source| source.name == kind).cloned() else {
        return cx.render(page, &Sources { sources: aws.sources });
    };
    let schedules = SCHEDULES.map(|(cron, label)| (cron, label, cron == form.get("cron"))).to_vec();
    let mut guide = Guide { cx, source, aws, form, outcome: Default::default(), schedules };
    match Box::pin(act(cx, &mut guide, action)).await {
        Ok(Some(response)) => return Ok(response),
        Ok(None) => {}
        Err(e) => page = page.rejected(e),
    }
    cx.render(page, &guide)
}

/// Returns the response, or `None` to show the form again.
async fn act(cx: &Context, guide: &mut Guide<'_>, action: &str) -> Result<Option<Response>> {
    let form = guide.form;
    let settings = Some(settings(&guide.source, guide.form));
    guide.aws = describe(cx, settings.clone()).await?;
    match action {
        "policy" => return Ok(None),
        "template" if guide.aws.policy.is_empty() => {
            return Err(Error::invalid("Enter the bucket, queue or stream first."));
        }
        "template" => {
            let headers = [
                (CONTENT_TYPE, "application/json"),
                (CONTENT_DISPOSITION, "attachment; filename=\"lakewright-role.json\""),
            ];
            return Ok(Some((headers, guide.aws.cloudformation.clone()).into_response()));
        }
        _ => {}
    }
    let request = pb::ConnectSourceRequest {
        tenant: cx.tenant(),
        settings,
        name: form.get("name").trim().to_owned(),
        cron: Some(form.get("cron").trim_start_matches("none").to_owned()),
        create_only: action != "connect",
        review_tables: true,
        ..Default::default()
    };
    guide.outcome = cx.admin().connect_source(request).await?.into_inner();
    let outcome = &guide.outcome;
    if outcome.checks.iter().any(|check| !check.ok) {
        return Ok(None);
    }
    Ok(Some(match outcome.checks.as_slice() {
        [only] if !outcome.tables.is_empty() => {
            cx.redirect(&new_tables::href(&only.connector, form.get("cron")), "")
        }
        _ if action == "connect" => first_run::redirect(cx, outcome),
        [only] => {
            let to = format!("/connectors/{}?new=1", segment(&only.connector));
            cx.redirect(&to, "Created the connector.")
        }
        _ => cx.redirect("/connectors", "Created the connectors."),
    }))
}
