//! Names of Glue databases and tables. Athena supports no punctuation other than `_`.

use lakewright_proto::Layer;
use lakewright_storage::paths::is_name_letter;
use sha2::{Digest as _, Sha256};

/// Redshift's limit for identifiers, which is lower than Glue's.
const MAX_NAME_BYTES: usize = 127;
/// Leaves room for the longest slug and layer.
const MAX_PREFIX_BYTES: usize = 24;

/// Returns the reason why a database prefix is invalid, if it is.
pub fn check_prefix(prefix: &str) -> Option<String> {
    let is_valid =
        prefix.len() <= MAX_PREFIX_BYTES && prefix.is_ascii() && prefix.chars().all(is_allowed);
    (!is_valid)
        .then(|| format!("use at most {MAX_PREFIX_BYTES} lower-case letters, digits and '_'"))
}

/// Returns the name of a tenant's database for one layer. Different slugs get different names.
pub fn database(prefix: &str, slug: &str, layer: Layer) -> String {
    let is_ambiguous = slug.replace('-', "_").contains("__");
    let tenant = if is_ambiguous { hashed(slug) } else { slug.replace('-', "__") };
    format!("{prefix}{tenant}_{layer}")
}

/// Returns a table's name in Glue.
pub fn table(name: &str) -> String {
    if name.len() <= MAX_NAME_BYTES && name.chars().all(is_allowed) {
        name.to_owned()
    } else {
        hashed(name)
    }
}

fn is_allowed(c: char) -> bool {
    is_name_letter(c) || c.is_ascii_digit() || c == '_'
}

/// Replaces unsupported characters, and appends a hash to keep the name unique.
fn hashed(name: &str) -> String {
    let suffix = format!("___{}", hex::encode(&Sha256::digest(name)[..6]));
    let mut stem = name.replace(|c| !is_allowed(c), "_");
    stem.truncate(stem.floor_char_boundary(MAX_NAME_BYTES - suffix.len()));
    stem + suffix.as_str()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn similar_slugs_get_different_databases() {
        let slugs = ["a_b", "a-b", "a__b", "a--b", "a-_b", "a_-b", "a___b", "a", "a-", "a_", "a__"];
        let names: BTreeSet<_> = slugs.iter().map(|s| database("lw_", s, Layer::Gold)).collect();
        assert_eq!(names.len(), slugs.len());
        assert!(names.iter().all(|name| name.chars().all(is_allowed)));
        assert!(names.contains("lw_a_b_gold") && names.contains("lw_a__b_gold"));
    }

    #[test]
    fn names_fit_redshift() {
        let prefix = "p".repeat(MAX_PREFIX_BYTES);
        let slug = format!("{}a", "a-".repeat(31));
        assert!(database(&prefix, &slug, Layer::Platinum).len() <= MAX_NAME_BYTES);
        let long = table(&"表".repeat(60));
        let longer = table(&"表".repeat(61));
        assert!(long.len() <= MAX_NAME_BYTES && long != longer);
        assert_ne!(table("a.b"), table("a-b"));
        assert_eq!(table("deal__changes"), "deal__changes");
    }
}
