//! A report as the address of a saved item, which gives it an owner, a link and a watch.

use std::sync::Arc;

use lakewright_proto::{Error, invalid};

use super::Report;
use super::check::cached;
use crate::question::address::{decode, encode};

const PAGE: &str = "/report?";
const OWN: &str = "/report?definition=";
const OF_PACK: &str = "/report?name=";
const FIGURE: &str = "/report?figure=";
const OF_REPORT: &str = "&of=";

/// What a saved item says about a report. Its address is a stored format.
#[derive(Clone, Debug)]
pub enum Saved {
    /// The owner's report.
    Own(Arc<Report>),
    /// The name of a pack's report, which the owner watches.
    OfPack(String),
    /// A figure that the owner watches.
    Figure {
        /// The ID of a pack's report, or of one of the owner's.
        report: String,
        /// The title of the block.
        title: String,
    },
}

impl Saved {
    /// Returns whether an address is that of a report instead of a question.
    pub fn is_address(address: &str) -> bool {
        address.starts_with(PAGE)
    }

    /// Returns `false` if an address is certainly not that of a shared report.
    pub fn may_be_shared(address: &str) -> bool {
        address.starts_with(OWN) && address.contains("%0Ashared%3A+true%0A")
    }

    /// Reads an address. Returns `None` for that of a question.
    pub fn parse(address: &str) -> Result<Option<Self>, Error> {
        let figure = address.strip_prefix(FIGURE).and_then(|rest| rest.split_once(OF_REPORT));
        if let Some((title, report)) = figure {
            return Ok(Some(Self::Figure { report: decode(report), title: decode(title) }));
        }
        match (address.strip_prefix(OWN), address.strip_prefix(OF_PACK)) {
            (Some(text), _) => Ok(Some(Self::Own(cached(&decode(text))?))),
            (_, Some(name)) => Ok(Some(Self::OfPack(decode(name)))),
            _ if Self::is_address(address) => Err(invalid("the address names no report")),
            _ => Ok(None),
        }
    }

    /// Returns the address that [`Self::parse`] reads.
    pub fn address(&self) -> Result<String, Error> {
        Ok(match self {
            Self::Own(report) => format!("{OWN}{}", encode(&report.to_yaml()?).replace("%20", "+")),
            Self::OfPack(name) => format!("{OF_PACK}{}", encode(name)),
            Self::Figure { report, title } => {
                format!("{FIGURE}{}{OF_REPORT}{}", encode(title), encode(report))
            }
        })
    }
}
