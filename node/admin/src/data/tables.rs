//! Table RPCs.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_actors::supervision::merge::key_buckets::key_buckets;
use lakewright_actors::supervision::shard::intake;
use lakewright_actors::transaction::files::held_by_stream;
use lakewright_api::admin as pb;
use lakewright_api::cluster::CompactRequest;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Buckets, TableQuality};
use lakewright_catalog::records::Table;
use lakewright_proto::{CommitSeq, Error, ErrorCode, Layer, TableId, pages};
use lakewright_server::auth::{Action, authorize};
use lakewright_server::cluster::links::Links;
use lakewright_storage::pack::FieldType;
use lakewright_storage::table::stored_schema::decode_schema;
use tonic::Request;

use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::convert;
use crate::pages::page;

/// Maximum reported lag, in Bronze commits.
const LAG_CAP: usize = 1_000;

/// Handles the calls that describe, maintain and rebuild tables.
#[derive(Clone)]
pub(crate) struct TableHandler {
    pub base: Arc<Base>,
    pub links: Links,
}

impl TableHandler {
    /// `held` has the number of held files of each stream.
    fn table_message(
        &self,
        caller: &Caller,
        table: &Table,
        held_files: &HashMap<String, u64>,
    ) -> Result<pb::Table, Error> {
        let mut message = convert::table(table);
        if table.layer == Layer::Silver && table.buckets > 0 && table.parent.is_none() {
            message.held_files =
                table.streams.iter().filter_map(|stream| held_files.get(stream)).sum();
        }
        if table.layer == Layer::Silver
            && authorize(&caller.principal, Action::ReadQuality, table.tenant_id).is_ok()
        {
            let key = (table.tenant_id, table.name.clone());
            let quality = self.base.services().catalog.view().get::<TableQuality>(&key)?;
            message.open_dead_letters = quality.map_or(0, |summary| summary.unresolved());
        }
        Ok(message)
    }

    pub(crate) async fn list_tables(
        &self,
        request: Request<pb::ListTablesRequest>,
    ) -> Result<pb::ListTablesResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ListTables)?;
        let r = request.into_inner();
        let layer = convert::layer_of(r.layer());
        let mut all =
            self.base.services().catalog.view().tables(caller.tenant.id).map_err(Error::from)?;
        all.retain(|t| layer.is_none_or(|l| t.layer == l));
        for table in &mut all {
            *table = self.base.services().catalog.view().committed_table(table.clone())?;
        }
        let latest_version = all.iter().map(|t| t.version).max().unwrap_or_default();
        if let Some(session) = self.base.listing(&caller)? {
            all.retain(|t| session.is_granted(t.layer, &t.name));
        }
        let key = |t: &Table| pages::key(&[&(t.layer as u8), &t.name]);
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token, key)?;
        let held_files = held_by_stream(&self.base.services().catalog.view(), caller.tenant.id)?;
        Ok(pb::ListTablesResponse {
            tables: rows
                .iter()
                .map(|t| self.table_message(&caller, t, &held_files))
                .collect::<Result<_, _>>()?,
            next_page_token,
            latest_version,
        })
    }

    /// Returns the columns that a Silver table's pack declares as JSON, which are stored as text.
    fn json_columns(&self, table: &Table) -> Result<Vec<String>, Error> {
        let Some(hash) = table.pack.as_ref().filter(|_| table.layer == Layer::Silver) else {
            return Ok(Vec::new());
        };
        let pack = self.base.services().packs.pack(&self.base.services().catalog, hash)?;
        let entities = pack.entities().iter().filter(|entity| entity.name() == table.subject);
        let columns = entities.flat_map(|entity| entity.fields());
        Ok(columns.filter(|def| def.kind == FieldType::Json).map(|def| def.name.clone()).collect())
    }

    pub(crate) async fn describe_table(
        &self,
        request: Request<pb::DescribeTableRequest>,
    ) -> Result<pb::DescribeTableResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ListTables)?;
        let table = self.base.table(caller.tenant.id, &request.get_ref().table)?;
        if self
            .base
            .listing(&caller)?
            .is_some_and(|session| !session.is_granted(table.layer, &table.name))
        {
            return Err(not_found(format_args!("table {:?}", request.get_ref().table)));
        }
        let schema = decode_schema(&table.name, &table.schema_ipc).map_err(Error::from)?;
        let json_columns = self.json_columns(&table)?;
        let columns = schema.fields().iter().map(|f| pb::Column {
            is_json: json_columns.contains(f.name()),
            id: f
                .metadata()
                .get("PARQUET:field_id")
                .and_then(|i| i.parse().ok())
                .unwrap_or_default(),
            name: f.name().clone(),
            r#type: f.data_type().to_string(),
            nullable: f.is_nullable(),
            description: f.metadata().get("description").cloned().unwrap_or_default(),
            system: f.name().starts_with('_'),
        });
        let columns = columns.collect();
        let key_buckets = key_buckets(self.base.services(), &table).map_err(Error::from)? as u32;
        let view = self.base.services().catalog.view();
        let waiting =
            view.queue_after(table.id, CommitSeq(0), LAG_CAP).map_err(Error::from)?.len() as u64;
        let buckets = view.scan::<Buckets>(&table.id).map_err(Error::from)?;
        let bucket =
            |((_, number), b): ((TableId, u32), lakewright_catalog::records::Bucket)| pb::Bucket {
                number,
                owner: b.owner.map_or(0, |n| n.0),
                epoch: b.epoch.0,
                watermark: b.watermark.0,
                live_rows: b.live_rows,
                lag_commits: waiting,
                key_buckets,
            };
        let held_files = held_by_stream(&view, caller.tenant.id)?;
        drop(view);
        let rule = intake::policy_of(self.base.services(), &table)?.map(|policy| policy.rule);
        let slice = match rule {
            Some(lakewright_catalog::records::Rule::Replace(slice)) => {
                lakewright_actors::transaction::slices::name_of(Some(&table), slice)?
            }
            _ => String::new(),
        };
        Ok(pb::DescribeTableResponse {
            slice,
            records_path: table.records_path.clone().unwrap_or_default(),
            mode: rule.map(lakewright_load::mode_name).unwrap_or_default().to_owned(),
            table: Some(self.table_message(&caller, &table, &held_files)?),
            columns,
            buckets: buckets.into_iter().map(bucket).collect(),
            rebuild: self.table_rebuild(&table).filter(|_| caller.can(Action::ReadTables)),
        })
    }

    /// Compacts a bucket on the node that owns it.
    async fn compact_bucket(&self, table: &Table, bucket: u32) -> Result<(), Error> {
        let failed = |e: &dyn std::fmt::Display| {
            Error::new(ErrorCode::Unavailable, format!("cannot compact {}: {e}", table.name))
        };
        let assigned = self
            .base
            .services()
            .catalog
            .view()
            .get::<Buckets>(&(table.id, bucket))
            .map_err(Error::from)?
            .and_then(|b| b.assigned);
        let elsewhere = assigned.filter(|node| *node != self.base.services().node);
        let Some(node) = elsewhere else {
            return lakewright_actors::supervision::merge::compact_now(
                self.base.services(),
                table.id,
                bucket,
            )
            .await
            .map_err(|e| failed(&e));
        };
        let address = self
            .links
            .here
            .address_of(node.0)
            .ok_or_else(|| failed(&"the node that owns it is not a cluster member"))?;
        let request = CompactRequest { table: table.id.to_string(), bucket };
        self.links.peers.to(&address)?.compact(request).await.map_err(|s| failed(&s.message()))?;
        Ok(())
    }

    pub(crate) async fn compact_table(
        &self,
        request: Request<pb::CompactTableRequest>,
    ) -> Result<pb::CompactTableResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let before = self.base.table(caller.tenant.id, &request.get_ref().table)?;
        for bucket in 0..before.buckets {
            self.compact_bucket(&before, bucket).await?;
        }
        let after = self.base.services().catalog.view().table(before.id).map_err(Error::from)?;
        Ok(pb::CompactTableResponse {
            files_before: before.files,
            files_after: after.files,
            bytes_before: before.bytes,
            bytes_after: after.bytes,
        })
    }
}
