//! The notice that lists the closed months whose figures have changed.

use std::collections::BTreeMap;

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::Calendar;
use lakewright_metrics::question::Period;

use super::Link;
use crate::web::{Context, Result, all_pages, url};

/// It is empty if there is no such month.
#[derive(Template)]
#[template(path = "analysis/close/restatements.html")]
pub(super) struct Restatements {
    months: Vec<Link>,
}

impl Restatements {
    pub async fn read(cx: &Context) -> Result<Self> {
        let request = pb::ListClosingsRequest { tenant: cx.tenant(), ..Default::default() };
        Ok(Self::among(&all_pages!(cx, list_closings, closings, request), ""))
    }

    /// Takes the revisions of all months, oldest first, and leaves out the month that is shown.
    pub fn among(closings: &[pb::Closing], shown: &str) -> Self {
        let mut newest = BTreeMap::new();
        newest.extend(closings.iter().map(|closing| (closing.month.as_str(), closing.restated)));
        newest.retain(|month, restated| *restated > 0 && *month != shown);
        let link = |month: &str| {
            let text = Period::parse(month, &Calendar::default()).ok()?.label();
            Some(Link { text, href: url("/close", &[("month", month)]) })
        };
        Self { months: newest.into_keys().rev().filter_map(link).collect() }
    }
}
