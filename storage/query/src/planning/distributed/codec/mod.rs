//! Encodes a stage one operator at a time. The coordinator decodes each one before it relies on it.

mod functions;
pub(crate) mod scan;

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use arrow_schema::{Schema, SortOptions};
use bytes::Bytes;
use datafusion::common::{internal_datafusion_err, internal_err, not_impl_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::TaskContext;
use datafusion::physical_expr::{LexOrdering, PhysicalExprRef, PhysicalSortExpr};
use datafusion::physical_plan::ExecutionPlanProperties as _;
use datafusion::physical_plan::joins::HashJoinExec;
use datafusion_distributed::NetworkBoundaryExt as _;
use datafusion_proto::physical_plan::PhysicalExtensionCodec;
use datafusion_proto::physical_plan::from_proto::parse_physical_expr;
use datafusion_proto::physical_plan::to_proto::serialize_physical_expr;
use datafusion_proto::protobuf::PhysicalExprNode;
use lakewright_sql::cancel::CancelToken;
use lakewright_sql::codec::SqlCodec;
use prost::Message as _;
use serde::{Deserialize, Serialize};
use tokio::sync::SetOnce;

use super::Plan;
use super::operators::{
    ReceiveExec, RemoteExec, ShareExec, StageExec, only, partitions, properties,
};
use crate::execution::cluster::Limits;
use crate::execution::joins::{JoinKeysExec, Role, SharedKeys, SpillingJoinExec, with_blocks};
use crate::planning::planner::Planner;

pub(crate) use scan::reject_plain_scans;

/// Protocol Buffers decodes 100 nested messages, and each operator takes two.
const MAX_DEPTH: usize = 44;

/// An operator without its inputs.
#[derive(Serialize, Deserialize)]
enum Operator {
    /// An operator that [`SqlCodec`] encodes.
    Sql(Bytes),
    Scan(scan::Scan),
    SpillingJoin {
        join: Bytes,
        limit: usize,
    },
    JoinKeys {
        id: usize,
        column: usize,
        role: Role,
    },
    Receive {
        partitions: usize,
        order: Vec<SortKey>,
    },
    Share {
        partitions: usize,
        keys: Vec<Bytes>,
    },
    Stage,
}

#[derive(Serialize, Deserialize)]
struct SortKey {
    expr: Bytes,
    descending: bool,
    nulls_first: bool,
}

/// The codec of one query on one node.
pub(crate) struct Codec {
    planner: Planner,
    context: Arc<TaskContext>,
    sql: SqlCodec,
    /// Present on a worker.
    limits: Option<Limits>,
    /// The join keys, which all stages on a worker share.
    keys: HashMap<usize, SharedKeys>,
}

impl Codec {
    pub fn new(planner: &Planner, cancel: CancelToken) -> Self {
        Self {
            planner: planner.clone(),
            context: planner.state.task_ctx(),
            sql: SqlCodec::new(&planner.state, cancel)
                .with_functions(Arc::new(functions::Functions)),
            limits: None,
            keys: HashMap::new(),
        }
    }

    /// Makes decoded operators runnable. Only the listed join keys filter rows.
    pub fn for_worker(self, limits: Limits, keys: &[usize]) -> Self {
        let keys = keys.iter().map(|id| (*id, SharedKeys::default())).collect();
        Self { limits: Some(limits), keys, ..self }
    }

    /// Encodes an operator and gives it new inputs. Fails unless a worker would return the same rows.
    pub fn seal(&self, node: &Plan, inputs: Vec<Plan>) -> DfResult<Plan> {
        if !node.is::<StageExec>() && inputs.iter().any(|input| depth(input) >= MAX_DEPTH) {
            return not_impl_err!("the plan is nested too deeply");
        }
        // A worker does not know which columns of another stage are constant or equal.
        for (required, input) in node.required_input_ordering().into_iter().zip(&inputs) {
            let Some(required) = required else { continue };
            if !input
                .equivalence_properties()
                .ordering_satisfy_requirement(required.into_single())?
            {
                return not_impl_err!("another node would not know the order of its input");
            }
        }
        self.round_trip(node, &self.describe(node)?, &inputs)
    }

    fn round_trip(&self, node: &Plan, operator: &Operator, inputs: &[Plan]) -> DfResult<Plan> {
        let encoded = rmp_serde::to_vec_named(operator).map_err(invalid)?;
        let copy = self.try_decode(&encoded, inputs, &self.context)?;
        let types = |plan: &Plan| -> Vec<_> {
            plan.schema().fields().iter().map(|field| field.data_type().clone()).collect()
        };
        if types(node) != types(&copy) || partitions(node) != partitions(&copy) {
            return not_impl_err!("the encoding would change its output");
        }
        match node.output_ordering() {
            Some(order) if !copy.equivalence_properties().ordering_satisfy(order.clone())? => {
                not_impl_err!("another node might not keep the order of its rows")
            }
            _ => Ok(copy),
        }
    }

    fn describe(&self, node: &Plan) -> DfResult<Operator> {
        let sql = |node: &Plan| self.sql.encode_operator(node, &self.context).map(Bytes::from);
        Ok(if let Some(spilling) = node.downcast_ref::<SpillingJoinExec>() {
            let join: Plan = spilling.join.clone();
            Operator::SpillingJoin { join: sql(&join)?, limit: spilling.limit }
        } else if let Some(keys) = node.downcast_ref::<JoinKeysExec>() {
            Operator::JoinKeys { id: keys.id(), column: keys.column, role: keys.role }
        } else if let Some(share) = node.downcast_ref::<ShareExec>() {
            let keys = share.keys.iter().map(|key| self.encode_expr(key));
            Operator::Share { partitions: share.partitions, keys: keys.collect::<DfResult<_>>()? }
        } else if node.is::<ReceiveExec>() {
            let mut order = Vec::new();
            for key in node.output_ordering().into_iter().flatten() {
                let SortOptions { descending, nulls_first } = key.options;
                order.push(SortKey { expr: self.encode_expr(&key.expr)?, descending, nulls_first });
            }
            Operator::Receive { partitions: partitions(node), order }
        } else if node.is::<StageExec>() {
            Operator::Stage
        } else {
            Operator::Sql(sql(node)?)
        })
    }

    fn build(&self, operator: Operator, inputs: &[Plan]) -> DfResult<Plan> {
        match operator {
            Operator::Sql(encoded) => {
                Ok(with_blocks(self.sql.try_decode(&encoded, inputs, &self.context)?)?.data)
            }
            Operator::Scan(scan) => self.build_scan(scan),
            Operator::SpillingJoin { join, limit } => {
                match self
                    .sql
                    .try_decode(&join, inputs, &self.context)?
                    .downcast_ref::<HashJoinExec>()
                {
                    Some(join) => SpillingJoinExec::replace(join, limit),
                    None => internal_err!("only a hash join can spill"),
                }
            }
            Operator::JoinKeys { id, column, role } => {
                let disabled = Arc::new(SetOnce::new_with(Some(None)));
                let keys = self.keys.get(&id).unwrap_or(&disabled);
                Ok(JoinKeysExec::plan(&only(inputs)?, column, role, keys))
            }
            Operator::Receive { partitions, order } => {
                let input = only(inputs)?;
                let mut keys = Vec::new();
                for SortKey { expr, descending, nulls_first } in order {
                    let expr = self.decode_expr(&expr, &input.schema())?;
                    keys.push(PhysicalSortExpr::new(expr, SortOptions { descending, nulls_first }));
                }
                let output =
                    properties(input.schema(), partitions, LexOrdering::new(keys).as_ref());
                Ok(ReceiveExec::plan(input, output))
            }
            Operator::Share { partitions, keys } => {
                let input = only(inputs)?;
                let keys = keys.iter().map(|key| self.decode_expr(key, &input.schema()));
                let keys = keys.collect::<DfResult<_>>()?;
                Ok(Arc::new(ShareExec { input, keys, partitions }))
            }
            Operator::Stage => Ok(StageExec::plan(only(inputs)?, self.limits.clone())),
        }
    }

    fn encode_expr(&self, expr: &PhysicalExprRef) -> DfResult<Bytes> {
        Ok(serialize_physical_expr(expr, &self.sql)?.encode_to_vec().into())
    }

    fn decode_expr(&self, encoded: &[u8], schema: &Schema) -> DfResult<PhysicalExprRef> {
        let expr = PhysicalExprNode::decode(encoded).map_err(invalid)?;
        parse_physical_expr(&expr, &self.context, schema, &self.sql)
    }
}

/// Returns the height of an operator within its stage.
fn depth(plan: &Plan) -> usize {
    let inputs = plan.children().into_iter().filter(|_| !plan.is_network_boundary());
    1 + inputs.map(depth).max().unwrap_or(0)
}

fn invalid(e: impl fmt::Display) -> DataFusionError {
    internal_datafusion_err!("invalid plan encoding: {e}")
}

impl fmt::Debug for Codec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Codec")
    }
}

impl PhysicalExtensionCodec for Codec {
    fn try_encode(&self, node: Plan, buf: &mut Vec<u8>) -> DfResult<()> {
        let Some(remote) = node.downcast_ref::<RemoteExec>() else {
            return internal_err!("{} was not prepared for another node", node.name());
        };
        buf.extend_from_slice(&remote.encoded);
        Ok(())
    }

    fn try_decode(&self, buf: &[u8], inputs: &[Plan], _: &TaskContext) -> DfResult<Plan> {
        Ok(Arc::new(RemoteExec {
            operator: self.build(rmp_serde::from_slice(buf).map_err(invalid)?, inputs)?,
            inputs: inputs.to_vec(),
            encoded: Bytes::copy_from_slice(buf),
            share: self.limits.as_ref().map(|limits| limits.share.clone()),
        }))
    }
}
