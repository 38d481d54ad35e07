//! Pairs of a stored message and its displayed form. Each `{}` is an argument, and both forms have
//! the same arguments in the same order. The first matching pair applies.

use lakewright_proto::Step;

pub(super) const REJECTIONS: &[(&str, &str)] = &[
    ("a tenant {} exists already", "tenant {} already exists"),
    (
        "the tenant `system` cannot be suspended: nobody could undo it",
        "the `system` tenant cannot be suspended, because that would lock out all \
         administrators",
    ),
    (
        "the tenant `system` is the installation's own: it stays",
        "the `system` tenant cannot be deleted",
    ),
    ("the tenant has a user {} already", "user {} already exists"),
    ("the tenant has a connector {} already", "connector {} already exists"),
    ("there is a sink {} already", "sink {} already exists"),
    ("there is a webhook {} already", "webhook {} already exists"),
    (
        "command {} was used for something else; propose with a new id",
        "command {} was already used for a different request; use a new request ID",
    ),
    (
        "connector {} was changed by somebody else; read it again",
        "connector {} was modified concurrently; retry the update",
    ),
    (
        "a connector's name and kind do not change: make a new connector",
        "cannot change the name or kind of a connector; create a new connector",
    ),
    (
        "the records of connector {} are in tables under the key_scope of its id: under another \
         one each would be there twice; make a new connector",
        "cannot set key_scope on connector {}, because its existing rows would be duplicated; \
         create a new connector",
    ),
    (
        "the records of connector {} are in tables under the key_scope {}: under another one \
         each would be there twice; make a new connector",
        "cannot change key_scope of connector {} from {}, because its existing rows would be \
         duplicated; create a new connector",
    ),
    (
        "{} is the last administrator of this installation: nobody could make another one",
        "cannot delete {}, the last administrator of this installation; create another \
         administrator first",
    ),
    (
        "run {} stays: it is going on: wait for it or cancel it",
        "cannot delete run {} while it is active; wait for it to finish or cancel it",
    ),
    (
        "run {} stays: what it brought is still being merged",
        "cannot delete run {} while its records are being merged; retry later",
    ),
    (
        "run {} stays: it is the last one of a table, whose quality is told by it",
        "cannot delete run {}, because it provides the latest quality results of a table",
    ),
    ("run {} is over already ({})", "run {} has already finished ({})"),
    ("run {} is over ({}); start another", "run {} has already finished ({}); start a new run"),
    ("pack {} is none that the tenant loaded", "pack {} was not loaded by this tenant"),
    (
        "pack {} was deleted meanwhile: check the records by the one that is used",
        "pack {} was deleted; the records must be validated with the pinned pack",
    ),
    (
        "{} is of this version of {}, and of no later one",
        "{} still depends on this version of pack {}",
    ),
    (
        "{} stays as long as its tenant: other tables are made of it, or explained by it",
        "cannot delete {}, because rebuilds and lineage depend on it; it is deleted with its \
         tenant",
    ),
    (
        "the pack that is in use makes {}: pin a version without it first",
        "cannot delete {}, because the pinned pack defines it; pin a version without it first",
    ),
    (
        "table {} cannot get these columns: {}; plan the pack again",
        "cannot change the columns of table {}: {}; pin the pack again",
    ),
    ("a tenant has at most {}", "a tenant can have at most {}"),
    ("{} reads {}: delete that first", "{} depends on {} and must be deleted first"),
    (
        "{} secrets are sealed with another key than {}",
        "{} secrets are not yet encrypted with key {}",
    ),
    (
        "node {} was removed, and its number is not used again; join with an empty data \
         directory and another node.id",
        "node {} was removed, and its ID cannot be reused; join with an empty data directory \
         and a new node.id",
    ),
    (
        "node {} was removed; it can only join anew, with another node.id",
        "node {} was removed; it can rejoin only with a new node.id",
    ),
    (
        "node {} is the only one that works: nobody could take over what it does",
        "node {} is the only active node, so its work cannot be reassigned",
    ),
    ("node {} takes no work now", "node {} is not accepting work"),
    (
        "gold.{} has rows of day {} already, and this build is of {}",
        "gold.{} already has rows for day {}, which is later than this build's day {}",
    ),
    (
        "gold.{} was built of snapshot {} meanwhile, and this one is of {}",
        "gold.{} was already built from snapshot {}, which is newer than this build's snapshot \
         {}",
    ),
    ("shard {} goes on at offset {}, not at {}", "the next offset of shard {} is {}, not {}"),
    (
        "{} is not made from Bronze by a pack",
        "cannot rebuild {}, because no pack derives it from Bronze",
    ),
    (
        "{} is not to be made again by pack {} any more",
        "the rebuild of {} with pack {} is no longer requested",
    ),
    (
        "{} is at watermark {} and version {}, and what was made takes the place of {} and {}; \
         make it up to there",
        "{} is at watermark {} and version {}, but the rebuild was based on {} and {} and must \
         catch up",
    ),
];

pub(super) const ALERTS: &[(&str, &str)] = &[
    (
        "run {} is unlike the last ones for {}: records without a value: {}",
        "run {} differs from recent runs for {}: null rate of {}",
    ),
    ("run {} is unlike the last ones for {}: {}", "run {} differs from recent runs for {}: {}"),
    ("run {} is the first for {}: {}", "run {}, the first run for {}, has an anomaly: {}"),
    ("sink {} fails and is tried again: {}", "sink {} failed and will be retried: {}"),
    (
        "search index {} has been behind {} for longer than search.probe_every: new texts are \
         not found, or by their words alone",
        "search index {} has lagged behind {} for longer than search.probe_every; new rows are \
         missing from results or are found only by keyword search",
    ),
];

/// Stored messages that spell a command: the stored form, the problem, and the clause with its steps.
/// An argument that the problem does not use is the resource of the steps.
pub(super) const ADVISED: &[(&str, &str, &str, &[Step])] = &[
    (
        "connector {} is paused; `lakewright connector resume {}`",
        "connector {} is paused",
        "; run `{}`",
        &[Step::ResumeConnector],
    ),
    (
        "connector {} is broken ({}); mend it, then `lakewright connector clear-broken {}`",
        "connector {} is broken ({}); fix the cause",
        ", then run `{}`",
        &[Step::ClearBroken],
    ),
    (
        "connector {} is broken and does not run: {}. Mend the cause, then `lakewright \
         connector clear-broken {}`",
        "connector {} is broken and has stopped: {}. Fix the cause",
        ", then run `{}`",
        &[Step::ClearBroken],
    ),
    (
        "{} has at most {} tenants: delete those that are no more (`lakewright tenant delete`)",
        "{} can have at most {} tenants; delete unused ones",
        " with `{}`",
        &[Step::DeleteTenant],
    ),
    (
        "{} has at most {} users: delete those who have left (`lakewright user delete`)",
        "{} can have at most {} users; delete unused ones",
        " with `{}`",
        &[Step::DeleteUser],
    ),
    (
        "{} has at most {} tokens: delete those that have ended (`lakewright token delete`)",
        "{} can have at most {} tokens; delete expired or revoked ones",
        " with `{}`",
        &[Step::DeleteToken],
    ),
    (
        "{} has at most {} tables: delete those that no pack names any more (`lakewright table \
         delete`)",
        "{} can have at most {} tables; delete unused ones",
        " with `{}`",
        &[Step::DeleteTable],
    ),
    (
        "{} has at most {} runs: delete old ones (`lakewright run delete --before {}`)",
        "{} can have at most {} runs: delete old ones",
        " (`{}`)",
        &[Step::DeleteRuns],
    ),
    (
        "{} has at most {} packs: delete old versions (`lakewright pack delete`)",
        "{} can have at most {} packs: delete old versions",
        " (`{}`)",
        &[Step::DeletePack],
    ),
    (
        "the tenant is suspended; an administrator has to activate it first",
        "the tenant is suspended",
        "; an administrator must run `{}`",
        &[Step::ResumeTenant],
    ),
    (
        "the data is under legal hold {}; release it with `lakewright hold release {}`",
        "the data is under legal hold {}",
        "; release it with `{}`",
        &[Step::ReleaseHold],
    ),
    (
        "{} unfinished; see `lakewright erase list`",
        "{} unfinished",
        "; see `{}`",
        &[Step::ListErasures],
    ),
    (
        "node {} is a member with another disk; if that is lost, `lakewright cluster remove {}` \
         and join with another node.id",
        "node {} is already a member with a different data directory",
        "; if that directory is lost, run `{}` and join with a new node.id",
        &[Step::RemoveNode],
    ),
    (
        "the join token is not known, was used or has expired; `lakewright cluster token` makes \
         another",
        "the join token is unknown, already used or expired",
        "; create one with `{}`",
        &[Step::CreateJoinToken],
    ),
    (
        "the lake was declared a clone; see `lakewright cluster place`",
        "the lake was declared a clone",
        "; see `{}`",
        &[Step::ShowPlace],
    ),
    (
        "the lake was opened in a new place, so {} are paused; if the original has stopped for good, \
         resume them with `lakewright cluster place --moved`, and otherwise run `lakewright cluster \
         place --clone`",
        "the lake was opened in a new place, so {} are paused",
        "; if the original has stopped for good, resume them with `{}`, and otherwise run `{}`",
        &[Step::DeclareMoved, Step::DeclareClone],
    ),
];
