//! Tests of the lake's place, and samples for `compat`.

use lakewright_proto::{ClusterId, ConnectorId};

use super::compat_samples::{command, space};
use super::world::*;
use crate::command::{Command, SiteCommand};
use crate::keyspace::Sites;
use crate::records::{Inherited, Integration, Place, Site};

fn place(url: &str, server: &str, inode: Option<u64>) -> Place {
    Place { url: url.into(), server: server.into(), inode, created_at: None }
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let here = place("file:///a", "h", Some(1));
    let copy = ClusterId(id(1));
    let integrations = [
        Integration::Connector(tenant(), ConnectorId(id(2))),
        Integration::Sink(tenant(), ConnectorId(id(3))),
        Integration::Webhook(tenant(), "w".into()),
        Integration::Glue,
    ];
    let inherit = |integration| Inherited { integration, was_active: true, is_cloned: false };
    let site = Site {
        places: vec![here.clone()],
        copy: Some(copy),
        origin: Some(vec![place("s3://b", "", None)]),
        clone_id: Some(copy),
        paused: integrations.map(inherit).into(),
    };
    let open = SiteCommand::OpenCopy { id: copy, places: vec![here.clone()], has_glue: true };
    vec![
        space::<Sites>(&site),
        command("Site-add", Command::Site(SiteCommand::AddPlace(here))),
        command("Site-open", Command::Site(open)),
        command("Site-moved", Command::Site(SiteCommand::Moved)),
        command("Site-cloned", Command::Site(SiteCommand::Cloned)),
        command("Site-resume", Command::Site(SiteCommand::Resume(Integration::Glue))),
    ]
}

#[test]
fn a_place_survives_one_change_but_not_two() {
    let original = place("a", "h", Some(1));
    for (url, server, inode, is_same) in [
        ("renamed", "h", 1, true),
        ("a", "container", 1, true),
        ("a", "h", 2, true),
        ("copy", "h", 2, false),
        ("a", "staging", 2, false),
        ("snapshot", "staging", 1, false),
    ] {
        assert_eq!(
            original.matches(&place(url, server, Some(inode))),
            is_same,
            "{url} on {server}"
        );
    }
    let created = |at| Place { created_at: Some(at), ..original.clone() };
    assert!(!created(1).matches(&created(2)));
    let bucket = place("s3://a", "", None);
    assert!(!bucket.matches(&place("s3://b", "", None)));
    assert!(!bucket.matches(&place("s3://a", "http://other", None)));
}
