//! Keeps `log.filter` targets working for modules that have become crates.

/// Module paths of released builds, and the current location of their code.
const MOVED: [(&str, &str); 9] = [
    ("lakewright_node", "lakewright_server"),
    ("lakewright_node::admin", "lakewright_admin"),
    ("lakewright_node::backup::restore", "lakewright_restore"),
    ("lakewright_node::cli", "lakewright_cli"),
    ("lakewright_node::cli::commands::load", "lakewright_load"),
    ("lakewright_node::raft", "lakewright_raft"),
    ("lakewright_server::backup::restore", "lakewright_restore"),
    ("lakewright_storage::catalog", "lakewright_catalog"),
    ("lakewright_storage::appended", "lakewright_catalog::appended"),
];

/// Adds a directive for the current location of all code that `filter` selects by a former path.
pub(super) fn with_moved_targets(filter: &str) -> String {
    let mut directives: Vec<_> = filter
        .split(',')
        .map(|directive| directive.split_at(directive.find(['[', '=']).unwrap_or(directive.len())))
        .collect();
    // Of two directives for one target the later wins, so the most specific must come last.
    directives.sort_by_key(|(target, _)| target.len());
    let mut expanded = Vec::new();
    for (target, rest) in directives {
        for (old, new) in MOVED {
            if let Some(module) = target.strip_prefix(old) {
                expanded.push(format!("{new}{module}{rest}"));
            } else if old.starts_with(target) && !new.starts_with(target) {
                expanded.push(format!("{new}{rest}"));
            }
        }
    }
    expanded.push(filter.to_owned());
    expanded.join(",")
}

#[cfg(test)]
mod tests {
    //! Tests of the code that a filter selects.

    use tracing::{enabled, Level};
    use tracing_subscriber::layer::SubscriberExt as _;
    use tracing_subscriber::EnvFilter;

    use super::*;

    #[test]
    fn former_paths_select_the_same_code() {
        for (filter, expected) in [
            ("info", [false, false, false]),
            ("info,lakewright_node=debug", [true, true, false]),
            ("lakewright_node::raft=warn,lakewright_node", [false, true, false]),
            ("lakewright_raft=warn,lakewright_node=debug", [false, true, false]),
            ("lakewright_node::raft::runtime=debug", [true, false, false]),
            ("lakewright_node::cluster=debug,lakewright_storage=debug", [false, true, true]),
            ("debug,lakewright_storage::catalog=off", [true, true, false]),
        ] {
            let subscriber =
                tracing_subscriber::registry().with(EnvFilter::new(with_moved_targets(filter)));
            let selected = tracing::subscriber::with_default(subscriber, || {
                [
                    enabled!(target: "lakewright_raft::runtime", Level::DEBUG),
                    enabled!(target: "lakewright_server::cluster::log", Level::DEBUG),
                    enabled!(target: "lakewright_catalog::propose", Level::DEBUG),
                ]
            });
            assert_eq!(selected, expected, "{filter}");
        }
    }
}
