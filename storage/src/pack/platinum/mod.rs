//! Parses `platinum.yaml`, which defines search indexes, chunking and Platinum tables.

mod clusters;
mod features;

use std::collections::HashSet;

use lakewright_proto::Layer;
use serde::Deserialize;

use self::clusters::RawClusters;
use self::features::RawFeatures;
use super::entity::{Entity, FieldType};
use super::fault::PackFault;
use super::marts::{self, Mart, RawMart};
use super::search_index::{Chunking, Model, RawModel, SearchIndex, TextColumn};

/// The file that defines the Platinum layer.
pub const PLATINUM: &str = "platinum.yaml";

/// The columns that every Lance dataset has, besides those that start with `_`.
const DATASET_COLUMNS: [&str; 2] = ["text", "vector"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawPlatinum {
    /// The default for all indexes.
    #[serde(default)]
    chunking: Chunking,
    #[serde(default)]
    search: Vec<RawIndex>,
    #[serde(default)]
    tables: Vec<RawMart>,
    #[serde(default)]
    clusters: Vec<RawClusters>,
    #[serde(default)]
    features: Vec<RawFeatures>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawIndex {
    name: String,
    #[serde(default)]
    description: String,
    table: String,
    key: Option<Vec<String>>,
    text: Vec<String>,
    columns: Option<Vec<String>>,
    chunking: Option<Chunking>,
    model: Option<Model>,
    /// Allows PII columns.
    #[serde(default)]
    pii: bool,
}

/// Reads a pack's indexes and tables; a pack without the file has none.
pub(super) fn parse(
    files: &[(String, Vec<u8>)],
    entities: &[Entity],
    gold: &[Mart],
    default_model: &str,
) -> Result<(Vec<SearchIndex>, Vec<Mart>), Vec<PackFault>> {
    let Some((_, content)) = files.iter().find(|(path, _)| path == PLATINUM) else {
        return Ok((Vec::new(), Vec::new()));
    };
    let error = |line, message| PackFault { file: PLATINUM.to_owned(), line, message };
    let text = std::str::from_utf8(content)
        .map_err(|e| vec![error(0, format!("the file is not valid UTF-8: {e}"))])?;
    let raw: RawPlatinum = serde_yaml_ng::from_str(text)
        .map_err(|e| vec![error(e.location().map_or(0, |l| l.line() as u32), e.to_string())])?;
    let mut errors = Vec::new();
    let mut indexes: Vec<SearchIndex> = Vec::new();
    let of = |what: &str, name: &str, why: &str| {
        error(super::positions::line_of_name(text, name), format!("{what} {name}: {why}"))
    };
    for mut index in raw.search {
        if index.model.is_none() && !default_model.is_empty() {
            index.model = Some(RawModel::Name(default_model.to_owned()).into());
        }
        let name = index.name.clone();
        match validate(index, &raw.chunking, entities, gold) {
            Ok(index) => indexes.push(index),
            Err(why) => errors.push(of("index", &name, &why)),
        }
    }
    let mut tables = Vec::new();
    match marts::validate(raw.tables, (PLATINUM, text), Layer::Platinum, files) {
        Ok(checked) => tables = checked,
        Err(others) => errors.extend(others),
    }
    for clusters in raw.clusters {
        let name = clusters.name.clone();
        match clusters.validate(&indexes, entities) {
            Ok(table) => tables.push(table),
            Err(why) => errors.push(of("clusters", &name, &why)),
        }
    }
    for features in raw.features {
        let name = features.name.clone();
        match features.validate(entities) {
            Ok(table) => tables.push(table),
            Err(why) => errors.push(of("features", &name, &why)),
        }
    }
    let mut seen = HashSet::new();
    let names = indexes.iter().map(|i| &i.name).chain(tables.iter().map(|t| &t.name));
    errors.extend(names.filter(|n| !seen.insert(*n)).map(|n| of("name", n, "defined twice")));
    if errors.is_empty() { Ok((indexes, tables)) } else { Err(errors) }
}

/// Checks the columns of an index on a Silver table, and returns those with its text.
fn silver_text(raw: &RawIndex, entities: &[Entity]) -> Result<Vec<TextColumn>, String> {
    let entity = entities.iter().find(|e| e.table() == raw.table).ok_or_else(|| {
        format!("the pack has no table {}; a Gold table is written as gold.NAME", raw.table)
    })?;
    if raw.key.is_some() {
        return Err("`key` applies only to Gold tables".to_owned());
    }
    let field = |name: &String| {
        let field = entity.fields().iter().find(|f| f.name == *name);
        field.ok_or_else(|| format!("{} has no column {name}", raw.table))
    };
    for name in raw.columns.iter().flatten() {
        if field(name)?.pii {
            return Err(format!("column {name} contains PII, so `columns` cannot list it"));
        }
    }
    let column = |name: &String| {
        let field = field(name)?;
        if field.pii && !raw.pii {
            return Err(format!("column {name} contains PII; set `pii: true` on the index"));
        }
        match field.kind {
            FieldType::Text => Ok(TextColumn { name: name.clone(), is_list: false }),
            FieldType::TextList => Ok(TextColumn { name: name.clone(), is_list: true }),
            _ => Err(format!("column {name} must be a string or list<string>")),
        }
    };
    raw.text.iter().map(column).collect()
}

/// Returns the key of an index on a Gold table. The types of its columns are checked by each build.
fn gold_key(raw: &RawIndex, table: &str, gold: &[Mart]) -> Result<Vec<String>, String> {
    crate::paths::validate_table(table).map_err(|e| e.message)?;
    if table.ends_with("__days") {
        return Err("an index has only the latest day of a mart; omit __days".to_owned());
    }
    let grain = || gold.iter().find(|mart| mart.name == table).map(|mart| mart.grain.clone());
    let key = raw.key.clone().or_else(grain).filter(|key| !key.is_empty());
    let key =
        key.ok_or_else(|| format!("`key` must list the columns that identify a row of {table}"))?;
    match key.iter().chain(&raw.text).find(|name| name.contains('"')) {
        Some(name) => Err(format!("column {name} has a double quote in its name")),
        None => Ok(key),
    }
}

fn check_dataset_columns(columns: &[String]) -> Result<(), String> {
    for (at, name) in columns.iter().enumerate() {
        if columns[..at].contains(name) {
            return Err(format!("`columns` lists {name} twice"));
        } else if !is_dataset_column(name) {
            return Err(format!("a Lance dataset cannot have a further column named {name}"));
        }
    }
    Ok(())
}

/// Returns whether a Lance dataset can have a column of this name beside its own.
pub fn is_dataset_column(name: &str) -> bool {
    !(DATASET_COLUMNS.contains(&name) || name.starts_with('_') || name.contains(['.', '`']))
}

fn validate(
    raw: RawIndex,
    default_chunking: &Chunking,
    entities: &[Entity],
    gold: &[Mart],
) -> Result<SearchIndex, String> {
    crate::paths::validate_table(&raw.name).map_err(|e| e.message)?;
    let (layer, table, key, text) = match raw.table.strip_prefix("gold.") {
        Some(table) => {
            let column = |name: &String| TextColumn { name: name.clone(), is_list: false };
            let text = raw.text.iter().map(column).collect();
            (Layer::Gold, table.to_owned(), gold_key(&raw, table, gold)?, text)
        }
        None => (Layer::Silver, raw.table.clone(), Vec::new(), silver_text(&raw, entities)?),
    };
    check_dataset_columns(raw.columns.as_deref().unwrap_or_default())?;
    if text.is_empty() {
        return Err("`text` must list at least one column".to_owned());
    }
    let chunking = raw.chunking.unwrap_or_else(|| default_chunking.clone());
    if !(16..=8_192).contains(&chunking.max_tokens) {
        return Err("max_tokens must be between 16 and 8192".to_owned());
    }
    if chunking.overlap_tokens * 2 > chunking.max_tokens {
        return Err("overlap_tokens must be at most half of max_tokens".to_owned());
    }
    if chunking.separators.iter().any(String::is_empty) {
        return Err("a separator cannot be empty".to_owned());
    }
    Ok(SearchIndex {
        name: raw.name,
        description: raw.description,
        layer,
        table,
        key,
        text,
        chunking,
        model: raw.model,
        columns: raw.columns,
        allows_pii: raw.pii,
    })
}

#[cfg(test)]
mod tests {
    //! Tests of Platinum definitions.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use crate::pack::Pack;

    const ENTITIES: &str = r#"
pack: notes
entities:
  - name: Note
    table: note
    streams: [notes]
    key: {path: $.Id}
    fields:
      - {name: id, type: string, from: $.Id}
      - {name: body, type: string, from: $.Body}
      - {name: tags, type: list<string>, from: "$.Tags[*]"}
      - {name: author, type: string, from: $.Author, pii: true}
      - {name: words, type: int64, from: $.Words}
"#;

    fn parse(platinum: &str) -> Result<Pack, String> {
        let files = [("entities.yaml", ENTITIES), ("platinum.yaml", platinum)];
        let files = files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()));
        Pack::parse(&files).map_err(|e| e.to_string())
    }

    #[test]
    fn parses_the_documented_chunking_example() {
        let platinum = r#"
chunking:
  max_tokens: 800
  overlap_tokens: 120
  separators:
    - "\n## "      # H2 headers
    - "\n### "     # H3 headers
    - "\n\n"       # Paragraphs
    - ". "         # Sentences
search:
  - {name: notes, table: note, text: [body, tags]}
  - {name: brief, table: note, text: [body], chunking: {max_tokens: 100, overlap_tokens: 0}}
"#;
        let pack = parse(platinum).unwrap();
        let notes = &pack.search()[0];
        let brief = &pack.search()[1];
        assert_eq!(notes.chunking, super::Chunking::default());
        assert_eq!((brief.chunking.max_tokens, brief.chunking.separators.len()), (100, 4));
        assert_ne!(notes.fingerprint(), brief.fingerprint());
        assert!(notes.sql("r").contains("array_to_string(r.\"tags\""), "{}", notes.sql("r"));
    }

    #[test]
    fn validates_feature_columns() {
        let of = |rest: &str| parse(&format!("features:\n  - {{name: a, table: note, {rest}}}\n"));
        for (rest, why) in [
            ("columns: [title]", "no column title"),
            ("columns: [author]", "pii: true"),
            ("columns: []", "at least one column"),
            ("columns: [words, words]", "words twice"),
            ("columns: [words], debounce_seconds: -1", "between 0 and 86400"),
        ] {
            let errors = of(rest).unwrap_err();
            assert!(errors.contains(why) && errors.contains("platinum.yaml:2"), "{errors}");
        }
        assert_eq!(of("columns: [words, author], pii: true").unwrap().marts().len(), 1);
    }

    #[test]
    fn reports_invalid_indexes_with_line_numbers() {
        for (index, why) in [
            ("{name: a, table: nothing, text: [body]}", "has no table nothing"),
            ("{name: a, table: note, text: [title]}", "no column title"),
            ("{name: a, table: note, text: [words]}", "words must be a string"),
            ("{name: a, table: note, text: [author]}", "pii: true"),
            ("{name: a, table: note, text: []}", "at least one column"),
            ("{name: A b, table: note, text: [body]}", "table name"),
            ("{name: a, table: note, text: [body], chunking: {max_tokens: 1}}", "max_tokens"),
            ("{name: a, table: note, txt: [body]}", "txt"),
            ("{name: a, table: note, text: [body], key: [id]}", "only to Gold"),
            ("{name: a, table: note, text: [body], columns: [author]}", "contains PII"),
            ("{name: a, table: note, text: [body], columns: [id, id]}", "id twice"),
            ("{name: a, table: gold.note, text: [body]}", "`key` must list"),
            ("{name: a, table: gold.note, key: [id], text: [body], columns: [vector]}", "vector"),
        ] {
            let errors = parse(&format!("search:\n  - {index}\n")).unwrap_err();
            assert!(errors.contains(why) && errors.contains("platinum.yaml:2"), "{errors}");
        }
        let twice = "search:\n  - {name: a, table: note, text: [body]}\n  - {name: a, table: note, text: [body]}\n";
        assert!(parse(twice).unwrap_err().contains("twice"));
        assert!(parse("search:\n  - {name: a, table: note, text: [author], pii: true}\n").is_ok());
    }
}
