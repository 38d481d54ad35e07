//! Nearest-neighbour search over an index's vector segments, keyed by text ID. `quantized` scans
//! the nearby `cells`. Methods that return vectors or scores read from local disk.

pub(super) mod cells;
pub(super) mod quantized;

use std::sync::Arc;

use arrow_array::{Array as _, FixedSizeListArray, Float32Array, Int64Array, RecordBatch};
use arrow_schema::{DataType, Field, Schema};
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::error::Result;
pub use lance_linalg::distance::dot_f32 as dot;
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;

use self::quantized::{Candidates, scan};
use super::segment::Segment;

/// Extra candidates to rerank exactly, because quantization can misorder close vectors.
const SPARE: usize = 8;
/// The number of queries in a recall probe.
const PROBES: usize = 20;
const NEIGHBOURS: usize = 10;

/// A text ID, a segment number and a position in that segment.
pub(super) type TextAt = (i64, u32, u32);

/// Normalizes a vector. Returns `None` if its norm is zero or not finite.
pub fn unit(mut vector: Vec<f32>) -> Option<Vec<f32>> {
    let length = dot(&vector, &vector).sqrt();
    vector.iter_mut().for_each(|x| *x /= length);
    (length.is_finite() && length > 0.0).then_some(vector)
}

/// Adds a vector to a sum, which may still be empty.
pub fn add(sum: &mut Vec<f32>, vector: &[f32]) {
    sum.resize(vector.len(), 0.0);
    sum.iter_mut().zip(vector).for_each(|(sum, x)| *sum += x);
}

/// Builds a batch of text IDs and vectors in the segment schema.
pub fn batch(texts: Vec<i64>, numbers: Vec<f32>, width: usize) -> Result<RecordBatch> {
    let item = Arc::new(Field::new("item", DataType::Float32, true));
    let numbers = Arc::new(Float32Array::from(numbers));
    let list = FixedSizeListArray::try_new(item, width as i32, numbers, None)?;
    let schema = Arc::new(Schema::new(vec![
        Field::new("text_id", DataType::Int64, false),
        Field::new("vector", list.data_type().clone(), false),
    ]));
    Ok(RecordBatch::try_new(schema, vec![Arc::new(Int64Array::from(texts)), Arc::new(list)])?)
}

/// The live vectors of an index. A vector is live while some row has its text.
#[derive(Debug)]
pub struct Vectors {
    /// The segments, each with a liveness mask.
    segments: Vec<(Arc<Segment>, Vec<bool>)>,
    /// The live vectors, sorted by text ID.
    live: Vec<TextAt>,
}

impl Vectors {
    /// Selects the vectors of `texts`, which must be sorted.
    pub(super) fn new(segments: Vec<Arc<Segment>>, texts: &[TextAt]) -> Self {
        let mut all = Vec::new();
        for (segment, number) in segments.iter().zip(0..) {
            all.extend(segment.texts.iter().zip(0..).map(|(text, at)| (*text, number, at)));
        }
        all.sort_unstable();
        let segments = segments.into_iter().map(|segment| (segment, Vec::new())).collect();
        Self { segments, live: all }.only(texts)
    }

    /// Restricts the set to `texts`, which must be sorted.
    pub(super) fn only(&self, texts: &[TextAt]) -> Self {
        let mut live: Vec<TextAt> = texts.iter().filter_map(|text| self.place(text.0)).collect();
        live.dedup();
        let none = self.segments.iter().map(|(s, _)| (Arc::clone(s), vec![false; s.texts.len()]));
        let mut segments: Vec<_> = none.collect();
        live.iter().for_each(|(_, of, at)| segments[*of as usize].1[*at as usize] = true);
        Self { segments, live }
    }

    fn place(&self, text: i64) -> Option<TextAt> {
        self.live.binary_search_by_key(&text, |entry| entry.0).ok().map(|at| self.live[at])
    }

    /// Returns whether a text has a vector.
    pub fn has(&self, text: i64) -> bool {
        self.place(text).is_some()
    }

    /// Returns the number of live vectors.
    pub fn count(&self) -> usize {
        self.live.len()
    }

    /// Returns the number of live vectors in each segment.
    pub fn sizes(&self) -> Vec<usize> {
        self.segments.iter().map(|(_, live)| live.iter().filter(|is| **is).count()).collect()
    }

    /// Returns the number of dimensions, or `None` if there are no segments.
    pub fn width(&self) -> Option<usize> {
        Some(self.segments.first()?.0.vectors().ok()?.width())
    }

    /// Returns the vector of a text.
    pub fn of_text(&self, text: i64) -> Result<Option<Vec<f32>>> {
        let Some((_, segment, at)) = self.place(text) else { return Ok(None) };
        let mut vector = Vec::new();
        self.segments[segment as usize].0.vectors()?.read([at], &mut vector)?;
        Ok(Some(vector))
    }

    /// Returns the normalized mean of the texts' vectors, skipping texts without one.
    pub fn mean(&self, texts: impl IntoIterator<Item = i64>) -> Result<Option<Vec<f32>>> {
        let mut sum = Vec::new();
        for text in texts {
            if let Some(vector) = self.of_text(text)? {
                add(&mut sum, &vector);
            }
        }
        Ok(unit(sum))
    }

    /// Appends the live text IDs and vectors of one segment.
    pub fn read(&self, at: usize, texts: &mut Vec<i64>, numbers: &mut Vec<f32>) -> Result<()> {
        let (segment, live) = &self.segments[at];
        let places = || live.iter().zip(0u32..).filter_map(|(is, at)| is.then_some(at));
        texts.extend(places().map(|at| segment.texts[at as usize]));
        segment.vectors()?.read(places(), numbers)
    }

    /// Returns the cosines and IDs of the texts nearest to a unit vector, best first.
    pub fn nearest(&self, query: &[f32], limit: usize) -> Result<Vec<(f32, i64)>> {
        let mut best = Candidates::new(limit + limit / 8 + SPARE);
        let mut all = Vec::with_capacity(self.segments.len());
        for (segment, live) in &self.segments {
            let vectors = segment.vectors()?;
            let query_width = query.len();
            let width = vectors.width();
            if query_width != width {
                let why = format!(
                    "the query vector has {query_width} dimensions, but the index has {width}"
                );
                return Err(Error::new(ErrorCode::InvalidArgument, why).into());
            }
            all.push((vectors, live.as_slice()));
        }
        scan(&all, query, &mut best);
        let mut scored = Vec::new();
        let mut numbers = Vec::new();
        for places in best.into_places().chunk_by(|a, b| a.0 == b.0) {
            let segment = &self.segments[places[0].0 as usize].0;
            numbers.clear();
            segment.vectors()?.read(places.iter().map(|(_, at)| *at), &mut numbers)?;
            let cosines = numbers.chunks_exact(query.len()).map(|vector| dot(query, vector));
            scored.extend(cosines.zip(places.iter().map(|(_, at)| segment.texts[*at as usize])));
        }
        scored.sort_by(|a, b| b.0.total_cmp(&a.0));
        scored.truncate(limit);
        Ok(scored)
    }

    /// Compares [`Self::nearest`] with an exact scan and returns the found and total counts of true
    /// neighbours. Each query is the mean of two stored vectors, which avoids trivial self-matches.
    pub fn recall(&self, seed: u64) -> Result<(u32, u32)> {
        let mut random = StdRng::seed_from_u64(seed);
        let mut probes: Vec<(Vec<f32>, Vec<f32>)> = Vec::new();
        for _ in 0..PROBES {
            let query = self.mean(self.live.sample(&mut random, 2).map(|text| text.0))?;
            probes.extend(query.map(|query| (query, Vec::new())));
        }
        for segment in 0..self.segments.len() {
            let mut numbers = Vec::new();
            self.read(segment, &mut Vec::new(), &mut numbers)?;
            for (query, truth) in &mut probes {
                truth.extend(numbers.chunks_exact(query.len()).map(|vector| dot(query, vector)));
                truth.sort_unstable_by(|a, b| b.total_cmp(a));
                truth.truncate(NEIGHBOURS);
            }
        }
        let mut recalled = 0;
        let mut wanted = 0;
        for (query, truth) in probes {
            // Accept any of several tied neighbours.
            let least = truth.last().map_or(f32::MAX, |cosine| cosine - 1e-5);
            recalled +=
                self.nearest(&query, NEIGHBOURS)?.iter().filter(|hit| hit.0 >= least).count();
            wanted += truth.len();
        }
        Ok((recalled as u32, wanted as u32))
    }
}
