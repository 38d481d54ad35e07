//! Transactions, savepoints and the other statements that only change the session. A rollback
//! restores options, closes cursors and discards uncommitted changes.

use lakewright_flight::{setting, Setting};
use lakewright_query::{setting_notice, Effects};
use pgwire::messages::response::TransactionStatus as Status;

use super::settings::set_option;
use super::state::{Checkpoint, Connection, Savepoint};
use crate::error::{Result, SqlState};
use crate::statement::command::{Assignment, SessionCommand};
use crate::values::parameters::boolean;

/// Maximum number of distinct savepoints in a transaction.
const MAX_SAVEPOINTS: usize = 1_000;

impl Connection<'_> {
    /// Executes a command and returns its completion tag.
    pub(super) async fn change_session(&mut self, command: SessionCommand) -> Result<&'static str> {
        Ok(match command {
            SessionCommand::Set(assignments, tag) => {
                for assignment in &assignments {
                    self.assign(assignment).await?;
                }
                tag
            }
            SessionCommand::ResetAll => {
                self.reset_options();
                "RESET"
            }
            SessionCommand::Begin(modes, tag) => self.begin(&modes).await.map(|()| tag)?,
            SessionCommand::SetTransaction(modes) => {
                self.session.apply(&modes).await.map(|()| "SET")?
            }
            SessionCommand::End { commits, chains } => self.end(commits, chains).await?,
            SessionCommand::Savepoint(name) => self.add_savepoint(name).map(|()| "SAVEPOINT")?,
            SessionCommand::Release(name) => {
                self.unwind_to(&name)?.repeats -= 1;
                self.savepoints.pop_if(|last| last.repeats == 0);
                "RELEASE"
            }
            SessionCommand::RollbackTo(name) => {
                let state = self.unwind_to(&name)?.state.clone();
                self.roll_back(state);
                self.status = Status::Transaction;
                "ROLLBACK"
            }
            SessionCommand::Close(Some(name)) => self.take_portal(&name).map(|_| "CLOSE CURSOR")?,
            SessionCommand::Close(None) => {
                self.portals.clear();
                "CLOSE CURSOR ALL"
            }
            SessionCommand::Deallocate(Some(name)) => {
                self.statement(&name)?;
                self.statements.remove(&name);
                "DEALLOCATE"
            }
            SessionCommand::Deallocate(None) => {
                self.statements.retain(|name, _| name.is_empty());
                "DEALLOCATE ALL"
            }
            SessionCommand::DiscardAll if self.status != Status::Idle => {
                return Err(SqlState::ACTIVE_TRANSACTION
                    .error("DISCARD ALL cannot run inside a transaction block"))
            }
            SessionCommand::DiscardAll => {
                self.statements.clear();
                self.portals.clear();
                self.reset_options();
                self.drop_temporary();
                "DISCARD ALL"
            }
            SessionCommand::DiscardTemporary => {
                self.drop_temporary();
                "DISCARD TEMP"
            }
            SessionCommand::NoEffect(tag) => tag,
        })
    }

    pub(super) async fn assign(&mut self, assignment: &Assignment) -> Result<()> {
        let Assignment { name, value, is_local } = assignment;
        let mode = match (name.as_str(), value) {
            ("transaction_isolation", Some(level)) => Some(format!("ISOLATION LEVEL {level}")),
            ("transaction_read_only", Some(is_on)) => boolean(is_on)
                .map(|is_on| if is_on { "READ ONLY" } else { "READ WRITE" }.to_owned()),
            _ => None,
        };
        if let Some(Ok(Some(modes))) = mode.map(|mode| setting(&format!("SET TRANSACTION {mode}")))
        {
            return Ok(self.session.apply(&modes).await?);
        }
        let catalog = &self.session.user().slug;
        let value = value.clone().or_else(|| self.defaults.get(catalog, name));
        let mut options = self.session.options();
        set_option(&mut options, catalog, name, value.as_deref())?;
        self.session.restore(options);
        if let Some(notice) = setting_notice(name, value.as_deref()) {
            self.out.notice("NOTICE", &SqlState::SUCCESS.error(notice))?;
        }
        if !is_local {
            set_option(&mut self.on_commit, catalog, name, value.as_deref())?;
        }
        Ok(())
    }

    /// Removes the effects of the functions that the current query has called.
    pub(super) fn take_effects(&self) -> Effects {
        let backend = self.defaults.backend();
        backend.map(|own| std::mem::take(&mut *own.effects.lock())).unwrap_or_default()
    }

    pub(super) async fn apply_effects(&mut self) -> Result<()> {
        let Effects { assignments, sleep } = self.take_effects();
        for (name, value, is_local) in assignments {
            self.assign(&Assignment { name, value, is_local }).await?;
        }
        if !sleep.is_zero() {
            tokio::time::timeout(self.cursor_lifetime, tokio::time::sleep(sleep)).await.map_err(
                |_| SqlState::QUERY_CANCELED.error("pg_sleep has exceeded flight.query_timeout"),
            )?;
        }
        Ok(())
    }

    fn drop_temporary(&mut self) {
        self.session.set_draft(self.session.draft().without_temporary().into());
    }

    fn reset_options(&mut self) {
        self.session.restore(self.defaults.clone());
        self.on_commit = self.defaults.clone();
    }

    async fn begin(&mut self, modes: &Setting) -> Result<()> {
        if self.status != Status::Idle {
            let warning =
                SqlState::ACTIVE_TRANSACTION.error("there is already a transaction in progress");
            return self.out.notice("WARNING", &warning);
        }
        self.session.apply(modes).await?;
        self.status = Status::Transaction;
        Ok(())
    }

    async fn end(&mut self, commits: bool, chains: bool) -> Result<&'static str> {
        if chains {
            self.require_transaction("AND CHAIN")?;
        } else if self.status == Status::Idle {
            let warning = SqlState::NO_TRANSACTION.error("there is no transaction in progress");
            self.out.notice("WARNING", &warning)?;
        }
        let commits = commits && self.status != Status::Error;
        let modes = Setting::Begin(self.session.options().modes());
        if commits {
            // A commit that fails or is cancelled ends the transaction too.
            self.status = Status::Idle;
            self.autocommit().await?;
        }
        self.finish_transaction(commits);
        if chains {
            self.begin(&modes).await?;
        }
        Ok(if commits { "COMMIT" } else { "ROLLBACK" })
    }

    /// Ends an explicit or implicit transaction.
    pub(super) fn finish_transaction(&mut self, commits: bool) {
        if !commits {
            self.roll_back(self.start.clone());
        }
        self.session.end_transaction();
        self.session.restore(self.on_commit.clone());
        self.portals.retain(|_, portal| portal.is_held);
        self.savepoints.clear();
        self.start = self.checkpoint();
        self.status = Status::Idle;
    }

    pub(super) fn require_transaction(&self, what: &str) -> Result<()> {
        if self.status == Status::Idle {
            return Err(SqlState::NO_TRANSACTION
                .error(format!("{what} can only be used in transaction blocks")));
        }
        Ok(())
    }

    fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            options: self.session.options(),
            on_commit: self.on_commit.clone(),
            last_portal: self.last_portal,
            draft: self.session.draft(),
        }
    }

    fn roll_back(&mut self, to: Checkpoint) {
        self.portals.retain(|_, portal| portal.number <= to.last_portal);
        self.session.restore(to.options);
        self.on_commit = to.on_commit;
        self.session.set_draft(to.draft);
    }

    fn add_savepoint(&mut self, name: String) -> Result<()> {
        self.require_transaction("SAVEPOINT")?;
        let (state, is_full) = (self.checkpoint(), self.savepoints.len() >= MAX_SAVEPOINTS);
        match self.savepoints.last_mut() {
            Some(last) if last.name == name && last.state == state => last.repeats += 1,
            _ if is_full => {
                return Err(SqlState::LIMIT_EXCEEDED.error(format!(
                    "a transaction can hold {MAX_SAVEPOINTS} savepoints; release some"
                )))
            }
            _ => self.savepoints.push(Savepoint { name, state, repeats: 1 }),
        }
        Ok(())
    }

    /// Returns a savepoint after removing the later ones.
    fn unwind_to(&mut self, name: &str) -> Result<&mut Savepoint> {
        self.require_transaction("a savepoint")?;
        let at = self.savepoints.iter().rposition(|savepoint| savepoint.name == name);
        let at = at.ok_or_else(|| {
            SqlState::UNDEFINED_SAVEPOINT.error(format!("savepoint {name:?} does not exist"))
        })?;
        self.savepoints.truncate(at + 1);
        Ok(&mut self.savepoints[at])
    }
}
