//! What the figures of a page lack and how fresh they are, stated once for all of its blocks.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use askama::Template;
use futures::FutureExt as _;
use lakewright_metrics::question::Omission;
use lakewright_proto::Action;

use super::answer::Answer;
use super::run::{Done, Runner};
use crate::analysis::ask::{omitted_customers, rates_href};
use crate::analysis::result::in_place;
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
    is_viewer: bool,
    /// The tables of all blocks.
    pub read: Passport,
}

/// Returns the omission that stands for a block. That of an unknown total comes first.
pub(super) fn main_omission(answer: &Answer) -> Option<&Omission> {
    let list = &answer.omissions.as_ref()?.list;
    list.iter().min_by_key(|omission| (!omission.is_unknown(), Reverse(omission.rows() as u64)))
}

impl Caveats {
    pub async fn of(runner: &Runner<'_>, done: &[Done]) -> Result<Self> {
        let mut all = Self { is_viewer: !runner.cx.can(Action::QueryData), ..Self::default() };
        let mut jobs = Vec::new();
        let mut currencies = BTreeSet::new();
        for answer in done.iter().filter_map(Done::answer) {
            let passport = &answer.result.passport;
            all.notices.extend(passport.notices.iter().cloned());
            all.read.tables.extend(passport.tables.iter().cloned());
            if let Some((ask, main)) = answer.query.bound.as_ref().zip(main_omission(answer)) {
                all.omissions.insert(main.to_string());
                jobs.push(omitted_customers(runner.cx, ask).boxed());
            }
            let omissions = answer.omissions.iter().flat_map(|own| &own.list);
            currencies.extend(omissions.flat_map(Omission::currencies).cloned());
        }
        for found in runner.together(jobs).await {
            // Without its customers, the omission is still reported.
            let concerned = in_place(found)?.0.unwrap_or_default();
            all.customers.customers.extend(concerned.customers);
            all.customers.is_partial |= concerned.is_partial;
        }
        all.currencies = Omission::list_currencies(&currencies);
        all.rates = rates_href(runner.cx, &Vec::from_iter(currencies));
        Ok(all)
    }
}
