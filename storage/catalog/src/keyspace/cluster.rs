//! The key spaces of the installation: its nodes, its archive and the responses to commands.

use std::collections::BTreeSet;

use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommandId, FileId, NodeId, TableId};

use crate::records::archive::{ArchiveFile, RawKey};
use crate::records::*;

spaces! {
    /// The cluster's own record, under the empty name.
    Cluster = 0x02 "cluster": String => ClusterRecord {
        since: Base, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| {
            t.past(
                v.ticket_keys.iter_mut().map(|key| &mut key.created_at).chain([&mut v.created_at]),
            );
            v.held_until.iter_mut().for_each(|until| t.deadline(until, 30 * DAY_US));
        }),
    }

    /// The lake's place and identity, under the empty name.
    Sites = 0x68 "sites": String => Site {
        since: Sites, wakes: Everyone, owner: cluster(), times: None,
    }

    /// Nodes, including removed ones so that their IDs are not reused.
    Nodes = 0x03 "nodes": NodeId => NodeRecord {
        since: Base, wakes: Everyone, owner: cluster(),
        times: Some(|t, _, v| t.past([&mut v.since, &mut v.joined_at])),
    }

    /// Tokens with which nodes join, by the SHA-256 of their secret.
    JoinTokens = 0x04 "join_tokens": [u8; 32] => JoinToken {
        since: Base, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| t.period(&mut v.created_at, Some(&mut v.expires_at))),
    }

    /// Plans by name.
    Plans = 0x8c "plans": String => PlanLimits {
        since: Usage, wakes: Nobody, owner: cluster(), times: None,
    }

    /// The files of the archive, by their last key.
    ArchiveFiles = 0xc8 "archive_files": RawKey => ArchiveFile {
        since: Archive, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| {
            v.not_after = Some(t.to.min(v.not_after.unwrap_or(i64::MAX)));
            t.has_changed = true;
        }),
    }

    /// The keys whose archived records have been deleted or changed.
    StaleRecords = 0xc9 "stale_records": RawKey => () {
        since: Archive, wakes: Nobody, owner: cluster(), times: None,
    }

    /// Replaced archive files that backups may need, with the version and time of the replacement.
    ReplacedArchiveFiles = 0xca "replaced_archive_files": FileId => ArchiveReplacement {
        since: Archive, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| t.past([&mut v.at])),
    }

    /// The index versions that each node's long-running work reads.
    ReaderPins = 0x4c "reader_pins": NodeId => BTreeSet<(TableId, u64)> {
        since: IndexMerges, wakes: Nobody, owner: cluster(), times: None,
    }

    /// The catalog versions of the last day's backups.
    BackupPins = 0x4d "backup_pins": FileId => BackupPin {
        since: IndexMerges, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| t.past([&mut v.at])),
    }

    /// Original responses by command ID.
    Answers = 0x70 "answers": CommandId => Answer {
        since: Base, wakes: Nobody, owner: cluster(), times: None,
    }

    /// Responses to nodes' own commands, by stamp and command ID.
    RecentAnswers = 0x7f "recent_answers": (u64, CommandId) => RecentAnswer {
        since: ExpiringCommands, wakes: Nobody, owner: cluster(),
        times: Some(|t, _, v| t.past([&mut v.at])),
    }

    /// Responses by expiry time.
    AnswerExpiry = 0x71 "answer_expiry": (u64, CommandId) => () {
        since: Base, wakes: Nobody, owner: cluster(),
        times: Some(|t, key, ()| {
            let mut until = key.0 as i64;
            t.deadline(&mut until, DAY_US);
            key.0 = until as u64;
        }),
    }
}
