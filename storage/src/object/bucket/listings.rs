//! Limits the pages of a bucket listing before `object_store` parses them.
//!
//! A tenant can choose the server of a source, and the time and memory that `object_store`'s XML
//! parser needs grow with a document's attributes (RUSTSEC-2026-0194 and RUSTSEC-2026-0195).

use futures::TryStreamExt as _;
use object_store::client::{HttpError, HttpErrorKind, HttpRequest, HttpResponse};

/// S3's largest page, of 1,000 long keys with every character escaped, has about 7 MB.
const MAX_BYTES: usize = 32 << 20;
/// A page has only a few attributes, but a key such as `day='1'` can look like one.
const MAX_ATTRIBUTES: usize = 20_000;

/// Returns whether a request asks for a page of a listing.
pub(super) fn is_listing(request: &HttpRequest) -> bool {
    request.uri().query().is_some_and(|query| query.split('&').any(|pair| pair == "list-type=2"))
}

/// Reads a page, and returns it if it is within the limits.
pub(super) async fn limited(page: HttpResponse) -> Result<HttpResponse, HttpError> {
    let exceeded = |limit: String| {
        let message = format!("a page of the bucket's listing has more than {limit}");
        HttpError::new(HttpErrorKind::Decode, std::io::Error::other(message))
    };
    let (head, body) = page.into_parts();
    let mut chunks = body.bytes_stream();
    let mut xml = Vec::new();
    while let Some(chunk) = chunks.try_next().await? {
        if xml.len() + chunk.len() > MAX_BYTES {
            return Err(exceeded(format!("{} MiB", MAX_BYTES >> 20)));
        }
        xml.extend_from_slice(&chunk);
    }
    let values = xml.split(|byte| *byte == b'=').skip(1);
    let quoted = values.filter(|value| matches!(value.trim_ascii_start(), [b'"' | b'\'', ..]));
    if quoted.count() > MAX_ATTRIBUTES {
        return Err(exceeded(format!("{MAX_ATTRIBUTES} XML attributes")));
    }
    Ok(HttpResponse::from_parts(head, xml.into()))
}

#[cfg(test)]
mod tests {
    //! Oversized pages are refused.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::object::Store;
    use crate::object::bucket::mock_s3::MockS3;
    use crate::object::bucket::s3;

    /// Lists a bucket whose only page has these attributes on its root element.
    async fn list(attributes: String) -> Result<usize, String> {
        let page = format!(
            "<ListBucketResult {attributes}><Contents><Key>day='1'/a.csv</Key><Size>1</Size>\
             <LastModified>2026-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>"
        );
        let server = MockS3::start(move |_| (200, page.clone())).await;
        let store = Store::over(s3::build(&server.config, "b").unwrap(), "b");
        let objects: Result<Vec<_>, _> = store.list("").try_collect().await;
        objects.map(|objects| objects.len()).map_err(|e| e.to_string())
    }

    #[tokio::test]
    async fn a_page_beyond_a_limit_is_refused() {
        assert_eq!(list("xmlns=\"s3\"".to_owned()).await, Ok(1));
        let many: Vec<_> = (0..=MAX_ATTRIBUTES).map(|n| format!("xmlns:n{n} = 's3'")).collect();
        let error = list(many.join(" ")).await.unwrap_err();
        assert!(error.contains("more than 20000 XML attributes"), "{error}");
        let error = list(" ".repeat(MAX_BYTES)).await.unwrap_err();
        assert!(error.contains("more than 32 MiB"), "{error}");
    }
}
