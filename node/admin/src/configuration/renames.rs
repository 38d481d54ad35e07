//! Finds the stored object that a declared one continues under another name.
//!
//! `renamed_from` states a rename. The catalog keeps every former name, so earlier files, which have
//! the old name and no `renamed_from`, undo it.

use lakewright_proto::{Error, invalid};
use serde::Deserialize;

/// The earlier names of a declared object.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(from = "Written")]
pub(super) struct RenamedFrom(Vec<String>);

#[derive(Deserialize)]
#[serde(untagged, expecting = "renamed_from must be a name or a list of names")]
enum Written {
    One(String),
    Several(Vec<String>),
}

impl From<Written> for RenamedFrom {
    fn from(written: Written) -> Self {
        match written {
            Written::One(name) => Self(vec![name]),
            Written::Several(names) => Self(names),
        }
    }
}

impl RenamedFrom {
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.iter().any(|earlier| earlier == name)
    }
}

/// A stored object that a declared one may continue.
pub(super) struct Stored<T> {
    pub object: T,
    pub name: String,
    pub former_names: Vec<String>,
    /// Whether the files still have its name.
    pub is_declared: bool,
}

/// The stored objects of one kind, each of which has at most one successor.
pub(super) struct Predecessors<T> {
    kind: &'static str,
    /// Each with the name of its successor.
    all: Vec<(Stored<T>, Option<String>)>,
}

impl<T> Predecessors<T> {
    /// Of several objects that match a name equally well, the first is chosen.
    pub(super) fn new(kind: &'static str, all: impl IntoIterator<Item = Stored<T>>) -> Self {
        Self { kind, all: all.into_iter().map(|stored| (stored, None)).collect() }
    }

    /// Returns the object to rename to `name`, which no stored object may have. Without
    /// `renamed_from`, that is one that has had this name, and that `is_reverted`.
    pub(super) fn claim(
        &mut self,
        name: &str,
        renamed_from: &RenamedFrom,
        is_reverted: impl Fn(&T) -> bool,
    ) -> Result<Option<&T>, Error> {
        let had_name = |stored: &Stored<T>| {
            let matches = |former: &String| {
                renamed_from.has(former) || former == name && is_reverted(&stored.object)
            };
            !stored.is_declared && stored.former_names.iter().any(matches)
        };
        let named = self.all.iter().position(|(stored, _)| renamed_from.has(&stored.name));
        let at = named.or_else(|| self.all.iter().position(|(stored, _)| had_name(stored)));
        let Some(at) = at else { return Ok(None) };
        let kind = self.kind;
        let (stored, successor) = &mut self.all[at];
        let old = &stored.name;
        if stored.is_declared {
            return Err(invalid(format!(
                "{kind} {name} is renamed from {old}, which the files still declare; apply the \
                 rename before you use that name again"
            )));
        }
        match successor.replace(name.to_owned()) {
            Some(other) => {
                Err(invalid(format!("{kind} {old} cannot become both {other} and {name}")))
            }
            None => Ok(Some(&stored.object)),
        }
    }

    /// Fails if another object is to take `name` from the one that has it. Files can keep
    /// `renamed_from` after the old name is used again, so `is_meant` receives both objects, and
    /// decides whether the files describe the other one.
    pub(super) fn require_free(
        &self,
        name: &str,
        renamed_from: &RenamedFrom,
        is_meant: impl Fn(&Stored<T>, &Stored<T>) -> bool,
    ) -> Result<(), Error> {
        let Some((namesake, _)) = self.all.iter().find(|(stored, _)| stored.name == name) else {
            return Ok(());
        };
        for (other, _) in self.all.iter().filter(|(other, _)| renamed_from.has(&other.name)) {
            let kind = self.kind;
            let old = &other.name;
            if old != name && !namesake.former_names.contains(old) && is_meant(namesake, other) {
                return Err(invalid(format!(
                    "{kind} {old} cannot be renamed to {name}, because that {kind} exists; rename \
                     or delete it first"
                )));
            }
        }
        Ok(())
    }

    /// Returns the objects that the files neither declare nor rename.
    pub(super) fn omitted(&self) -> impl Iterator<Item = &T> {
        let rest = self.all.iter().filter(|(stored, next)| !stored.is_declared && next.is_none());
        rest.map(|(stored, _)| &stored.object)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn claim(name: &str, renamed_from: &str, is_declared: bool) -> Result<bool, Error> {
        let former_names = vec!["first".to_owned()];
        let stored = Stored { object: (), name: "second".to_owned(), former_names, is_declared };
        let renamed_from = serde_yaml_ng::from_str(renamed_from).unwrap();
        let mut all = Predecessors::new("table", [stored]);
        Ok(all.claim(name, &renamed_from, |()| true)?.is_some())
    }

    #[test]
    fn an_object_is_found_by_any_name_that_it_has_had() {
        assert!(claim("third", "second", false).unwrap());
        assert!(claim("third", "[other, first]", false).unwrap());
        assert!(claim("first", "[]", false).unwrap());
        assert!(!claim("third", "other", false).unwrap());
    }

    #[test]
    fn a_declared_object_is_never_renamed() {
        assert!(!claim("first", "[]", true).unwrap());
        assert!(claim("third", "second", true).is_err());
    }
}
