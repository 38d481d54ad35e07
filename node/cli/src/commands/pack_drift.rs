//! `lakewright pack drift`: reports schema drift between sources and packs.

use indicatif::HumanCount;
use lakewright_api::admin::EntityDrift;
use lakewright_proto::Error;
use serde_json::Value;

use crate::Context;
use crate::output::{Column, Format, derived, table};

const UNNAMED: &[Column] = &[
    ("FIELD", "path"),
    ("RECORDS", "records"),
    ("SHARE", "share"),
    ("FIRST SEEN", "first_seen"),
    ("EXAMPLE", "example"),
];
const MISSING: &[Column] = &[
    ("COLUMN", "column"),
    ("FIELD", "path"),
    ("LAST SEEN", "last_seen"),
    ("RECORDS SINCE", "records_since"),
];

pub(crate) fn show(ctx: &Context, entities: &[EntityDrift]) -> Result<(), Error> {
    let values = derived::rows(entities);
    match ctx.out.format() {
        Format::Json => ctx.out.json(&values.into()),
        Format::Csv | Format::SafeCsv => {
            let fields = |e: &Value| {
                e["unnamed"]
                    .as_array()
                    .into_iter()
                    .chain(e["missing"].as_array())
                    .flatten()
                    .cloned()
                    .collect::<Vec<_>>()
            };
            let rows: Vec<Value> = values.iter().flat_map(fields).collect();
            let columns = [
                "entity",
                "column",
                "path",
                "records",
                "first_seen",
                "last_seen",
                "records_since",
                "example",
            ]
            .map(|c| ("", c));
            for entity in entities.iter().filter(|entity| entity.more) {
                ctx.out
                    .notice(&format!("{} has more unmapped fields than are listed", entity.entity));
            }
            ctx.out.list(&rows, &columns, "")
        }
        Format::Table if entities.is_empty() => ctx.out.line("the tenant has no pinned packs"),
        Format::Table => ctx.out.line(&values.iter().map(text).collect::<Vec<_>>().join("\n\n")),
    }
}

fn text(e: &Value) -> String {
    if e["records"] == 0 {
        return format!("{}: no records", e["entity"].as_str().unwrap_or_default());
    }
    let count = |name: &str| HumanCount(e[name].as_u64().unwrap_or_default()).to_string();
    let list = |name: &str| e[name].as_array().cloned().unwrap_or_default();
    let mut lines = vec![format!(
        "{}: {} of {} records sampled",
        e["entity"].as_str().unwrap_or_default(),
        count("records"),
        count("of")
    )];
    let unnamed = list("unnamed");
    lines.push(if unnamed.is_empty() {
        "  the pack maps all source fields".to_owned()
    } else {
        table(&unnamed, UNNAMED)
    });
    if e["more"] == true {
        lines.push("  ... and more unmapped fields".to_owned());
    }
    let (gone, never): (Vec<Value>, Vec<Value>) =
        list("missing").into_iter().partition(|m| !m["last_seen"].is_null());
    if !gone.is_empty() {
        lines.push(table(&gone, MISSING));
    }
    if !never.is_empty() {
        let names: Vec<&str> = never.iter().filter_map(|m| m["column"].as_str()).collect();
        lines.push(format!("  never sent: {}", names.join(", ")));
    }
    lines.join("\n")
}
