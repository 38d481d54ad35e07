//! Decides which lists of a JSON document are read, before its table is known for certain.

use lakewright_actors::packs::infer::stream_table_name;
use lakewright_api::admin::LoadOptions;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::{Disposition, Slice};
use lakewright_connector::records_path::{ALL_LISTS, WHOLE_DOCUMENT};
use lakewright_proto::{Error, Layer};
use serde_json::{Value, json};

use super::input::{Input, full_path};
use crate::invalid;
use crate::options::given;

/// The most tables that one document gives.
const MAX_LISTS: usize = 64;

/// Returns the reader's setting for the option `--records-path`, if that names one place.
pub(super) fn setting(options: &LoadOptions) -> Option<&str> {
    let path = given(&options.records_path).filter(|path| *path != ALL_LISTS)?;
    Some(if path == WHOLE_DOCUMENT { "" } else { path.strip_prefix("$.").unwrap_or(path) })
}

/// Returns the name of the table for one of several lists.
pub(super) fn table_of_list(document: &str, path: &str) -> String {
    stream_table_name(&format!("{document}_{path}"))
}

/// What the existing tables say about the documents of one name.
#[derive(Default)]
pub(super) struct Recorded {
    /// The path of the table with that name.
    pub path: Option<String>,
    /// Whether its deliveries replace rows, so that an empty one is no mere page.
    pub is_replaced: bool,
    /// Its slice.
    pub slice: Option<Slice>,
    /// If there is no such table, the lists that have tables of their own.
    lists: Vec<String>,
}

impl Recorded {
    pub fn read(input: &Input, name: &str) -> Result<Self, Error> {
        let Some(lake) = &input.lake else { return Ok(Self::default()) };
        let view = lake.services.catalog.view();
        if let Some(table) = view.table_by_name(lake.tenant, Layer::Silver, name)? {
            let is_replaced =
                table.slice.is_some() || table.disposition == Some(Disposition::Replace);
            let path = table.records_path;
            let slice = table.slice;
            return Ok(Self { path, is_replaced, slice, lists: Vec::new() });
        }
        let file = full_path(input);
        if file.extension().is_some() && !file.to_string_lossy().to_lowercase().contains(".json") {
            return Ok(Self::default());
        }
        let tables = view.scan::<Tables>(&(lake.tenant, Layer::Silver))?.into_iter();
        let lists = tables.filter_map(|(_, table)| {
            table.records_path.filter(|path| table.name == table_of_list(name, path))
        });
        Ok(Self { lists: lists.collect(), ..Self::default() })
    }

    /// Returns an input for each list of a document, if it is to give several tables. It does so
    /// on request, and from then on.
    pub async fn split(&self, input: &Input, options: &LoadOptions) -> Result<Vec<Input>, Error> {
        let is_requested = options.records_path == ALL_LISTS;
        // One such table may have its name by chance.
        if !is_requested && (self.lists.len() < 2 || !options.records_path.is_empty()) {
            return Ok(Vec::new());
        }
        let all = Input { records_path: Some(ALL_LISTS.to_owned()), ..input.clone() };
        let lists = all.read_with_paths(|_| Ok(false)).await?.1.lists;
        if !is_requested && !lists.iter().any(|path| self.lists.contains(path)) {
            return Ok(Vec::new());
        }
        if lists.len() > MAX_LISTS {
            let error = invalid(format!("{} has more than {MAX_LISTS} lists", input.shown()));
            return Err(error.advise("; name one with {}", [lakewright_proto::Step::ChooseRecords]));
        }
        let of_list = |path: &String| {
            let mut list_input = input.clone();
            list_input.config["records_path"] = Value::from(path.as_str());
            list_input.config["skip_lists"] = json!(lists);
            list_input
        };
        Ok(lists.iter().map(of_list).collect())
    }
}
