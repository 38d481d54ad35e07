//! Validates the entities that have a parent.

use std::sync::Arc;

use serde_yaml_ng::Value;

use super::Validator;
use super::raw::RawEntity;
use crate::pack::entity::{Entity, List};
use crate::pack::lists::{Link, MAX_LIST_DEPTH, PARENT_KEY};
use crate::pack::path::{Path, Segment};

/// The settings that a child takes from its parent.
const INHERITED: [&str; 7] =
    ["streams", "key", "version", "partition", "operation", "only", "missing"];

impl Validator<'_> {
    /// Returns an entity's definition with the settings that it takes from its parent, which is
    /// among the `earlier` definitions.
    pub(in crate::pack) fn inherit(&mut self, child: &Value, earlier: &[Value]) -> Option<Value> {
        let name = match (child.get("parent"), child.get("each")) {
            (None, None) => return Some(child.clone()),
            (Some(name), Some(_)) => name,
            _ => {
                self.error("name:", "`parent` and `each` must be set together");
                return None;
            }
        };
        let Some(parent) = earlier.iter().find(|other| other["name"] == *name) else {
            let name = name.as_str().unwrap_or_default();
            self.error("parent:", format!("the parent {name:?} must be an earlier entity"));
            return None;
        };
        let mut whole = child.clone();
        for setting in INHERITED.into_iter().chain(["versions"]) {
            if child.get(setting).is_some() {
                let why = format!("an entity with a `parent` cannot set `{setting}`");
                self.error(&format!("{setting}:"), why);
                return None;
            }
        }
        for setting in INHERITED {
            if let Some(value) = parent.get(setting) {
                whole[setting] = value.clone();
            }
        }
        Some(whole)
    }

    /// Validates a child's `each`, and makes its list known to the parent.
    pub(in crate::pack) fn list(
        &mut self,
        raw: &RawEntity,
        earlier: &mut [Entity],
    ) -> Option<List> {
        // An invalid parent has been reported.
        let parent = earlier.iter_mut().find(|other| Some(&other.name) == raw.parent.as_ref())?;
        let text = raw.each.as_deref()?;
        let list_path = Path::parse(text).map_err(|e| self.error("each:", e)).ok()?;
        let outer = parent.list.as_ref().map_or(&[][..], |list| &list.each.0);
        let is_field = |step: &Segment| matches!(step, Segment::Field(_));
        let steps =
            list_path.0.strip_prefix(outer).and_then(|rest| rest.strip_suffix(&[Segment::Each]));
        if !(list_path.1.is_empty() && steps.is_some_and(|steps| steps.iter().all(is_field))) {
            let outer = Path(outer.to_vec(), Vec::new());
            let why = format!("`each` must name one list in the parent, as in {outer}.items[*]");
            self.error("each:", why);
            return None;
        }
        if list_path.levels().len() > MAX_LIST_DEPTH {
            self.error("each:", format!("lists can be nested at most {MAX_LIST_DEPTH} deep"));
            return None;
        }
        parent.known.push(Path(list_path.0[..list_path.0.len() - 1].to_vec(), Vec::new()));
        Some(List { parent: Arc::new(parent.clone()), each: list_path })
    }

    /// Returns a path as the pipeline reads it for the current entity.
    pub(in crate::pack) fn as_read(&self, path: &Path) -> Path {
        self.each.as_ref().map_or_else(|| path.clone(), |list_path| path.within(list_path))
    }

    /// Parses `$parent_key`, `$position` or `$position(PATH)`, if the current entity is a child.
    pub(in crate::pack) fn link(&self, from: &str) -> Option<Link> {
        let levels = self.each.as_ref()?.levels();
        match from {
            PARENT_KEY => Some(Link::ParentKey),
            "$position" => Some(Link::Position(levels.len() - 1)),
            _ => {
                let path = Path::parse(from.strip_prefix("$position(")?.strip_suffix(')')?).ok()?;
                levels.iter().position(|level| *level == path).map(Link::Position)
            }
        }
    }
}
