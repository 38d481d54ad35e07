//! Classifies addresses, and matches hosts against lists of networks and names.

use std::net::IpAddr;
use std::str::FromStr;

/// An entry of a host list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostRule {
    /// An address and the length of its prefix.
    Network(IpAddr, u32),
    /// A host name.
    Name(String),
    /// The names with this suffix, which starts with a dot.
    Below(String),
}

impl FromStr for HostRule {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let invalid = || {
            format!(
                "invalid entry {text:?}; expected an address, network or host name without a port, \
                 such as 10.1.0.0/16, db.internal or *.corp.example"
            )
        };
        let (host, prefix) = text.split_once('/').map_or((text, None), |(h, p)| (h, Some(p)));
        if let Some(ip) = literal(host) {
            let width = bits(ip).1;
            let prefix = prefix.map_or(Some(width), |prefix| prefix.parse().ok());
            return Ok(Self::Network(ip, prefix.filter(|p| *p <= width).ok_or_else(invalid)?));
        }
        let text = normalize(text);
        let name = text.strip_prefix("*.").unwrap_or(&text);
        let is_label = |label: &str| {
            !label.is_empty()
                && label.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b))
        };
        if !name.split('.').all(is_label) || !name.contains(char::is_alphabetic) {
            return Err(invalid());
        }
        Ok(if name == text { Self::Name(name.to_owned()) } else { Self::Below(format!(".{name}")) })
    }
}

impl HostRule {
    /// Returns whether the rule covers a host name or literal address, without a DNS lookup.
    pub(super) fn matches(&self, host: &str) -> bool {
        match (self, literal(host)) {
            (_, Some(ip)) => self.contains(ip),
            (Self::Name(name), None) => normalize(host) == *name,
            (Self::Below(suffix), None) => normalize(host).ends_with(suffix.as_str()),
            (Self::Network(..), None) => false,
        }
    }

    /// Returns whether the rule lets `host` connect to `ip`. A tenant may control its names, so
    /// they never lead to the node itself. Metadata services must be listed by exact address.
    pub(super) fn admits(&self, host: &str, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        match self {
            _ if is_metadata(ip) => *self == Self::Network(ip, bits(ip).1),
            Self::Network(..) => self.contains(ip),
            _ if ip.is_loopback() || ip.is_unspecified() => self.matches(host) && is_loopback(host),
            _ => self.matches(host),
        }
    }

    pub(super) fn contains(&self, ip: IpAddr) -> bool {
        let Self::Network(network, prefix) = *self else { return false };
        let (network, width) = bits(network);
        let (ip, ip_width) = bits(ip);
        width == ip_width && (network ^ ip).checked_shr(width - prefix).unwrap_or(0) == 0
    }
}

fn bits(ip: IpAddr) -> (u128, u32) {
    match ip {
        IpAddr::V4(ip) => (ip.to_bits().into(), 32),
        IpAddr::V6(ip) => (ip.to_bits(), 128),
    }
}

pub(super) fn normalize(name: &str) -> String {
    name.trim_end_matches('.').to_ascii_lowercase()
}

/// Parses a host that is an IP address.
pub(super) fn literal(host: &str) -> Option<IpAddr> {
    let ip: IpAddr = host.trim_start_matches('[').trim_end_matches(']').parse().ok()?;
    Some(ip.to_canonical())
}

/// Returns whether a host always means this machine.
pub fn is_loopback(host: &str) -> bool {
    literal(host).map_or_else(
        || normalize(host) == "localhost",
        |ip| ip.is_loopback() || ip.is_unspecified(),
    )
}

/// Returns whether a name can exist only in a private network.
pub fn is_local_name(host: &str) -> bool {
    let host = normalize(host);
    !host.contains(['.', ':'])
        || [".local", ".internal", ".localhost", ".localdomain"].iter().any(|e| host.ends_with(e))
}

/// The networks in which clouds serve a machine's own credentials.
pub(super) const METADATA: [&str; 2] = ["169.254.0.0/16", "fd00:ec2::/32"];

fn is_metadata(ip: IpAddr) -> bool {
    METADATA.iter().any(|network| network.parse::<HostRule>().is_ok_and(|rule| rule.contains(ip)))
}

pub(super) fn is_public(ip: IpAddr) -> bool {
    match ip {
        IpAddr::V4(ip) => {
            let [a, b, ..] = ip.octets();
            let shared = a == 100 && (64..128).contains(&b);
            let odd =
                a == 0 || a >= 240 || (a == 192 && b == 0) || (a == 198 && (b == 18 || b == 19));
            !(ip.is_loopback()
                || ip.is_private()
                || ip.is_link_local()
                || ip.is_multicast()
                || ip.is_documentation()
                || shared
                || odd)
        }
        IpAddr::V6(ip) => match ip.to_ipv4() {
            Some(v4) => is_public(IpAddr::V4(v4)),
            None => {
                let first = ip.segments()[0];
                // Global unicast, without documentation (2001:db8::/32), 6to4 and translated
                // addresses, which hide another.
                (first & 0xe000) == 0x2000
                    && first != 0x2002
                    && !(first == 0x2001 && matches!(ip.segments()[1], 0 | 0xdb8))
            }
        },
    }
}

#[cfg(test)]
mod tests {
    //! Tests of host rules. They open no connections.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::HostRule;

    #[test]
    fn rules_admit_only_what_they_name() {
        for (rule, host, ip, expected) in [
            ("10.1.0.0/16", "any", "10.1.255.3", true),
            ("10.1.0.0/16", "any", "::ffff:10.1.0.3", true),
            ("10.1.0.0/16", "any", "10.2.0.0", false),
            ("10.1.0.5", "any", "10.1.0.4", false),
            ("::/0", "any", "fd12::1", true),
            ("::/0", "any", "10.1.0.3", false),
            ("::/0", "any", "fd00:ec2::254", false),
            ("0.0.0.0/0", "any", "169.254.169.254", false),
            ("169.254.7.7", "any", "169.254.7.7", true),
            ("db.corp", "DB.corp.", "10.9.9.9", true),
            ("db.corp", "a.db.corp", "10.9.9.9", false),
            ("db.corp", "db.corp", "127.0.0.1", false),
            ("db.corp", "db.corp", "0.0.0.0", false),
            ("db.corp", "db.corp", "::ffff:169.254.169.254", false),
            ("*.corp", "a.db.corp", "10.9.9.9", true),
            ("*.corp", "notcorp", "10.9.9.9", false),
            ("localhost", "localhost", "::1", true),
        ] {
            let admits = rule.parse::<HostRule>().unwrap().admits(host, ip.parse().unwrap());
            assert_eq!(admits, expected, "{rule} {host} {ip}");
        }
    }

    #[test]
    fn malformed_entries_are_rejected() {
        for entry in ["", "*", "10.1", "10.0.0.0/33", "10.0.0.1:5432", "db/8", "https://db", "a..b"]
        {
            assert!(entry.parse::<HostRule>().is_err(), "{entry}");
        }
    }
}
