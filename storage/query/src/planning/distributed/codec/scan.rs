//! Divides a table scan among tasks and encodes it. DataFusion's encoding omits deletion vectors.

use std::sync::Arc;

use arrow_schema::Schema;
use bytes::Bytes;
use datafusion::catalog::Session;
use datafusion::common::{ScalarValue, internal_err, not_impl_err};
use datafusion::datasource::physical_plan::ParquetSource;
use datafusion::error::Result as DfResult;
use datafusion::execution::object_store::ObjectStoreUrl;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::projection::ProjectionExpr;
use datafusion_datasource::PartitionedFile;
use datafusion_datasource::file::FileSource as _;
use datafusion_datasource::file_groups::FileGroup;
use datafusion_datasource::file_scan_config::{FileScanConfig, FileScanConfigBuilder};
use datafusion_datasource::source::DataSourceExec;
use datafusion_datasource::table_schema::TableSchema;
use datafusion_distributed::DistributedLeafExec;
use datafusion_proto::protobuf;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_storage::table::DeletionVectorRef;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};
use prost::Message as _;
use serde::{Deserialize, Serialize};

use super::{Codec, Operator, invalid};
use crate::execution::failure::external;
use crate::execution::log;
use crate::execution::table::readers::{STORE_URL, lake_file};
use crate::execution::table::scan::altered;
use crate::execution::table::source::{
    LakeSource, SplitRows, as_lake_scan, is_outside, split_evenly,
};
use crate::planning::distributed::Plan;
use crate::planning::distributed::operators::RemoteExec;

/// One task's part of a scan.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Scan {
    schema: Bytes,
    /// The number of columns that are stored. The others are constant in each file.
    stored: usize,
    projection: Vec<(Bytes, String)>,
    predicate: Option<Bytes>,
    /// Whether the predicate removes single rows, and not only row groups and pages.
    filters_rows: bool,
    limit: Option<usize>,
    preserve_order: bool,
    partitions: Vec<Vec<File>>,
    /// The schema with column IDs, if the files may have other columns than the table.
    #[serde(default)]
    renamed: Option<Bytes>,
}

#[derive(Clone, Serialize, Deserialize)]
struct File {
    path: String,
    size: u64,
    range: (u64, u64),
    vector: Option<DeletionVectorRef>,
    constants: Vec<i64>,
}

impl File {
    fn of(file: &PartitionedFile) -> DfResult<Self> {
        Ok(Self {
            path: file.path().to_string(),
            size: file.object_meta.size,
            range: file.range(),
            vector: file.extension().cloned(),
            constants: file
                .partition_values
                .iter()
                .cloned()
                .map(i64::try_from)
                .collect::<DfResult<_>>()?,
        })
    }

    fn open(self, tenant: TenantId) -> DfResult<PartitionedFile> {
        if is_outside(&self.path, tenant) || self.vector.iter().any(|v| is_outside(&v.path, tenant))
        {
            tracing::error!(target: log::DISTRIBUTED_CODEC_SCAN, %tenant, "query task references data outside its tenant");
            let message = "the plan references a file outside its tenant";
            return Err(external(Error::new(ErrorCode::Internal, message)));
        }
        let file = lake_file(&self.path, self.size, self.vector)?
            .with_partition_values(self.constants.into_iter().map(ScalarValue::from).collect());
        if self.range == (0, self.size) {
            return Ok(file);
        }
        Ok(file.with_range(self.range.0 as i64, self.range.1 as i64).with_extension(SplitRows))
    }
}

/// Rejects file scans in DataFusion's own encoding, which skip the tenant check and return deleted
/// rows.
pub(crate) fn reject_plain_scans(plan: &Plan) -> DfResult<()> {
    let plan = plan.downcast_ref::<RemoteExec>().map_or(plan, |remote| &remote.operator);
    let source = plan.downcast_ref::<DataSourceExec>().map(DataSourceExec::data_source);
    if source.is_some_and(|source| source.is::<FileScanConfig>()) && as_lake_scan(plan).is_none() {
        return internal_err!("the plan reads files without checking their tenant");
    }
    plan.children().into_iter().try_for_each(reject_plain_scans)
}

impl Codec {
    /// Returns a leaf of which each task reads an equal part, if `node` scans a table of the lake.
    pub fn split_scan(&self, node: &Plan, tasks: usize) -> DfResult<Option<Plan>> {
        let Some((config, parquet)) = as_lake_scan(node) else { return Ok(None) };
        let common = self.describe_scan(config, parquet)?;
        let groups_per_task = config.file_groups.len();
        let mut parts = Vec::new();
        for groups in
            split_evenly(&config.file_groups, groups_per_task * tasks).chunks(groups_per_task)
        {
            let mut scan = common.clone();
            for group in groups {
                scan.partitions.push(group.iter().map(File::of).collect::<DfResult<_>>()?);
            }
            parts.push(self.round_trip(node, &Operator::Scan(scan), &[])?);
        }
        if parts.len() != tasks {
            return internal_err!("the scan has {} parts for {tasks} tasks", parts.len());
        }
        Ok(Some(Arc::new(DistributedLeafExec::try_new(Arc::clone(node), parts)?)))
    }

    /// Describes everything but the files.
    fn describe_scan(&self, config: &FileScanConfig, parquet: &ParquetSource) -> DfResult<Scan> {
        let schema = parquet.table_schema().table_schema();
        let encode = |expr: &PhysicalExprRef| -> DfResult<Bytes> {
            let encoded = self.encode_expr(expr)?;
            match self.decode_expr(&encoded, schema)?.to_string() == expr.to_string() {
                true => Ok(encoded),
                false => not_impl_err!("the encoding would change an expression"),
            }
        };
        let mut projection = Vec::new();
        for column in parquet.projection().into_iter().flat_map(|columns| columns.iter()) {
            projection.push((encode(&column.expr)?, column.alias.clone()));
        }
        let source = config.file_source.downcast_ref::<LakeSource>();
        let renamed = source.and_then(|source| source.adapted.as_deref()).map(encode_schema);
        Ok(Scan {
            schema: protobuf::Schema::try_from(schema.as_ref())
                .map_err(invalid)?
                .encode_to_vec()
                .into(),
            stored: config.file_schema().fields().len(),
            projection,
            predicate: parquet.filter().as_ref().map(encode).transpose()?,
            filters_rows: parquet.table_parquet_options().global.pushdown_filters,
            limit: config.limit,
            preserve_order: config.preserve_order,
            partitions: Vec::new(),
            renamed: renamed.transpose().map_err(invalid)?.map(Bytes::from),
        })
    }

    /// Rebuilds a scan with this node's caches, if all its files belong to the session's tenant.
    pub(super) fn build_scan(&self, scan: Scan) -> DfResult<Plan> {
        let state: &dyn Session = &*self.planner.state;
        let scope = &self.planner.scope;
        let schema = protobuf::Schema::decode(scan.schema).map_err(invalid)?;
        let schema = Schema::try_from(&schema).map_err(invalid)?;
        let stored = schema.project(&(0..scan.stored).collect::<Vec<_>>())?;
        let constants = schema.fields().iter().skip(scan.stored).cloned().collect();
        let mut parquet = ParquetSource::new(TableSchema::new(Arc::new(stored), constants))
            .with_table_parquet_options(state.default_table_options().parquet)
            .with_pushdown_filters(scan.filters_rows);
        if let Some(predicate) = &scan.predicate {
            parquet = parquet.with_predicate(self.decode_expr(predicate, &schema)?);
        }
        let mut columns = Vec::new();
        for (expr, name) in scan.projection {
            columns.push(ProjectionExpr::new(self.decode_expr(&expr, &schema)?, name));
        }
        let mut source = LakeSource::new(parquet, state, scope.tenant, &scope.deletes)?;
        source.adapted = scan
            .renamed
            .map(|ipc| decode_schema("of a scan", &ipc))
            .transpose()
            .map_err(invalid)?;
        let adapter = source.adapted.as_ref().and_then(altered::adapter);
        let Some(source) = source.try_pushdown_projection(&columns.into())? else {
            return internal_err!("the scan rejected its projection");
        };
        let mut config = FileScanConfigBuilder::new(ObjectStoreUrl::parse(STORE_URL)?, source)
            .with_expr_adapter(adapter)
            .with_limit(scan.limit)
            .with_preserve_order(scan.preserve_order);
        for files in scan.partitions {
            let files = files.into_iter().map(|file| file.open(scope.tenant));
            config = config.with_file_group(FileGroup::new(files.collect::<DfResult<_>>()?));
        }
        Ok(DataSourceExec::from_data_source(config.build()))
    }
}
