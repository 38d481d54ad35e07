//! The state of an upload, which any node can change.
//!
//! Each change creates the next version, so only one of two simultaneous changes succeeds. A node
//! that works on the upload renews the state, which shows the others when it has stopped.

use std::future::Future;
use std::time::Duration;

use bytes::Bytes;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::object::Store;
use lakewright_storage::waiting::{self, Part, UPLOAD_LIFETIME};
use prost::Message as _;
use tokio_util::sync::CancellationToken;

use super::loader::{LoadOptions, Report};

const RENEWAL: Duration = Duration::from_secs(5);
/// Work whose state is older counts as interrupted.
const LEASE: Duration = Duration::from_secs(30);
/// A listed version can be deleted before it is read.
const READ_ATTEMPTS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
pub(super) enum Step {
    Receiving = 0,
    /// Awaits the user's decision.
    Ready = 1,
    Previewing = 2,
    Loading = 3,
    Loaded = 4,
    Discarded = 5,
}

#[derive(Clone, prost::Message)]
pub(super) struct State {
    #[prost(enumeration = "Step", tag = "1")]
    pub step: i32,
    /// The name of each [`Part::File`].
    #[prost(string, repeated, tag = "2")]
    pub files: Vec<String>,
    #[prost(message, required, tag = "3")]
    pub options: LoadOptions,
    #[prost(message, required, tag = "4")]
    pub report: Report,
    #[prost(string, tag = "5")]
    pub error: String,
    /// The address of the dead letter that the file corrects.
    #[prost(string, optional, tag = "6")]
    pub corrects: Option<String>,
    /// In microseconds since 1970, by the cluster's clock.
    #[prost(int64, tag = "7")]
    saved_at: i64,
    /// Distinguishes a retried write from another node's equal change.
    #[prost(fixed64, tag = "8")]
    nonce: u64,
    /// The other fields' texts in quotes. An erasure searches for whole words, and in the encoding
    /// the next tag can look like a letter or a digit.
    #[prost(string, tag = "9")]
    searchable: String,
}

impl State {
    pub fn is_busy(&self) -> bool {
        matches!(self.step(), Step::Previewing | Step::Loading)
    }

    /// Returns the state as a user sees it now, unless the upload is incomplete or has ended.
    fn current(mut self) -> Option<Self> {
        let age = Duration::from_micros(u64::try_from(cluster_us() - self.saved_at).unwrap_or(0));
        if self.is_busy() && age > LEASE {
            self.error = match self.step() {
                Step::Loading => "the node stopped during the load; check the table's runs",
                _ => "the node stopped during the preview; update the preview",
            }
            .to_owned();
            self.set_step(Step::Ready);
        }
        let is_shown = !matches!(self.step(), Step::Receiving | Step::Discarded);
        (is_shown && age <= UPLOAD_LIFETIME).then_some(self)
    }
}

/// A state, with its place in the lake.
pub(super) struct SavedState {
    pub store: Store,
    pub folder: String,
    pub state: State,
    /// The version that the next change creates.
    next: u64,
}

impl SavedState {
    pub fn new(store: Store, folder: String) -> Self {
        Self { store, folder, state: State::default(), next: 0 }
    }

    /// Reads the current state of an upload.
    pub async fn read(store: &Store, folder: String) -> Result<Option<Self>, Error> {
        for _ in 0..READ_ATTEMPTS {
            let listed = waiting::list(store, &folder).await?;
            let Some(version) = listed.first().and_then(|newest| newest.version()) else { break };
            let bytes = match store.get(&Part::State(version).key(&folder)).await {
                Err(e) if e.code() == ErrorCode::NotFound => continue,
                bytes => bytes?,
            };
            let state = State::decode(bytes).map_err(|e| {
                Error::new(ErrorCode::DataLoss, format!("the upload cannot be read: {e}"))
            })?;
            let store = store.clone();
            let next = version + 1;
            return Ok(state.current().map(|state| Self { store, folder, state, next }));
        }
        Ok(None)
    }

    /// Stores the state. Returns false if the upload was changed or deleted in the meantime.
    pub async fn save(&mut self) -> Result<bool, Error> {
        self.state.saved_at = cluster_us();
        self.state.nonce = rand::random();
        let State { files, options, report, error, searchable, .. } = &mut self.state;
        *searchable = format!("{files:?} {options:?} {report:?} {error:?}");
        let store = &self.store;
        let bytes = Bytes::from(self.state.encode_to_vec());
        let key = |version| Part::State(version).key(&self.folder);
        let next_key = key(self.next);
        if !store.put_if_absent(&next_key, bytes.clone()).await?
            && store.get(&next_key).await.ok() != Some(bytes)
        {
            return Ok(false);
        }
        // The version is also absent if it has been deleted, but then so is the one before it.
        if let Some(previous) = self.next.checked_sub(1) {
            match store.head(&key(previous)).await {
                Err(e) if e.code() == ErrorCode::NotFound => {
                    store.delete(&next_key).await?;
                    return Ok(false);
                }
                outcome => drop(outcome?),
            }
        }
        let outdated = self.next.checked_sub(2).map(key);
        self.next += 1;
        if let Some(outdated) = outdated {
            store.delete(&outdated).await?;
        }
        Ok(true)
    }

    /// Renews the state until the work is done.
    pub async fn renewing<T>(&mut self, work: impl Future<Output = T>) -> T {
        let done = CancellationToken::new();
        let work = async {
            let _ended = done.clone().drop_guard();
            work.await
        };
        let renew = async {
            while done.run_until_cancelled(tokio::time::sleep(RENEWAL)).await.is_some() {
                if matches!(self.save().await, Ok(false)) {
                    break;
                }
            }
        };
        tokio::join!(work, renew).0
    }
}
