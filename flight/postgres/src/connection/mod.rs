//! An authenticated connection: [`messages`] handles the protocol, [`bind`] turns statements into
//! portals, and [`execute`] runs them.

mod bind;
mod execute;
mod explain;
mod messages;
mod portal;
mod prepared;
pub(crate) mod settings;
mod state;
mod write;

pub(crate) use state::Connection;
