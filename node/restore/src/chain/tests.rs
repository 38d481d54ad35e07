//! Simulates crashes, repacks, garbage collection, restores and stale nodes. The recovered chain
//! must contain all committed records and match the source position.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

/// A stored Bronze file with its source items and the position after them.
#[derive(Clone, Debug)]
struct File {
    label: FileSpan,
    items: Vec<u64>,
    next: u64,
    deleted: bool,
}

/// A shard's catalog state: its records by offset and their files.
#[derive(Clone, Debug, Default)]
struct Shard {
    items: Vec<u64>,
    position: u64,
    epoch: u64,
    incarnation: u64,
    /// First offset and file.
    commits: Vec<(u64, usize)>,
}

#[derive(Clone, Debug)]
struct World {
    files: Vec<File>,
    shard: Shard,
    /// The catalog of a node that missed the restore.
    straggler: Option<Shard>,
    claims: u64,
    incarnation: u64,
    backup: Shard,
    /// Items that produced no record when read.
    void: BTreeSet<u64>,
}

#[derive(Clone, Debug)]
enum Step {
    /// Reads this many items and commits their records.
    Commit(u64),
    /// Reads this many items, writes the file and crashes before committing.
    Die(u64),
    /// Another writer takes over.
    Claim,
    /// Repacks a range of commits.
    Repack(usize, usize),
    /// Repacks but crashes before committing.
    RepackInVain(usize, usize),
    /// Deletes the unreferenced files selected by the bitmask.
    Sweep(u64),
    Backup,
    /// Loses everything except the store and restores the last backup.
    Restore,
    /// Runs a step on a node that missed the restore.
    Straggle(Box<Step>),
}

/// A source changes: whether an item is a record depends on when it is read.
fn is_record(item: u64, reader: u64) -> bool {
    !(item.wrapping_mul(31) ^ reader.wrapping_mul(17)).is_multiple_of(4)
}

impl World {
    fn new() -> Self {
        let shard = Shard { incarnation: 1, ..Shard::default() };
        let backup = shard.clone();
        let mut world = Self {
            files: vec![],
            shard,
            straggler: None,
            claims: 0,
            incarnation: 1,
            backup,
            void: BTreeSet::new(),
        };
        world.claim();
        world.backup = world.shard.clone();
        world
    }

    fn claim(&mut self) {
        self.claims += 1;
        self.shard.epoch = (self.shard.incarnation << 40) | self.claims;
    }

    fn write(&mut self, first: u64, items: Vec<u64>, next: u64, packed: bool) -> usize {
        let end = first + items.len() as u64;
        let label = FileSpan { first, end, epoch: self.shard.epoch, packed };
        self.files.push(File { label, items, next, deleted: false });
        self.files.len() - 1
    }

    /// Reads `n` items and writes a file if they produce records.
    fn read(&mut self, n: u64) -> (Option<usize>, u64) {
        let from = self.shard.position;
        let to = self.shard.position + n;
        let (items, void): (Vec<u64>, Vec<u64>) =
            (from..to).partition(|i| is_record(*i, self.shard.epoch));
        self.void.extend(void);
        let first = self.shard.items.len() as u64;
        ((!items.is_empty()).then(|| self.write(first, items, to, false)), to)
    }

    fn commit(&mut self, n: u64) {
        let (file, to) = self.read(n);
        if let Some(file) = file {
            self.shard.commits.push((self.shard.items.len() as u64, file));
            self.shard.items.extend(&self.files[file].items);
        }
        self.shard.position = to;
    }

    fn repack(&mut self, from: usize, n: usize, in_vain: bool) {
        let from = from.min(self.shard.commits.len());
        let to = (from + n).min(self.shard.commits.len());
        if to - from < 2 {
            return;
        }
        let inputs: Vec<(u64, usize)> = self.shard.commits[from..to].to_vec();
        let items = inputs.iter().flat_map(|(_, f)| self.files[*f].items.clone()).collect();
        let next = self.files[inputs.last().unwrap().1].next;
        let file = self.write(inputs[0].0, items, next, true);
        if !in_vain {
            self.shard.commits.splice(from..to, [(inputs[0].0, file)]);
        }
    }

    fn sweep(&mut self, which: u64) {
        let named = named(&self.shard);
        for (i, file) in self.files.iter_mut().enumerate().filter(|(i, _)| !named.contains(i)) {
            file.deleted |= (which >> (i % 64)) & 1 == 1;
        }
    }

    /// Returns the files that the backup does not reference.
    fn unreferenced_files(&self) -> Vec<usize> {
        let named = named(&self.backup);
        (0..self.files.len()).filter(|i| !self.files[*i].deleted && !named.contains(i)).collect()
    }

    /// Returns the shard and chain that a restore would produce.
    fn restored(&self) -> (Shard, Chain) {
        let unreferenced = self.unreferenced_files();
        let labels: Vec<FileSpan> = unreferenced.iter().map(|i| self.files[*i].label).collect();
        let mut shard = self.backup.clone();
        let base = Base {
            next: shard.items.len() as u64,
            epoch: shard.epoch.max(shard.incarnation << 40),
        };
        let chain = chain(base, &labels);
        for piece in &chain.pieces {
            let file = &self.files[unreferenced[piece.file]];
            assert_eq!(piece.from, shard.items.len() as u64);
            let at = |offset: u64| (offset - file.label.first) as usize;
            shard.items.extend(&file.items[at(piece.from)..at(piece.to)]);
            shard.position = file.next;
        }
        (shard, chain)
    }

    /// Restores and takes a new backup. Complete files are reused and partial files are rewritten.
    fn restore(&mut self) {
        let unreferenced = self.unreferenced_files();
        let (mut shard, chain) = self.restored();
        self.incarnation += 1;
        shard.incarnation = self.incarnation;
        self.straggler = Some(std::mem::replace(&mut self.shard, shard));
        self.claim();
        for piece in &chain.pieces {
            let file = self.files[unreferenced[piece.file]].clone();
            let at = |offset: u64| (offset - file.label.first) as usize;
            let whole = (piece.from, piece.to) == (file.label.first, file.label.end);
            let items = file.items[at(piece.from)..at(piece.to)].to_vec();
            let named = if whole {
                unreferenced[piece.file]
            } else {
                self.write(piece.from, items, file.next, true)
            };
            self.shard.commits.push((piece.from, named));
        }
        self.backup = self.shard.clone();
    }

    fn step(&mut self, step: &Step) {
        match step {
            Step::Commit(n) => self.commit(*n),
            Step::Die(n) => {
                self.read(*n);
                self.claim();
            }
            Step::Claim => self.claim(),
            Step::Repack(from, n) => self.repack(*from, *n, false),
            Step::RepackInVain(from, n) => self.repack(*from, *n, true),
            Step::Sweep(which) => self.sweep(*which),
            Step::Backup => self.backup = self.shard.clone(),
            Step::Restore => self.restore(),
            Step::Straggle(step) => {
                let Some(straggler) = self.straggler.take() else { return };
                let current = std::mem::replace(&mut self.shard, straggler);
                self.step(step);
                self.straggler = Some(std::mem::replace(&mut self.shard, current));
            }
        }
    }
}

fn named(shard: &Shard) -> BTreeSet<usize> {
    shard.commits.iter().map(|(_, f)| *f).collect()
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let working = prop_oneof![
        8 => (1..8u64).prop_map(Step::Commit),
        3 => (1..8u64).prop_map(Step::Die),
        1 => Just(Step::Claim),
        2 => (0..12usize, 2..6usize).prop_map(|(from, n)| Step::Repack(from, n)),
        1 => (0..12usize, 2..6usize).prop_map(|(from, n)| Step::RepackInVain(from, n)),
    ];
    let step = prop_oneof![
        15 => working.clone(),
        2 => any::<u64>().prop_map(Step::Sweep),
        1 => Just(Step::Backup),
        1 => Just(Step::Restore),
        3 => working.prop_map(|s| Step::Straggle(Box::new(s))),
    ];
    proptest::collection::vec(step, 1..60)
}

fn check(world: &World) {
    let (shard, chain) = world.restored();
    let distinct: BTreeSet<u64> = shard.items.iter().copied().collect();
    assert_eq!(distinct.len(), shard.items.len(), "duplicate record: {chain:?}");
    let lost = (0..shard.position).find(|i| !distinct.contains(i) && !world.void.contains(i));
    assert_eq!(lost, None, "an item before the position is missing: {chain:?}");
    assert!(chain.beyond.is_empty(), "{chain:?}");
    assert!(
        shard.items.starts_with(&world.shard.items),
        "committed records are missing: {chain:?}"
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]
    #[test]
    fn committed_records_are_never_lost_or_duplicated(steps in steps()) {
        let mut world = World::new();
        for step in &steps {
            world.step(step);
            check(&world);
        }
    }

    /// Files before a gap are adopted, and files after it are reported.
    #[test]
    fn a_gap_ends_the_chain(commits in 3..12usize, gone in any::<proptest::sample::Index>()) {
        let mut world = World::new();
        while world.files.len() < commits {
            world.commit(3);
        }
        let gone = gone.index(commits - 1);
        world.files[gone].deleted = true;
        let (shard, chain) = world.restored();
        prop_assert_eq!((chain.pieces.len(), chain.beyond.len()), (gone, commits - gone - 1));
        prop_assert!(world.shard.items.starts_with(&shard.items));
    }
}

fn label(first: u64, end: u64, epoch: u64) -> FileSpan {
    FileSpan { first, end, epoch: (1 << 40) | epoch, packed: false }
}

#[test]
fn the_highest_epoch_at_an_offset_is_the_one_that_was_committed() {
    let base = Base { next: 10, epoch: (1 << 40) | 3 };
    // One writer crashed before the backup and two after it. The last one committed.
    let labels =
        [label(10, 30, 2), label(10, 25, 3), label(10, 22, 4), label(10, 20, 5), label(20, 21, 5)];
    let chained = chain(base, &labels);
    assert_eq!(
        chained.pieces,
        [Piece { file: 3, from: 10, to: 20 }, Piece { file: 4, from: 20, to: 21 }]
    );
    assert!(chained.in_doubt && chained.beyond.is_empty());
    assert_eq!(
        chain(base, &labels[..1]),
        Chain::default(),
        "an owner fenced before the backup cannot have committed"
    );
}
