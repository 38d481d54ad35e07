//! Decides which nodes read a local folder, from what each finds at its path.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::NodeId;
use serde::{Deserialize, Serialize};

pub(super) type Nodes = BTreeSet<NodeId>;

/// What a node finds in the folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Sight {
    /// The node did not answer.
    Silent,
    /// The node's settings forbid the folder, which placement already respects.
    Forbidden,
    /// The folder is missing or cannot be listed.
    Unreadable,
    Empty,
    /// The digest of the names of its files.
    Files(u64),
    /// Files arrived or left between two looks.
    Changing,
}

impl Sight {
    /// Combines two looks, since nodes list a shared folder at slightly different times.
    pub(super) fn then(self, later: Self) -> Self {
        match (self, later) {
            _ if self == later => later,
            (Self::Files(_) | Self::Empty, Self::Files(_) | Self::Empty) => Self::Changing,
            _ => later,
        }
    }

    pub(super) fn has_files(self) -> bool {
        matches!(self, Self::Files(_) | Self::Changing)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Decision {
    /// The node whose folder is the source, unless none has it.
    pub(super) origin: Option<NodeId>,
    /// The nodes that may read. If empty, all may.
    pub(super) readers: Nodes,
    /// The nodes with files that are not read, or that may have the only files.
    pub(super) missed: Nodes,
}

/// Revises `stored`. If the nodes have different files, those of `stored` or else `recent` are read.
pub(super) fn decide(sights: &BTreeMap<NodeId, Sight>, stored: &Nodes, recent: &Nodes) -> Decision {
    let having = |wanted: &dyn Fn(Sight) -> bool| -> Nodes {
        sights.iter().filter(|(_, sight)| wanted(**sight)).map(|(node, _)| *node).collect()
    };
    let holders = having(&Sight::has_files);
    let empty = having(&|sight| sight == Sight::Empty);
    let silent = having(&|sight| sight == Sight::Silent);
    let may_read = |node: &NodeId| stored.is_empty() || stored.contains(node);
    // Another node's folder is no substitute for one that is out of reach.
    let is_lost = !stored.is_empty() && stored.is_subset(&silent);
    let origin = (holders.intersection(stored).chain(holders.intersection(recent)))
        .chain(&holders)
        .chain(empty.iter().filter(|node| may_read(node)))
        .next();
    let Some(&origin) = origin.filter(|_| !is_lost) else {
        return Decision { origin: None, readers: stored.clone(), missed: Nodes::new() };
    };
    let is_shared = sights.values().all(|sight| match (sights[&origin], *sight) {
        (Sight::Files(origin_files), Sight::Files(other)) => origin_files == other,
        (origin_sight, Sight::Empty) => origin_sight == Sight::Empty,
        (_, other) => other != Sight::Unreadable,
    });
    let reads = |node: &NodeId, sight: Sight| match (sights[&origin], sight) {
        _ if *node == origin => true,
        (_, Sight::Unreadable) => false,
        (Sight::Files(origin_files), Sight::Files(other)) => origin_files == other,
        (Sight::Empty, Sight::Empty) => may_read(node),
        (_, Sight::Empty) => false,
        // Nothing is known, so the earlier decision stands unless the folder is evidently private.
        _ if stored.is_empty() => is_shared,
        _ => stored.contains(node) && stored.contains(&origin),
    };
    let mut readers: Nodes =
        sights.iter().filter(|(node, sight)| reads(node, **sight)).map(|(node, _)| *node).collect();
    let missed = match sights[&origin] {
        Sight::Files(origin_files) => {
            having(&|sight| matches!(sight, Sight::Files(other) if other != origin_files))
        }
        Sight::Empty => silent.into_iter().filter(may_read).collect(),
        _ => Nodes::new(),
    };
    if readers.len() == sights.len() {
        readers.clear();
    }
    Decision { origin: Some(origin), readers, missed }
}

#[cfg(test)]
mod tests {
    //! Tests of the choice of readers.

    use super::Sight::*;
    use super::*;

    /// Returns the origin, readers and missed nodes. Node 3 read the folder last.
    fn decided(sights: [Sight; 3], stored: &[u64]) -> String {
        let stored = stored.iter().copied().map(NodeId).collect();
        let sights = (1..).map(NodeId).zip(sights).collect();
        let Decision { origin, readers, missed } = decide(&sights, &stored, &[NodeId(3)].into());
        let text = |nodes: Nodes| nodes.iter().map(ToString::to_string).collect::<String>();
        format!("{}/{}/{}", text(origin.into_iter().collect()), text(readers), text(missed))
    }

    #[test]
    fn a_shared_folder_is_read_anywhere() {
        assert_eq!(decided([Files(1); 3], &[2]), "2//");
        assert_eq!(decided([Empty; 3], &[]), "1//");
        assert_eq!(decided([Files(1), Forbidden, Silent], &[]), "1//");
        assert_eq!(decided([Files(1), Empty.then(Files(1)), Changing], &[]), "3//");
    }

    #[test]
    fn a_private_folder_is_read_where_its_files_are() {
        assert_eq!(decided([Empty, Changing, Unreadable], &[]), "2/2/");
        assert_eq!(decided([Unreadable, Empty, Empty], &[]), "2/23/");
        assert_eq!(decided([Empty; 3], &[2]), "2/2/");
        assert_eq!(decided([Files(1), Empty, Silent], &[]), "1/1/");
        assert_eq!(decided([Files(1), Empty, Silent], &[2]), "1/1/");
    }

    #[test]
    fn files_that_are_not_read_are_reported() {
        assert_eq!(decided([Files(1), Empty, Files(2)], &[]), "3/3/1");
        assert_eq!(decided([Files(1), Empty, Files(2)], &[1]), "1/1/3");
        assert_eq!(decided([Empty, Silent, Empty], &[]), "1//2");
        assert_eq!(decided([Files(1), Silent, Empty], &[2]), "/2/");
        assert_eq!(decided([Empty, Unreadable, Empty], &[2]), "/2/");
    }
}
