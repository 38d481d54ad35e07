//! Renames the connector of a table's uploads with the table. `load` finds it by that name, and a
//! new one would add the rows again under its own key scope.

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Rename};
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::Connector;
use lakewright_marts::Candidate;
use lakewright_proto::Error;

use crate::configuration::change::Context;
use crate::succession::deleted_at;

/// Returns the commands for the tables that a pack version renames.
pub(super) fn renames(cx: Context<'_>, candidate: &Candidate) -> Result<Vec<Command>, Error> {
    let view = cx.handler.base.services().catalog.view();
    let mut commands = Vec::new();
    for rename in candidate.entities.iter().filter_map(|plan| plan.rename.as_ref()) {
        let table = view.table(rename.table)?;
        let all = view.scan::<Connectors>(&cx.id())?.into_iter().map(|(_, connector)| connector);
        // A load also continues a connector that was deleted after the table was created.
        let ended_at = |connector: &Connector| deleted_at(connector).unwrap_or(i64::MAX);
        let latest = all.filter(|connector| connector.name == table.name).max_by_key(ended_at);
        if let Some(connector) = latest
            && table.name != rename.name
            && connector.reads_uploads()
            && ended_at(&connector) > table.created_at
        {
            let to = rename.name.clone();
            commands.push(Command::Rename(cx.id(), Rename::Connector(connector.id, to)));
        }
    }
    Ok(commands)
}
