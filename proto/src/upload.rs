//! The `url` with which a files connector reads an upload from the lake.

const SCHEME: &str = "upload:";

/// Returns the URL of an upload.
pub fn url_of(name: &str) -> String {
    format!("{SCHEME}{name}")
}

/// Returns the name of the upload that a URL refers to, if it refers to one.
pub fn name_in_url(url: &str) -> Option<&str> {
    url.strip_prefix(SCHEME)
}

/// Returns the name of the upload that a connector with this configuration reads, if it reads one.
pub fn name_in_config(config_json: &str) -> Option<String> {
    let config: serde_json::Value = serde_json::from_str(config_json).ok()?;
    name_in_url(config["url"].as_str()?).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{name_in_config, url_of};

    #[test]
    fn only_the_url_of_a_connector_names_its_upload() {
        let upload = json!({ "url": url_of("sales") });
        assert_eq!(name_in_config(&upload.to_string()).as_deref(), Some("sales"));
        let folder = json!({ "url": "/in", "pattern": "upload:*.csv" });
        assert_eq!(name_in_config(&folder.to_string()), None);
    }
}
