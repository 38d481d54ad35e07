//! Finds customers, invoices, offers and opportunities by name or ID, with the user's rights.

use super::directory::{Directory, containing, href};
use super::queries::readable;
use super::{invoice, offer};
use crate::analysis::result::{Row, in_place, select};
use crate::web::{Context, Result, url};

const INVOICES: [&str; 2] = [invoice::TABLE, "gold.contract_details"];
const OPPORTUNITIES: &str = "silver.partner_central_opportunity";

/// Something that has a page.
pub(crate) struct Match {
    pub icon: &'static str,
    pub id: String,
    pub name: String,
    /// Its kind and its customer.
    pub context: String,
    pub href: String,
}

#[derive(Default)]
pub(crate) struct Matches {
    /// The matches of each kind.
    pub kinds: Vec<Vec<Match>>,
    /// The kinds that could not be searched, and why.
    pub failures: Vec<String>,
}

struct Kind {
    label: &'static str,
    icon: &'static str,
    /// A query with the columns `id`, `name` and `customer`.
    sql: String,
    href: fn(&str) -> String,
}

/// Returns up to `limit` matches of each kind. A masked value matches nothing.
pub(crate) async fn lookup(cx: &Context, text: &str, limit: usize) -> Result<Matches> {
    let tables = readable(cx).await?;
    let mut kinds = Vec::new();
    kinds.extend(Directory::table(&tables).map(|table| Kind {
        label: "Customer",
        icon: "building",
        sql: format!(
            "SELECT customer_id AS id, customer_name AS name, '' AS customer FROM {table}"
        ),
        href,
    }));
    kinds.extend(INVOICES.iter().all(|table| tables.contains(*table)).then(|| Kind {
        label: "Invoice",
        icon: "file",
        sql: format!(
            "SELECT invoice_id AS id, invoice_id AS name, customer_name AS customer \
             FROM {} i LEFT JOIN {} d ON d.agreement_id = i.agreement_id",
            INVOICES[0], INVOICES[1]
        ),
        href: invoice::address,
    }));
    kinds.extend(tables.contains(offer::TABLE).then(|| Kind {
        label: "Offer",
        icon: "scroll",
        sql: format!(
            "SELECT offer_id AS id, offer AS name, customer_name AS customer FROM {}",
            offer::TABLE
        ),
        href: |id| url("/offer", &[("id", id)]),
    }));
    kinds.extend(tables.contains(OPPORTUNITIES).then(|| Kind {
        label: "Opportunity",
        icon: "users",
        sql: format!(
            "SELECT pc_opportunity_id AS id, project_title AS name, \
                    customer_company_name AS customer \
             FROM {OPPORTUNITIES} WHERE catalog IS DISTINCT FROM 'Sandbox'"
        ),
        href: |id| url("/opportunity", &[("id", id)]),
    }));
    let mut all = Matches::default();
    for kind in kinds {
        // An exact name is the shortest, so the limit keeps it.
        let sql = format!(
            "SELECT id, name, customer FROM ({}) AS named \
             WHERE id IS NOT NULL AND {} \
             GROUP BY 1, 2, 3 ORDER BY length(coalesce(name, id)), 2, 1 LIMIT {limit}",
            kind.sql,
            containing(&["name", "id"], text)
        );
        let result = select(cx, &sql, limit).await;
        // A table can be listed for a user whom the policies of its inputs exclude.
        if result.as_ref().is_err_and(|e| e.code == tonic::Code::PermissionDenied) {
            continue;
        }
        match in_place(result)? {
            (Some(selected), _) => {
                all.kinds.push(selected.rows.iter().map(|row| kind.read(row)).collect())
            }
            (None, why) => all.failures.push(format!("{} search failed: {why}", kind.label)),
        }
    }
    Ok(all)
}

impl Kind {
    fn read(&self, row: &Row) -> Match {
        let [id, name, customer] =
            [0, 1, 2].map(|at: usize| row[at].as_deref().unwrap_or_default());
        Match {
            icon: self.icon,
            id: id.to_owned(),
            name: if name.is_empty() { id } else { name }.to_owned(),
            context: match customer {
                "" => self.label.to_owned(),
                _ => format!("{} for {customer}", self.label),
            },
            href: (self.href)(id),
        }
    }
}
