//! Validates and hashes the identifiers that a user gives. Errors never repeat a value.

use lakewright_actors::pipeline::subject::{ErasureKey, can_identify, compose, holds_values};
use lakewright_actors::services::Services;
use lakewright_catalog::records::{SubjectTerm, Table, TermScope};
use lakewright_proto::{Error, TenantId, invalid};
use lakewright_storage::table::stored_schema::decode_schema;

use super::OtherRows;

/// Maximum identifiers per request.
const MAX_IDENTIFIERS: usize = 64;
/// Maximum bytes in an identifier or a reference.
pub(super) const MAX_BYTES: usize = 512;

/// A person's identifiers in plain text.
#[derive(Clone, Copy)]
pub struct Identifiers<'a> {
    /// `VALUE`, `COLUMN=VALUE` or `TABLE.COLUMN=VALUE`.
    pub subjects: &'a [String],
    /// Words that select a record wherever they occur.
    pub mentions: &'a [String],
    /// What becomes of the rows that have one, but are not evidently about the person.
    pub other_rows: OtherRows,
}

impl Identifiers<'_> {
    pub(super) fn hash(
        self,
        services: &Services,
        tenant: TenantId,
        key: &ErasureKey,
    ) -> Result<Vec<SubjectTerm>, Error> {
        if !(1..=MAX_IDENTIFIERS).contains(&(self.subjects.len() + self.mentions.len())) {
            return Err(invalid(format!("give 1 to {MAX_IDENTIFIERS} subjects and mentions")));
        }
        let tables = services.catalog.view().tables(tenant)?;
        let subjects = self.subjects.iter().map(|text| parse(&tables, text));
        let mentions = self.mentions.iter().map(|text| Ok((TermScope::Mention, text.as_str())));
        let mut terms = Vec::new();
        for parsed in subjects.chain(mentions) {
            let (scope, value) = parsed?;
            if !matches!(scope, TermScope::Column { .. }) && !crate::derived::is_distinctive(value)
            {
                return Err(invalid(
                    "a value is too short or too common to identify a person in every field; \
                     name its column, as in TABLE.COLUMN=VALUE",
                ));
            }
            // Texts are also compared in this form.
            terms.extend(key.term(scope.clone(), &compose(value)).filter(|t| t.shape.ignores_case));
            terms.push(key.term(scope, value).filter(|_| value.len() <= MAX_BYTES).ok_or_else(
                || {
                    invalid(format!(
                        "a value needs a letter or digit and at most {MAX_BYTES} bytes"
                    ))
                },
            )?);
        }
        for term in &mut terms {
            term.keeps_references = self.other_rows != OtherRows::Erase;
        }
        terms.sort();
        terms.dedup();
        Ok(terms)
    }
}

fn parse<'a>(tables: &[Table], text: &'a str) -> Result<(TermScope, &'a str), Error> {
    let (name, value) = text.split_once('=').unwrap_or(("", text));
    let name = name.trim().to_lowercase();
    if name.is_empty() {
        return Ok((TermScope::Field, value));
    }
    let (table, column) = match name.rsplit_once('.') {
        Some((table, column)) => (Some(table.strip_prefix("silver.").unwrap_or(table)), column),
        None => (None, name.as_str()),
    };
    let mut owners = Vec::new();
    for silver_table in
        tables.iter().filter(|t| t.buckets > 0 && table.is_none_or(|name| t.name == name))
    {
        let schema = decode_schema(&silver_table.name, &silver_table.schema_ipc)?;
        if schema.field_with_name(column).is_ok_and(|field| can_identify(field.data_type())) {
            owners.push(silver_table.name.as_str());
        }
    }
    if owners.is_empty() || !holds_values(column) {
        return Err(invalid(
            "the name before `=` is not a text or integer column of a Silver table; check it, or \
             write =VALUE for a value that contains `=`",
        ));
    }
    let is_generic = ["id", "key", "_source_key"].contains(&column);
    if is_generic && owners.len() > 1 {
        return Err(invalid(format!(
            "{column} identifies unrelated rows in {}; write TABLE.{column}=VALUE",
            owners.join(", ")
        )));
    }
    // A table that is created later must not lose its row with the same number.
    let table = if is_generic { owners.pop() } else { table };
    Ok((TermScope::Column { table: table.map(str::to_owned), column: column.to_owned() }, value))
}
