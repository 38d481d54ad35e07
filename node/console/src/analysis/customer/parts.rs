//! A page that is made of several queries, any of which may fail.

use std::collections::BTreeSet;

use tonic::Code;

use crate::analysis::result::ResultSet;
use crate::analysis::result::passport::Passport;
use crate::web::Result;

#[derive(Default)]
pub(super) struct Parts {
    /// What is missing from the page, and why.
    pub notes: Vec<String>,
    /// The caveats and tables of all queries.
    pub passport: Passport,
}

impl Parts {
    /// Keeps the caveats of a part of the page, or notes why it is missing.
    pub fn admit(&mut self, part: &str, result: Result<ResultSet>) -> Result<Option<ResultSet>> {
        let result = match result {
            Err(e) if e.code == Code::Unauthenticated => return Err(e),
            Err(e) => {
                self.notes.push(format!("{part} is not shown: {e}"));
                return Ok(None);
            }
            Ok(result) => result,
        };
        let passport = &mut self.passport;
        passport.is_restricted = result.passport.is_restricted;
        passport.snapshot = result.passport.snapshot;
        passport.tables.extend(result.passport.tables.iter().cloned());
        passport.notices = Vec::from_iter(BTreeSet::from_iter(
            passport.notices.iter().chain(&result.passport.notices).cloned(),
        ));
        Ok(Some(result))
    }
}
