//! Plans, starts and lifts erasures.

mod identifiers;
mod keys;
mod owners;
mod references;
mod survey;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_actors::pipeline::subject::ErasureKey;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, SubjectCommand};
use lakewright_catalog::keyspace::{ErasureCounters, Secrets, SubjectErasures};
use lakewright_catalog::records::{ErasureStep, SubjectErasure, SubjectTerm};
use lakewright_proto::{Error, ErrorCode, TenantId, boxed, invalid};
use lakewright_query::QueryEngine;

pub use self::identifiers::Identifiers;
use self::identifiers::MAX_BYTES;
pub use self::references::OtherRows;
pub(crate) use self::survey::Person;
use crate::commands::propose;
pub use crate::derived::records::{Records, RecordsByKind};
pub use crate::derived::review::Match;
use crate::derived::review::Stage;
use crate::derived::{quotes, records};
use crate::detector::Detector;
use crate::journal::{Entry, Findings};
use crate::rewrite;

/// Attempts to take the next number while other requests arrive.
const ATTEMPTS: usize = 32;

/// What an erasure would do to one table.
#[derive(Clone, Copy, Debug, Default)]
pub struct PlannedTable {
    /// Stored rows to remove, including superseded versions.
    pub rows: u64,
    /// Other rows, which lose their reference to the person.
    pub cleared: u64,
    /// Files to replace.
    pub files: u64,
    /// Other rows that mention the person and are kept.
    pub mentions: u64,
}

/// What an erasure would do.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The affected tables by qualified name.
    pub tables: BTreeMap<String, PlannedTable>,
    /// The legal holds that forbid it.
    pub holds: Vec<String>,
    /// Why it would be refused for the rows that refer to the person.
    pub refusal: Option<String>,
    /// The rows that it keeps although they may be the person's.
    pub matches: Vec<Match>,
    /// The tables in which values that were computed from the person's may remain.
    pub untraced: BTreeSet<String>,
    /// The catalog records that contain an identifier or quote the person.
    pub records: RecordsByKind,
}

async fn ensure_key(services: &Services, tenant: TenantId) -> Result<ErasureKey, Error> {
    let at = SubjectErasure::secret_key(tenant);
    if services.catalog.view().get::<Secrets>(&at)?.is_none() {
        let sealed = services.secrets.seal(tenant, at.1, &at.2, 1, &ErasureKey::generate())?;
        propose(services, SubjectCommand::CreateKey(tenant, sealed)).await?;
    }
    ErasureKey::open(services, tenant)
}

/// Hashes identifiers with the tenant's key, which is created if necessary.
#[boxed]
pub async fn hash_subject(
    services: &Services,
    tenant: TenantId,
    subjects: &[String],
) -> Result<Vec<SubjectTerm>, Error> {
    let key = ensure_key(services, tenant).await?;
    Identifiers { subjects, mentions: &[], other_rows: OtherRows::Erase }
        .hash(services, tenant, &key)
}

/// Returns a request.
pub fn get(services: &Services, tenant: TenantId, number: u32) -> Result<SubjectErasure, Error> {
    let request = services.catalog.view().get::<SubjectErasures>(&(tenant, number))?;
    request
        .ok_or_else(|| Error::new(ErrorCode::NotFound, format!("erasure {number} does not exist")))
}

/// Scans the tenant's tables without changing anything.
#[boxed]
pub async fn plan(
    services: &Arc<Services>,
    engine: &QueryEngine,
    tenant: TenantId,
    who: Identifiers<'_>,
) -> Result<Plan, Error> {
    let key = match ErasureKey::open(services, tenant) {
        Err(e) if e.code == ErrorCode::NotFound => ErasureKey::new(&ErasureKey::generate()),
        key => key?,
    };
    let terms = who.hash(services, tenant, &key)?;
    let mut person = Person::new(services, tenant, key, &terms)?;
    let matches = person.survey(engine).await?;
    let refusal = references::refusal(&matches, who.other_rows).map(|e| e.message);
    let mut plan = Plan { holds: person.holds(&matches).await?, refusal, ..Plan::default() };
    for ((layer, name), hits) in matches.tables {
        let table =
            PlannedTable { rows: hits.rows, cleared: hits.cleared, files: hits.files, mentions: 0 };
        plan.tables.insert(format!("{layer}.{name}"), table);
    }
    for ((layer, name), hits) in rewrite::find(services, tenant, &person.mentions()).await?.tables {
        let table = plan.tables.entry(format!("{layer}.{name}")).or_default();
        table.mentions = hits.rows.saturating_sub(table.rows + table.cleared);
    }
    let review = person.marts(engine).review(Stage::Before).boxed().await?;
    for (name, hits) in review.removed {
        let table = plan.tables.entry(name).or_default();
        table.rows += hits.rows;
        table.files = table.files.max(hits.files);
    }
    plan.matches = review.matches;
    plan.untraced = review.untraced;
    let cleared = quotes::keys(&services.catalog, tenant, &person.subject(), &person.quotes())?;
    let detector = Arc::new(Detector::new(&person.key, &terms));
    plan.records = records::search(services, engine, tenant, &detector, cleared).boxed().await?;
    Ok(plan)
}

/// Starts an erasure, or returns the unfinished one with the same identifiers.
#[boxed]
pub async fn start(
    services: &Arc<Services>,
    engine: &QueryEngine,
    tenant: TenantId,
    who: Identifiers<'_>,
    user: &str,
    reference: &str,
) -> Result<SubjectErasure, Error> {
    let key = ensure_key(services, tenant).await?;
    let terms = who.hash(services, tenant, &key)?;
    let mut person = Person::new(services, tenant, key, &terms)?;
    if reference.len() > MAX_BYTES || person.mentions().text(reference.as_bytes()) {
        return Err(invalid(format!(
            "the reference is kept permanently, so it must not name the subject or exceed \
             {MAX_BYTES} bytes"
        )));
    }
    person.check_holds(engine).await?;
    let mut is_checked = who.other_rows == OtherRows::Erase;
    for _ in 0..ATTEMPTS {
        let counter = services.catalog.view().get::<ErasureCounters>(&tenant)?.unwrap_or_default();
        for number in counter.open.keys() {
            let open = get(services, tenant, *number)?;
            if open.terms == terms {
                return Ok(open);
            }
        }
        if !std::mem::replace(&mut is_checked, true) {
            let matches = person.survey(engine).await?;
            references::refusal(&matches, who.other_rows).map_or(Ok(()), Err)?;
        }
        let number = counter.last + 1;
        let command = SubjectCommand::Request(Box::new(SubjectErasure {
            tenant,
            number,
            terms: terms.clone(),
            reference: reference.to_owned(),
            requested_by: user.to_owned(),
            requested_at: 0,
            step: ErasureStep::Find,
            waiting_for: None,
            cleared: 0,
            completed_at: None,
            is_lifted: false,
        }));
        match services.catalog.propose(user, Command::Subject(command)).await.map_err(Error::from) {
            Err(e) if e.code == ErrorCode::Conflict => continue,
            reply => reply?,
        };
        let request = get(services, tenant, number)?;
        Entry::of(services, &request).await?.write(services, false).await?;
        return Ok(request);
    }
    Err(Error::new(ErrorCode::Unavailable, "too many erasures are being requested at once; retry"))
}

/// Accepts the person's records again. An erasure that has not removed anything is cancelled.
#[boxed]
pub async fn lift(
    services: &Services,
    tenant: TenantId,
    number: u32,
    user: &str,
) -> Result<SubjectErasure, Error> {
    services.catalog.propose(user, Command::Subject(SubjectCommand::Lift(tenant, number))).await?;
    let request = get(services, tenant, number)?;
    let mut entry = Entry::of(services, &request).await?;
    entry.findings = Findings::default();
    entry.write(services, true).await?;
    Ok(request)
}
