//! Lists the reports that are sent by e-mail, and shows their state.

use askama::Template;
use lakewright_api::admin as pb;

use super::context::Context;
use super::error::Result;
use super::fmt;
use super::markup::Markup;

#[derive(Template)]
#[template(path = "management/mailings.html")]
struct Table<'a> {
    mailings: &'a [pb::Mailing],
    /// Whether an administrator sees those of all users.
    any_owner: bool,
}

pub(crate) async fn list(cx: &Context, any_owner: bool) -> Result<pb::ListMailingsResponse> {
    let request = pb::ListMailingsRequest { tenant: cx.tenant(), any_owner, ..Default::default() };
    Ok(lakewright_api::whole_list!(cx.admin(), list_mailings, mailings, request)?.into_inner())
}

pub(crate) fn table(mailings: &[pb::Mailing], any_owner: bool) -> Result<String> {
    Ok(Table { mailings, any_owner }.render()?)
}

/// Returns why a mailing does not reach everyone, if so.
pub(crate) fn trouble(mailing: &pb::Mailing) -> Option<String> {
    if !mailing.problem.is_empty() {
        return Some(mailing.problem.clone());
    }
    let result = mailing.results.iter().find(|result| !result.reason.is_empty())?;
    Some(format!("{}: {}", result.recipient, result.reason))
}

pub(crate) fn badge(result: &pb::MailResult) -> Markup {
    match result.state.as_str() {
        "sent" => fmt::badge("ok", "Sent"),
        "failed" => fmt::badge("bad", "Not sent"),
        _ if result.reason.is_empty() => fmt::badge("info", "Queued"),
        _ => fmt::badge("warn", "Will be retried"),
    }
}

/// Splits what was typed into a field for several addresses.
pub(crate) fn addresses(typed: &str) -> Vec<String> {
    let parts = typed.split(|c: char| c.is_whitespace() || c == ',' || c == ';');
    parts.filter(|part| !part.is_empty()).map(str::to_owned).collect()
}

impl Table<'_> {
    fn is_queued(&self, mailing: &pb::Mailing) -> bool {
        mailing.results.iter().any(|result| result.state == "queued")
    }
}
