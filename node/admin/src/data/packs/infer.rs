//! Infers a pack from a sample of a connector's records.

use std::sync::Arc;

use arrow_schema::DataType;
use lakewright_actors::packs::infer::nested::Nesting;
use lakewright_actors::packs::infer::stored::{Stored, source_pack, source_text};
use lakewright_actors::packs::infer::{Kind, Table, source, table_name};
use lakewright_actors::reprocess::survey::survey_bronze;
use lakewright_actors::runs::source::build_source;
use lakewright_actors::runs::stream_names;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_server::auth::Action;
use lakewright_storage::pack::Nested;
use lakewright_storage::table::evolve::widens;
use lakewright_storage::table::stored_schema::decode_schema;
use tokio_util::task::AbortOnDropHandle;
use tonic::Request;

use super::PackHandler;

impl PackHandler {
    pub(crate) async fn infer_pack(
        &self,
        request: Request<pb::InferPackRequest>,
    ) -> Result<pb::InferPackResponse, Error> {
        self.infer_named_pack(request, None, &[]).await
    }

    /// Infers a pack, which by default is named after the connector. `table_names` can select the
    /// streams, and name the table of each.
    pub(crate) async fn infer_named_pack(
        &self,
        request: Request<pb::InferPackRequest>,
        pack: Option<String>,
        table_names: &[(String, String)],
    ) -> Result<pb::InferPackResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        let source = build_source(self.base.services(), &record)?;
        let name = record.name;
        let unreadable = {
            let name = name.clone();
            move |e| {
                Error::new(
                    ErrorCode::Unavailable,
                    format!("cannot read from connector {name:?}: {e}"),
                )
            }
        };
        let streams: Vec<String> = match r.stream.is_empty() {
            false => vec![r.stream],
            true if !table_names.is_empty() => {
                table_names.iter().map(|(stream, _)| stream.clone()).collect()
            }
            true => {
                let discovered = source.discover().await.map_err(&unreadable)?;
                stream_names(self.base.services(), caller.tenant.id, &discovered)?
            }
        };
        let asked = Nested::parse(&r.nested)?;
        let packs = self.base.engine().packs(caller.tenant.id)?;
        let with_mode = |stream: String| {
            let recorded = packs.iter().find_map(|of| of.pack.entities_for(&stream).next());
            let mode = asked.or(recorded.map(|entity| entity.decisions().nested));
            (stream, mode.unwrap_or_default())
        };
        let streams: Vec<_> = streams.into_iter().map(with_mode).collect();
        let looking = {
            let source = Arc::clone(&source);
            self.base.services().work.spawn(async move { source::tables(&*source, &streams).await })
        };
        let tables = AbortOnDropHandle::new(looking).await;
        let tables = tables.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
        let source::Sampled { mut tables, mut surveys, empty, delays, refusals } =
            tables.map_err(unreadable)?;
        if tables.is_empty() && !delays.is_empty() {
            let message = format!("connector {name} {}; try again later", delays.join("; "));
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        if tables.is_empty() {
            return Err(Error::new(
                ErrorCode::NotFound,
                format!(
                    "connector {name} has no records to sample; try again when the source has data"
                ),
            ));
        }
        for table in &mut tables {
            if let Some((_, name)) = table_names.iter().find(|(stream, _)| *stream == table.stream)
            {
                table.name.clone_from(name);
            }
        }
        let mut remarks = [delays, refusals].concat();
        remarks.extend(empty.iter().map(|s| format!("stream {s} is omitted: it has no records")));
        let mut pack = pack.unwrap_or_else(|| table_name(&name));
        let stored = self.established_tables(caller.tenant.id, &tables, &mut pack)?;
        for table in &mut tables {
            self.keep_stored_types(caller.tenant.id, table)?;
            if let Some(old) =
                stored.iter().find(|old| old.entity.streams().contains(&table.stream))
            {
                remarks.push(format!(
                    "table {} keeps its columns and their types",
                    old.entity.table()
                ));
                continue;
            }
            remarks.extend(table.guessed_key().filter(|_| !source.keys_every_record()));
            let columns = table.fields.iter().filter_map(|field| field.remark.clone());
            remarks.extend(columns.map(|remark| format!("{}: {remark}", table.name)));
        }
        let draft = source_pack(&pack, &tables, &stored)?;
        // The tables of this pack keep their names.
        let others = packs.iter().filter(|of| of.pack.name() != pack);
        let mut taken =
            others.flat_map(|of| of.pack.entities()).map(|of| of.table().to_owned()).collect();
        let mut nesting = Nesting::new(draft, &mut taken, true);
        for (table, survey) in tables.iter().zip(&mut surveys) {
            let old = stored.iter().find(|old| old.entity.streams() == [table.stream.as_str()]);
            if survey.is_needed() || old.is_some() && asked.is_some() {
                let name = old.map_or(table.name.as_str(), |old| old.entity.table());
                // The new columns and tables are also built from records that the source has lost.
                if old.is_some_and(|old| Some(old.entity.decisions().nested) < asked) {
                    let services = self.base.services();
                    let earlier = services.catalog.view().table_by_name(
                        caller.tenant.id,
                        Layer::Silver,
                        name,
                    )?;
                    if let Some(earlier) = earlier {
                        survey_bronze(services, &earlier, survey).await?;
                    }
                }
                nesting.apply(name, survey).map_err(lakewright_proto::invalid)?;
            }
        }
        remarks.append(&mut nesting.notices);
        let content = source_text(&nesting.draft, &stored)?;
        Ok(pb::InferPackResponse {
            files: vec![pb::PackFile { path: "entities.yaml".to_owned(), content }],
            remarks,
        })
    }

    /// Returns the inferred tables of these streams that have rows or were changed by a command.
    /// Updates the name of the `pack` if it was renamed with one of them.
    fn established_tables(
        &self,
        tenant: TenantId,
        sampled: &[Table],
        pack: &mut String,
    ) -> Result<Vec<Stored>, Error> {
        let mut pinned_packs = Vec::new();
        for pinned in self.base.engine().packs(tenant)?.iter() {
            for entity in pinned.pack.roots().filter(|entity| entity.is_inferred()) {
                let name = entity.table();
                let is_sampled = sampled.iter().any(|of| entity.streams() == [of.stream.as_str()]);
                let table = self.base.services().catalog.view().table_by_name(
                    tenant,
                    Layer::Silver,
                    name,
                )?;
                let is_established = table.is_some_and(|table| table.files > 0)
                    || entity.name() != name
                    || !entity.known().is_empty()
                    || entity.fields().iter().any(|def| !def.aliases.is_empty());
                if is_sampled && is_established && !entity.decisions().is_positional {
                    if entity.name() == pack && pinned.pack.name() == name {
                        name.clone_into(pack);
                    }
                    pinned_packs.push(Stored::new(pinned.files.clone(), name, None)?);
                }
            }
        }
        Ok(pinned_packs)
    }

    /// Gives new columns their native types, and keeps the types of stored columns where the
    /// inferred ones could not replace them.
    fn keep_stored_types(&self, tenant: TenantId, table: &mut Table) -> Result<(), Error> {
        let view = self.base.services().catalog.view();
        let stored = view.table_by_name(tenant, Layer::Silver, &table.name)?;
        let has_files = stored.as_ref().is_some_and(|stored| stored.files > 0);
        let schema = stored.map(|of| decode_schema(&of.name, &of.schema_ipc)).transpose()?;
        for field in &mut table.fields {
            let old = schema.as_ref().and_then(|schema| schema.field_with_name(&field.name).ok());
            field.use_native_type(old);
            let Some(old) = old.filter(|_| has_files).map(|old| old.data_type()) else { continue };
            let (&DataType::Decimal128(precision, scale), Kind::Decimal(places, digits)) =
                (old, field.kind)
            else {
                continue;
            };
            if !widens(old, &DataType::Decimal128(digits, places as i8)) {
                if places > scale.unsigned_abs()
                    || digits - places > precision - scale.unsigned_abs()
                {
                    field.remark = Some(format!(
                        "column {} keeps its type decimal({precision},{scale}); give it another \
                         name to use {}",
                        field.name, field.kind
                    ));
                }
                field.kind = Kind::Decimal(scale.unsigned_abs(), precision);
            }
        }
        Ok(())
    }
}
