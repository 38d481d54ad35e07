//! The file types that names indicate.

use super::Compression;

/// Supported extensions, excluding compression suffixes.
pub const EXTENSIONS: &str =
    "{ndjson,jsonl,json,geojson,csv,tsv,tab,psv,txt,parquet,avro,xlsx,xlsm,xlsb,xls,ods,zip}";

/// Returns whether a name has the extension of a data file or a compressed file.
pub fn has_data_extension(name: &str) -> bool {
    let mut extensions =
        EXTENSIONS.trim_matches(['{', '}']).split(',').chain(["gz", "gzip", "zst", "zstd"]);
    name.rsplit_once('.').is_some_and(|(_, extension)| {
        extensions.any(|listed| extension.eq_ignore_ascii_case(listed))
    })
}

/// Returns whether a name has a workbook extension.
pub fn is_workbook(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    [".xlsx", ".xlsm", ".xlsb", ".xls", ".ods"].iter().any(|ending| name.ends_with(ending))
}

/// Splits the compression suffix from a name.
pub fn compression(name: &str) -> (&str, Compression) {
    let strip = |endings: [&str; 2]| endings.iter().find_map(|e| name.strip_suffix(e));
    match (strip([".gz", ".gzip"]), strip([".zst", ".zstd"])) {
        (Some(stem), _) => (stem, Compression::Gzip),
        (_, Some(stem)) => (stem, Compression::Zstd),
        _ => (name, Compression::None),
    }
}
