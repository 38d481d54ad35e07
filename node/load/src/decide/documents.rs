//! Plans the load of documents as one file of extracted records and deletes.

use std::io::{BufWriter, Write as _};
use std::sync::Arc;
use std::time::Instant;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_api::admin::{LoadFile, LoadRejection, LoadedTable};
use lakewright_proto::{Advise as _, Error, Step};
use lakewright_sources::document::is_word;
use serde_json::json;

use super::{Job, Plan};
use crate::decode::documents::{Collection, pack};
use crate::decode::input::Input;
use crate::destination::{Destination, stream};
use crate::find::LocalFile;
use crate::find::spool::{Spool, write_error};
use crate::invalid;

impl Job<'_> {
    /// Plans a collection, unless none of its documents is readable. An unreadable document keeps
    /// its stored row.
    pub async fn plan_documents(
        self,
        collection: &Collection,
        spool: &Spool,
    ) -> Result<Option<Plan>, Error> {
        let table = &collection.name;
        let (path, file) = spool.create("documents")?;
        let mut out = BufWriter::new(file);
        let mut skipped = Vec::new();
        let to = Destination::find(self.lake, table, false)?;
        let encoding = to.table.as_ref().and_then(|table| table.encoding.as_deref());
        for (key, document) in &collection.files {
            let begun = Instant::now();
            match collection.record(key, document, encoding) {
                Ok(record) => writeln!(out, "{record}").map_err(write_error)?,
                Err(reason) => {
                    let detail = reason.problem();
                    let notice = reason.within(|text| format!("skipped {key}: {text}"));
                    self.client.notice(notice).await;
                    skipped.push(LoadRejection { location: key.clone(), detail });
                }
            }
            self.client.charge(begun)?;
        }
        let records = (collection.files.len() - skipped.len()) as u64;
        if records == 0 {
            return Ok(None);
        }
        to.check_source(None)?;
        let mut target = to.stored.clone().map_or_else(|| to.bind(self.lake, pack(table)), Ok)?;
        target.identity = Identity::Declared;
        if target.entity.operation().is_none()
            || target.entity.fields().iter().all(|f| f.name != "file")
        {
            let why =
                format!("pack {table} already exists and has no table of documents with that name");
            return Err(invalid(why).advise("; choose another table with {}", [Step::ChooseTable]));
        }
        for key in self.removed_documents(&to, collection, &skipped).await? {
            writeln!(out, "{}", json!({ "file": key, "op": "delete" })).map_err(write_error)?;
        }
        out.flush().map_err(write_error)?;
        let origin = LoadFile { name: table.clone(), ..LoadFile::default() };
        let input = Input {
            file: Arc::new(LocalFile { origin, path: Some(path), ..LocalFile::default() }),
            name: format!("{:016x}-documents", uuid::Uuid::new_v4().as_u64_pair().1),
            config: json!({ "format": "ndjson" }),
            ..Input::default()
        };
        let summary = LoadedTable {
            table: table.clone(),
            connector: table.clone(),
            is_new: to.table.is_none(),
            documents: records,
            skipped_documents: skipped,
            ..LoadedTable::default()
        };
        let plan = Plan {
            forecast: None,
            slices: None,
            stream: stream(&target.entity, None).to_owned(),
            inputs: vec![input],
            is_ordered: false,
            replaces: self.options.replace && to.table.is_some(),
            displaced: Default::default(),
            untyped: None,
            to,
            target,
            records,
            summary,
        };
        plan.store_pack(self.lake, true).await?;
        Ok(Some(plan))
    }

    /// Returns the keys of the stored documents that need a delete.
    async fn removed_documents(
        self,
        to: &Destination,
        collection: &Collection,
        unreadable: &[LoadRejection],
    ) -> Result<Vec<String>, Error> {
        if to.rows() == 0 || self.options.append {
            return Ok(Vec::new());
        }
        let table = &to.name;
        let stored = to
            .check(self.lake, &format!("SELECT _source_key FROM silver.\"{table}\""))
            .await?
            .concat();
        if self.options.replace {
            return match unreadable.iter().find(|document| stored.contains(&document.location)) {
                None => Ok(Vec::new()),
                Some(LoadRejection { location, detail }) => Err(invalid(format!(
                    "nothing was loaded, because the replacement would lose the row of {location}: {detail}"
                ))),
            };
        }
        let unlisted = stored.into_iter().filter(|key| !collection.files.contains_key(key));
        let (deleted, kept): (Vec<String>, Vec<String>) =
            unlisted.partition(|key| collection.covers(key));
        // A load without `--word` omits files that still exist.
        let lists_word = collection.lists_word();
        let (deleted, word): (Vec<String>, Vec<String>) =
            deleted.into_iter().partition(|key| lists_word || !is_word(key));
        if !word.is_empty() {
            let count = word.len();
            let notice =
                format!("{table}: kept {count} Word documents, because this load has none")
                    .advise("; use {} to delete them", [Step::Replace]);
            self.client.notice(notice).await;
        }
        if !kept.is_empty() && !collection.roots.is_empty() {
            let notice = format!("{table}: kept {} documents from other locations", kept.len())
                .advise("; use {} to delete them", [Step::Replace]);
            self.client.notice(notice).await;
        }
        Ok(deleted)
    }
}
