//! Tests for multi-segment indexes.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashSet;
use std::sync::Arc;

use arrow_array::RecordBatch;
use bytes::Bytes;
use lakewright_proto::{FileId, TenantId};
use lakewright_storage::paths;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::schemas::search_chunks;
use object_store::memory::InMemory;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt as _};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use super::analysis::Keywords;
use super::embed::{Embedder, Embeddings};
use super::encoder::{CONFIG, TOKENIZER, WEIGHTS};
use super::index::{Index, Quota};
use super::models::Models;
use super::segment::{Chunks, Format, row_id, text_id};
use super::segments::Segments;
use super::vectors::{self, dot, unit};

struct Lake {
    store: InMemory,
    segments: Segments,
    files: Vec<DataFile>,
    format: Format,
    _dir: tempfile::TempDir,
}

impl Lake {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let embedder = Embedder::new(Embeddings::default(), Arc::new(InMemory::new()), 1 << 30);
        let segments = Segments::new(dir.path().to_owned(), 64 << 20, embedder);
        Self {
            store: InMemory::new(),
            segments,
            files: Vec::new(),
            format: Format::Terms,
            _dir: dir,
        }
    }

    /// Adds a segment of keys and texts. A missing text deletes the key.
    async fn add(&mut self, rows: &[(&str, Option<&str>)]) {
        let mut chunks = Chunks::default();
        rows.iter().for_each(|(key, text)| chunks.push(("s", key), 0, *text, "h"));
        self.put(chunks).await;
    }

    async fn put(&mut self, mut chunks: Chunks) {
        let file = self.store(self.format.prepare(chunks.take().unwrap()).unwrap()).await;
        self.files.push(file);
    }

    async fn store(&self, rows: RecordBatch) -> DataFile {
        let bytes = self.segments.write(rows).await.unwrap();
        let id = FileId::generate();
        let size = bytes.len() as u64;
        let path = format!("{id}.lance.zip");
        self.store.put(&Path::from(path.as_str()), bytes.into()).await.unwrap();
        DataFile {
            id,
            path,
            size,
            rows: 0,
            partition: String::new(),
            time_range: (0, 0),
            created_at: 0,
            hidden: None,
            statistics: Vec::new(),
        }
    }

    async fn index(&self) -> Arc<Index> {
        self.segments
            .open(&self.store as &dyn ObjectStore, self.files.clone(), Vec::new())
            .await
            .unwrap()
    }

    async fn find(&self, words: &str) -> Vec<String> {
        let hits = self
            .index()
            .await
            .find(Some(&Keywords::parse(words)), None, Quota::rows(10))
            .await
            .unwrap();
        hits.into_iter().map(|hit| hit.row.1).collect()
    }
}

#[tokio::test]
async fn newer_segments_supersede_older_ones() {
    let mut lake = Lake::new();
    lake.add(&[
        ("a", Some("Migrating a data lake to the cloud")),
        ("b", Some("Fraud detection for cards")),
        ("c", Some("A lake house, and lakes around it")),
    ])
    .await;
    let mut keys = lake.find("lakes").await;
    keys.sort();
    assert_eq!(keys, ["a", "c"], "keywords are stemmed");
    assert_eq!(lake.find("fraud card").await, ["b"]);
    assert!(lake.find("nothing").await.is_empty());
    // The second segment replaces one row and deletes another.
    lake.add(&[("a", Some("Fraud in insurance")), ("c", None)]).await;
    assert!(lake.find("lake").await.is_empty());
    let mut keys = lake.find("fraud").await;
    keys.sort();
    assert_eq!(keys, ["a", "b"]);
    // A segment with only tombstones has no inverted index.
    lake.add(&[("b", None)]).await;
    assert_eq!(lake.find("fraud").await, ["a"]);
    let index = lake.index().await;
    assert_eq!(index.sizes(), [0, 1, 0]);
    assert_eq!(
        index.chunks(0, false, &search_chunks()).await.unwrap().num_rows(),
        0,
        "all are replaced"
    );
    assert_eq!(index.chunks(1, true, &search_chunks()).await.unwrap().num_rows(), 2);
}

#[tokio::test]
async fn segments_without_terms_remain_searchable() {
    let mut lake = Lake { format: Format::Text, ..Lake::new() };
    lake.add(&[("a", Some("Migrating INV-7 to a new ledger")), ("b", Some("Other"))]).await;
    for query in ["migrations", "INV-7", "\"new ledger\""] {
        assert_eq!(lake.find(query).await, ["a"], "{query}");
    }
}

#[tokio::test]
async fn the_exact_match_outranks_shorter_near_matches() {
    let digest = "9f".repeat(64) + "ed";
    let other = "9f".repeat(64) + "e";
    let cases = [
        ("WHO", "the WHO report", "who is who"),
        ("us", "sold in the US", "use"),
        ("ONS", "figures from ONS", "on and on"),
        (digest.as_str(), digest.as_str(), other.as_str()),
        ("Jose\u{301}phine", "JOSÉPHINE", "Jose phine"),
        ("Ångstrom", "A\u{30a}ngstro\u{308}m", "ngstro"),
        ("redis", "我们使用Redis缓存", "缓存"),
        ("数据库", "迁移数据库系统", "数据 据库"),
        ("서울", "서울에서", "울서"),
        ("c++", "C++20", "C"),
        ("C#", "written in C#.", "plan C"),
        (".NET", "a .NET service", "net"),
        ("AT&T", "AT&T", "at T"),
        ("2.4.1", "version 2.4.1", "2.4.1.4"),
        ("where is ticket TK-9-31", "TK-9-31", "ticket TK-31-9"),
        ("“bill of sale”", "BILL OF SALE", "bill for sale"),
        ("\"to be or not to be\"", "To be, or not to be", "not to be or to be"),
        ("\"cold storage\" price", "cold storage", "price storage cold"),
    ];
    let mut lake = Lake::new();
    let mut chunks = Chunks::default();
    for (query, exact, near) in cases {
        chunks.push(("s", query), 0, Some(&format!("{exact}{}", " filler".repeat(30))), "h");
        (0..60).for_each(|n| chunks.push(("s", &format!("{near}/{n}")), 0, Some(near), "h"));
    }
    lake.put(chunks).await;
    for (query, ..) in cases {
        assert_eq!(lake.find(query).await.first().map(String::as_str), Some(query));
    }
    lake.add(&[("“bill of sale”", None)]).await;
    assert_eq!(lake.find("\"bill of sale\"").await[0], "bill for sale/0");
    assert!(lake.find("\"\" ?! \"").await.is_empty());
}

#[tokio::test]
async fn hybrid_search_keeps_keyword_matches_whose_vectors_are_distant_or_missing() {
    let mut rows: Vec<(String, String, f32)> = (0..300u16)
        .map(|n| (n.to_string(), format!("valve order {n}"), f32::from(n) / 300.0))
        .collect();
    rows.push(("code".into(), "introduction".into(), 0.0));
    rows.push(("code".into(), "replace with VX900".into(), 3.0));
    rows.push(("name".into(), "signed by Okonkwo".into(), 3.0));
    let mut lake = Lake::new();
    let mut chunks = Chunks::default();
    rows.iter().for_each(|(key, text, _)| chunks.push(("s", key), 0, Some(text), "h"));
    chunks.push(("s", "pending"), 0, Some("rusty old valve"), "h");
    lake.put(chunks).await;
    let texts = rows.iter().map(|(_, text, _)| text_id(text)).collect();
    let numbers = rows.iter().flat_map(|(.., angle)| [angle.cos(), angle.sin()]).collect();
    let file = lake.store(vectors::batch(texts, numbers, 2).unwrap()).await;
    let index = lake.segments.open(&lake.store, lake.files.clone(), vec![file]).await.unwrap();
    for (query, passage) in [
        ("vx900", "replace with VX900"),
        ("valve order introduction for VX900", "replace with VX900"),
        ("letter from Okonkwo", "signed by Okonkwo"),
        ("valve rusty", "rusty old valve"),
        ("valve", "valve order 0"),
    ] {
        let hits = index
            .find(Some(&Keywords::parse(query)), Some(&[1.0, 0.0]), Quota::rows(10))
            .await
            .unwrap();
        assert_eq!((hits[0].passage.as_str(), hits.len()), (passage, 10), "{query}");
    }
}

#[tokio::test]
async fn a_corrupt_segment_is_detected() {
    let mut lake = Lake::new();
    lake.add(&[("a", Some("some words that are stored as they are"))]).await;
    let path = Path::from(lake.files[0].path.as_str());
    let whole = lake.store.get(&path).await.unwrap().bytes().await.unwrap();
    for damage in [whole.len() / 3, whole.len() / 2] {
        let mut bytes = whole.to_vec();
        bytes[damage] ^= 0x55;
        lake.store.put(&path, Bytes::from(bytes).into()).await.unwrap();
        let opened = lake.segments.open(&lake.store, lake.files.clone(), Vec::new()).await;
        assert!(opened.unwrap_err().to_string().contains("damaged"));
    }
    lake.store.put(&path, whole.into()).await.unwrap();
    assert_eq!(lake.find("words").await, ["a"], "a failed open is retried");
}

#[tokio::test]
async fn scores_do_not_depend_on_segment_size() {
    let mut lake = Lake::new();
    let old: Vec<(String, String)> = (0..300)
        .map(|n| (format!("old{n}"), format!("lake water number{n} and some more words of it")))
        .collect();
    let old: Vec<(&str, Option<&str>)> =
        old.iter().map(|(key, text)| (key.as_str(), Some(text.as_str()))).collect();
    lake.add(&old).await;
    lake.add(&[("new", Some("lake water"))]).await;
    assert_eq!(lake.find("lake water").await[0], "new", "the exact match ranks first");
}

#[tokio::test]
async fn a_long_text_does_not_hide_others() {
    let mut lake = Lake::new();
    let mut chunks = Chunks::default();
    (0..500).for_each(|part| chunks.push(("s", "long"), part, Some("lake lake"), "h"));
    chunks.push(("s", "short"), 0, Some("a lake among many other words that say little"), "h");
    lake.put(chunks).await;
    assert_eq!(lake.find("lake").await, ["long", "short"]);
}

#[tokio::test]
async fn vector_search_matches_an_exact_scan_with_deletes_and_filters() {
    // The second width exceeds the 256-bit prefix.
    for width in [96, 300] {
        compare_with_an_exact_scan(width).await;
    }
}

async fn compare_with_an_exact_scan(width: usize) {
    let mut lake = Lake::new();
    let mut random = StdRng::seed_from_u64(1);
    // Unclustered and all positive, like the vectors of some models.
    let mut vector = || unit((0..width).map(|_| random.random_range(0.0..1.0)).collect()).unwrap();
    let all: Vec<(String, Vec<f32>)> = (0..3_000).map(|n| (n.to_string(), vector())).collect();
    let mut files = Vec::new();
    for some in all.chunks(1_900) {
        lake.add(&some.iter().map(|(key, _)| (&**key, Some(&**key))).collect::<Vec<_>>()).await;
        let texts = some.iter().map(|(key, _)| text_id(key)).collect();
        let numbers = some.iter().flat_map(|(_, vector)| vector.clone()).collect();
        files.push(lake.store(vectors::batch(texts, numbers, width).unwrap()).await);
    }
    let (gone, live) = all.split_at(1_200);
    lake.add(&gone.iter().map(|(key, _)| (&**key, None)).collect::<Vec<_>>()).await;
    let index = lake.segments.open(&lake.store, lake.files.clone(), files).await.unwrap();
    assert_eq!(index.vectors().count(), live.len());
    let chosen: HashSet<u64> = live[..30].iter().map(|(key, _)| row_id("s", key)).collect();
    for (index, rows) in [(&*index, live), (&index.only(&chosen), &live[..30])] {
        let mut recalled = 0;
        for _ in 0..20 {
            let query = vector();
            let mut exact = rows.iter().collect::<Vec<_>>();
            exact.sort_by(|a, b| dot(&b.1, &query).total_cmp(&dot(&a.1, &query)));
            let hits = index.find(None, Some(&query), Quota::rows(10)).await.unwrap();
            recalled +=
                hits.iter().filter(|hit| exact[..10].iter().any(|e| e.0 == hit.row.1)).count();
        }
        assert!(recalled >= 198, "{recalled} of 200");
    }
    assert!(matches!(index.vectors().recall(1).unwrap(), (198.., 200)));
}

#[tokio::test]
async fn a_tenants_model_overrides_a_shared_one() {
    let [private, common, other] = [1, 2, 3].map(|n| TenantId(uuid::Uuid::from_u128(n)));
    let store = Arc::new(InMemory::new());
    for (tenant, kind) in [(private, "gpt2"), (common, "t5")] {
        for file in [CONFIG, TOKENIZER, WEIGHTS] {
            let path = Path::from(format!("{}/{file}", paths::model(tenant, "m")));
            let content = format!(r#"{{"model_type": "{kind}"}}"#);
            store.put(&path, content.into()).await.unwrap();
        }
    }
    let models = Arc::new(Models::new(store, Some(common), 1 << 30));
    for (tenant, kind) in [(other, "t5"), (private, "gpt2"), (other, "t5")] {
        let why = models.find(tenant, "m").await.unwrap_err().to_string();
        assert!(why.contains(kind), "{why}");
    }
    assert!(models.find(private, "another").await.unwrap().is_none());
}
