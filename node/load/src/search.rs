//! `load --search`: adds a search index to a loaded table's pack and waits until it is built.

use std::time::{Duration, Instant};

use lakewright_api::admin::{LoadOptions, LoadedTable};
use lakewright_catalog::records::OperationKind;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::{FieldType, PLATINUM, Pack};
use serde_json::{Value, json};

use crate::client::Client;
use crate::destination::Destination;
use crate::host::Lake;
use crate::invalid;
use crate::options::given;

const POLL: Duration = Duration::from_millis(300);
/// The interval between progress messages.
const REPORT: Duration = Duration::from_secs(5);
/// How long to wait for an index that shows no progress.
const STALLED: Duration = Duration::from_secs(120);

/// A loaded table and its pack.
struct Target {
    table: String,
    index: String,
    files: Vec<(String, Vec<u8>)>,
    text_columns: Vec<String>,
    /// The columns of the existing index.
    indexed: Vec<String>,
}

impl Target {
    fn fetch(lake: &Lake, table: &str) -> Result<Self, Error> {
        let stored = Destination::find(lake, table, false)?.stored;
        let files = stored.map(|s| s.files).unwrap_or_default();
        let index = format!("{table}_text");
        let pack = Pack::parse(&files).map_err(|e| invalid(e.to_string()))?;
        let fields = pack.entities().iter().filter(|e| e.table() == table).flat_map(|e| e.fields());
        let texts = fields.filter(|f| matches!(f.kind, FieldType::Text | FieldType::TextList));
        let text_columns = texts.map(|f| f.name.clone()).collect();
        let indexed = pack.search().iter().filter(|i| i.name == index).flat_map(|i| &i.text);
        let indexed = indexed.map(|column| column.name.clone()).collect();
        Ok(Self { table: table.to_owned(), index, files, text_columns, indexed })
    }

    /// Finds a text column by its name or by its header in the file.
    fn column(&self, name: &str) -> Option<String> {
        let plain = |name: &str| name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
        let similar = || self.text_columns.iter().find(|column| plain(column) == plain(name));
        self.text_columns.iter().find(|column| *column == name).or_else(similar).cloned()
    }

    /// Defines the index, keeping its other settings. Returns whether the pack changed.
    fn define(&mut self, columns: &[String], model: Option<&str>) -> Result<bool, Error> {
        let yaml_error = |e: serde_yaml_ng::Error| invalid(format!("{PLATINUM}: {e}"));
        let mut platinum: Value = match self.files.iter().find(|(path, _)| path == PLATINUM) {
            Some((_, text)) => serde_yaml_ng::from_slice(text).map_err(yaml_error)?,
            None => json!({}),
        };
        let before = platinum["search"].as_array().cloned().unwrap_or_default();
        let mut indexes = before.clone();
        let at = before.iter().position(|index| index["name"] == self.index).unwrap_or_else(|| {
            indexes.push(json!({ "name": self.index, "table": self.table }));
            before.len()
        });
        indexes[at]["text"] = json!(columns);
        if let Some(model) = model.filter(|model| indexes[at]["model"]["name"] != *model) {
            indexes[at]["model"] = Value::from(model);
        }
        if indexes == before {
            return Ok(false);
        }
        platinum["search"] = Value::from(indexes);
        // JSON is valid YAML. Reparsing it is independent of how `serde_json` represents numbers.
        let yaml: serde_yaml_ng::Value =
            serde_yaml_ng::from_str(&platinum.to_string()).map_err(yaml_error)?;
        let text = serde_yaml_ng::to_string(&yaml).map_err(yaml_error)?;
        self.files.retain(|(path, _)| path != PLATINUM);
        self.files.push((PLATINUM.to_owned(), text.into_bytes()));
        Ok(true)
    }
}

/// The state of an index. The fields are empty until it is built.
#[derive(Clone, Default, PartialEq)]
struct Progress {
    built_at: String,
    is_current: bool,
    embedded: String,
    /// The time, kind and message of the index's latest alert.
    alert: Vec<String>,
}

async fn progress(lake: &Lake, index: &str) -> Result<Progress, Error> {
    let state = format!(
        "SELECT built_at, stale OR coalesce(vectors_stale, false) AS is_stale, vectors, chunks \
         FROM system.indexes WHERE name = '{index}'"
    );
    let mut progress = Progress::default();
    if let [built_at, is_stale, vectors, chunks] =
        lake.host.query(&state).await?.concat().as_slice()
    {
        progress.built_at.clone_from(built_at);
        progress.is_current = is_stale == "false";
        progress.embedded = format!(": {chunks} passages, {vectors} vectors");
    }
    let alert = format!(
        "SELECT \"at\", kind, message FROM system.alerts \
         WHERE subject IN ('{index}', '{index}__vectors') ORDER BY 1 DESC LIMIT 1"
    );
    progress.alert = lake.host.query(&alert).await?.concat();
    Ok(progress)
}

/// Waits until the index is current and, if it was redefined, has been rebuilt since `before`.
async fn wait(
    lake: &Lake,
    client: &Client,
    index: &str,
    before: &Progress,
    is_redefined: bool,
) -> Result<(), Error> {
    let mut last = before.clone();
    let mut changed = Instant::now();
    let mut reported = Instant::now();
    // A failed build is not repeated soon unless its inputs change.
    let failure = match before.alert.as_slice() {
        [at, kind, why] if !is_redefined && kind == "mart_failed" && *at >= before.built_at => {
            Some(why)
        }
        _ => None,
    };
    let patience = if failure.is_some() { REPORT } else { STALLED };
    while changed.elapsed() < patience {
        let now = progress(lake, index).await?;
        if let ([_, kind, message], true) = (now.alert.as_slice(), now.alert != last.alert) {
            if kind == "mart_failed" {
                let why = format!("the rows were loaded, but {message}");
                return Err(Error::new(ErrorCode::Unmet, why));
            }
            client.notice(message).await;
        }
        if now.is_current && !(is_redefined && now.built_at == before.built_at) {
            client.notice(format!("search index {index} is ready")).await;
            return Ok(());
        }
        if reported.elapsed() > REPORT {
            client.notice(format!("building search index {index}{}", now.embedded)).await;
            reported = Instant::now();
        }
        if now != last {
            last = now;
            changed = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
    let detail = failure.map_or("see system.indexes and system.alerts", String::as_str);
    client.notice(format!("search index {index} is not ready yet; {detail}")).await;
    Ok(())
}

/// Indexes the loaded tables as requested, and tables of documents by default. Adds each index to
/// its table's summary.
pub(crate) async fn enable(
    lake: &Lake,
    client: &Client,
    options: &LoadOptions,
    loaded: &mut [LoadedTable],
) -> Result<(), Error> {
    let model = given(&options.model);
    let is_requested = !options.search.is_empty() || model.is_some();
    let mut targets = Vec::new();
    let mut available = Vec::new();
    for summary in loaded {
        let has_documents = summary.documents > 0;
        if !is_requested && !has_documents {
            continue;
        }
        let target = Target::fetch(lake, &summary.table)?;
        available.extend(target.text_columns.iter().cloned());
        let mut columns: Vec<String> =
            options.search.iter().filter_map(|name| target.column(name)).collect();
        if columns.is_empty() {
            columns.clone_from(&target.indexed);
        }
        if columns.is_empty() && has_documents {
            columns = vec!["title".to_owned(), "text".to_owned()];
        }
        if !columns.is_empty() {
            summary.index.clone_from(&target.index);
            targets.push((target, columns));
        }
    }
    let unknown =
        options.search.iter().find(|name| targets.iter().all(|(t, _)| t.column(name).is_none()));
    if unknown.is_some() || is_requested && targets.is_empty() {
        let why = unknown.map_or_else(
            || "a model needs a column to search".to_owned(),
            |name| format!("{name:?} is not a text column"),
        );
        return Err(invalid(format!(
            "the rows were loaded but not indexed because {why}; text columns: {}",
            available.join(", ")
        )));
    }
    for (Target { table, index, .. }, columns) in targets {
        // Another load may have changed the pack since it was read.
        let lock =
            lake.begin(&table, OperationKind::Alter, format!("define index {index}")).await?;
        let mut target = Target::fetch(lake, &table)?;
        let is_redefined = target.define(&columns, model)?;
        let before = progress(lake, &index).await?;
        if is_redefined {
            lake.host.pin_pack(target.files).await?;
        }
        lock.finish().await?;
        wait(lake, client, &index, &before, is_redefined).await?;
    }
    Ok(())
}
