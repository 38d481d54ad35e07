//! Decides how a table compares a numeric key once its column becomes a string.

use std::sync::Arc;

use lakewright_catalog::records::Table;
use lakewright_proto::{Error, boxed};

use super::preview;
use crate::packs::alter::parse;
use crate::packs::infer::stored::Files;
use crate::packs::tables::entity_of;
use crate::services::Services;

async fn rows_with(services: &Arc<Services>, table: &Table, files: &Files) -> Result<u64, Error> {
    let effect = preview(services, table, &Arc::new(parse(files)?)).await?;
    Ok(effect.inserted + effect.updated + effect.unchanged)
}

/// Makes a pack compare such a key as text. Unless the caller `insists`, this is omitted if it would
/// separate a row from its earlier versions. Returns any warning.
#[boxed]
pub async fn compare_as_text(
    services: &Arc<Services>,
    table: &Table,
    files: &mut Files,
    insists: bool,
) -> Result<Option<String>, Error> {
    let repair = entity_of(&parse(files)?, table)?.text_key_repair(table.key_types.as_deref());
    let Some(repair) = repair else { return Ok(None) };
    let kept = format!("7 and 7.0 remain one key in {}", table.name);
    if services.catalog.view().retained_offsets(table)?.is_some() {
        return Ok(Some(format!("{kept}, because its source records have expired")));
    }
    // An erasure knows its keys only in their present form.
    let has_erasures = services.catalog.view().erasure_generation(&table.tenant_id)? > 0;
    if has_erasures && !insists {
        return Ok(Some(format!("{kept}, so that erased keys stay suppressed")));
    }
    let mut as_text = files.clone();
    repair.write(&table.subject, &mut as_text)?;
    let most = rows_with(services, table, &as_text).await?;
    let rows = match insists || most <= table.rows {
        true => most,
        false => rows_with(services, table, files).await?,
    };
    let mut warnings = Vec::new();
    if rows == most {
        *files = as_text;
    } else {
        warnings.push(format!(
            "{kept}, because its records spell a key in several ways; to separate them, change \
             that column of {} to string afterwards",
            table.name
        ));
    }
    if rows > table.rows {
        let added = rows - table.rows;
        warnings.push(format!(
            "{added} earlier records become separate rows, because the key is now text"
        ));
    }
    Ok((!warnings.is_empty()).then(|| warnings.join("; ")))
}
