//! Each source's form and built-in pack, and the connectors that a completed form describes.

use lakewright_api::admin as pb;
use lakewright_catalog::records::Connector;
use lakewright_connector::access::external_id;
use lakewright_connector::aws;
use lakewright_proto::{Error, SourceKind, TenantId, invalid};
use serde_json::{Map, Value, json};

struct Field {
    key: &'static str,
    label: &'static str,
    example: &'static str,
    is_secret: bool,
    choices: &'static [&'static str],
}

const fn text(key: &'static str, label: &'static str, example: &'static str) -> Field {
    Field { key, label, example, is_secret: false, choices: &[] }
}

const fn secret(key: &'static str, label: &'static str) -> Field {
    Field { is_secret: true, ..text(key, label, "") }
}

const fn choices(
    key: &'static str,
    label: &'static str,
    choices: &'static [&'static str],
) -> Field {
    Field { choices, ..text(key, label, "") }
}

const STREAM: Field = text("stream", "Stream name", "orders");
const REGION: Field = text("region", "AWS region", "us-east-1");
const LOCATION: Field = text("url", "Directory or URL", "s3://bucket/exports");
const PRODUCT_CODES: Field =
    text("product_codes", "Product codes, to read entitlements", "code1, code2");
const CREDENTIALS: &[Field] = &[
    text("role_arn", "Role ARN", "arn:aws:iam::111111111111:role/lakewright/reader"),
    text("access_key_id", "AWS access key ID", ""),
    secret("secret_access_key", "AWS secret access key"),
];
/// The fields whose values are comma-separated.
const LISTS: [&str; 4] = ["services", "objects", "streams", "product_codes"];
/// The settings of a seller account that apply only to its bucket.
const BUCKET_SETTINGS: [&str; 3] = ["endpoint", "allow_http", "virtual_hosted"];
/// The packs that derive revenue and forecasts from agreements, in the order of their pinning.
pub(super) const REVENUE_PACKS: [&str; 2] = ["aws-partner", "aws-outlook"];
/// The pack of the table of daily usage.
pub(super) const USAGE_PACK: &str = "aws-usage";

struct Source {
    /// The place in the list of forms.
    position: u8,
    title: &'static str,
    icon: &'static str,
    about: &'static str,
    fields: &'static [Field],
    is_aws: bool,
    /// The built-in pack, or `None` to infer one.
    pack: Option<&'static str>,
}

const SELLER_NAME: &str = "aws";
/// The form that creates several connectors for one account.
const SELLER: Source = Source {
    position: 0,
    title: "AWS seller account",
    icon: "building",
    about: "Partner Central, Marketplace, data feeds and data subscriptions",
    fields: &[
        choices("services", "Services", &["partner_central", "marketplace"]),
        PRODUCT_CODES,
        text("feeds_url", "Data feed bucket, if any", "s3://company-feeds"),
        text("feeds_region", "Region of the bucket", "found automatically"),
        text("subscriptions_url", "Data subscription bucket, if any", "s3://company-subscriptions"),
    ],
    is_aws: true,
    pack: None,
};

const fn form_of(kind: SourceKind) -> Source {
    match kind {
        SourceKind::Files => Source {
            position: 1,
            title: "Files",
            icon: "file",
            about: "CSV, JSON, Excel, Parquet or Avro in a directory or on S3",
            fields: &[LOCATION, STREAM, REGION],
            is_aws: true,
            pack: None,
        },
        SourceKind::Postgres => Source {
            position: 2,
            title: "PostgreSQL",
            icon: "server",
            about: "Tables, kept current by logical replication",
            fields: const {
                &[
                    text("url", "URL", "postgresql://reader@db.example/shop"),
                    secret("password", "Password"),
                    text("publication", "Publication", "lakewright"),
                ]
            },
            is_aws: false,
            pack: None,
        },
        SourceKind::Salesforce => Source {
            position: 3,
            title: "Salesforce",
            icon: "building",
            about: "Accounts, contacts and opportunities",
            fields: const {
                &[
                    text("url", "URL", "https://acme.my.salesforce.com"),
                    text("client_id", "Client ID", ""),
                    secret("client_secret", "Client secret"),
                    choices("objects", "Tables", &["Account", "Contact", "Lead", "Opportunity"]),
                ]
            },
            is_aws: false,
            pack: Some("crm"),
        },
        SourceKind::HubSpot => Source {
            position: 4,
            title: "HubSpot",
            icon: "users",
            about: "Companies, contacts and deals",
            fields: const {
                &[
                    secret("access_token", "Access token"),
                    choices("objects", "Tables", &["companies", "contacts", "deals"]),
                ]
            },
            is_aws: false,
            pack: Some("crm"),
        },
        SourceKind::PartnerCentral => Source {
            position: 5,
            title: "AWS Partner Central",
            icon: "graph",
            about: "Opportunities, solutions and engagements",
            fields: &[],
            is_aws: true,
            pack: Some("aws-partner"),
        },
        SourceKind::Marketplace => Source {
            position: 6,
            title: "AWS Marketplace",
            icon: "package",
            about: "Products, offers and agreements",
            fields: &[PRODUCT_CODES],
            is_aws: true,
            pack: Some("aws-partner"),
        },
        SourceKind::Sqs => Source {
            position: 7,
            title: "Amazon SQS",
            icon: "inbox",
            about: "Messages from a queue",
            fields: const { &[text("queue_url", "Queue URL", ""), STREAM] },
            is_aws: true,
            pack: None,
        },
        SourceKind::Kinesis => Source {
            position: 8,
            title: "Amazon Kinesis",
            icon: "chart",
            about: "Records from a data stream",
            fields: const { &[text("kinesis_stream", "Kinesis stream", "clicks"), REGION] },
            is_aws: true,
            pack: None,
        },
        SourceKind::Push => Source {
            position: 9,
            title: "HTTP push",
            icon: "upload",
            about: "Records that your applications send",
            fields: &[STREAM],
            is_aws: false,
            pack: None,
        },
        SourceKind::Sitemap => Source {
            position: 10,
            title: "Website",
            icon: "search",
            about: "The pages in a sitemap, as documents",
            fields: const { &[text("url", "Sitemap URL", "https://docs.example/sitemap.xml")] },
            is_aws: false,
            pack: Some("documents"),
        },
        SourceKind::Singer => Source {
            position: 11,
            title: "Singer",
            icon: "code",
            about: "A tap that is installed on the node",
            fields: const { &[text("tap", "Tap", "tap-hubspot")] },
            is_aws: false,
            pack: None,
        },
        SourceKind::Airbyte => Source {
            position: 12,
            title: "Airbyte",
            icon: "plug",
            about: "A source that is installed on the node",
            fields: const { &[text("tap", "Source", "source-faker")] },
            is_aws: false,
            pack: None,
        },
        SourceKind::DataSubscriptions => Source {
            position: 13,
            title: "AWS data subscriptions",
            icon: "package",
            about: "Daily changes to agreements, usage, opportunities and leads",
            fields: const { &[text("url", "Bucket URL", "s3://company-subscriptions"), REGION] },
            is_aws: true,
            pack: Some("aws-partner"),
        },
    }
}

/// Returns the name and form of each source, in the order in which they are offered.
fn sources() -> Vec<(&'static str, Source)> {
    let mut sources = Vec::from(SourceKind::ALL.map(|kind| (kind.name(), form_of(kind))));
    sources.push((SELLER_NAME, SELLER));
    sources.sort_by_key(|(_, source)| source.position);
    sources
}

pub(super) fn all() -> Vec<pb::SourceForm> {
    let field = |field: &Field, aws_credential: bool| pb::SourceField {
        key: field.key.to_owned(),
        label: field.label.to_owned(),
        example: field.example.to_owned(),
        secret: field.is_secret,
        choices: field.choices.iter().map(|choice| (*choice).to_owned()).collect(),
        aws_credential,
    };
    let form = |(name, source): (&str, Source)| {
        let credentials = CREDENTIALS.iter().filter(|_| source.is_aws).map(|f| field(f, true));
        pb::SourceForm {
            name: name.to_owned(),
            title: source.title.to_owned(),
            icon: source.icon.to_owned(),
            about: source.about.to_owned(),
            infers_tables: source.pack.is_none() && name != SELLER_NAME,
            fields: source.fields.iter().map(|f| field(f, false)).chain(credentials).collect(),
        }
    };
    sources().into_iter().map(form).collect()
}

/// A connector to create.
#[derive(Clone)]
pub(super) struct Part {
    pub name: String,
    pub kind: SourceKind,
    pub config: Value,
    /// The built-in pack, or `None` to infer one.
    pub pack: Option<&'static str>,
}

impl Part {
    /// Describes a stored connector.
    pub fn of(connector: &Connector) -> Result<Self, Error> {
        let kind = SourceKind::named(&connector.kind)
            .ok_or_else(|| invalid(format!("unknown source {:?}", connector.kind)))?;
        let config = serde_json::from_str(&connector.config_json).unwrap_or_default();
        Ok(Self { name: connector.name.clone(), kind, config, pack: form_of(kind).pack })
    }

    pub fn has_agreements(&self) -> bool {
        matches!(self.kind, SourceKind::Marketplace | SourceKind::DataSubscriptions)
            || self.pack == Some("aws-feeds")
    }

    pub fn reads_files(&self) -> bool {
        matches!(self.kind, SourceKind::Files | SourceKind::DataSubscriptions)
    }
}

/// Returns the connectors of a form. Their kinds validate the settings later.
pub(super) fn parts(
    settings: &pb::SourceSettings,
    name: &str,
    tenant: TenantId,
) -> Result<Vec<Part>, Error> {
    let source = settings.source.replace('-', "_");
    let kind = SourceKind::named(&source);
    if kind.is_none() && source != SELLER_NAME {
        let available = Vec::from_iter(sources().into_iter().map(|(name, _)| name)).join(", ");
        return Err(invalid(format!(
            "unknown source {:?}; expected one of {available}",
            settings.source
        )));
    }
    let name = if name.is_empty() { source.replace('_', "-") } else { name.to_owned() };
    let mut config = configuration(settings)?;
    if config.contains_key("role_arn") {
        config.entry("external_id").or_insert_with(|| external_id(tenant).into());
    }
    let Some(kind) = kind else { return seller_parts(config, &name) };
    Ok(vec![Part { name, kind, config: config.into(), pack: form_of(kind).pack }])
}

fn configuration(settings: &pb::SourceSettings) -> Result<Map<String, Value>, Error> {
    let mut config: Map<String, Value> = match settings.config_json.trim() {
        "" => Map::new(),
        // The parser's message could quote a secret.
        json => serde_json::from_str(json).map_err(|e| {
            invalid(format!("the other settings must be a JSON object; see line {}", e.line()))
        })?,
    };
    for (key, text) in &settings.fields {
        let value: Value = match LISTS.contains(&key.as_str()) {
            true => text.split(',').map(str::trim).filter(|item| !item.is_empty()).collect(),
            false => text.as_str().into(),
        };
        if value == json!([]) && key != "services" {
            return Err(invalid(format!("{key}: choose at least one")));
        }
        match (config.get_mut(key), value) {
            (Some(Value::Array(more)), Value::Array(mut chosen)) => {
                chosen.retain(|item| !more.contains(item));
                more.append(&mut chosen);
            }
            (Some(_), _) => return Err(invalid(format!("{key} is set twice; remove one"))),
            (None, value) => drop(config.insert(key.clone(), value)),
        }
    }
    Ok(config)
}

/// Returns the URL of a bucket that is given by its name or ARN. Other locations are unchanged.
fn bucket_url(location: Value) -> Value {
    match location.as_str().filter(|name| !name.starts_with('/') && !name.contains("://")) {
        Some(name) => json!(format!("s3://{}", name.trim_start_matches("arn:aws:s3:::"))),
        None => location,
    }
}

/// Returns the configuration of a connector that reads a seller's bucket or directory.
fn bucket_config(shared: &Map<String, Value>, url: Value, region: Option<Value>) -> Value {
    let mut config = shared.clone();
    let url = bucket_url(url);
    let service_endpoint = config.remove("endpoint_url");
    if url.as_str().is_some_and(|url| url.starts_with('/') || url.starts_with("file://")) {
        config.retain(|key, _| !aws::SETTINGS.contains(&key.as_str()));
    } else if let Some(endpoint) = service_endpoint.filter(|_| !config.contains_key("endpoint")) {
        // As in the AWS CLI, `endpoint_url` applies to every service.
        if endpoint.as_str().is_some_and(|endpoint| endpoint.starts_with("http:")) {
            config.entry("allow_http").or_insert(json!(true));
        }
        config.insert("endpoint".to_owned(), endpoint);
    }
    config.insert("url".to_owned(), url);
    config.extend(region.map(|region| ("region".to_owned(), region)));
    config.into()
}

fn seller_parts(mut shared: Map<String, Value>, name: &str) -> Result<Vec<Part>, Error> {
    let services = shared.remove("services");
    let marketplace = ["product_codes", "invoices"].map(|key| shared.remove_entry(key));
    let feeds_url = shared.remove("feeds_url");
    let feeds_region = shared.remove("feeds_region");
    let subscriptions_url = shared.remove("subscriptions_url");
    let subscriptions_region = shared.remove("subscriptions_region");
    let mut api = shared.clone();
    if feeds_url.is_some() || subscriptions_url.is_some() {
        api.retain(|key, _| !BUCKET_SETTINGS.contains(&key.as_str()));
    }
    let part = |suffix: &str, kind: SourceKind, config: Value| Part {
        name: format!("{name}-{suffix}"),
        kind,
        config,
        pack: form_of(kind).pack,
    };
    let unknown = || invalid("services: expected a list of partner_central and marketplace");
    let services = services.unwrap_or_else(|| json!(["partner_central", "marketplace"]));
    let mut parts = Vec::new();
    for service in services.as_array().ok_or_else(unknown)? {
        let mut config = api.clone();
        parts.push(match service.as_str() {
            Some("partner_central" | "partner-central") => {
                part("partner-central", SourceKind::PartnerCentral, config.into())
            }
            Some("marketplace") => {
                config.extend(marketplace.iter().flatten().cloned());
                part("marketplace", SourceKind::Marketplace, config.into())
            }
            _ => return Err(unknown()),
        });
    }
    if let Some(url) = feeds_url {
        let mut config = bucket_config(&shared, url, feeds_region);
        config["stream_by"] = json!("directory");
        parts.push(Part { pack: Some("aws-feeds"), ..part("feeds", SourceKind::Files, config) });
    }
    if let Some(url) = subscriptions_url {
        let config = bucket_config(&shared, url, subscriptions_region);
        parts.push(part("subscriptions", SourceKind::DataSubscriptions, config));
    }
    match parts.is_empty() {
        true => {
            Err(invalid("choose a service or enter the data feed bucket or subscription bucket"))
        }
        false => Ok(parts),
    }
}
