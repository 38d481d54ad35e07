//! Search of indexed documents and rows.

use askama::Template;
use lakewright_proto::quote;

use super::catalog::relation;
use super::result::grid::silver_link;
use super::result::{MAX_ROWS, ResultSet, Row, in_place, select};
use super::{Choice, choices, clip, opportunity, page};
use crate::web::{Context, Error, Response, Result, url};

const HITS: usize = 20;
/// The characters of a passage that are shown.
const EXCERPT: usize = 360;
/// The choices for the passages of one row.
const PASSAGES: [&str; 3] = ["1", "3", "10"];

struct Word {
    text: String,
    is_match: bool,
}

struct Hit {
    title: String,
    href: String,
    place: String,
    words: Vec<Word>,
}

#[derive(Default, Template)]
#[template(path = "analysis/search.html")]
struct Search {
    indexes: Vec<Choice>,
    /// Empty if the index has no vectors.
    modes: Vec<Choice>,
    passages: Vec<Choice>,
    query: String,
    table: String,
    is_stale: bool,
    sql: String,
    hits: Option<Vec<Hit>>,
    error: String,
}

/// Returns the qualified name of an index's table, which has a schema only outside Silver.
pub(super) fn indexed_table(subject: &str) -> String {
    match subject.contains('.') {
        true => subject.to_owned(),
        false => format!("silver.{subject}"),
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let all =
        select(&cx, "SELECT * FROM system.indexes ORDER BY chunks = 0, name", MAX_ROWS).await?;
    let wanted = cx.param("index");
    let mut body = Search { query: cx.param("q").trim().to_owned(), ..Search::default() };
    let Some(index) =
        all.rows.iter().find(|row| wanted.is_empty() || all.get(row, "name") == Some(wanted))
    else {
        return match wanted {
            "" => cx.render(page("search", "Search"), &body),
            _ => Err(Error::not_found(format!("search index {wanted} does not exist"))),
        };
    };
    let name = all.get(index, "name").unwrap_or_default();
    body.indexes = choices(all.rows.iter().filter_map(|row| all.get(row, "name")), name);
    body.table = indexed_table(all.get(index, "table").unwrap_or_default());
    let passages = cx.param("passages").parse::<u8>().unwrap_or(1).max(1).to_string();
    // A link can have another number.
    let other = Some(passages.as_str()).filter(|name| !PASSAGES.contains(name));
    body.passages = choices(PASSAGES.into_iter().chain(other), &passages);
    body.is_stale = all.get(index, "stale") == Some("true");
    if all.get(index, "vectors_stale").is_some() {
        body.modes = choices(["both", "words", "vectors"], cx.param("mode"));
    }
    if !body.query.is_empty() {
        let mode = body
            .modes
            .iter()
            .find(|mode| mode.is_selected)
            .map_or("both", |mode| mode.value.as_str());
        let name = quote::literal(name);
        let query = quote::literal(&body.query);
        let mut call = format!("search({name}, {query}, {HITS}, mode => '{mode}'");
        if passages != "1" {
            call.push_str(&format!(", passages => {passages}"));
        }
        let shown = format!(
            "SELECT *, _source_key AS __key FROM {call}, excerpt => {EXCERPT}) ORDER BY rank"
        );
        let (result, error) = in_place(select(&cx, &shown, HITS).await)?;
        body.hits =
            result.map(|result| result.rows.iter().map(|row| hit(&body, &result, row)).collect());
        body.sql = format!("SELECT *\nFROM {call})\nORDER BY rank");
        body.error = error;
    }
    cx.render(page("search", "Search"), &body)
}

/// Returns the name and value of the first readable column that is named as an ID.
fn identifier<'a>(result: &'a ResultSet, row: &'a Row) -> Option<(&'a str, &'a str)> {
    let names = result.schema.fields().iter().map(|field| field.name().as_str());
    let mut ids =
        names.filter(|name| *name == "id" || name.ends_with("_id") && !name.starts_with('_'));
    ids.find_map(|name| Some((name, result.get(row, name)?)))
}

fn hit(body: &Search, result: &ResultSet, row: &Row) -> Hit {
    // A viewer cannot read the source key, but often the column that holds it.
    let id = identifier(result, row);
    let first = |columns: &[&str]| {
        let mut values = columns.iter().filter_map(|column| result.get(row, column));
        let value = values.find(|value| !value.trim().is_empty());
        value.or(id.map(|(_, value)| value)).map(|value| clip(value, 160))
    };
    let title = first(&["title", "project_title", "subject", "name", "__key"]);
    let title = title.unwrap_or_else(|| "Untitled".to_owned());
    let passage = result.get(row, "passage").unwrap_or_default();
    let passage = passage.strip_prefix(format!("{title}\n").as_str()).unwrap_or(passage);
    let deal = result.get(row, opportunity::ID).filter(|_| body.table == opportunity::TABLE);
    let source = || silver_link(result, row, &body.table, "");
    let href = deal.map(opportunity::address).or_else(source);
    let query = id.map(|(column, value)| {
        let column = quote::identifier(column);
        let value = quote::literal(value);
        let sql = format!("SELECT * FROM {} WHERE {column} = {value}", relation(&body.table));
        url("/sql", &[("q", sql.as_str())])
    });
    let href = href.or(query).filter(|_| body.table.starts_with("silver."));
    Hit {
        title,
        href: href.unwrap_or_default(),
        place: first(&["path", "url", "__key", opportunity::ID]).unwrap_or_default(),
        words: marked(passage, &body.query),
    }
}

/// Splits an excerpt into words, and marks those of the query.
fn marked(text: &str, query: &str) -> Vec<Word> {
    let is_break = |c: char| !c.is_alphanumeric();
    let query = query.to_lowercase();
    let mut terms: Vec<&str> = query.split(is_break).filter(|term| !term.is_empty()).collect();
    terms.sort_by_key(|term| std::cmp::Reverse(term.len()));
    // Short words are mostly stop words, which the search ignores.
    let shortest = terms.first().map_or(0, |term| term.len().min(4));
    terms.retain(|term| term.len() >= shortest);
    let has = |part: &str, term: &str| part.to_lowercase().starts_with(term);
    let mut words = Vec::new();
    for part in text.split_inclusive(is_break) {
        let (word, rest) = part.split_at(part.trim_end_matches(is_break).len());
        words.push(Word {
            text: word.to_owned(),
            is_match: terms.iter().any(|term| has(word, term)),
        });
        words.push(Word { text: rest.to_owned(), is_match: false });
    }
    words
}
