//! Reads and writes the console's cookies.

use axum::http::header::{COOKIE, HOST, ORIGIN, SET_COOKIE};
use axum::http::{HeaderMap, HeaderValue};
use axum::response::Response;
use cookie::time::Duration;
use cookie::{Cookie, SameSite};

use super::params::Params;

pub(crate) const SESSION: &str = "session";
/// The token of a preview, which takes the place of the session's.
pub(crate) const PREVIEW: &str = "preview";
/// The tenant that a system administrator selected.
pub(crate) const TENANT: &str = "tenant";
/// A message for the page that follows a redirect.
pub(crate) const NOTICE: &str = "notice";
pub(crate) const THEME: &str = "theme";
pub(crate) const YEAR_SECONDS: u64 = 365 * 86_400;

/// Returns a header's value, or an empty string.
pub(crate) fn header<'a>(headers: &'a HeaderMap, name: &str) -> &'a str {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

/// The cookies of one request.
#[derive(Clone)]
pub(crate) struct Cookies {
    values: Params,
    /// Browsers share cookies between ports, so names include the port to keep consoles apart.
    port: String,
    secure: bool,
}

impl Cookies {
    pub fn new(headers: &HeaderMap, tls: bool) -> Self {
        let lines = headers.get_all(COOKIE).into_iter().map(|line| line.as_bytes());
        let text = lines.map(String::from_utf8_lossy).collect::<Vec<_>>().join(";");
        let values = Cookie::split_parse_encoded(text)
            .flatten()
            .map(|cookie| (cookie.name().to_owned(), cookie.value().to_owned()));
        let port = header(headers, HOST.as_str()).rsplit(':').next().unwrap_or_default();
        Self {
            values: Params(values.collect()),
            port: port.parse::<u16>().map(|port| format!("_{port}")).unwrap_or_default(),
            // A proxy may terminate TLS.
            secure: tls
                || header(headers, ORIGIN.as_str()).starts_with("https:")
                || header(headers, "x-forwarded-proto") == "https",
        }
    }

    pub fn get(&self, name: &str) -> &str {
        self.values.get(&format!("lakewright_{name}{}", self.port))
    }

    pub fn set(&self, response: &mut Response, name: &str, value: &str, seconds: u64) {
        self.write(response, name, value, seconds, SameSite::Strict);
    }

    /// Sets a cookie that the browser also sends when it returns from another site.
    pub fn set_lax(&self, response: &mut Response, name: &str, value: &str, seconds: u64) {
        self.write(response, name, value, seconds, SameSite::Lax);
    }

    fn write(
        &self,
        response: &mut Response,
        name: &str,
        value: &str,
        seconds: u64,
        site: SameSite,
    ) {
        let cookie = Cookie::build((format!("lakewright_{name}{}", self.port), value))
            .path("/")
            .max_age(Duration::seconds(seconds.try_into().unwrap_or(i64::MAX)))
            .http_only(true)
            .same_site(site)
            .secure(self.secure)
            .build();
        if let Ok(cookie) = HeaderValue::try_from(cookie.encoded().to_string()) {
            response.headers_mut().append(SET_COOKIE, cookie);
        }
    }

    pub fn remove(&self, response: &mut Response, name: &str) {
        if !self.get(name).is_empty() {
            self.set(response, name, "", 0);
        }
    }
}
