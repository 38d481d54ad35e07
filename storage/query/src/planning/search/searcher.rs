//! Executes a search and joins the hits with the rows whose text is unchanged.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Instant;

use arrow::compute::{cast, concat_batches, take_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::{
    ArrayRef, Float64Array, Int64Array, RecordBatch, RecordBatchOptions, StringArray, UInt32Array,
};
use arrow_schema::{DataType, SchemaRef};
use datafusion::common::ScalarValue;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_search::analysis::Keywords;
use lakewright_search::chunks::chunks;
use lakewright_search::excerpt::{Excerpt, Excerpts};
use lakewright_search::index::{Hit, Quota};
use lakewright_search::segment::{row_id, text_id};
use lakewright_storage::error::{Result, StorageError};

use super::call::{Mode, Query, Request};
use super::invalid;
use crate::execution::log;
use crate::planning::planner::Planner;
use crate::relations::indexed_rows::IndexedRows;
use crate::relations::indexes::OpenIndex;

pub const RANK: &str = "rank";
pub const SCORE: &str = "score";
pub const PASSAGE: &str = "passage";
/// The output column that lists the enumerated columns in which a hit matches the reference row.
pub const ALIKE: &str = "alike";
pub const KEY: &str = "_source_key";

/// Maximum rows that a filter may match. Their IDs are held in memory during the search.
const MAX_FILTER_ROWS: usize = 2_000_000;
/// Maximum hits to look up if many rows have changed since they were indexed.
const MAX_HITS: usize = 2_000;
/// The number of characters of the reference row's text that `similar` uses as keywords.
const SIMILAR_QUERY_CHARS: usize = 2_000;

/// Searches one index for one session.
pub struct Searcher {
    /// Reads the keys of rows. It must not run the user's SQL if there is a `reader`.
    pub planner: Planner,
    /// The user's own session, if it cannot read source keys in the same way.
    pub reader: Option<Planner>,
    /// Whether row policies apply.
    pub hides_rows: bool,
    pub open: OpenIndex,
    pub rows: IndexedRows,
}

fn texts(batch: &RecordBatch, column: usize) -> Result<StringArray> {
    Ok(cast(batch.column(column), &DataType::Utf8)?.as_string::<i32>().clone())
}

fn column<'a>(batch: &'a RecordBatch, name: &str) -> Result<&'a ArrayRef> {
    Ok(batch.column(batch.schema_ref().index_of(name)?))
}

/// Replaces passages by their excerpts, and drops those that repeat a better one of the same row.
fn shorten(hits: &mut Vec<Hit>, excerpts: &mut Excerpts<'_>) {
    let mut shown = HashMap::<u64, Vec<Excerpt>>::new();
    hits.retain_mut(|hit| {
        let shown = shown.entry(row_id(&hit.row.0, &hit.row.1)).or_default();
        let Some(excerpt) = excerpts.of(&hit.passage, shown) else { return false };
        hit.passage = excerpt.to_string();
        shown.push(excerpt);
        true
    });
}

impl Searcher {
    /// Runs the search and returns the columns in `schema`.
    #[boxed]
    pub async fn execute(&self, request: &Request, schema: &SchemaRef) -> Result<RecordBatch> {
        let like = match &request.query {
            Query::Like(key) => Some(self.row_like(key).await?),
            _ => None,
        };
        let names = || schema.fields().iter().map(|field| field.name().as_str());
        let compared = like.as_ref().filter(|_| names().any(|name| name == ALIKE));
        let mut wanted: Vec<&str> =
            names().filter(|name| ![RANK, SCORE, PASSAGE, KEY].contains(name)).collect();
        if let Some(like) = compared {
            wanted.retain(|name| *name != ALIKE);
            wanted.extend(like.columns.iter().map(String::as_str));
            wanted.sort_unstable();
            wanted.dedup();
        }
        let (hits, rows) = self.find(request, like.as_ref(), &wanted).await?;
        let text = |of: fn(&Hit) -> &str| StringArray::from_iter_values(hits.iter().map(of));
        let rights = self.reader.as_ref().and_then(|reader| reader.scope.access.rights.as_ref());
        let hides_keys = rights.is_some_and(|rights| !rights.reads_raw());
        let values = |name: &str| -> Result<ArrayRef> {
            Ok(match (name, compared) {
                (RANK, _) => Arc::new(Int64Array::from_iter_values(1..=hits.len() as i64)),
                (SCORE, _) => {
                    Arc::new(Float64Array::from_iter_values(hits.iter().map(|h| h.score.into())))
                }
                (PASSAGE, _) => Arc::new(text(|hit| &hit.passage)),
                (KEY, _) if hides_keys => Arc::new(StringArray::new_null(hits.len())),
                (KEY, _) => Arc::new(text(|hit| &hit.row.1)),
                (ALIKE, Some(like)) => Arc::new(like.alike(&rows, hits.len())?),
                _ => cast(column(&rows, name)?, schema.field_with_name(name)?.data_type())?,
            })
        };
        let options = RecordBatchOptions::new().with_row_count(Some(hits.len()));
        let values = names().map(values).collect::<Result<_>>()?;
        Ok(RecordBatch::try_new_with_options(Arc::clone(schema), values, &options)?)
    }

    /// Returns the hits and the requested columns of their rows, in the same order.
    async fn find(
        &self,
        request: &Request,
        like: Option<&Like>,
        columns: &[&str],
    ) -> Result<(Vec<Hit>, RecordBatch)> {
        let index = match request.filter.as_deref().or(self.hides_rows.then_some("true")) {
            Some(filter) => Arc::new(self.open.index.only(&self.matching_rows(filter).await?)),
            None => Arc::clone(&self.open.index),
        };
        let words = match &request.query {
            Query::Text(text) => Some(text.as_str()),
            _ => like.map(Like::words),
        };
        let mut begun = Instant::now();
        let vector = self.vector(request, words, like).await?;
        let parse = if like.is_some() { Keywords::plain } else { Keywords::parse };
        let mut excerpts =
            request.excerpt.map(|chars| Excerpts::new(parse(words.unwrap_or_default()), chars));
        let words = words.filter(|_| request.mode != Mode::Vectors).map(parse);
        let spare = if self.open.is_current { 0 } else { request.limit / 2 + 4 };
        let mut limit = request.limit + like.map_or(0, |_| request.passages) + spare;
        loop {
            let quota = Quota { hits: limit, per_row: request.passages };
            let mut hits = index.find(words.as_ref(), vector.as_deref(), quota).await?;
            let is_all = hits.len() < limit || limit >= MAX_HITS;
            hits.retain(|hit| like.is_none_or(|like| like.row != hit.row));
            if let Some(excerpts) = &mut excerpts {
                shorten(&mut hits, excerpts);
            }
            // Operator metrics do not include this time.
            self.planner.scope.options.shares.add(self.planner.scope.tenant, begun.elapsed());
            let (hits, rows) = if hits.is_empty() || self.open.is_current && columns.is_empty() {
                hits.truncate(request.limit);
                (hits, RecordBatch::new_empty(Arc::clone(&self.rows.schema)))
            } else {
                self.current_hits(hits, columns, request.limit).await?
            };
            if hits.len() == request.limit || is_all {
                return Ok((hits, rows));
            }
            limit = (limit * 4).min(MAX_HITS);
            begun = Instant::now();
        }
    }

    /// Returns the query vector, or `None` for a keyword-only search.
    async fn vector(
        &self,
        request: &Request,
        words: Option<&str>,
        like: Option<&Like>,
    ) -> Result<Option<Vec<f32>>> {
        let name = &self.open.definition.name;
        let vectors = self.open.index.vectors();
        let is_needed = request.mode == Mode::Vectors || words.is_none();
        let (model, version) = match &self.open.model {
            Some(model) if request.mode != Mode::Words => model,
            None if self.open.definition.model.is_some()
                && self.open.index.live().next().is_none() =>
            {
                return Ok(None);
            }
            None if is_needed => {
                let why = format!(
                    "index {name} has no vectors; set a model on the index, or wait until its \
                     vectors are built"
                );
                return Err(Error::new(ErrorCode::Unmet, why).into());
            }
            _ => return Ok(None),
        };
        if let Query::Vector(vector) = &request.query {
            return Ok(Some(vector.clone()));
        }
        let passages =
            like.iter().flat_map(|like| chunks(&like.text, &self.open.definition.chunking));
        if let Some(stored) = vectors.mean(passages.map(text_id))? {
            return Ok(Some(stored));
        }
        let Some(words) = words.filter(|words| !words.trim().is_empty()) else { return Ok(None) };
        let embedder = self.planner.scope.segments.embedder();
        let tenant = self.planner.scope.tenant;
        let embedded = async {
            let vector = embedder.embed_query(tenant, model, words).await?;
            let is_same = embedder.version(tenant, model).await? == *version;
            if is_same && Some(vector.len()) == vectors.width() {
                return Ok(vector);
            }
            let why = format!(
                "model {} has changed since the vectors of index {name} were built",
                model.name
            );
            Err(Error::new(ErrorCode::Unavailable, why))
        };
        match embedded.await {
            Err(e) if !is_needed => {
                tracing::warn!(target: log::SEARCH_SEARCHER, error = %e, index = name, "cannot embed the query; falling back to keyword search");
                Ok(None)
            }
            embedded => Ok(Some(embedded?)),
        }
    }

    /// Returns the IDs of the rows that match a filter.
    async fn matching_rows(&self, filter: &str) -> Result<HashSet<u64>> {
        const ADDRESS: &str = "_address_shard, _address_offset";
        let Some(reader) = self.reader.as_ref().filter(|_| filter != "true") else {
            return Self::row_ids(&self.planner, &self.rows.select(&[], Some(filter)), None).await;
        };
        let table = &self.open.definition.table;
        let matching = format!("SELECT {ADDRESS} FROM silver.\"{table}\" WHERE (\n{filter}\n)");
        let addresses = Self::row_ids(reader, &matching, None).await?;
        let keys = self.rows.select(&[ADDRESS.to_owned()], None);
        Self::row_ids(&self.planner, &keys, Some(&addresses)).await
    }

    /// Hashes the first two columns of each row. With `among`, the next two must have such a hash.
    async fn row_ids(
        planner: &Planner,
        sql: &str,
        among: Option<&HashSet<u64>>,
    ) -> Result<HashSet<u64>> {
        let mut batches = planner.run(planner.plan(sql).await?).await?;
        let mut rows = HashSet::new();
        while let Some(batch) = batches.try_next().await? {
            let ids = |at: usize| -> Result<Vec<u64>> {
                let first = texts(&batch, at)?;
                let second = texts(&batch, at + 1)?;
                Ok((0..batch.num_rows()).map(|i| row_id(first.value(i), second.value(i))).collect())
            };
            match among {
                None => rows.extend(ids(0)?),
                Some(among) => {
                    let pairs = ids(0)?.into_iter().zip(ids(2)?);
                    rows.extend(pairs.filter(|pair| among.contains(&pair.1)).map(|pair| pair.0));
                }
            }
            if rows.len() > MAX_FILTER_ROWS {
                return Err(invalid(format!("the search filter matches more than {MAX_FILTER_ROWS} rows; narrow it or move it \
                 to the WHERE clause")).into());
            }
        }
        Ok(rows)
    }

    /// Selects the scope, key, SQL expression `value` and `columns` of the rows with these keys.
    async fn look_up(&self, keys: &[&str], value: &str, columns: &[&str]) -> Result<RecordBatch> {
        let mut items = vec![format!("{value} AS _value")];
        items.extend(columns.iter().map(|name| self.rows.column(name)));
        let sql = self.rows.select(&items, Some(&self.rows.with_keys(keys)));
        let batches = self.planner.run(self.planner.plan(&sql).await?).await?;
        let schema = batches.schema();
        Ok(concat_batches(&schema, &batches.try_collect::<Vec<_>>().await?)?)
    }

    /// Returns the top hits whose text is unchanged, and their rows.
    async fn current_hits(
        &self,
        hits: Vec<Hit>,
        columns: &[&str],
        limit: usize,
    ) -> Result<(Vec<Hit>, RecordBatch)> {
        let hash = match self.open.is_current {
            true => "''".to_owned(),
            false => format!("md5({})", self.rows.text),
        };
        let keys: Vec<&str> = hits.iter().map(|hit| hit.row.1.as_str()).collect();
        let rows = self.look_up(&keys, &hash, columns).await?;
        let scopes = texts(&rows, 0)?;
        let keys = texts(&rows, 1)?;
        let hashes = texts(&rows, 2)?;
        let places: HashMap<u64, usize> =
            (0..rows.num_rows()).map(|i| (row_id(scopes.value(i), keys.value(i)), i)).collect();
        let with_row = hits.into_iter().filter_map(|hit| {
            let at = *places.get(&row_id(&hit.row.0, &hit.row.1))?;
            (self.open.is_current || hashes.value(at) == hit.hash).then_some((hit, at as u32))
        });
        let (hits, places): (Vec<Hit>, Vec<u32>) = with_row.take(limit).unzip();
        Ok((hits, take_record_batch(&rows, &UInt32Array::from(places))?))
    }

    async fn row_like(&self, key: &str) -> Result<Like> {
        let scope = &self.planner.scope;
        let index = &self.open.definition;
        let mut columns = scope.keys.traits(&scope.catalog, scope.tenant, &index.table)?.words;
        columns
            .retain(|name| index.layer == Layer::Silver && self.rows.schema.index_of(name).is_ok());
        let names: Vec<&str> = columns.iter().map(String::as_str).collect();
        let values = self.look_up(&[key], &self.rows.text, &names).await?;
        let scopes = texts(&values, 0)?;
        // Several connectors may have this key, so choose one deterministically.
        let Some(at) = (0..values.num_rows()).min_by_key(|at| scopes.value(*at)) else {
            let why = format!("{}.{} has no row with key {key:?}", index.layer, index.table);
            return Err(Error::new(ErrorCode::NotFound, why).into());
        };
        Ok(Like {
            row: (scopes.value(at).to_owned(), key.to_owned()),
            text: texts(&values, 2)?.value(at).to_owned(),
            values: values.slice(at, 1),
            columns,
        })
    }
}

/// The reference row of a `similar` call.
struct Like {
    row: (String, String),
    text: String,
    /// The table's enumerated columns. `values` holds the row's values for them.
    columns: Vec<String>,
    values: RecordBatch,
}

impl Like {
    fn words(&self) -> &str {
        self.text
            .char_indices()
            .nth(SIMILAR_QUERY_CHARS)
            .map_or(&self.text, |(end, _)| &self.text[..end])
    }

    /// Lists, for each row, the columns that equal the reference row's.
    fn alike(&self, rows: &RecordBatch, count: usize) -> Result<StringArray> {
        let mut alike = vec![Vec::new(); count];
        for name in &self.columns {
            let key_value = ScalarValue::try_from_array(column(&self.values, name)?, 0)
                .map_err(StorageError::query)?;
            for (row, names) in alike.iter_mut().enumerate() {
                if !key_value.is_null()
                    && key_value.eq_array(column(rows, name)?, row).map_err(StorageError::query)?
                {
                    names.push(name.as_str());
                }
            }
        }
        Ok(alike.iter().map(|names| (!names.is_empty()).then(|| names.join(", "))).collect())
    }
}
