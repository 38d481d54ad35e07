//! `lakewright mail`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use super::sink::secret_in;
use crate::Context;
use crate::client::explain;
use crate::output::derived;

const POLL_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Set the tenant's SMTP server, replacing its earlier settings.
    Set(Box<SetArgs>),
    /// Show the server's settings, without the password.
    Show,
    /// Send a test message.
    Test {
        /// The recipient. Defaults to your own address.
        #[arg(long, value_name = "ADDRESS")]
        to: Option<String>,
    },
    /// Remove the server. Schedules are kept, and fail until there is another.
    Delete,
    /// Send a report with its workbook every week or month, replacing its earlier schedule.
    Schedule(ScheduleArgs),
    /// List your scheduled reports and their last results.
    List {
        /// List those of all users, as an administrator.
        #[arg(long)]
        all: bool,
    },
    /// Send a scheduled report now, and wait for the first attempt of each message.
    Send {
        /// The report's ID or title.
        report: String,
    },
    /// Stop sending a report.
    Stop {
        /// The report's ID or title, or the ID that `mail list` shows.
        report: String,
        /// Stop another user's, as an administrator.
        #[arg(long)]
        any_owner: bool,
    },
}

#[derive(Debug, Args)]
pub(crate) struct SetArgs {
    /// The server's name.
    #[arg(long)]
    host: String,
    /// Defaults to 587 for starttls, 465 for tls and 25 for none.
    #[arg(long)]
    port: Option<u16>,
    /// The encryption. Only a server on localhost may have none.
    #[arg(long, default_value = "starttls", value_parser = ["starttls", "tls", "none"])]
    security: String,
    /// The user name, if the server requires one.
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// File with the password. If omitted, the password is kept unless the server or user changes.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// The sender, such as "Reports <reports@example.com>".
    #[arg(long, value_name = "ADDRESS")]
    sender: String,
    /// Link each message to its report in the console at this URL.
    #[arg(long, value_name = "URL")]
    console_url: Option<String>,
    /// Addresses or domains that may receive reports without being users. Any user can send them
    /// what that user may read.
    #[arg(long, value_name = "RECIPIENTS", value_delimiter = ',')]
    allow_outside: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ScheduleArgs {
    /// The report's ID or title.
    report: String,
    /// The recipients. Each user gets only what they may read.
    #[arg(long, value_name = "ADDRESSES", value_delimiter = ',', required = true)]
    to: Vec<String>,
    /// How often to send it.
    #[arg(long, value_parser = ["week", "month"])]
    every: String,
    /// A day of the week, or of the month: 1 to 28, or last. Defaults to Monday, or to 1.
    #[arg(long)]
    day: Option<String>,
    /// The time of day, in the time zone of the tenant's calendar.
    #[arg(long, value_name = "HH:MM", default_value = "08:00")]
    time: String,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request_id = uuid::Uuid::now_v7().to_string();
    match cmd {
        Cmd::Set(args) => {
            let request = pb::SetMailServerRequest { tenant, request_id, ..args.request()? };
            let saved = admin.set_mail_server(request).await.map_err(|s| explain(&s))?.into_inner();
            ctx.out.summary(
                &format!("reports are sent through {}", saved.host),
                &derived::json(&saved),
            )
        }
        Cmd::Show => {
            let request = pb::GetMailServerRequest { tenant };
            let stored = admin.get_mail_server(request).await.map_err(|s| explain(&s))?;
            if stored.get_ref().host.is_empty() {
                return Err(Error::new(ErrorCode::NotFound, "no mail server is set up"));
            }
            ctx.out.one(&derived::json(stored.get_ref()))
        }
        Cmd::Test { to } => {
            let recipient = to.unwrap_or_default();
            let request = pb::TestMailServerRequest { tenant, recipient, request_id };
            let sent = admin.test_mail_server(request).await.map_err(|s| explain(&s))?.into_inner();
            let sentence = format!("the server has accepted a test message for {}", sent.recipient);
            ctx.out.summary(&sentence, &json!({ "recipient": sent.recipient }))
        }
        Cmd::Delete => {
            let request = pb::DeleteMailServerRequest { tenant, request_id };
            let deleted = admin.delete_mail_server(request).await.map_err(|s| explain(&s))?;
            let host = deleted.into_inner().host;
            ctx.out.summary(&format!("removed the mail server {host}"), &json!({ "deleted": host }))
        }
        Cmd::Schedule(ScheduleArgs { report, to, every, day, time }) => {
            let request = pb::SetMailingRequest {
                tenant,
                report,
                schedule: Some(pb::MailSchedule { every, day: day.unwrap_or_default(), time }),
                recipients: to,
                request_id,
                ..Default::default()
            };
            let saved = admin.set_mailing(request).await.map_err(|s| explain(&s))?.into_inner();
            let sentence = format!("{} is sent {}", saved.title, saved.schedule_text);
            ctx.out.summary(&sentence, &mailing(&saved))
        }
        Cmd::List { all } => {
            let rows = Vec::from_iter(mailings(ctx, all).await?.iter().map(mailing));
            let columns = [
                ("TITLE", "title"),
                ("OWNER", "owner"),
                ("SCHEDULE", "schedule"),
                ("RECIPIENTS", "recipients"),
                ("NEXT", "next_at"),
                ("STATUS", "status"),
                ("ID", "id"),
            ];
            ctx.out.list(&rows, &columns, "no report is sent by e-mail")
        }
        Cmd::Send { report } => {
            let request = pb::MailingRequest { tenant, id: report, any_owner: false, request_id };
            let queued = admin.send_mailing(request).await.map_err(|s| explain(&s))?;
            await_results(ctx, queued.into_inner()).await
        }
        Cmd::Stop { report, any_owner } => {
            let request = pb::MailingRequest { tenant, id: report, any_owner, request_id };
            let stopped =
                admin.delete_mailing(request).await.map_err(|s| explain(&s))?.into_inner();
            let sentence = format!("{} is no longer sent by e-mail", stopped.title);
            ctx.out.summary(&sentence, &json!({ "deleted": stopped.id }))
        }
    }
}

impl SetArgs {
    fn request(self) -> Result<pb::SetMailServerRequest, Error> {
        let password = self.password_file.as_deref().map(secret_in).transpose()?;
        let server = pb::MailServer {
            host: self.host,
            port: self.port.unwrap_or_default().into(),
            security: self.security,
            username: self.username.unwrap_or_default(),
            sender: self.sender,
            console_url: self.console_url.unwrap_or_default(),
            outside_recipients: self.allow_outside,
            ..Default::default()
        };
        Ok(pb::SetMailServerRequest { server: Some(server), password, ..Default::default() })
    }
}

async fn mailings(ctx: &Context, any_owner: bool) -> Result<Vec<pb::Mailing>, Error> {
    let request = pb::ListMailingsRequest { tenant: ctx.tenant(), any_owner, ..Default::default() };
    let listed = lakewright_api::whole_list!(ctx.admin().await?, list_mailings, mailings, request);
    Ok(listed.map_err(|s| explain(&s))?.into_inner().mailings)
}

/// Fails unless the server accepts every message.
async fn await_results(ctx: &Context, mut latest: pb::Mailing) -> Result<(), Error> {
    let is_untried = |result: &pb::MailResult| result.state == "queued" && result.reason.is_empty();
    while latest.results.iter().any(is_untried) {
        tokio::time::sleep(POLL_INTERVAL).await;
        let listed = mailings(ctx, false).await?.into_iter().find(|other| other.id == latest.id);
        latest =
            listed.ok_or_else(|| Error::new(ErrorCode::NotFound, "the schedule was removed"))?;
    }
    match shortfall(&latest) {
        Some(cause) => Err(Error::new(ErrorCode::Unmet, cause)),
        None => {
            let sentence = format!("sent {} to {}", latest.title, latest.recipients.join(", "));
            ctx.out.summary(&sentence, &mailing(&latest))
        }
    }
}

/// Describes the last messages that were not sent, if there are any.
fn shortfall(mailing: &pb::Mailing) -> Option<String> {
    let unsent = mailing.results.iter().filter(|result| !result.reason.is_empty());
    let lines = Vec::from_iter(unsent.map(|result| {
        let state = if result.state == "queued" { "will be retried" } else { "was not sent" };
        format!("the message to {} {state}: {}", result.recipient, result.reason)
    }));
    (!lines.is_empty()).then(|| lines.join("; "))
}

fn mailing(mailing: &pb::Mailing) -> Value {
    let status = match shortfall(mailing) {
        _ if !mailing.problem.is_empty() => mailing.problem.clone(),
        Some(cause) => cause,
        None if mailing.results.is_empty() => "not sent yet".to_owned(),
        None if mailing.results.iter().all(|result| result.state == "sent") => "sent".to_owned(),
        None => "queued".to_owned(),
    };
    derived::json_with(mailing, json!({ "status": status }))
}
