//! BM25 keyword search. Each segment has its own inverted index, but term statistics are combined,
//! so scores do not depend on segment size.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float32Type, UInt64Type};
use datafusion::execution::TaskContext;
use datafusion::physical_plan::{ExecutionPlan, collect};
use futures::future::try_join_all;
use lakewright_storage::error::{Result, StorageError};
use lance::dataset::scanner::RowAddrMask;
use lance::index::DatasetIndexInternalExt as _;
use lance::io::exec::PreFilterSource;
use lance::io::exec::fts::{MatchQueryExec, PhraseQueryExec};
use lance_index::metrics::NoOpMetricsCollector;
use lance_index::scalar::ScalarIndex;
use lance_index::scalar::inverted::query::{
    FtsSearchParams, MatchQuery, PhraseQuery, collect_query_tokens,
};
use lance_index::scalar::inverted::{DocumentGranularity, InvertedIndex, MemBM25Scorer};

use super::segment::{Format, Segment, lance_error};

/// A segment and the mask of the chunks to search.
pub(super) type Masked = (Arc<Segment>, Option<Arc<RowAddrMask>>);
/// A match's score, segment number and position.
pub(super) type Found = (f32, u32, u32);

/// How the words of a query must occur in a chunk.
#[derive(Clone, Copy)]
pub(super) enum Match {
    Any,
    Phrase,
}

fn words_of(index: &dyn ScalarIndex) -> Result<&InvertedIndex> {
    let words = index.as_any().downcast_ref::<InvertedIndex>();
    words.ok_or_else(|| {
        StorageError::corrupt("a search segment", "the text column has no inverted index")
    })
}

/// Builds a scorer from the term statistics of all segments.
async fn scorer(
    indexes: &[Arc<dyn ScalarIndex>],
    words: &str,
) -> Result<Option<Arc<MemBM25Scorer>>> {
    let to_error = lance_error("the keyword index of a search segment");
    let Some(first) = indexes.first() else { return Ok(None) };
    let tokens = collect_query_tokens(words, &mut words_of(first.as_ref())?.tokenizer());
    let terms: Vec<String> = tokens.into_iter().collect::<BTreeSet<_>>().into_iter().collect();
    if terms.is_empty() {
        return Ok(None);
    }
    let mut length = 0;
    let mut chunks = 0;
    let mut with = vec![0; terms.len()];
    for index in indexes {
        let counted = words_of(index.as_ref())?.bm25_stats_for_terms(&terms, None).await;
        let (own_length, own_chunks, own_with) = counted.map_err(&to_error)?;
        length += own_length;
        chunks += own_chunks;
        with.iter_mut().zip(own_with).for_each(|(all, count)| *all += count);
    }
    let with: HashMap<String, usize> = terms.into_iter().zip(with).collect();
    Ok(Some(Arc::new(MemBM25Scorer::new(length, chunks, with))))
}

/// Returns up to `limit` top chunks per segment, unordered.
pub(super) async fn find(
    segments: &[Masked],
    words: &str,
    how: Match,
    limit: usize,
) -> Result<Vec<Found>> {
    let opened = segments.iter().filter_map(|(segment, _)| {
        let open = |id| async move {
            let column = Format::of(&segment.dataset).column();
            segment.dataset.open_scalar_index(column, id, &NoOpMetricsCollector).await
        };
        segment.words.as_ref().map(open)
    });
    let indexes =
        try_join_all(opened).await.map_err(lance_error("the keyword index of a search segment"))?;
    let Some(scorer) = scorer(&indexes, words).await? else { return Ok(Vec::new()) };
    let mut searches = Vec::new();
    for (segment, number) in segments.iter().zip(0..) {
        if segment.0.words.is_some() {
            searches.push(run(plan(segment, words, how, limit, Arc::clone(&scorer))?, number));
        }
    }
    Ok(try_join_all(searches).await?.into_iter().flatten().collect())
}

fn plan(
    (segment, mask): &Masked,
    words: &str,
    how: Match,
    limit: usize,
    scorer: Arc<MemBM25Scorer>,
) -> Result<Arc<dyn ExecutionPlan>> {
    let dataset = Arc::clone(&segment.dataset);
    let to_error = lance_error("a search segment");
    let column = Some(Format::of(&dataset).column().to_owned());
    let params = FtsSearchParams::new().with_limit(Some(limit));
    match how {
        Match::Any => {
            let query = MatchQuery::new(words.to_owned())
                .with_column(column)
                .with_document_granularity(DocumentGranularity::Row);
            let plan = MatchQueryExec::new(dataset, query, params, PreFilterSource::None)
                .map_err(to_error)?;
            Ok(Arc::new(plan.with_external_mask(mask.clone()).with_base_scorer(scorer)))
        }
        Match::Phrase => {
            let query = PhraseQuery::new(words.to_owned())
                .with_column(column)
                .with_document_granularity(DocumentGranularity::Row);
            let plan = PhraseQueryExec::new(dataset, query, params, PreFilterSource::None)
                .map_err(to_error)?;
            Ok(Arc::new(plan.with_external_mask(mask.clone()).with_base_scorer(scorer)))
        }
    }
}

async fn run(plan: Arc<dyn ExecutionPlan>, number: u32) -> Result<Vec<Found>> {
    let mut out = Vec::new();
    let batches = collect(plan, Arc::new(TaskContext::default())).await;
    for batch in batches.map_err(StorageError::query)? {
        let places = batch.column_by_name("_rowid");
        let places = places.and_then(|c| c.as_primitive_opt::<UInt64Type>());
        let scores = batch.column_by_name("_score");
        let scores = scores.and_then(|c| c.as_primitive_opt::<Float32Type>());
        let (Some(places), Some(scores)) = (places, scores) else { continue };
        let scored = scores.values().iter().zip(places.values());
        out.extend(scored.map(|(score, at)| (*score, number, *at as u32)));
    }
    Ok(out)
}
