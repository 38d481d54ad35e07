//! The keys and the seed of a table, as its saved definition states them.

use std::collections::BTreeSet;

use crate::relations::tables::definition::Constraint;
use crate::relations::tables::rows::Rows;
use crate::relations::views::names::hashed;
use crate::relations::views::{SavedView, Views};

impl SavedView {
    pub(crate) fn seed(&self) -> Option<&String> {
        self.table.as_ref()?.seed.as_ref()
    }

    pub(crate) fn constraints(&self) -> &[Constraint] {
        self.table.as_ref().map_or(&[], |table| table.constraints.as_slice())
    }

    pub(crate) fn unique_keys(&self) -> Vec<Vec<String>> {
        let key = |own: &Constraint| {
            if let Constraint::Unique(key) = own {
                Some(key.clone())
            } else {
                None
            }
        };
        let keys: BTreeSet<_> = self.constraints().iter().filter_map(key).collect();
        keys.into_iter().collect()
    }
}

impl Rows {
    pub(crate) fn extends_seed(&self) -> bool {
        self.is_seed && self.has_added()
    }
}

impl Views {
    /// Returns the Silver tables into which a commit of these views may load rows.
    pub fn seeds_to_load(&self) -> BTreeSet<String> {
        let seeds =
            self.all.iter().filter(|(_, view)| view.rows().is_some_and(|rows| rows.extends_seed()));
        seeds.map(|(key, view)| self.seed_table(key, view)).collect()
    }

    pub(crate) fn seed_table(&self, key: &str, view: &SavedView) -> String {
        view.seed().cloned().unwrap_or_else(|| {
            // A renamed table keeps its seed, whose name is then not free.
            let (mut table, taken) = (hashed("seed", key), self.seeds());
            while taken.contains(&table) {
                table = hashed("seed", &table);
            }
            table
        })
    }

    /// Returns the Silver tables of all seeds.
    pub fn seeds(&self) -> BTreeSet<String> {
        self.all.values().filter_map(|view| view.seed().cloned()).collect()
    }

    /// Returns the key of the table that has this Silver table as its seed.
    pub fn key_of_seed(&self, seed: &str) -> Option<&str> {
        self.all.iter().find_map(|(key, view)| (view.seed()? == seed).then_some(key.as_str()))
    }

    /// Returns the schema and name of the table whose inserted rows a Silver table holds.
    pub(crate) fn seeded_by(&self, seed: &str) -> Option<(&str, &str)> {
        let (key, view) = self.all.get_key_value(self.key_of_seed(seed)?)?;
        Some(view.address(key))
    }
}
