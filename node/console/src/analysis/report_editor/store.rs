//! Reads and saves reports through the admin API.

use lakewright_api::admin as pb;
use lakewright_metrics::report::Report;
use tonic::Code;

use crate::analysis::clip;
use crate::web::{Context, Error, Result, segment};

/// Leaves room for the ending of a copy's title.
const COPIED_TITLE_CHARS: usize = 88;

pub(super) fn address(id: &str) -> String {
    format!("/reports/{}", segment(id))
}

pub(super) async fn list(cx: &Context) -> Result<Vec<pb::Report>> {
    let request = pb::ListReportsRequest { tenant: cx.tenant(), ..Default::default() };
    Ok(lakewright_api::whole_list!(cx.admin(), list_reports, reports, request)?
        .into_inner()
        .reports)
}

pub(super) async fn get(cx: &Context, id: &str) -> Result<pb::Report> {
    let request =
        pb::ReportRequest { tenant: cx.tenant(), id: id.to_owned(), ..Default::default() };
    Ok(cx.admin().get_report(request).await?.into_inner())
}

/// Replaces the version of a report that has `etag`. Without an ID, it creates a report.
pub(super) async fn save(cx: &Context, id: &str, etag: &str, new: &Report) -> Result<pb::Report> {
    new.validate()?;
    let request = pb::SaveReportRequest {
        tenant: cx.tenant(),
        id: id.to_owned(),
        definition: new.to_yaml()?,
        etag: etag.to_owned(),
        ..Default::default()
    };
    match cx.admin().save_report(request).await {
        // The API also offers to replace it, which these forms cannot do.
        Err(status) if status.code() == Code::AlreadyExists => {
            let message = format!("you have already saved {}; choose another title", new.title);
            Err(Error::new(Code::AlreadyExists, message))
        }
        saved => Ok(saved?.into_inner()),
    }
}

/// Creates a private report that has an unused title, and no place in the menu or on Home.
pub(super) async fn save_copy(cx: &Context, original: Report) -> Result<pb::Report> {
    let listed = list(cx).await?;
    let stem = clip(&original.title, COPIED_TITLE_CHARS);
    let mut copy = Report { position: None, is_shared: false, ..original };
    for number in 1.. {
        if listed.iter().all(|other| other.title != copy.title) {
            break;
        }
        copy.title = match number {
            1 => format!("{stem} (copy)"),
            _ => format!("{stem} (copy {number})"),
        };
    }
    copy.blocks.iter_mut().for_each(|block| block.headline.clear());
    save(cx, "", "", &copy).await
}
