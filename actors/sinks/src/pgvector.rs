//! Writes to a PostgreSQL table with a pgvector column.

use lakewright_catalog::records::Sink;
use lakewright_connector::access::SourceReach;
use lakewright_connector::aws::identity::Identity;
use lakewright_connector::aws::{Access, SETTINGS};
use lakewright_connector::postgres::{connect, describe, parse_url};
use lakewright_proto::{Error, async_impl};
use tokio_postgres::Client;

use super::{Page, Row, Store, invalid, password_in_url, unavailable};

/// IDs per page.
const PAGE: usize = 1_000;
/// The maximum dimensions that pgvector's HNSW index supports.
const INDEXED_WIDTH: usize = 2_000;

pub struct Table {
    client: Client,
    /// Quoted, with its schema if the sink names one.
    name: String,
}

fn postgres_error(e: tokio_postgres::Error) -> Error {
    unavailable(format!("PostgreSQL: {}", describe(&e)))
}

/// Returns whether a secret holds AWS settings instead of a password.
fn uses_iam(secret: &str) -> bool {
    let settings: serde_json::Value = serde_json::from_str(secret).unwrap_or_default();
    SETTINGS.iter().any(|key| settings.get(*key).is_some())
}

impl Table {
    pub async fn open(sink: &Sink, secret: &str, reach: &SourceReach) -> Result<Self, Error> {
        let (mut config, verify) = parse_url(&sink.url, None).map_err(invalid)?;
        if config.get_password().is_some() {
            return Err(password_in_url());
        }
        let access = uses_iam(secret).then(|| Access::from_secret(secret, sink.tenant_id, reach));
        let iam = access.transpose()?.map(|access| Identity::new(access, reach.network()));
        let client = connect(config.password(secret), &verify, iam.as_ref(), reach.network()).await;
        let name = format!("\"{}\"", sink.target.replace('.', "\".\""));
        Ok(Self { client: client.map_err(|e| unavailable(e.to_string()))?, name })
    }

    fn create_index(&self) -> String {
        format!("CREATE INDEX ON {} USING hnsw (embedding vector_cosine_ops)", self.name)
    }

    async fn exists(&self) -> Result<bool, Error> {
        let row = self.client.query_one("SELECT to_regclass($1) IS NOT NULL", &[&self.name]).await;
        row.and_then(|row| row.try_get(0)).map_err(postgres_error)
    }
}

#[async_impl]
impl Store for Table {
    async fn list(&self, prefix: &str, after: Option<&str>) -> Result<Page, Error> {
        if after.is_none() && !self.exists().await? {
            return Ok(Page::default());
        }
        let name = &self.name;
        let sql = format!(
            "SELECT id FROM {name} WHERE starts_with(id, $1) AND id > $2 ORDER BY id LIMIT {PAGE}"
        );
        let rows = self.client.query(&sql, &[&prefix, &after.unwrap_or_default()]).await;
        let ids = rows.and_then(|rows| rows.iter().map(|row| row.try_get(0)).collect());
        let ids: Vec<String> = ids.map_err(postgres_error)?;
        Ok(Page { next: ids.get(PAGE - 1).cloned(), ids })
    }

    async fn prepare(&self, width: usize) -> Result<(), Error> {
        if self.exists().await? {
            return Ok(());
        }
        let name = &self.name;
        let mut sql = format!(
            "CREATE EXTENSION IF NOT EXISTS vector;
             CREATE TABLE {name} (id text COLLATE \"C\" PRIMARY KEY, key_scope text NOT NULL,
                 source_key text NOT NULL, text text NOT NULL, embedding vector({width}) NOT NULL);"
        );
        if width <= INDEXED_WIDTH {
            sql += &self.create_index();
        }
        self.client.batch_execute(&sql).await.map_err(postgres_error)
    }

    async fn insert(&self, rows: &[Row]) -> Result<(), Error> {
        // PostgreSQL strings cannot contain NUL.
        let column = |of: fn(&Row) -> &str| -> Vec<String> {
            rows.iter().map(|row| of(row).replace('\0', "\u{fffd}")).collect()
        };
        let ids = column(|row| &row.id);
        let scopes = column(|row| &row.key_scope);
        let keys = column(|row| &row.source_key);
        let texts = column(|row| &row.text);
        let vectors: Vec<String> = rows.iter().map(|row| format!("{:?}", row.embedding)).collect();
        let sql = format!(
            "INSERT INTO {} (id, key_scope, source_key, text, embedding)
             SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[]::vector[])
             ON CONFLICT (id) DO NOTHING",
            self.name
        );
        self.client
            .execute(&sql, &[&ids, &scopes, &keys, &texts, &vectors])
            .await
            .map_err(postgres_error)?;
        Ok(())
    }

    async fn delete(&self, ids: &[String]) -> Result<(), Error> {
        let sql = format!("DELETE FROM {} WHERE id = ANY($1)", self.name);
        self.client.execute(&sql, &[&ids]).await.map(drop).map_err(postgres_error)
    }

    async fn missing_index(&self, width: usize) -> Result<Option<String>, Error> {
        // Extensions add vector index methods, so accept any that may order by distance. The
        // property is null for methods that do not report it.
        let sql = "SELECT FROM pg_index WHERE indrelid = to_regclass($1) AND indisvalid
                   AND pg_index_column_has_property(indexrelid, 1, 'distance_orderable') IS NOT FALSE";
        let name = &self.name;
        if !self.client.query(sql, &[name]).await.map_err(postgres_error)?.is_empty() {
            return Ok(None);
        }
        let remedy = if width <= INDEXED_WIDTH {
            format!("run {}", self.create_index())
        } else {
            format!(
                "pgvector indexes at most {INDEXED_WIDTH} dimensions and the model has {width}; use \
                 a smaller model, or index a halfvec or binary_quantize expression"
            )
        };
        Ok(Some(format!("table {name} has no vector index, so searches scan every row; {remedy}")))
    }
}
