//! The caller's saved questions and reports, with their watches and mailings. Only its owner may
//! list a question; others open it by its link.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, MailCommand};
use lakewright_catalog::keyspace::{Bookmarks, Mailings, Watches};
use lakewright_catalog::records::{Bookmark, BookmarkKey, MailSchedule, Recipient, Watch};
use lakewright_metrics::report::{Report, Saved, Show};
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use super::is_default;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::definitions;
use crate::configuration::files::{Files, within};
use crate::saved_names;
use crate::tenancy::bookmarks::{check_bookmark, id_of, new_key};
use crate::tenancy::reports;
use crate::tenancy::watches::mail::{Directory, is_report, schedule};
use crate::tenancy::watches::{self, MAX_WATCHES};

const FILE: &str = "questions.yaml";
const KIND: &str = "question";
/// The parameter with the ID of a watched figure's report.
const REPORT_ID: &str = "of";
/// Replaces it in a file if the report is the user's, because its ID differs between tenants.
const REPORT_TITLE: &str = "saved";

/// The user's reports, by their IDs.
type OwnReports = BTreeMap<String, Report>;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Alert {
    webhook: String,
    #[serde(skip_serializing_if = "is_default")]
    above: String,
    #[serde(skip_serializing_if = "is_default")]
    below: String,
    #[serde(skip_serializing_if = "is_default")]
    weekly: bool,
    #[serde(skip_serializing_if = "is_default")]
    current_period: bool,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Mail {
    every: String,
    day: Day,
    time: String,
    to: Vec<String>,
}

/// YAML distinguishes a day of the month from a name.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Day {
    Number(u8),
    Name(String),
}

impl Default for Day {
    fn default() -> Self {
        Self::Name(String::new())
    }
}

impl Mail {
    fn describe(stored: MailSchedule, recipients: &[Recipient], directory: &Directory) -> Self {
        let pb::MailSchedule { every, day, time } = schedule::message(stored);
        let day = day.parse::<u8>().map_or(Day::Name(day), Day::Number);
        let to = recipients.iter().filter_map(|recipient| directory.address(recipient)).collect();
        Self { every, day, time, to }
    }

    fn parse(&self, directory: &Directory) -> Result<(MailSchedule, Vec<Recipient>), Error> {
        let day = match &self.day {
            Day::Number(number) => number.to_string(),
            Day::Name(name) => name.clone(),
        };
        let timing = pb::MailSchedule { every: self.every.clone(), day, time: self.time.clone() };
        Ok((schedule::parse(&timing)?, directory.recipients(&self.to)?))
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Question {
    /// `sql`, `metrics`, `compare`, or `report` to watch a pack's report.
    #[serde(default, skip_serializing_if = "is_default")]
    page: String,
    /// Those of the page's address, decoded. A name can repeat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    parameters: Option<Vec<BTreeMap<String, String>>>,
    /// The user's own report, in place of a page.
    #[serde(default, skip_serializing_if = "is_default")]
    report: Option<Report>,
    #[serde(default, skip_serializing_if = "is_default")]
    pinned: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    watch: Option<Alert>,
    #[serde(default, skip_serializing_if = "is_default")]
    mail: Option<Mail>,
}

struct Stored {
    key: BookmarkKey,
    address: String,
    shown: Question,
}

/// Returns the user's report and the title of the figure that an address names.
fn own_figure<'a>(address: &str, reports: &'a OwnReports) -> Option<(&'a Report, String)> {
    let Ok(Some(Saved::Figure { report, title })) = Saved::parse(address) else { return None };
    Some((reports.get(&report)?, title))
}

fn describe(
    bookmark: &Bookmark,
    watch: Option<&Watch>,
    mail: Option<Mail>,
    reports: &OwnReports,
) -> Question {
    let (page, query) = bookmark.address.split_once('?').unwrap_or_default();
    let mut pairs: Vec<(String, String)> = serde_urlencoded::from_str(query).unwrap_or_default();
    if let Some((report, _)) = own_figure(&bookmark.address, reports) {
        pairs.retain(|(name, _)| name != REPORT_ID);
        pairs.push((REPORT_TITLE.to_owned(), report.title.clone()));
    }
    // A watch whose webhook was deleted sends nothing.
    let watch = watch.and_then(|watch| {
        Some(Alert {
            webhook: watch.webhook.clone()?,
            above: watch.above.clone().unwrap_or_default(),
            below: watch.below.clone().unwrap_or_default(),
            weekly: watch.is_weekly,
            current_period: watch.is_current,
        })
    });
    if let Ok(Some(Saved::Own(report))) = Saved::parse(&bookmark.address) {
        let report = Some(Report::clone(&report));
        let page = String::new();
        return Question { page, parameters: None, report, pinned: false, watch, mail };
    }
    Question {
        report: None,
        page: page.trim_start_matches('/').to_owned(),
        parameters: Some(pairs.into_iter().map(|pair| BTreeMap::from([pair])).collect()),
        pinned: bookmark.is_pinned,
        watch,
        mail,
    }
}

fn read(cx: Context<'_>) -> Result<BTreeMap<String, Stored>, Error> {
    let directory = Directory::read(&cx.handler.base, cx.id())?;
    let view = cx.handler.base.services().catalog.view();
    let bookmarks = view.scan::<Bookmarks>(&(cx.id(), cx.caller.principal.user_id))?;
    let mut reports = OwnReports::new();
    for (key, bookmark) in &bookmarks {
        if let Ok(Some(Saved::Own(report))) = Saved::parse(&bookmark.address) {
            reports.insert(id_of(key), Report::clone(&report));
        }
    }
    let mut all = BTreeMap::new();
    for (key, bookmark) in bookmarks {
        let mailing = view.get::<Mailings>(&key)?;
        let mail = mailing.map(|old| Mail::describe(old.schedule, &old.recipients, &directory));
        // One whose recipients were all deleted sends nothing.
        let mail = mail.filter(|mail| !mail.to.is_empty());
        let shown = describe(&bookmark, view.get::<Watches>(&key)?.as_ref(), mail, &reports);
        all.insert(bookmark.name, Stored { key, address: bookmark.address, shown });
    }
    Ok(all)
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    let all = read(cx)?.into_iter().map(|(name, stored)| (name, stored.shown));
    files.put_yaml(FILE, &BTreeMap::from_iter(all))
}

/// Checks the one limit that the catalog does not enforce.
fn check_watches(cx: Context<'_>, all: &[&Question]) -> Result<(), Error> {
    let watches = cx.handler.base.services().catalog.view().scan::<Watches>(&cx.id())?;
    let others = watches.iter().filter(|(key, _)| key.1 != cx.caller.principal.user_id).count();
    if others + all.iter().filter(|question| question.watch.is_some()).count() > MAX_WATCHES {
        return Err(invalid(format!("{FILE}: at most {MAX_WATCHES} questions can be watched")));
    }
    Ok(())
}

/// Returns the address and the watch with which to check a watch. A figure of the user's report is
/// checked as a report of its own, because that report may not be stored yet.
fn checkable(address: &str, watch: &Watch, reports: &OwnReports) -> Result<(String, Watch), Error> {
    let Some((report, title)) = own_figure(address, reports) else {
        return Ok((address.to_owned(), watch.clone()));
    };
    let mut report = report.clone();
    report.blocks.retain(|block| block.show == Show::Figure && block.title == title);
    if report.blocks.is_empty() {
        return Err(invalid(format!("the report {:?} has no figure {title:?}", report.title)));
    }
    let digest = Watch { above: None, below: None, ..watch.clone() };
    Ok((Saved::Own(report.into()).address()?, digest))
}

/// `destinations` are the webhooks that will accept watches.
pub(crate) async fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    definitions: &definitions::Planned,
    destinations: &BTreeSet<String>,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let Some(declared) = cx.declared::<Question>(files, FILE)? else { return Ok(()) };
    let (mut stored, omitted): (BTreeMap<_, _>, BTreeMap<_, _>) =
        read(cx)?.into_iter().partition(|(name, _)| declared.contains_key(name));
    let kind = format!("{KIND} of {}", cx.caller.principal.user_id);
    cx.declare(&kind, Action::RunQueries, declared.keys());
    let kept = omitted.iter().filter(|(name, _)| !cx.is_pruned(&kind, name));
    let mut reports = OwnReports::new();
    for (_, old) in kept.clone() {
        reports.extend(old.shown.report.clone().map(|report| (id_of(&old.key), report)));
    }
    let kept = kept.map(|(_, question)| &question.shown);
    check_watches(cx, &Vec::from_iter(declared.values().chain(kept)))?;
    // Deleting and unpinning come first, so that the limits hold throughout.
    for (name, old) in cx.pruned(&kind, omitted) {
        cx.permit(Action::RunQueries)?;
        let change = Change::of(KIND, &name, [Some(&old.shown), None], Vec::new())?;
        let delete = Command::SetBookmark(old.key, None);
        steps.add(
            Phase::After,
            change,
            cx.handler.base.propose(&cx.caller.principal, "", delete.clone()),
        );
        steps.rehearse(delete);
    }
    let mut declared = Vec::from_iter(declared);
    // A report precedes the watches of its figures.
    declared.sort_by_key(|(_, question)| (question.pinned, question.report.is_none()));
    let directory = Directory::read(&cx.handler.base, cx.id())?;
    for (name, new) in declared {
        let fault = |e| within(&format!("{KIND} {name}"), e);
        let old = stored.remove(&name);
        let mail = new.mail.as_ref().map(|mail| mail.parse(&directory));
        let mail = mail.transpose().map_err(fault)?;
        let mail = mail.map(|(times, recipients)| Mail::describe(times, &recipients, &directory));
        let (bookmark, watch) = records(&name, new, old.as_ref(), &reports).map_err(fault)?;
        let key = old.as_ref().map_or_else(|| new_key(cx.caller), |old| old.key.clone());
        if mail.is_some() && !is_report(&bookmark.address) {
            return Err(fault(invalid("only a report can have `mail`")));
        }
        let before = old.as_ref().map(|old| &old.shown);
        let after = describe(&bookmark, watch.as_ref(), mail, &reports);
        reports.extend(after.report.clone().map(|report| (id_of(&key), report)));
        let sets_mail = before.and_then(|before| before.mail.as_ref()) != after.mail.as_ref();
        let Some(change) = Change::of(KIND, &name, [before, Some(&after)], Vec::new())? else {
            continue;
        };
        cx.permit(Action::RunQueries)?;
        // A new address ends the stored watch.
        let keeps_watch = old
            .as_ref()
            .is_some_and(|old| old.address == bookmark.address && old.shown.watch == after.watch);
        if let Some(watch) = watch.as_ref().filter(|_| !keeps_watch) {
            let webhook = watch.webhook.clone().unwrap_or_default();
            if !destinations.contains(&webhook) {
                return Err(fault(invalid(format!("no webhook {webhook:?} has the kind watch"))));
            }
            let session =
                match cx.caller.can(Action::QueryData) && !definitions.changes().is_empty() {
                    true => definitions.session(cx)?,
                    false => cx.handler.base.session_of(cx.caller, None)?,
                };
            let (address, watch) = checkable(&bookmark.address, watch, &reports).map_err(fault)?;
            let item = Bookmark { address, ..Bookmark::default() };
            let checked =
                watches::check_question(&cx.handler.watches, cx.caller, session, &item, &watch);
            checked.await.map_err(fault)?;
        }
        let sets_watch = !keeps_watch && (watch.is_some() || old.is_some());
        let rehearsed = Command::SetBookmark(key.clone(), Some(bookmark.clone()));
        steps.add(Phase::After, change, async move {
            let by = &cx.caller.principal;
            // An earlier step may have renamed what the item reads.
            let replaced = cx.handler.base.services().catalog.view().get::<Bookmarks>(&key)?;
            let bookmark = saved_names::replacing(replaced.as_ref(), bookmark);
            let save = Command::SetBookmark(key.clone(), Some(bookmark));
            cx.handler.base.propose(by, "", save).await?;
            if sets_watch {
                cx.handler.base.propose(by, "", Command::SetWatch(key.clone(), watch)).await?;
            }
            if sets_mail {
                let command = mail_command(cx, key, after.mail.as_ref())?;
                cx.handler.base.propose(by, "", command).await?;
            }
            Ok(())
        });
        steps.rehearse(rehearsed);
    }
    Ok(())
}

/// Resolves the recipients again, because earlier steps may have created their users.
fn mail_command(cx: Context<'_>, key: BookmarkKey, mail: Option<&Mail>) -> Result<Command, Error> {
    let Some(mail) = mail else { return Ok(Command::Mail(cx.id(), MailCommand::Delete(key))) };
    let (times, recipients) = mail.parse(&Directory::read(&cx.handler.base, cx.id())?)?;
    Ok(Command::Mail(cx.id(), MailCommand::Set(key, times, recipients)))
}

fn records(
    name: &str,
    new: Question,
    old: Option<&Stored>,
    reports: &OwnReports,
) -> Result<(Bookmark, Option<Watch>), Error> {
    let bookmark = match (&new.report, &new.parameters) {
        (None, Some(parameters)) => of_page(name, &new, parameters, old, reports)?,
        (Some(report), None) if new.page.is_empty() && !new.pinned => {
            if !report.title.is_empty() && report.title != name {
                return Err(invalid("the `title` of the report must equal the name of its entry"));
            }
            reports::bookmark_of(Report { title: name.to_owned(), ..report.clone() })?
        }
        _ => return Err(invalid("it must have either `page` and `parameters`, or only `report`")),
    };
    let watch = new.watch.map(|Alert { webhook, above, below, weekly, current_period }| {
        watches::record(pb::Watch { webhook, above, below, weekly, current_period })
    });
    Ok((bookmark, watch.transpose()?))
}

fn of_page(
    name: &str,
    new: &Question,
    parameters: &[BTreeMap<String, String>],
    old: Option<&Stored>,
    reports: &OwnReports,
) -> Result<Bookmark, Error> {
    let mut pairs = Vec::new();
    for (parameter, value) in parameters.iter().flatten() {
        if new.page == "report" && parameter == REPORT_TITLE {
            let titled = reports.iter().find(|(_, report)| report.title == *value);
            let (id, _) = titled.ok_or_else(|| invalid(format!("you have no report {value:?}")))?;
            pairs.push((REPORT_ID, id));
        } else {
            pairs.push((parameter.as_str(), value));
        }
    }
    let query = serde_urlencoded::to_string(pairs).map_err(|e| invalid(e.to_string()))?;
    let address = format!("/{}?{query}", new.page);
    let mut bookmark =
        Bookmark { name: name.to_owned(), address, is_pinned: new.pinned, ..Bookmark::default() };
    let asked = describe(&bookmark, None, None, reports);
    // Another encoding of the same address is no change.
    if let Some(old) =
        old.filter(|old| old.shown.page == asked.page && old.shown.parameters == asked.parameters)
    {
        bookmark.address.clone_from(&old.address);
    }
    let saved = Saved::parse(&bookmark.address);
    if !matches!(saved, Ok(Some(Saved::OfPack(_) | Saved::Figure { .. }))) || new.pinned {
        check_bookmark(&bookmark)?;
    }
    Ok(bookmark)
}
