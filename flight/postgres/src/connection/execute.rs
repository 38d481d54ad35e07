//! Runs portals and sends their rows.

use bytes::{BufMut as _, BytesMut};
use lakewright_flight::{Assignment, Changed, SessionCommand};
use lakewright_query::Effects;
use lakewright_query::activity::Statement;
use lakewright_sql::statement::Sql;
use pgwire::messages::copy::{CopyDone, CopyOutResponse, MESSAGE_TYPE_BYTE_COPY_DATA as COPY_DATA};
use pgwire::messages::data::MESSAGE_TYPE_BYTE_DATA_ROW as DATA_ROW;
use pgwire::messages::extendedquery::PortalSuspended;
use pgwire::messages::response::EmptyQueryResponse;

use super::portal::{Action, Cursor, Portal};
use super::prepared::Prepared;
use super::settings::current;
use super::state::Connection;
use crate::error::{Result, SqlState};
use crate::statement::command::{Command, Direction};
use crate::statement::copy::{BINARY_HEADER, CopyFormat};
use crate::values::columns::{Column, Formats};
use crate::values::encode::{Cells, Style, cell, encode, put_row};

impl Connection<'_> {
    /// Runs a portal until it ends or has returned `limit` rows.
    pub(super) async fn execute(&mut self, portal: &mut Portal, limit: usize) -> Result<()> {
        if let Action::Other(command) = &mut portal.action {
            let statement = match command.take() {
                Some(Command::Write(statement)) => statement,
                Some(other) => return Box::pin(self.run_command(other, &portal.formats)).await,
                None => {
                    return Err(
                        SqlState::PREREQUISITE_STATE.error("the portal has already been run")
                    );
                }
            };
            let Changed { rows, returned } = Box::pin(self.write(&statement)).await?;
            let Some(returned) = returned else { return self.out.complete(statement.tag(rows)) };
            let cursor = Cursor::of_rows(returned.batches);
            portal.action = Action::Query { cursor, tag: statement.tag(rows).into() };
        }
        let Action::Query { cursor, tag } = &mut portal.action else { return Ok(()) };
        let layout = (portal.columns.as_deref().unwrap_or_default(), &portal.formats);
        let count = self.send_rows(cursor, layout, limit, DATA_ROW, put_row).await?;
        cursor.suspend();
        match count {
            count if count == limit => self.out.send(&PortalSuspended::new()),
            count if *tag == "SELECT" => self.out.complete(format!("SELECT {count}")),
            _ => self.out.complete(tag.to_string()),
        }
    }

    async fn run_command(&mut self, command: Command, formats: &Formats) -> Result<()> {
        let tag = match command {
            Command::Empty => return self.out.send(&EmptyQueryResponse::new()),
            Command::Copy { sql, format } => return self.copy(&sql, &format).await,
            Command::CopyFrom(copy) => return Box::pin(self.copy_from(copy)).await,
            Command::Fetch { name, direction, is_move } => {
                return self.fetch(name, direction, (!is_move).then_some(formats)).await;
            }
            Command::Session(command) => {
                let discards = command == SessionCommand::DiscardAll;
                let tag = self.session.change(command).await?;
                if discards {
                    self.statements.clear();
                    self.portals.clear();
                }
                self.follow_session().map(|()| tag)?
            }
            Command::Close(Some(name)) => self.take_portal(&name).map(|_| "CLOSE CURSOR")?,
            Command::Close(None) => {
                self.portals.clear();
                "CLOSE CURSOR ALL"
            }
            Command::Deallocate(Some(name)) => {
                self.statement(&name)?;
                self.statements.remove(&name);
                "DEALLOCATE"
            }
            Command::Deallocate(None) => {
                self.statements.retain(|name, _| name.is_empty());
                "DEALLOCATE ALL"
            }
            Command::Show(name) => self.send_option(&name).map(|()| "SHOW")?,
            Command::Declare { name, sql, is_binary, is_held } => {
                if !is_held && !self.is_in_script {
                    self.session.require_block("DECLARE CURSOR")?;
                }
                let portal = self.open_command(Command::Query { sql, tag: "SELECT" }, None).await?;
                self.add_portal(
                    name,
                    Portal { formats: Formats::all(is_binary), is_held, ..portal },
                )?;
                "DECLARE CURSOR"
            }
            Command::Prepare { name, types, sql } => {
                let prepared = Prepared::new(&self.session, &sql, types, true).await?;
                self.describe(&prepared).await?;
                self.add_statement(name, prepared)?;
                "PREPARE"
            }
            Command::Query { .. } | Command::Write(_) | Command::Execute { .. } => {
                return Err(SqlState::NOT_SUPPORTED.error("EXECUTE cannot run another EXECUTE"));
            }
        };
        self.out.complete(tag)
    }

    /// Applies the effects of the functions that the current query has called.
    async fn apply_effects(&mut self) -> Result<()> {
        let Effects { assignments, sleep } = self.session.take_effects();
        for (name, value, is_local) in assignments {
            self.session.assign(&Assignment { name, value, is_local }).await?;
            self.follow_session()?;
        }
        if !sleep.is_zero() {
            tokio::time::timeout(self.cursor_lifetime, tokio::time::sleep(sleep)).await.map_err(
                |_| SqlState::QUERY_CANCELED.error("pg_sleep has exceeded flight.query_timeout"),
            )?;
        }
        Ok(())
    }

    fn send_option(&mut self, name: &str) -> Result<()> {
        let cells = [Cells::from_iter_values([current(&self.session, name)])];
        self.out.send_with(DATA_ROW, |out| put_row(out, &cells, 0))
    }

    /// Sends up to `limit` rows as messages of type `kind` and returns their number.
    async fn send_rows(
        &mut self,
        cursor: &mut Cursor,
        (columns, formats): (&[Column], &Formats),
        limit: usize,
        kind: u8,
        mut put: impl FnMut(&mut BytesMut, &[Cells], usize) + Send,
    ) -> Result<usize> {
        let style = Style {
            zone: self.session.options().zone().to_owned(),
            extra_float_digits: current(&self.session, "extra_float_digits").parse().unwrap_or(1),
        };
        let mut count = 0;
        while let Some(batch) = cursor.next(&self.session, limit - count).await? {
            self.apply_effects().await?;
            let mut cells = Vec::with_capacity(columns.len());
            for (at, (values, column)) in batch.columns().iter().zip(columns).enumerate() {
                cells.push(encode(values, column, formats.is_binary(at), &style)?);
            }
            for row in 0..batch.num_rows() {
                self.out.send_with(kind, |out| put(out, &cells, row))?;
                self.out.flush_if_full().await?;
            }
            count += batch.num_rows();
        }
        self.apply_effects().await?;
        Ok(count)
    }

    /// Executes `FETCH`, or `MOVE` if there are no formats.
    async fn fetch(
        &mut self,
        name: String,
        direction: Direction,
        formats: Option<&Formats>,
    ) -> Result<()> {
        let no_query =
            || SqlState::PREREQUISITE_STATE.error(format!("portal {name:?} is not a query"));
        let (skipped, limit) = match &self.portal(&name)?.action {
            Action::Query { cursor, .. } => cursor.distance(direction)?,
            Action::Other(_) => return Err(no_query()),
        };
        let mut portal = self.take_portal(&name)?;
        let Action::Query { cursor, .. } = &mut portal.action else { return Err(no_query()) };
        cursor.skip(&self.session, skipped).await?;
        let (verb, count) = match formats {
            Some(formats) => {
                let layout = (portal.columns.as_deref().unwrap_or_default(), formats);
                ("FETCH", self.send_rows(cursor, layout, limit, DATA_ROW, put_row).await?)
            }
            None => ("MOVE", cursor.skip(&self.session, limit).await?),
        };
        self.apply_effects().await?;
        cursor.suspend();
        self.portals.insert(name, portal);
        self.out.complete(format!("{verb} {count}"))
    }

    async fn copy(&mut self, sql: &Sql, format: &CopyFormat) -> Result<()> {
        self.session.statement().iter().for_each(Statement::exports);
        let (mut cursor, columns) = self.plan(sql, None).await?;
        let is_binary = format.is_binary();
        let forced = format.forced(&columns)?;
        let codes = vec![is_binary.into(); columns.len()];
        self.out.send(&CopyOutResponse::new(is_binary.into(), columns.len() as i16, codes))?;
        if format.has_header {
            let names = columns.iter().map(|column| (Some(column.name.as_bytes()), false));
            self.out.send_with(COPY_DATA, |out| format.put_line(out, names))?;
        }
        // Clients expect the header in the same message as the first row.
        let mut header = BINARY_HEADER;
        let put = |out: &mut BytesMut, cells: &[Cells], row: usize| {
            if is_binary {
                out.put_slice(std::mem::take(&mut header));
                put_row(out, cells, row);
            } else {
                format
                    .put_line(out, cells.iter().map(|c| cell(c, row)).zip(forced.iter().copied()));
            }
        };
        let layout = (columns.as_slice(), &Formats::all(is_binary));
        let count = self.send_rows(&mut cursor, layout, usize::MAX, COPY_DATA, put).await?;
        if is_binary {
            self.out.send_with(COPY_DATA, |out| {
                out.put_slice(header);
                out.put_i16(-1);
            })?;
        }
        self.out.send(&CopyDone::new())?;
        self.out.complete(format!("COPY {count}"))
    }
}
