//! The events of a mart's build.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::records::BuildFact;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::LoadedPack;
use lakewright_query::marts::{ColumnLineage, Origin, Origins, Role, stored_table};
use lakewright_storage::pack::{Clustering, Mart};
use serde_json::{Value, json};

use super::dataset::Context;
use super::event::{Event, Facet, time};

/// Returns the tables that a mart reads and the origins of its columns.
async fn trace(
    context: &Context<'_>,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<(Vec<(Layer, String)>, ColumnLineage), Error> {
    let session = context.session.with_empty_marts()?.for_mart(pack, mart)?;
    let planned = session.plan(&mart.sql).await?;
    let mut lineage = session.column_lineage(&planned).await?;
    if mart.clustering.is_some() {
        // The query is only the input of the clustering.
        let all = lineage.columns.drain(..).flat_map(|(_, origins)| origins);
        let all: Origins =
            all.map(|o| Origin { role: o.role.max(Role::Aggregation), ..o }).collect();
        lineage.columns =
            Clustering::schema().fields().iter().map(|f| (f.name().clone(), all.clone())).collect();
    }
    Ok((session.tables_of(&planned)?, lineage))
}

/// Returns the start and the end of a build that ended at `at`.
pub(super) async fn events(
    context: &Context<'_>,
    fact: &BuildFact,
    at: i64,
) -> Result<Vec<Value>, Error> {
    let layer = fact.table.layer;
    let name = fact.table.name.as_str();
    let pack = match &fact.lineage {
        Some(key) => context.engine.lineage(key)?,
        None => context.engine.pack(fact.table.pack.as_deref().unwrap_or_default())?,
    };
    let definition = pack.as_ref().and_then(|pack| Some((pack, pack.mart(layer, name)?)));
    if definition.is_none() && layer == Layer::Platinum {
        // A search index.
        return Ok(Vec::new());
    }
    let job = format!("mart.{layer}.{name}");
    let mut event = Event::new(&context.namespace, &job, context.run_id(&job, at), "MART", false);
    let mut output = context.dataset(layer, name)?;
    let mut reads: BTreeSet<_> = fact.inputs.iter().map(|t| (t.layer, t.name.clone())).collect();
    if let Some((pack, mart)) = definition {
        Facet::SQL
            .add(&mut event.job["facets"], json!({ "query": mart.sql, "dialect": "postgres" }));
        match trace(context, pack, mart).await {
            Ok((tables, lineage)) => {
                reads.extend(
                    tables
                        .iter()
                        .map(|(layer, name)| (*layer, stored_table(*layer, name).to_owned())),
                );
                context.add_columns(&mut output, &lineage, |_| None);
            }
            Err(e) if e.code == ErrorCode::Unavailable => return Err(e),
            // The query is invalid, or its tables have changed since the build.
            Err(e) => {
                tracing::warn!(job, error = %e, "sending a lineage event without column lineage")
            }
        }
    }
    for (layer, name) in reads {
        event.inputs.push(match fact.inputs.iter().find(|t| t.layer == layer && t.name == name) {
            Some(table) => context.version(table)?,
            None => context.dataset(layer, &name)?,
        });
    }
    if let (Ok(built), Layer::Gold) = (&fact.outcome, layer) {
        let day = i64::from(built.date) * DAY_US;
        let nominal =
            json!({ "nominalStartTime": time(day), "nominalEndTime": time(day + DAY_US) });
        Facet::NOMINAL_TIME.add(&mut event.run["facets"], nominal);
    }
    event.outputs.push(output);
    let start = event.at("START", at.saturating_sub(fact.took_us));
    let built = match &fact.outcome {
        Ok(built) => built,
        Err(error) => {
            event.set_error(error);
            return Ok(vec![start, event.at("FAIL", at)]);
        }
    };
    let output = &mut event.outputs[0];
    Facet::VERSION
        .add(&mut output["facets"], json!({ "datasetVersion": fact.table.version.to_string() }));
    if !built.is_incremental {
        let change = if built.is_first { "CREATE" } else { "OVERWRITE" };
        Facet::LIFECYCLE.add(&mut output["facets"], json!({ "lifecycleStateChange": change }));
    }
    let written = json!({ "rowCount": built.rows, "size": built.bytes, "fileCount": built.files });
    Facet::WRITTEN.add(&mut output["outputFacets"], written);
    Ok(vec![start, event.at("COMPLETE", at)])
}
