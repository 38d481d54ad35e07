//! Answers questions and reports for one user, in calls and in background jobs.
//!
//! A *subject* is the set of blocks to answer: a report, or the headlines of a page.

mod compare;
mod comparison;
mod reader;

use std::sync::{Arc, OnceLock};

use arrow_array::RecordBatch;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tenants;
use lakewright_flight::{InternalQueries, SqlUser};
use lakewright_metrics::question::{Question, Sort};
use lakewright_metrics::report::{Headline, Report, Show};
use lakewright_proto::{Error, ErrorCode, TenantId, TokenId, UserId, boxed, invalid};
use lakewright_query::QuerySession;
use lakewright_query::activity::Client;
use lakewright_reports::reader::Reader;
use lakewright_reports::runner::{Answering, Purpose, Runner, bind};
use lakewright_reports::task::{Done, Task};
use lakewright_reports::wire;
use lakewright_reports::workbook::{Export, export};
use lakewright_server::auth::{Action, Authenticator, Principal};
use tokio::sync::mpsc;
use tonic::{Request, Status};

pub(crate) use self::comparison::Compared;
use self::reader::Access;
pub use self::reader::sql_user;
use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::data::marts::MartHandler;
use crate::data::metrics::MetricHandler;
use crate::data::metrics::definitions::{metric_message, model_message};
use crate::follow::Responses;

/// The bytes of rows at which a message of an answer aims.
const MESSAGE_BYTES: usize = 1 << 20;

/// The blocks to answer.
#[derive(Clone)]
pub(crate) enum Subject {
    /// Those of the report with this ID or title.
    Report(String),
    /// Those of a definition that is not stored.
    Draft(String),
    /// Those that the reports offer to a page.
    Headlines(Headline),
}

impl Subject {
    pub(crate) fn of(id: String, page: pb::ReportPage, definition: String) -> Result<Self, Error> {
        Ok(match (id.is_empty(), page, definition.is_empty()) {
            (false, pb::ReportPage::Unspecified, true) => Self::Report(id),
            (true, pb::ReportPage::Unspecified, false) => Self::Draft(definition),
            (true, pb::ReportPage::Home, true) => Self::Headlines(Headline::Home),
            (true, pb::ReportPage::MonthEnd, true) => Self::Headlines(Headline::MonthEnd),
            _ => return Err(invalid("name one report or page")),
        })
    }
}

/// The tasks of a subject.
struct Planned {
    id: String,
    title: String,
    tasks: Vec<Task>,
}

/// One user's answers.
pub(crate) struct Answers {
    access: Arc<Access>,
    caller: Arc<Caller>,
}

/// Returns a user as a caller with their current roles, unless they cannot sign in.
pub(crate) fn owner(base: &Base, tenant: TenantId, user: UserId) -> Result<Caller, Error> {
    let user = base.user(tenant, &user.to_string())?;
    let tenant = base.services().catalog.view().get::<Tenants>(&tenant)?;
    let tenant = tenant.ok_or_else(|| not_found("the tenant"))?;
    Authenticator::check_active(&user, &tenant)?;
    let principal = Principal {
        tenant_id: tenant.id,
        tenant_slug: tenant.slug.clone(),
        user_id: user.id,
        email: user.email,
        token_id: TokenId(uuid::Uuid::nil()),
        token_ends: None,
        roles: user.roles,
        is_system_admin: false,
        is_of_system: false,
        configures: None,
        previewer: None,
    };
    Ok(Caller { principal, tenant })
}

impl Answers {
    /// Answers for the sender of a request. `is_export` marks its queries in the access log.
    pub(crate) fn of_call<T>(
        handler: &ReportHandler,
        request: &Request<T>,
        tenant: &str,
        is_export: bool,
    ) -> Result<Self, Error> {
        let caller = handler.base.caller(request, tenant, Action::RunQueries)?;
        let client = request.extensions().get::<Client>().copied().unwrap_or_default();
        let token = Some(caller.principal.token_id);
        let client = Client { is_export, token, ..client };
        Self::new(handler, &caller, handler.base.session_of(&caller, None)?, Some(client))
    }

    /// Answers for the owner of a background job. Its queries are logged as exports.
    pub(crate) fn of_owner(
        handler: &ReportHandler,
        tenant: TenantId,
        user: UserId,
        protocol: &'static str,
    ) -> Result<Self, Error> {
        let client = Client { protocol, is_export: true, ..Client::default() };
        let caller = owner(&handler.base, tenant, user)?;
        Self::new(handler, &caller, handler.base.session_of(&caller, None)?, Some(client))
    }

    /// Answers in a session of the caller's without logging each query, for checks whose results
    /// mostly stay in the node.
    pub(crate) fn unlogged(
        handler: &ReportHandler,
        caller: &Caller,
        session: QuerySession,
    ) -> Result<Self, Error> {
        Self::new(handler, caller, session, None)
    }

    fn new(
        handler: &ReportHandler,
        caller: &Caller,
        session: QuerySession,
        client: Option<Client>,
    ) -> Result<Self, Error> {
        let principal = caller.principal.clone();
        if caller.tenant.id != principal.tenant_id {
            let message = "only a user of the tenant can read its rows";
            return Err(Error::new(ErrorCode::PermissionDenied, message));
        }
        let user = sql_user(&handler.base, &principal)?;
        let logged = client.map(|client| SqlUser { client, ..user });
        let caller =
            Arc::new(Caller { principal: principal.clone(), tenant: caller.tenant.clone() });
        let access = Arc::new(Access { handler: handler.clone(), principal, session, logged });
        Ok(Self { access, caller })
    }

    /// Returns the service and the user.
    pub(crate) fn asker(&self) -> (&ReportHandler, &Caller) {
        (&self.access.handler, &self.caller)
    }

    /// Returns a session with the user's rights.
    pub(crate) fn session(&self) -> &QuerySession {
        &self.access.session
    }

    /// Returns the user's access, as the runner has it.
    pub(crate) fn reader(&self) -> &dyn Reader {
        self.access.as_ref()
    }

    /// Returns a runner for questions about these metrics.
    #[boxed]
    pub(crate) async fn runner(
        &self,
        purpose: Purpose,
        metrics: Vec<String>,
    ) -> Result<Runner, Error> {
        let reader: Arc<Access> = Arc::clone(&self.access);
        Runner::new(reader, purpose, metrics).await
    }

    #[boxed]
    async fn runner_for(&self, purpose: Purpose, tasks: &[Task]) -> Result<Runner, Error> {
        let metrics = Vec::from_iter(tasks.iter().flat_map(|task| task.block.metrics.clone()));
        self.runner(purpose, metrics).await
    }

    /// Answers some blocks of a report that the caller has found.
    #[boxed]
    pub(crate) async fn run(&self, tasks: Vec<Task>) -> Result<Vec<Done>, Error> {
        self.runner_for(Purpose::Rows, &tasks).await?.run(tasks, None).await
    }

    /// Returns the workbook of a subject.
    #[boxed]
    pub(crate) async fn export(
        &self,
        subject: &Subject,
        selection: &pb::ReportSelection,
    ) -> Result<Export, Error> {
        let Planned { title, tasks, .. } = self.plan(subject, selection).await?;
        if tasks.is_empty() {
            return Err(Error::new(ErrorCode::NotFound, "no report has figures for this page"));
        }
        let runner = self.runner_for(Purpose::Download, &tasks).await?;
        tasks[0].selection.check(&runner.calendar)?;
        export(&runner, &title, tasks).await
    }

    /// Handles `AnswerReport`.
    #[boxed]
    pub(crate) async fn report(
        &self,
        r: pb::AnswerReportRequest,
    ) -> Result<pb::ReportAnswer, Error> {
        let subject = Subject::of(r.id.clone(), r.page(), r.definition.clone())?;
        let Planned { id, title, mut tasks } =
            self.plan(&subject, &r.selection.unwrap_or_default()).await?;
        if !r.block.is_empty() {
            let titles = Vec::from_iter(tasks.iter().map(|task| task.block.title.clone()));
            tasks.retain(|task| task.block.title == r.block);
            if tasks.is_empty() {
                let titles = titles.join(", ");
                return Err(invalid(format!(
                    "there is no block {:?}; available: {titles}",
                    r.block
                )));
            }
        }
        let purpose = match subject {
            _ if !r.details => Purpose::Rows,
            Subject::Headlines(_) => Purpose::Headlines,
            _ => Purpose::Page,
        };
        let runner = self.runner_for(purpose, &tasks).await?;
        let done = runner.run(tasks, (r.max_rows > 0).then_some(r.max_rows as usize)).await?;
        let mut response = pb::ReportAnswer {
            id,
            title,
            blocks: done.iter().map(wire::encode_block).collect::<Result<_, _>>()?,
            zone: runner.calendar.zone.clone(),
            fiscal_year_starts: runner.calendar.fiscal_year_starts,
            closings: runner.closed.all().map(|(_, closing)| closing.clone()).collect(),
            version: self.session().version(),
            ..Default::default()
        };
        for ask in done.iter().filter_map(|done| done.answer()?.query.bound.as_ref()) {
            if response.models.iter().all(|model| model.name != ask.outline.model) {
                let name = ask.question.first_metric()?;
                let definitions = self.session().definitions_for(name)?;
                let (model, _) = definitions.metric(name)?;
                response.models.push(model_message(model, &definitions.calendar));
                response.metrics.extend(model.metrics.iter().map(|m| metric_message(model, m)));
            }
        }
        Ok(response)
    }

    /// Handles `AnswerQuestion`. The query starts before the call returns, so that a refusal is
    /// the call's own error.
    #[boxed]
    pub(crate) async fn question(
        &self,
        r: pb::AnswerQuestionRequest,
    ) -> Result<Responses<pb::Answer>, Error> {
        let sort = match r.order() {
            pb::AnswerOrder::Unspecified => Sort::Ranked,
            pb::AnswerOrder::Defined => Sort::Defined,
            pb::AnswerOrder::Newest => Sort::Newest,
        };
        let max_rows = if r.max_rows == 0 { usize::MAX } else { r.max_rows as usize };
        let purpose = if r.details { Purpose::Page } else { Purpose::Rows };
        let named = Question::default().filtered(&r.named_groups).filters;
        let access = Arc::clone(&self.access);
        let ask = off_thread(move || bind(access.as_ref(), wire::decode_question(r))).await?;
        let runner = self.runner(purpose, ask.question.metrics.clone()).await?;
        let answering = runner.begin(&ask, sort, &named, max_rows).await?;
        let (sender, responses) = mpsc::channel(2);
        tokio::spawn(async move {
            let sent = tokio::select! {
                sent = send_answer(answering, &sender) => sent,
                () = sender.closed() => return,
            };
            if let Err(e) = sent {
                let _ = sender.send(Err(e.into())).await;
            }
        });
        Ok(Responses::new(responses))
    }

    #[boxed]
    async fn plan(
        &self,
        subject: &Subject,
        chosen: &pb::ReportSelection,
    ) -> Result<Planned, Error> {
        let handler = self.access.handler.clone();
        let caller = Arc::clone(&self.caller);
        let subject = subject.clone();
        let chosen = chosen.clone();
        off_thread(move || plan(&handler, &caller, subject, &chosen)).await
    }
}

fn tasks_of(stored: &pb::Report, chosen: &pb::ReportSelection) -> Result<Vec<Task>, Error> {
    let report = Report::parse(&stored.definition)?;
    Ok(Task::all(stored, &report, &wire::decode_selection(chosen, report.selection())))
}

fn plan(
    handler: &ReportHandler,
    caller: &Caller,
    subject: Subject,
    chosen: &pb::ReportSelection,
) -> Result<Planned, Error> {
    let stored = match subject {
        Subject::Report(id) => handler.whole_report(caller, &handler.report(caller, &id)?)?,
        Subject::Draft(definition) => {
            let report = Report::parse(&definition)?;
            report.validate()?;
            pb::Report { title: report.title, definition, editable: true, ..Default::default() }
        }
        Subject::Headlines(page) => {
            let mut tasks = Vec::new();
            for stored in handler.reports_with_headlines(caller, page)? {
                tasks.extend(tasks_of(&stored, chosen)?);
            }
            tasks.retain(|task| task.block.headline.contains(&page));
            tasks.sort_by_key(|task| task.block.show != Show::Figure);
            let title = match page {
                Headline::Home => "Home".to_owned(),
                Headline::MonthEnd => format!("Month end {}", chosen.period),
            };
            return Ok(Planned { id: String::new(), title, tasks });
        }
    };
    let tasks = tasks_of(&stored, chosen)?;
    Ok(Planned { id: stored.id, title: stored.title, tasks })
}

/// Sends the description and the columns, then the rows, and then the notes.
#[boxed]
async fn send_answer(
    answering: Answering,
    sender: &mpsc::Sender<Result<pb::Answer, Status>>,
) -> Result<(), Error> {
    let mut answering = answering;
    let gone = |_| Error::new(ErrorCode::Cancelled, "the client has disconnected");
    let columns = RecordBatch::new_empty(Arc::clone(&answering.query.schema));
    let first = pb::Answer {
        rows: wire::encode_rows(&columns)?,
        ..wire::describe(Some(&answering.ask), &answering.sql, &answering.query.passport)
    };
    sender.send(Ok(first)).await.map_err(gone)?;
    while let Some(batch) = answering.next_batch().await? {
        let count = batch.num_rows();
        let step = count.div_ceil(batch.get_array_memory_size() / MESSAGE_BYTES + 1).max(1);
        for start in (0..count).step_by(step) {
            let rows = wire::encode_rows(&batch.slice(start, step.min(count - start)))?;
            sender.send(Ok(pb::Answer { rows, ..Default::default() })).await.map_err(gone)?;
        }
    }
    let last = pb::Answer { truncated: answering.is_truncated, ..Default::default() };
    let last = wire::encode_notes(&answering.finish().await?, last);
    sender.send(Ok(last)).await.map_err(gone)
}

/// The first call parses the tenant's packs, so it runs off the request threads.
pub(crate) async fn off_thread<T: Send + 'static>(
    read: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let failed = |e| Error::new(ErrorCode::Internal, "cannot read the definitions").caused_by(&e);
    tokio::task::spawn_blocking(read).await.map_err(failed)?
}

/// Handles the calls on reports, and answers questions.
#[derive(Clone)]
pub(crate) struct ReportHandler {
    pub base: Arc<Base>,
    pub marts: Arc<MartHandler>,
    pub metrics: Arc<MetricHandler>,
    pub queries: Arc<OnceLock<InternalQueries>>,
}
