//! Validates an ID token (OpenID Connect Core, section 3.1.3.7) and reads its claims.

use std::fmt::Display;

use jsonwebtoken::jwk::{AlgorithmParameters, Jwk};
use jsonwebtoken::{DecodingKey, Validation};
use lakewright_proto::{Error, ErrorCode, Step};
use lakewright_server::auth::oidc::{IdentityProvider, Person};
use serde::Deserialize;
use serde_json::Value;

/// The keys that are tried for a token without a key ID.
const MAX_KEYS: usize = 16;
const MAX_CLAIM_BYTES: usize = 255;

/// Keys are parsed one by one, because a set may include types that the library does not know.
#[derive(Deserialize)]
pub(crate) struct KeySet {
    keys: Vec<Value>,
}

fn rejected(why: impl Display) -> Error {
    Error::new(
        ErrorCode::Unauthenticated,
        format!("the identity provider's response was rejected: {why}"),
    )
}

/// Returns the claims of a valid token.
pub(crate) fn verify(
    token: &str,
    keys: KeySet,
    provider: &IdentityProvider,
    nonce: Option<&str>,
) -> Result<Value, Error> {
    let header = jsonwebtoken::decode_header(token)
        .map_err(|_| rejected("the ID token is not signed with a supported algorithm"))?;
    // The library rejects an algorithm that does not belong to the key's type.
    let mut validation = Validation::new(header.alg);
    validation.set_required_spec_claims(&["iss", "sub", "aud", "exp"]);
    validation.set_issuer(&provider.issuers());
    validation.set_audience(&[&provider.client_id]);
    validation.validate_nbf = true;
    let candidates = keys
        .keys
        .into_iter()
        .filter(|key| key["use"] != "enc")
        .filter_map(|key| serde_json::from_value::<Jwk>(key).ok())
        .filter(|key| !matches!(key.algorithm, AlgorithmParameters::OctetKey(_)))
        .filter(|key| header.kid.is_none() || header.kid == key.common.key_id);
    let decoded = candidates
        .take(MAX_KEYS)
        .map(|key| jsonwebtoken::decode::<Value>(token, &DecodingKey::from_jwk(&key)?, &validation))
        .reduce(Result::or)
        .ok_or_else(|| rejected("the ID token's key is not among the published public keys"))?;
    let claims =
        decoded.map_err(|e| rejected(format_args!("the ID token is invalid ({e})")))?.claims;
    let has_other_audiences = claims["aud"].as_array().is_some_and(|all| all.len() > 1);
    if (has_other_audiences || !claims["azp"].is_null()) && claims["azp"] != provider.client_id {
        return Err(rejected("the ID token was issued to another client"));
    }
    if nonce.is_some_and(|nonce| claims["nonce"] != nonce) {
        return Err(rejected("the ID token belongs to another sign-in"));
    }
    Ok(claims)
}

/// Looks up a claim by its name, or else as a path such as `realm_access.roles`.
fn claim<'a>(claims: &'a Value, name: &str) -> &'a Value {
    claims.get(name).unwrap_or_else(|| name.split('.').fold(claims, |value, key| &value[key]))
}

/// Returns whether the ID token makes a call to the UserInfo endpoint unnecessary.
pub(crate) fn is_complete(claims: &Value, provider: &IdentityProvider) -> bool {
    let address = provider.options.email_claim.as_deref().unwrap_or("email");
    [address, "email_verified", provider.groups_claim.as_str()]
        .iter()
        .all(|name| !claim(claims, name).is_null())
}

/// Reads the ID token's claims, and those that it lacks from the UserInfo response.
pub(crate) fn person(
    token: &Value,
    info: &Value,
    provider: &IdentityProvider,
    has_public_subject: bool,
) -> Result<Person, Error> {
    if info["sub"] != token["sub"] {
        return Err(rejected("the user information is about another subject"));
    }
    let get =
        |name: &str| [token, info].into_iter().map(|from| claim(from, name)).find(|v| !v.is_null());
    let text = |name: &str| {
        let claim = get(name)
            .and_then(Value::as_str)
            .filter(|text| (1..=MAX_CLAIM_BYTES).contains(&text.len()));
        claim.map(str::to_owned).ok_or_else(|| rejected(format_args!("it lacks the claim {name}")))
    };
    let email = match (&provider.options.email_claim, text("email")) {
        (Some(name), _) => text(name)?,
        // An Entra ID account without a mailbox has only its principal name. Elsewhere, users may
        // choose that name.
        (None, Err(missing)) if provider.trust_email && get("oid").or(get("tid")).is_some() => {
            let names = ["upn", "preferred_username"].map(text);
            names.into_iter().flatten().find(|name| name.contains('@')).ok_or(missing)?
        }
        (None, email) => email?,
    };
    require_verified(token, info, &email, provider)?;
    let name = provider.groups_claim.as_str();
    let groups = match get(name) {
        Some(Value::String(group)) => vec![group.clone()],
        Some(list) => Vec::<String>::deserialize(list)
            .map_err(|_| rejected(format_args!("the claim {name} is not a list of names")))?,
        None if !has_omitted_groups(token, name) => Vec::new(),
        None => {
            return Err(rejected(
                "it only refers to the user's groups; configure it to send fewer",
            ));
        }
    };
    Ok(Person {
        subject: text("sub")?,
        email,
        name: text("name").unwrap_or_default(),
        groups,
        object_id: text("oid").ok(),
        hosted_domain: text("hd").ok(),
        has_public_subject,
    })
}

/// Entra ID marks the token of a user who has too many groups to list.
fn has_omitted_groups(token: &Value, claim: &str) -> bool {
    !token["_claim_names"][claim].is_null() || claim == "groups" && is_true(&token["hasgroups"])
}

/// Some providers send flags as strings.
fn is_true(flag: &Value) -> bool {
    flag.as_bool() == Some(true) || flag == "true"
}

fn require_verified(
    token: &Value,
    info: &Value,
    email: &str,
    provider: &IdentityProvider,
) -> Result<(), Error> {
    let flag = |name: &str| {
        let mut sources = [token, info].into_iter().filter(|from| {
            from["email"].as_str().is_some_and(|claimed| claimed.eq_ignore_ascii_case(email))
        });
        sources.find_map(|from| from.get(name)).map(is_true)
    };
    // Cognito reports an address from a federated provider as unverified, unless the flag is mapped.
    let is_federated =
        ["providerName", "providerType"].iter().any(|key| token["identities"][0][*key].is_string());
    match flag("email_verified") {
        Some(true) => Ok(()),
        Some(false) if provider.trust_email && is_federated => Ok(()),
        Some(false) => Err(rejected(format_args!("the address {email} is not verified"))),
        // Entra ID's optional claim says that the directory owns the address's domain.
        None if provider.trust_email || flag("xms_edov") == Some(true) => Ok(()),
        None => {
            Err(rejected("it lacks the claim email_verified")
                .advise("; see `{}`", [Step::TrustEmail]))
        }
    }
}
