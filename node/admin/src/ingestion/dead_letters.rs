//! RPCs to list, inspect, replay and dismiss dead letters.

mod cells;
mod counts;
mod dismiss;
mod paths;
mod redelivered;
mod retained;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_actors::reprocess::replay::{MAX_ADDRESSES, replay};
use lakewright_actors::reprocess::resolved::Resolution::{self, Accepted, Superseded};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Runs, Tables};
use lakewright_catalog::records::{Run, Tenant};
use lakewright_proto::{Error, Layer, RecordAddress, RunId, ShardId, quote};
use lakewright_server::auth::Action;
use tonic::Request;

use super::open_letters::{DISMISSED, History, REPLAYED, ReplaySelection, close_resolved};
use crate::access::not_found;
use crate::base::Base;
use crate::convert::{self, time};
use crate::data::explain::ExplainHandler;
use crate::pages::limit;
use crate::run_index::{RunFilter, RunIndexes};
use crate::sql::{Columns, Cursor, Rows, Sort, equals, filter};

const PLAIN: &str = "tenant_id, connector_id, ingestion_run_id, entity, address_shard, address_offset, source_key, reason, detail, rule, \
                     location, payload_bytes, payload_sha256, pack, rejected_at";

/// A replay's dead letter has the time of the original, and a rebuild's also has its run.
const fn order(time: Sort) -> [Sort; 6] {
    [
        time,
        Sort::Number("address_shard"),
        Sort::Number("address_offset"),
        Sort::Text("entity"),
        Sort::Text("ingestion_run_id"),
        Sort::Text("pack"),
    ]
}
const NEWEST_FIRST: &[Sort] = &order(Sort::Newest("rejected_at"));
const OLDEST_FIRST: &[Sort] = &order(Sort::Oldest("rejected_at"));

/// Maximum dead letters fetched for one record.
const SHOWN: usize = 8;
/// Page size when scanning for open dead letters.
const OPEN_PAGE: usize = 10_000;
/// Dead letters that such a scan compares with Silver at a time.
const COMPARED: usize = 500;
/// A request returns a short page after skipping this many resolved dead letters.
const MAX_RESOLVED: u64 = 10_000;

/// Returns the condition for one group.
fn of_cause(cause: Option<&pb::DeadLetterCause>) -> Option<String> {
    let pb::DeadLetterCause { entity, reason, rule } = cause?;
    let columns = [("entity", entity), ("reason", reason), ("rule", rule)];
    Some(
        columns
            .map(|(name, value)| format!("coalesce({name}, '') = {}", quote::literal(value)))
            .join(" AND "),
    )
}

/// Returns the condition for some records, unless there are none.
fn of_addresses(addresses: &[String]) -> Result<Option<String>, Error> {
    let addresses: Vec<RecordAddress> =
        addresses.iter().map(|a| a.parse()).collect::<Result<_, _>>()?;
    Ok((!addresses.is_empty()).then(|| {
        let mut by_shard: BTreeMap<ShardId, Vec<String>> = BTreeMap::new();
        addresses
            .iter()
            .for_each(|a| by_shard.entry(a.shard).or_default().push(a.offset.to_string()));
        let conditions: Vec<_> = by_shard
            .into_iter()
            .map(|(shard, offsets)| {
                format!("(address_shard = {shard} AND address_offset IN ({}))", offsets.join(", "))
            })
            .collect();
        format!("({})", conditions.join(" OR "))
    }))
}

/// Reads the [`PLAIN`] columns, and the payload if it was selected.
fn read_letter(c: &Columns<'_>, row: usize) -> Result<pb::DeadLetter, Error> {
    Ok(pb::DeadLetter {
        tenant_id: c.text("tenant_id", row)?,
        connector_id: c.text("connector_id", row)?,
        ingestion_run_id: c.text("ingestion_run_id", row)?,
        entity: c.text("entity", row)?,
        address: format!(
            "{}/{}",
            c.number("address_shard", row)?,
            c.number("address_offset", row)?
        ),
        source_key: c.text("source_key", row)?,
        reason: c.text("reason", row)?,
        detail: c.text("detail", row)?,
        rule: c.text("rule", row)?,
        location: c.text("location", row)?,
        payload_bytes: c.number("payload_bytes", row)? as u64,
        payload_sha256: c.text("payload_sha256", row)?,
        pack: c.text("pack", row)?,
        rejected_at: Some(time(c.time("rejected_at", row)?)),
        payload: if c.has("payload", row) { c.bytes("payload", row)? } else { Vec::new() },
        open: true,
        ..Default::default()
    })
}

/// Handles the calls on dead letters.
#[derive(Clone)]
pub struct DeadLetterHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) explain: Arc<ExplainHandler>,
    pub(crate) run_indexes: RunIndexes,
}

impl DeadLetterHandler {
    /// Returns the condition for a connector, unless `name` is empty.
    fn of_connector(&self, tenant: &Tenant, name: &str) -> Result<Option<String>, Error> {
        if name.is_empty() {
            return Ok(None);
        }
        Ok(equals("connector_id", &self.base.past_connector(tenant.id, name)?.id.to_string()))
    }

    /// Returns the condition for an entity, which may also be given by the name of its table.
    pub(super) fn of_entity(&self, tenant: &Tenant, name: &str) -> Result<Option<String>, Error> {
        let tables =
            self.base.services().catalog.view().scan::<Tables>(&(tenant.id, Layer::Silver))?;
        let is_entity = tables.iter().any(|(_, table)| table.subject == name);
        let table = tables.iter().find(|(_, table)| !is_entity && table.name == name);
        Ok(equals("entity", table.map_or(name, |(_, table)| table.subject.as_str())))
    }

    /// Returns the condition for a run and its replays, any of which may hold a record's open dead
    /// letter.
    async fn of_run(&self, tenant: &Tenant, run: &str) -> Result<Option<String>, Error> {
        if run.is_empty() {
            return Ok(None);
        }
        let replays =
            RunFilter { replay_of: Some(run.parse()?), limit: usize::MAX, ..RunFilter::default() };
        let replay_runs =
            self.run_indexes.find(&self.base.services().catalog, tenant.id, vec![replays]).await?;
        let mut ids = vec![quote::literal(run)];
        ids.extend(
            replay_runs.iter().flatten().map(|replay| quote::literal(&replay.id.to_string())),
        );
        Ok(Some(format!("ingestion_run_id IN ({})", ids.join(", "))))
    }

    /// Runs a query that selects the [`PLAIN`] columns, and perhaps the payload.
    async fn selected_letters(
        &self,
        tenant: &Tenant,
        sql: &str,
    ) -> Result<Vec<pb::DeadLetter>, Error> {
        let mut letters = Vec::new();
        for batch in self.base.rows(tenant, sql).await? {
            for row in 0..batch.num_rows() {
                letters.push(read_letter(&Columns(&batch), row)?);
            }
        }
        Ok(letters)
    }

    /// Returns the next dead letters that satisfy the `WHERE` clause `wanted`, without payloads.
    async fn letters(
        &self,
        tenant: &Tenant,
        wanted: &str,
        cursor: &Cursor,
        count: usize,
    ) -> Result<Rows<pb::DeadLetter>, Error> {
        let sql = format!("SELECT {PLAIN} FROM system.dead_letters {wanted}");
        self.base.rows_after(tenant, &sql, cursor, count, read_letter).await
    }

    pub(crate) async fn list_dead_letters(
        &self,
        request: Request<pb::ListDeadLettersRequest>,
    ) -> Result<pb::ListDeadLettersResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRawData)?;
        let r = request.into_inner();
        let of_run = match r.with_replays {
            true => self.of_run(&caller.tenant, &r.run_id).await?,
            false => equals("ingestion_run_id", &r.run_id),
        };
        let wanted = filter([
            self.of_connector(&caller.tenant, &r.connector)?,
            of_run,
            of_cause(r.cause.as_ref()),
            self.of_entity(&caller.tenant, &r.entity)?,
            equals("reason", &r.reason),
        ]);
        let size = limit(r.page_size);
        let mut cursor = Cursor::parse(NEWEST_FIRST, &r.page_token)?;
        let mut dead_letters = Vec::new();
        let mut checks = History::default();
        let mut resolved = 0;
        loop {
            let count = if r.open_only { OPEN_PAGE } else { size };
            let mut rows = self.letters(&caller.tenant, &wanted, &cursor, count).await?;
            self.mark_letters(&caller.tenant, &mut checks, &mut rows.entries).await?;
            let services = self.base.services();
            let tenant = caller.tenant.id;
            if !r.open_only {
                let (mut dead_letters, next_page_token) = rows.into_page(cursor);
                close_resolved(services, tenant, &mut dead_letters, &[Accepted, Superseded])
                    .await?;
                return Ok(pb::ListDeadLettersResponse { dead_letters, next_page_token });
            }
            let mut keys = rows.keys.into_iter();
            // Each comparison reads Bronze, so stop as soon as the page is full.
            for chunk in rows.entries.chunks_mut(COMPARED) {
                resolved +=
                    close_resolved(services, tenant, chunk, &[Accepted, Superseded]).await?;
                for letter in chunk {
                    if dead_letters.len() == size || resolved > MAX_RESOLVED {
                        let next_page_token = cursor.token();
                        return Ok(pb::ListDeadLettersResponse { dead_letters, next_page_token });
                    }
                    cursor.advance(keys.next());
                    dead_letters.extend(letter.open.then(|| std::mem::take(letter)));
                }
            }
            if !rows.has_more {
                return Ok(pb::ListDeadLettersResponse {
                    dead_letters,
                    next_page_token: String::new(),
                });
            }
        }
    }

    pub(crate) async fn group_dead_letters(
        &self,
        request: Request<pb::GroupDeadLettersRequest>,
    ) -> Result<pb::GroupDeadLettersResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRawData)?;
        let r = request.into_inner();
        let of_run = self.of_run(&caller.tenant, &r.run_id).await?;
        let wanted = filter([
            self.of_connector(&caller.tenant, &r.connector)?,
            of_run,
            self.of_entity(&caller.tenant, &r.entity)?,
        ]);
        let mut counts = BTreeMap::<[String; 3], pb::DeadLetterGroup>::new();
        let mut open = 0;
        let count = |letters: Vec<pb::DeadLetter>| {
            for letter in letters.into_iter().filter(|letter| letter.open) {
                let group = counts.entry([letter.entity, letter.reason, letter.rule]).or_default();
                group.detail = letter.detail;
                group.last_rejected_at = letter.rejected_at;
                group.count += 1;
                open += 1;
            }
            open <= MAX_ADDRESSES
        };
        let is_complete =
            self.scan_letters(&caller.tenant, &wanted, &[Accepted, Superseded], count).await?;
        let mut groups = Vec::new();
        for ([entity, reason, rule], group) in counts {
            groups.push(pb::DeadLetterGroup {
                cause: Some(pb::DeadLetterCause { entity, reason, rule }),
                ..group
            });
        }
        groups.sort_by_key(|group| std::cmp::Reverse(group.count));
        Ok(pb::GroupDeadLettersResponse { groups, truncated: !is_complete })
    }

    pub(crate) async fn get_dead_letter(
        &self,
        request: Request<pb::GetDeadLetterRequest>,
    ) -> Result<pb::DeadLetter, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadRawData)?;
        let r = request.into_inner();
        let a: RecordAddress = r.address.parse()?;
        let here = Some(format!("address_shard = {} AND address_offset = {}", a.shard, a.offset));
        let wanted = filter([here, self.of_entity(&caller.tenant, &r.entity)?]);
        let sql = format!(
            "SELECT {PLAIN}, payload FROM system.dead_letters {wanted} ORDER BY rejected_at DESC LIMIT {SHOWN}"
        );
        let mut letters = self.selected_letters(&caller.tenant, &sql).await?;
        self.mark_letters(&caller.tenant, &mut History::default(), &mut letters).await?;
        close_resolved(
            self.base.services(),
            caller.tenant.id,
            &mut letters,
            &[Accepted, Superseded],
        )
        .await?;
        // A record's dead letters share its ingestion time, so prefer the open one, which is
        // newest.
        letters.sort_by_key(|letter| (!letter.open, letter.closed_as == REPLAYED));
        let mut letter =
            letters.into_iter().next().ok_or_else(|| not_found(format_args!("dead letter {a}")))?;
        // A dead letter stays readable when its Bronze file is not.
        if let Ok(record) = Box::pin(self.explain.source_record(caller.tenant.id, a)).await {
            (letter.csv_names, letter.csv_values) =
                cells::split(&record.payload_format, &letter.payload).unwrap_or_default();
            letter.payload_format = record.payload_format;
        }
        // Its pack version may have been deleted.
        let services = self.base.services();
        if let Ok(pack) = services.packs.pack(&services.catalog, &letter.pack)
            && let Some(entity) = pack.entities().iter().find(|of| of.name() == letter.entity)
        {
            letter.paths = paths::checked_by(entity, &letter.rule);
        }
        Ok(letter)
    }

    pub(crate) async fn replay_dead_letters(
        &self,
        request: Request<pb::ReplayDeadLettersRequest>,
    ) -> Result<pb::ReplayDeadLettersResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReplayDeadLetters)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let replayed = |run: &Run| run.replay_of.map(|of| of.to_string()).unwrap_or_default();
        let before = self.base.runs_before(caller.tenant.id, &by, replayed)?;
        if !before.is_empty() {
            let records = before.iter().map(|run| run.counts.read).sum();
            let runs = before.iter().map(|run| convert::run(run, "")).collect();
            return Ok(pb::ReplayDeadLettersResponse { runs, records, ..Default::default() });
        }
        let of_run = self.of_run(&caller.tenant, &r.run_id).await?;
        let wanted = filter([
            self.of_connector(&caller.tenant, &r.connector)?,
            of_run,
            of_cause(r.cause.as_ref()),
            self.of_entity(&caller.tenant, &r.entity)?,
            equals("reason", &r.reason),
            of_addresses(&r.addresses)?,
        ]);
        let mut chosen = ReplaySelection::default();
        // Closed dead letters remain in the table, so count only open ones towards the limit.
        let select = |mut letters: Vec<pb::DeadLetter>| {
            // Naming a record takes back its dismissal.
            for letter in letters.iter_mut().filter(|_| !r.addresses.is_empty()) {
                letter.open |= letter.closed_as == DISMISSED;
            }
            chosen.add(letters);
            chosen.open() <= MAX_ADDRESSES
        };
        // A record that a rebuild accepted is still replayed, which corrects its quality score.
        self.scan_letters(&caller.tenant, &wanted, &[Superseded], select).await?;
        let mut by_run: BTreeMap<String, BTreeSet<RecordAddress>> = BTreeMap::new();
        for letter in &chosen.letters {
            // Attribute repeated replays to the run that originally read the record.
            let run = self.reading_run(caller.tenant.id, &letter.ingestion_run_id)?;
            by_run.entry(run).or_default().insert(letter.address.parse()?);
        }
        let mut response = pb::ReplayDeadLettersResponse {
            runs: Vec::new(),
            records: 0,
            skipped: chosen.skipped,
            mended: chosen.already_replayed(),
        };
        for (run, addresses) in by_run {
            response.records += addresses.len() as u64;
            let addresses: Vec<_> = addresses.into_iter().collect();
            let id = replay(
                self.base.services(),
                by.step(&run),
                caller.tenant.id,
                run.parse()?,
                &addresses,
            )
            .await?;
            let run = self
                .base
                .services()
                .catalog
                .view()
                .get::<Runs>(&(caller.tenant.id, id))
                .map_err(Error::from)?;
            response.runs.extend(run.map(|r| convert::run(&r, "")));
        }
        Ok(response)
    }

    /// Passes pages of dead letters to `visit`, oldest first, until it returns false. Returns whether
    /// all were visited.
    async fn scan_letters(
        &self,
        tenant: &Tenant,
        wanted: &str,
        closed_by: &[Resolution],
        mut visit: impl FnMut(Vec<pb::DeadLetter>) -> bool,
    ) -> Result<bool, Error> {
        let mut checks = History::default();
        let mut cursor = Cursor::new(OLDEST_FIRST);
        loop {
            let Rows { mut entries, keys, has_more } =
                self.letters(tenant, wanted, &cursor, MAX_ADDRESSES).await?;
            self.mark_letters(tenant, &mut checks, &mut entries).await?;
            close_resolved(self.base.services(), tenant.id, &mut entries, closed_by).await?;
            if !visit(entries) || !has_more {
                return Ok(!has_more);
            }
            cursor.advance(keys);
        }
    }

    fn reading_run(&self, tenant: lakewright_proto::TenantId, run: &str) -> Result<String, Error> {
        let id: RunId = run.parse()?;
        let run = self.base.services().catalog.view().run(tenant, id).map_err(Error::from)?;
        Ok(run.and_then(|r| r.replay_of).unwrap_or(id).to_string())
    }
}
