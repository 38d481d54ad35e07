//! The form that creates a connector. The API validates the settings.

use askama::Template;
use lakewright_api::admin::{self as pb, ConnectorKind};
use serde_json::{Map, Value};

use super::view;
use crate::web::{self, segment, Context, Error, Form, Params, Response, Result};

/// A common setting, which has its own input.
struct Field {
    key: &'static str,
    label: &'static str,
    example: &'static str,
    is_secret: bool,
}

const fn text(key: &'static str, label: &'static str, example: &'static str) -> Field {
    Field { key, label, example, is_secret: false }
}

const fn secret(key: &'static str, label: &'static str) -> Field {
    Field { key, label, example: "", is_secret: true }
}

const STREAM: Field = text("stream", "Stream name", "orders");
const REGION: Field = text("region", "AWS region", "us-east-1");
const KEY_ID: Field = text("access_key_id", "AWS access key ID", "");
const SECRET_KEY: Field = secret("secret_access_key", "AWS secret access key");
const ROLE: Field = text("role_arn", "Role ARN", "arn:aws:iam::111111111111:role/lakewright");
const EXTERNAL_ID: Field = text("external_id", "External ID", "lakewright-TENANT_ID");

struct Source {
    kind: ConnectorKind,
    title: &'static str,
    icon: &'static str,
    about: &'static str,
    fields: &'static [Field],
}

impl Source {
    fn slug(&self) -> String {
        self.kind.as_str_name().trim_start_matches("CONNECTOR_KIND_").to_lowercase()
    }
}

const SOURCES: &[Source] = &[
    Source {
        kind: ConnectorKind::Files,
        title: "Files",
        icon: "file",
        about: "CSV, JSON, Excel, Parquet or Avro in a directory or on S3",
        fields: &[
            text("url", "Directory or URL", "s3://bucket/exports"),
            STREAM,
            REGION,
            ROLE,
            EXTERNAL_ID,
            KEY_ID,
            SECRET_KEY,
        ],
    },
    Source {
        kind: ConnectorKind::Postgres,
        title: "PostgreSQL",
        icon: "server",
        about: "Tables, kept current by logical replication",
        fields: &[
            text("url", "URL", "postgresql://reader@db.example/shop"),
            secret("password", "Password"),
        ],
    },
    Source {
        kind: ConnectorKind::Salesforce,
        title: "Salesforce",
        icon: "building",
        about: "Accounts, contacts and opportunities",
        fields: &[
            text("url", "URL", "https://acme.my.salesforce.com"),
            text("client_id", "Client ID", ""),
            secret("client_secret", "Client secret"),
        ],
    },
    Source {
        kind: ConnectorKind::Hubspot,
        title: "HubSpot",
        icon: "users",
        about: "Companies, contacts and deals",
        fields: &[secret("access_token", "Access token")],
    },
    Source {
        kind: ConnectorKind::PartnerCentral,
        title: "AWS Partner Central",
        icon: "graph",
        about: "Opportunities, solutions and engagements",
        fields: &[ROLE, EXTERNAL_ID],
    },
    Source {
        kind: ConnectorKind::Marketplace,
        title: "AWS Marketplace",
        icon: "package",
        about: "Products, offers and agreements",
        fields: &[ROLE, EXTERNAL_ID],
    },
    Source {
        kind: ConnectorKind::Sqs,
        title: "Amazon SQS",
        icon: "inbox",
        about: "Messages from a queue",
        fields: &[text("queue_url", "Queue URL", ""), STREAM, ROLE, EXTERNAL_ID],
    },
    Source {
        kind: ConnectorKind::Kinesis,
        title: "Amazon Kinesis",
        icon: "chart",
        about: "Records from a data stream",
        fields: &[text("kinesis_stream", "Kinesis stream", "clicks"), REGION, KEY_ID, SECRET_KEY],
    },
    Source {
        kind: ConnectorKind::Push,
        title: "HTTP push",
        icon: "upload",
        about: "Records that your applications send",
        fields: &[STREAM],
    },
    Source {
        kind: ConnectorKind::Sitemap,
        title: "Website",
        icon: "search",
        about: "The pages in a sitemap, as documents",
        fields: &[text("url", "Sitemap URL", "https://docs.example/sitemap.xml")],
    },
    Source {
        kind: ConnectorKind::Singer,
        title: "Singer",
        icon: "code",
        about: "A tap that is installed on the node",
        fields: &[text("tap", "Tap", "tap-hubspot")],
    },
    Source {
        kind: ConnectorKind::Airbyte,
        title: "Airbyte",
        icon: "plug",
        about: "A source that is installed on the node",
        fields: &[text("tap", "Source", "source-faker")],
    },
];

/// Returns the name of a connector's kind.
pub(super) fn title(connector: &pb::Connector) -> &'static str {
    SOURCES.iter().find(|source| source.kind == connector.kind()).map_or("Other", |s| s.title)
}

#[derive(Template)]
#[template(path = "ingestion/new_connector.html")]
struct New<'a> {
    sources: &'static [Source],
    chosen: Option<&'static Source>,
    form: &'a Params,
    error: Option<Error>,
}

fn chosen(form: &Params) -> Option<&'static Source> {
    SOURCES.iter().find(|source| source.slug() == form.get("kind"))
}

fn render(
    cx: &Context,
    chosen: Option<&'static Source>,
    form: &Params,
    error: Option<Error>,
) -> Result<Response> {
    let mut page = view::page("connectors", "New connector").parent("Connectors", "/connectors");
    if let Some(error) = &error {
        page = page.status(error.http_status());
    }
    cx.render(page, &New { sources: SOURCES, chosen, form, error })
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.can("ManageConnectors") {
        return Err(Error::denied("creating a connector requires the role operator"));
    }
    render(&cx, chosen(cx.params()), &Params::default(), None)
}

pub(super) async fn create(cx: Context, form: Form) -> Result<Response> {
    match submit(&cx, &form).await {
        Ok(name) => Ok(
            cx.redirect(&format!("/connectors/{}?new=1", segment(&name)), "Created the connector.")
        ),
        Err(e) => render(&cx, chosen(&form), &form, Some(e)),
    }
}

async fn submit(cx: &Context, form: &Params) -> Result<String> {
    let source = chosen(form).ok_or_else(|| Error::invalid("choose a source"))?;
    let mut config: Map<String, Value> = match form.get("config").trim() {
        "" => Map::new(),
        json => serde_json::from_str(json).map_err(|e| {
            Error::invalid(format!("the other settings must be a JSON object: {e}"))
        })?,
    };
    for field in source.fields {
        let value = form.get(field.key);
        let value = if field.is_secret { value } else { value.trim() };
        if !value.is_empty() && config.insert(field.key.to_owned(), value.into()).is_some() {
            return Err(Error::invalid(format!("{} is set twice; remove one", field.key)));
        }
    }
    let request = pb::CreateConnectorRequest {
        tenant: cx.tenant(),
        name: form.get("name").trim().to_owned(),
        kind: source.kind.into(),
        config_json: Value::from(config).to_string(),
        request_id: String::new(),
    };
    Ok(cx.admin().create_connector(request).await?.into_inner().name)
}
