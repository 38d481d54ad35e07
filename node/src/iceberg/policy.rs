//! The session policy that confines vended credentials.

use chrono::{DateTime, SecondsFormat};
use lakewright_catalog::records::TableName;
use lakewright_proto::Layer;
use lakewright_storage::paths::system_root;
use serde_json::json;

/// Returns the key prefix that a table's readers may read. A role that can query can read whole
/// layers, except for `system`, where permissions differ by table.
pub(super) fn scope(table: &TableName) -> String {
    match table.layer {
        Layer::System => system_root(table.tenant_id, &table.name),
        layer => format!("{layer}/tenant_id={}", table.tenant_id),
    }
}

/// Returns a policy that permits only reading below an S3 URL, on AWS only until `ends_us`.
pub(super) fn read_only(url: &str, role_arn: &str, is_aws: bool, ends_us: Option<i64>) -> String {
    let partition = role_arn.split(':').nth(1).filter(|p| p.starts_with("aws")).unwrap_or("aws");
    // The lake's prefix must not act as a pattern.
    let path = url
        .trim_start_matches("s3://")
        .replace('$', "${$}")
        .replace('*', "${*}")
        .replace('?', "${?}");
    let (bucket, prefix) = path.split_once('/').unwrap_or_default();
    let mut statements = vec![
        json!({
            "Action": ["s3:GetObject"],
            "Resource": [format!("arn:{partition}:s3:::{path}/*")],
        }),
        json!({
            "Action": ["s3:ListBucket"],
            "Resource": [format!("arn:{partition}:s3:::{bucket}")],
            "Condition": { "StringLike": { "s3:prefix": [format!("{prefix}/*")] } },
        }),
    ];
    if is_aws {
        // Buckets with SSE-KMS need this, but other servers may reject the action.
        statements.push(json!({
            "Action": ["kms:Decrypt"],
            "Resource": ["*"],
            "Condition": { "StringLike": { "kms:ViaService": ["s3.*"] } },
        }));
    }
    for statement in &mut statements {
        statement["Effect"] = "Allow".into();
        // SeaweedFS denies every request under this condition.
        if let Some(end) = ends_us.filter(|_| is_aws).and_then(DateTime::from_timestamp_micros) {
            let end = end.to_rfc3339_opts(SecondsFormat::Secs, true);
            statement["Condition"]["DateLessThan"] = json!({ "aws:CurrentTime": end });
        }
    }
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string()
}

#[cfg(test)]
mod tests {
    use super::read_only;

    #[test]
    fn policy_uses_the_roles_partition_and_a_literal_prefix() {
        let policy = read_only("s3://lake/a*$/gold", "arn:aws-cn:iam::1:role/r", true, None);
        assert!(policy.contains(r#"["arn:aws-cn:s3:::lake/a${*}${$}/gold/*"]"#), "{policy}");
        assert!(policy.contains("kms:ViaService"));
    }

    #[test]
    fn every_permission_ends_with_the_token() {
        let policy = read_only("s3://lake/gold", "arn:aws:iam::1:role/r", true, Some(61_500_000));
        let condition = r#""DateLessThan":{"aws:CurrentTime":"1970-01-01T00:01:01Z"}"#;
        assert_eq!(policy.matches(condition).count(), policy.matches("Allow").count());
    }
}
