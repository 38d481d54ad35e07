//! Determines the outcome of a plan by merging its records into a scratch copy of the table.

use std::sync::Arc;
use std::time::Instant;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use lakewright_actors::pipeline::PipelineOutput;
use lakewright_actors::runs::source::build_source;
use lakewright_actors::services::erased;
use lakewright_actors::supervision::shard::intake::keep_places;
use lakewright_actors::transaction::Trial;
use lakewright_api::admin::{LoadProgress, LoadedChild, LoadedTable};
use lakewright_catalog::records::{Effect, RecordSet};
use lakewright_connector::records_path::RecordsPath;
use lakewright_proto::{Error, ShardId};
use lakewright_storage::clock::now_us;

use super::summary::{MAX_KEYS, Summary};
use crate::client::stage;
use crate::decide::counts::count_rows;
use crate::decide::{Job, Plan};
use crate::decode::input::{Batches, Input};
use crate::destination::parse;

/// Orders the records after all stored ones.
const SHARD: ShardId = ShardId(i64::MAX as u64);

fn add_reasons(summary: &mut Summary<'_>, letters: &RecordBatch, inputs: &[Input]) {
    let [locations, details, keys, entities] =
        ["location", "detail", "source_key", "entity"].map(|name| letters[name].as_string::<i32>());
    let parent = summary.parent_entity();
    let all = locations.iter().zip(details).zip(keys).zip(entities);
    let parent_letters =
        all.filter(|(_, entity)| parent.is_none() || entity.is_none() || *entity == parent);
    for (((location, detail), key), _) in parent_letters.take(MAX_KEYS) {
        let [location, detail, key] = [location, detail, key].map(Option::unwrap_or_default);
        summary.add_reason(location, detail, key, inputs);
    }
}

/// Adds the elements of a batch's lists to their child tables. Very large lists keep no rows to count.
fn count_elements(children: &mut [LoadedChild], output: &PipelineOutput) {
    for child in children {
        let lists = output.lists.iter().filter(|list| list.table == child.table);
        // Each record also has a head, which is no element.
        let elements = lists.map(|list| {
            (list.rows.num_rows() as u64)
                .saturating_sub(list.counts.accepted + list.counts.rejected)
        });
        let count: u64 = elements.sum();
        child.rows = child.rows.filter(|_| output.portions.is_empty()).map(|rows| rows + count);
    }
}

impl Job<'_> {
    /// Returns what a load would do.
    pub async fn rehearse(self, plan: &Plan) -> Result<LoadedTable, Error> {
        let mut summary = Box::pin(self.merge_trial(plan, &RecordSet::default())).await?;
        let kept = Box::pin(summary.keep_rejected(self)).await?;
        if !kept.is_empty() {
            let notices = summary.table.notices;
            summary = Box::pin(self.merge_trial(plan, &kept)).await?;
            summary.table.notices = notices;
        }
        Ok(summary.finish())
    }

    /// Merges a plan's records. A replacement leaves the `earlier` ones in effect.
    async fn merge_trial<'a>(
        self,
        plan: &'a Plan,
        earlier: &RecordSet,
    ) -> Result<Summary<'a>, Error> {
        let Self { lake, client, .. } = self;
        let name = &plan.to.name;
        let mut summary = Summary::new(plan, client);
        let pack = Arc::new(parse(&plan.target.files)?);
        // With a key, a row of the replaced file may stay, or fall back on an earlier record.
        let rebuilds = plan.to.replaced_file.is_some() && plan.target.identity.is_keyed();
        let connector = plan.to.any_connector(lake);
        let replaced = match plan.to.table.as_ref().filter(|_| plan.replaces) {
            Some(table) => Some(
                lake.services.catalog.view().scope_records(table, &connector)?.without(earlier),
            ),
            None if rebuilds => Some(plan.displaced.records.clone()),
            None => plan.slices.clone(),
        };
        let mut trial =
            Box::pin(Trial::start(&lake.services, lake.tenant, name, &pack, replaced.as_ref()))
                .await?;
        let people = erased::people(&lake.services, lake.tenant)?
            .map(|all| if plan.replaces { Arc::new(all.in_new_generation()) } else { all });
        let mut done = 0;
        summary.table.children.iter_mut().for_each(|child| child.rows = Some(0));
        for (number, (inputs, config)) in (1..).zip(self.stage(plan).await?) {
            let pipeline = plan.to.pipeline(lake, &plan.target, &plan.stream, number)?;
            let source = build_source(&lake.services, &lake.unsaved_connector(&config))?;
            let path = RecordsPath::new(inputs[0].records_path.clone());
            let shows_currencies = inputs[0].shows_currencies;
            let mut batches =
                Batches::open(&*source, &plan.stream, &path, shows_currencies).await?;
            while let Some(mut batch) = batches.next().await? {
                if let Some(table) = plan.to.table.as_ref().filter(|_| !batch.arrivals.is_empty()) {
                    let rows = pipeline.normalise(&batch, SHARD, 0, now_us())?;
                    Box::pin(keep_places(&lake.services, table.id, &rows, &mut batch)).await?;
                }
                let begun = Instant::now();
                let mut output = pipeline.normalise(&batch, SHARD, done, now_us())?;
                if let Some(people) = &people {
                    output = pipeline.suppress(people, output)?;
                }
                client.charge(begun)?;
                done += batch.records();
                let incomplete: u64 = output.lists.iter().map(|list| list.counts.rejected).sum();
                summary.incomplete += incomplete;
                count_elements(&mut summary.table.children, &output);
                summary.table.rejected += output.counts.rejected.saturating_sub(incomplete);
                summary.unmapped += output.counts.unmapped;
                add_reasons(&mut summary, &output.dead_letters, inputs);
                output.entities.retain(|rows| rows.table == *name);
                summary.table.flagged +=
                    output.entities.iter().map(|e| e.counts.flagged).sum::<u64>();
                Box::pin(trial.apply(output.entities.into_iter().map(Into::into).collect()))
                    .await?;
                client.progress(LoadProgress { done, ..stage("loading", name, plan.records) });
            }
            batches
                .notices
                .iter()
                .for_each(|notice| summary.alert(notice.kind, notice.message.clone(), inputs));
        }
        summary.table.read += if plan.summary.documents > 0 { plan.records } else { done };
        summary.add_outcomes(Box::pin(trial.finish()).await?);
        if plan.slices.is_some() || rebuilds {
            let LoadedTable { inserted, updated, deleted, unchanged, .. } = summary.table;
            summary.set_slice_effect(Effect { inserted, updated, deleted, unchanged }, 0);
        }
        if plan.slices.is_some() && summary.table.slice.starts_with("column:") {
            summary.notice("the counts omit the rows that the values of the slice replace");
        }
        if !rebuilds {
            summary.table.deleted += count_rows(lake, &plan.to, &plan.displaced.records).await?;
        }
        Ok(summary)
    }
}
