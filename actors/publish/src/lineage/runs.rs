//! The events of an ingestion run: one job from the source to Bronze, and a child job for the merge
//! into each Silver table.

use std::collections::{BTreeMap, BTreeSet};

use arrow_array::cast::AsArray as _;
use lakewright_catalog::records::{EntityCounts, LineageTable, Run, RunFact, RunMode, RunStatus};
use lakewright_proto::{Error, ErrorCode, Layer, quote};
use lakewright_query::marts::{ColumnLineage, Origin, Origins, Role};
use lakewright_storage::pack::{Entity, FieldDef, FieldSource, RuleKind};
use serde_json::{Value, json};
use uuid::Uuid;

use super::dataset::Context;
use super::event::{Event, Facet, time};

/// Returns the events for the state of a run at `at`.
pub(super) async fn events(
    context: &Context<'_>,
    fact: &RunFact,
    at: i64,
) -> Result<Vec<Value>, Error> {
    let run = &fact.run;
    let kind = match run.status {
        RunStatus::Running if at == run.started_at => "START",
        RunStatus::Running | RunStatus::Settling => "RUNNING",
        RunStatus::Succeeded => "COMPLETE",
        RunStatus::Failed => "FAIL",
        RunStatus::Cancelled => "ABORT",
    };
    let mut all = vec![ingest(context, fact, kind != "START")?];
    if let Some(bronze) = &fact.bronze {
        let job = json!({ "namespace": context.namespace, "name": all[0].job["name"] });
        let parent = json!({ "run": { "runId": run.id.to_string() }, "job": job });
        for table in &fact.silver {
            let mut event = merge(context, run, bronze, table, kind != "START").await?;
            Facet::PARENT.add(&mut event.run["facets"], parent.clone());
            all.push(event);
        }
    }
    if run.ended_at.is_some() {
        // A parent ends after its children.
        all.rotate_left(1);
    }
    Ok(all.iter().map(|event| event.at(kind, at)).collect())
}

fn event_of(context: &Context<'_>, run: &Run, job: &str, id: Uuid, kind: &str) -> Event {
    let mut event = Event::new(&context.namespace, job, id, kind, run.mode == RunMode::Streaming);
    Facet::NOMINAL_TIME
        .add(&mut event.run["facets"], json!({ "nominalStartTime": time(run.started_at) }));
    if let Some(error) = &run.error {
        event.set_error(error);
    }
    event
}

fn ingest(context: &Context<'_>, fact: &RunFact, has_counts: bool) -> Result<Event, Error> {
    let run = &fact.run;
    let stream = format!("{}.{}", fact.connector, fact.run.entity);
    if run.replay_of.is_some() {
        // The records of a replay are in Bronze already.
        return Ok(event_of(context, run, &format!("replay.{stream}"), run.id.0, "REPLAY"));
    }
    let mut event = event_of(context, run, &format!("ingest.{stream}"), run.id.0, "INGEST");
    event
        .inputs
        .push(json!({ "namespace": context.namespace, "name": format!("source.{stream}") }));
    event.outputs.extend(fact.bronze.as_ref().map(|table| context.version(table)).transpose()?);
    if has_counts {
        let counts = json!({ "rowCount": run.counts.read, "size": run.counts.bytes });
        for output in &mut event.outputs {
            Facet::WRITTEN.add(&mut output["outputFacets"], counts.clone());
        }
        Facet::READ.add(&mut event.inputs[0]["inputFacets"], counts);
    }
    Ok(event)
}

async fn merge(
    context: &Context<'_>,
    run: &Run,
    bronze: &LineageTable,
    table: &LineageTable,
    has_counts: bool,
) -> Result<Event, Error> {
    let job = format!("merge.{}", table.name);
    let mut event = event_of(context, run, &job, Uuid::new_v5(&run.id.0, job.as_bytes()), "MERGE");
    let mut input = context.version(bronze)?;
    let mut output = context.version(table)?;
    let pack = context.engine.pack(table.pack.as_deref().unwrap_or_default())?;
    let entity =
        pack.as_ref().and_then(|p| p.pack.entities().iter().find(|e| e.table() == table.name));
    if let Some(entity) = entity {
        let ledger = run.ledger.get(entity.name()).copied().unwrap_or_default();
        if has_counts {
            let read = ledger.checked.total();
            let merged = ledger.outcomes;
            Facet::READ.add(&mut input["inputFacets"], json!({ "rowCount": read }));
            Facet::METRICS
                .add(&mut input["inputFacets"], json!({ "rowCount": read, "columnMetrics": {} }));
            let written = merged.inserted + merged.updated + merged.deleted;
            Facet::WRITTEN.add(&mut output["outputFacets"], json!({ "rowCount": written }));
        }
        if run.ended_at.is_some() && ledger.checked.total() > 0 {
            let failed = match failed_rules(context, run, entity, ledger.checked).await {
                // Retrying a query that exceeds a limit would delay all later events by a day.
                Err(e) if e.code != ErrorCode::Unavailable => {
                    tracing::warn!(job, error = %e, "sending a lineage event without rule results");
                    None
                }
                failed => failed?,
            };
            Facet::ASSERTIONS.add(
                &mut input["inputFacets"],
                assertions(entity, failed.as_ref(), ledger.checked),
            );
        }
        let columns = entity.fields().iter().map(|f| (f.name.clone(), origins(entity, f, bronze)));
        let lineage = ColumnLineage { columns: columns.collect(), rows: Origins::new() };
        context.add_columns(&mut output, &lineage, |name| {
            match &entity.fields().iter().find(|field| field.name == name)?.source {
                FieldSource::Path(path, _) => Some(path.primary_text()),
                _ => None,
            }
        });
        let steps = entity.lookups().iter().flat_map(|lookup| &lookup.steps);
        for table in steps.map(|step| &step.table).collect::<BTreeSet<_>>() {
            event.inputs.push(context.dataset(Layer::Silver, table)?);
        }
    }
    event.inputs.insert(0, input);
    event.outputs.push(output);
    Ok(event)
}

/// Returns the origins of a Silver column.
fn origins(entity: &Entity, field: &FieldDef, bronze: &LineageTable) -> Origins {
    let origin = |layer, table: &str, column: &str, role| Origin {
        table: (layer, table.to_owned()),
        column: column.to_owned(),
        role,
    };
    let payload = |role| Origins::from([origin(Layer::Bronze, &bronze.name, "payload", role)]);
    let (lookup, column) = match &field.source {
        FieldSource::Tenant => return Origins::new(),
        FieldSource::Payload => return payload(Role::Identity),
        FieldSource::Id
        | FieldSource::Path(..)
        | FieldSource::FirstOf(_)
        | FieldSource::Link(_) => return payload(Role::Transformation),
        FieldSource::Lookup(lookup, column) => (lookup, column),
    };
    let mut origins =
        payload(entity.of_record(&field.name).map_or(Role::Join, |_| Role::Transformation));
    let lookup = entity.lookups().iter().find(|defined| defined.name == *lookup);
    let mut previous: Option<&str> = None;
    for step in lookup.iter().flat_map(|lookup| &lookup.steps) {
        for (column, other) in &step.on {
            origins.insert(origin(Layer::Silver, &step.table, column, Role::Join));
            origins.extend(previous.map(|table| origin(Layer::Silver, table, other, Role::Join)));
        }
        previous = Some(step.table.as_str());
    }
    origins.extend(previous.map(|table| origin(Layer::Silver, table, column, Role::Identity)));
    origins
}

/// Returns the names of the rules that any record of the run failed, or `None` if the quality
/// results no longer name them.
async fn failed_rules(
    context: &Context<'_>,
    run: &Run,
    entity: &Entity,
    counts: EntityCounts,
) -> Result<Option<BTreeSet<String>>, Error> {
    let mut failed = BTreeSet::new();
    for (column, count) in
        [("failed_rules", counts.rejected + counts.flagged), ("warnings", counts.warned)]
    {
        if count == 0 {
            continue;
        }
        let sql = format!(
            "SELECT DISTINCT unnest({column}) FROM system.data_quality_results \
             WHERE ingestion_run_id = '{}' AND entity = {}",
            run.id,
            quote::literal(entity.name())
        );
        let batches = context.session.collect(&sql).await?;
        if batches.iter().all(|batch| batch.num_rows() == 0) {
            return Ok(None);
        }
        for batch in batches {
            let names = batch.column(0).as_string_opt::<i32>();
            let names =
                names.ok_or_else(|| Error::new(ErrorCode::Internal, "rule names are not text"))?;
            failed.extend(names.iter().flatten().map(str::to_owned));
        }
    }
    Ok(Some(failed))
}

fn assertions(entity: &Entity, failed: Option<&BTreeSet<String>>, counts: EntityCounts) -> Value {
    // Values that cannot be parsed fail checks that the pack does not declare.
    let mut all: BTreeMap<&str, Value> = failed
        .into_iter()
        .flatten()
        .map(|name| (name.as_str(), json!({ "assertion": name, "success": false })))
        .collect();
    let declared = entity.rules().iter().filter(|rule| rule.kind != RuleKind::Freshness);
    let declared = declared
        .filter_map(|rule| Some((rule.name.as_str(), !failed?.contains(&rule.name), rule.kind)));
    for (name, success, kind) in
        declared.chain([("no_dead_letters", counts.rejected == 0, RuleKind::Schema)])
    {
        let severity = if kind == RuleKind::Schema { "error" } else { "warn" };
        all.insert(name, json!({ "assertion": name, "success": success, "severity": severity }));
    }
    json!({ "assertions": all.into_values().collect::<Vec<_>>() })
}
