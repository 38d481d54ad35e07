//! Tests the connectors of a form before any of them is saved.

use futures::FutureExt as _;
use lakewright_actors::runs::mapped_streams;
use lakewright_api::{admin as pb, advice};
use lakewright_catalog::records::Connector;
use lakewright_proto::{Error, ErrorCode, Message};
use lakewright_sources::files::FilesConfig;
use serde_json::Value;

use super::{Flow, Part};
use crate::ingestion::connector_draft::Draft;
use crate::ingestion::connectors::check_name;
use crate::ingestion::stream_tables::StreamTables;

/// A summary of a source, or why it cannot be read.
type Outcome = Result<String, Message>;

impl<'a> Flow<'a> {
    /// Reports the test of a connector, and returns its draft unless the login has failed.
    pub(super) async fn check(&mut self, part: &Part) -> Result<Option<Draft<'a>>, Error> {
        let is_tested = !self.request.get_ref().create_only;
        let drafted = self.draft(part).boxed().await;
        let (draft, outcome) = match drafted {
            // The login at the source failed.
            Err(e) if e.code == ErrorCode::Unavailable && is_tested => (None, Err(e.into())),
            Err(e) => return Err(e),
            Ok(draft) if !is_tested => (Some(draft), Ok(String::new())),
            Ok(mut draft) => {
                let outcome = match part.reads_files() && !self.has_run(part)? {
                    true => self.test_files(part, &mut draft).boxed().await?,
                    false => draft.test().boxed().await?,
                };
                if outcome.is_ok() {
                    self.check_table_names(&draft).boxed().await?;
                }
                (Some(draft), outcome)
            }
        };
        let ok = outcome.is_ok();
        let message = outcome.unwrap_or_else(|cause| advice::text(cause, &mut self.done.advice));
        self.done.checks.push(pb::ConnectorCheck { connector: part.name.clone(), ok, message });
        Ok(draft)
    }

    /// Fails if the request names a table that a stream cannot get.
    async fn check_table_names(&self, draft: &Draft<'_>) -> Result<(), Error> {
        let choices = &self.request.get_ref().tables;
        // The folder of an unsaved connector may be on another node. The pin checks the names again.
        if !choices.is_empty()
            && let Ok(discovered) = draft.source()?.discover().await
        {
            let tables = StreamTables::read(self.handler.base.services(), &draft.connector)?;
            tables.assign(tables.describe(discovered)?, choices)?;
        }
        Ok(())
    }

    /// Drafts a new connector, or a change of the one with its name.
    async fn draft(&self, part: &Part) -> Result<Draft<'a>, Error> {
        let kind = part.kind.name();
        let Ok(stored) = self.handler.base.connector(self.tenant, &part.name) else {
            check_name(&part.name)?;
            return Draft::create(
                &self.handler.connectors,
                self.tenant,
                &part.name,
                kind,
                part.config.clone(),
            )
            .await;
        };
        if stored.kind != kind || self.request.get_ref().create_only {
            let message = format!("connector {:?} already exists; choose another name", part.name);
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
        let config = match self.has_run(part)? {
            true => extended(&stored, part, self.handler.connectors.kind(kind)?.secret_keys())?,
            false => part.config.clone(),
        };
        Draft::change(&self.handler.connectors, stored, config, false).await
    }

    /// Tests a connector that has read no file yet, and gives it its bucket's region if it has none.
    async fn test_files(&self, part: &Part, draft: &mut Draft<'a>) -> Result<Outcome, Error> {
        let mut outcome = draft.test().await?;
        if outcome.is_err()
            && let Ok(files) = FilesConfig::parse(&draft.configuration()?)
        {
            let reach = self.handler.base.services().reach_of(self.tenant)?;
            let Some(region) = files.other_region(&reach).await else { return Ok(outcome) };
            if let Some(configured) = part.config["region"].as_str() {
                return Ok(Err(format!(
                    "the bucket is in region {region}, not {configured}; omit the region to have it found"
                )
                .into()));
            }
            let mut located = part.clone();
            located.config["region"] = region.into();
            *draft = self.draft(&located).boxed().await?;
            outcome = draft.test().await?;
        }
        if outcome.is_ok() && part.pack.is_none() && self.lacks_sample(draft).await? {
            let url = part.config["url"].as_str().unwrap_or_default();
            return Ok(Err(format!(
                "{url} has no data file, so the columns of its table are unknown; add a file first"
            )
            .into()));
        }
        Ok(outcome)
    }

    /// Returns whether a folder has neither a table nor a file from which to infer one.
    async fn lacks_sample(&self, draft: &Draft<'_>) -> Result<bool, Error> {
        let source = draft.source()?;
        if !matches!(source.file_names_digest().await, Ok(None)) {
            return Ok(false);
        }
        let streams = source.discover().await.unwrap_or_default();
        let mapped = mapped_streams(self.handler.base.services(), self.tenant)?;
        Ok(streams.iter().all(|stream| !mapped.contains(&stream.name)))
    }

    /// Adds to each failed API how to connect without it, because a seller need not use both.
    pub(super) fn suggest_services(&mut self, parts: &[Part]) {
        let apis = parts.iter().zip(&mut self.done.checks).filter(|(part, _)| !part.reads_files());
        let (passed, failed): (Vec<_>, Vec<_>) = apis.partition(|(_, check)| check.ok);
        let others = passed.iter().map(|(part, _)| part.kind.name()).collect::<Vec<_>>().join(",");
        for (_, check) in failed {
            check.message.push_str(&format!(
                "; if the account does not use this service, leave it out (services={others})"
            ));
        }
    }
}

/// Replaces the secrets of a connector that has run. Changing a setting could make it read
/// another source from its old position.
fn extended(old: &Connector, part: &Part, secrets: &[&str]) -> Result<Value, Error> {
    let mut config: serde_json::Map<String, Value> =
        serde_json::from_str(&old.config_json).unwrap_or_default();
    for (key, value) in part.config.as_object().into_iter().flatten() {
        let stored = config.insert(key.clone(), value.clone());
        if stored.as_ref() != Some(value) && !secrets.contains(&key.as_str()) {
            let message = format!(
                "connector {:?} has run with another {key}; choose another name, or edit its \
                 configuration",
                old.name
            );
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
    }
    Ok(config.into())
}
