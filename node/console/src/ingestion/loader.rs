//! Sends uploaded files to the admin API's `LoadFiles`.

use std::collections::BTreeMap;

use futures::SinkExt as _;
use futures::channel::mpsc;
use lakewright_api::admin as pb;
use lakewright_api::admin::load_files_response::Event;
use lakewright_proto::Message;
use lakewright_proto::error_code::advice_of;
use lakewright_storage::object::Store;
use lakewright_storage::waiting::Part;

use crate::web::backend::Admin;

/// Bytes per message.
const CHUNK_BYTES: usize = 1 << 20;
/// Bytes per read of the lake.
const READ_BYTES: u64 = 8 << 20;

/// The options of `lakewright load`, as typed into a form. An empty value selects the default.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct LoadOptions {
    #[prost(string, tag = "1")]
    pub name: String,
    /// Comma-separated key columns, or `none`.
    #[prost(string, tag = "2")]
    pub key: String,
    /// `append`, `replace` or `reload`.
    #[prost(string, tag = "3")]
    pub mode: String,
    /// Confirms the rule `append` or `merge`.
    #[prost(string, tag = "20")]
    pub rule: String,
    #[prost(string, tag = "5")]
    pub header: String,
    #[prost(string, tag = "6")]
    pub dates: String,
    #[prost(string, tag = "7")]
    pub decimals: String,
    #[prost(string, tag = "8")]
    pub encoding: String,
    /// Comma-separated columns to index for search.
    #[prost(string, tag = "9")]
    pub search: String,
    #[prost(bool, tag = "10")]
    pub rejects_invalid: bool,
    #[prost(string, tag = "11")]
    pub slice: String,
    #[prost(string, tag = "12")]
    pub nested: String,
    #[prost(string, tag = "13")]
    pub records_path: String,
    #[prost(string, tag = "14")]
    pub total_row: String,
    /// The ID of the earlier file to replace.
    #[prost(string, tag = "15")]
    pub replace_file: String,
    #[prost(bool, tag = "16")]
    pub no_quotes: bool,
    #[prost(bool, tag = "17")]
    pub binary_hex: bool,
}

impl LoadOptions {
    pub fn message(&self, tenant: &str, dry_run: bool) -> pb::LoadOptions {
        let list = |text: &str| {
            text.split(',')
                .map(str::trim)
                .filter(|name| !name.is_empty())
                .map(str::to_owned)
                .collect()
        };
        pb::LoadOptions {
            tenant: tenant.to_owned(),
            name: self.name.trim().to_owned(),
            key: list(&self.key),
            header: self.header.trim().to_owned(),
            dates: self.dates.clone(),
            decimals: self.decimals.clone(),
            encoding: self.encoding.trim().to_owned(),
            total_row: self.total_row.clone(),
            append: self.mode == "append",
            replace: self.mode == "replace",
            reload: self.mode == "reload",
            reject_invalid: self.rejects_invalid,
            search: list(&self.search),
            mode: self.rule.clone(),
            slice: self.slice.trim().to_owned(),
            nested: self.nested.clone(),
            records_path: self.records_path.trim().to_owned(),
            replace_file: self.replace_file.clone(),
            no_quotes: self.no_quotes,
            binary_hex: self.binary_hex,
            dry_run,
            ..Default::default()
        }
    }
}

/// The stored files of an upload.
pub(super) struct Files {
    pub store: Store,
    pub folder: String,
    /// The name of each [`Part::File`].
    pub names: Vec<String>,
    /// The address of the rejected record that they correct.
    pub corrects: Option<String>,
}

/// Sends the files. Stops early if the call has ended, whose response then says why.
async fn send(
    mut requests: mpsc::Sender<pb::LoadFilesRequest>,
    options: pb::LoadOptions,
    files: Files,
) -> lakewright_storage::Result<()> {
    let Files { store, folder, names, corrects } = files;
    // A browser's order is arbitrary, and the first file names its table.
    let mut names: Vec<(String, usize)> = names.into_iter().zip(0..).collect();
    names.sort();
    let mut next = pb::LoadFilesRequest { options: Some(options), ..Default::default() };
    for (name, at) in names {
        let key = Part::File(at).key(&folder);
        let size = store.head(&key).await?.size;
        let real_path = corrects.as_ref().map(|at| format!("deadletter:{at}")).unwrap_or_default();
        next.file =
            Some(pb::LoadFile { path: name.clone(), real_path, name, ..Default::default() });
        if size == 0 && requests.send(std::mem::take(&mut next)).await.is_err() {
            return Ok(());
        }
        for start in (0..size).step_by(READ_BYTES as usize) {
            let bytes = store.get_range(&key, start..size.min(start + READ_BYTES)).await?;
            for chunk in bytes.chunks(CHUNK_BYTES) {
                next.data = chunk.to_vec();
                if requests.send(std::mem::take(&mut next)).await.is_err() {
                    return Ok(());
                }
            }
        }
    }
    let _ = requests.send(pb::LoadFilesRequest { end: true, ..next }).await;
    Ok(())
}

/// The result of a preview or a load.
#[derive(Clone, prost::Message)]
pub(super) struct Report {
    #[prost(message, repeated, tag = "1")]
    pub tables: Vec<pb::LoadedTable>,
    #[prost(string, repeated, tag = "2")]
    pub skipped: Vec<String>,
    #[prost(string, repeated, tag = "3")]
    pub notices: Vec<String>,
    /// Set if nothing can be loaded until the user answers it.
    #[prost(message, optional, tag = "4")]
    pub question: Option<pb::RuleQuestion>,
    /// The remedies in its texts, or in the upload's error.
    #[prost(message, repeated, tag = "5")]
    pub advice: Vec<pb::Advice>,
    /// The notices that are warnings, each with the text to show.
    #[prost(btree_map = "string, string", tag = "6")]
    pub warnings: BTreeMap<String, String>,
}

async fn receive(
    mut admin: Admin,
    requests: mpsc::Receiver<pb::LoadFilesRequest>,
) -> Result<Report, tonic::Status> {
    let mut events = admin.load_files(requests).await?.into_inner();
    let mut notices = Vec::new();
    while let Some(message) = events.message().await? {
        match message.event {
            Some(Event::Notice(notice)) => notices.push(notice),
            Some(Event::Held(question)) => {
                return Ok(Report { question: Some(question), ..Report::default() });
            }
            Some(Event::Result(pb::LoadResult { tables, skipped, advice, warnings })) => {
                // The result lists the skipped files and documents.
                notices.retain(|notice| !skipped.contains(notice));
                for document in tables.iter().flat_map(|table| &table.skipped_documents) {
                    let listed = format!("{}: {}", document.location, document.detail);
                    notices.retain(|notice| !notice.ends_with(&listed));
                }
                return Ok(Report { tables, skipped, notices, question: None, advice, warnings });
            }
            _ => {}
        }
    }
    Err(tonic::Status::unknown("the load ended without a result; check the table's runs"))
}

/// Previews or loads one file that is in memory.
pub(super) async fn load_content(
    admin: Admin,
    options: pb::LoadOptions,
    name: &str,
    content: &[u8],
) -> Result<Report, tonic::Status> {
    let file = pb::LoadFile { name: name.to_owned(), path: name.to_owned(), ..Default::default() };
    let first =
        pb::LoadFilesRequest { options: Some(options), file: Some(file), ..Default::default() };
    let data = |chunk: &[u8]| pb::LoadFilesRequest { data: chunk.to_vec(), ..Default::default() };
    let mut messages = vec![first];
    messages.extend(content.chunks(CHUNK_BYTES).map(data));
    messages.push(pb::LoadFilesRequest { end: true, ..Default::default() });
    let (mut sender, requests) = mpsc::channel(messages.len());
    for message in messages {
        sender.try_send(message).map_err(|e| tonic::Status::internal(e.to_string()))?;
    }
    drop(sender);
    receive(admin, requests).await
}

/// Previews or loads the files.
pub(super) async fn load(
    admin: Admin,
    options: pb::LoadOptions,
    files: Files,
) -> Result<Report, Message> {
    let (sender, requests) = mpsc::channel(1);
    let (sent, report) = tokio::join!(send(sender, options, files), receive(admin, requests));
    sent.map_err(|e| format!("cannot read the upload: {e}"))?;
    report.map_err(|status| Message::of(status.message(), &advice_of(&status)))
}
