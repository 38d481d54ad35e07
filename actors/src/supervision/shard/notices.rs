//! Turns a shard's notices into alerts, or counts them in its run if they are routine.

use lakewright_catalog::command::Command;
use lakewright_catalog::records::{Alert, StreamChange};
use lakewright_connector::suspects::FILE_SET_ASIDE;
use lakewright_connector::{SourceNotice, is_damage};
use xxhash_rust::xxh3::xxh3_64;

use super::validator::Validator;
use crate::error::WorkError;

impl Validator {
    /// Raises an alert about the stream.
    pub async fn alert(&self, notice: &SourceNotice) -> Result<(), WorkError> {
        let shard = &self.shard;
        let message = lakewright_proto::quote::redact(&notice.message, &[]);
        tracing::warn!(shard = %shard.id, stream = shard.stream, kind = notice.kind, message, "source notice");
        let subject = format!("{}/{}", shard.connector_id, shard.stream);
        let alert = Alert {
            run: Some(self.run.id),
            connector: Some(shard.connector_id),
            ..Alert::new(shard.tenant_id, notice.kind, subject, notice.message.clone())
        };
        self.services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        Ok(())
    }

    /// Counts an expected event in the run.
    pub async fn count(&self, kind: &str, topic: Option<u64>) -> Result<(), WorkError> {
        self.note(StreamChange::Event { run: self.run.id, kind: kind.to_owned(), topic }).await
    }

    /// Raises an alert the first time that the stream has a notice about `subject`, and counts it.
    pub async fn alert_once(&self, notice: &SourceNotice, subject: &str) -> Result<(), WorkError> {
        // A load reports the alerts of its run.
        if self.is_load {
            return self.alert(notice).await;
        }
        let topic = xxh3_64(format!("{} {subject}", notice.kind).as_bytes());
        if !self.state()?.reported.contains(&topic) {
            self.alert(notice).await?;
        }
        self.count(notice.kind, Some(topic)).await
    }

    /// Reports a notice of the source.
    pub async fn report(&self, notice: &SourceNotice) -> Result<(), WorkError> {
        match notice.kind {
            "copies_skipped" => self.count(notice.kind, None).await,
            // Every run finds these files again.
            "file_skipped" | "file_outdated" | FILE_SET_ASIDE => {
                self.alert_once(notice, &notice.message).await
            }
            kind if is_damage(kind) => self.alert_once(notice, &notice.message).await,
            _ => self.alert(notice).await,
        }
    }
}
