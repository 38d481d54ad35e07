//! The signed-in user and their request.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow::array::Array as _;
use arrow::util::display::array_value_to_string;
use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::Uri;
use axum::http::request::Parts;
use axum::response::{IntoResponse as _, Redirect, Response};
use futures::TryStreamExt as _;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::backend::{Admin, Backend, Flight, Transport};
use super::cookies::{Cookies, NOTICE};
use super::error::{Error, Result};
use super::markup::{Markup, escape};
use super::params::{Params, url};
use super::reads::Reads;
use super::submission::Submission;

/// Rows per page of a list.
pub(crate) const PAGE_SIZE: u32 = 50;
/// Keeps an encoded notice within the size limit of a cookie.
const MAX_NOTICE_BYTES: usize = 1200;

/// An authenticated request.
pub(crate) struct Session {
    pub backend: Arc<Backend>,
    pub cookies: Cookies,
    pub secret: String,
    pub token: pb::Token,
    pub user: pb::User,
    /// The selected tenant, which differs from the user's only for system administrators.
    pub tenant: pb::Tenant,
    pub permissions: Vec<String>,
    /// The roles that have each permission that the user lacks.
    pub required_roles: BTreeMap<String, String>,
    /// The reports in the menu, without their definitions.
    pub reports: Vec<pb::Report>,
    pub uri: Uri,
    pub query: Params,
    pub submission: Submission,
    /// Whether a script asks for the page.
    pub is_for_script: bool,
    /// Whether a script asks for the page in order to update a part of it other than its figures.
    pub is_update: bool,
    pub reads: Reads,
}

/// The first argument of every handler.
#[derive(Clone)]
pub(crate) struct Context {
    pub session: Arc<Session>,
    path: Params,
}

impl Context {
    pub fn new(session: Session) -> Self {
        Self { session: Arc::new(session), path: Params::default() }
    }

    pub fn transport(&self) -> Transport {
        self.transport_with(self.token())
    }

    /// Returns a transport with another token of the user.
    pub fn transport_with(&self, token: &str) -> Transport {
        self.session.backend.admin.with_token(token).for_action(&self.session.submission.action)
    }

    pub fn admin(&self) -> Admin {
        self.transport().admin()
    }

    /// Opens a new SQL session.
    pub fn flight(&self) -> Result<Flight> {
        // SQL always runs in the token's tenant, whose rows must not appear under another's name.
        if !self.can(Action::RunQueries) {
            return Err(Error::denied(format!(
                "{} is not allowed to read rows and records: this requires a user of the tenant \
                 with the role engineer or analyst or viewer",
                self.email()
            )));
        }
        Ok((self.session.backend.flight)().with_token(self.token()).flight())
    }

    /// Runs a query and returns its first rows as text.
    pub async fn sql_text(&self, sql: String, max_rows: usize) -> Result<Vec<Vec<Option<String>>>> {
        let mut client = self.flight()?;
        let mut rows = Vec::new();
        for endpoint in client.execute(sql, None).await?.endpoint {
            let Some(ticket) = endpoint.ticket else { continue };
            let mut batches = client.do_get(ticket).await?;
            while let Some(batch) = batches.try_next().await? {
                for row in 0..batch.num_rows() {
                    if rows.len() == max_rows {
                        return Ok(rows);
                    }
                    let values = batch.columns().iter().map(|column| {
                        column.is_valid(row).then(|| array_value_to_string(column, row)).transpose()
                    });
                    rows.push(values.collect::<Result<Vec<_>, _>>()?);
                }
            }
        }
        Ok(rows)
    }

    pub fn token(&self) -> &str {
        &self.session.secret
    }

    /// Returns the selected tenant's slug.
    pub fn tenant(&self) -> String {
        self.session.tenant.slug.clone()
    }

    /// Returns whether an administrator sees the page as this user.
    pub fn is_preview(&self) -> bool {
        self.session.token.kind == "preview"
    }

    pub fn is_own_tenant(&self) -> bool {
        self.session.tenant.id == self.session.user.tenant_id
    }

    /// Binds a path to the selected tenant, because another tab may change the selection.
    pub fn in_tenant(&self, path: &str) -> String {
        url(path, &[("tenant", self.session.tenant.slug.as_str())])
    }

    pub fn email(&self) -> &str {
        &self.session.user.email
    }

    pub fn user_id(&self) -> &str {
        &self.session.user.id
    }

    /// Returns whether to offer an action. The API decides whether it is allowed.
    pub fn can(&self, action: Action) -> bool {
        self.session.permissions.iter().any(|granted| granted == action.name())
    }

    /// Returns a parameter of the route.
    pub fn path(&self, name: &str) -> &str {
        self.path.get(name)
    }

    /// Returns a query parameter, or an empty string.
    pub fn param(&self, name: &str) -> &str {
        self.params().get(name)
    }

    pub fn params(&self) -> &Params {
        &self.session.query
    }

    pub fn page_token(&self) -> String {
        self.param("page").to_owned()
    }

    /// Returns the first page of this URL with some parameters replaced.
    pub fn link(&self, changes: &[(&str, &str)]) -> String {
        let is_kept = |name: &str| name != "page" && changes.iter().all(|(key, _)| *key != name);
        let mut params: Vec<_> = self.params().iter().filter(|(name, _)| is_kept(name)).collect();
        params.extend_from_slice(changes);
        url(self.session.uri.path(), &params)
    }

    /// Returns links to the first and next pages, if there are several.
    pub fn pager(&self, next_token: &str) -> Markup {
        let button = |token: &str, label: &str| {
            let href = escape(&self.link(&[("page", token)]));
            format!(r#"<a class="button small" href="{href}">{label}</a>"#)
        };
        let first = (!self.param("page").is_empty()).then(|| button("", "First page"));
        let next = (!next_token.is_empty()).then(|| button(next_token, "Next page"));
        let links: String = first.into_iter().chain(next).collect();
        if links.is_empty() {
            return Markup::default();
        }
        Markup(format!(r#"<nav class="pager" aria-label="Pages">{links}</nav>"#))
    }

    /// Redirects after a change. The next page shows `notice` once.
    pub fn redirect(&self, to: &str, notice: &str) -> Response {
        let mut response = Redirect::to(to).into_response();
        if !notice.is_empty() {
            let notice = &notice[..notice.floor_char_boundary(MAX_NOTICE_BYTES)];
            self.session.cookies.set(&mut response, NOTICE, notice, 60);
        }
        response
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Context {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self> {
        let path = RawPathParams::from_request_parts(parts, state).await;
        let path = path.map_err(|e| Error::invalid(e.body_text()))?;
        let path = Params(path.iter().map(|(k, v)| (k.to_owned(), v.to_owned())).collect());
        let context = parts.extensions.get::<Self>();
        let context = context.ok_or_else(|| Error::internal("the route has no session"))?;
        Ok(Self { session: Arc::clone(&context.session), path })
    }
}
