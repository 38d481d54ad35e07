//! Lists the Bronze commits of a table, and the pack version that produced their rows.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::BronzeCommits;
use lakewright_catalog::records::{BronzeCommit, BronzeSource, Table};
use lakewright_proto::{CommitSeq, Error};

use crate::services::Services;

/// Commits read from the catalog at a time.
const PAGE: usize = 256;

/// Returns whether a commit belongs to one of the table's streams, regardless of pack version.
pub(crate) fn is_of(commit: &BronzeCommit, table: &Table) -> bool {
    commit.tenant_id == table.tenant_id && table.streams.contains(&commit.stream)
}

/// Returns the pack version of the last rebuild, if it covered this commit.
pub(crate) fn rebuild_pack<'a>(commit: &BronzeCommit, table: &'a Table) -> Option<&'a str> {
    table.last_rebuild.as_ref().filter(|r| commit.seq <= r.upto).map(|r| r.pack.as_str())
}

/// Returns whether a commit contributed to a table.
pub(crate) fn feeds(commit: &BronzeCommit, table: &Table) -> bool {
    match rebuild_pack(commit, table) {
        Some(_) => is_of(commit, table),
        None => commit.feeds.contains(&table.id),
    }
}

/// The commits of a table's streams that did not feed it.
pub(crate) struct Missed {
    pub last: CommitSeq,
    /// Their records that are in effect.
    pub records: u64,
}

/// Finds the commits after `after` that a table lacks, as when no pinned pack defined it.
pub(crate) async fn missed(
    services: &Services,
    table: &Table,
    after: CommitSeq,
) -> Result<Option<Missed>, Error> {
    let catalog = &services.catalog;
    let mut commits = Commits::of(services, table)?.after(after);
    let withdrawn = catalog.view().withdrawn_from(table)?;
    let is_defined = catalog.view().is_defined(table)?;
    let mut all: Option<Missed> = None;
    while let Some(commit) = commits.next_where(|c, t| is_of(c, t) && !feeds(c, t)).await? {
        let BronzeSource::Read { first_offset, count, .. } = commit.source else { continue };
        let ranges = withdrawn.exclude(commit.shard, &[(first_offset, count)]);
        let records: u64 = ranges.iter().map(|(_, count)| count).sum();
        // Of several packs that map a stream, only one reads it.
        let reader = services.packs.of_stream(catalog, table.tenant_id, &commit.stream)?;
        let is_reader = reader.is_some_and(|pack| table.pack.as_deref() == Some(pack.hash()));
        if records > 0 && (is_reader || !is_defined) {
            let earlier = all.map_or(0, |earlier| earlier.records);
            all = Some(Missed { last: commit.seq, records: earlier + records });
        }
    }
    Ok(all)
}

/// The commits of a table's streams, in order.
pub(crate) struct Commits<'a> {
    services: &'a Services,
    table: &'a Table,
    from: CommitSeq,
    upto: CommitSeq,
    page: std::vec::IntoIter<(CommitSeq, BronzeCommit)>,
}

impl<'a> Commits<'a> {
    pub fn of(services: &'a Services, table: &'a Table) -> Result<Self, Error> {
        Ok(Self::between(services, table, CommitSeq(0), services.catalog.view().last_commit()?))
    }

    /// Lists those within inclusive bounds.
    pub fn between(
        services: &'a Services,
        table: &'a Table,
        from: CommitSeq,
        upto: CommitSeq,
    ) -> Self {
        Self { services, table, from, upto, page: Vec::new().into_iter() }
    }

    /// Skips the commits up to and including `last`.
    pub fn after(self, last: CommitSeq) -> Self {
        Self { from: CommitSeq(last.0 + 1), ..self }
    }

    pub async fn next(&mut self) -> Result<Option<BronzeCommit>, Error> {
        self.next_where(is_of).await
    }

    /// Returns the next commit of any stream that passes a test.
    pub async fn next_where(
        &mut self,
        test: fn(&BronzeCommit, &Table) -> bool,
    ) -> Result<Option<BronzeCommit>, Error> {
        loop {
            let matching = self.page.find(|(_, commit)| test(commit, self.table));
            if matching.is_some() || self.from > self.upto {
                return Ok(matching.map(|(_, commit)| commit));
            }
            tokio::task::yield_now().await;
            let page = self
                .services
                .catalog
                .view()
                .between::<BronzeCommits>(&self.from, &self.upto, PAGE)?;
            self.from = CommitSeq(page.last().map_or(self.upto, |(seq, _)| *seq).0 + 1);
            self.page = page.into_iter();
        }
    }
}
