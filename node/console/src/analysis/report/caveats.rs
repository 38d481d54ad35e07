//! What the figures of a page lack and how fresh they are, stated once for all of its blocks.

use std::collections::BTreeSet;

use askama::Template;
use lakewright_metrics::question::Omission;
use lakewright_metrics::report::Link;

use lakewright_reports::task::Done;

use super::answers::Answers;
use crate::analysis::ask::{concerned, rates_href};
use crate::analysis::result::passport::{Concerned, Passport};
use crate::web::Result;

#[derive(Default, Template)]
#[template(path = "analysis/report/caveats.html")]
pub(super) struct Caveats {
    pub notices: BTreeSet<String>,
    /// What each block lacks.
    pub omissions: BTreeSet<String>,
    pub customers: Concerned,
    /// The currencies that lack a rate, and the page that adds them.
    currencies: String,
    rates: String,

    /// The tables of all blocks.
    pub read: Passport,
}

impl Caveats {
    pub fn of(answers: &Answers<'_>, done: &[Done]) -> Result<Self> {
        let mut all = Self::default();
        let mut currencies = BTreeSet::new();
        let has_pages = answers.can_open(Link::Customer);
        for answer in done.iter().filter_map(Done::answer) {
            let passport = Passport::parse(answer.result.passport.json.as_bytes())?;
            all.notices.extend(passport.notices);
            all.read.tables.extend(passport.tables);
            all.omissions.extend(answer.notes.main_omission().map(ToString::to_string));
            currencies.extend(answer.notes.omitted().flat_map(Omission::currencies).cloned());
            let customers = concerned(&answer.notes, None, has_pages);
            all.customers.customers.extend(customers.customers);
            all.customers.is_partial |= customers.is_partial;
        }
        all.currencies = Omission::list_currencies(&currencies);
        all.rates = rates_href(answers.cx, &Vec::from_iter(currencies));
        Ok(all)
    }
}
