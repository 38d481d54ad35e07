//! Finds the customers that the user may see.

use std::collections::BTreeSet;

use lakewright_proto::quote::literal;

use crate::analysis::result::passport::HIDDEN;
use crate::analysis::result::{Row, select};
use crate::web::{Context, Result, url};

pub(super) const ID: &str = "customer_id";
/// The tables that list customers. Only the first has prospects.
const TABLES: [&str; 2] = ["gold.customer_mart", "gold.contract_details"];

pub(super) struct Customer {
    pub id: String,
    pub name: String,
}

/// Customers in the order of their names.
#[derive(Default)]
pub(super) struct Directory {
    pub customers: Vec<Customer>,
    pub is_truncated: bool,
}

/// Returns the address of a customer's page.
pub(super) fn href(id: &str) -> String {
    url("/customers", &[(ID, id)])
}

/// Returns the SQL condition that one of some columns contains a text, in any case.
pub(super) fn containing(columns: &[&str], text: &str) -> String {
    let columns = columns.join(", ' ', ");
    format!("strpos(lower(concat({columns})), lower({})) > 0", literal(text.trim()))
}

impl Directory {
    /// Returns the first of the `readable` tables that lists customers.
    pub fn table(readable: &BTreeSet<String>) -> Option<&'static str> {
        TABLES.into_iter().find(|name| readable.contains(*name))
    }

    pub async fn read(cx: &Context, readable: &BTreeSet<String>, condition: &str) -> Result<Self> {
        let Some(table) = Self::table(readable) else { return Ok(Self::default()) };
        let sql = format!(
            "SELECT DISTINCT customer_id, customer_name FROM {table} WHERE {condition} ORDER BY 2, 1"
        );
        let selected = select(cx, &sql, usize::MAX).await?;
        let customer = |row: &Row| {
            let name = row[1].as_deref().unwrap_or(HIDDEN).to_owned();
            Some(Customer { id: row[0].clone()?, name })
        };
        let customers = selected.rows.iter().filter_map(customer).collect();
        Ok(Self { customers, is_truncated: selected.is_truncated })
    }
}
