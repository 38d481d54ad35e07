//! Describes a tenant's tables and their column lineage as OpenLineage datasets.

use arrow_schema::{DataType, Schema};
use lakewright_actors::services::Services;
use lakewright_catalog::records::LineageTable;
use lakewright_proto::{Error, Layer, TenantId};
use lakewright_query::marts::{ColumnLineage, Origin, Origins, Role, stored_table};
use lakewright_query::{QueryEngine, QuerySession};
use serde_json::{Map, Value, json};
use uuid::Uuid;

use super::event::Facet;

/// Returns the Glue catalog's ARN and `table/DATABASE/TABLE` for a tenant slug, layer and table.
pub type GlueName = dyn Fn(&str, Layer, &str) -> (String, String) + Send + Sync;

/// What is needed to describe the jobs and tables of one tenant.
pub(super) struct Context<'a> {
    services: &'a Services,
    glue: Option<&'a GlueName>,
    pub engine: &'a QueryEngine,
    pub session: QuerySession,
    pub namespace: String,
}

/// Change tables and the days of a mart count as their base table, which keeps the graph connected.
fn name_of(layer: Layer, name: &str) -> String {
    format!("{layer}.{}", stored_table(layer, name))
}

fn type_name(kind: &DataType) -> String {
    match kind {
        DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View => "text".into(),
        DataType::Binary | DataType::LargeBinary | DataType::BinaryView => "bytea".into(),
        DataType::Int32 => "integer".into(),
        DataType::Int64 => "bigint".into(),
        DataType::Float64 => "double precision".into(),
        DataType::Time64(_) => "time".into(),
        DataType::Interval(_) => "interval".into(),
        DataType::Date32 => "date".into(),
        DataType::Timestamp(_, Some(_)) => "timestamptz".into(),
        DataType::Timestamp(_, None) => "timestamp".into(),
        DataType::Decimal128(precision, scale) => format!("numeric({precision},{scale})"),
        DataType::List(item) => format!("{}[]", type_name(item.data_type())),
        other => other.to_string().to_lowercase(),
    }
}

fn schema_facet(schema: &Schema) -> Value {
    let fields = schema.fields().iter().zip(1u32..).map(|(field, at)| {
        json!({ "name": field.name(), "type": type_name(field.data_type()), "ordinal_position": at })
    });
    json!({ "fields": fields.collect::<Vec<_>>() })
}

fn subtype(role: Role) -> &'static str {
    match role {
        Role::Identity => "IDENTITY",
        Role::Transformation => "TRANSFORMATION",
        Role::Aggregation => "AGGREGATION",
        Role::Conditional => "CONDITIONAL",
        Role::Window => "WINDOW",
        Role::Filter => "FILTER",
        Role::Join => "JOIN",
        Role::GroupBy => "GROUP_BY",
        Role::Sort => "SORT",
    }
}

impl<'a> Context<'a> {
    pub fn new(
        services: &'a Services,
        engine: &'a QueryEngine,
        tenant: TenantId,
        glue: Option<&'a GlueName>,
    ) -> Result<Self, Error> {
        let session = engine.session(tenant, None)?;
        let cluster = services.catalog.view().public_id(&services.cluster)?;
        let namespace = format!("lakewright://{cluster}/{}", session.catalog_name());
        Ok(Self { services, glue, engine, session, namespace })
    }

    /// Returns a run ID that is the same for each delivery attempt.
    pub fn run_id(&self, job: &str, at: i64) -> Uuid {
        Uuid::new_v5(&self.session.tenant().0, format!("{job}/{at}").as_bytes())
    }

    /// Describes a table. One that does not exist has only a name.
    pub fn dataset(&self, layer: Layer, name: &str) -> Result<Value, Error> {
        let mut dataset = json!({ "namespace": self.namespace, "name": name_of(layer, name) });
        let name = stored_table(layer, name);
        let slug = self.session.catalog_name();
        let table =
            self.services.catalog.view().table_by_name(self.session.tenant(), layer, name)?;
        if table.is_none() {
            return Ok(dataset);
        }
        let facets = &mut dataset["facets"];
        let schema = self.session.table_schema(layer, name)?;
        Facet::SCHEMA.add(facets, schema_facet(&schema));
        Facet::STORAGE.add(facets, json!({ "storageLayer": "iceberg", "fileFormat": "parquet" }));
        let lake = self.services.store.to_string();
        Facet::CATALOG.add(
            facets,
            json!({ "framework": "iceberg", "type": "rest", "name": slug, "warehouseUri": lake }),
        );
        if let Some((namespace, name)) = self.glue.map(|glue| glue(slug, layer, name)) {
            let link = json!({ "namespace": namespace, "name": name, "type": "TABLE" });
            Facet::SYMLINKS.add(facets, json!({ "identifiers": [link] }));
        }
        Ok(dataset)
    }

    /// Describes a version of a table.
    pub fn version(&self, table: &LineageTable) -> Result<Value, Error> {
        let mut dataset = self.dataset(table.layer, &table.name)?;
        Facet::VERSION
            .add(&mut dataset["facets"], json!({ "datasetVersion": table.version.to_string() }));
        Ok(dataset)
    }

    fn input_fields(&self, origins: &Origins) -> Vec<Value> {
        let origins: Vec<&Origin> = origins.iter().collect();
        let fields = origins.chunk_by(|a, b| (&a.table, &a.column) == (&b.table, &b.column));
        let fields = fields.map(|same| {
            let steps = same.iter().map(|origin| {
                let kind = if origin.role <= Role::Aggregation { "DIRECT" } else { "INDIRECT" };
                json!({ "type": kind, "subtype": subtype(origin.role) })
            });
            let Origin { table: (layer, table), column, .. } = same[0];
            json!({
                "namespace": self.namespace,
                "name": name_of(*layer, table),
                "field": column,
                "transformations": steps.collect::<Vec<_>>(),
            })
        });
        fields.collect()
    }

    /// Adds column lineage to a dataset. `describe` may say how a column is computed.
    pub fn add_columns(
        &self,
        dataset: &mut Value,
        lineage: &ColumnLineage,
        describe: impl Fn(&str) -> Option<String>,
    ) {
        let mut fields = Map::new();
        for (name, origins) in &lineage.columns {
            let roles = origins.iter().map(|origin| origin.role);
            let role = roles.clone().filter(|role| *role <= Role::Aggregation).max();
            let Some(kind) = role.or(roles.min()).map(subtype) else { continue };
            // Marquez reads only the two deprecated properties.
            let field = json!({
                "inputFields": self.input_fields(origins),
                "transformationType": kind,
                "transformationDescription": describe(name).unwrap_or_else(|| kind.to_lowercase()),
            });
            fields.insert(name.clone(), field);
        }
        let body = json!({ "fields": fields, "dataset": self.input_fields(&lineage.rows) });
        Facet::COLUMNS.add(&mut dataset["facets"], body);
    }
}
