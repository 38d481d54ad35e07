//! Detects bucket lifecycle rules that would delete or archive the lake's files.

use aws_sdk_s3::Client;
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_s3::types::{
    BucketVersioningStatus, ExpirationStatus, IntelligentTieringConfiguration,
    IntelligentTieringStatus, LifecycleRule, TransitionStorageClass as Class,
};
use lakewright_proto::{Error, ErrorCode};

use super::cause::root_cause;

/// Maximum pages to list. A bucket has at most 1,000 configurations.
const PAGES: usize = 100;

/// The lake's location in a bucket.
pub(crate) struct Lake<'a> {
    pub bucket: &'a str,
    /// The key prefix without leading or trailing slashes. May be empty.
    pub prefix: &'a str,
}

/// A rule's filter.
struct Scope<'a> {
    prefix: &'a str,
    tagged: bool,
}

/// Non-fatal findings about the rules.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Findings {
    /// Warnings to log.
    pub warnings: Vec<String>,
    /// The rule that moves the lake's files to Intelligent-Tiering, where archiving is optional.
    pub tiered_by: Option<String>,
}

/// Checks the bucket's rules. Returns warnings, or an error for a harmful rule.
pub(crate) async fn check(client: &Client, lake: &Lake<'_>) -> Result<Vec<String>, Error> {
    let rules = match client.get_bucket_lifecycle_configuration().bucket(lake.bucket).send().await {
        Ok(response) => response.rules.unwrap_or_default(),
        Err(e) => {
            return Ok(unreadable_warning(
                lake,
                "lifecycle rules",
                "s3:GetLifecycleConfiguration",
                &e,
            )
            .into_iter()
            .collect());
        }
    };
    let Findings { mut warnings, tiered_by } = lake.check_rules(&rules)?;
    let Some(rule) = tiered_by else { return Ok(warnings) };
    let mut next = None;
    for _ in 0..PAGES {
        let page = client
            .list_bucket_intelligent_tiering_configurations()
            .bucket(lake.bucket)
            .set_continuation_token(next)
            .send()
            .await;
        match page {
            Ok(page) => {
                warnings.extend(
                    lake.check_tiering(&rule, page.intelligent_tiering_configuration_list())?,
                );
                next = page.next_continuation_token.filter(|_| page.is_truncated == Some(true));
            }
            Err(e) => {
                warnings.extend(unreadable_warning(
                    lake,
                    "Intelligent-Tiering configurations",
                    "s3:GetIntelligentTieringConfiguration",
                    &e,
                ));
                next = None;
            }
        }
        if next.is_none() {
            break;
        }
    }
    Ok(warnings)
}

/// Returns the state of versioning, or `None` if it was never enabled.
pub(crate) async fn versioning(
    client: &Client,
    bucket: &str,
) -> Result<Option<BucketVersioningStatus>, Error> {
    let e = match client.get_bucket_versioning().bucket(bucket).send().await {
        Ok(response) => return Ok(response.status),
        Err(e) => e,
    };
    let code = match e.raw_response().map(|response| response.status().as_u16()) {
        // The server does not implement versioning.
        Some(501) => return Ok(None),
        Some(401 | 403) => ErrorCode::PermissionDenied,
        _ => ErrorCode::Unavailable,
    };
    let cause = e.code().map_or_else(|| root_cause(&e), str::to_owned);
    let message = format!(
        "cannot check the versioning of bucket {bucket} ({cause}), so it may keep expired and \
         erased data; the check needs s3:GetBucketVersioning"
    );
    Err(Error::new(code, message))
}

/// Returns a warning if the bucket keeps deleted and replaced objects indefinitely.
pub(crate) async fn versioning_warning(
    client: &Client,
    lake: &Lake<'_>,
) -> Result<Option<String>, Error> {
    if versioning(client, lake.bucket).await? != Some(BucketVersioningStatus::Enabled) {
        return Ok(None);
    }
    let rules = client.get_bucket_lifecycle_configuration().bucket(lake.bucket).send().await;
    let expires =
        rules.ok().and_then(|configuration| configuration.rules).unwrap_or_default().iter().any(
            |rule| {
                let scope = scope_of(rule);
                *rule.status() == ExpirationStatus::Enabled
                    && rule.noncurrent_version_expiration().is_some()
                    && !scope.tagged
                    && lake.root().starts_with(scope.prefix)
            },
        );
    Ok((!expires).then(|| {
        format!(
            "bucket {} has versioning enabled, so it keeps expired and erased data, and files \
             are not moved to cheaper storage classes; add a lifecycle rule with \
             NoncurrentVersionExpiration for {:?}",
            lake.bucket,
            lake.root()
        )
    }))
}

/// Returns a warning if rules cannot be read, for example because the store does not support them
/// or access is denied. A bucket without rules needs no warning.
fn unreadable_warning<E, R>(
    lake: &Lake<'_>,
    what: &str,
    permission: &str,
    e: &SdkError<E, R>,
) -> Option<String>
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
    R: std::fmt::Debug,
{
    let code = e.code().map_or_else(|| root_cause(e), str::to_owned);
    let is_none = code.starts_with("NoSuch") && code != "NoSuchBucket";
    (!is_none).then(|| {
        format!(
            "cannot read the {what} of bucket {} ({code}); grant {permission} if the store \
             supports it, or check that none deletes or archives objects under {:?}",
            lake.bucket, lake.prefix
        )
    })
}

impl Lake<'_> {
    pub(crate) fn root(&self) -> String {
        if self.prefix.is_empty() { String::new() } else { format!("{}/", self.prefix) }
    }

    /// Returns whether a rule's prefix overlaps the lake's.
    fn overlaps(&self, scope: &Scope<'_>) -> bool {
        let lake_root = self.root();
        lake_root.starts_with(scope.prefix) || scope.prefix.starts_with(&lake_root)
    }

    /// Rejects rules that delete or archive lake files. Rules with a tag filter only cause a
    /// warning, because Lakewright does not tag objects.
    pub(crate) fn check_rules(&self, rules: &[LifecycleRule]) -> Result<Findings, Error> {
        let mut findings = Findings::default();
        for rule in rules.iter().filter(|r| *r.status() == ExpirationStatus::Enabled) {
            let scope = scope_of(rule);
            if !self.overlaps(&scope) {
                continue;
            }
            let name = format!(
                "lifecycle rule {:?} of bucket {}",
                rule.id().unwrap_or("without id"),
                self.bucket
            );
            let classes = || rule.transitions().iter().filter_map(|t| t.storage_class());
            let deletes =
                rule.expiration().is_some_and(|e| e.days().is_some() || e.date().is_some());
            let (does, so) = if deletes {
                (
                    "expires objects".to_owned(),
                    "it would delete files that tables still use; remove or narrow the rule, \
                     as Lakewright manages retention itself",
                )
            } else if let Some(class) =
                classes().find(|class| matches!(class, Class::Glacier | Class::DeepArchive))
            {
                let so = "queries and merges cannot read archived files; remove or narrow the rule, or \
                     use an instant-access class such as STANDARD_IA or GLACIER_IR, then restore \
                     and copy back any archived files";
                (format!("moves objects to {}", class.as_str()), so)
            } else {
                if classes().any(|class| *class == Class::IntelligentTiering) && !scope.tagged {
                    findings.tiered_by = Some(name);
                }
                continue;
            };
            findings.warnings.extend(self.fault(&format!("{name} {does}"), &scope, so)?);
        }
        Ok(findings)
    }

    /// Checks Intelligent-Tiering configurations, which can archive files that are unread for
    /// months. `rule` is the rule that moves lake files to that class.
    pub(crate) fn check_tiering(
        &self,
        rule: &str,
        configurations: &[IntelligentTieringConfiguration],
    ) -> Result<Vec<String>, Error> {
        let mut warnings = Vec::new();
        for configuration in configurations.iter().filter(|c| {
            *c.status() == IntelligentTieringStatus::Enabled && !c.tierings().is_empty()
        }) {
            let filter = configuration.filter();
            let and = configuration.filter().and_then(|f| f.and());
            let scope = Scope {
                prefix: filter
                    .and_then(|f| f.prefix())
                    .or(and.and_then(|a| a.prefix()))
                    .unwrap_or(""),
                tagged: filter.is_some_and(|f| f.tag().is_some())
                    || and.is_some_and(|a| !a.tags().is_empty()),
            };
            if self.overlaps(&scope) {
                let does = format!(
                    "Intelligent-Tiering configuration {:?} of bucket {} archives objects",
                    configuration.id(),
                    self.bucket
                );
                let so = format!(
                    "{rule} moves files to Intelligent-Tiering, and archived files cannot be \
                     read until restored; remove or narrow the rule or the configuration \
                     (Intelligent-Tiering is safe without archive tiers)"
                );
                warnings.extend(self.fault(&does, &scope, &so)?);
            }
        }
        Ok(warnings)
    }

    fn fault(&self, does: &str, scope: &Scope<'_>, so: &str) -> Result<Option<String>, Error> {
        let text = format!(
            "{does} under {:?}, which overlaps the lake's prefix {:?}",
            scope.prefix,
            self.root()
        );
        if scope.tagged {
            return Ok(Some(format!(
                "{text}; this affects only tagged objects, so do not add the tag to the \
                 lake's files"
            )));
        }
        Err(Error::new(ErrorCode::InvalidArgument, format!("{text}: {so}")))
    }
}

fn scope_of(rule: &LifecycleRule) -> Scope<'_> {
    let filter = rule.filter();
    let and = filter.and_then(|f| f.and());
    #[expect(deprecated, reason = "old buckets still carry the prefix on the rule itself")]
    let on_rule = rule.prefix();
    Scope {
        prefix: filter
            .and_then(|f| f.prefix())
            .or(and.and_then(|a| a.prefix()))
            .or(on_rule)
            .unwrap_or(""),
        tagged: filter.is_some_and(|f| f.tag().is_some())
            || and.is_some_and(|a| !a.tags().is_empty()),
    }
}

#[cfg(test)]
mod tests {
    //! Only rules that delete or archive lake files are rejected.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use aws_sdk_s3::types::{
        IntelligentTieringAccessTier as Tier, IntelligentTieringFilter, LifecycleExpiration,
        LifecycleRuleFilter, Tag, Tiering, Transition,
    };

    use super::*;
    use crate::object::Store;
    use crate::object::bucket::mock_s3::{MockS3, fault};

    const LAKE: Lake<'static> = Lake { bucket: "b", prefix: "lake" };

    fn tag() -> Tag {
        Tag::builder().key("k").value("v").build().unwrap()
    }

    /// Returns an enabled rule that filters by `prefix`, or by tag if it is `None`.
    fn rule(prefix: Option<&str>, days: Option<i32>, class: Option<Class>) -> LifecycleRule {
        let filter = match prefix {
            Some(prefix) => LifecycleRuleFilter::builder().prefix(prefix),
            None => LifecycleRuleFilter::builder().tag(tag()),
        };
        let rule = LifecycleRule::builder()
            .id("r1")
            .filter(filter.build())
            .status(ExpirationStatus::Enabled);
        let rule = rule.set_transitions(
            class.map(|class| vec![Transition::builder().days(30).storage_class(class).build()]),
        );
        rule.expiration(LifecycleExpiration::builder().set_days(days).build()).build().unwrap()
    }

    #[test]
    fn rules_that_expire_or_archive_our_files_are_refused() {
        let below = [
            ("", true),
            ("lake/", true),
            ("lake/bronze/", true),
            ("la", true),
            ("other/", false),
            ("lakes/", false),
        ];
        for (prefix, refused) in below {
            assert_eq!(
                LAKE.check_rules(&[rule(Some(prefix), Some(30), None)]).is_err(),
                refused,
                "{prefix}"
            );
            for class in [Class::Glacier, Class::DeepArchive] {
                let checked = LAKE.check_rules(&[rule(Some(prefix), None, Some(class.clone()))]);
                assert_eq!(checked.is_err(), refused, "{prefix} {class}");
                if let Err(e) = checked {
                    assert!(
                        e.message.contains("\"r1\"")
                            && e.message.contains(class.as_str())
                            && e.message.contains("GLACIER_IR"),
                        "{e}"
                    );
                }
            }
        }
        let mut off = rule(Some(""), Some(1), Some(Class::Glacier));
        off.status = ExpirationStatus::Disabled;
        let harmless = [Class::GlacierIr, Class::StandardIa, Class::OnezoneIa]
            .map(|class| rule(Some(""), None, Some(class)));
        assert_eq!(
            LAKE.check_rules(&[off, rule(Some(""), None, None)]).unwrap(),
            Findings::default()
        );
        assert_eq!(LAKE.check_rules(&harmless).unwrap(), Findings::default());
        for limited in [rule(None, Some(1), None), rule(None, None, Some(Class::Glacier))] {
            assert_eq!(LAKE.check_rules(&[limited]).unwrap().warnings.len(), 1);
        }
    }

    #[test]
    fn intelligent_tiering_is_refused_where_it_archives() {
        let tiering = |prefix: &str, on: bool| {
            let status = if on {
                IntelligentTieringStatus::Enabled
            } else {
                IntelligentTieringStatus::Disabled
            };
            let filter = IntelligentTieringFilter::builder().prefix(prefix).build();
            let archive =
                Tiering::builder().days(90).access_tier(Tier::ArchiveAccess).build().unwrap();
            IntelligentTieringConfiguration::builder()
                .id("t1")
                .filter(filter)
                .status(status)
                .tierings(archive)
                .build()
                .unwrap()
        };
        let findings =
            LAKE.check_rules(&[rule(Some(""), None, Some(Class::IntelligentTiering))]).unwrap();
        let moved = findings.tiered_by.unwrap();
        assert_eq!(
            LAKE.check_tiering(&moved, &[tiering("", false), tiering("other/", true)]).unwrap(),
            Vec::<String>::new()
        );
        let e = LAKE.check_tiering(&moved, &[tiering("lake/silver/", true)]).unwrap_err();
        assert!(e.message.contains("\"t1\"") && e.message.contains("\"r1\""), "{e}");
    }

    /// Opens a store against a mock bucket with the given responses.
    async fn start(
        lifecycle: (u16, String),
        tiering: (u16, String),
    ) -> (Result<(), Error>, Vec<String>) {
        let put = std::sync::atomic::AtomicBool::new(false);
        let server = MockS3::start(move |request| match request {
            a if a.contains("?lifecycle") => lifecycle.clone(),
            a if a.contains("?intelligent-tiering") => tiering.clone(),
            a if a.contains("?delete") => {
                (200, "<DeleteResult><Deleted><Key>probe</Key></Deleted></DeleteResult>".to_owned())
            }
            // The probe puts one key twice.
            a if a.starts_with("PUT") && put.swap(true, std::sync::atomic::Ordering::Relaxed) => {
                fault(412, "PreconditionFailed")
            }
            _ => (200, String::new()),
        })
        .await;
        let opened = Store::open(&server.config).await.map(drop).map_err(Error::from);
        let requests = server.requests.lock().clone();
        (opened, requests)
    }

    #[tokio::test]
    async fn opening_a_store_checks_the_bucket_rules() {
        let moves = |class: &str| {
            let rule = format!(
                "<Rule><ID>old</ID><Filter><Prefix></Prefix></Filter><Status>Enabled</Status><Transition><Days>9</Days><StorageClass>{class}\
             </StorageClass></Transition></Rule>"
            );
            (200, format!("<LifecycleConfiguration>{rule}</LifecycleConfiguration>"))
        };
        let tiers = |inner: &str| {
            let open = "<ListBucketIntelligentTieringConfigurationsOutput>";
            let close = "</ListBucketIntelligentTieringConfigurationsOutput>";
            (200, format!("{open}<IsTruncated>false</IsTruncated>{inner}{close}"))
        };
        let archives = "<IntelligentTieringConfiguration><Id>cold</Id><Status>Enabled</Status><Tiering><AccessTier>ARCHIVE_ACCESS</AccessTier>\
                    <Days>90</Days></Tiering></IntelligentTieringConfiguration>";
        let (refused, _) = start(moves("DEEP_ARCHIVE"), tiers("")).await;
        assert!(
            refused
                .unwrap_err()
                .message
                .contains("lifecycle rule \"old\" of bucket b moves objects to DEEP_ARCHIVE")
        );
        let (refused, _) = start(moves("INTELLIGENT_TIERING"), tiers(archives)).await;
        assert!(
            refused
                .unwrap_err()
                .message
                .contains("configuration \"cold\" of bucket b archives objects")
        );
        let (good, requests) = start(moves("INTELLIGENT_TIERING"), tiers("")).await;
        good.unwrap();
        assert!(requests.iter().any(|a| a.contains("?intelligent-tiering")), "{requests:?}");
        // Missing, forbidden and unsupported configurations are not errors.
        for response in [
            fault(404, "NoSuchLifecycleConfiguration"),
            fault(403, "AccessDenied"),
            fault(501, "NotImplemented"),
        ] {
            start(response.clone(), tiers("")).await.0.unwrap();
            start(moves("INTELLIGENT_TIERING"), response).await.0.unwrap();
        }
    }
}
