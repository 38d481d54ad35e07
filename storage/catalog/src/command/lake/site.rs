//! Commands that record the lake's place, and decide what a copy of it is.

use std::fmt;

use lakewright_proto::ClusterId;
use serde::{Deserialize, Serialize};

use crate::records::{Integration, Place};

/// A change to the lake's place or identity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SiteCommand {
    /// Records a way to reach the current store.
    AddPlace(Place),
    /// Records another store, and pauses all integrations.
    OpenCopy {
        /// The copy's ID.
        id: ClusterId,
        /// The ways to reach it.
        places: Vec<Place>,
        /// Whether the nodes publish to Glue.
        has_glue: bool,
    },
    /// Declares that the copy replaces the original, and resumes its integrations.
    Moved,
    /// Declares that the copy is a separate cluster.
    Cloned,
    /// Resumes one integration of a clone.
    Resume(Integration),
}

impl fmt::Display for SiteCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AddPlace(_) => write!(f, "record place of lake"),
            Self::OpenCopy { id, .. } => write!(f, "open copy {id} of lake"),
            Self::Moved => write!(f, "declare lake moved"),
            Self::Cloned => write!(f, "declare lake cloned"),
            Self::Resume(Integration::Connector(_, id)) => write!(f, "resume connector {id}"),
            Self::Resume(Integration::Sink(_, id)) => write!(f, "resume sink {id}"),
            Self::Resume(Integration::Webhook(tenant, name)) => {
                write!(f, "resume webhook {name} of tenant {tenant}")
            }
            Self::Resume(Integration::Glue) => write!(f, "resume Glue"),
            Self::Resume(Integration::Mail(tenant)) => {
                write!(f, "resume the e-mail of tenant {tenant}")
            }
        }
    }
}
