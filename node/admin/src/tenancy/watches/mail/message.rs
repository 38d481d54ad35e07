//! Writes the e-mail of a report, as plain text and as HTML.

use lakewright_metrics::report::Show;
use lakewright_proto::{Error, ErrorCode};
use lakewright_reports::workbook::Export;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, MessageBuilder, MultiPart, SinglePart};
use lettre::{Address, Message};
use quick_xml::escape::escape;

const WORKBOOK: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

/// What a message says besides the report's answers.
pub(super) struct Letter {
    pub sender: Mailbox,
    pub recipient: Address,
    /// The owner's address.
    pub owner: String,
    /// Whether it was computed with the rights of a user other than the owner.
    pub is_personal: bool,
    /// The same for each attempt of a delivery.
    pub id: String,
    pub title: String,
    /// The schedule in words.
    pub schedule: String,
    /// The report's page, if the recipient can open it.
    pub link: Option<String>,
}

/// The text of a message.
struct Content {
    heading: String,
    figures: Vec<(String, String)>,
    paragraphs: Vec<String>,
    link: Option<String>,
}

fn unwritable(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot write the e-mail: {e}"))
}

fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

fn headers(sender: &Mailbox, recipient: &Address, id: &str, subject: &str) -> MessageBuilder {
    // RFC 3834: it must not be answered automatically.
    let name = HeaderName::new_from_ascii_str("Auto-Submitted");
    Message::builder()
        .from(sender.clone())
        .to(Mailbox::new(None, recipient.clone()))
        .subject(one_line(subject))
        .message_id(Some(format!("<{id}@{}>", sender.email.domain())))
        .raw_header(HeaderValue::new(name, "auto-generated".to_owned()))
}

pub(super) fn test(sender: &Mailbox, recipient: &Address) -> Result<Message, Error> {
    let id = uuid::Uuid::now_v7().simple().to_string();
    let text = "The mail server is set up, so reports can now be sent by e-mail.".to_owned();
    let builder = headers(sender, recipient, &id, "Test message from Lakewright");
    builder.singlepart(SinglePart::plain(text)).map_err(unwritable)
}

impl Letter {
    /// Without an export, the message says that the report could not be computed.
    pub fn write(self, export: Option<Export>) -> Result<Message, Error> {
        let content = self.content(export.as_ref());
        let mut builder = headers(&self.sender, &self.recipient, &self.id, &content.heading);
        // A reply quotes the figures, which the owner may not be allowed to read.
        if let Some(owner) = self.owner.parse().ok().filter(|_| !self.is_personal) {
            builder = builder.reply_to(Mailbox::new(None, owner));
        }
        let text = MultiPart::alternative_plain_html(content.plain(), content.html());
        let Some(export) = export else { return builder.multipart(text).map_err(unwritable) };
        let kind = ContentType::parse(WORKBOOK).map_err(unwritable)?;
        let workbook = Attachment::new(one_line(&export.file_name)).body(export.bytes, kind);
        let whole = MultiPart::mixed().multipart(text).singlepart(workbook);
        builder.multipart(whole).map_err(unwritable)
    }

    fn content(&self, export: Option<&Export>) -> Content {
        let mut content = Content {
            heading: self.title.clone(),
            figures: Vec::new(),
            paragraphs: Vec::new(),
            link: self.link.clone(),
        };
        match export {
            Some(export) => content.add(export),
            None => content.paragraphs.push(
                "This report could not be computed for you. Its page in the console shows why."
                    .to_owned(),
            ),
        }
        let recourse = match self.is_personal {
            true => {
                "Ask them to change or stop that. Your copy can show data that theirs does not."
            }
            false => "Reply to change or stop that.",
        };
        content.paragraphs.push(format!(
            "{} has this report sent to you {}. {recourse}",
            self.owner, self.schedule
        ));
        content
    }
}

impl Content {
    fn add(&mut self, export: &Export) {
        if !export.period.is_empty() {
            self.heading = format!("{}: {}", self.heading, export.period);
        }
        for done in export.done.iter().filter(|done| done.task.block.show == Show::Figure) {
            let value = done.figure().unwrap_or_else(|| "not available".to_owned());
            self.figures.push((done.task.block.title.clone(), value));
        }
        self.paragraphs.extend(export.notes.iter().map(|note| format!("Note: {note}")));
        self.paragraphs.push("The attached workbook has the whole report.".to_owned());
    }

    fn plain(&self) -> String {
        let figures = self.figures.iter().map(|(title, value)| format!("{title}: {value}"));
        let mut parts = vec![self.heading.clone(), Vec::from_iter(figures).join("\n")];
        parts.extend(self.paragraphs.iter().chain(&self.link).cloned());
        parts.retain(|part| !part.is_empty());
        parts.join("\n\n")
    }

    fn html(&self) -> String {
        let mut lines = vec![
            r#"<!DOCTYPE html><html lang="en"><body style="font-family:sans-serif">"#.to_owned(),
            format!("<h2>{}</h2>", escape(self.heading.as_str())),
            r#"<table cellpadding="6">"#.to_owned(),
        ];
        lines.extend(self.figures.iter().map(|(title, value)| {
            let title = escape(title.as_str());
            let value = escape(value.as_str());
            format!(r#"<tr><td>{title}</td><td align="right"><b>{value}</b></td></tr>"#)
        }));
        lines.push("</table>".to_owned());
        lines
            .extend(self.paragraphs.iter().map(|text| format!("<p>{}</p>", escape(text.as_str()))));
        if let Some(link) = &self.link {
            lines
                .push(format!(r#"<p><a href="{}">Open the report</a></p>"#, escape(link.as_str())));
        }
        lines.push("</body></html>".to_owned());
        lines.join("\n")
    }
}
