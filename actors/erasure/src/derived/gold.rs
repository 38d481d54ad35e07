//! Removes a person's rows from the days of marts that cannot be rebuilt.

use std::collections::BTreeMap;

use arrow::array::BooleanArray;
use arrow::compute::{filter_record_batch, not};
use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{ReplaceDay, SubjectCommand};
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::{GoldBuild, SubjectErasure, Table};
use lakewright_catalog::{Read as _, SilverFile};
use lakewright_proto::{CommitSeq, FileId, Layer, ShardEpoch, TenantId};
use lakewright_storage::parquet::{FileReader, FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::Key;
use lakewright_storage::silver::{conform, live_rows};
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::DataFile;
use lakewright_storage::Result;

use crate::commands::propose;
use crate::rewrite::{deleted, describe, Hits};

/// One day of a table.
struct Day {
    build: GoldBuild,
    files: Vec<SilverFile>,
}

fn tables(services: &Services, tenant: TenantId) -> Result<Vec<Table>> {
    let mut tables = services.catalog.view().tables(tenant)?;
    tables.retain(|table| matches!(table.layer, Layer::Gold | Layer::Platinum));
    Ok(tables)
}

fn days(services: &Services, table: &Table) -> Result<Vec<Day>> {
    let view = services.catalog.view();
    let files = view.table_snapshot(table, None)?.files.into_iter();
    let mut files: BTreeMap<FileId, SilverFile> = files.map(|f| (f.file.id, f)).collect();
    let builds = view.scan::<GoldBuilds>(&table.id)?.into_iter().map(|(_, build)| Day {
        files: build.files.iter().filter_map(|id| files.remove(id)).collect(),
        build,
    });
    Ok(builds.collect())
}

fn is_segment(file: &DataFile) -> bool {
    matches!(file.path.parse::<Key>(), Ok(Key::Segment { .. }))
}

/// Counts the matching rows of a Parquet file, including deleted ones.
pub async fn hits(services: &Services, subject: &Subject, path: &str, size: u64) -> Result<u64> {
    let mut batches = FileReader::open(&services.store, path, size).await?.stream(None)?;
    let mut count = 0;
    while let Some(batch) = batches.try_next().await? {
        count += subject.rows("", &batch)?.into_iter().map(u64::from).sum::<u64>();
        tokio::task::yield_now().await;
    }
    Ok(count)
}

/// Counts the matching rows in the builds of catalog versions below `before`.
pub async fn count(
    services: &Services,
    tenant: TenantId,
    subject: &Subject,
    before: u64,
) -> Result<BTreeMap<(Layer, String), Hits>> {
    let mut found = BTreeMap::<_, Hits>::new();
    for table in tables(services, tenant)? {
        for day in days(services, &table)? {
            for SilverFile { file, .. } in &day.files {
                if day.build.snapshot >= before || is_segment(file) {
                    continue;
                }
                let rows = hits(services, subject, &file.path, file.size).await?;
                if rows > 0 {
                    let sum = found.entry((table.layer, table.name.clone())).or_default();
                    sum.rows += rows;
                    sum.files += 1;
                }
            }
        }
    }
    Ok(found)
}

/// Rewrites every day with matching rows, except the newest day of the `rebuilt` tables. A search
/// index that was not rebuilt is no longer defined, so it is emptied.
pub async fn erase(
    services: &Services,
    request: &SubjectErasure,
    subject: &Subject,
    rebuilt: &[(Layer, String)],
) -> Result<()> {
    let floor = services.catalog.view().erasure_floor(&request.tenant)?;
    for table in tables(services, request.tenant)? {
        let mut days = days(services, &table)?;
        if rebuilt.contains(&(table.layer, table.name.clone())) {
            days.pop();
        }
        for day in days {
            let is_index = day.files.iter().any(|stored| is_segment(&stored.file));
            let mut counts = Vec::new();
            for SilverFile { file, .. } in &day.files {
                counts.push(match is_index {
                    true if day.build.snapshot >= floor => 0,
                    true => file.rows,
                    false => hits(services, subject, &file.path, file.size).await?,
                });
            }
            if counts.iter().sum::<u64>() == 0 {
                continue;
            }
            let file =
                if is_index { None } else { Some(copy(services, &table, &day, subject).await?) };
            let mut evidence = Vec::new();
            for (old, rows) in day.files.iter().zip(counts) {
                evidence.push(
                    describe(&services.store, &table, (&old.file, file.as_ref()), rows).await?,
                );
            }
            let evidence = Some((request.number, evidence));
            let command = ReplaceDay { table: table.id, build: day.build, file, evidence };
            propose(services, SubjectCommand::ReplaceDay(request.tenant, Box::new(command)))
                .await?;
        }
    }
    Ok(())
}

/// Writes the other live rows of a non-empty day as a full build, which a restore can adopt.
async fn copy(
    services: &Services,
    table: &Table,
    day: &Day,
    subject: &Subject,
) -> Result<DataFile> {
    let (store, id, first) = (&services.store, FileId::generate(), &day.files[0].file);
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let key = first.path.parse::<Key>()?.with_file(id);
    let mut writer = FileWriter::start(store, key, &schema, &Profile::Gold)?;
    for old in &day.files {
        let gone = deleted(store, old.vector.as_ref()).await?;
        let mut batches = live_rows(store, &old.file, &gone, None).await?;
        while let Some(batch) = batches.try_next().await? {
            let others = not(&BooleanArray::from(subject.rows("", &batch)?))?;
            if others.true_count() > 0 {
                writer.write(conform(&filter_record_batch(&batch, &others)?, &schema)?).await?;
            }
        }
    }
    let span = Span::Watermark { from: CommitSeq(0), to: CommitSeq(day.build.snapshot) };
    let mut footer =
        services.footer(table.tenant_id, table.id, id, Owner::Bucket(0), ShardEpoch(0), span);
    footer.pack = Some(day.build.pack.clone());
    writer.finish(&footer).await
}
