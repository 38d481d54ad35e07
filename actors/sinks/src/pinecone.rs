//! Writes to a namespace of a serverless Pinecone index. Other index types cannot list IDs.

use std::collections::BTreeMap;

use lakewright_catalog::records::Sink;
use lakewright_connector::access::SourceReach;
use lakewright_connector::wording::Cause;
use lakewright_proto::{Error, ErrorCode, async_impl};
use reqwest::{Method, RequestBuilder};
use serde_json::Value;

use super::http::{Endpoint, call, json};
use super::{Page, Row, Store};

const API_VERSION: &str = "2026-07";
/// Pinecone allows 2 MB per request and 40 KB of metadata per record.
const REQUEST_BYTES: usize = 1_900_000;
const METADATA_BYTES: usize = 40_000;
/// An ID prefix that matches no row.
const PROBE: &str = "lw-";

/// An index that was created with a schema accepts only the documents API.
#[derive(Clone, Copy)]
enum Api {
    Vectors,
    Documents,
}

pub struct Namespace {
    endpoint: Endpoint,
    name: String,
    key: String,
    api: Api,
}

impl Namespace {
    /// Connects, and detects which API the index accepts.
    pub async fn open(sink: &Sink, key: &str, reach: &SourceReach) -> Result<Self, Error> {
        let endpoint = Endpoint::new(&sink.url, reach)?;
        let name = sink.target.clone();
        let key = key.to_owned();
        let vectors = Self { endpoint, name, key, api: Api::Vectors };
        match vectors.list(PROBE, None).await {
            Err(e)
                if e.code == ErrorCode::InvalidArgument
                    && Cause::DocumentIndex.is_in(&e.message) =>
            {
                Ok(Self { api: Api::Documents, ..vectors })
            }
            listed => listed.map(|_| vectors),
        }
    }

    fn request(&self, method: Method, operation: &str) -> RequestBuilder {
        let path = match self.api {
            Api::Vectors => format!("vectors/{operation}"),
            Api::Documents => format!("namespaces/{}/documents/{operation}", self.name),
        };
        let request = self.endpoint.request(method, &path).header("api-key", &self.key);
        request.header("x-pinecone-api-version", API_VERSION)
    }

    /// Posts a request with one field, whose value is already encoded.
    async fn write(&self, operation: &str, field: &str, value: &str) -> Result<(), Error> {
        let body = match self.api {
            Api::Vectors => format!(r#"{{"namespace":"{}","{field}":{value}}}"#, self.name),
            Api::Documents => format!(r#"{{"{field}":{value}}}"#),
        };
        call::<Value>(self.request(Method::POST, operation).body(body)).await.map(drop)
    }
}

impl Api {
    /// Returns the names of the record list and of a record's ID.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Vectors => ("vectors", "id"),
            Self::Documents => ("documents", "_id"),
        }
    }

    /// Encodes a row. Text that exceeds the metadata limit is replaced by `text_too_long`.
    fn record(
        self,
        Row { id, key_scope, source_key, text, embedding }: &Row,
    ) -> Result<String, Error> {
        let keys =
            format!(r#""key_scope":{},"source_key":{}"#, json(key_scope)?, json(source_key)?);
        let mut fields = format!(r#"{keys},"text":{}"#, json(text)?);
        if fields.len() > METADATA_BYTES {
            fields = format!(r#"{keys},"text_too_long":true"#);
        }
        let vector = json(embedding)?;
        Ok(match self {
            Self::Vectors => {
                format!(r#"{{"id":"{id}","values":{vector},"metadata":{{{fields}}}}}"#)
            }
            Self::Documents => format!(r#"{{"_id":"{id}","embedding":{vector},{fields}}}"#),
        })
    }
}

#[async_impl]
impl Store for Namespace {
    async fn list(&self, prefix: &str, after: Option<&str>) -> Result<Page, Error> {
        let mut query = BTreeMap::from([("prefix", prefix)]);
        let page: Value = match self.api {
            Api::Vectors => {
                query.insert("namespace", &self.name);
                query.extend(after.map(|token| ("paginationToken", token)));
                call(self.request(Method::GET, "list").query(&query)).await?
            }
            Api::Documents => {
                query.extend(after.map(|token| ("pagination_token", token)));
                match call(self.request(Method::POST, "list").body(json(&query)?)).await {
                    // The namespace is part of the path and does not exist before the first upsert.
                    Err(e) if e.code == ErrorCode::NotFound => Value::Null,
                    page => page?,
                }
            }
        };
        let text = |value: &Value| value.as_str().filter(|s| !s.is_empty()).map(str::to_owned);
        let (list, id) = self.api.names();
        let ids =
            page[list].as_array().into_iter().flatten().filter_map(|record| text(&record[id]));
        Ok(Page { ids: ids.collect(), next: text(&page["pagination"]["next"]) })
    }

    /// Does nothing, because the first upsert creates the namespace.
    async fn prepare(&self, _: usize) -> Result<(), Error> {
        Ok(())
    }

    async fn insert(&self, rows: &[Row]) -> Result<(), Error> {
        let records: Vec<String> =
            rows.iter().map(|row| self.api.record(row)).collect::<Result<_, _>>()?;
        let largest = records.iter().map(String::len).max().unwrap_or(1);
        for some in records.chunks((REQUEST_BYTES / largest).max(1)) {
            self.write("upsert", self.api.names().0, &format!("[{}]", some.join(","))).await?;
        }
        Ok(())
    }

    async fn delete(&self, ids: &[String]) -> Result<(), Error> {
        self.write("delete", "ids", &json(&ids)?).await
    }
}
