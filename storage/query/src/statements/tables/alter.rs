//! Declares and changes the columns of a table. Only a new column without a default keeps the files.

use std::collections::BTreeMap;

use arrow_schema::Field;
use futures::FutureExt as _;
use lakewright_proto::{Error, quote};

use super::columns::{no_column, select_list};
use super::definition::{Alteration, Column, TableEdit};
use super::execute::{Execution, exists};
use super::{constraints, queries};
use crate::relations::tables::SavedTable;
use crate::relations::tables::constraints::move_entry;
use crate::relations::tables::files::widest;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{DAY_COLUMN, SavedRelation, invalid};

/// Moves everything that refers to a column to a new name, or removes it.
fn move_column(view: &mut SavedTable, at: usize, new: Option<&String>) {
    let SavedTable { heading, definition: table, .. } = view;
    let old = heading.columns[at].0.clone();
    for map in [&mut heading.comments, &mut heading.type_names, &mut table.defaults] {
        move_entry(map, &old, new.map(String::as_str));
    }
    table.move_sequences(&old, new);
    table.move_constraints(&old, new.map(String::as_str));
    match new {
        Some(new) => heading.columns[at].0.clone_from(new),
        None => {
            table.types.resize(heading.columns.len(), String::new());
            table.types.remove(at);
            heading.columns.remove(at);
        }
    }
}

impl Execution<'_> {
    /// Adds columns to a definition and to its `fields`, or replaces the types of existing ones.
    pub(super) async fn declare(
        &mut self,
        view: &mut SavedTable,
        fields: &mut Vec<Field>,
        new: &[Column],
    ) -> Result<(), Error> {
        let item = |column: &Column| {
            format!("CAST(NULL AS {}) AS {}", column.declared, quote::identifier(&column.name))
        };
        let items: Vec<_> = new.iter().map(item).collect();
        if items.is_empty() {
            return Ok(());
        }
        let typed = self.scratch(format!("SELECT {}", items.join(", ")), false).await?;
        for (column, mut field) in new.iter().zip(self.rows_of("", &typed)?.fields(&typed)?) {
            let listed =
                typed.position(&column.name).and_then(|at| typed.columns[at].1.parse().ok());
            let mut listed = listed.unwrap_or_else(|| field.data_type().clone());
            if !column.declared.contains('(') {
                listed = widest(&listed);
                field.set_data_type(listed.clone());
            }
            let at = view.position(&column.name).unwrap_or(view.columns.len());
            let replaced = at..view.columns.len().min(at + 1);
            view.columns.splice(replaced.clone(), [(column.name.clone(), listed.to_string())]);
            fields.splice(replaced, [field]);
            view.type_names.remove(&column.name);
            let table = &mut view.definition;
            table.types.resize(view.heading.columns.len(), String::new());
            table.types[at].clone_from(&column.cast);
            if let Some(sql) = &column.default {
                table.defaults.insert(column.name.clone(), self.bind_default(sql)?);
            }
        }
        view.type_names.extend(typed.heading.type_names);
        for column in new {
            if let Some(generation) = &column.generation {
                self.generate(view, &column.name, generation)?;
            }
        }
        self.check_defaults(view).await
    }

    /// The lineage of a row does not include its defaults.
    async fn check_defaults(&self, view: &SavedTable) -> Result<(), Error> {
        let values: Vec<_> =
            view.defaulted(&[], false).iter().map(|name| view.assigned(name, "DEFAULT")).collect();
        let sql = format!("SELECT {}", select_list(&values));
        match values.is_empty()
            || queries::writing(&self.reader.scope)?.plan(&sql).await?.reads_nothing()?
        {
            true => Ok(()),
            false => Err(invalid("a DEFAULT that reads a table is not supported")),
        }
    }

    pub(super) async fn alter(
        &mut self,
        key: &str,
        old: &SavedTable,
        how: &Alteration,
    ) -> Result<(), Error> {
        let mut view = old.clone();
        let mut rows = self.rows_of(key, old)?;
        let position = |column: &str| old.position(column).ok_or_else(|| no_column(key, column));
        let mut fields = rows.fields(old)?;
        // The former name of each column that keeps its values, and the expressions of the others.
        let mut kept: BTreeMap<_, _> =
            old.column_names().into_iter().zip(old.column_names()).collect();
        let mut computed = BTreeMap::new();
        let mut rewrites = true;
        let named: &[_] =
            if let Alteration::Add { columns, .. } = how { columns.named.as_slice() } else { &[] };
        match how {
            Alteration::Storage => return Ok(()),
            Alteration::Owner(owner) => return self.change_owner(key, owner),
            Alteration::Identity(column, change) => {
                return self.alter_identity(key, column, change);
            }
            Alteration::Validate(name) => return self.require_constraint(key, name),
            Alteration::RenameConstraint(name, new) => {
                self.require_constraint(key, name)?;
                return self.rename_constraint(key, name, new);
            }
            Alteration::DropConstraint { name, if_exists, .. } => {
                match self.require_constraint(key, name) {
                    Ok(()) => _ = self.definition_mut(key)?.drop_constraint(name),
                    Err(e) if !if_exists => return Err(e),
                    Err(_) => {}
                }
                return Ok(());
            }
            Alteration::Add { columns, if_not_exists } => {
                if let Some(duplicate) =
                    columns.all.iter().find(|added| old.position(&added.name).is_some())
                {
                    return if *if_not_exists {
                        Ok(())
                    } else {
                        Err(exists("column", &duplicate.name))
                    };
                }
                view.definition.imply(&columns.constraints);
                self.declare(&mut view, &mut fields, &columns.all).boxed().await?;
                rewrites = columns.all.iter().any(|added| {
                    added.default.is_some()
                        || added.generation.is_some()
                        || added.name == DAY_COLUMN
                });
            }
            Alteration::Default(column, sql) => {
                position(column)?;
                let table = &mut view.definition;
                table.release_default(column)?;
                table.defaults.remove(column);
                if let Some(sql) = sql {
                    table.defaults.insert(column.clone(), self.bind_default(sql)?);
                }
                self.check_defaults(&view).await?;
                rewrites = false;
            }
            Alteration::DropNotNull(column) => {
                position(column)?;
                let table = &mut view.definition;
                if table.identity_of(column).is_some() {
                    return Err(invalid(format!("column {column} is an identity column")));
                }
                table.drop_unnamed(|constraint| {
                    constraint.required_column().as_ref() == Some(column)
                });
                rewrites = false;
            }
            Alteration::Retype { column, typed, using } => {
                position(column)?;
                let table = &mut view.definition;
                table.drop_unnamed(|constraint| constraint.is_length_of(column));
                table.imply(&typed.constraints);
                self.declare(&mut view, &mut fields, &typed.all).boxed().await?;
                computed.insert(
                    column.clone(),
                    using.clone().unwrap_or_else(|| quote::identifier(column)),
                );
                kept.retain(|name, _| name != column || using.is_none());
            }
            Alteration::Drop { column, if_exists: true, .. } if position(column).is_err() => {
                return Ok(());
            }
            Alteration::Drop { column, cascade, .. } => {
                move_column(&mut view, position(column)?, None);
                fields.remove(position(column)?);
                kept.remove(column);
                if fields.is_empty() {
                    return Err(invalid("a table must have at least one column"));
                }
                self.draft.reshaped.extend(cascade.then(|| key.to_owned()));
            }
            Alteration::RenameColumn(_, new) if position(new).is_ok() => {
                return Err(exists("column", new));
            }
            Alteration::RenameColumn(column, new) => {
                // This refuses a reserved name.
                self.scratch(format!("SELECT 1 AS {}", quote::identifier(new)), false).await?;
                move_column(&mut view, position(column)?, Some(new));
                self.draft.rename_column(key, column, new);
                fields[position(column)?].set_name(new);
                move_entry(&mut kept, column, Some(new.as_str()));
            }
            Alteration::Rename(_) | Alteration::Schema(_) => {
                return Err(invalid("RENAME TO or SET SCHEMA must be the only action"));
            }
        }
        if !rewrites {
            rows.layout.define(&fields);
            let changed = SavedRelation::from(view.with_rows(rows));
            let new = view.constraints().get(old.constraints().len()..).unwrap_or_default();
            constraints::verify(&queries::writing(&self.reader.scope)?, (key, &changed), new, None)
                .boxed()
                .await?;
            self.put(key.to_owned(), changed);
            return self.constrain(key, named).boxed().await.map(drop);
        }

        let mut columns = view.column_names();
        columns.retain(|name| {
            kept.contains_key(name) || computed.contains_key(name) || !view.is_generated(name)
        });
        let value = |name: &String| match (computed.get(name), kept.get(name)) {
            (Some(sql), _) => view.assigned(name, sql),
            (None, Some(former)) => view.copied(name, quote::identifier(former)),
            (None, None) => view.assigned(name, "DEFAULT"),
        };
        let values = select_list(&columns.iter().map(value).collect::<Vec<_>>());
        let mut new = Rows::empty(&self.reader.scope, self.host, key, &fields)?;
        let before = old.with_rows(rows);
        new.lineage = super::lineage::of(&self.reader, &before).await?;
        new.lineage.reshape(&kept);
        let mut edit = self.edit(key, view, new)?;
        let sql =
            format!("SELECT {values} FROM {}", queries::show(&mut edit.planner, key, before)?);
        let query = edit.plan(&sql, &columns).boxed().await?;
        edit.fill(query, &columns).boxed().await?;
        let changed = edit.finish().boxed().await?;
        drop(edit);
        self.put(key.to_owned(), changed);
        if let Alteration::RenameColumn(column, new) = how {
            // The table's other columns can be among the copies.
            self.rename_origins(key, |origin_column| {
                (origin_column == column.as_str()).then(|| (key.to_owned(), new.clone()))
            });
        }
        self.constrain(key, named).boxed().await.map(drop)
    }
}

impl Alteration {
    /// Returns the same change to a Silver table.
    pub(super) fn of_silver(&self) -> Result<TableEdit, Error> {
        Ok(match self {
            Self::Rename(new) => TableEdit::Rename(new.clone()),
            Self::RenameColumn(old, new) => TableEdit::RenameColumn(old.clone(), new.clone()),
            Self::Drop { column, if_exists, .. } => {
                TableEdit::DropColumn(column.clone(), *if_exists)
            }
            Self::Retype { column, typed, using } => {
                let of = typed
                    .all
                    .first()
                    .map(|typed_column| typed_column.declared.clone())
                    .unwrap_or_default();
                if using.is_some() {
                    return Err(invalid(format!(
                        "USING is not supported, except for {column}::{of}"
                    )));
                }
                // A pack's `timestamp` is SQL's `timestamptz`.
                let is_local = of.eq_ignore_ascii_case("timestamp");
                let of = if is_local { "local_timestamp".to_owned() } else { of };
                TableEdit::RetypeColumn(column.clone(), of)
            }
            _ => {
                return Err(invalid(
                    "this form of ALTER is not supported for a Silver table, only RENAME, DROP COLUMN \
                     and ALTER COLUMN TYPE").advise("; `{}` adds columns", [lakewright_proto::Step::Load]));
            }
        })
    }
}
