//! Waits until a draining node can be stopped.

use std::time::{Duration, Instant};

use lakewright_api::admin::{Member, MemberState};
use lakewright_proto::{Error, ErrorCode};
use serde_json::json;

use crate::Context;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Time for the vote of a node to move after its work has, which allows for an election.
const VOTE_TIMEOUT: Duration = Duration::from_secs(30);
/// The least time between reports of the clients' work, which can change at every poll.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);

/// Describes the clients' work on a node, if there is any.
pub(super) fn in_progress(member: &Member) -> Option<String> {
    let parts: Vec<String> = member
        .in_progress
        .iter()
        .map(|(kind, &count)| format!("{count} {kind}{}", if count == 1 { "" } else { "s" }))
        .collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Waits until a node has no work and the quorum does not need it, and reports the outcome.
pub(super) async fn wait(ctx: &Context, node: u64, timeout: Duration) -> Result<(), Error> {
    let member = poll(ctx, node, timeout).await?;
    let left = match in_progress(&member) {
        Some(work) => Some(format!("still has {work} in progress")),
        None => member.report_pending.then(|| "has not reported its work".to_owned()),
    };
    if let Some(left) = left {
        let message =
            format!("node {node} {left}; it remains draining, so drain it again to keep waiting");
        return Err(Error::new(ErrorCode::Unavailable, message));
    }
    let outcome = json!({
        "node": node,
        "drained": true,
        "needed_for_quorum": member.needed_for_quorum,
        "in_progress": member.in_progress,
    });
    ctx.out.summary(&format!("node {node} has no work left and can be stopped"), &outcome)
}

/// Returns the member's last state. `limit` applies only to the work of its clients.
async fn poll(ctx: &Context, node: u64, limit: Duration) -> Result<Member, Error> {
    let began = Instant::now();
    let mut reported = None;
    let mut needed_since = None;
    let mut last_report: Option<(String, Instant)> = None;
    loop {
        let status = super::cluster(ctx).await?;
        let Some(member) = status.members.into_iter().find(|m| m.id == node) else {
            return Ok(Member::default());
        };
        if member.state() == MemberState::Active {
            let message = format!("node {node} was resumed or restarted; drain it again");
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let left = member.shards + member.buckets;
        let work = in_progress(&member);
        if left > 0 {
            if reported.replace(left) != Some(left) {
                ctx.out.hint(&format!("node {node} has {left} shards and buckets left"));
            }
        } else if member.needed_for_quorum {
            if needed_since.get_or_insert_with(Instant::now).elapsed() > VOTE_TIMEOUT {
                let message = format!(
                    "do not stop node {node}: the quorum needs its vote, and no other node can \
                     take it; check `lakewright cluster status`, then drain it again"
                );
                return Err(Error::new(ErrorCode::Unavailable, message));
            }
        } else if began.elapsed() >= limit || work.is_none() && !member.report_pending {
            return Ok(member);
        } else {
            needed_since = None;
        }
        let is_news = |work: &String| {
            last_report
                .as_ref()
                .is_none_or(|(last, at)| last != work && at.elapsed() >= REPORT_INTERVAL)
        };
        if let Some(work) = work.filter(is_news) {
            let seconds = limit.saturating_sub(began.elapsed()).as_secs();
            ctx.out.hint(&format!("waiting up to {seconds} s for {work} on node {node}"));
            last_report = Some((work, Instant::now()));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
