//! The help page, which leads from a task to its command and its page of the manual.

use askama::Template;

use crate::web::{Context, Page, Response, Result};

const TASKS: &[(&str, &str, &str)] = &[
    ("Load a file", "load", "docs/guides/load.md"),
    ("Undo a load", "undo", "docs/guides/undo.md"),
    ("Rename or delete a table", "table", "docs/guides/table-changes.md"),
    ("Connect an AWS account", "connector", "docs/guides/sources/aws-credentials.md"),
    ("Fix rejected records", "deadletter", "docs/guides/dead-letters.md"),
    ("Query a metric", "metric", "docs/guides/metric-queries.md"),
    ("Connect a BI tool", "token", "docs/guides/clients/bi-tools.md"),
    ("Diagnose a problem", "status", "docs/operations/troubleshooting.md"),
];

#[derive(Template)]
#[template(path = "management/help.html")]
struct Help {
    tasks: &'static [(&'static str, &'static str, &'static str)],
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    cx.render(Page::new("help", "Help"), &Help { tasks: TASKS })
}
