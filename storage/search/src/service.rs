//! A client for OpenAI-compatible embedding services. The node configuration sets the URL, and each
//! index selects a model.

use std::error::Error as _;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::pack::Model;
use lakewright_storage::retry::retry_after;
use serde::Deserialize;

use super::vectors::{add, unit};

/// The timeout for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout for embedding a query, after which hybrid search falls back to keywords.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a request for passages is repeated after the delay that the service requested.
const MAX_REPEATS: usize = 3;
/// Texts per request.
const BATCH_SIZE: usize = 32;
/// A text of this many bytes fits any model, so it is never split.
const SHORT: usize = 200;
/// A text that a working service accepts. Many services return status 500 both for an input that
/// they cannot process and during an outage.
const PROBE: &str = "test";

/// A text's unit vector, or the reason why the service refused this text.
pub type Outcome = Result<Vec<f32>, String>;

/// The role of a text. Some models require a different prefix for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// An indexed passage.
    Passage,
    /// A search query.
    Query,
}

/// An embedding service client.
#[derive(Clone)]
pub struct Service {
    client: reqwest::Client,
    url: String,
    key: String,
}

impl std::fmt::Debug for Service {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "embedding service at {}", self.url)
    }
}

#[derive(Deserialize)]
struct EmbeddingResponse {
    data: Vec<Embedding>,
}

#[derive(Deserialize)]
struct Embedding {
    index: Option<usize>,
    /// JSON encoders write NaN as null.
    embedding: Option<Vec<Option<f32>>>,
}

fn service_error(why: impl Into<String>) -> Error {
    Error::new(ErrorCode::Unavailable, format!("embedding service: {}", why.into()))
}

/// Returns an error that one of the texts may have caused.
fn input_error(why: impl Into<String>) -> Error {
    Error { code: ErrorCode::InvalidArgument, ..service_error(why) }
}

impl Service {
    /// Creates a client for a base URL such as `https://api.openai.com/v1`. The key may be empty.
    pub fn new(url: &str, key: &str) -> Result<Self, Error> {
        // Following a redirect could leak the key and the texts to another host.
        let client =
            NetworkPolicy::Private.client_without_redirects().timeout(REQUEST_TIMEOUT).build();
        let client = client.map_err(|e| service_error(e.to_string()))?;
        Ok(Self { client, url: url.trim_end_matches('/').to_owned(), key: key.to_owned() })
    }

    /// Embeds a search query.
    pub async fn embed_query(&self, model: &Model, text: &str) -> Result<Vec<f32>, Error> {
        let texts = [text];
        let pending =
            tokio::time::timeout(QUERY_TIMEOUT, self.request(model, Purpose::Query, &texts));
        let vectors = pending.await.map_err(|_| service_error("the request timed out"))?;
        // Without a probe, the query cannot be assumed to be the cause.
        let vectors = vectors.map_err(|e| Error { code: ErrorCode::Unavailable, ..e })?;
        vectors.into_iter().next().ok_or_else(|| service_error("the response contains no vector"))
    }

    /// Embeds passages, in order. Fails only if the service does not work for any text.
    pub async fn embed_passages(
        &self,
        model: &Model,
        texts: &[&str],
    ) -> Result<Vec<Outcome>, Error> {
        let mut outcomes = Vec::with_capacity(texts.len());
        let mut pending: Vec<&[&str]> = texts.chunks(BATCH_SIZE).rev().collect();
        while let Some(some) = pending.pop() {
            if let [text] = some {
                outcomes.push(self.in_parts(model, text).await?);
                continue;
            }
            match self.request(model, Purpose::Passage, some).await {
                Err(e) if e.code == ErrorCode::InvalidArgument => {
                    let (first, second) = some.split_at(some.len() / 2);
                    pending.extend([second, first]);
                }
                result => outcomes.extend(result?.into_iter().map(Ok)),
            }
        }
        Ok(outcomes)
    }

    async fn embed_one(&self, model: &Model, text: &str) -> Result<Outcome, Error> {
        match self.request(model, Purpose::Passage, &[text]).await {
            Err(e) if e.code == ErrorCode::InvalidArgument => Ok(Err(e.message)),
            result => Ok(Ok(result?.concat())),
        }
    }

    /// Embeds a text. If it may be too long for the service, averages the vectors of its halves.
    fn in_parts<'a>(
        &'a self,
        model: &'a Model,
        text: &'a str,
    ) -> BoxFuture<'a, Result<Outcome, Error>> {
        let whole = async move {
            let why = match self.embed_one(model, text).await? {
                Ok(vector) => return Ok(Ok(vector)),
                Err(why) => why,
            };
            if text.len() <= SHORT {
                return match self.embed_one(model, PROBE).await? {
                    // The service may have recovered just before the probe.
                    Ok(_) => self.embed_one(model, text).await,
                    Err(why) => Err(Error::new(ErrorCode::Unavailable, why)),
                };
            }
            let (first, second) = text.split_at(text.ceil_char_boundary(text.len() / 2));
            let mut sum = Vec::new();
            for half in [first, second] {
                match self.in_parts(model, half.trim()).await? {
                    Ok(vector) => add(&mut sum, &vector),
                    Err(why) => return Ok(Err(why)),
                }
            }
            Ok(unit(sum).ok_or(why))
        };
        whole.boxed()
    }

    async fn request(
        &self,
        model: &Model,
        purpose: Purpose,
        texts: &[&str],
    ) -> Result<Vec<Vec<f32>>, Error> {
        let prefix = match purpose {
            Purpose::Passage => &model.passage,
            Purpose::Query => &model.query,
        };
        let input: Vec<String> = texts.iter().map(|text| format!("{prefix}{text}")).collect();
        let body =
            serde_json::json!({ "model": model.name, "input": input, "encoding_format": "float" });
        let mut request = self
            .client
            .post(format!("{}/embeddings", self.url))
            .header("content-type", "application/json")
            .body(body.to_string());
        if !self.key.is_empty() {
            request = request.bearer_auth(&self.key);
        }
        let response = send(request, purpose).await.map_err(|e| {
            service_error(e.source().map_or_else(|| e.to_string(), |cause| format!("{e}: {cause}")))
        })?;
        let status = response.status();
        let bytes = response.bytes().await;
        let bytes = bytes.map_err(|e| service_error(e.to_string()))?;
        if !status.is_success() {
            let detail: String = String::from_utf8_lossy(&bytes).chars().take(300).collect();
            let why = format!("HTTP {status}: {detail}");
            return Err(match status.as_u16() {
                400 | 403 | 406 | 413 | 422 | 424 | 451 | 500 => input_error(why),
                _ => service_error(why),
            });
        }
        let response: EmbeddingResponse = serde_json::from_slice(&bytes)
            .map_err(|e| service_error(format!("cannot parse the response: {e}")))?;
        in_order(response, texts.len())
    }
}

/// Sends a request, honouring a short `Retry-After`. A query falls back to keywords instead.
async fn send(
    request: reqwest::RequestBuilder,
    purpose: Purpose,
) -> reqwest::Result<reqwest::Response> {
    for _ in 0..MAX_REPEATS {
        let Some(copy) = request.try_clone().filter(|_| purpose == Purpose::Passage) else { break };
        let response = copy.send().await?;
        let header = response.headers().get("retry-after").and_then(|value| value.to_str().ok());
        match (response.status().as_u16(), header.and_then(retry_after)) {
            (429 | 503, Some(delay)) if delay <= REQUEST_TIMEOUT => tokio::time::sleep(delay).await,
            _ => return Ok(response),
        }
    }
    request.send().await
}

/// Orders the vectors by input, and checks that all are present and have the same dimensions.
fn in_order(response: EmbeddingResponse, texts: usize) -> Result<Vec<Vec<f32>>, Error> {
    let mut vectors = vec![Vec::new(); texts];
    // Some services never set `index`, and others omit it where it is 0.
    let is_numbered = response.data.iter().any(|item| item.index.is_some_and(|index| index > 0));
    for (position, Embedding { index, embedding }) in response.data.into_iter().enumerate() {
        let index = if is_numbered { index.unwrap_or(0) } else { position };
        let numbers = embedding.and_then(|all| all.into_iter().collect::<Option<Vec<f32>>>());
        let (Some(place), Some(vector)) = (vectors.get_mut(index), numbers.and_then(unit)) else {
            return Err(input_error(format!("vector {index} in the response is invalid")));
        };
        *place = vector;
    }
    let width = vectors.first().map_or(0, Vec::len);
    match vectors.iter().all(|v| v.len() == width && width > 0) {
        true => Ok(vectors),
        false => Err(input_error("the response has missing vectors or inconsistent dimensions")),
    }
}

#[cfg(test)]
mod tests {
    //! Tests the order of response items.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::in_order;

    #[test]
    fn vectors_are_assigned_by_index_or_else_by_position() {
        for (first, second, expected) in [
            ("", "", Some([1.0, -1.0])),
            (r#","index":0"#, r#","index":0"#, Some([1.0, -1.0])),
            (r#","index":null"#, r#","index":1"#, Some([1.0, -1.0])),
            (r#","index":1"#, "", Some([-1.0, 1.0])),
            (r#","index":1"#, r#","index":1"#, None),
            ("", r#","index":2"#, None),
        ] {
            let body =
                format!(r#"{{"data":[{{"embedding":[2]{first}}},{{"embedding":[-2]{second}}}]}}"#);
            let vectors = in_order(serde_json::from_str(&body).unwrap(), 2);
            assert_eq!(vectors.ok().map(|v| v.concat()), expected.map(Vec::from), "{body}");
        }
    }
}
