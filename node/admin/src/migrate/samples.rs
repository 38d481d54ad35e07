//! Reports the sample records that `lakewright demo` stored in a real tenant. Only a user may
//! remove them, because that restates closed months.

use lakewright_catalog::records::Tenant;
use lakewright_proto::{Advise as _, Error, Step};

use super::MigrationHandler;

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let names =
        lakewright_query::sample_connectors(&handler.base.services().catalog.view(), tenant.id)?;
    for name in names {
        let message =
            format!("the sample records of connector {name} count in this tenant's totals")
                .advise("; remove them with `{}`", [Step::DeleteWithRecords.on(&name)]);
        super::alert(handler, tenant.id, &format!("connector {name}"), message).await?;
    }
    Ok(())
}
