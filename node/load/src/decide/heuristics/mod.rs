//! Guesses what the files of a load mean for a table without a slice, as every release has.
//! Planning enters it in two places, and a table with a slice bypasses both.

mod copies;
mod deliveries;
pub(super) mod overwrite;
mod repeats;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_connector::delivery::content_id;
use lakewright_proto::Error;

use super::ledger::{name_inputs, SAMPLE};
use super::{Examined, Job};
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::Destination;

/// The maximum number of repeated files that a notice names.
const MAX_REPEATS: usize = 5;

impl Job<'_> {
    /// Names the inputs. Returns those to load, and the number of records in the others.
    pub(super) async fn select(
        self,
        group: &mut Group,
        to: &Destination,
        found: &mut Examined,
    ) -> Result<(Vec<Input>, u64), Error> {
        let is_keyless = found.identity == Identity::Position;
        for input in group.inputs.iter_mut().filter(|input| input.file.path.is_some()) {
            input.content = Some(content_id(input.file.hash, &input.file.origin.partitions));
        }
        let is_sampled = is_keyless || found.identity == Identity::Record;
        if is_sampled {
            for (input, sample) in group.inputs.iter_mut().zip(&found.samples) {
                input.sample = sample.0.iter().copied().take(SAMPLE).collect();
            }
        }
        let owners = name_inputs(self.lake, to, found.identity, &mut group.inputs).await?;
        // The same content has other records at another path.
        let rereads = self.options.replace && !self.options.records_path.is_empty();
        let reload = self.options.reload || rereads;
        let mut repeats = match reload {
            true => vec![false; group.inputs.len()],
            false => repeats::find(to, &group.inputs, found, &owners, self.options),
        };
        let mut doubts = Box::pin(self.judge(&mut group.inputs, to, found, &mut repeats)).await?;
        let mut resemblance = None;
        if is_keyless && to.rows() > 0 && !reload && !self.options.replace {
            let compare = copies::find(self.lake, to, &group.inputs, found, &mut repeats);
            resemblance = Box::pin(compare).await.map_err(|e| {
                let why = format!("cannot compare the files with those loaded before: {e}");
                Error::new(e.code, format!("{why}; pass --reload to load them regardless"))
            })?;
        }
        let adds_all = matches!(found.identity, Identity::Appended | Identity::Record);
        if adds_all && to.rows() > 0 && doubts.is_empty() && !self.options.replace {
            let compare = copies::find_appended(self.lake, to, &group.inputs, found, &repeats);
            doubts.extend(Box::pin(compare).await.unwrap_or_else(|e| {
                Some(format!("warning: cannot compare the files with those loaded before: {e}"))
            }));
        }
        found.repeated_file = resemblance.as_ref().map(|old| old.file.clone());
        found.notices.extend(
            resemblance
                .map(|old| old.warning)
                .into_iter()
                .chain(doubts)
                .reduce(|a, b| format!("{a}\n{b}")),
        );
        let (mut inputs, mut repeated, mut skipped) = (Vec::new(), 0, Vec::new());
        for ((input, is_repeat), records) in group.inputs.iter().zip(repeats).zip(&found.records) {
            if is_repeat {
                repeated += records;
                skipped.push(input.shown());
            } else {
                inputs.push(input.clone());
            }
        }
        skipped.dedup();
        if !skipped.is_empty() {
            let more = skipped.split_off(skipped.len().min(MAX_REPEATS)).len();
            found.notices.push(format!(
                "skipped {}{}: the same content is already loaded; pass --reload to load it again",
                skipped.join(", "),
                if more > 0 { format!(" and {more} more files") } else { String::new() }
            ));
        }
        Ok((inputs, repeated))
    }
}
