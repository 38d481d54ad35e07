//! Decides whether a record that has an erased key, but no identifier, is the person's.
//!
//! The catalog stores an unordered set of hashes, whose meanings are a stored format:
//!
//! | Hash | Meaning |
//! |---|---|
//! | [`ErasureKey::row`] | The key is the person's in every generation. |
//! | [`ErasureKey::seen`] | The person has had the key. It avoids the next two for most records. |
//! | [`ErasureKey::claim`] | The key is the person's in one generation. |
//! | [`ErasureKey::reusable`] | The source may give that key to someone else. |
//! | [`ErasureKey::name`] | The person has had the name. |
//! | [`ErasureKey::column`] | The column has held their name or an identifier. |
//! | That of a value | The person's rows had the value. |

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::ArrowError;
use parking_lot::Mutex;

use super::generations::{Generations, Place};
use super::identity::{values, Identity};
use super::key::ErasureKey;
use super::text::{fold, is_email};

/// What a key says about a record, from fallback to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Claim {
    /// Nothing.
    None,
    /// It is the person's only if it also has their name. The key was theirs in another generation.
    Former,
    /// It is the person's unless its values describe someone else.
    Reusable,
    /// It is the person's.
    Certain,
}

/// The erased keys of one or more people.
#[derive(Clone)]
pub(super) struct Claims {
    key: ErasureKey,
    pub hashes: HashSet<[u8; 32]>,
    /// The earlier names of renamed tables, with which keys may have been hashed.
    pub former_names: HashMap<String, BTreeSet<String>>,
    pub generations: Option<Arc<Generations>>,
    /// The tables in which a key was met outside the person's generations.
    pub spared: Arc<Mutex<BTreeSet<String>>>,
}

impl Claims {
    pub fn new(key: &ErasureKey) -> Self {
        Self {
            key: key.clone(),
            hashes: HashSet::new(),
            former_names: HashMap::new(),
            generations: None,
            spared: Arc::default(),
        }
    }

    pub fn on(
        &self,
        table: &str,
        (scope, key): (&str, &str),
        place: Place,
    ) -> Result<Claim, ArrowError> {
        let mut fallback = Claim::None;
        let former = self.former_names.get(table).into_iter().flatten().map(String::as_str);
        for name in former.chain([table]).filter(|_| !self.hashes.is_empty()) {
            let row = self.key.row(name, scope, key);
            if self.hashes.contains(&row) {
                return Ok(Claim::Certain);
            }
            let is_seen = self.hashes.contains(&ErasureKey::seen(row));
            if is_seen && matches!(place, Place::Incoming(_)) {
                fallback = Claim::Former;
            }
            let Some(generations) = self.generations.as_ref().filter(|_| is_seen) else { continue };
            let generation =
                generations.of(table, place).map_err(|e| ArrowError::ExternalError(Box::new(e)))?;
            let claim = generation.map(|generation| self.key.claim(row, generation));
            if let Some(claim) = claim.filter(|claim| self.hashes.contains(claim)) {
                let is_reusable = self.hashes.contains(&self.key.reusable(claim));
                return Ok(if is_reusable { Claim::Reusable } else { Claim::Certain });
            }
            self.spared.lock().insert(table.to_owned());
        }
        Ok(fallback)
    }

    /// Returns whether the person's rows had a value.
    pub fn knows(&self, value: &str) -> bool {
        self.hashes.contains(&self.key.value(&fold(value.trim())))
    }

    /// Returns whether a row is the person's. A row with a reusable key is someone else's if it has
    /// another name and a second identifying value, or an email address and none of their values.
    pub fn holds(&self, claim: Claim, rows: &RecordBatch, row: usize) -> Result<bool, ArrowError> {
        if matches!(claim, Claim::None | Claim::Certain) {
            return Ok(claim == Claim::Certain);
        }
        if claim == Claim::Reusable {
            let is_marked = |column: &str| self.hashes.contains(&self.key.column(column));
            let identity = Identity::of(rows, row, &|column, _| is_marked(column))?;
            if let Some(name) = self.key.name(&identity) {
                if self.hashes.contains(&name) || identity.emails().any(|email| self.knows(email)) {
                    return Ok(true);
                }
                let mut new = identity
                    .cells
                    .iter()
                    .filter(|(column, value)| is_marked(column) && !self.knows(value));
                if new.nth(1).is_some() {
                    return Ok(false);
                }
            }
        }
        let mut has_email = false;
        let mut is_known = false;
        values(rows, row, &mut |_, value| {
            has_email |= is_email(value);
            is_known |= (claim == Claim::Reusable || value.contains(' ')) && self.knows(value);
        })?;
        Ok(is_known || claim == Claim::Reusable && !has_email)
    }
}
