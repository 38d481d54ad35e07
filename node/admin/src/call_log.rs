//! Records the outcome of a call in the access log and the log of refusals.

use lakewright_proto::{Error, boxed};
use lakewright_query::activity::Client;
use lakewright_server::auth::Principal;
use tonic::{Request, Response, Status};

use crate::base::Base;
use crate::error_details;
use crate::subject::Subject;

/// How the access log records a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    /// Not at all.
    Unlogged,
    /// As a query, because it returns values of records.
    Query,
    /// As an export.
    Export,
}

/// Who sent a request, and the data that it names.
pub(crate) type Origin = (Principal, Client, Option<Subject>);

pub(crate) fn origin<T: 'static>(request: &Request<T>) -> Option<Origin> {
    let extensions = request.extensions();
    Some((
        extensions.get::<Principal>()?.clone(),
        extensions.get::<Client>().copied().unwrap_or_default(),
        Subject::of(request.get_ref()),
    ))
}

impl Base {
    /// Adds a call to the access log.
    #[boxed]
    pub(crate) async fn record(
        &self,
        origin: &Origin,
        call: &str,
        access: Access,
        error: Option<Error>,
    ) {
        let (by, client, subject) = origin;
        let mut tables = Vec::from_iter(subject.as_ref().and_then(Subject::written));
        if let Some(subject) = subject {
            let read =
                async { subject.relations(&self.engine().session(by.tenant_id, None)?).await };
            match read.await {
                Ok(table_names) if table_names.is_empty() => {}
                Ok(table_names) => tables = Vec::from_iter(table_names),
                Err(_) if error.is_some() => {}
                Err(e) => tracing::warn!(call, code = ?e.code, "cannot log the tables of a call"),
            }
        }
        let actor = by.actor(Client { is_export: access == Access::Export, ..*client });
        self.engine().activity().call(&actor, call, tables, error.as_ref());
    }

    pub(crate) fn respond<T>(
        &self,
        by: Option<&Origin>,
        call: &str,
        mut result: Result<T, Error>,
    ) -> Result<Response<T>, Status> {
        if let Some((by, ..)) = by {
            result = self.denials().audit(by, call, result);
        }
        result.map(Response::new).map_err(|e| {
            if e.code == lakewright_proto::ErrorCode::Internal {
                tracing::error!(call, error = %e, cause = e.causes(), "an admin call failed");
            }
            error_details::status(e)
        })
    }
}
