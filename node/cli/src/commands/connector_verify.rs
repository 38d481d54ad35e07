//! `lakewright connector verify`.

use lakewright_api::admin::{SourceComparison, VerifyConnectorRequest};
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use crate::Context;
use crate::client::explain;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::derived;

pub(crate) async fn run(
    ctx: &Context,
    name: &str,
    stream: String,
    check_only: bool,
) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request = VerifyConnectorRequest {
        tenant: tenant.clone(),
        connector: name.to_owned(),
        stream,
        check_only,
        ..Default::default()
    };
    let mut results = match admin.verify_connector(request).await {
        Ok(results) => results.into_inner(),
        Err(status) => {
            return Err(
                explain_with_suggestions(&admin, What::Connector, &tenant, name, status).await
            );
        }
    };
    let mut tables = Vec::new();
    let receive = async {
        while let Some(table) = results.message().await.map_err(|status| explain(&status))? {
            tables.push(table);
        }
        Ok::<(), Error>(())
    };
    ctx.with_status("comparing the source with Silver", receive).await?;
    let columns = [
        ("STREAM", "stream"),
        ("TABLE", "table"),
        ("SOURCE", "source_rows"),
        ("SILVER", "silver_rows"),
        ("MISSING", "missing"),
        ("CHANGED", "changed"),
        ("SURPLUS", "surplus"),
        ("REJECTED", "rejected"),
        ("STATUS", "status"),
        ("LOST", "lost"),
        ("APPROXIMATED", "approximated"),
    ];
    ctx.out.list(
        &tables.iter().map(row).collect::<Vec<_>>(),
        &columns,
        "no tables were compared",
    )?;
    let advice = match check_only {
        true => "run the command without --check to repair it",
        false => "copying them again did not help; see `lakewright quality alerts`",
    };
    let fault = |table: &SourceComparison| match table.remaining {
        0 => (!table.error.is_empty()).then(|| table.error.clone()),
        rows => {
            Some(format!("silver.{} differs from its source in {rows} rows; {advice}", table.table))
        }
    };
    let faults: Vec<String> =
        tables.iter().filter_map(fault).chain(tables.iter().flat_map(losses)).collect();
    match faults.is_empty() {
        true => Ok(()),
        false => Err(Error::new(ErrorCode::Unmet, faults.join("\n"))),
    }
}

fn losses(table: &SourceComparison) -> Vec<String> {
    let name = &table.table;
    let describe = |(column, values): (&String, &u64)| {
        format!(
            "silver.{name} lacks source values that do not fit column {column} ({values} in total); \
             change its type with `lakewright table retype-column`"
        )
    };
    let mut messages: Vec<String> = table.lost.iter().map(describe).collect();
    messages.sort();
    messages
}

fn row(table: &SourceComparison) -> Value {
    if !table.error.is_empty() {
        return json!({ "stream": table.stream, "status": "failed", "error": table.error });
    }
    let status = match (table.differing_ranges, table.remaining) {
        _ if !table.lost.is_empty() => "differs",
        (0, _) => "equal",
        (_, 0) => "repaired",
        _ => "differs",
    };
    let totals = json!({
        "lost": table.lost.values().sum::<u64>(),
        "approximated": table.approximated.values().sum::<u64>(),
        "status": status,
    });
    derived::json_with(table, totals)
}
