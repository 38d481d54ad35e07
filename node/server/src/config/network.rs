//! Parses and checks the settings of proxies and outgoing connections.

use std::collections::BTreeMap;

use figment::value::Value;
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, invalid};
use lakewright_storage::network::{HostRule, Outbound, TrustedProxies, parse_proxy, read_ca};

use super::sections::Config;
use super::value::Setting;

/// A table of lists, or the text `acme=10.1.0.0/16,db.internal,globex=10.2.0.5`.
impl Setting for BTreeMap<String, Vec<HostRule>> {
    fn from_value(v: &Value) -> Result<Self, String> {
        let mut lists = Self::new();
        let mut add = |tenant: &str, entry: &str| -> Result<(), String> {
            validate_slug("tenant", tenant).map_err(|e| e.message)?;
            lists.entry(tenant.to_owned()).or_default().push(entry.trim().parse()?);
            Ok(())
        };
        if let Value::Dict(_, tenants) = v {
            for (tenant, entries) in tenants {
                Vec::<String>::from_value(entries)?
                    .iter()
                    .try_for_each(|entry| add(tenant, entry))?;
            }
        } else {
            let items = Vec::<String>::from_value(v)?;
            let mut last = None;
            for item in &items {
                let pair = item.split_once('=').or(last.zip(Some(item.as_str())));
                let (tenant, entry) = pair.ok_or_else(|| format!("{item:?} is not TENANT=HOST"))?;
                add(tenant.trim(), entry)?;
                last = Some(tenant);
            }
        }
        Ok(lists)
    }
}

pub(super) fn validate(c: &Config, fault: &mut dyn FnMut(&str, String)) {
    let proxy = c.network.proxy.expose();
    if !proxy.is_empty() && parse_proxy(proxy).is_none_or(|url| url.scheme() != "http") {
        fault("network.proxy", "expected http://[USER:PASSWORD@]HOST:PORT".to_owned());
    }
    for entry in c.network.no_proxy.iter().filter(|entry| *entry != "*") {
        if let Err(why) = entry.trim_start_matches('.').parse::<HostRule>() {
            fault("network.no_proxy", why);
        }
    }
    if let Err(e) = c.trusted_proxies() {
        fault("network.trusted_proxies", e.message);
    }
    if let Some(Err(why)) = c.network.ca.as_deref().map(read_ca) {
        fault("network.ca", why);
    }
    if c.storage.kms_key_id.is_some() && !c.storage_url().starts_with("s3://") {
        fault("storage.kms_key_id", "requires an s3:// URL in storage.url".to_owned());
    }
}

impl Config {
    /// Returns the proxies that may name a request's client.
    pub fn trusted_proxies(&self) -> Result<TrustedProxies, Error> {
        TrustedProxies::parse(&self.network.trusted_proxies).map_err(invalid)
    }

    /// Combines the `network` section with the environment's proxy variables.
    pub fn outbound(&self) -> Result<Outbound, Error> {
        let network = &self.network;
        let environment = Outbound::from_env();
        let proxy = parse_proxy(network.proxy.expose());
        Ok(Outbound {
            http_proxy: proxy.clone().or(environment.http_proxy),
            https_proxy: proxy.or(environment.https_proxy),
            no_proxy: [environment.no_proxy, network.no_proxy.clone()].concat(),
            ca: network.ca.as_deref().map(read_ca).transpose().map_err(invalid)?,
            private_addresses: network.private_addresses.clone(),
        })
    }
}
