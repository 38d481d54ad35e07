//! What the runner needs from the node. Every method applies the rights of one user.

use futures::future::BoxFuture;
use lakewright_api::admin as pb;
use lakewright_metrics::Calendar;
use lakewright_metrics::question::Outline;
use lakewright_proto::Error;

use crate::rows::Query;

/// A model that the reader may ask about.
pub struct Model {
    /// Its names and their presentation.
    pub outline: Outline,
    /// The table that it reads.
    pub table: String,
}

/// One user's access to a tenant's data.
pub trait Reader: Send + Sync {
    /// Returns whether grants decide what the user reads.
    fn is_viewer(&self) -> bool;

    /// Returns the tenant's calendar.
    fn calendar(&self) -> Result<Calendar, Error>;

    /// Returns the model of a metric.
    fn model(&self, metric: &str) -> Result<Model, Error>;

    /// Starts a read-only query, in a time zone if one is given.
    fn query<'a>(
        &'a self,
        sql: &'a str,
        zone: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Query, Error>>;

    /// Returns all revisions of the closed months, oldest first, with the figures of those
    /// unqualified metrics that the user reads in full.
    fn closings(&self, metrics: Vec<String>) -> BoxFuture<'_, Result<Vec<pb::Closing>, Error>>;

    /// Returns the qualified names of the tables that have no rows.
    fn empty_tables(&self) -> Result<Vec<String>, Error>;

    /// Returns the marts that the user may list.
    fn marts(&self) -> BoxFuture<'_, Result<Vec<pb::Mart>, Error>>;
}
