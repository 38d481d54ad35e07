//! Recognizes key and version columns by name.

use crate::packs::infer::names::has_word;
use crate::packs::infer::{Field, Kind};

/// Names that identify a row of any table.
const IDS: [&str; 6] = ["id", "uuid", "guid", "pk", "key", "record_id"];
/// Words that turn a noun into an identifier, strongest first.
const SUFFIXES: [&str; 10] =
    ["id", "uuid", "guid", "key", "number", "no", "nr", "num", "code", "ref"];
/// Words for tables with several rows per thing, as in `accounts_monthly`.
const SERIES: [&str; 9] =
    ["usage", "history", "log", "activity", "detail", "daily", "weekly", "monthly", "quarterly"];
/// Names of reporting periods.
const PERIODS: [&str; 5] = ["period", "year", "quarter", "month", "week"];
/// Names of integers that number rows instead of measuring them.
const ORDINALS: [&str; 7] = ["line", "item", "position", "seq", "version", "day", "hour"];
/// Words in file names that do not describe the rows.
const FILLERS: [&str; 12] = [
    "export", "exports", "data", "list", "report", "final", "copy", "full", "all", "new",
    "updates", "records",
];
/// The words of a modification time that is not about one attribute or another record.
const OWN_TIME: &str = "updated modified changed change modstamp geaendert updatedat lastupdated \
    lastmodified lastmodifieddate systemmodstamp last latest zuletzt at on am when date datum time \
    datetime timestamp stamp ts dt dtm dttm tz utc gmt local iso unix epoch ms record row entry \
    object item data meta metadata properties audit source src sys system server db etl dw dbt cdc \
    ab crm erp hs sf c";
/// Columns that identify the rows of tables about certain things.
const NATURAL_KEYS: [(&str, &[&str]); 5] = [
    ("sku", &["product", "article", "catalog"]),
    ("opportunity_id", &["pipeline", "deal", "opp"]),
    ("deal_id", &["pipeline", "opportunity"]),
    ("employee_id", &["staff"]),
    ("email", &["user", "contact", "person", "member", "subscriber", "customer", "lead"]),
];

/// Returns whether a word of a file name may describe its rows.
pub fn is_descriptive(word: &str) -> bool {
    word.len() > 1 && !word.contains(|c: char| c.is_ascii_digit()) && !FILLERS.contains(&word)
}

/// Returns the descriptive words of a table name, without a grouping such as `by_customer`.
fn words(table: &str) -> impl Iterator<Item = &str> {
    let words = table.split('_').take_while(|word| !matches!(*word, "by" | "per" | "with" | "of"));
    let words = words.map(|word| word.trim_end_matches(|c: char| c.is_ascii_digit()));
    words.filter(|word| is_descriptive(word))
}

/// Returns the last plural noun of a table name: `items` for `order_items_emea`.
pub fn plural_subject(table: &str) -> Option<&str> {
    let is_plural = |word: &&str| {
        let is_singular = ["ss", "us", "is", "as"].iter().any(|end| word.ends_with(end));
        *word == "people" || word.len() > 3 && word.ends_with('s') && !is_singular
    };
    words(table).filter(is_plural).last()
}

/// Returns whether each row of a table is one `noun`.
fn is_about(table: &str, noun: &str) -> bool {
    let is_form = |word: &str| {
        matches!(word.strip_prefix(noun), Some("" | "s" | "es"))
            || word.strip_suffix("ies").is_some_and(|stem| noun.strip_suffix('y') == Some(stem))
            || (word, noun) == ("people", "person")
    };
    let is_series = table.split('_').any(|word| matches!(word, "by" | "per"))
        || words(table).any(|word| SERIES.contains(&word) && word != noun);
    !is_series && plural_subject(table).into_iter().chain(words(table).last()).any(is_form)
}

/// Ranks a column that clearly identifies the table's own rows. A lower rank is better.
fn rank(table: &str, field: &Field) -> Option<usize> {
    let name = field.name.as_str();
    if let Some(rank) = IDS.iter().position(|id| *id == name) {
        return Some(rank);
    }
    let is_own = |suffix: &&str| {
        let Some(stem) = name.strip_suffix(*suffix) else { return false };
        let mut parts = stem.trim_end_matches('_').rsplit('_');
        // `parent_order_id` refers to another order.
        parts.next().is_some_and(|noun| is_about(table, noun))
            && parts.all(|part| table.split('_').any(|word| word == part))
    };
    // `deal` holds codes such as `D-1`, whereas `score` holds a number and `team` a name.
    let is_code = field.kind == Kind::Text
        && field.example.starts_with(|c: char| c.is_ascii_uppercase())
        && field.example.ends_with(|c: char| c.is_ascii_digit())
        && !field.example.contains(' ');
    let is_natural = NATURAL_KEYS
        .iter()
        .any(|(key, nouns)| *key == name && nouns.iter().any(|noun| is_about(table, noun)));
    let weakest = (is_code && is_about(table, name) || is_natural).then_some(SUFFIXES.len());
    SUFFIXES.iter().position(is_own).or(weakest).map(|rank| IDS.len() + rank)
}

/// Returns the column whose name says that it identifies the table's own rows.
pub fn own_key(table: &str, fields: &[Field]) -> Option<usize> {
    let is_exact = |f: &Field| matches!(f.kind, Kind::Text | Kind::Int | Kind::Decimal(0, _));
    let candidates = fields.iter().enumerate().filter(|(_, field)| is_exact(field));
    candidates.filter_map(|(at, field)| Some((rank(table, field)?, at))).min().map(|(_, at)| at)
}

/// Returns whether a column's name suggests that it identifies something, in any table.
pub fn is_identifier(field: &Field) -> bool {
    field.format.is_none()
        && matches!(field.kind, Kind::Text | Kind::Int)
        && names_identifier(&field.name)
}

pub(crate) fn names_identifier(name: &str) -> bool {
    let last = name.rsplit('_').next().unwrap_or_default();
    SUFFIXES.contains(&last) || NATURAL_KEYS.iter().any(|(key, _)| *key == last)
}

/// Returns whether a time is that of its export.
pub fn dates_export(name: &str) -> bool {
    has_word(name, &["exported", "export", "extracted", "generated", "synced"])
}

/// Returns whether a time says which period its record is from, unlike that of its export.
pub fn dates_record(name: &str) -> bool {
    let others = ["last", "next", "birth", "born"];
    !is_modification_time(name) && !dates_export(name) && !has_word(name, &others)
}

/// Returns whether a column names the period that its record reports on.
pub fn is_period(name: &str) -> bool {
    let mut prefixes = ["", "billing_", "fiscal_", "reporting_"].into_iter();
    prefixes.any(|prefix| name.strip_prefix(prefix).is_some_and(|rest| PERIODS.contains(&rest)))
}

/// Returns whether a stored key is plausible. Earlier releases chose any unique column, including
/// references to other tables and counts.
pub fn is_plausible(table: &str, key: &[&Field]) -> bool {
    match key {
        [only] => {
            let name = only.name.as_str();
            rank(table, only).is_some()
                || is_about(table, name)
                || SUFFIXES.contains(&name)
                || matches!(name, "sku" | "isbn")
        }
        parts => parts.iter().all(|f| {
            f.kind != Kind::Int
                || has_word(&f.name, &SUFFIXES)
                || is_period(&f.name)
                || ORDINALS.contains(&f.name.as_str())
        }),
    }
}

/// Returns whether a column name denotes the time of the last modification.
pub(super) fn is_modification_time(name: &str) -> bool {
    let words = ["updated", "modified", "changed", "last_change", "modstamp", "geaendert"];
    let joined = ["updatedat", "lastupdated", "lastmodified", "lastmodifieddate", "systemmodstamp"];
    has_word(name, &words) || has_word(name, &joined)
}

/// Finds the time at which the whole record was last modified, unlike `password_changed_at`.
pub fn version(table: &str, fields: &[Field]) -> Option<usize> {
    let is_own = |word: &str| {
        OWN_TIME.split(' ').any(|time_word| time_word == word)
            || is_about(table, word)
            || table.split('_').any(|table_word| table_word == word)
            || fields[0].name.strip_suffix("_id") == Some(word)
    };
    let candidates = fields.iter().enumerate().filter(|(_, f)| {
        (f.kind.is_timestamp() || f.has_nanoseconds())
            && f.nulls == 0
            && is_modification_time(&f.name)
            && f.name.split('_').all(is_own)
    });
    // `source_changed_at` is about the record only if there is no `updated_at`.
    let is_qualified = |name: &str| {
        let first = name.split('_').find(|word| !matches!(*word, "last" | "date"));
        !first.is_some_and(is_modification_time)
    };
    candidates.min_by_key(|(_, field)| is_qualified(&field.name)).map(|(at, _)| at)
}
