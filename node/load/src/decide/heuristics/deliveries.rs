//! Decides what each file of a load means, by the ledger of its table.

use std::collections::HashSet;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::{new_pack, Stored};
use lakewright_catalog::records::{Disposition, LoadedFile, MAX_DELIVERIES};
use lakewright_connector::delivery::heuristics::{decide, Decision, Facts, Likeness};
use lakewright_connector::delivery::names::uploaded_name;
use lakewright_connector::delivery::{Delivered, Doubt, Ledger, Policy};
use lakewright_connector::RawBatch;
use lakewright_proto::Error;
use lakewright_storage::clock::now_us;
use xxhash_rust::xxh3::xxh3_64;

use crate::decide::ledger::may_share_path;
use crate::decide::{Examined, Job};
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::invalid;
use crate::upload::size;

/// Returns the hashes of an input's records that are in the ledger's samples.
async fn known_records(input: &Input, ledger: &Ledger) -> Result<HashSet<u32>, Error> {
    let mut known = HashSet::new();
    let take = |batch: RawBatch| {
        let hashes = batch.payload.iter().flatten().map(|record| xxh3_64(record) as u32);
        known.extend(hashes.filter(|hash| ledger.samples(*hash)));
        Ok(true)
    };
    input.read(take).await?;
    Ok(known)
}

fn remedy(doubt: &Doubt) -> &'static str {
    match doubt {
        Doubt::Order(_) => "load the files one at a time, oldest first",
        Doubt::Equals(_) | Doubt::Outdated(_) | Doubt::Foreign(_) => "pass --reload to load it",
        Doubt::Namesake | Doubt::Repeats(_) | Doubt::Overwrites(_) | Doubt::Rewrites(_) => {
            "pass --mode append if every file adds its records, --slice table, folder or column:NAME \
             if it replaces those rows, --key COLUMNS to merge on a key, or \
             --replace with only the latest file; `lakewright undo TABLE --list --files` lists the \
             files that can be taken back"
        }
    }
}

impl Job<'_> {
    fn policy(self, to: &Destination, found: &Examined) -> Result<Policy, Error> {
        let stored = match &to.stored {
            Some(stored) => stored.clone(),
            None => Stored::new(new_pack(&found.table, found.identity), &to.name, None)?,
        };
        let mut policy = to.policy(&stored.entity, found.identity);
        let is_chosen = self.options.replace || found.identity == Identity::Appended;
        policy.is_declared |= is_chosen;
        policy.takes_corrections &= !is_chosen;
        if self.options.replace && to.disposition() == Some(Disposition::Replace) {
            policy.disposition = Disposition::Replace;
        }
        Ok(policy)
    }

    /// Decides what each input does. `skipped` marks the copies of loaded files, and receives the
    /// result. Returns the doubts that do not stop the load.
    pub(super) async fn judge(
        self,
        inputs: &mut [Input],
        to: &Destination,
        found: &Examined,
        skipped: &mut [bool],
    ) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        if self.options.append {
            return Ok(notices);
        }
        let (policy, mut ledger) = (self.policy(to, found)?, Ledger::clone(&to.ledger));
        if !ledger.forgotten.is_empty() && !self.options.reload && !self.options.replace {
            notices.push(format!(
                "only the last {MAX_DELIVERIES} files of the watched folder were compared; a copy or \
                 another version of an older one is loaded as a new file"
            ));
        }
        // A folder chooses its samples differently, so they are compared with all records.
        let is_watched =
            ledger.files().iter().any(|old| !old.is_loaded && !old.file.sample.is_empty());
        let rewritten: HashSet<_> =
            inputs.iter().filter(|own| own.is_rewritten).map(Input::listed_name).collect();
        for at in 0..inputs.len() {
            let input = &inputs[at];
            let Some(path) = &input.file.path else { continue };
            let (content, sample) = (input.content, input.sample.clone());
            let file = LoadedFile {
                name: input.listed_name(),
                size: size(path),
                content,
                sample,
                ..LoadedFile::default()
            };
            let name = uploaded_name(&file.name);
            let (loaded, is_own) = (
                ledger.twin(&name, &file, true),
                ledger.named(&name).is_some_and(|old| old.is_loaded),
            );
            let twin = match skipped[at] {
                true => loaded,
                false => {
                    ledger.twin(&name, &file, false).filter(|_| !is_own && !self.options.replace)
                }
            };
            let is_added = loaded.is_none() && !input.is_rewritten;
            let is_compared = !skipped[at]
                && input.file.origin.partitions.is_empty()
                && policy.compares_records();
            let known = match is_compared {
                true if is_watched => known_records(input, &ledger).await?,
                true => found.samples[at].0.iter().map(|hash| *hash as u32).collect(),
                false => HashSet::new(),
            };
            let repeated = ledger
                .repeated(&known)
                .filter(|old| is_added && !rewritten.contains(&old.file.name));
            let namesake = ledger
                .namesake(&name, &file, &known, |old| may_share_path(input, old))
                .filter(|_| is_compared);
            // The run finds the place of a file that is merged.
            let place =
                (at + 1 == inputs.len()).then(|| ledger.place(&name, false, now_us())).flatten();
            let facts = Facts {
                name: &name,
                twin: twin.map(|old| old.name.as_str()),
                repeated: repeated.map(|old| old.name.as_str()),
                place: place.as_ref(),
                rival: input.rival.as_deref().filter(|_| found.is_ordered() && !skipped[at]),
                unrelated: None,
                namesake: namesake.as_ref().map(|old| old.likeness),
            };
            // `--reload` settles every doubt, and brings back a version that was corrected.
            let edited = facts
                .namesake
                .filter(|own| *own != Likeness::Different)
                .and(Some(Likeness::Edited));
            let facts = match self.options.reload {
                true => Facts { name: &name, namesake: edited, ..Facts::default() },
                false => facts,
            };
            let decision = match decide(policy, &facts) {
                // The members of an archive are skipped together or not at all.
                _ if at > 0 && inputs[at - 1].name == input.name && facts.rival.is_none() => {
                    skipped[at] = skipped[at - 1];
                    Decision::Apply
                }
                Decision::Ask(doubt) => {
                    skipped[at] = false;
                    self.settle(to, input, &doubt, &mut notices).await?
                }
                decided => decided,
            };
            skipped[at] |= decision == Decision::Skip;
            if skipped[at] && facts.namesake == Some(Likeness::Outdated) {
                notices.push(format!("warning: {} was corrected after it was loaded, and the table keeps the correction", input.shown()));
            }
            if let Some(old) = namesake.filter(|_| decision == Decision::Correct) {
                inputs[at].corrects = old.records;
            }
            if !skipped[at] {
                ledger.add(Delivered { name, file, is_loaded: true, ..Delivered::default() });
            }
        }
        Ok(notices)
    }

    /// Decides about an ambiguous file. A script gets a warning and what earlier releases did with
    /// the file, unless the table's mode was chosen.
    async fn settle(
        self,
        to: &Destination,
        input: &Input,
        doubt: &Doubt,
        notices: &mut Vec<String>,
    ) -> Result<Decision, Error> {
        let (what, remedy) = (format!("{} {doubt}", input.shown()), remedy(doubt));
        let is_equal = matches!(doubt, Doubt::Equals(_));

        if self.options.interactive && !self.options.dry_run {
            let question = match doubt {
                Doubt::Order(_) => "Is it the later one (y) or not (n)?",
                Doubt::Namesake => "Does it replace that file (y) or add to it (n)?",
                _ => "Load it (y) or not (n)?",
            };
            let is_yes = self.client.ask(format!("{what}. {question}"), ["y", "n"]).await?;
            match (doubt, is_yes) {
                (Doubt::Namesake, true) => return Ok(Decision::Correct),
                (Doubt::Namesake, false) | (_, true) => return Ok(Decision::Apply),
                (Doubt::Equals(_), false) => return Ok(Decision::Skip),
                _ => {}
            }
        } else if is_equal || to.disposition().is_none() || self.options.dry_run {
            notices.push(format!("warning: {what}; {remedy}"));
            return Ok(if is_equal { Decision::Skip } else { Decision::Apply });
        }
        Err(invalid(format!("nothing was loaded, because {what}; {remedy}")))
    }
}
