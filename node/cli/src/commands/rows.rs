//! Reads the first rows of a read-only query as text, for assistants.

use arrow::util::display::array_value_to_string;
use arrow_array::Array as _;
use arrow_flight::sql::client::FlightSqlServiceClient;
use futures::TryStreamExt as _;
use lakewright_console::Transport;
use lakewright_proto::Error;
use serde_json::{Value, json};

use super::sql::explain_flight;

/// The first rows of a query as text.
#[derive(Default)]
pub(crate) struct Rows {
    pub columns: Vec<String>,
    pub rows: Vec<Vec<Option<String>>>,
    pub is_truncated: bool,
    pub freshness: Value,
}

impl Rows {
    /// Keeps the rows of an answer that fit a number of bytes.
    pub fn of(result: &lakewright_reports::rows::Rows, max_bytes: usize) -> Self {
        let mut bytes = 0;
        let fitting = result.rows.iter().take_while(|row| {
            bytes += size(row);
            bytes <= max_bytes
        });
        let rows = Vec::from_iter(fitting.cloned());
        Self {
            columns: result.schema.fields().iter().map(|field| field.name().clone()).collect(),
            is_truncated: result.is_truncated || rows.len() < result.rows.len(),
            rows,
            freshness: serde_json::from_str(&result.passport.json).unwrap_or_default(),
        }
    }

    pub fn view(&self) -> Value {
        json!({
            "columns": self.columns, "rows": self.rows, "truncated": self.is_truncated,
            "freshness": self.freshness,
        })
    }
}

fn size(row: &[Option<String>]) -> usize {
    json!(row).to_string().len()
}

/// Returns a client whose queries cannot change a sequence either.
fn reader(flight: &Transport) -> FlightSqlServiceClient<Transport> {
    let mut client = flight.clone().flight();
    client.set_header("lakewright-read-only", "on");
    client
}

/// Returns a query's passport and its first rows. A limit of 0 only plans it.
pub(crate) async fn read(
    flight: &Transport,
    query: &str,
    limit: u32,
    max_bytes: usize,
) -> Result<Rows, Error> {
    read_shortening(flight, query, limit, max_bytes, |_, _| ()).await
}

/// Like [`read`], but passes each text of a row that does not fit to `shorten`, with its column.
pub(crate) async fn read_shortening(
    flight: &Transport,
    query: &str,
    limit: u32,
    max_bytes: usize,
    mut shorten: impl FnMut(&str, &mut String),
) -> Result<Rows, Error> {
    // Only a query can start with a parenthesis, so the server accepts no other statement.
    let query = format!("({query}\n)");
    let mut client = reader(flight);
    let info = client.execute(query, None).await.map_err(|e| explain_flight(&e))?;
    let schema = info.clone().try_decode_schema().map_err(|e| explain_flight(&e.into()))?;
    let mut table = Rows {
        columns: schema.fields().iter().map(|field| field.name().clone()).collect(),
        freshness: serde_json::from_slice(&info.app_metadata).unwrap_or_default(),
        ..Rows::default()
    };
    let mut bytes = 0;
    for endpoint in info.endpoint {
        let Some(ticket) = endpoint.ticket.filter(|_| limit > 0) else { continue };
        let mut batches = client.do_get(ticket).await.map_err(|e| explain_flight(&e))?;
        while let Some(batch) = batches.try_next().await.map_err(|e| explain_flight(&e))? {
            for at in 0..batch.num_rows() {
                let values = batch.columns().iter().map(|column| {
                    let is_valid = column.logical_nulls().is_none_or(|nulls| nulls.is_valid(at));
                    is_valid.then(|| array_value_to_string(column, at)).transpose()
                });
                let mut row: Vec<_> =
                    values.collect::<Result<_, _>>().map_err(|e| explain_flight(&e.into()))?;
                if bytes + size(&row) > max_bytes {
                    for (column, value) in table.columns.iter().zip(&mut row) {
                        value.iter_mut().for_each(|text| shorten(column, text));
                    }
                }
                bytes += size(&row);
                if table.rows.len() == limit as usize || bytes > max_bytes {
                    return Ok(Rows { is_truncated: true, ..table });
                }
                table.rows.push(row);
            }
        }
    }
    Ok(table)
}
