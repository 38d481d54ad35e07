//! Adds what HubSpot's records leave to other APIs: the names of their stage, pipeline and owner,
//! and the account's currency.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_connector::SourceError;
use lakewright_connector::http::{RequestError, Response};
use reqwest::StatusCode;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use xxhash_rust::xxh3::xxh3_64;

use super::{BATCH_SIZE, HubSpot, REQUESTS, Results, check_status, with_member};
use crate::crm::{Labelling, Record};

/// The properties of deals, followed by those of other objects.
const STAGE: [&str; 2] = ["dealstage", "hs_pipeline_stage"];
const PIPELINE: [&str; 2] = ["pipeline", "hs_pipeline"];
const OWNER: &str = "hubspot_owner_id";
const AMOUNT: &str = "amount";
const CURRENCY: &str = "deal_currency_code";
/// The most pages of current owners, and of deactivated ones.
const MAX_OWNER_PAGES: usize = 500;

/// The answer of an optional API, or the reason why the token cannot have it.
type Optional<T> = Result<T, String>;
type NamesById = BTreeMap<String, String>;

/// The names that apply to one object. A list is `None` if it is not needed or was refused.
#[derive(Default)]
pub(crate) struct Labels {
    pipelines: Option<NamesById>,
    stages: Option<NamesById>,
    owners: Option<NamesById>,
    currency: Option<String>,
    refusals: Vec<String>,
}

#[derive(Deserialize)]
struct Pipeline {
    id: String,
    label: String,
    #[serde(default)]
    stages: Vec<Stage>,
}

#[derive(Deserialize)]
struct Stage {
    id: String,
    label: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Owner {
    id: String,
    first_name: Option<String>,
    last_name: Option<String>,
    email: Option<String>,
}

impl Owner {
    /// Returns the full name. A user who never signed in has only an address.
    fn name(&self) -> String {
        let [first, last] = [&self.first_name, &self.last_name].map(Option::as_deref);
        match format!("{} {}", first.unwrap_or_default(), last.unwrap_or_default()).trim() {
            "" => self.email.clone().unwrap_or_else(|| self.id.clone()),
            name => name.to_owned(),
        }
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Account {
    company_currency: Option<String>,
}

/// Returns the first of these properties that has a value.
fn property<'a>(record: &'a Value, names: &[&str]) -> Option<&'a str> {
    let mut values = names.iter().filter_map(|name| record["properties"][name].as_str());
    values.find(|value| !value.is_empty())
}

impl Labels {
    /// Returns the list and the record's ID for each kind of label.
    fn references<'a>(
        &'a self,
        record: &'a Value,
    ) -> impl Iterator<Item = (&'static str, &'a NamesById, &'a str)> {
        let kinds = [
            ("stage", &self.stages, property(record, &STAGE)),
            ("pipeline", &self.pipelines, property(record, &PIPELINE)),
            ("owner", &self.owners, property(record, &[OWNER])),
        ];
        kinds.into_iter().filter_map(|(kind, names, id)| Some((kind, names.as_ref()?, id?)))
    }

    /// Returns whether a record has an ID that the lists do not have.
    fn lacks(&self, record: &Record) -> bool {
        let parsed: Value = serde_json::from_str(&record.json).unwrap_or_default();
        let mut references = self.references(&parsed);
        references.any(|(_, names, id)| !names.contains_key(id))
    }

    /// Appends the members `labels` and `currency` to a record, where they have a value.
    fn add_to(&self, record: &mut Record) {
        let parsed: Value = serde_json::from_str(&record.json).unwrap_or_default();
        let labels: Map<String, Value> = self
            .references(&parsed)
            .filter_map(|(kind, names, id)| Some((kind.to_owned(), json!(names.get(id)?))))
            .collect();
        if !labels.is_empty() {
            record.json = with_member(&record.json, "labels", &labels.into());
        }
        if let Some(account) = &self.currency {
            let currency = property(&parsed, &[CURRENCY]).unwrap_or(account);
            record.json = with_member(&record.json, "currency", &json!(currency));
        }
    }

    /// The digest omits the owners' names, or each new user would cause a full read.
    pub(super) fn labelling(&self) -> Labelling {
        let has_owners = self.owners.is_some();
        let refused = self.refusals.len();
        let state = json!([self.pipelines, self.stages, self.currency, has_owners, refused]);
        let is_empty =
            self.stages.is_none() && self.currency.is_none() && !has_owners && refused == 0;
        let digest = (!is_empty).then(|| xxh3_64(state.to_string().as_bytes()) as u32);
        Labelling { digest, refusals: self.refusals.clone() }
    }
}

impl HubSpot {
    /// Returns the names that an object's properties need.
    pub(super) async fn labels(&self, object: &str) -> Result<Arc<Labels>, RequestError> {
        self.labels.get(object, self.fetch_labels(object)).await
    }

    /// Adds names and the currency to records.
    pub(super) async fn label(
        &self,
        object: &str,
        mut records: Vec<Record>,
    ) -> Result<Vec<Record>, RequestError> {
        let labels = self.labels(object).await?;
        records.iter_mut().for_each(|record| labels.add_to(record));
        Ok(records)
    }

    /// Labels changed records, which can name a stage or owner that is newer than the cached lists.
    pub(super) async fn label_changes(
        &self,
        object: &str,
        records: Vec<Record>,
    ) -> Result<Vec<Record>, RequestError> {
        let cached = self.labels(object).await?;
        if records.iter().any(|record| cached.lacks(record)) {
            self.labels.forget(object);
        }
        self.label(object, records).await
    }

    async fn fetch_labels(&self, object: &str) -> Result<Labels, RequestError> {
        let properties = self.properties(object).await?;
        let has = |name: &str| properties.iter().any(|property| property == name);
        let mut labels = Labels::default();
        if STAGE.into_iter().any(has) {
            let path = format!("{}/{object}", self.config.crm("pipelines"));
            match self.optional::<Results<Pipeline>>(&path).await? {
                Ok(response) => {
                    let mut pipelines = NamesById::new();
                    let mut stages = NamesById::new();
                    for pipeline in response.results {
                        stages.extend(
                            pipeline.stages.into_iter().map(|stage| (stage.id, stage.label)),
                        );
                        pipelines.insert(pipeline.id, pipeline.label);
                    }
                    labels.pipelines = Some(pipelines);
                    labels.stages = Some(stages);
                }
                Err(why) => labels.refusals.push(format!(
                    "the stages and pipelines of {object} have no names ({why}); allow the token \
                     to read {path}"
                )),
            }
        }
        if has(OWNER) {
            match self.owners().await? {
                Ok(owners) => labels.owners = Some(owners),
                Err(why) => labels.refusals.push(format!(
                    "the owners of {object} have no names ({why}); give the token the scope \
                     crm.objects.owners.read"
                )),
            }
        }
        if object == "deals" && has(AMOUNT) {
            let path = self.config.account();
            match self.optional::<Account>(&path).await? {
                Ok(account) => labels.currency = account.company_currency,
                Err(why) => labels.refusals.push(format!(
                    "deals do not get the account's currency ({why}); allow the token to read \
                     {path}"
                )),
            }
        }
        Ok(labels)
    }

    /// Lists current and deactivated owners, because records keep both.
    async fn owners(&self) -> Result<Optional<NamesById>, RequestError> {
        let api = self.config.crm("owners");
        let mut names = NamesById::new();
        for is_archived in [false, true] {
            let mut after = String::new();
            for number in 1.. {
                let path = format!("{api}?limit={BATCH_SIZE}&archived={is_archived}{after}");
                let page = match self.optional::<Results<Owner>>(&path).await? {
                    Ok(page) => page,
                    Err(why) => return Ok(Err(why)),
                };
                names.extend(page.results.iter().map(|owner| (owner.id.clone(), owner.name())));
                let Some(next) = page.next() else { break };
                if number == MAX_OWNER_PAGES {
                    return Ok(Err(format!("the list has more than {MAX_OWNER_PAGES} pages")));
                }
                after = format!("&after={next}");
            }
        }
        Ok(Ok(names))
    }

    /// Calls an API without which the records can still be read.
    async fn optional<T: DeserializeOwned>(&self, path: &str) -> Result<Optional<T>, RequestError> {
        let response = match self.answer_or_refusal(path).await? {
            Ok(response) => response,
            Err(why) => return Ok(Err(why)),
        };
        let is_login_valid = response.status != StatusCode::UNAUTHORIZED;
        match check_status(response) {
            Ok(response) => response.json().map(Ok),
            Err(RequestError::Failed(SourceError::Fatal(why))) if is_login_valid => {
                Ok(Err(why.text))
            }
            Err(e) => Err(e),
        }
    }

    /// A gateway may close the connection for a path that it does not forward. That differs from
    /// an outage in that it happens again after another call has succeeded.
    async fn answer_or_refusal(&self, path: &str) -> Result<Optional<Response>, RequestError> {
        if let Ok(response) = self.request(path, None, REQUESTS).await {
            return Ok(Ok(response));
        }
        self.call(&self.config.account(), None, REQUESTS).await?;
        let repeated = self.request(path, None, REQUESTS).await;
        Ok(repeated.map_err(|e| e.source_error().to_string()))
    }
}
