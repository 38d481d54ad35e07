//! The access policy for sources. Tenants configure their own connectors, so without a policy they
//! could read the node's files, use its credentials and call its private network.
//!
//! The policy is checked when a connector is created and each time it is opened. A local file is
//! checked after it is opened and before it is read, so a symlink cannot escape a tenant's
//! directories, even in a race.

use std::fs;
use std::path::{Component, Path, PathBuf};

use lakewright_proto::TenantId;
use lakewright_storage::network::{NetworkPolicy, is_local_name};
use lakewright_storage::object::{OwnBucket, StoreConfig, StoreUrl};
use reqwest::Url;

/// Placeholder for the tenant's slug. It must be the last path component, because no tenant owns
/// the parent directories and so none can place a symlink there.
pub const TENANT: &str = "{tenant}";

/// The remedy for a refused address.
pub(crate) const ALLOW_PRIVATE: &str = "the node's operator can list the host in network.private_addresses, or allow all with \
     sources.private_endpoints in cluster.toml";

/// Maximum length of a chain of dangling symlinks. Matches the Linux limit.
const MAX_LINKS: usize = 40;

/// The access policy from the node's settings. The default denies all of the node's resources.
#[derive(Clone, Debug, Default)]
pub struct SourceReach {
    /// Readable directories. Those that end in [`TENANT`] are per tenant; the rest are shared.
    pub directories: Vec<PathBuf>,
    /// The node's internal directories, which are denied regardless of `directories`.
    pub node_directories: Vec<PathBuf>,
    /// The lake's location if it is in a bucket. Sources cannot read it.
    pub lake: Option<OwnBucket>,
    /// Whether sources without credentials may use the node's.
    pub own_credentials: bool,
    /// The ARN of the node's role, if it is known.
    pub node_role: Option<String>,
    /// The ARNs of other roles that hold the node's rights.
    pub own_roles: Vec<String>,
    /// The addresses that endpoints may use.
    pub addresses: NetworkPolicy,
    /// Programs that connectors may run on this node.
    pub taps: Vec<PathBuf>,
    /// Upper bound on a source's record size limit, so that one fetch fits in the node's budget.
    pub record_bytes: usize,
}

impl SourceReach {
    /// Returns an unrestricted policy.
    pub fn everything() -> Self {
        Self {
            directories: vec![PathBuf::from("/")],
            node_directories: Vec::new(),
            lake: None,
            own_credentials: true,
            node_role: None,
            own_roles: Vec::new(),
            addresses: NetworkPolicy::Private,
            taps: Vec::new(),
            record_bytes: usize::MAX,
        }
    }

    /// Returns the policy for one tenant.
    pub fn of_tenant(&self, slug: &str) -> Self {
        let its =
            |d: &PathBuf| if d.ends_with(TENANT) { d.with_file_name(slug) } else { d.clone() };
        Self {
            directories: self.directories.iter().map(its).collect(),
            addresses: self.addresses.of_tenant(slug),
            ..self.clone()
        }
    }

    /// Returns whether a canonical path may be read.
    pub fn has(&self, real: &Path) -> bool {
        !self.is_own(real)
            && self
                .directories
                .iter()
                .map(|d| self::real(d))
                .any(|d| d.is_absolute() && real.starts_with(d))
    }

    /// Returns whether a path is inside, or contains, one of the node's internal directories.
    fn is_own(&self, real: &Path) -> bool {
        self.node_directories
            .iter()
            .map(|node_path| self::real(node_path))
            .any(|node_path| real.starts_with(&node_path) || node_path.starts_with(real))
    }

    /// Returns an error message if a local path may not be read.
    pub fn check_path(&self, path: &Path) -> Option<String> {
        let real = real(path);
        if self.is_own(&real) {
            return Some(format!("url: {} contains the node's internal files", path.display()));
        }
        if self.has(&real) {
            return None;
        }
        Some(format!(
            "url: {} is outside the allowed directories; the node's operator can add it to \
             sources.directories in cluster.toml",
            path.display()
        ))
    }

    /// Returns an error message if an endpoint may not be called.
    pub fn check_endpoint(&self, key: &str, url: &str) -> Option<String> {
        let parsed = Url::parse(url).ok();
        let host =
            parsed.as_ref().and_then(Url::host_str).unwrap_or_default().trim_end_matches('.');
        if self.addresses.lists(host) {
            return None;
        }
        let Some(parsed) = parsed.as_ref().filter(|u| u.scheme() == "https") else {
            return Some(format!("{key}: {url} is not https://; {ALLOW_PRIVATE}"));
        };
        // Names that cannot have an allowed address are rejected now, others once they resolve.
        let is_local = self.addresses == NetworkPolicy::Public && is_local_name(host);
        (is_local || !self.addresses.may_allow_url(parsed))
            .then(|| format!("{key}: {host} is a private address; {ALLOW_PRIVATE}"))
    }

    /// Returns the path of an allowed program, or an error message.
    pub fn resolve_program(&self, key: &str, name: &str) -> Result<PathBuf, String> {
        let tap = self
            .taps
            .iter()
            .find(|path| path.file_name().is_some_and(|file_name| file_name == name));
        tap.cloned().ok_or_else(|| {
            format!(
                "{key}: program {name} is not allowed on this node; the node's operator can add \
                 it to sources.taps in cluster.toml"
            )
        })
    }

    /// Returns the networks that an allowed host name may resolve to.
    pub fn network(&self) -> NetworkPolicy {
        self.addresses
    }

    /// Returns an error message if a role would give a tenant the node's rights. Such a role trusts
    /// the node whatever the external ID.
    pub fn check_role(&self, arn: &str) -> Option<String> {
        // A name is unique in its account, regardless of its path and case.
        let key = |arn: &str| {
            [arn.split(':').nth(4), arn.rsplit('/').next()]
                .map(|part| part.unwrap_or_default().trim().to_lowercase())
        };
        (!self.own_credentials
            && self
                .own_roles
                .iter()
                .chain(&self.node_role)
                .any(|node_arn| key(node_arn) == key(arn)))
        .then(|| format!("role_arn: {arn} belongs to the node; create a role for this tenant"))
    }

    /// Returns an error message if a region is not safe to use in an AWS host name.
    pub fn check_region(region: &str) -> Option<String> {
        let is_name = region.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        (!is_name).then(|| {
            format!("region: {region:?} is not a valid AWS region; use a name such as eu-central-1")
        })
    }

    /// Returns an error message if a bucket may not be read.
    pub fn check_bucket(&self, store: &StoreConfig) -> Option<String> {
        let Ok(StoreUrl::S3 { bucket, .. }) = StoreUrl::parse(&store.url) else { return None };
        // Other characters would be parsed as a different URL component.
        if !bucket.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-:".contains(&b))
            || bucket.bytes().all(|b| b == b'.')
        {
            return Some(format!(
                "url: {bucket:?} is not a valid bucket name; use only letters, digits, '.', '_' \
                 and '-'"
            ));
        }
        if let Some(endpoint) = store.endpoint.as_ref().filter(|e| e.contains(['?', '#'])) {
            return Some(format!(
                "endpoint: {endpoint:?} contains '?' or '#'; use the form https://host:port"
            ));
        }
        self.lake
            .as_ref()
            .is_some_and(|lake| lake.is_named_by(store))
            .then(|| lake_access_message(&store.url))
    }

    /// Returns an error message if sources may not fall back to the node's credentials.
    pub fn check_credentials(&self, key: &str) -> Option<String> {
        (!self.own_credentials).then(|| {
            format!(
                "{key}: missing; set it, or have the operator allow the node's credentials with \
                 sources.own_credentials in cluster.toml"
            )
        })
    }
}

/// Returns the error message for a source that points to the lake.
pub fn lake_access_message(url: &str) -> String {
    format!(
        "url: {url} points to this cluster's lake, which stores the tables of all tenants; use a \
         different bucket or prefix"
    )
}

/// Returns the external ID that the node uses to assume a tenant's roles. It is unique per tenant,
/// so one tenant cannot assume another's role.
pub fn external_id(tenant: TenantId) -> String {
    format!("lakewright-{tenant}")
}

/// Resolves the symlinks in a path, even if the target does not exist.
fn real(path: &Path) -> PathBuf {
    follow(path, MAX_LINKS)
}

fn follow(path: &Path, links: usize) -> PathBuf {
    let mut missing: Vec<Component<'_>> = Vec::new();
    let mut at = path;
    loop {
        let link =
            || Some(follow(&at.parent()?.join(fs::read_link(at).ok()?), links.checked_sub(1)?));
        if let Some(resolved) = at.canonicalize().ok().or_else(link) {
            return missing.iter().rev().fold(resolved, |p, c| match c {
                Component::ParentDir => p.parent().map(Path::to_path_buf).unwrap_or(p),
                Component::Normal(name) => p.join(name),
                _ => p,
            });
        }
        match (at.parent(), at.components().next_back()) {
            (Some(parent), Some(last)) => {
                missing.push(last);
                at = parent;
            }
            _ => return path.to_path_buf(),
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests that sources cannot bypass the access policy.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::fs;
    use std::os::unix::fs::symlink;

    use lakewright_storage::object::StoreConfig;

    use super::SourceReach;

    #[test]
    fn only_allowed_directories_are_readable() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        for name in ["inbox/a", "node/raft", "other"] {
            fs::create_dir_all(at(name)).unwrap();
        }
        symlink(at("node"), at("inbox/link")).unwrap();
        let reach = SourceReach {
            directories: vec![at("inbox"), at("node")],
            node_directories: vec![at("node")],
            ..SourceReach::default()
        };
        assert_eq!(reach.check_path(&at("inbox")), None);
        assert_eq!(
            reach.check_path(&at("inbox/a/to come")),
            None,
            "the directory need not exist yet"
        );
        for refused in [
            "other",
            "node",
            "node/raft",
            "inbox/link",
            "inbox/link/raft",
            "inbox/../node",
            "inbox/missing/../../node",
            "inbox-2",
        ] {
            assert!(reach.check_path(&at(refused)).is_some(), "{refused}");
        }
        let reach = SourceReach { directories: vec!["/".into()], ..reach };
        assert!(
            reach.check_path(dir.path()).is_some(),
            "a parent of the node's directory is denied"
        );
        assert_eq!(reach.check_path(&at("other")), None);
        assert!(
            SourceReach::default()
                .check_path(&at("other"))
                .unwrap()
                .contains("sources.directories")
        );
    }

    #[test]
    fn tenant_directories_are_isolated() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        for name in ["data/acme/in", "data/acme-2/in", "common"] {
            fs::create_dir_all(at(name)).unwrap();
        }
        symlink(at("data/acme-2/in"), at("data/acme/there")).unwrap();
        symlink(at("data/acme-2/to come"), at("data/acme/nowhere")).unwrap();
        symlink("in", at("data/acme/here")).unwrap();
        let all = SourceReach {
            directories: vec![at("data/{tenant}"), at("common")],
            ..SourceReach::default()
        };
        let acme = all.of_tenant("acme");
        for its in
            ["data/acme", "data/acme/in", "data/acme/here", "data/acme-2/../acme/to come", "common"]
        {
            assert_eq!(acme.check_path(&at(its)), None, "{its}");
        }
        for others in [
            "data",
            "data/acme-2",
            "data/acme-2/in",
            "data/acme/../acme-2",
            "data/acme/there",
            "data/acme/nowhere",
            "data/{tenant}",
        ] {
            assert!(
                acme.check_path(&at(others)).unwrap().contains("sources.directories"),
                "{others}"
            );
        }
        assert_eq!(
            all.of_tenant("acme-2").check_path(&at("data/acme/there")),
            None,
            "a tenant can read its directory through any symlink"
        );
        assert!(
            all.check_path(&at("data/acme")).is_some(),
            "tenant directories are denied without a tenant"
        );
    }

    #[test]
    fn endpoints_are_public_and_encrypted() {
        let reach = SourceReach::default();
        for good in [
            "https://s3.eu-central-1.amazonaws.com",
            "https://8.8.8.8:9000/x",
            "https://minio.example.org:9000",
        ] {
            assert_eq!(reach.check_endpoint("endpoint", good), None, "{good}");
        }
        for bad in [
            "http://s3.amazonaws.com",
            "https://127.0.0.1:1",
            "https://[::1]/",
            "https://[::ffff:10.0.0.1]/",
            "https://169.254.169.254/latest",
            "https://10.1.2.3",
            "https://100.64.0.1",
            "https://localhost:9000",
            "https://a@metadata.google.internal/",
            "https://2130706433/",
            "https://0x7f.1/",
            "https://localhost./",
            "https://198.18.0.1",
            "https://minio",
            "ftp://x.org",
        ] {
            assert!(reach.check_endpoint("endpoint", bad).is_some(), "{bad}");
        }
        assert_eq!(SourceReach::everything().check_endpoint("endpoint", "http://localhost"), None);
    }

    #[test]
    fn settings_cannot_inject_url_components() {
        let reach = SourceReach::everything();
        let store = |url: &str, endpoint: Option<&str>| StoreConfig {
            url: url.to_owned(),
            endpoint: endpoint.map(str::to_owned),
            ..StoreConfig::default()
        };
        for good in ["s3://exports/crm", "s3://my.exports_2", "s3://tenant:exports"] {
            assert_eq!(reach.check_bucket(&store(good, None)), None, "{good}");
        }
        for bad in ["s3://2130706433#/x", "s3://%6cake", "s3://../lake", "s3://lake?x=", "s3://a@b"]
        {
            assert!(
                reach
                    .check_bucket(&store(bad, None))
                    .unwrap()
                    .contains("is not a valid bucket name"),
                "{bad}"
            );
        }
        assert!(
            reach.check_bucket(&store("s3://x", Some("https://s3.example.com/lake?x="))).is_some()
        );
        assert_eq!(SourceReach::check_region("eu-central-1"), None);
        for bad in ["x@127.0.0.1#", "example.com/", "a.b"] {
            assert!(SourceReach::check_region(bad).is_some(), "{bad}");
        }
    }
}
