//! Asks which rule applies to the held files of a table.

use lakewright_actors::services::Services;
use lakewright_actors::supervision::shard::intake;
use lakewright_api::admin as pb;
use lakewright_catalog::records::Table;
use lakewright_proto::Error;

/// Returns the question about a table's rule, if files are held for it.
pub(crate) async fn rule_question(
    services: &Services,
    table: &Table,
) -> Result<Option<pb::RuleQuestion>, Error> {
    let Some(choice) = intake::question(services, table).await? else { return Ok(None) };
    let is_keyed = intake::policy_of(services, table)?.is_some_and(|of| of.is_keyed);
    Ok(Some(lakewright_load::rule_question(&table.name, &choice, is_keyed)))
}
