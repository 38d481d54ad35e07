//! What every screen uses: the request context, errors, the layout and formatting.

mod asset;
pub(crate) mod backend;
mod context;
pub(crate) mod cookies;
mod error;
pub(crate) mod fmt;
mod layout;
pub(crate) mod mailings;
mod markup;
mod pages;
mod params;
mod reads;
mod remedies;
pub(crate) mod submission;

pub(crate) use asset::Asset;
pub(crate) use axum::response::Response;
pub(crate) use backend::{Admin, Flight};
pub(crate) use context::{Context, PAGE_SIZE, Session};
pub(crate) use error::{Error, Result, optional};
pub(crate) use layout::{Page, fragment};
pub(crate) use markup::{Markup, icon};
pub(crate) use pages::all_pages;
pub(crate) use params::{Form, Params, segment, url};
pub(crate) use reads::Reads;
pub(crate) use remedies::problem;
