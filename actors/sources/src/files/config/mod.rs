//! Settings of the `files` connector and their validation.

pub(super) mod extensions;
pub(super) mod glob;
mod header;
mod reading;

use std::collections::BTreeMap;
use std::fmt;

use encoding_rs::Encoding;
use lakewright_catalog::records::RecordSet;
use lakewright_connector::aws;
use lakewright_connector::names::{is_stream_name, is_stream_of, is_upload_name, stream_name};
use lakewright_connector::records_path::RecordsPath;
use lakewright_storage::object::StoreUrl;
use serde::Deserialize;
use serde_json::Value;

pub use self::header::{HeaderRows, LAST_HEADER_LINE};
pub use self::reading::TotalRow;

/// A file format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    /// Detected from the file name, or else from the first bytes.
    #[default]
    Auto,
    /// One JSON value per line.
    Ndjson,
    /// A document, or an array whose elements are the records.
    Json,
    /// Comma-separated lines.
    Csv,
    /// Apache Parquet.
    Parquet,
    /// Rows in Avro's object container files.
    Avro,
    /// Excel and OpenDocument workbooks.
    Sheet,
    /// Markdown, HTML, PDF, Word or plain text: each file is a record with its path, title and text.
    Document,
}

/// How a file is compressed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Compression {
    /// Detected from the file name, or else from the first bytes.
    #[default]
    Auto,
    /// Uncompressed.
    None,
    /// Gzip, of one or more members.
    Gzip,
    /// Zstandard, of one or more frames.
    Zstd,
}

/// What a connector declares about the rows that are missing from new files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// The table's rule decides.
    #[default]
    Changes,
    /// Each export replaces the table, which records that as its rule. Documents are mirrored.
    Snapshot,
    /// Like `Snapshot`, but a mirror also follows a folder that has become empty.
    Replacement,
}

/// How files are grouped into streams.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StreamBy {
    /// The first directory below the root names the stream.
    Directory,
    /// Each sheet of a workbook is a stream with the sheet's name.
    Sheet,
}

/// CSV options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CsvConfig {
    /// One ASCII character. By default it is detected from the first line, falling back to a comma.
    pub delimiter: Option<char>,
    /// Whether the file has a header.
    pub header: Option<bool>,
    /// The number of lines to skip before the header, such as a title.
    pub skip: u16,
    /// With `false`, quotes are ordinary characters.
    pub quotes: Option<bool>,
}

/// The settings of a `files` connector.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct FilesConfig {
    /// An absolute directory (or one file), `file:///...`, `s3://bucket/prefix`, or `upload:NAME`
    /// for files that were uploaded.
    pub url: String,
    /// The endpoint of an S3-compatible server.
    pub endpoint: Option<String>,
    /// The bucket's region.
    pub region: String,
    /// Defaults to the credentials in the environment.
    pub access_key_id: Option<String>,
    /// The secret for `access_key_id`. Stored encrypted.
    pub secret_access_key: Option<String>,
    /// The session token of temporary keys. Stored encrypted.
    pub session_token: Option<String>,
    /// The role to assume.
    pub role_arn: Option<String>,
    /// The role's external ID. Stored encrypted.
    pub external_id: Option<String>,
    /// A custom STS endpoint.
    pub sts_endpoint_url: Option<String>,
    /// Permit an `http://` endpoint.
    pub allow_http: bool,
    /// Put the bucket's name into the host name.
    pub virtual_hosted: bool,
    /// A glob relative to `url`, with `*`, `**`, `?`, `[a-z]` and `{a,b}`. Defaults to the format's
    /// extensions.
    pub pattern: Option<String>,
    /// The file format.
    pub format: Format,
    /// The compression codec.
    pub compression: Compression,
    /// An Encoding Standard label. Defaults to UTF-8; byte order marks are also recognized.
    pub encoding: Option<String>,
    /// The encoding that the table remembers, which applies without `encoding`.
    pub table_encoding: Option<String>,
    /// What a last row is that is labelled as a total but is not the sum. By default, it fails.
    pub total_row: Option<TotalRow>,
    /// Whether each table of a workbook after the first is a stream.
    pub further_sheets: bool,
    /// The path to the array of records in a JSON document, such as `result.items`. An empty string
    /// treats the document as one record. Detected by default.
    pub records_path: Option<String>,
    /// The table's own path, which applies without `records_path`.
    #[serde(skip)]
    pub table_path: Option<RecordsPath>,
    /// The paths of a document's other lists that are left unread without a warning.
    pub skip_lists: Vec<String>,
    /// Whether files contain incremental changes or full snapshots.
    pub mode: Mode,
    /// Keys each record by its file and position, for data without a natural key.
    pub row_keys: bool,
    /// The stream's name.
    pub stream: String,
    /// Several streams, one per directory.
    pub stream_by: Option<StreamBy>,
    /// The namespace of the records' keys; by default the connector's id.
    pub key_scope: Option<String>,
    /// Larger records are rejected, and only a prefix is kept.
    pub max_record_bytes: usize,
    /// Files are spread over this many shards by their names. Changing it reads everything again.
    pub shards: u32,
    /// CSV options.
    pub csv: CsvConfig,
    /// The lines that name the columns of CSV files, worksheets and JSON lists.
    pub header: HeaderRows,
    /// The worksheet to read, by its name or stream name. Defaults to the first with a table.
    pub sheet: Option<String>,
    /// Reads workbook numbers with a format such as `00000` as text, which can change keys.
    pub leading_zeros: bool,
    /// Copied from [`lakewright_connector::OpenShard::shows_currencies`].
    #[serde(skip)]
    pub shows_currencies: bool,
    /// Reads every binary value as hexadecimal, even if it is printable.
    pub binary_hex: bool,
    /// The paths to read within ZIP archives. Defaults to all.
    pub members: Option<Vec<String>>,
    /// A last line without a newline is delivered once its file has not changed for this long.
    pub settle_ms: u64,
    /// How often to look for new files.
    pub poll_ms: u64,
    /// The maximum duration of an upload. S3 timestamps an object with the start of its upload.
    pub upload_hours: u32,
    /// Whether new objects sort after old ones by name. If so, old objects are listed only daily.
    pub ascending_names: bool,
    /// Whether every file applies, so that none is skipped or held.
    pub applies_all: bool,
    /// Set by a load: the records that each late file must not overwrite, by its name.
    pub yields_to: BTreeMap<String, RecordSet>,
    /// Set by a load: how it expects the values to be spelled. Validation reads this.
    pub forecast: Option<Value>,
    /// Whether the manifests of AWS cost reports select the files. By default, the table decides.
    pub manifests: Option<bool>,
    /// The partition folders of files that are no longer in them, such as uploads, by file name.
    pub folders: BTreeMap<String, String>,
    /// The nodes that have the files of a local directory, unless all do. The cluster maintains it.
    pub nodes: Vec<u64>,
}

impl Default for FilesConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            endpoint: None,
            region: "us-east-1".to_owned(),
            access_key_id: None,
            secret_access_key: None,
            session_token: None,
            role_arn: None,
            external_id: None,
            sts_endpoint_url: None,
            allow_http: false,
            virtual_hosted: false,
            pattern: None,
            format: Format::Auto,
            compression: Compression::Auto,
            encoding: None,
            table_encoding: None,
            total_row: None,
            further_sheets: true,
            records_path: None,
            table_path: None,
            skip_lists: Vec::new(),
            mode: Mode::Changes,
            row_keys: false,
            stream: "records".to_owned(),
            stream_by: None,
            key_scope: None,
            max_record_bytes: 16 << 20,
            shards: 1,
            csv: CsvConfig::default(),
            header: HeaderRows::default(),
            sheet: None,
            leading_zeros: true,
            shows_currencies: false,
            binary_hex: false,
            members: None,
            settle_ms: 1000,
            poll_ms: 2000,
            upload_hours: 168,
            ascending_names: false,
            applies_all: false,
            yields_to: BTreeMap::new(),
            forecast: None,
            manifests: None,
            folders: BTreeMap::new(),
            nodes: Vec::new(),
        }
    }
}

impl fmt::Debug for FilesConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FilesConfig")
            .field("url", &self.url)
            .field("stream", &self.stream)
            .finish_non_exhaustive()
    }
}

/// The keys that say where files are and how they are reached, whatever they contain.
pub(super) const LOCATION_KEYS: &[&str] = &[
    "url",
    "endpoint",
    "region",
    "access_key_id",
    "secret_access_key",
    "session_token",
    "role_arn",
    "external_id",
    "sts_endpoint_url",
    "allow_http",
    "virtual_hosted",
    "key_scope",
    "poll_ms",
];

/// The other valid keys.
const READING_KEYS: &[&str] = &[
    "pattern",
    "format",
    "compression",
    "encoding",
    "table_encoding",
    "total_row",
    "further_sheets",
    "records_path",
    "skip_lists",
    "mode",
    "row_keys",
    "stream",
    "stream_by",
    "max_record_bytes",
    "shards",
    "csv",
    "header",
    "sheet",
    "leading_zeros",
    "binary_hex",
    "members",
    "settle_ms",
    "upload_hours",
    "ascending_names",
    "applies_all",
    "yields_to",
    "forecast",
    "manifests",
    "folders",
    "nodes",
];

impl FilesConfig {
    /// The settings of release 1.1 whose place the table's rule has taken.
    pub const FORMER_KEYS: [&str; 3] = ["read_copies", "keep_rewritten", "skip_unchanged"];

    /// Parses a configuration, returning all errors if it is invalid.
    pub fn parse(value: &Value) -> Result<Self, Vec<String>> {
        let Some(map) = value.as_object() else {
            return Err(vec![
                "the configuration must be an object that contains at least url".to_owned(),
            ]);
        };
        let keys = [LOCATION_KEYS, READING_KEYS].concat();
        let mut errors: Vec<String> = map
            .keys()
            .filter(|k| !keys.contains(&k.as_str()))
            .map(|k| format!("{k}: unknown key; valid keys are {}", keys.join(", ")))
            .collect();
        // Parse each key separately to report every invalid value.
        for (k, v) in map.iter().filter(|(k, _)| keys.contains(&k.as_str())) {
            let single_setting = Value::Object([(k.clone(), v.clone())].into_iter().collect());
            if let Err(e) = serde_json::from_value::<Self>(single_setting) {
                // Do not echo the value, which may be a credential.
                let secret = k == "access_key_id" || aws::SECRETS.contains(&k.as_str());
                errors.push(if secret {
                    format!("{k}: must be a string")
                } else {
                    format!("{k}: {e}")
                });
            }
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        match serde_json::from_value::<Self>(value.clone()) {
            Ok(c) => {
                let errors = c.validate();
                if errors.is_empty() { Ok(c) } else { Err(errors) }
            }
            Err(e) => Err(vec![e.to_string()]),
        }
    }

    fn validate(&self) -> Vec<String> {
        let mut errors = match self.upload() {
            Some(name) if !is_upload_name(name) => {
                vec![format!(
                    "url: {name:?} must contain only lower-case letters, digits, '_', '.' and '-'"
                )]
            }
            Some(_) => Vec::new(),
            None => self.store().check(),
        };
        self.temporary_access(&mut errors);
        if !self.nodes.is_empty() && (self.upload().is_some() || !self.is_local()) {
            errors.push("nodes: needs a local directory in url".to_owned());
        }
        if let Some(Err(why)) = self.pattern.as_deref().map(glob::compile) {
            errors.push(format!("pattern: {why}"));
        }
        if !is_stream_name(&self.stream) {
            errors.push(format!(
                "stream: {:?} must contain only lower-case letters, digits, '_', '.' and '-'",
                self.stream
            ));
        }
        if self.key_scope.as_deref() == Some("") {
            errors
                .push("key_scope: must not be empty; omit it to use the connector's ID".to_owned());
        }
        if !(1 << 10..=256 << 20).contains(&self.max_record_bytes) {
            errors.push(format!(
                "max_record_bytes: {} is not between 1 KiB and 256 MiB",
                self.max_record_bytes
            ));
        }
        if self.mode != Mode::Changes && self.shards > 1 {
            errors.push(
                "mode: snapshot and replacement require a single shard; remove `shards`".to_owned(),
            );
        }
        if !(1..=256).contains(&self.shards) {
            errors.push(format!("shards: {} is not between 1 and 256", self.shards));
        }
        if let Some(d) = self.csv.delimiter.filter(|d| !d.is_ascii() || "\"\r\n".contains(*d)) {
            errors.push(format!(
                "csv.delimiter: {d:?} must be one ASCII character other than a quote or a line end"
            ));
        }
        if let Some(name) = self
            .encoding
            .as_ref()
            .filter(|name| Encoding::for_label_no_replacement(name.as_bytes()).is_none())
        {
            errors.push(format!(
                "encoding: unknown encoding {name:?}; use a name such as utf-8, utf-16le, \
                 windows-1252 or shift_jis"
            ));
        }
        if self.settle_ms > 60_000 {
            errors.push(format!("settle_ms: {} is more than a minute", self.settle_ms));
        }
        if !(10..=3_600_000).contains(&self.poll_ms) {
            errors.push(format!("poll_ms: {} is not between 10 ms and one hour", self.poll_ms));
        }
        if !(1..=8_760).contains(&self.upload_hours) {
            errors.push(format!(
                "upload_hours: {} is not between one hour and one year",
                self.upload_hours
            ));
        }
        let is_bucket = matches!(StoreUrl::parse(&self.url), Ok(StoreUrl::S3 { .. }));
        let is_one_series = self.mode == Mode::Changes && self.stream_by.is_none();
        if self.ascending_names && !(is_bucket && is_one_series) {
            errors.push(
                "ascending_names: needs an s3:// url, the mode `changes` and no `stream_by`"
                    .to_owned(),
            );
        }
        errors
    }

    /// Returns the name in an `upload:` URL.
    pub fn upload(&self) -> Option<&str> {
        lakewright_proto::upload::name_in_url(&self.url)
    }

    pub(super) fn is_local(&self) -> bool {
        matches!(StoreUrl::parse(&self.url), Ok(StoreUrl::Local(_)))
    }

    pub(super) fn file_pattern(&self) -> String {
        self.pattern.clone().unwrap_or_else(|| {
            let ext = match self.format {
                Format::Auto => extensions::EXTENSIONS,
                Format::Ndjson => "{ndjson,jsonl,json}",
                Format::Json => "json",
                Format::Csv => "{csv,tsv,tab,psv,txt}",
                Format::Parquet => "parquet",
                Format::Avro => "avro",
                Format::Sheet => "{xlsx,xlsm,xlsb,xls,ods}",
                Format::Document => "{md,markdown,html,htm,pdf,txt}",
            };
            format!("**/*.{ext}{{,.gz,.gzip,.zst,.zstd}}")
        })
    }

    /// Returns a file's stream, or `None` for a workbook whose sheets are streams.
    pub(super) fn stream_of(&self, name: &str) -> Option<String> {
        match (self.stream_by, name.split_once('/')) {
            (Some(StreamBy::Directory), Some((dir, _))) => Some(stream_name(dir)),
            (Some(StreamBy::Sheet), _) if self.has_sheets(name) => None,
            _ => Some(self.stream.clone()),
        }
    }

    fn has_sheets(&self, name: &str) -> bool {
        let are_workbooks =
            |names: &Vec<String>| names.iter().all(|name| extensions::is_workbook(name));
        extensions::is_workbook(name) || self.members.as_ref().is_some_and(are_workbooks)
    }

    /// Returns whether a file may have records of a stream.
    pub(super) fn feeds(&self, name: &str, stream: &str) -> bool {
        match (self.stream_by, name.split_once('/')) {
            _ if self.further_sheet(name, stream).is_some() => true,
            (Some(StreamBy::Directory), Some((dir, _))) => is_stream_of(dir, stream),
            _ => self.stream_of(name).is_none_or(|file_stream| file_stream == stream),
        }
    }

    /// Returns whether an archive member is selected.
    pub(super) fn reads(&self, member: &str) -> bool {
        self.members.as_ref().is_none_or(|members| members.iter().any(|listed| listed == member))
    }

    /// Combines `header` with the CSV options, which it overrides.
    pub(super) fn csv_header(&self) -> HeaderRows {
        match (self.header, self.csv.header) {
            (HeaderRows::Assumed | HeaderRows::Auto, Some(false)) => HeaderRows::None,
            (HeaderRows::Assumed | HeaderRows::Auto, _) if self.csv.skip > 0 => HeaderRows::First,
            (HeaderRows::Assumed | HeaderRows::Auto, Some(true)) => HeaderRows::Present,
            (header, _) => header,
        }
    }

    /// Returns the number of rows above a worksheet's table that has no header.
    pub(super) fn skipped_sheet_rows(&self) -> u32 {
        if self.header == HeaderRows::None { self.csv.skip.into() } else { 0 }
    }

    /// Returns whether neither `pattern` nor `format` restricts the files.
    pub(super) fn takes_all(&self) -> bool {
        self.pattern.is_none() && self.format == Format::Auto
    }
}
