//! Describes statements and turns them into portals.

use lakewright_sql::statement::{Sql, Values};
use uuid::Uuid;

use super::portal::{Action, Cursor, Portal};
use super::prepared::Prepared;
use super::settings::current;
use super::state::Connection;
use crate::error::{Result, SqlState};
use crate::statement::command::Command;
use crate::values::columns::{Column, Formats};

impl Connection<'_> {
    /// Creates a portal for a command that has its values, and may be derived from `prepared`.
    pub(super) async fn open(
        &mut self,
        command: Command,
        prepared: Option<&Prepared>,
    ) -> Result<Portal> {
        self.check_usable(Some(&command))?;
        let Command::Execute { name, arguments } = command else {
            return self.open_command(command, prepared).await;
        };
        let target = self.statement(&name)?;
        self.session.begin_statement(&target.template.sql);
        target.check_count(arguments.len(), SqlState::SYNTAX_ERROR)?;
        let values: Result<Values> =
            target.parameters.iter().zip(&arguments).map(|(p, a)| p.argument(a)).collect();
        let command = target.command(&values?)?;
        self.open_command(command, Some(&*target)).await
    }

    pub(super) async fn open_command(
        &mut self,
        command: Command,
        prepared: Option<&Prepared>,
    ) -> Result<Portal> {
        let formats = match &command {
            Command::Fetch { name, .. } => self.portal(name)?.formats.clone(),
            _ => Formats::default(),
        };
        let (columns, action) = match command {
            Command::Query { sql, tag } => {
                let (cursor, columns) =
                    self.plan(&sql, prepared.and_then(Prepared::cache_key)).await?;
                let columns = match prepared {
                    Some(prepared) => prepared.fix_columns(columns)?,
                    None => columns,
                };
                (Some(columns), Action::Query { cursor, tag: tag.into() })
            }
            write @ Command::Write(_) => {
                let columns = match (self.columns_of(&write).await?, prepared) {
                    (Some(columns), Some(prepared)) => Some(prepared.fix_columns(columns)?),
                    (columns, _) => columns,
                };
                (columns, Action::Other(Some(write)))
            }
            other => (self.columns_of(&other).await?, Action::Other(Some(other))),
        };
        Ok(Portal { action, columns, formats, is_held: false, number: 0, statement: None })
    }

    /// Plans a query and sends the notices of its passport.
    pub(super) async fn plan(
        &mut self,
        sql: &Sql,
        cache_key: Option<Uuid>,
    ) -> Result<(Cursor, Vec<Column>)> {
        let sql = Box::pin(self.with_explain_options(sql)).await?;
        let query = self.session.bind(&sql, cache_key).await?;
        for notice in &query.passport.notices {
            let level = current(&self.session, "client_min_messages").to_lowercase();
            if !matches!(level.as_str(), "warning" | "error") {
                self.out.notice("NOTICE", &SqlState::SUCCESS.error(notice))?;
            }
        }
        let columns = Column::all(&query.schema)?;
        Ok((Cursor::new(query), columns))
    }

    /// Returns the columns of a statement whose parameters have no values yet.
    pub(super) async fn describe(&mut self, prepared: &Prepared) -> Result<Option<Vec<Column>>> {
        if let Some(described) = prepared.columns.get().filter(|_| prepared.parameters.is_empty()) {
            return Ok(Some(described.clone()));
        }
        let written = prepared.command(&Values::default())?;
        let returns_rows = matches!(&written, Command::Write(write) if write.returns_rows());
        if !returns_rows && !matches!(written, Command::Query { .. }) {
            return self.columns_of(&written).await;
        }
        let sampled = prepared.command(&prepared.samples(|_| true))?;
        let columns = match self.columns_of(&sampled).await {
            // A search accepts a parameter where it rejects a null.
            Err(e) if !prepared.parameters.is_empty() => {
                self.columns_of(&written).await.map_err(|_| e)?
            }
            columns => columns?,
        };
        let Some(mut columns) = columns else { return Ok(None) };
        if let Some(values) = prepared.resampled(&columns) {
            let other = self.columns_of(&prepared.command(&values)?).await.ok().flatten();
            let mut other = other.iter().flatten();
            columns = columns.into_iter().map(|column| column.agreeing(other.next())).collect();
        }
        // After an execution, its types count, even if the samples give others.
        Ok(prepared.fix_columns(columns).ok().or_else(|| prepared.columns.get().cloned()))
    }

    async fn columns_of(&mut self, command: &Command) -> Result<Option<Vec<Column>>> {
        Ok(match command {
            Command::Query { sql, .. } => {
                let sql = Box::pin(self.with_explain_options(sql)).await?;
                Some(Column::all(&*self.session.describe(&sql).await?)?)
            }
            Command::Write(statement) => {
                let schema = self.session.describe_write(statement).await?;
                schema.map(|schema| Column::all(&schema)).transpose()?
            }
            Command::Show(column) => Some(vec![Column::text(column)]),
            Command::Fetch { name, is_move: false, .. } => {
                self.portals.get(name).and_then(|p| p.columns.clone())
            }
            Command::Execute { name, .. } => self.statement(name)?.columns.get().cloned(),
            _ => None,
        })
    }
}
