//! Embeds texts with a model stored in the lake or with the configured embedding service.

mod refusals;

use std::sync::Arc;

use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TenantId, boxed};
use lakewright_storage::pack::Model;
use object_store::ObjectStore;

pub use self::refusals::{RefusalKey, Refusals};
use super::encoder::Encoder;
use super::models::Models;
use super::service::{Outcome, Service};

/// Embedding sources in addition to a tenant's stored models.
#[derive(Clone, Debug, Default)]
pub struct Embeddings {
    /// The fallback for models that are not in the lake.
    pub service: Option<Service>,
    /// The tenant whose models are shared with all tenants.
    pub common: Option<TenantId>,
}

/// Computes embeddings.
#[derive(Debug)]
pub struct Embedder {
    service: Option<Service>,
    models: Arc<Models>,
    refusals: Refusals,
}

/// The backend that runs a model.
enum ModelBackend<'a> {
    Node(Arc<Encoder>),
    Service(&'a Service),
}

impl Embedder {
    /// Creates an embedder that caches up to `budget` bytes of models.
    pub fn new(embeddings: Embeddings, store: Arc<dyn ObjectStore>, budget: u64) -> Self {
        let Embeddings { service, common } = embeddings;
        Self {
            service,
            models: Arc::new(Models::new(store, common, budget)),
            refusals: Refusals::default(),
        }
    }

    /// Returns the texts that the service has refused.
    pub fn refusals(&self) -> &Refusals {
        &self.refusals
    }

    /// Returns the model cache's usage and limit in bytes.
    pub fn budget(&self) -> (u64, u64) {
        self.models.budget()
    }

    async fn backend(&self, tenant: TenantId, model: &Model) -> Result<ModelBackend<'_>, Error> {
        if let Some(encoder) = self.models.find(tenant, &model.name).await? {
            return Ok(ModelBackend::Node(encoder));
        }
        self.service(model).map(ModelBackend::Service)
    }

    /// Returns the version under which a model's vectors are stored: its fingerprint and, for a
    /// stored model, the hash of its files. Vectors of different versions are never compared.
    #[boxed]
    pub async fn version(&self, tenant: TenantId, model: &Model) -> Result<String, Error> {
        match self.models.hash(tenant, &model.name).await? {
            Some(hash) => Ok(format!("{}_{hash}", model.fingerprint())),
            None => self.service(model).map(|_| model.fingerprint()),
        }
    }

    /// Returns whether texts are sent to the embedding service, because the lake lacks the model.
    #[boxed]
    pub async fn is_remote(&self, tenant: TenantId, model: &Model) -> Result<bool, Error> {
        Ok(self.models.hash(tenant, &model.name).await?.is_none())
    }

    fn service(&self, model: &Model) -> Result<&Service, Error> {
        self.service.as_ref().ok_or_else(|| {
            let message = format!("model {} is not installed", model.name).advise(
                "; download it from huggingface.co with `{}`, or set embeddings.url to an \
                 embedding service",
                [Step::AddModel.on(format_args!("OWNER/{}", model.name))],
            );
            Error::new(ErrorCode::NotFound, message)
        })
    }

    /// Embeds a search query.
    ///
    /// # Errors
    /// Returns `NotFound` if no backend has the model.
    #[boxed]
    pub async fn embed_query(
        &self,
        tenant: TenantId,
        model: &Model,
        text: &str,
    ) -> Result<Vec<f32>, Error> {
        match self.backend(tenant, model).await? {
            ModelBackend::Node(encoder) => {
                let vectors = compute(encoder, vec![format!("{}{text}", model.query)]).await?;
                let none = || Error::new(ErrorCode::Internal, "the model returned no vector");
                vectors.into_iter().next().ok_or_else(none)
            }
            ModelBackend::Service(service) => service.embed_query(model, text).await,
        }
    }

    /// Embeds passages as unit vectors, in order.
    ///
    /// # Errors
    /// Returns `NotFound` if no backend has the model.
    #[boxed]
    pub async fn embed_passages(
        &self,
        tenant: TenantId,
        model: &Model,
        texts: &[&str],
    ) -> Result<Vec<Outcome>, Error> {
        match self.backend(tenant, model).await? {
            ModelBackend::Node(encoder) => {
                let texts = texts.iter().map(|text| format!("{}{text}", model.passage)).collect();
                Ok(compute(encoder, texts).await?.into_iter().map(Ok).collect())
            }
            ModelBackend::Service(service) => service.embed_passages(model, texts).await,
        }
    }
}

async fn compute(model: Arc<Encoder>, texts: Vec<String>) -> Result<Vec<Vec<f32>>, Error> {
    let joined = tokio::task::spawn_blocking(move || model.vectors(&texts)).await;
    joined.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?
}
