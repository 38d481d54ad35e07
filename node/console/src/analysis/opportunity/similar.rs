//! The won opportunities whose text is most like that of another.

use lakewright_proto::quote::literal;

use super::{Deal, ID, address};
use crate::analysis::result::{in_place, select};
use crate::analysis::{Link, clip};
use crate::web::{Context, Result};

const INDEX: &str = "opportunity_text";
const LISTED: usize = 5;
/// The columns that make a viewer's query, and its most characters.
const TEXT: [&str; 3] = ["project_title", "customer_business_problem", "customer_use_case"];
const QUERY_CHARS: usize = 1_000;
const SUMMARY_CHARS: usize = 200;

pub(super) struct Win {
    pub title: Link,
    /// The customer, industry and value.
    pub facts: String,
    pub summary: String,
}

impl Win {
    fn of(deal: Deal<'_>) -> Self {
        let facts = [deal.text("customer_company_name"), deal.text("industry"), deal.value()];
        Self {
            title: Link { text: deal.title(), href: address(deal.id()) },
            facts: Vec::from_iter(facts.into_iter().flatten()).join(" · "),
            summary: clip(deal.get("customer_business_problem").unwrap_or_default(), SUMMARY_CHARS),
        }
    }
}

#[derive(Default)]
pub(super) struct Similar {
    pub wins: Vec<Win>,
    /// Shown in place of an empty list.
    pub absence: String,
    pub has_vectors: bool,
}

impl Similar {
    fn absent(why: impl Into<String>) -> Self {
        Self { absence: why.into(), ..Self::default() }
    }

    pub async fn to(cx: &Context, deal: Deal<'_>) -> Result<Self> {
        let (similar, error) = in_place(Box::pin(Self::search(cx, deal)).await)?;
        Ok(similar.unwrap_or_else(|| Self::absent(format!("They cannot be found: {error}"))))
    }

    async fn search(cx: &Context, deal: Deal<'_>) -> Result<Self> {
        let sql = format!("SELECT * FROM system.indexes WHERE name = '{INDEX}'");
        let indexes = select(cx, &sql, 1).await?;
        let Some(index) = indexes.rows.first() else {
            return Ok(Self::absent(format!(
                "This needs the search index {INDEX}. To create it, an administrator pins the \
                 built-in pack aws-partner under Packs."
            )));
        };
        if indexes.get(index, "built_at").is_none() {
            return Ok(Self::absent("The search index is being built. Reload in a minute."));
        }
        let text =
            Vec::from_iter(TEXT.into_iter().filter_map(|column| deal.get(column))).join("\n");
        // `similar` takes a source key, which a viewer's row lacks.
        let (function, query) = match deal.get("__key") {
            Some(key) => ("similar", key.to_owned()),
            None if text.is_empty() => return Ok(Self::absent("It has no text to compare.")),
            None => ("search", clip(&text, QUERY_CHARS).replace('"', " ")),
        };
        let others = format!(
            "outcome = 'won' AND {ID} <> {} AND (catalog IS DISTINCT FROM 'Sandbox')",
            literal(deal.id())
        );
        let sql = format!(
            "SELECT * FROM {function}('{INDEX}', {}, {LISTED}, {}) ORDER BY rank",
            literal(&query),
            literal(&others)
        );
        let result = &select(cx, &sql, LISTED).await?;
        Ok(Self {
            wins: result.rows.iter().map(|row| Win::of(Deal { result, row })).collect(),
            absence: "No won deal that you may see resembles this one.".to_owned(),
            has_vectors: indexes.get(index, "vectors_stale").is_some(),
        })
    }
}
