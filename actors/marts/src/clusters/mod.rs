//! Clusters members by the text of their rows. The first members form a sample, from which
//! [`kmeans`] computes the clusters and [`terms`] the labels. The rest are assigned as they stream
//! in.
//!
//! A **member** is what is clustered, such as a customer. It has an ID, a name and rows of text.

mod kmeans;
mod terms;

use std::collections::HashMap;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, Float64Array, Int64Array, RecordBatch, StringArray};
use arrow_schema::DataType;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::{QuerySession, QueryStream};
use lakewright_search::chunks::chunks;
use lakewright_search::index::Index;
use lakewright_search::segment::{blocking, text_id};
use lakewright_search::vectors::{add, unit};
use lakewright_storage::StorageError;
use lakewright_storage::pack::Clustering;

use self::kmeans::{Centres, nearest};
use self::terms::{Terms, Vocabulary};

type Result<T> = std::result::Result<T, StorageError>;

/// The number of members used for training.
const SAMPLE: usize = 4_000;
/// Limits on the member count and total name size, because ranking holds all members in memory.
const MAX_MEMBERS: usize = 1_000_000;
const MAX_NAME_BYTES: usize = 64 << 20;

#[derive(Default)]
struct Member {
    id: String,
    name: String,
    terms: Terms,
    /// The sum of the member's row vectors, if the index has a model.
    sum: Vec<f32>,
}

/// A member assigned to a cluster.
struct Placed {
    name: String,
    group: usize,
    similarity: f32,
}

struct Build {
    clustering: Clustering,
    /// The index, if its embeddings are used to compare members.
    embedded: Option<Arc<Index>>,
    /// Cluster assignments from the last build, by member ID.
    before: HashMap<String, usize>,
    /// The member whose rows are being read.
    current: Option<Member>,
    sample: Vec<Member>,
    vocabulary: Vocabulary,
    /// Empty until the sample is complete.
    centres: Centres,
    labels: Vec<String>,
    placed: Vec<Placed>,
    bytes: usize,
}

fn texts(batch: &RecordBatch, column: usize) -> Result<StringArray> {
    Ok(cast(batch.column(column), &DataType::Utf8)?.as_string::<i32>().clone())
}

/// Computes the rows of a cluster table from the results of its query.
pub async fn rows(
    session: &QuerySession,
    table: &str,
    clustering: &Clustering,
    mut texts: QueryStream,
) -> Result<RecordBatch> {
    let embedded = match clustering.index.model {
        Some(_) => Some(session.search_index(&clustering.index.name).await?.index),
        None => None,
    };
    let mut build = Build {
        clustering: clustering.clone(),
        embedded,
        before: groups_before(session, table).await?,
        current: None,
        sample: Vec::new(),
        vocabulary: Vocabulary::default(),
        centres: Vec::new(),
        labels: Vec::new(),
        placed: Vec::new(),
        bytes: 0,
    };
    while let Some(batch) = texts.try_next().await? {
        build = blocking(move || build.take(&batch).map(|()| build)).await?;
    }
    blocking(move || build.finish()).await
}

async fn groups_before(session: &QuerySession, table: &str) -> Result<HashMap<String, usize>> {
    let mut groups = HashMap::new();
    match session.table_schema(Layer::Platinum, table) {
        Ok(columns) if ["member", "cluster_id"].iter().all(|c| columns.index_of(c).is_ok()) => {}
        Err(e) if e.code != ErrorCode::NotFound => return Err(e.into()),
        _ => return Ok(groups),
    }
    let sql = format!(
        "SELECT md5(lower(c.\"member\")) AS id, CAST(c.cluster_id - 1 AS BIGINT) AS n FROM platinum.\"{table}\" AS c ORDER BY id LIMIT {}",
        2 * SAMPLE
    );
    for batch in session.collect(&sql).await? {
        let ids = texts(&batch, 0)?;
        let numbers = batch.column(1).as_primitive::<Int64Type>();
        let pairs = ids.iter().zip(numbers);
        groups
            .extend(pairs.filter_map(|(id, n)| Some((id?.to_owned(), usize::try_from(n?).ok()?))));
    }
    Ok(groups)
}

impl Build {
    fn take(&mut self, batch: &RecordBatch) -> Result<()> {
        let ids = texts(batch, 0)?;
        let names = texts(batch, 1)?;
        let texts = texts(batch, 2)?;
        for row in 0..batch.num_rows() {
            if let Some(complete) = self.current.take_if(|member| member.id != ids.value(row)) {
                self.admit(complete);
            }
            let member = self.current.get_or_insert_with(|| Member {
                id: ids.value(row).to_owned(),
                name: names.value(row).to_owned(),
                ..Member::default()
            });
            member.terms.count(texts.value(row));
            if let Some(index) = &self.embedded {
                let parts = chunks(texts.value(row), &self.clustering.index.chunking);
                if let Some(vector) = index.vectors().mean(parts.into_iter().map(text_id))? {
                    add(&mut member.sum, &vector);
                }
            }
        }
        if self.placed.len() > MAX_MEMBERS || self.bytes > MAX_NAME_BYTES {
            let why = format!(
                "clustering is limited to {MAX_MEMBERS} members and {} MiB of member names; group by \
             another column",
                MAX_NAME_BYTES >> 20
            );
            return Err(Error::new(ErrorCode::InvalidArgument, why).into());
        }
        Ok(())
    }

    fn point(&self, member: &Member) -> Option<Vec<f32>> {
        match self.embedded {
            Some(_) => unit(member.sum.clone()),
            None => self.vocabulary.vector(&member.terms),
        }
    }

    fn admit(&mut self, mut member: Member) {
        member.terms.trim();
        let Some(point) = self.point(&member) else { return };
        self.bytes += member.name.len();
        if !self.centres.is_empty() {
            self.place(member.name, &point);
            return;
        }
        self.vocabulary.add(&member.terms);
        self.sample.push(member);
        if self.sample.len() == SAMPLE {
            self.train();
        }
    }

    fn place(&mut self, name: String, point: &[f32]) -> Option<usize> {
        let (group, similarity) = nearest(&self.centres, point)?;
        self.placed.push(Placed { name, group, similarity });
        Some(group)
    }

    fn train(&mut self) {
        let sample = std::mem::take(&mut self.sample).into_iter();
        let (points, members): (Vec<_>, Vec<_>) =
            sample.filter_map(|member| Some((self.point(&member)?, member))).unzip();
        let before: Vec<_> = members.iter().map(|m| self.before.get(&m.id).copied()).collect();
        let Clustering { count, seed, .. } = self.clustering;
        self.centres = kmeans::centres(&points, &before, count, seed);
        let mut words = vec![Vocabulary::default(); count];
        for (member, point) in members.into_iter().zip(points) {
            if let Some(group) = self.place(member.name, &point) {
                words[group].add(&member.terms);
            }
        }
        self.labels = words.iter().map(|group| group.label(&self.vocabulary)).collect();
    }

    fn finish(mut self) -> Result<RecordBatch> {
        if let Some(last) = self.current.take() {
            self.admit(last);
        }
        if self.centres.is_empty() {
            self.train();
        }
        let Self { mut placed, labels, .. } = self;
        placed.sort_by(|a, b| a.group.cmp(&b.group).then(b.similarity.total_cmp(&a.similarity)));
        let sizes = || placed.chunk_by(|a, b| a.group == b.group).map(|group| group.len() as i64);
        let numbers = |all: Vec<i64>| -> ArrayRef { Arc::new(Int64Array::from(all)) };
        let words = |all: Vec<&str>| -> ArrayRef { Arc::new(StringArray::from(all)) };
        let cosines = Float64Array::from_iter_values(placed.iter().map(|p| p.similarity.into()));
        let columns = [
            ("member", words(placed.iter().map(|p| p.name.as_str()).collect())),
            ("cluster_id", numbers(placed.iter().map(|p| p.group as i64 + 1).collect())),
            ("label", words(placed.iter().map(|p| labels[p.group].as_str()).collect())),
            ("size", numbers(sizes().flat_map(|size| (0..size).map(move |_| size)).collect())),
            ("rank", numbers(sizes().flat_map(|size| 1..=size).collect())),
            ("similarity", Arc::new(cosines)),
        ];
        Ok(RecordBatch::try_from_iter_with_nullable(columns.map(|(name, c)| (name, c, true)))?)
    }
}
