//! Schedules a report by e-mail, and lists the reports that a user has scheduled.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::store;
use crate::analysis::page;
use crate::web::{Context, Form, Response, Result, fmt, icon, mailings};

const WEEKDAYS: [&str; 7] =
    ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
/// The etag of a mailing that does not exist.
const MISSING: &str = "none";

/// An option of the schedule.
struct Day {
    /// The interval and the day, separated by a space.
    value: String,
    label: String,
}

#[derive(Template)]
#[template(path = "analysis/report_editor/mailing.html")]
struct Schedule<'a> {
    cx: &'a Context,
    report: pb::Report,
    path: String,
    mailing: Option<pb::Mailing>,
    has_server: bool,
    zone: String,
    days: [(&'static str, Vec<Day>); 2],
    /// The values of the form.
    day: String,
    time: String,
    recipients: String,
    etag: String,
}

#[derive(Template)]
#[template(path = "analysis/report_editor/mailings.html")]
struct List {
    /// Empty if there are no mailings.
    table: String,
}

fn days() -> [(&'static str, Vec<Day>); 2] {
    let weekly = WEEKDAYS.map(|name| Day {
        value: format!("week {}", name.to_lowercase()),
        label: format!("Every {name}"),
    });
    let monthly = (1..=28).map(|number| Day {
        value: format!("month {number}"),
        label: format!("Day {number} of every month"),
    });
    let last = Day { value: "month last".to_owned(), label: "Last day of every month".to_owned() };
    [("Weekly", weekly.into()), ("Monthly", monthly.chain([last]).collect())]
}

/// Renders the button in the heading of a report.
pub(super) async fn button(cx: &Context, report: &pb::Report) -> Result<String> {
    let all = mailings::list(cx, false).await?.mailings;
    let label = match all.iter().find(|mailing| mailing.report == report.id) {
        None => "E-mail".to_owned(),
        Some(mailing) if mailings::trouble(mailing).is_some() => {
            format!("{}E-mail failing", icon("alert"))
        }
        Some(_) => format!("{}E-mail", icon("check")),
    };
    Ok(format!(r#"<a class="button" href="{}/mail">{label}</a>"#, store::address(&report.id)))
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let report = store::get(&cx, cx.path("id")).await?;
    let listed = mailings::list(&cx, false).await?;
    let mailing = listed.mailings.into_iter().find(|mailing| mailing.report == report.id);
    let path = store::address(&report.id);
    let frame =
        page("reports", "E-mail").parent("Reports", "/reports").parent(&report.title, &path);
    let mut body = Schedule {
        cx: &cx,
        report,
        path,
        mailing: None,
        has_server: listed.has_server,
        zone: listed.zone,
        days: days(),
        day: String::new(),
        time: "08:00".to_owned(),
        recipients: cx.email().to_owned(),
        etag: MISSING.to_owned(),
    };
    if let Some(mailing) = &mailing {
        let schedule = mailing.schedule.clone().unwrap_or_default();
        body.day = format!("{} {}", schedule.every, schedule.day);
        body.time = schedule.time;
        body.recipients = mailing.recipients.join("\n");
        body.etag.clone_from(&mailing.etag);
    }
    cx.render(frame, &Schedule { mailing, ..body })
}

pub(super) async fn submit(cx: Context, form: Form) -> Result<Response> {
    let id = cx.path("id");
    let report = store::address(id);
    let notice = match form.get("do") {
        "stop" => return stop(&cx, id, &report).await,
        "send" => {
            cx.admin().send_mailing(named(&cx, id)).await?;
            "The messages are queued.".to_owned()
        }
        _ => {
            let (every, day) = form.get("day").split_once(' ').unwrap_or_default();
            let time = form.get("time").to_owned();
            let schedule = pb::MailSchedule { every: every.to_owned(), day: day.to_owned(), time };
            let request = pb::SetMailingRequest {
                tenant: cx.tenant(),
                report: id.to_owned(),
                schedule: Some(schedule),
                recipients: mailings::addresses(form.get("recipients")),
                etag: form.get("etag").to_owned(),
                ..Default::default()
            };
            let saved = cx.admin().set_mailing(request).await?.into_inner();
            format!("The report is sent {}.", saved.schedule_text)
        }
    };
    Ok(cx.redirect(&format!("{report}/mail"), &notice))
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let all = mailings::list(&cx, false).await?.mailings;
    let table = if all.is_empty() { String::new() } else { mailings::table(&all, false)? };
    cx.render(page("reports", "Sent by e-mail").parent("Reports", "/reports"), &List { table })
}

pub(super) async fn stop_listed(cx: Context, form: Form) -> Result<Response> {
    stop(&cx, form.get("id"), "/mailings").await
}

async fn stop(cx: &Context, id: &str, next_page: &str) -> Result<Response> {
    let stopped = cx.admin().delete_mailing(named(cx, id)).await?.into_inner();
    Ok(cx.redirect(next_page, &format!("{} is no longer sent by e-mail.", stopped.title)))
}

fn named(cx: &Context, id: &str) -> pb::MailingRequest {
    pb::MailingRequest { tenant: cx.tenant(), id: id.to_owned(), ..Default::default() }
}
