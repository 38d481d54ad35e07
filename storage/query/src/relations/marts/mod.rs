//! How queries see marts, and how marts see their inputs.
//!
//! A mart's **shape** is what planning reveals about it, such as its columns and the tables that it
//! reads. A **computed** mart is one whose query runs when it is read, in place of stored rows.
//!
//! - [`packs`] finds the pack that defines a name, and the tables that `reads:` lends to a pack.
//! - [`overlay`] describes a scope that replaces tables or fixes `now()`.
//! - [`inputs`] reports the state of a mart's inputs.
//! - [`days`] and [`rates`] provide `MART__days` and `system.rates`.

mod borrowed;
pub(crate) mod closed_rows;
pub(crate) mod computed;
pub(crate) mod days;
pub(crate) mod inputs;
pub(crate) mod overlay;
mod packs;
mod parts;
pub(crate) mod rates;
mod shapes;
mod superseded;

pub use computed::Replay;
pub use inputs::{Input, last_build, stored_table};
pub(crate) use inputs::{input_of, pseudo_input};
pub(crate) use overlay::Overlay;
pub use overlay::{StagedMart, Substitute};
pub use packs::{BuiltinPacks, LoadedPack, VIEWS};
pub use parts::{Part, projection};
pub use shapes::MartShape;
pub(crate) use shapes::Shapes;
