//! The index makes no redundant requests and leaves no partial objects.

use std::fmt;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use futures::FutureExt;
use futures::stream::BoxStream;
use object_store::path::Path;
use object_store::*;
use parking_lot::Mutex;

use super::*;
use crate::object::parts::PartWriter;

/// Counts requests, and fails uploads at a part or at their end.
#[derive(Debug, Default)]
struct Counting {
    inner: InMemory,
    ranges: AtomicUsize,
    puts: AtomicUsize,
    aborts: Arc<AtomicUsize>,
    /// Sizes of the received parts.
    sizes: Arc<Mutex<Vec<usize>>>,
    /// Parts that succeed; after them the next request of the upload fails.
    parts: Option<usize>,
}

impl fmt::Display for Counting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "counting")
    }
}

#[async_trait]
impl ObjectStore for Counting {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        self.puts.fetch_add(1, Ordering::SeqCst);
        self.inner.put_opts(location, payload, opts).await
    }
    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        let inner = self.inner.put_multipart_opts(location, opts).await?;
        Ok(Box::new(Failing {
            inner,
            left: self.parts,
            aborts: Arc::clone(&self.aborts),
            sizes: Arc::clone(&self.sizes),
        }))
    }
    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        self.inner.get_opts(location, options).await
    }
    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        self.ranges.fetch_add(1, Ordering::SeqCst);
        self.inner.get_ranges(location, ranges).await
    }
    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.inner.delete_stream(locations)
    }
    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.inner.list(prefix)
    }
    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner.list_with_delimiter(prefix).await
    }
    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner.copy_opts(from, to, options).await
    }
}

#[derive(Debug)]
struct Failing {
    inner: Box<dyn MultipartUpload>,
    left: Option<usize>,
    aborts: Arc<AtomicUsize>,
    sizes: Arc<Mutex<Vec<usize>>>,
}

impl Failing {
    fn fails(&mut self) -> Option<Error> {
        match &mut self.left {
            Some(0) => Some(Error::Generic {
                store: "counting",
                source: "the store did not answer".into(),
            }),
            Some(n) => {
                *n -= 1;
                None
            }
            None => None,
        }
    }
}

#[async_trait]
impl MultipartUpload for Failing {
    fn put_part(&mut self, data: PutPayload) -> UploadPart {
        self.sizes.lock().push(data.content_length());
        match self.fails() {
            Some(e) => async move { Err(e) }.boxed(),
            None => self.inner.put_part(data),
        }
    }
    async fn complete(&mut self) -> Result<PutResult> {
        match self.fails() {
            Some(e) => Err(e),
            None => self.inner.complete().await,
        }
    }
    async fn abort(&mut self) -> Result<()> {
        self.aborts.fetch_add(1, Ordering::SeqCst);
        self.inner.abort().await
    }
}

fn over(counting: Counting) -> (Lake, Arc<Counting>) {
    let counting = Arc::new(counting);
    (Lake { store: Store::over(counting.clone(), "counting"), ..Lake::new() }, counting)
}

#[tokio::test]
async fn cached_blocks_cost_no_request() {
    let (mut lake, counting) = over(Counting::default());
    let run = lake.run(&[entry(1, 1)]).await;
    assert_eq!(lake.entries_for(std::slice::from_ref(&run), &[1]).await, [entry(1, 1)]);
    let requests = counting.ranges.load(Ordering::SeqCst);
    assert_eq!(lake.entries_for(&[run], &[1]).await, [entry(1, 1)]);
    assert_eq!(counting.ranges.load(Ordering::SeqCst), requests);
}

#[tokio::test]
async fn entries_merged_with_older_runs_are_written_once() {
    let (mut lake, counting) = over(Counting::default());
    let old = lake.run(&[entry(1, 1), entry(2, 1)]).await;
    let before = counting.puts.load(Ordering::SeqCst);
    let fresh = vec![entry(2, 2), entry(3, 1)];
    let mut delta = SilverDelta::default();
    add_run(&lake.target(), &[old], fresh, Ordinals::ANY, &mut delta).await.unwrap();
    assert_eq!(counting.puts.load(Ordering::SeqCst), before + 1);
    assert_eq!(
        lake.entries_for(&delta.index_added, &[1, 2, 3]).await,
        [entry(1, 1), entry(2, 2), entry(3, 1)]
    );
}

/// Uploads an object of this many blocks of 64 KiB, and returns its size.
async fn upload(store: &Store, blocks: usize) -> crate::Result<u64> {
    let mut parts = PartWriter::new(store, "index/a.run".into());
    let mut buffer = Vec::new();
    for _ in 0..blocks {
        buffer.resize(buffer.len() + (64 << 10), 7);
        if parts.send(&mut buffer).await.is_err() {
            // Finishing must fail too, or the object would be incomplete.
            break;
        }
    }
    parts.finish(buffer).await
}

#[tokio::test]
async fn a_failed_upload_is_aborted_and_invisible() {
    // With two 8 MiB parts and a remainder, fail each part and the completion in turn.
    for parts in 0..4 {
        let (lake, counting) = over(Counting { parts: Some(parts), ..Counting::default() });
        assert!(upload(&lake.store, 300).await.is_err(), "{parts} parts");
        assert_eq!(counting.aborts.load(Ordering::SeqCst), 1, "{parts} parts");
        assert!(lake.store.head("index/a.run").await.is_err());
    }
}

#[tokio::test]
async fn all_parts_except_the_last_have_equal_size() {
    let (lake, counting) = over(Counting::default());
    let size = upload(&lake.store, 600).await.unwrap();
    let sizes = counting.sizes.lock().clone();
    let (last, others) = sizes.split_last().unwrap();
    assert!(
        others.len() > 2 && others.iter().all(|size| *size == others[0]) && *last <= others[0],
        "{sizes:?}"
    );
    assert_eq!(sizes.iter().sum::<usize>() as u64, size);
    assert_eq!(lake.store.get("index/a.run").await.unwrap().len(), 600 << 16);
}
