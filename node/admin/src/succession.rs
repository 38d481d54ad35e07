//! Recognizes deleted connectors, and the connectors that take their place.

use lakewright_catalog::records::{Connector, ConnectorStatus};
use serde_json::Value;

/// Returns the deletion time of a deleted connector.
pub(crate) fn deleted_at(connector: &Connector) -> Option<i64> {
    match connector.status {
        ConnectorStatus::Deleted { at } => Some(at),
        _ => None,
    }
}

/// Returns whether `old` is a deleted connector with the name and source of `new`.
pub(crate) fn is_predecessor(old: &Connector, new: &Connector) -> bool {
    deleted_at(old).is_some()
        && old.name == new.name
        && old.kind == new.kind
        && (old.reads_uploads() && new.reads_uploads()
            || is_same_source(&old.config_json, &new.config_json))
}

/// Returns whether two configurations have the same address and no conflicting location.
pub(crate) fn is_same_source(old: &str, new: &str) -> bool {
    let [old, new] = [old, new].map(|json| serde_json::from_str::<Value>(json).unwrap_or_default());
    let was = location(&old);
    let is = location(&new);
    address(&old) == address(&new)
        && was.into_iter().zip(is).all(|(was, is)| was.is_none() || is.is_none() || was == is)
}

/// Returns the AWS account, region and endpoints. Omitted ones are unknown.
pub(crate) fn location(config: &Value) -> [Option<&str>; 4] {
    let [role, region, storage, service] =
        ["role_arn", "region", "endpoint", "endpoint_url"].map(|setting| config[setting].as_str());
    [role.and_then(|arn| arn.split(':').nth(4)), region, storage, service]
}

/// Returns the settings that identify a connector's source, without a URL's user and options.
fn address(config: &Value) -> [String; 4] {
    ["url", "queue_url", "kinesis_stream", "tap"].map(|setting| {
        let text = config[setting].as_str().unwrap_or_default().trim_end_matches('/');
        let url = reqwest::Url::from_file_path(text).or_else(|()| reqwest::Url::parse(text));
        let Ok(url) = url else { return text.to_owned() };
        let default_port = url.scheme().starts_with("postgres").then_some(5432);
        format!("{:?}", (url.host_str(), url.port().or(default_port), url.path()))
    })
}

#[cfg(test)]
mod tests {
    //! Tests of source identity.

    use super::is_same_source;

    #[test]
    fn sources_differ_by_location_but_not_by_spelling() {
        for (setting, old, new, is_same) in [
            ("url", "/data/in/", "file:///data/in", true),
            ("url", "postgres://a@db/shop", "postgresql://b@db:5432/shop?sslmode=require", true),
            ("url", "postgres://db/shop", "postgres://db:5433/shop", false),
            ("role_arn", "arn:aws:iam::1:role/a", "arn:aws:iam::1:role/b", true),
            ("role_arn", "arn:aws:iam::1:role/a", "arn:aws:iam::2:role/a", false),
            ("region", "eu-west-1", "us-east-1", false),
        ] {
            let [old, new] = [old, new].map(|value| format!("{{{setting:?}: {value:?}}}"));
            assert_eq!(is_same_source(&old, &new), is_same, "{old} and {new}");
        }
    }
}
