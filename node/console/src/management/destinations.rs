//! Lists the webhooks, and sets up alerts to Slack, Teams or another service.

use askama::Template;
use lakewright_api::admin as pb;

use crate::web::{Context, Error, Form, Page, Response, Result, all_pages, fmt, icon};

const PATH: &str = "/alerts/destinations";

/// The choices of the form, with their kinds of alerts.
const TOPICS: [(&str, &str); 7] = [
    (
        "Failures",
        "run_failed connector_broken schedule_failed source_unavailable source_restored source_gap \
        schema_mismatch mart_failed rebuild_failed sink_failed sink_restored lake_away lake_back \
        mail_failed mail_restored",
    ),
    (
        "Unreadable files",
        "bad_archive bad_avro bad_binary bad_compression bad_document bad_encoding bad_header \
        bad_json bad_parquet bad_total bad_workbook file_set_aside file_unreadable",
    ),
    ("Stale tables", "freshness freshness_restored"),
    ("Unusual data", "anomaly_volume anomaly_nulls anomaly_rejects anomaly_values"),
    ("Changes to closed months", "metric_restated metric_restored metric_check_failed"),
    ("Broken row policies", "policy_broken policy_restored"),
    ("Watched questions", "watch"),
];

#[derive(Template)]
#[template(path = "management/destinations.html")]
struct Destinations<'a> {
    cx: &'a Context,
    /// Each webhook, with what it receives.
    rows: Vec<(pb::Webhook, String)>,
    topics: [&'static str; TOPICS.len()],
}

#[derive(Template)]
#[template(path = "management/signing_secret.html")]
struct SigningSecret {
    name: String,
    secret: String,
}

fn describe(webhook: &pb::Webhook) -> String {
    if webhook.format() == pb::WebhookFormat::Openlineage {
        return "Lineage events".to_owned();
    } else if webhook.kinds.is_empty() {
        return "All alerts".to_owned();
    }
    let mut names: Vec<&str> = webhook.kinds.iter().map(String::as_str).collect();
    for (topic, kinds) in TOPICS {
        if kinds.split(' ').all(|kind| names.contains(&kind)) {
            names.retain(|name| {
                *name != "webhook_test" && kinds.split(' ').all(|kind| kind != *name)
            });
            names.push(topic);
        }
    }
    names.join(", ")
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let request = pb::ListWebhooksRequest { tenant: cx.tenant(), ..Default::default() };
    let all = all_pages!(cx, list_webhooks, webhooks, request);
    let rows = all.iter().map(|webhook| (webhook.clone(), describe(webhook))).collect();
    let body = Destinations { cx: &cx, rows, topics: TOPICS.map(|(topic, _)| topic) };
    cx.render(Page::new("", "Destinations").parent("Alerts", "/alerts"), &body)
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    let mut admin = cx.admin();
    let tenant = cx.tenant();
    let name = form.get("name").trim().trim_start_matches('#').to_lowercase().replace(' ', "-");
    let mut secret = String::new();
    match form.get("do") {
        "delete" => {
            admin
                .delete_webhook(pb::DeleteWebhookRequest { tenant, name, ..Default::default() })
                .await?;
            return Ok(cx.redirect(PATH, "Deleted the destination."));
        }
        "create" => {
            let chosen = TOPICS.iter().filter(|(topic, _)| form.all("topic").contains(topic));
            let kinds: Vec<String> =
                chosen.flat_map(|(_, kinds)| kinds.split(' ')).map(str::to_owned).collect();
            if kinds.is_empty() {
                return Err(Error::invalid("select at least one kind of alert"));
            }
            let format = match form.get("format") {
                "teams" => pb::WebhookFormat::Teams,
                "alerts" => pb::WebhookFormat::Alerts,
                _ => pb::WebhookFormat::Slack,
            };
            let request = pb::CreateWebhookRequest {
                tenant: tenant.clone(),
                name: name.clone(),
                url: form.get("url").trim().to_owned(),
                kinds,
                format: format.into(),
                ..Default::default()
            };
            secret = admin.create_webhook(request).await?.into_inner().secret;
        }
        _ => {}
    }
    let request = pb::TestWebhookRequest { tenant, name: name.clone(), ..Default::default() };
    admin.test_webhook(request).await?;
    if secret.is_empty() {
        return Ok(cx.redirect(PATH, &format!("A test message is queued for {name}.")));
    }
    let page = Page::new("", "Signing secret").parent("Destinations", PATH);
    cx.render(page, &SigningSecret { name, secret })
}
