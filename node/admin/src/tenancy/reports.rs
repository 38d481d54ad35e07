//! The reports of packs and of users. A user's report is one of their saved items.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::{Bookmarks, Watches};
use lakewright_catalog::records::{Bookmark, BookmarkKey, NameMove};
use lakewright_metrics::report::{self, Block, Headline, PackReport, Report, Saved};
use lakewright_metrics::{Definitions, SCHEMA, TableModelName};
use lakewright_proto::{Error, ErrorCode, Layer, invalid, pages};
use lakewright_query::{LoadedPack, QuerySession};
use lakewright_server::auth::Action;
use lakewright_server::packs::BUILTIN;
use tonic::Request;

use super::bookmarks::{MAX_ADDRESS_BYTES, id_of, new_key};
use crate::access::{Caller, not_found};
use crate::answers::{Answers, ReportHandler, Subject, off_thread};
use crate::follow::Responses;
use crate::pages::page;
use crate::saved_names;

/// Where a report is defined.
pub(crate) enum Source {
    Pack(PackReport),
    User(BookmarkKey, Bookmark),
}

/// A report and its source.
pub(crate) struct Found {
    pub report: Arc<Report>,
    pub source: Source,
}

impl Found {
    fn of_pack(pack_report: PackReport) -> Self {
        Self { report: Arc::clone(&pack_report.report), source: Source::Pack(pack_report) }
    }

    fn of_user((key, bookmark): (BookmarkKey, Bookmark)) -> Option<Self> {
        let Ok(Some(Saved::Own(report))) = Saved::parse(&bookmark.address) else { return None };
        Some(Self { report, source: Source::User(key, bookmark) })
    }

    pub(crate) fn id(&self) -> String {
        match &self.source {
            Source::Pack(pack_report) => pack_report.name.clone(),
            Source::User(key, _) => id_of(key),
        }
    }

    /// Returns the renames that may have made blocks outdated.
    pub(super) fn renames(&self) -> &[NameMove] {
        match &self.source {
            Source::Pack(_) => &[],
            Source::User(_, bookmark) => &bookmark.renames,
        }
    }

    fn is_owned_by(&self, caller: &Caller) -> bool {
        matches!(&self.source, Source::User(key, _) if key.1 == caller.principal.user_id)
    }

    fn sort_key(&self) -> String {
        let position = format!("{:010}", self.report.position.unwrap_or(u32::MAX));
        pages::key(&[&position, &self.report.title.to_lowercase(), &self.id()])
    }

    /// Returns the key of a report that the caller may change.
    fn owned(&self, caller: &Caller) -> Result<BookmarkKey, Error> {
        let message = match &self.source {
            Source::User(key, _) if self.is_owned_by(caller) => return Ok(key.clone()),
            Source::User(..) => "only its owner can change a report; save a copy".to_owned(),
            Source::Pack(pack_report) => {
                format!("the pack {} defines this report; save a copy", pack_report.pack)
            }
        };
        Err(Error::new(ErrorCode::PermissionDenied, message))
    }
}

/// A tenant's definitions, as one user may read them.
struct Reader {
    session: QuerySession,
    packs: Arc<[Arc<LoadedPack>]>,
    definitions: Arc<Definitions>,
}

impl Reader {
    fn new(session: QuerySession) -> Result<Self, Error> {
        Ok(Self { packs: session.packs()?, definitions: session.definitions()?, session })
    }

    /// Returns `false` if the grants certainly refuse a block. Its query is checked again.
    fn may_read(&self, block: &Block) -> bool {
        if self.session.rights().is_none() {
            return true;
        }
        let may_read = |schema: &str, name: &str| match schema {
            SCHEMA => self.session.require_model(name).is_ok(),
            "silver" => self.session.is_granted(Layer::Silver, name),
            "gold" => self.session.is_granted(Layer::Gold, name),
            _ => true,
        };
        let Some(first) = block.metrics.first() else {
            return block.qualified_names().iter().all(|(schema, name)| may_read(schema, name));
        };
        match first.rsplit_once('.') {
            Some((model, _)) => match TableModelName::parse(model) {
                Some(of) => may_read(of.schema, of.table),
                None => may_read(SCHEMA, model),
            },
            None => self.definitions.metric(first).is_ok_and(|(of, _)| may_read(SCHEMA, &of.name)),
        }
    }

    fn gap(&self, stored: &Found, at: usize, block: &Block) -> Option<pb::ReportGap> {
        let gap = pb::ReportGap { block: at as u32, ..Default::default() };
        if !self.may_read(block) {
            let message = "you do not have access to its data; ask an administrator".to_owned();
            return Some(pb::ReportGap { message, denied: true, ..gap });
        }
        if let Some(outdated) = saved_names::gap(at, block, stored.renames()) {
            return Some(outdated);
        }
        let first = block.metrics.first().map_or("", String::as_str);
        let definitions = match self.session.definitions_for(first) {
            Ok(definitions) => definitions,
            Err(e) => return Some(pb::ReportGap { message: e.message, ..gap }),
        };
        let lender = match &stored.source {
            Source::Pack(pack_report) if pack_report.is_lent => Some(pack_report.pack.as_str()),
            _ => None,
        };
        let pinned = Vec::from_iter(self.packs.iter().map(|loaded| loaded.pack.name()));
        let block_gap = block.gap(&definitions, &pinned, lender)?;
        Some(pb::ReportGap { message: block_gap.message, packs: block_gap.packs, ..gap })
    }
}

fn of_packs(packs: &[Arc<LoadedPack>], definitions: &Definitions) -> Vec<PackReport> {
    let pinned =
        Vec::from_iter(packs.iter().map(|loaded| (loaded.pack.name(), loaded.files.as_slice())));
    report::of_packs(&pinned, definitions, BUILTIN)
}

pub(super) fn of_pack(session: &QuerySession, name: &str) -> Result<Option<Arc<Report>>, Error> {
    let all = of_packs(&session.packs()?, &*session.definitions()?);
    Ok(all.into_iter().find(|stored| stored.name == name).map(|stored| stored.report))
}

/// Returns the report with an ID if it is a pack's or the user's own. Another owner could change
/// theirs to send what only the watcher may read.
pub(super) fn watchable(
    answers: &Answers,
    id: &str,
) -> Result<(Arc<Report>, Vec<NameMove>), Error> {
    if let Some(report) = of_pack(answers.session(), id)? {
        return Ok((report, Vec::new()));
    }
    let (handler, caller) = answers.asker();
    let stored = handler.user_reports(caller, false)?.into_iter().find(|stored| stored.id() == id);
    let stored = stored.ok_or_else(|| not_found(format_args!("report {id:?}")))?;
    Ok((Arc::clone(&stored.report), stored.renames().to_vec()))
}

/// Returns the saved item that stores a report.
pub(crate) fn bookmark_of(report: Report) -> Result<Bookmark, Error> {
    report.validate()?;
    let name = report.title.clone();
    let address = Saved::Own(Arc::new(report)).address()?;
    if address.len() > MAX_ADDRESS_BYTES {
        return Err(invalid("the report is too long to save; split it, or move its SQL to views"));
    }
    // What cannot be read again must not be stored.
    Saved::parse(&address)?;
    Ok(Bookmark { name, address, ..Bookmark::default() })
}

/// Fails if a block names what does not exist, or what its author may not read.
async fn check_block(session: &QuerySession, block: &Block) -> Result<(), Error> {
    let packs = session.packs()?;
    if block.packs.iter().any(|name| packs.iter().all(|loaded| loaded.pack.name() != name)) {
        return Ok(());
    }
    let definitions = session.definitions_for(block.metrics.first().map_or("", String::as_str))?;
    let query = block.resolve(&definitions, &report::Selection::default())?;
    let schema = match session.plan(&query.sql).await {
        Ok(planned) => session.schema(&planned).await?,
        // A mart that has never been built has the columns of its query, which is slower to plan.
        Err(_) => {
            let session = session.with_empty_marts()?;
            let planned = session.plan(&query.sql).await?;
            session.schema(&planned).await?
        }
    };
    let names = Vec::from_iter(schema.fields().iter().map(|field| field.name().as_str()));
    let shown = block.columns.iter().flat_map(|column| column.key.iter().chain([&column.name]));
    let time = Some(&block.time).filter(|name| !name.is_empty());
    let keys = block.by.iter().filter(|_| query.bound.is_none());
    let mut used = shown.chain(time).chain(&block.dimensions).chain(keys);
    match used.find(|name| !names.contains(&name.as_str())) {
        Some(name) => {
            Err(invalid(format!("there is no column {name}; available: {}", names.join(", "))))
        }
        None => Ok(()),
    }
}

impl ReportHandler {
    pub(crate) async fn list_reports(
        &self,
        request: Request<pb::ListReportsRequest>,
    ) -> Result<pb::ListReportsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let handler = self.clone();
        let r = request.into_inner();
        off_thread(move || {
            let reader = Reader::new(handler.base.session_of(&caller, None)?)?;
            let mut all = handler.listed_reports(&caller, &reader, !r.menu)?;
            all.retain(|stored| !r.menu || stored.report.position.is_some());
            all.sort_by_cached_key(Found::sort_key);
            let (all, next_page_token) = page(all, r.page_size, &r.page_token, Found::sort_key)?;
            let reader = (!r.menu).then_some(&reader);
            let reports = all.iter().map(|stored| handler.report_message(&caller, stored, reader));
            let reports = reports.collect::<Result<_, _>>()?;
            Ok(pb::ListReportsResponse { reports, next_page_token })
        })
        .await
    }

    pub(crate) async fn get_report(
        &self,
        request: Request<pb::ReportRequest>,
    ) -> Result<pb::Report, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let handler = self.clone();
        let id = request.into_inner().id;
        off_thread(move || handler.whole_report(&caller, &handler.report(&caller, &id)?)).await
    }

    pub(crate) async fn answer_question(
        &self,
        request: Request<pb::AnswerQuestionRequest>,
    ) -> Result<Responses<pb::Answer>, Error> {
        let answers = Answers::of_call(self, &request, &request.get_ref().tenant, false)?;
        answers.question(request.into_inner()).await
    }

    pub(crate) async fn answer_report(
        &self,
        request: Request<pb::AnswerReportRequest>,
    ) -> Result<pb::ReportAnswer, Error> {
        let answers = Answers::of_call(self, &request, &request.get_ref().tenant, false)?;
        answers.report(request.into_inner()).await
    }

    pub(crate) async fn export_report(
        &self,
        request: Request<pb::ExportReportRequest>,
    ) -> Result<pb::ReportWorkbook, Error> {
        let answers = Answers::of_call(self, &request, &request.get_ref().tenant, true)?;
        let r = request.into_inner();
        let subject = Subject::of(r.id.clone(), r.page(), String::new())?;
        let export = answers.export(&subject, &r.selection.unwrap_or_default()).await?;
        Ok(pb::ReportWorkbook { file_name: export.file_name, content: export.bytes })
    }

    /// Returns the reports that offer blocks to a page. A user's report adds only to their own.
    pub(crate) fn reports_with_headlines(
        &self,
        caller: &Caller,
        page: Headline,
    ) -> Result<Vec<pb::Report>, Error> {
        let reader = Reader::new(self.base.session_of(caller, None)?)?;
        let mut all = self.listed_reports(caller, &reader, false)?;
        all.retain(|stored| {
            stored.report.blocks.iter().any(|block| block.headline.contains(&page))
        });
        all.sort_by_cached_key(Found::sort_key);
        all.iter().map(|stored| self.report_message(caller, stored, Some(&reader))).collect()
    }

    pub(crate) async fn save_report(
        &self,
        request: Request<pb::SaveReportRequest>,
    ) -> Result<pb::Report, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let mut report = Report::parse(&r.definition)?;
        report.title = report.title.trim().to_owned();
        let old = match r.id.as_str() {
            "" if r.replace => {
                let mut saved_reports = self.user_reports(&caller, false)?.into_iter();
                saved_reports.find(|saved| saved.report.title == report.title)
            }
            "" => None,
            id => Some(self.report(&caller, id)?),
        };
        let key = old.as_ref().map_or_else(|| Ok(new_key(&caller)), |old| old.owned(&caller))?;
        let new = bookmark_of(report.clone())?;
        let session = self.base.session_of(&caller, None)?;
        // A block that has stopped working must not prevent changes to the others.
        let is_kept =
            |block: &Block| old.as_ref().is_some_and(|old| old.report.blocks.contains(block));
        for block in &report.blocks {
            if !is_kept(block) {
                let checked = Box::pin(check_block(&session, block)).await;
                checked.map_err(|e| Error { message: block.fault(&e.message), ..e })?;
            }
        }
        let replaced = self.base.services().catalog.view().get::<Bookmarks>(&key)?;
        let new = saved_names::replacing(replaced.as_ref(), new);
        let watch = self.base.services().catalog.view().get::<Watches>(&key)?;
        let by = &caller.principal;
        let expected = Resource::Bookmark(key.clone()).at(&r.etag);
        self.base
            .propose_if(by, "", expected, Command::SetBookmark(key.clone(), Some(new.clone())))
            .await?;
        // A new address ends a watch, because of its thresholds. A digest has none.
        if let Some(watch) = watch.filter(|watch| watch.webhook.is_some()) {
            self.base.propose(by, "", Command::SetWatch(key.clone(), Some(watch))).await?;
        }
        let saved = Found { report: Arc::new(report), source: Source::User(key, new) };
        self.whole_report(&caller, &saved)
    }

    pub(crate) async fn delete_report(
        &self,
        request: Request<pb::ReportRequest>,
    ) -> Result<pb::Report, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let stored = self.report(&caller, &request.get_ref().id)?;
        let key = stored.owned(&caller)?;
        for (watched, _) in self.watched_figures(&caller, &stored.id())? {
            self.base.propose(&caller.principal, "", Command::SetBookmark(watched, None)).await?;
        }
        self.base.propose(&caller.principal, "", Command::SetBookmark(key, None)).await?;
        self.whole_report(&caller, &stored)
    }

    pub(crate) fn report(&self, caller: &Caller, id: &str) -> Result<Found, Error> {
        self.find_report(caller, id)?.ok_or_else(|| not_found(format_args!("report {id:?}")))
    }

    /// Finds a report by its ID, or by a title that only one listed report has.
    pub(super) fn find_report(&self, caller: &Caller, id: &str) -> Result<Option<Found>, Error> {
        match self.base.bookmark(caller.tenant.id, id) {
            Err(e) if e.code == ErrorCode::NotFound => {}
            stored => return Ok(Found::of_user(stored?)),
        }
        let reader = Reader::new(self.base.session_of(caller, None)?)?;
        let mut all = of_packs(&reader.packs, &reader.definitions).into_iter();
        if let Some(pack_report) = all.find(|pack_report| pack_report.name == id) {
            return Ok(Some(Found::of_pack(pack_report)));
        }
        let mut titled = self.listed_reports(caller, &reader, true)?;
        titled.retain(|stored| stored.report.title == id);
        if titled.len() > 1 {
            let ids = Vec::from_iter(titled.iter().map(Found::id)).join(" or ");
            return Err(invalid(format!("several reports have the title {id:?}; use {ids}")));
        }
        Ok(titled.pop())
    }

    fn user_reports(&self, caller: &Caller, with_shared: bool) -> Result<Vec<Found>, Error> {
        let catalog = &self.base.services().catalog;
        let user = caller.principal.user_id;
        let mut stored = catalog.view().scan::<Bookmarks>(&(caller.tenant.id, user))?;
        if with_shared {
            catalog.each::<Bookmarks>(&caller.tenant.id, |key, bookmark| {
                if key.1 != user && Saved::may_be_shared(&bookmark.address) {
                    stored.push((key, bookmark));
                }
            })?;
        }
        let all = stored.into_iter().filter_map(Found::of_user);
        Ok(all.filter(|stored| stored.report.is_shared || stored.is_owned_by(caller)).collect())
    }

    fn listed_reports(
        &self,
        caller: &Caller,
        reader: &Reader,
        with_shared: bool,
    ) -> Result<Vec<Found>, Error> {
        let mut all = self.user_reports(caller, with_shared)?;
        all.extend(of_packs(&reader.packs, &reader.definitions).into_iter().map(Found::of_pack));
        all.retain(|stored| {
            stored.is_owned_by(caller)
                || stored.report.blocks.iter().any(|block| reader.may_read(block))
        });
        Ok(all)
    }

    pub(crate) fn whole_report(
        &self,
        caller: &Caller,
        stored: &Found,
    ) -> Result<pb::Report, Error> {
        self.report_message(
            caller,
            stored,
            Some(&Reader::new(self.base.session_of(caller, None)?)?),
        )
    }

    /// Without a reader, the message has no definition and no gaps.
    fn report_message(
        &self,
        caller: &Caller,
        stored: &Found,
        reader: Option<&Reader>,
    ) -> Result<pb::Report, Error> {
        let mut message = pb::Report {
            id: stored.id(),
            title: stored.report.title.clone(),
            editable: stored.is_owned_by(caller),
            ..Default::default()
        };
        match &stored.source {
            Source::Pack(pack_report) => message.pack.clone_from(&pack_report.pack),
            Source::User(key, bookmark) => {
                message.owner = self.base.user(key.0, &key.1.to_string())?.email;
                message.etag = bookmark.etag();
            }
        }
        if let Some(reader) = reader {
            message.zone.clone_from(&reader.definitions.calendar.zone);
            message.fiscal_year_starts = reader.definitions.calendar.fiscal_year_starts;
            let blocks = stored.report.blocks.iter().enumerate();
            message.gaps = blocks.filter_map(|(at, block)| reader.gap(stored, at, block)).collect();
            message.definition = match &stored.source {
                Source::Pack(pack_report) => pack_report.text.clone(),
                Source::User(..) => stored.report.to_yaml()?,
            };
        }
        Ok(message)
    }

    /// Returns the item and the title of each figure of a report that the caller watches.
    pub(super) fn watched_figures(
        &self,
        caller: &Caller,
        id: &str,
    ) -> Result<Vec<(BookmarkKey, String)>, Error> {
        let figure = |(key, item): (BookmarkKey, Bookmark)| match Saved::parse(&item.address) {
            Ok(Some(Saved::Figure { report, title })) if report == id => Some((key, title)),
            _ => None,
        };
        Ok(self.base.items_of(caller)?.into_iter().filter_map(figure).collect())
    }
}
