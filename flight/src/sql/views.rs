//! Executes statements that change views. They commit immediately, even within a transaction.

use lakewright_proto::{Error, ErrorCode};
use lakewright_query::views::ViewStatement;
use uuid::Uuid;

use crate::session::store::Caller;
use crate::state::FlightState;

impl FlightState {
    pub(super) async fn change_view(
        &self,
        caller: &Caller,
        statement: &ViewStatement,
    ) -> Result<(), Error> {
        let invalid = |message: &str| Error::new(ErrorCode::InvalidArgument, message);
        let views = self.views.as_ref().ok_or_else(|| invalid("this server is read-only"))?;
        let options = caller.state.options();
        let builds = match statement {
            ViewStatement::Create(create) => create.materialized,
            ViewStatement::Refresh(_) => true,
            ViewStatement::Drop(_) => false,
        };
        if builds && options.snapshot.is_some() {
            return Err(invalid(
                "this transaction's snapshot would not include the materialized view's rows; run \
                 COMMIT first",
            ));
        }
        let _slot = self.running.begin(caller, Uuid::new_v4())?;
        // The statement may depend on a view that was just created through another node.
        self.current.catch_up().await?;
        views.change(&caller.who, options.schema, statement).await
    }
}
