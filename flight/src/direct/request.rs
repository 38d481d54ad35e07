//! Runs the writes that a client sends in one request, and that succeed or fail together.

use std::sync::Arc;

use arrow_array::RecordBatch;
use lakewright_proto::{Error, boxed, invalid};
use lakewright_query::tables::{Returned, WriteStatement};

use super::{Changed, SqlSession};

/// Maximum size of the rows that one call returns for all rows of its parameters.
pub(crate) const MAX_RETURNED_BYTES: usize = 64 << 20;

/// The writes of one request.
#[derive(Clone, Copy)]
pub(crate) enum WriteRequest<'a> {
    /// A statement without parameters.
    One(&'a WriteStatement),
    /// A statement that runs once for each row of parameters.
    ForEach(&'a WriteStatement, &'a RecordBatch),
    /// Several statements, whose results are discarded.
    Script(&'a [WriteStatement]),
    /// A statement that reads the client's stream, and so can run only once.
    Stream(&'a WriteStatement),
}

impl SqlSession {
    /// Adds the writes to the uncommitted changes.
    #[boxed]
    pub(super) async fn write_request(
        &mut self,
        request: WriteRequest<'_>,
    ) -> Result<Changed, Error> {
        match request {
            WriteRequest::One(statement) | WriteRequest::Stream(statement) => {
                self.write(statement).await
            }
            WriteRequest::ForEach(statement, rows) => self.write_each(statement, rows).await,
            WriteRequest::Script(statements) => {
                let mut all = Changed::default();
                for statement in statements {
                    all.rows += self.write(statement).await?.rows;
                }
                Ok(all)
            }
        }
    }

    async fn write_each(
        &mut self,
        statement: &WriteStatement,
        rows: &RecordBatch,
    ) -> Result<Changed, Error> {
        statement.require_parameters(rows.num_columns())?;
        let mut all = Changed::default();
        let mut next = 0;
        let mut bytes = 0;
        while next < rows.num_rows() {
            let bound = statement.bind_rows(rows, &mut next)?;
            let Changed { rows, returned } = self.write(&bound).await?;
            all.rows += rows;
            let Some(new) = returned else { continue };
            bytes += new.batches.iter().map(RecordBatch::get_array_memory_size).sum::<usize>();
            match &mut all.returned {
                None => all.returned = Some(new),
                Some(earlier) if bytes <= MAX_RETURNED_BYTES && same_types(earlier, &new) => {
                    let schema = &earlier.schema;
                    for batch in new.batches {
                        let batch =
                            RecordBatch::try_new(Arc::clone(schema), batch.columns().to_vec());
                        earlier.batches.push(batch.map_err(|e| invalid(e.to_string()))?);
                    }
                }
                Some(_) => {
                    return Err(invalid(format!(
                        "the rows of RETURNING exceed {MAX_RETURNED_BYTES} bytes, or their types \
                         depend on the parameters; bind fewer rows at a time"
                    )));
                }
            }
        }
        Ok(all)
    }
}

fn same_types(a: &Returned, b: &Returned) -> bool {
    a.schema.fields().iter().map(|f| f.data_type()).eq(b
        .schema
        .fields()
        .iter()
        .map(|f| f.data_type()))
}
