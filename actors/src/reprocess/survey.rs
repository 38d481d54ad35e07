//! Examines the nested data of the records that a table already has.

use arrow::compute::filter;
use arrow_array::BooleanArray;
use arrow_array::cast::AsArray as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::Table;
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::{Error, ErrorCode, SourcePosition, boxed};

use super::commits::Commits;
use crate::packs::infer::nested::Survey;
use crate::pipeline::bronze::from_rows;
use crate::services::Services;
use crate::supervision::merge::from_bronze::{offsets_of, readable_files, rows};

/// The formats that can have objects and lists.
const FORMATS: [(&str, PayloadFormat); 2] =
    [("json", PayloadFormat::Json), ("parquet_json", PayloadFormat::ParquetJson)];

/// Adds the records that are in effect, and still in Bronze, to a survey.
#[boxed]
pub async fn survey_bronze(
    services: &Services,
    table: &Table,
    survey: &mut Survey,
) -> Result<(), Error> {
    let failed = |e: arrow_schema::ArrowError| Error::new(ErrorCode::Internal, e.to_string());
    let withdrawn = services.catalog.view().withdrawn_from(table)?;
    let mut commits = Commits::of(services, table)?;
    while let Some(commit) = commits.next().await? {
        let offsets = withdrawn.exclude(commit.shard, &offsets_of(&commit));
        let Some(shard) = services.catalog.view().get::<Shards>(&commit.shard)? else { continue };
        for file in readable_files(services, &shard, &offsets).await? {
            for batch in rows(services, &file, &offsets).await? {
                let input = from_rows(&batch).map_err(failed)?;
                for (name, format) in FORMATS {
                    let is_wanted = input.format.iter().map(|other| Some(other == Some(name)));
                    let payload = filter(&*input.payload, &is_wanted.collect::<BooleanArray>());
                    let payload = payload.map_err(failed)?.as_binary_view().clone();
                    survey.take(&RawBatch::new(format, payload, SourcePosition(String::new())));
                }
                tokio::task::yield_now().await;
            }
        }
    }
    Ok(())
}
