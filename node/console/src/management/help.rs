//! The help page, which leads from a task to its page.

use askama::Template;
use lakewright_proto::Action;

use crate::web::{Context, Page, Response, Result};

struct Task {
    title: &'static str,
    how: &'static str,
    action: &'static str,
    href: &'static str,
    needs: Action,
}

const TASKS: &[Task] = &[
    Task {
        title: "Load a file",
        how: "Drop it on any page, check the preview, and load it.",
        action: "Load files",
        href: "/load",
        needs: Action::ManageConnectors,
    },
    Task {
        title: "Connect AWS or a CRM",
        how: "Choose the source, and follow its form.",
        action: "Connect a source",
        href: "/new-connector",
        needs: Action::ManageConnectors,
    },
    Task {
        title: "Count, total or pivot a table",
        how: "Open the table and choose Explore.",
        action: "Choose a table",
        href: "/tables",
        needs: Action::RunQueries,
    },
    Task {
        title: "See why a figure changed",
        how: "Open its metric and choose Compare periods.",
        action: "Choose a metric",
        href: "/metrics",
        needs: Action::CompareMetrics,
    },
    Task {
        title: "Follow one customer",
        how: "Its contracts, invoices and payouts are on one timeline.",
        action: "Find a customer",
        href: "/customers",
        needs: Action::RunQueries,
    },
    Task {
        title: "Build your own report",
        how: "Copy a report, or choose Add to report on a metric, query or table.",
        action: "Open the reports",
        href: "/reports",
        needs: Action::RunQueries,
    },
    Task {
        title: "Send a report by e-mail every week or month",
        how: "Open the report and choose E-mail.",
        action: "Choose a report",
        href: "/reports",
        needs: Action::RunQueries,
    },
    Task {
        title: "Get a message about a figure",
        how: "Save its chart, and choose Watch.",
        action: "Open your charts",
        href: "/saved",
        needs: Action::RunQueries,
    },
    Task {
        title: "Reconcile payouts and close a month",
        how: "A closed month reports every later change.",
        action: "Choose a month",
        href: "/close",
        needs: Action::CloseMonths,
    },
    Task {
        title: "Undo a load, or delete a table",
        how: "Open the table and choose Undo or change.",
        action: "Choose a table",
        href: "/tables",
        needs: Action::ManagePacks,
    },
    Task {
        title: "Fix rejected records",
        how: "Each shows the value at fault.",
        action: "Review them",
        href: "/dead-letters",
        needs: Action::ReadRawData,
    },
    Task {
        title: "Connect a BI tool or an assistant",
        how: "It signs in with a token of yours.",
        action: "Create a token",
        href: "/tokens",
        needs: Action::ManageOwnTokens,
    },
    Task {
        title: "Give a colleague access",
        how: "Invite them. For a viewer, then choose Data access.",
        action: "Open the users",
        href: "/users",
        needs: Action::ManageUsers,
    },
    Task {
        title: "Hide rows or columns from viewers",
        how: "Give the table a row rule or a mask, and preview its effect.",
        action: "Open the rules",
        href: "/rules",
        needs: Action::ManageAccess,
    },
    Task {
        title: "See who changed or read something",
        how: "The audit log has changes, and the access log has queries and sign-ins.",
        action: "Search the audit log",
        href: "/audit",
        needs: Action::ReadAudit,
    },
];

#[derive(Template)]
#[template(path = "management/help.html")]
struct Help {
    tasks: Vec<&'static Task>,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let tasks = TASKS.iter().filter(|task| cx.can(task.needs)).collect();
    cx.render(Page::new("help", "Help"), &Help { tasks })
}
