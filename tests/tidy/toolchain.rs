//! Checks that every build uses the pinned compiler.

use super::{assert_none, tracked};

#[test]
fn images_and_workflows_use_the_pinned_toolchain() {
    let (_, toolchain) = tracked(&["rust-toolchain.toml"]).remove(0);
    let channel = toolchain.lines().find_map(|line| line.strip_prefix("channel = ")).unwrap();
    let version = channel.trim_matches('"');
    let files = tracked(&["Containerfile", ".yml"]);
    let lines = files.iter().flat_map(|(path, text)| text.lines().map(move |line| (path, line)));
    let mut versions = Vec::from_iter(
        lines.filter(|(_, line)| line.contains("rust:1") || line.contains("rust-version:")),
    );
    assert!(versions.len() >= 3, "found only {versions:?}");
    versions.retain(|(_, line)| !line.contains(version));
    let others = versions.iter().map(|(path, line)| format!("{path}: {line}"));
    assert_none("these name another compiler than rust-toolchain.toml", others.collect());
}
