//! Keyword, vector and hybrid search over the segments of an index.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use lakewright_proto::boxed;
use lakewright_storage::error::Result;
use lance::dataset::scanner::{RowAddrMask, RowAddrTreeMap};

use super::analysis::{Keywords, Priority};
use super::ranking::{self, Candidate};
use super::segment::{Format, Segment, lance_error, text_id};
use super::vectors::{TextAt, Vectors, dot};
use super::words::{self, Found, Masked, Match};

/// Minimum candidates per method in hybrid search. A row that both rank moderately may be the best
/// overall.
const FUSED: usize = 50;
/// A code that occurs in at most this many rows identifies them.
const RARE_ROWS: usize = 3;
/// Maximum chunks per segment that count as exact matches of one literal.
const EXACT_CHUNKS: usize = 10_000;
/// Chunks fetched per requested row, because a long text has many.
const CHUNKS: usize = 4;
/// Maximum chunks fetched if a few rows account for most of the top chunks.
const MAX_CHUNKS: usize = 20_000;

/// A matching chunk.
#[derive(Clone, Debug, PartialEq)]
pub struct Hit {
    /// The row's scope and key.
    pub row: (String, String),
    /// The chunk's text.
    pub passage: String,
    /// The hash of the row's full text when it was indexed.
    pub hash: String,
    /// The relevance score. Higher is better.
    pub score: f32,
}

/// How many hits a search returns.
#[derive(Clone, Copy, Debug)]
pub struct Quota {
    /// In total.
    pub hits: usize,
    /// For one row.
    pub per_row: usize,
}

impl Quota {
    /// Allows the best chunk of each of so many rows.
    pub fn rows(hits: usize) -> Self {
        Self { hits, per_row: 1 }
    }
}

/// A live chunk.
#[derive(Clone, Copy, Debug)]
pub struct Chunk {
    /// The id of its row.
    pub row: u64,
    /// The id of its text.
    pub text: i64,
    place: (u32, u32),
}

/// An index as of one catalog version.
#[derive(Debug)]
pub struct Index {
    /// The segments, oldest first, each with a mask of superseded chunks.
    segments: Vec<Masked>,
    /// The live chunks, sorted by text ID.
    texts: Vec<TextAt>,
    vectors: Vectors,
}

impl Index {
    pub(super) fn new(segments: Vec<Arc<Segment>>, vectors: Vec<Arc<Segment>>) -> Self {
        let mut newer: HashSet<u64> = HashSet::new();
        let mut out = Vec::with_capacity(segments.len());
        let mut texts = Vec::new();
        let none = text_id("");
        for (number, segment) in segments.into_iter().enumerate().rev() {
            let mut replaced = Vec::new();
            for (at, (row, text)) in segment.rows.iter().zip(&segment.texts).enumerate() {
                if newer.contains(row) {
                    replaced.push(at as u64);
                } else if *text != none {
                    texts.push((*text, number as u32, at as u32));
                }
            }
            let block = || RowAddrMask::from_block(RowAddrTreeMap::from_iter(replaced.clone()));
            let replaced = (!replaced.is_empty()).then(|| Arc::new(block()));
            newer.extend(&segment.rows);
            out.push((segment, replaced));
        }
        out.reverse();
        texts.sort_unstable();
        Self { segments: out, vectors: Vectors::new(vectors, &texts), texts }
    }

    /// Returns the index's vectors.
    pub fn vectors(&self) -> &Vectors {
        &self.vectors
    }

    /// Iterates over the live chunks in text ID order.
    pub fn live(&self) -> impl Iterator<Item = Chunk> + '_ {
        self.texts.iter().map(|&(text, of, at)| Chunk {
            row: self.row(of, at),
            text,
            place: (of, at),
        })
    }

    /// Restricts the index to the given rows. Pre-filtering finds the best matches however
    /// selective the filter is.
    #[must_use]
    pub fn only(&self, rows: &HashSet<u64>) -> Self {
        let is_one = |(_, segment, at): &&TextAt| rows.contains(&self.row(*segment, *at));
        let texts: Vec<TextAt> = self.texts.iter().filter(is_one).copied().collect();
        let segments = self.masked(texts.iter().map(|(_, segment, at)| (*segment, *at)));
        Self { segments, vectors: self.vectors.only(&texts), texts }
    }

    /// Returns the segments, restricted to the given chunks.
    fn masked(&self, chunks: impl Iterator<Item = (u32, u32)>) -> Vec<Masked> {
        let mut places = vec![Vec::new(); self.segments.len()];
        chunks.for_each(|(segment, at)| places[segment as usize].push(u64::from(at)));
        let segments = self.segments.iter().zip(places).map(|((segment, _), places)| {
            let mask = RowAddrMask::from_allowed(RowAddrTreeMap::from_iter(places));
            (Arc::clone(segment), Some(Arc::new(mask)))
        });
        segments.collect()
    }

    /// Returns the chunks with this text ID.
    fn chunks_with(&self, text: i64) -> &[TextAt] {
        let first = self.texts.partition_point(|(id, ..)| *id < text);
        let rest = &self.texts[first..];
        &rest[..rest.partition_point(|(id, ..)| *id == text)]
    }

    /// Returns the number of live chunks in each segment.
    pub fn sizes(&self) -> Vec<usize> {
        let mut sizes = vec![0; self.segments.len()];
        self.texts.iter().for_each(|(_, segment, _)| sizes[*segment as usize] += 1);
        sizes
    }

    /// Searches by keywords, a vector or both. Returns the best hits first.
    #[boxed]
    pub async fn find(
        &self,
        words: Option<&Keywords<'_>>,
        vector: Option<&[f32]>,
        limit: Quota,
    ) -> Result<Vec<Hit>> {
        self.read(&match (words, vector) {
            (Some(words), Some(vector)) => self.by_both(words, vector, limit).await?,
            (Some(words), None) => {
                let matches = self.by_words(words, false, limit).await?;
                self.best(ranking::by_keywords(&matches), limit)
            }
            (None, Some(vector)) => self.by_vector(vector, limit)?,
            (None, None) => Vec::new(),
        })
    }

    /// Fuses the best chunks of both methods. A chunk that is not among the fetched keyword matches
    /// has a BM25 score of 0.
    async fn by_both(
        &self,
        words: &Keywords<'_>,
        vector: &[f32],
        limit: Quota,
    ) -> Result<Vec<Found>> {
        let depth = Quota { hits: limit.hits.max(FUSED), ..limit };
        let matches = self.by_words(words, true, depth).await?;
        let mut cosines = HashMap::new();
        for (cosine, segment, at) in self.by_vector(vector, depth)? {
            cosines.insert((segment, at), Some(cosine));
        }
        for (_, segment, at) in self.best(ranking::by_keywords(&matches), depth) {
            let stored =
                self.vectors.of_text(self.segments[segment as usize].0.texts[at as usize])?;
            cosines.insert((segment, at), stored.map(|stored| dot(vector, &stored)));
        }
        let matches: HashMap<_, _> = matches.into_iter().map(|c| (c.place, c)).collect();
        let candidates = cosines.into_iter().map(|(place, cosine)| Candidate {
            place,
            cosine,
            ..matches.get(&place).copied().unwrap_or_default()
        });
        Ok(self.best(ranking::fuse(&candidates.collect::<Vec<_>>()), limit))
    }

    /// Returns a test that admits the first `per_row` chunks of each row.
    fn at_most(&self, per_row: usize) -> impl FnMut(&Found) -> bool + '_ {
        let mut seen = HashMap::<u64, usize>::new();
        move |(_, segment, at)| {
            let count = seen.entry(self.row(*segment, *at)).or_default();
            *count += 1;
            *count <= per_row
        }
    }

    fn count_hits(&self, scored: &[Found], per_row: usize) -> usize {
        scored.iter().copied().filter(self.at_most(per_row)).count()
    }

    fn row(&self, segment: u32, at: u32) -> u64 {
        self.segments[segment as usize].0.rows[at as usize]
    }

    /// Keeps the best chunks of each row, best first.
    fn best(&self, mut scored: Vec<Found>, limit: Quota) -> Vec<Found> {
        scored.sort_by(|a, b| b.0.total_cmp(&a.0).then_with(|| (a.1, a.2).cmp(&(b.1, b.2))));
        // An exact match is also found by its words.
        let mut seen = HashSet::new();
        scored.retain(|(_, segment, at)| seen.insert((*segment, *at)));
        scored.retain(self.at_most(limit.per_row));
        scored.truncate(limit.hits);
        scored
    }

    /// Returns the best keyword matches overall and among the chunks that contain literals.
    async fn by_words(
        &self,
        words: &Keywords<'_>,
        is_hybrid: bool,
        limit: Quota,
    ) -> Result<Vec<Candidate>> {
        let has_terms = self.segments.iter().all(|(s, _)| Format::of(&s.dataset) == Format::Terms);
        let terms = if has_terms { words.terms.join(" ") } else { words.text.to_owned() };
        let mut scored = self.top_chunks(&self.segments, &terms, limit).await?;
        // Every match of a single word is exact, so it needs no second lookup.
        let is_word = words.terms.len() == 1
            && matches!(words.literals.as_slice(), [(only, _)] if *only == words.terms);
        let exact = match has_terms && !is_word {
            true => self.count_literals(words, is_hybrid).await?,
            false => HashMap::new(),
        };
        let counts: BTreeSet<u8> = exact.values().copied().collect();
        for count in counts {
            let segments =
                self.masked(exact.iter().filter(|(_, n)| **n == count).map(|(at, _)| *at));
            scored.extend(self.top_chunks(&segments, &terms, limit).await?);
        }
        let candidates = scored.into_iter().map(|(bm25, segment, at)| {
            let literals = exact.get(&(segment, at)).copied().unwrap_or(u8::from(is_word));
            Candidate { place: (segment, at), bm25, literals, cosine: None }
        });
        Ok(candidates.collect())
    }

    /// Counts the query's literals in each chunk that contains any.
    async fn count_literals(
        &self,
        words: &Keywords<'_>,
        is_hybrid: bool,
    ) -> Result<HashMap<(u32, u32), u8>> {
        let mut counts = HashMap::new();
        for (terms, priority) in &words.literals {
            let (limit, max_rows) = match priority {
                Priority::IfHybrid if !is_hybrid => continue,
                Priority::IfRare => (FUSED * CHUNKS, RARE_ROWS),
                Priority::Always | Priority::IfHybrid => (EXACT_CHUNKS, usize::MAX),
            };
            let how = if terms.len() > 1 { Match::Phrase } else { Match::Any };
            let scored = words::find(&self.segments, &terms.join(" "), how, limit).await?;
            if self.count_hits(&scored, 1) <= max_rows {
                for (_, segment, at) in scored {
                    *counts.entry((segment, at)).or_insert(0) += 1;
                }
            }
        }
        Ok(counts)
    }

    /// Returns enough of the best chunks by BM25 to fill the quota.
    async fn top_chunks(
        &self,
        segments: &[Masked],
        terms: &str,
        limit: Quota,
    ) -> Result<Vec<Found>> {
        let mut chunks = limit.hits * CHUNKS;
        loop {
            let scored = words::find(segments, terms, Match::Any, chunks).await?;
            let is_all = scored.len() < chunks || chunks >= MAX_CHUNKS;
            if is_all || self.count_hits(&scored, limit.per_row) >= limit.hits {
                return Ok(scored);
            }
            chunks *= CHUNKS;
        }
    }

    /// Returns the nearest rows, scored by cosine similarity.
    fn by_vector(&self, vector: &[f32], limit: Quota) -> Result<Vec<Found>> {
        let mut chunks = limit.hits;
        loop {
            let near = self.vectors.nearest(vector, chunks)?;
            let is_all = near.len() < chunks || chunks >= MAX_CHUNKS;
            let chunks_of = |(cosine, text): (f32, i64)| {
                let with = self.chunks_with(text).iter().take(limit.hits);
                with.map(move |(_, segment, at)| (cosine, *segment, *at))
            };
            let best = self.best(near.into_iter().flat_map(chunks_of).collect(), limit);
            if best.len() == limit.hits || is_all {
                return Ok(best);
            }
            chunks *= CHUNKS;
        }
    }

    /// Reads the chunks at these positions, preserving order.
    fn read(&self, scored: &[Found]) -> Result<Vec<Hit>> {
        let mut hits = Vec::with_capacity(scored.len());
        for run in scored.chunk_by(|a, b| a.1 == b.1) {
            let chunks = self.segments[run[0].1 as usize].0.chunks()?;
            let rows = chunks.read(run.iter().map(|(_, _, at)| *at))?;
            for ([scope, key, passage, hash], &(score, ..)) in rows.into_iter().zip(run) {
                hits.push(Hit { row: (scope, key), passage, hash, score });
            }
        }
        Ok(hits)
    }

    /// Reads the row keys and texts of the given chunks, preserving order.
    pub fn passages(&self, chunks: &[Chunk]) -> Result<Vec<Hit>> {
        self.read(&chunks.iter().map(|c| (0.0, c.place.0, c.place.1)).collect::<Vec<_>>())
    }

    /// Returns one chunk per text that has no vector yet. The newest come first, because they are
    /// the most likely to be searched for.
    pub fn without_vector(&self) -> Vec<Chunk> {
        let mut missing: Vec<Chunk> = self.live().filter(|c| !self.vectors.has(c.text)).collect();
        missing.dedup_by_key(|chunk| chunk.text);
        missing.sort_unstable_by_key(|chunk| std::cmp::Reverse(chunk.place));
        missing
    }

    /// Reads the given columns of one segment, excluding superseded chunks. `with_tombstones`
    /// includes the chunks without text that mark deleted or empty rows.
    #[boxed]
    pub async fn chunks(
        &self,
        at: usize,
        with_tombstones: bool,
        columns: &SchemaRef,
    ) -> Result<RecordBatch> {
        let Some((segment, replaced)) = self.segments.get(at) else {
            return Ok(RecordBatch::new_empty(Arc::clone(columns)));
        };
        let to_error = lance_error("a search segment");
        let mut scan = segment.dataset.scan();
        if let Some(rows) = replaced {
            scan.with_row_id_prefilter(rows.as_ref().clone());
        }
        if !with_tombstones {
            scan.filter("text IS NOT NULL").map_err(&to_error)?;
        }
        let names: Vec<&str> = columns.fields().iter().map(|f| f.name().as_str()).collect();
        let batch =
            scan.project(&names).map_err(&to_error)?.try_into_batch().await.map_err(&to_error)?;
        cast_to(&batch, columns)
    }
}

/// Casts a batch to the given schema.
pub fn cast_to(batch: &RecordBatch, columns: &SchemaRef) -> Result<RecordBatch> {
    let values = batch.columns().iter().zip(columns.fields());
    let values = values.map(|(column, field)| cast(column, field.data_type()));
    Ok(RecordBatch::try_new(Arc::clone(columns), values.collect::<std::result::Result<_, _>>()?)?)
}
