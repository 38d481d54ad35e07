//! Describes the build of a mart from the state of its round.

use std::sync::Arc;

use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_catalog::records::{GoldBuild, GoldInput, KeptFiles};
use lakewright_proto::Error;
use lakewright_query::marts::StagedMart;

use super::{Node, Round};
use crate::plan::day;
use crate::refresh::verify;
use crate::task::{KnownInputs, Mode, Task};

impl Round {
    /// Returns `None` if the mart needs no build, or an upstream mart or table is not current.
    pub(super) fn task(
        &self,
        at: usize,
        mode: Mode,
        staged: Vec<Arc<StagedMart>>,
    ) -> Result<Option<Task>, Error> {
        let node = &self.nodes[at];
        let current = self.current();
        let shape = node.shape.clone()?;
        let is_ready = node.rebuilding.is_empty() && node.upstream.iter().all(|i| current[*i]);
        if current[at] && mode != Mode::Full || !is_ready {
            return Ok(None);
        }
        // A repeatable mart depends on other packs only through an input that its builds record.
        let is_unchecked = mode == Mode::Auto && shape.uses_definitions && !shape.is_repeatable;
        let inputs = self.inputs(at);
        let mut known_inputs = KnownInputs { has_date: shape.is_dated, ..KnownInputs::default() };
        if let Some(last) = &node.last {
            known_inputs.are_unchanged = shape.is_repeatable
                && last.refresh.is_some()
                && self.are_unchanged(at, last, &inputs);
            known_inputs.has_moved_day =
                node.upstream.iter().any(|i| has_moved_day(&self.nodes[*i], last));
        }
        let builds: Vec<_> = self.nodes.iter().map(|node| node.last.as_ref()).collect();
        Ok(Some(Task {
            tenant: self.tenant,
            pack: Arc::clone(&node.pack),
            mart: node.mart.clone(),
            now: self.now,
            snapshot: self.snapshot,
            inputs,
            inputs_known: known_inputs,
            staged,
            mode: if is_unchecked { Mode::Unchecked } else { mode },
            is_repeatable: shape.is_repeatable,
            has_own_day: shape.schema.index_of(COLUMN).is_ok(),
            verifies: verify::due(&builds, day(self.now)).contains(&at),
        }))
    }

    /// Returns whether each input is as `last` read it, or a mart whose build changed no row.
    fn are_unchanged(&self, at: usize, last: &GoldBuild, inputs: &[GoldInput]) -> bool {
        let is_same = |(before, after): (&GoldInput, &GoldInput)| {
            let mut upstream = self.nodes[at].upstream.iter().map(|i| &self.nodes[*i]);
            before == after
                || before.table == after.table
                    && upstream.any(|node| node.unchanged_since.as_ref() == Some(before))
        };
        last.inputs.len() == inputs.len() && last.inputs.iter().zip(inputs).all(is_same)
    }
}

/// Returns whether rows of an upstream mart have changed whose files have the date of an earlier day.
fn has_moved_day(upstream: &Node, reader: &GoldBuild) -> bool {
    let Some(output) = &upstream.output else { return false };
    let read = reader.inputs.iter().find(|input| input.table == output.table);
    let was_shared = |kept: KeptFiles| match kept.until {
        None => output.is_staged() && upstream.unchanged_since.is_none(),
        Some(until) => read.is_none_or(|read| read.looked_up < until),
    };
    upstream.kept.is_some_and(was_shared)
}
