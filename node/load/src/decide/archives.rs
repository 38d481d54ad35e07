//! Compares the members of an archive with each other. The ledger knows only the whole archive.

use lakewright_actors::pipeline::Pipeline;
use lakewright_catalog::records::{Question, Rule, Slice};
use lakewright_connector::delivery::{
    Answer, Choice, Delivered, Incoming, Ledger, Outcome, Plan, Policy, decide,
};
use lakewright_proto::Error;

use super::Job;
use crate::decode::input::{Input, full_path};
use crate::invalid;

/// What the members of an archive do to each other.
#[derive(Default)]
pub(super) struct Members {
    /// The places of those that a later one replaces.
    pub outdated: Vec<usize>,
    /// The question that has to be answered first.
    pub question: Option<Choice>,
}

fn decide_alone(policy: &Policy, members: &[Incoming]) -> Plan {
    decide(policy, &Ledger::default(), members, &|_: &Delivered| false)
}

impl Job<'_> {
    /// Compares members, each of which has this many records.
    pub(super) async fn compare_members(
        self,
        policy: Policy,
        pipeline: &Pipeline,
        members: &[(&Input, u64)],
    ) -> Result<Members, Error> {
        let mut files = Vec::new();
        for (input, records) in members {
            let path = full_path(input).to_string_lossy().into_owned();
            let mut file = Incoming { path, records: *records, ..Incoming::default() };
            self.survey(pipeline, &policy, input, &mut file.survey).await?;
            files.push(file);
        }
        if policy.rule == Rule::Replace(Slice::Table) {
            let mut exports = decide_alone(&policy, &files).deliveries;
            for export in &exports {
                if let Outcome::Held(Question { file, reason, .. }) = &export.outcome {
                    return Err(invalid(format!(
                        "cannot load {file}, because {reason}; extract the latest export and load it"
                    )));
                }
            }
            exports.retain(|export| matches!(export.outcome, Outcome::Outdated(_)));
            let outdated = exports.into_iter().flat_map(|export| export.files).collect();
            return Ok(Members { outdated, question: None });
        }
        let rule = if policy.is_keyed { Rule::Merge } else { Rule::Append };
        let mut question =
            decide_alone(&Policy { rule, is_confirmed: false, ..policy }, &files).question;
        if let Some(Choice { file, reason, .. }) = question.as_ref().filter(|_| policy.is_confirmed)
        {
            return Err(invalid(format!(
                "nothing was loaded, because {file} {reason}, and an archive replaces its slice as \
                 a whole; extract its files and load those"
            )));
        }
        if let Some(choice) = &mut question {
            let is_whole =
                |answer: &Answer| matches!(answer, Answer::Append | Answer::Merge | Answer::Table);
            choice.answers.retain(|(answer, _)| is_whole(answer));
        }
        Ok(Members { outdated: Vec::new(), question })
    }
}
