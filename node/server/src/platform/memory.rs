//! Process memory usage and limits.

use std::path::Path;

/// Returns the resident set size in bytes, or 0 if it is unavailable.
pub fn resident_bytes() -> u64 {
    let pages = std::fs::read_to_string("/proc/self/statm").ok();
    let resident = pages
        .as_deref()
        .and_then(|s| s.split_whitespace().nth(1))
        .and_then(|n| n.parse::<u64>().ok());
    resident.unwrap_or(0) * 4_096
}

/// Returns the machine's memory or the lowest cgroup limit in bytes, or 0 if neither is known.
pub fn limit_bytes() -> u64 {
    limit_from(|path| std::fs::read_to_string(path).unwrap_or_default())
}

fn limit_from(read: impl Fn(&Path) -> String) -> u64 {
    let number = |text: &str| text.split_whitespace().next()?.parse::<u64>().ok();
    let machine = read(Path::new("/proc/meminfo"));
    let machine = machine.lines().find_map(|line| number(line.strip_prefix("MemTotal:")?));
    let mut limits = Vec::from_iter(machine.map(|kib| kib << 10));
    for line in read(Path::new("/proc/self/cgroup")).lines() {
        let (mount, file, group) = match (line.strip_prefix("0::/"), line.split_once(":memory:/")) {
            (Some(group), _) => ("/sys/fs/cgroup", "memory.max", group),
            (_, Some((_, group))) => ("/sys/fs/cgroup/memory", "memory.limit_in_bytes", group),
            _ => continue,
        };
        let files = Path::new(group).ancestors().map(|g| Path::new(mount).join(g).join(file));
        limits.extend(files.filter_map(|file| number(&read(&file))));
    }
    limits.into_iter().min().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lowest_limit_of_the_machine_and_the_enclosing_cgroups_applies() {
        let limit = |groups: &str| {
            limit_from(|path| {
                String::from(match path.to_str() {
                    Some("/proc/meminfo") => "MemTotal:  8 kB\nMemFree: 1 kB\n",
                    Some("/proc/self/cgroup") => groups,
                    Some("/sys/fs/cgroup/pods/a/memory.max") => "max\n",
                    Some("/sys/fs/cgroup/pods/memory.max") => "4096\n",
                    Some("/sys/fs/cgroup/memory/memory.limit_in_bytes") => "2048\n",
                    _ => "",
                })
            })
        };
        assert_eq!(["0::/", "0::/pods/a", "4:memory:/docker/a"].map(limit), [8_192, 4_096, 2_048]);
    }
}
