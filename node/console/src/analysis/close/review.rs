//! Shows what a closing would store, and stores exactly that.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use tonic::Code;

use super::figures::{Line, closings, describe, metrics, name_of, shown};
use crate::analysis::{Link, static_page};
use crate::web::{Context, Error, Form, Response, Result, fmt, url};

#[derive(Template)]
#[template(path = "analysis/close/review.html")]
struct Review {
    month: String,
    title: String,
    is_running: bool,
    /// Why the month cannot be closed.
    refusal: String,
    can_change_rates: bool,
    draft: Option<pb::Closing>,
    /// The figures that differ from the last revision.
    lines: Vec<Line>,
    figures: Vec<Line>,
}

fn request(cx: &Context, month: &str, again: bool) -> pb::CloseMonthRequest {
    let month = month.to_owned();
    pb::CloseMonthRequest {
        tenant: cx.tenant(),
        month,
        again,
        same_metrics: again,
        ..Default::default()
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let cx = &cx;
    let month = cx.param("month");
    let title = name_of(month)?;
    let again = closings(cx, "").await?.iter().any(|closing| closing.month == month);
    let dry_run = pb::CloseMonthRequest { dry_run: true, ..request(cx, month, again) };
    let (draft, refusal) = match cx.admin().close_month(dry_run).await {
        Ok(draft) => (Some(draft.into_inner()), String::new()),
        Err(e) if e.code() == Code::InvalidArgument => (None, e.message().to_owned()),
        Err(e) => return Err(e.into()),
    };
    let metrics = metrics(cx).await?;
    let mut figures = Vec::new();
    let mut lines = Vec::new();
    for figure in draft.iter().flat_map(|draft| &draft.figures) {
        figures.push(describe(&metrics, figure).0);
        if let Some(previous) = &figure.previous {
            let (line, look) = describe(&metrics, figure);
            let href =
                url("/close/restated", &[("month", month), ("metric", figure.metric.as_str())]);
            let links = vec![Link { text: "Changed rows".to_owned(), href }];
            lines.push(Line { closed: shown(&look, previous), links, ..line });
        }
    }
    let frame =
        static_page("close", &title).parent("Month end", url("/close", &[("month", month)]));
    let body = Review {
        month: month.to_owned(),
        title,
        is_running: month >= super::months_ago(0).as_str(),
        refusal,
        can_change_rates: cx.can(Action::ChangeRates),
        draft,
        lines,
        figures,
    };
    cx.render(frame, &body)
}

/// Closes the month, unless it differs from what the form showed.
pub(super) async fn close(cx: &Context, form: &Form) -> Result<Response> {
    let month = form.get("month");
    let title = name_of(month)?;
    let digest = form.get("digest").to_owned();
    if digest.is_empty() {
        return Ok(cx.redirect(&url("/close/review", &[("month", month)]), ""));
    }
    let request = pb::CloseMonthRequest { digest, ..request(cx, month, form.get("do") == "again") };
    let mut admin = cx.admin();
    // The closing continues if the user leaves the page.
    let closing = tokio::spawn(async move { admin.close_month(request).await });
    closing.await.map_err(|e| Error::internal(e.to_string()))??;
    Ok(cx.redirect(&url("/close", &[("month", month)]), &format!("Closed {title}.")))
}
