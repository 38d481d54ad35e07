//! The connector kind `files`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::records::{RunScope, Slice};
use lakewright_connector::access::SourceReach;
use lakewright_connector::suspects::{SET_ASIDE_REASON, Watched};
use lakewright_connector::{
    Connector, ConnectorKind, Fetch, OpenShard, RunPlan, ShardReader, Slicing, SourceError,
    SourceHost, SourceShard, StreamInfo, StreamPlan, aws, config_error,
};
use lakewright_proto::{Advise as _, Error, SourceKind, SourcePosition, Step, TenantId};
use lakewright_storage::object::StoreConfig;
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use super::access::check_readable;
use super::commit::engine::Engine;
use super::commit::engine::suspects::input;
use super::commit::reader::FilesReader;
use super::config::{FilesConfig, Format, Mode};
use super::decide::bookmarks::{BUDGET, Bookmarks, SegmentStore};
use super::decide::position::Position;
use super::decide::snapshot::mirrors;
use super::decode::open::further::Version;
use super::decode::open::inspect::sheet_streams;
use super::find::listing::{Extent, Listing};
use super::find::names::shard_key;
use super::find::source::SourceFile;

/// Builds `files` connectors.
pub struct FilesKind;

#[async_trait]
impl ConnectorKind for FilesKind {
    fn name(&self) -> &'static str {
        SourceKind::Files.name()
    }

    fn check(&self, config: &Value) -> Vec<String> {
        FilesConfig::parse(config).err().unwrap_or_default()
    }

    fn check_access(&self, config: &Value, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        FilesConfig::parse(config).map_or_else(|errors| errors, |c| c.check_access(tenant, reach))
    }

    fn secret_keys(&self) -> &'static [&'static str] {
        aws::SECRETS
    }

    fn build(
        &self,
        config: &Value,
        host: Arc<dyn SourceHost>,
    ) -> Result<Box<dyn Connector>, Error> {
        let mut settings = config.clone();
        let is_migrated = host.is_migrated()?;
        if let Some(settings) = settings.as_object_mut().filter(|_| !is_migrated) {
            FilesConfig::add_earlier_defaults(settings);
        }
        if let Some(settings) = settings.as_object_mut() {
            // A run can start before the migration has removed them.
            settings.retain(|key, _| !FilesConfig::FORMER_KEYS.contains(&key.as_str()));
        }
        let config =
            FilesConfig::parse(&settings).map_err(|errors| config_error(self.name(), &errors))?;
        Ok(Box::new(FilesConnector {
            store: config.tenant_store(host.reach()),
            config: Arc::new(config),
            host,
        }))
    }
}

/// An idle reader for a shard left over from a different shard count.
struct IdleReader(Duration);

#[async_trait]
impl ShardReader for IdleReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        Ok(Some(Fetch::Idle(self.0)))
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}

struct FilesConnector {
    config: Arc<FilesConfig>,
    /// Shared by all listings, so that they use one role session.
    store: StoreConfig,
    host: Arc<dyn SourceHost>,
}

/// Maximum workbooks opened to discover streams.
const WORKBOOKS: usize = 100;

/// A file count and total size.
#[derive(Clone, Copy, Default)]
struct Sum {
    files: u64,
    bytes: u64,
}

impl FilesConnector {
    fn listing(&self) -> Result<Listing, SourceError> {
        let uploads = self.config.upload().map(|name| self.host.uploads(name)).transpose()?;
        Ok(Listing::open(&self.config, self.host.reach(), self.store.clone(), uploads)?
            .sharing(self.host.share()))
    }

    /// Gives an engine its bookmarks, unless it reads its files only once or mirrors their names.
    fn attach_bookmarks(&self, engine: &mut Engine, open: &OpenShard) -> Result<(), SourceError> {
        let config = self.config.as_ref();
        if open.is_sample() || config.upload().is_some() || mirrors(config) {
            engine.state.bookmarks = None;
            return Ok(());
        }
        let Some(store) = self.host.ledgers()? else { return Ok(()) };
        let former = match open.position {
            Some(_) => None,
            None => self.host.former_position(&open.stream, &open.shard.key)?,
        };
        // A reset is also the remedy for an invalid position.
        let former = former.and_then(|position| Position::decode(Some(&position)).ok());
        let store = SegmentStore::new(store, BUDGET / config.shards as usize);
        engine.bookmarks = Some(Bookmarks::new(engine.listing.clone(), store, former));
        engine.siblings.host = (config.shards > 1).then(|| Arc::clone(&self.host));
        Ok(())
    }

    /// Returns whether the files form exports. The connector's own settings take precedence.
    fn slicing(&self, open: &OpenShard) -> Result<Slicing, SourceError> {
        let config = self.config.as_ref();
        if config.upload().is_some() || config.format == Format::Document {
            return Ok(Slicing::Off);
        }
        let of_table = self.host.slicing(&open.stream, open.is_sample())?;
        let is_declared = config.mode != Mode::Changes && !open.is_sample();
        Ok(match (config.manifests, of_table) {
            (Some(true), Slicing::Off) => Slicing::Undecided,
            (_, Slicing::Off) => Slicing::Off,
            // Positions identify rows only within their file.
            _ if is_declared && config.mode == Mode::Snapshot && config.row_keys => {
                Slicing::Recorded(Slice::File)
            }
            _ if is_declared => Slicing::Recorded(Slice::Table),
            (Some(true), Slicing::Single) => Slicing::Undecided,
            (Some(false), Slicing::Undecided | Slicing::Recorded(Slice::Manifest)) => Slicing::Off,
            _ => of_table,
        })
    }

    /// Returns the file count and total size of each stream.
    async fn sums(&self, extent: Extent) -> Result<BTreeMap<String, Sum>, SourceError> {
        let listing = self.listing()?;
        let config = Arc::clone(&self.config);
        let suspects = self.host.suspects();
        let summed = tokio::task::spawn_blocking(move || {
            let mut sums: BTreeMap<String, Sum> = BTreeMap::new();
            let mut workbooks = Vec::new();
            let mut add = |stream: String, size: u64| {
                let sum = sums.entry(stream).or_default();
                *sum = Sum { files: sum.files + 1, bytes: sum.bytes + size };
            };
            listing.each(&extent, &mut |f| match config.stream_of(&f.name) {
                Some(stream) => {
                    add(stream, f.size);
                    if config.may_have_further_sheets(&f.name) {
                        match Version::of(&config, &f).streams() {
                            Some(further) => further.into_iter().for_each(|name| add(name, f.size)),
                            None => workbooks.push(f),
                        }
                    }
                }
                None if workbooks.len() < WORKBOOKS => workbooks.push(f),
                None => {}
            })?;
            let mut set_aside = None;
            for workbook in workbooks {
                let watched =
                    suspects.as_ref().map(|of| of.watch(input(&config, &listing.root, &workbook)));
                if watched.is_some_and(|watched| watched.is_set_aside()) {
                    set_aside = Some(workbook.name);
                    continue;
                }
                let _decoding = watched.as_ref().map(Watched::decode_blocking);
                lakewright_storage::crash::on_input("file.decode", [workbook.name.as_bytes()]);
                // Unreadable workbooks are reported by the run that reads them.
                let names = SourceFile::open(&listing.root, &workbook)
                    .and_then(|(f, _)| sheet_streams(&config, &workbook.name, &f))
                    .inspect(|names| Version::of(&config, &workbook).remember(names));
                names.into_iter().flatten().for_each(|name| add(name, workbook.size));
            }
            match set_aside.filter(|_| sums.is_empty()) {
                // Without a stream, no run would report it.
                Some(name) => Err(SourceError::fatal(format!("{name}: {SET_ASIDE_REASON}"))),
                None => Ok(sums),
            }
        });
        summed.await.map_err(|e| self.listing_failure(&e))?
    }

    fn listing_failure(&self, e: &tokio::task::JoinError) -> SourceError {
        SourceError::retry(format!("internal error while listing {}: {e}", self.config.url), false)
    }
}

#[async_trait]
impl Connector for FilesConnector {
    async fn test(&self) -> Result<String, SourceError> {
        let sums = self.sums(Extent::Whole).await?;
        let (files, bytes) = sums
            .values()
            .fold((0, 0), |(files, bytes), sum| (files + sum.files, bytes + sum.bytes));
        if self.config.role_arn.is_some() {
            check_readable(self.listing()?).await?;
        }
        let place = if self.config.is_local() { "directory" } else { "prefix" };
        let url = &self.config.url;
        Ok(match (&self.config.pattern, files) {
            (None, 0) => format!("{place} {url} can be listed; it has no file of a readable type"),
            (Some(pattern), 0) => {
                format!("{place} {url} can be listed; no file in it matches {pattern}")
            }
            (None, _) => format!("{place} {url} has {files} file(s) to read ({bytes} bytes)"),
            (Some(pattern), _) => {
                format!("{place} {url} has {files} file(s) matching {pattern} ({bytes} bytes)")
            }
        })
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        if self.config.ascending_names {
            // Every run calls this, so avoid listing the objects that the shards skip.
            self.sums(Extent::First).await?;
            let description = format!("the objects under {}", self.config.url);
            let name = self.config.stream.clone();
            return Ok(vec![StreamInfo { name, description, estimate: None }]);
        }
        let mut streams = self.sums(Extent::Whole).await?;
        if streams.is_empty() && self.config.stream_by.is_none() {
            streams.insert(self.config.stream.clone(), Sum::default());
        }
        let info = |(name, Sum { files, bytes }): (String, Sum)| StreamInfo {
            description: format!(
                "{files} {}, {bytes} bytes, under {}",
                if files == 1 { "file" } else { "files" },
                self.config.url
            ),
            // Counting records would require reading the files.
            estimate: None,
            name,
        };
        Ok(streams.into_iter().map(info).collect())
    }

    async fn file_names_digest(&self) -> Result<Option<u64>, SourceError> {
        let listing = self.listing()?;
        let listed = tokio::task::spawn_blocking(move || {
            let mut digest = None;
            let mut add = |name: &str| *digest.get_or_insert(0) ^= xxh3_64(name.as_bytes());
            listing.each(&Extent::Whole, &mut |file| add(&file.name))?;
            Ok(digest)
        });
        listed.await.map_err(|e| self.listing_failure(&e))?
    }

    async fn shards(
        &self,
        _stream: &str,
        scope: RunScope,
    ) -> Result<Vec<SourceShard>, SourceError> {
        if scope == RunScope::Backfill {
            return Err(SourceError::Fatal(
                "file sources have no API quota and do not support backfills"
                    .advise("; use `{}`", [Step::StartFullRun]),
            ));
        }
        let n = self.config.shards;
        Ok((0..n).map(|i| SourceShard { key: shard_key(i, n), parents: Vec::new() }).collect())
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let stream = open.stream.as_str();
        let shard = &open.shard;
        let position = open.position.as_ref();
        let unknown = || {
            SourceError::fatal(format!(
                "stream {stream} has no shard {:?}; it has {} shards",
                shard.key, self.config.shards
            ))
        };
        let place = match shard.key.split_once('/') {
            None if shard.key == "0" => (0, 1),
            Some((i, n)) => (i.parse().map_err(|_| unknown())?, n.parse().map_err(|_| unknown())?),
            None => return Err(unknown()),
        };
        if place.0 >= place.1 {
            return Err(unknown());
        }
        if place.1 != self.config.shards {
            // The shard count changed. This shard resumes if the old count is restored.
            return Ok(Box::new(IdleReader(Duration::from_millis(self.config.poll_ms))));
        }
        let listing = self.listing()?;
        let state = Position::decode(position)?;
        let mut engine = Engine::new(listing, self.config.clone(), stream, place, state);
        engine.suspects = self.host.suspects();
        self.attach_bookmarks(&mut engine, &open)?;
        engine.slices.slicing = self.slicing(&open)?;
        engine.slices.rereads = open.scope == RunScope::Full && !open.is_sample();
        engine.slices.is_load = self.config.applies_all;
        if open.shows_currencies {
            Arc::make_mut(&mut engine.config).shows_currencies = true;
        }
        // A load states the encoding of each upload.
        if let (None, Some(encoding)) = (self.config.upload(), self.host.table_encoding(stream)?) {
            Arc::make_mut(&mut engine.config).table_encoding = Some(encoding);
        }
        Ok(Box::new(FilesReader::new(engine, Duration::from_millis(self.config.poll_ms))))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let sums = self.sums(Extent::Whole).await?;
        let of = |(stream, _): &(String, _)| {
            let Sum { files, bytes } = sums.get(stream).copied().unwrap_or_default();
            let detail = format!(
                "{files} files, {bytes} bytes; a run reads those that are new or have grown since the last one"
            );
            StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() }
        };
        Ok(RunPlan { streams: streams.iter().map(of).collect(), total: None })
    }
}
