//! How queries see marts, and how marts see their inputs.
//!
//! - [`packs`] finds the pack that defines a name, and the tables that `reads:` lends to a pack.
//! - [`overlay`] derives sessions that replace tables with a [`relation`] or fix `now()`.
//! - [`shape`] plans marts without reading them, and [`inputs`] reports the state of their inputs.
//! - [`replay`] computes each mart once for all the past builds that read the same rows of it.
//! - [`days`] and [`rates`] provide `MART__days` and `system.rates`.
//! - [`trace`] follows result rows to Silver, one plan node at a time ([`trace_step`]), and
//!   [`trace_found`] ranks and counts them.

mod borrowed;
mod columns;
mod coupling;
pub(crate) mod days;
mod inputs;
mod largest;
mod overlay;
mod packs;
mod parts;
pub(crate) mod rates;
mod relation;
mod replay;
mod same_day;
mod shape;
mod superseded;
mod trace;
mod trace_entered;
mod trace_found;
mod trace_largest;
mod trace_step;
mod typed_uses;

pub(crate) use columns::Trace;
pub use columns::{ColumnLineage, Origin, Origins, Role};
pub use coupling::Coupling;
pub(crate) use inputs::{input_of, pseudo_input};
pub use inputs::{last_build, stored_table, Input};
pub use largest::Largest;
pub(crate) use overlay::Overlay;
pub use overlay::Substitute;
pub use packs::{BuiltinPacks, LoadedPack, VIEWS};
pub use parts::{projection, Part};
pub use relation::{table_of, Relation};
pub(crate) use relation::{Computed, Named};
pub use replay::Replay;
pub use shape::MartShape;
pub(crate) use shape::Shapes;
pub(crate) use superseded::ADDED_TABLES;
pub use trace_found::{Traced, TracedRows};
