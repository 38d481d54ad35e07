//! Checks a column's values against a new type.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use arrow::util::display::array_value_to_string;
use arrow_array::Array as _;
use futures::TryStreamExt as _;
use lakewright_actors::packs::alter::{self, Column, NewType};
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::transaction::{Loss, MAX_SAMPLES, compare_as_text, losses, preview};
use lakewright_api::admin as pb;
use lakewright_catalog::records::Table;
use lakewright_proto::{Advise as _, Error, ErrorCode, Feature, Step};
use lakewright_storage::pack::FieldType;

use super::columns::Edit;
use super::{AlterHandler, invalid};

/// Values from which a format is inferred. Any others that do not have it are reported.
const EXAMINED: usize = 2_000;
/// The length in bytes above which a value is neither a number nor a time.
const MAX_SCALAR: usize = 100;
/// Values shown in a message.
const SHOWN: usize = 5;

impl AlterHandler {
    pub(super) async fn retype_column(
        &self,
        table: &Table,
        stored: &Stored,
        change: &pb::ColumnRetype,
    ) -> Result<Edit, Error> {
        let name = &change.column;
        let column = Column::find(&stored.files, &stored.entity, name)?;
        let mut examined = BTreeSet::new();
        self.each_value(table, name, |value| {
            examined.extend((value.len() <= MAX_SCALAR).then_some(value));
            examined.len() < EXAMINED
        })
        .await?;
        let format = Some(change.source_format.as_str()).filter(|format| !format.is_empty());
        let mut new =
            NewType::resolve(&change.new_type, format, column.def.kind, &Vec::from_iter(examined))?;
        let can_round = matches!(new.kind, FieldType::Decimal { .. } | FieldType::Int);
        if change.round && !can_round {
            return Err(invalid("values can be rounded only to a decimal or a whole number"));
        }
        if change.round && new.kind == FieldType::Int {
            self.base.services().catalog.require(Feature::Version2)?;
        }
        new.is_fixed = change.null_invalid;
        new.rounds = change.round;
        let conversion = column.conversion_to(new.kind).filter(|_| format.is_none());
        new.format = conversion.map(str::to_owned).or(new.format);
        let mut edit = Edit { files: column.retyped(&new, true)?, ..Edit::default() };
        // The caller reports the definitions that do not allow the type.
        let Ok(pack) = alter::parse(&edit.files).map(Arc::new) else { return Ok(edit) };
        if new.name != change.new_type {
            edit.notes.push(format!("The type is {}.", new.name));
        }
        edit.notes.extend(
            new.format.iter().map(|format| format!("Values are read in the format {format}.")),
        );
        let lost =
            losses(self.base.services(), table, &Arc::new(alter::parse(&stored.files)?), &pack)
                .await?;
        let refuse = |why: String| {
            Err(invalid(format!(
                "cannot retype column {}.{name} to {}: {why}",
                table.name, new.name
            )))
        };
        // Stored text is cast without a format, which would read 3.400 as 3.4.
        let has_expired = self.base.services().catalog.view().retained_offsets(table)?.is_some();
        if let Some(format) = new
            .format
            .as_ref()
            .filter(|_| has_expired && conversion != Some("timestamp") && !new.kind.is_list())
        {
            return refuse(format!(
                "the format {format} cannot be applied to rows whose source records have expired"
            ));
        }
        if change.round {
            if has_expired {
                return refuse("rows whose source records have expired cannot be rounded".into());
            }
            edit.notes.push(
                "Values with more places are rounded, and `_flags` marks their rows.".to_owned(),
            );
        }
        if new.kind == FieldType::Date {
            edit.notes.push(
                "No time of day is kept. A time with an offset gives its day in UTC.".to_owned(),
            );
        }
        if let Some(loss) = lost.iter().find(|loss| loss.column == *name) {
            let (count, shown) = self.current_losses(table, loss).await?;
            if count > 0 && !change.null_invalid {
                let has_number = loss.samples.iter().any(|value| value.parse::<f64>().is_ok());
                let mut message = format!(
                    "cannot retype column {}.{name} to {}: the type does not fit {shown}; load \
                     corrected rows",
                    table.name, new.name
                )
                .advise(", or add {} to set these values to null", [Step::NullInvalid]);
                if can_round && has_number && !change.round {
                    message = message.advise(", or {} to round them", [Step::Round]);
                }
                return Err(invalid(message));
            }
            edit.invalid_values = count;
            edit.notes.extend((count > 0).then(|| format!("Null replaces {shown}.")));
        }
        if lost.is_empty() {
            edit.files = column.retyped(&new, false)?;
        } else if edit.files != column.retyped(&new, false)? {
            edit.notes.push(
                "From now on, a value that does not fit flags its record instead of rejecting it."
                    .to_owned(),
            );
        }
        if new.kind == FieldType::Text && stored.key_columns().contains(name) {
            let insists = column.def.kind == FieldType::Text;
            let note =
                compare_as_text(self.base.services(), table, &mut edit.files, insists).await?;
            edit.notes.extend(note.map(|note| format!("Warning: {note}.")));
        }
        let has_rules = !lost.is_empty() && !stored.entity.rules().is_empty();
        if has_rules || stored.key_columns().contains(name) {
            let effect = Box::pin(preview(self.base.services(), table, &pack)).await?;
            if effect.deleted > effect.inserted {
                return refuse(format!(
                    "the table would lose {} of its rows, because keys become equal or a rule \
                     requires the value",
                    effect.deleted - effect.inserted
                ));
            }
        }
        Ok(edit)
    }

    /// Counts and describes the lost values that no later record has replaced.
    async fn current_losses(&self, table: &Table, loss: &Loss) -> Result<(u64, String), Error> {
        let lost: HashSet<&String> = loss.samples.iter().collect();
        let mut count = 0;
        let mut current = BTreeSet::new();
        self.each_value(table, &loss.column, |value| {
            if lost.contains(&value) {
                count += 1;
                current.insert(value);
            }
            true
        })
        .await?;
        let is_partial = loss.samples.len() >= MAX_SAMPLES;
        if is_partial && current.is_empty() {
            current.extend(loss.samples.iter().cloned());
        }
        let (bound, count) = if is_partial { ("up to ", loss.count) } else { ("", count) };
        let shown: Vec<String> =
            current.iter().take(SHOWN).map(|value| format!("\"{value:.60}\"")).collect();
        let plural = if count == 1 { "" } else { "s" };
        let more = if current.len() > SHOWN { ", ..." } else { "" };
        Ok((count, format!("{bound}{count} value{plural} ({}{more})", shown.join(", "))))
    }

    /// Passes a column's current values to `visit` until it returns false.
    async fn each_value(
        &self,
        table: &Table,
        column: &str,
        mut visit: impl FnMut(String) -> bool + Send,
    ) -> Result<(), Error> {
        let session = self.base.engine().session(table.tenant_id, None)?;
        let sql = format!("SELECT \"{column}\" FROM silver.\"{}\"", table.name);
        let mut batches = session.run(session.plan(&sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            let values = batch.column(0);
            for row in (0..values.len()).filter(|row| values.is_valid(*row)) {
                let value = array_value_to_string(values, row);
                if !visit(value.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?) {
                    return Ok(());
                }
            }
        }
        Ok(())
    }
}
