//! Creates a table from the definitions of its columns, and from those that `LIKE` copies.

use arrow_schema::Field;
use futures::FutureExt as _;
use lakewright_catalog::records::Exposure;
use lakewright_proto::{Error, quote};

use super::definition::{Column, Columns, Included, Like, NewConstraint, Rule};
use super::execute::{Execution, exists, require_migrated};
use super::{constraints, queries};
use crate::relations::tables::SavedTable;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::listing::ConstraintKind;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{SavedRelation, invalid};

fn require_new<'a>(
    view: &SavedTable,
    mut names: impl Iterator<Item = &'a String>,
) -> Result<(), Error> {
    names
        .find(|name| view.position(name).is_some())
        .map_or(Ok(()), |duplicate| Err(exists("column", duplicate)))
}

impl Execution<'_> {
    /// Adds a table without rows.
    pub(super) async fn create_declared(
        &mut self,
        (key, mut view): (&str, SavedTable),
        columns: &Columns,
    ) -> Result<(), Error> {
        let mut fields = Vec::new();
        let mut declared = 0;
        for like in &columns.likes {
            self.append(&mut view, &mut fields, &columns.all[declared..like.position]).await?;
            self.copy_columns(&mut view, &mut fields, like).boxed().await?;
            declared = like.position;
        }
        self.append(&mut view, &mut fields, &columns.all[declared..]).await?;
        if fields.is_empty() {
            return Err(invalid("a table must have at least one column"));
        }
        let rows = Rows::empty(&self.reader.scope, self.host, key, &fields)?;
        view.definition.query = Some(Exposure::digest(&view.select(|_| None, "")));
        view.definition.imply(&columns.constraints);
        let created = SavedRelation::from(view.with_rows(rows));
        let planner = queries::writing(&self.reader.scope)?;
        constraints::verify(&planner, (key, &created), view.constraints(), None).boxed().await?;
        self.put(key.to_owned(), created);
        for like in &columns.likes {
            self.copy_constraints(key, like).boxed().await?;
        }
        self.constrain(key, &columns.named).boxed().await.map(drop)
    }

    async fn append(
        &mut self,
        view: &mut SavedTable,
        fields: &mut Vec<Field>,
        new: &[Column],
    ) -> Result<(), Error> {
        require_new(view, new.iter().map(|column| &column.name))?;
        self.declare(view, fields, new).boxed().await
    }

    /// Returns the source of `LIKE` with its key, if it is a SQL table or a view.
    fn source_of(&self, like: &Like) -> Result<Option<(String, SavedRelation)>, Error> {
        let scope = &self.reader.scope;
        let (schema, name) = like.source.split(&self.reader.scope.slug)?;
        let saved = scope.view_named(schema.or(scope.listed_schema_of(name)?), name)?;
        Ok(saved.map(|(key, view)| (key, SavedRelation::clone(&view))))
    }

    async fn copy_columns(
        &mut self,
        view: &mut SavedTable,
        fields: &mut Vec<Field>,
        like: &Like,
    ) -> Result<(), Error> {
        let parts: Vec<_> = like.source.0.iter().map(|part| quote::identifier(part)).collect();
        let copy = self.scratch(format!("SELECT * FROM {}", parts.join(".")), false).await?;
        require_new(view, copy.columns.iter().map(|(name, _)| name))?;
        fields.extend(self.rows_of("", &copy)?.fields(&copy)?);
        let SavedTable { heading, definition: table, .. } = &mut *view;
        table.types.resize(heading.columns.len(), String::new());
        table.types.extend(copy.definition.types);
        table.imply(&copy.definition.constraints);
        heading.columns.extend(copy.heading.columns);
        table.types.resize(heading.columns.len(), String::new());
        heading.type_names.extend(copy.heading.type_names);

        let Some((key, source)) = self.source_of(like)? else { return Ok(()) };
        require_migrated(&key, &source)?;
        let includes = |option| like.included.contains(&option);
        if includes(Included::Comments) {
            heading.comments.extend(source.comments.clone());
        }
        let required = self.views.constraints_of(&key).not_null;
        let not_null = |name: &String| Constraint::not_null(&quote::identifier(name));
        table.imply(&required.iter().map(not_null).collect::<Vec<_>>());
        let Some(source) = source.as_table() else { return Ok(()) };
        if includes(Included::Defaults) {
            table.defaults.extend(source.definition.defaults.clone());
        }
        self.copy_generators(source, view, includes(Included::Identity))
    }

    /// As in PostgreSQL, checks keep their names, keys and indexes get new ones, and foreign keys
    /// are not copied.
    async fn copy_constraints(&mut self, key: &str, like: &Like) -> Result<(), Error> {
        let Some((source, _)) = self.source_of(like)? else { return Ok(()) };
        let includes = |option| like.included.contains(&option);
        for constraint in self.views.constraints_of(&source).named {
            let new = |name, rule, columns: &[String]| NewConstraint {
                name,
                columns: columns.iter().map(|name| quote::identifier(name)).collect(),
                rule,
                options: constraint.options,
            };
            let name = match &constraint.kind {
                ConstraintKind::Check(sql) if includes(Included::Checks) => {
                    let check = new(Some(constraint.name.clone()), Rule::Check(sql.clone()), &[]);
                    self.constrain(key, &[check]).boxed().await?.pop()
                }
                ConstraintKind::Primary(columns) if includes(Included::Indexes) => {
                    self.constrain(key, &[new(None, Rule::Primary, columns)]).boxed().await?.pop()
                }
                ConstraintKind::Unique(columns) if includes(Included::Indexes) => {
                    self.constrain(key, &[new(None, Rule::Unique, columns)]).boxed().await?.pop()
                }
                ConstraintKind::Index(index) if includes(Included::Indexes) => {
                    Some(self.add_index(key, None, index).boxed().await?)
                }
                _ => None,
            };
            if let Some((name, text)) =
                name.zip(constraint.comment).filter(|_| includes(Included::Comments))
            {
                self.definition_mut(key)?.remarks.insert(name, text);
            }
        }
        Ok(())
    }
}
