//! Compares the members of an archive with each other. The ledger knows only the whole archive.

use lakewright_catalog::records::{Disposition, Question};
use lakewright_connector::delivery::{Incoming, Ledger, Policy, decide};
use lakewright_connector::suspects::Watched;

use super::Engine;
use crate::files::decode::open::open;
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{FileError, SourceFile};

/// The members that are compared, which bounds the memory of their surveys.
const MAX_MEMBERS: usize = 200;

impl Engine {
    /// Returns the question that holds an archive, if one of its members could double the rows of
    /// another. Any rule treats it as a whole, so the question is about the file.
    pub(super) fn compare_members(
        &self,
        policy: &Policy,
        now: &FileInfo,
    ) -> Result<Option<Question>, FileError> {
        if policy.is_confirmed || policy.is_forced || !now.name.to_lowercase().ends_with(".zip") {
            return Ok(None);
        }
        let members = match self.survey_members(now) {
            Err(fault @ FileError::Transient(_)) => return Err(fault),
            // The real reading reports any damage.
            members => members.unwrap_or_default(),
        };
        let choice = decide(policy, &Ledger::default(), &members, &|_| false).question;
        let effect = if policy.is_keyed { Disposition::Merge } else { Disposition::Append };
        Ok(choice.map(|choice| {
            let reason = format!("its member {} {}", choice.file, choice.reason);
            Question::about_file(now.name.clone(), reason, effect)
        }))
    }

    fn survey_members(&self, listed: &FileInfo) -> Result<Vec<Incoming>, FileError> {
        let mut members = Vec::<Incoming>::new();
        let watched = self.suspect(listed);
        let is_set_aside = watched.is_some_and(|watched| watched.is_set_aside());
        let Some(examine) = self.intake.examiner.as_ref().filter(|_| !is_set_aside) else {
            return Ok(members);
        };
        let _decoding = watched.as_ref().map(Watched::decode_blocking);
        let version = SourceFile::open(&self.listing.root, listed)?;
        let (mut c, _) =
            open(version, listed.name.clone(), &self.config, &self.stream, listed, None)?;
        let mut has_more = true;
        while has_more && members.len() < MAX_MEMBERS {
            let label = c.label.clone();
            let path = label.trim_end_matches('@').to_owned();
            let mut member = Incoming { path, ..Incoming::default() };
            while has_more && c.label == label {
                if member.survey.is_full() {
                    has_more = c.next_member(&self.config, &self.stream, &mut Vec::new())?;
                    continue;
                }
                let (batch, continues) = self.next_sample(&mut c)?;
                batch.iter().for_each(|batch| examine(batch, &mut member.survey));
                has_more = continues;
            }
            member.records = member.survey.count();
            members.push(member);
        }
        Ok(members)
    }
}
