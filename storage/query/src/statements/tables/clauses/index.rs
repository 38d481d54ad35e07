//! Parses `CREATE INDEX`.

use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::Error;

use super::constraint::{key_part, nulls};
use super::table::only_name;
use crate::relations::tables::definition::{Index, IndexPart};
use crate::statements::syntax::Syntax;
use crate::statements::tables::definition::CreateIndex;

/// Parses what follows `CREATE [UNIQUE] INDEX`.
pub(crate) fn create(s: &mut Syntax<'_, '_>, is_unique: bool) -> Result<CreateIndex, Error> {
    s.words("concurrently");
    let if_not_exists = s.words("if not exists");
    // An index is in its table's schema, whichever the name has.
    let name = (!s.follows("on"))
        .then(|| s.name())
        .transpose()?
        .and_then(|mut qualified| qualified.0.pop());
    s.require("on")?;
    let table = only_name(s)?;
    let method = s.words("using").then(|| s.identifier()).transpose()?;
    let parts = s.enclosed_list(part)?;
    if parts.is_empty() {
        return Err(s.expected("("));
    }
    let included = s.words("include").then(|| s.enclosed_list(key_part)).transpose()?;
    nulls(s)?;
    s.skip_list("with")?;
    s.words("tablespace pg_default");
    let index = Index {
        is_unique,
        method: method.unwrap_or_else(|| Index::DEFAULT_METHOD.to_owned()),
        parts,
        included: included.unwrap_or_default(),
        condition: s.words("where").then(|| s.expression()).transpose()?,
    };
    Ok(CreateIndex { name, table, if_not_exists, index })
}

fn part(s: &mut Syntax<'_, '_>) -> Result<IndexPart, Error> {
    let sql = key_part(s)?;
    let start = s.mark();
    if s.words("collate") {
        s.name()?;
    }
    let is_order = ["asc", "desc", "nulls"].iter().any(|word| s.follows(word));
    if matches!(s.peek(0), Token::Word(_)) && !is_order {
        s.name()?;
        if *s.peek(0) == Token::LParen {
            s.enclosed()?;
        }
    }
    let class = s.since(start).to_owned();
    let is_descending = !s.words("asc") && s.words("desc");
    let nulls_first = s.words("nulls first") || !s.words("nulls last") && is_descending;
    Ok(IndexPart { sql, class, is_descending, nulls_first })
}
