//! Suggests corrections for misspelled names.

/// Returns up to three names similar to `wanted`, closest first.
pub fn nearest<'a>(wanted: &str, names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let limit = (wanted.chars().count() / 3).clamp(1, 4);
    let mut near: Vec<(usize, &str)> = names
        .filter_map(|name| {
            let contains = wanted.len() >= 3
                && (name.contains(wanted) || wanted.contains(name) && name.len() >= 3);
            let d = if contains { 1 } else { strsim::levenshtein(wanted, name) };
            (d <= limit).then_some((d, name))
        })
        .collect();
    near.sort();
    near.truncate(3);
    near.into_iter().map(|(_, name)| name).collect()
}

/// Returns a hint to append to a "not found" message.
pub fn suggestion(wanted: &str, names: &[impl AsRef<str>]) -> String {
    let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
    let near = nearest(wanted, names.iter().copied());
    if !near.is_empty() {
        return format!("; did you mean {}?", near.join(" or "));
    }
    match names.len() {
        0 => String::new(),
        1..=8 => format!("; available: {}", names.join(", ")),
        n => format!("; none of the {n} available names is similar"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn near_names_are_found() {
        assert_eq!(nearest("opportunty", ["opportunity", "lead"].into_iter()), ["opportunity"]);
        assert_eq!(nearest("opp", ["opps", "lead"].into_iter()), ["opps"]);
        assert!(nearest("zzz", ["opps", "lead"].into_iter()).is_empty());
    }

    #[test]
    fn near_names_are_offered() {
        assert_eq!(suggestion("opp", &["opps", "leads"]), "; did you mean opps?");
        assert_eq!(suggestion("zzzz", &["opps", "leads"]), "; available: opps, leads");
        assert_eq!(suggestion("zzzz", &[""; 0]), "");
    }
}
