//! Decodes CSV lines and flat records without parsing JSON. It declines any batch for which the
//! scanner could give a different result.

use std::collections::HashMap;
use std::sync::Arc;

use arrow::compute::take;
use arrow_array::builder::StringBuilder;
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, ArrayRef, StringViewArray, new_null_array};
use arrow_array::{RecordBatch, RecordBatchOptions, UInt32Array};
use arrow_schema::{Field, Schema, SchemaRef};
use lakewright_connector::csv::Dialect;
use lakewright_connector::{METADATA_MEMBER, PayloadFormat, RawBatch};
use xxhash_rust::xxh3::xxh3_64;

use super::json_text::{SHORT, Texts, csv_cells};
use super::layout::{Kind, Layout, ROOT, child};
use super::null_words::{TypedFields, csv_value};
use super::{Decoded, Scanner};

/// Decodes a batch, or returns the reason why it must be scanned. `needs_json` receives the shape
/// and an example of the records, and returns whether an entity reads their JSON text. `typed` is
/// `None` for lossy records.
pub fn decode(
    batch: &RawBatch,
    layout: &Layout,
    projection: &SchemaRef,
    typed: Option<&TypedFields>,
    needs_json: impl FnOnce(u64, &str) -> bool,
) -> Result<Decoded, &'static str> {
    let records = batch.payload.columns();
    let (dialect, names): (Option<Dialect>, Vec<String>) = match (batch.format, records) {
        _ if !batch.oversize.is_empty() => return Err("a record is too large"),
        (PayloadFormat::Csv(dialect), _) => {
            (Some(dialect), batch.csv_header.clone().ok_or("the header is missing")?)
        }
        (_, Some(records)) => (None, records.names().cloned().collect()),
        _ => return Err("the source supplies no flat columns"),
    };
    let mapped = mapped_columns(&names, layout, dialect.is_none())?;
    let members: Vec<String> =
        names.iter().map(|name| format!("{}:null", serde_json::json!(name))).collect();
    let example = format!("{{{}}}", members.join(","));
    let scan = Scanner::new(layout).scan(0, example.as_bytes()).ok();
    let scan = scan.filter(|scan| !scan.duplicate_keys).ok_or("a column name repeats")?;
    if names.iter().any(|name| name == METADATA_MEMBER) && dialect.is_none() {
        return Err("a column has the name of the metadata");
    }
    let needs_json = needs_json(scan.shape, &example);
    if dialect.is_some() && needs_json {
        return Err("the pack uses the payload or leaves a column unmapped");
    }
    let has_texts = dialect.is_some() || needs_json;
    let json = match has_texts {
        true => batch.payload.rendered().to_string_view().map_err(|_| "a record is not UTF-8")?,
        false => repeated_example(&example, batch.payload.len())?,
    };
    let options = RecordBatchOptions::new().with_row_count(Some(json.len()));
    let mut decoded = Decoded {
        columns: RecordBatch::new_empty(Arc::clone(projection)),
        scans: vec![Some(scan); json.len()],
        texts: Texts { as_received: has_texts, ..Texts::unmodified(json) },
        rejects: Default::default(),
        captures: Vec::new(),
        mismatches: Vec::new(),
    };
    let cells = match dialect {
        Some(dialect) => split_lines(&mut decoded, dialect, &names, typed),
        None => records.iter().flat_map(|part| part.rows().columns()).cloned().collect(),
    };
    let mut fields = Vec::with_capacity(projection.fields().len());
    let mut columns = Vec::with_capacity(fields.capacity());
    for field in projection.fields() {
        let column = match mapped.get(field.name().as_str()) {
            Some(at) => Arc::clone(&cells[*at]),
            None => new_null_array(field.data_type(), batch.payload.len()),
        };
        fields.push(Field::new(field.name(), column.data_type().clone(), true));
        columns.push(column);
    }
    let schema = Arc::new(Schema::new(fields));
    decoded.columns = RecordBatch::try_new_with_options(schema, columns, &options)
        .map_err(|_| "the cells do not match the records")?;
    Ok(decoded)
}

/// Stands for the text of records of which only the names are read.
fn repeated_example(example: &str, rows: usize) -> Result<StringViewArray, &'static str> {
    let first = UInt32Array::from_value(0, rows);
    let all = take(&StringViewArray::from(vec![example]), &first, None);
    Ok(all.map_err(|_| "the names are too long")?.as_string_view().clone())
}

/// Returns the index of each column that the pack reads.
fn mapped_columns<'a>(
    names: &'a [String],
    layout: &Layout,
    has_numbers: bool,
) -> Result<HashMap<&'a str, usize>, &'static str> {
    let mut mapped = HashMap::new();
    for (at, name) in names.iter().enumerate() {
        let Some(slot) = layout.slot(child(ROOT, xxh3_64(name.as_bytes()))) else {
            // The scanner looks for an alias of the escaped name.
            let quoted = serde_json::json!(name).to_string();
            if layout.alias(&quoted[1..quoted.len() - 1]).is_some() {
                return Err("the pack spells a column differently");
            }
            continue;
        };
        let slot = layout.expects(slot);
        let column = slot.column.filter(|_| slot.kind == Some(Kind::Scalar) && !slot.keep);
        let column = column.ok_or("the pack reads a column as JSON, an object or a list")?;
        // Cells do not distinguish numbers from strings, to which alone a format applies.
        if has_numbers && layout.columns()[usize::from(column)].marks_numbers {
            return Err("a column has a number format");
        }
        mapped.insert(name.as_str(), at);
    }
    Ok(mapped)
}

/// Splits the texts of `decoded`, which are CSV lines, into columns and leaves the texts null.
fn split_lines(
    decoded: &mut Decoded,
    dialect: Dialect,
    names: &[String],
    typed: Option<&TypedFields>,
) -> Vec<ArrayRef> {
    let keep_words = typed.map_or_else(|| vec![false; names.len()], |of| of.keep_words(names));
    let rows = decoded.scans.len();
    let lines = std::mem::replace(&mut decoded.texts.json, StringViewArray::new_null(rows));
    decoded.texts.as_received = false;
    let bytes: usize = lines.lengths().map(|length| length as usize).sum();
    let mut columns: Vec<StringBuilder> =
        names.iter().map(|_| StringBuilder::with_capacity(rows, bytes / names.len())).collect();
    let mut cells = Vec::with_capacity(names.len());
    for row in 0..rows {
        match csv_cells(lines.value(row), dialect, names, &mut cells) {
            Ok(()) if cells.len() < names.len() => decoded.texts.marks.push((row as u32, SHORT)),
            Ok(()) => {}
            Err(reject) => {
                decoded.rejects.insert(row, reject);
                decoded.scans[row] = None;
                cells.clear();
            }
        }
        for (at, (column, keeps_words)) in columns.iter_mut().zip(&keep_words).enumerate() {
            column.append_option(cells.get(at).and_then(|cell| csv_value(cell, *keeps_words)));
        }
    }
    columns.iter_mut().map(|column| Arc::new(column.finish()) as ArrayRef).collect()
}
