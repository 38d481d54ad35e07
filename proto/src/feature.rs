//! The features that nodes can use only when all of them have been upgraded.
//!
//! Each node registers the catalog level of its build, and a cluster supports a feature when every
//! member has reached the feature's level. A released feature never changes its level. A new one
//! takes the next level, which all features of the same release can share.

macro_rules! features {
    ($($level:literal: { $($(#[$doc:meta])+ $name:ident,)+ })+) => {
        /// A command, record, format or behaviour that older nodes lack. Features are ordered by
        /// level, so the greatest of several is the one to check.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Feature {
            $($($(#[$doc])+ $name,)+)+
        }

        impl Feature {
            /// Every feature, in order.
            pub const ALL: &[Self] = &[$($(Self::$name,)+)+];

            /// Returns the catalog level from which nodes have the feature.
            pub const fn level(self) -> u32 {
                match self {
                    $($(Self::$name)|+ => $level,)+
                }
            }
        }
    };
}

features! {
    0: {
        /// Everything that predates levels.
        Base,
    }
    1: {
        /// Connectors can be deleted.
        ConnectorDeletion,
    }
    2: {
        /// Secrets can be encrypted again with a new cluster key.
        Resealing,
        /// Old empty runs are pruned.
        QuietRuns,
    }
    3: {
        /// A run records why it waits.
        RunWaits,
        /// A rebuild commits dead letters and quality results.
        RebuildDeadLetters,
        /// Columns widen by the rules of level 3.
        WideningAt3,
    }
    4: {
        /// The rate of rejected records is checked for anomalies.
        RejectionRates,
        /// A run's wait keeps its start when another shard reports.
        SharedWaits,
    }
    5: {
        /// Tenants, users, tokens, runs, packs and tables can be deleted.
        Deletions,
        /// Commands are deduplicated by the fingerprint of their request.
        RequestFingerprints,
        /// The objects of a tenant are counted and limited.
        ObjectLimits,
        /// Privileged reads are audited.
        AuditedReads,
        /// An update of a connector can remove secrets.
        SecretRemoval,
        /// A closed shard names its successors.
        ShardSuccessors,
        /// Search indexes are built.
        Platinum,
        /// The alerts of every condition are deduplicated, and not only those of the first.
        AlertConditions,
    }
    6: {
        /// Sinks exist.
        Sinks,
        /// Probes of search indexes are recorded.
        IndexProbes,
    }
    7: {
        /// Commit records shorten long source positions.
        ShortPositions,
    }
    8: {
        /// Columns can be floats, and widen by the rules of level 8.
        Floats,
    }
    9: {
        /// A run lists the gaps in its source.
        RunGaps,
        /// Merges follow the revised rules, from the commit that the cluster records.
        RevisedMerges,
        /// Columns widen by the rules of level 9.
        WideningAt9,
        /// Dead letters that were resolved without a replay are counted.
        ResolvedDeadLetters,
        /// Denied calls are audited.
        AuditedDenials,
        /// A source can replace its connector's secret.
        SecretSwaps,
        /// A pushed body is stored with the details of its request.
        PushRequests,
        /// Search segments have the format `Terms`.
        TermSegments,
        /// The streams of a connector share their source's log.
        SharedLogs,
        /// Packs can have names outside ASCII, rounding and further options for keys.
        PackKeyOptions,
    }
    10: {
        /// Tenants have packs of views, and packs can read other packs.
        Views,
        /// Builds record how they were computed, and marts have the settings for it.
        IncrementalMarts,
        /// Months can be closed.
        Closings,
        /// Commit versions and table events are recorded for queries of an earlier instant.
        TableHistory,
        /// Users' actions are counted by day.
        AuditDays,
    }
    11: {
        /// Tables are published as Iceberg.
        Publications,
        /// Retention, storage tiers and legal holds exist.
        Lifecycle,
        /// A person can be erased, and files can be rewritten.
        SubjectErasure,
        /// Lineage events are queued for webhooks.
        LineageEvents,
        /// Files can have column statistics.
        ColumnStatistics,
    }
    12: {
        /// Key index runs are split by range, merged in the background and reclaimed.
        IndexMerges,
        /// A rebuild is committed in stages.
        StagedRebuilds,
        /// Nodes read staged Parquet files, and replace tables of any size.
        ColumnarIngest,
        /// Nodes run the stages of other nodes' queries.
        QueryStages,
    }
    13: {
        /// Silver tables have transactions.
        Operations,
        /// Tables can be dropped and renamed.
        AlterTable,
        /// Dead letters can be dismissed.
        Dismissals,
        /// Source schemas and pending repairs are stored by stream.
        StreamStates,
        /// A position can have a file ledger.
        FileLedgers,
        /// The names of folders become columns.
        PartitionColumns,
        /// Files have options for quotes, leading zeros, copies and rewritten files.
        FileOptions,
        /// Tables record the types of their keys, and duplicate keys can be repaired.
        KeyTypes,
        /// A shard keeps its position from before a reset.
        FormerPositions,
        /// A connector stores a digest of its credentials.
        CredentialDigests,
    }
    14: {
        /// Old records move to the lake.
        Archive,
        /// Jumps of the clock are recorded and undone.
        ClockJumps,
        /// Every node writes the journal.
        Journal,
        /// Retention announces what it will remove.
        ExpiryNotices,
        /// Retention can remove current rows.
        CurrentRowRetention,
        /// A full build can keep the previous file.
        KeptBuilds,
        /// A change of views can commit builds.
        ViewBuilds,
        /// The alerts of an unavailable source form a condition.
        SourceAlerts,
        /// Nodes notify each other of pushed requests.
        ArrivalNotices,
        /// An erasure can claim keys.
        KeyClaims,
        /// File ledgers have a history, and shards consult each other's.
        LedgerHistory,
        /// Binary values in files can be read as hexadecimal text.
        BinaryHex,
        /// The format of a column can be a conversion.
        Conversions,
    }
    15: {
        /// Columns can have the types of databases, and widen by the rules of level 15.
        SqlTypes,
        /// Tables and views are written in transactions, and marts can belong to projects.
        SqlTables,
        /// Tenants have a default for `postgres_compatibility`.
        PostgresCompatibility,
        /// Tokens have SCRAM verifiers.
        Scram,
        /// The head of the journal is recorded.
        JournalHead,
        /// An erasure compares the names of a key's owners.
        OwnerNames,
        /// File ledgers have tombstones, fingerprints and the versions of originals.
        LedgerVersions,
        /// The ledger entries of loads have samples, and many are stored in the lake.
        LoadSamples,
    }
    16: {
        /// Users sign in with passwords and OpenID Connect, and tokens have details.
        Identity,
        /// Groups, grants, row policies and the role `viewer` exist.
        AccessRules,
        /// Plans, access counts and the changes of audit entries are stored.
        Usage,
        /// Charts and queries can be saved.
        Bookmarks,
        /// Webhooks can have Slack's format.
        SlackWebhooks,
        /// One command stores and pins a pack version.
        PackReplacement,
        /// Packs can have settings, unique keys and checks of marts.
        PackSettings,
        /// Replaced exchange rates are kept.
        PastRates,
        /// Iceberg metadata can have a notice.
        PublicationNotices,
        /// Secrets can be references, and S3 and RDS can be reached with roles.
        AwsIdentity,
        /// Metrics can have styles and further expressions, and can span models.
        MetricExpressions,
        /// A correction is withdrawn with its file.
        Corrections,
    }
    17: {
        /// Tenants store their `compatibility`.
        Compatibility,
        /// Row policies have bindings and alerts.
        PolicyBindings,
        /// A tenant's mart or view can supersede a built table.
        SupersededMarts,
        /// Packs can be adapted.
        AdaptedPacks,
    }
    18: {
        /// Deliveries are recorded, and loads share key scopes with connectors.
        Deliveries,
        /// A rebuild can keep rows.
        PartialRebuilds,
        /// A tenant's `compatibility` can be 0.1.
        FirstReleaseCompatibility,
        /// Addresses are unique in any case and can change. Tokens have limits and providers
        /// options.
        Accounts,
        /// A pack version can be marked as derived.
        DerivedPacks,
        /// Columns have `origin`, the settings beside it and several formats.
        ColumnOrigins,
        /// Groups have presets, and `COMPARE`, `TRACE` and `CLOSE` can be granted.
        AccessPresets,
        /// Rules follow changes of names, masks are stored, and conditions can be strict.
        Succession,
    }
    19: {
        /// A delivery can yield to another or correct it.
        Precedence,
        /// Missing and damaged objects are recorded.
        Damage,
        /// The deletion of a table can be undone.
        Undelete,
        /// The lake's place is recorded.
        Sites,
        /// Rules record a relation's query and follow a pack's relations. Totals can be granted.
        QueryExposure,
        /// Copies of the cluster key are recorded.
        KeyExports,
        /// A change of the cluster key can discard secrets.
        DiscardedSecrets,
        /// The leader moves the votes of draining nodes.
        DrainingVotes,
    }
    20: {
        /// Bookmarks can be watched.
        Watches,
        /// The outcome of each stream's latest runs is stored.
        StreamReads,
        /// Losses can be accepted, and the remains of a table indexed.
        AcceptedLosses,
        /// A table can be marked as mixing the midnights of several time zones.
        MixedMidnights,
        /// Runs are also checked for anomalies in their cadence and magnitudes.
        ObservedRuns,
        /// The receipts of ingested requests are deleted.
        PushReceipts,
        /// Published exchange rates are followed.
        FollowedRates,
        /// A table or materialized view can have a column `as_of_date`.
        OwnDayColumn,
        /// SQL tables keep defaults, and a person can be erased from their changed rows.
        TableEdits,
        /// Marts can have freshness targets and notices.
        MartFreshness,
        /// Metric files can have joins, optional dimensions and unconverted amounts.
        MetricJoins,
    }
    21: {
        /// Nodes report the inputs that they were decoding when they crashed.
        SuspectInputs,
        /// Undoing a jump of the clock also moves the times at which damage was found.
        RewoundDamage,
    }
    22: {
        /// Each SQL table has its own record, and its columns can have masks.
        TableRecords,
        /// SQL tables have referential actions and the further details of their definitions.
        TableDefinitions,
        /// Sequences and identity columns exist.
        Sequences,
        /// A commit can require that the tables which it read are unchanged.
        Isolation,
        /// The queries that supplied a table's rows record their time zone.
        QueryZones,
    }
    23: {
        /// Nodes forward Flight SQL calls and cancel requests, and restore sessions from cookies.
        SessionRouting,
        /// A local folder is compared on all nodes, and its connector names those that read it.
        FolderReaders,
        /// A node's own commands expire, and so their responses are kept only for minutes.
        ExpiringCommands,
        /// The catalog records the highest `ctid` of each table name.
        RowNumbers,
    }
    24: {
        /// One command commits the builds of several marts.
        MartChains,
        /// The build of a day can keep the files of an earlier day.
        SharedDays,
        /// A build of a mart records the measured cost of its refreshes.
        RefreshCosts,
        /// A tenant's configuration can be locked.
        ConfigurationLocks,
        /// The checks of closed months are recorded, and a restatement can be explained later.
        ClosingChecks,
        /// A command can require that a resource has an etag.
        Etags,
        /// The progress and the response of any admin call can be kept for its retries.
        RequestNotes,
        /// Webhooks can be updated, and can post to Microsoft Teams.
        WebhookUpdates,
    }
    25: {
        /// Users can save reports, and metrics can declare how reports present them.
        Reports,
        /// Deliveries can replace a slice of their table, and runs count their routine events.
        Slices,
        /// Lists can be child tables, and a table records where JSON documents have its records.
        NestedData,
        /// A search index can be on a Gold table, and can list the columns of its Lance dataset.
        GoldIndexes,
    }
    26: {
        /// A revision swaps a table together with its child tables, which the same node merges.
        ChildSwaps,
        /// A folder's export can replace the whole table in one swap.
        TableSlices,
    }
    27: {
        /// Everything that version 2.0 adds to the catalog and to the calls between nodes.
        Version2,
    }
}

impl Feature {
    /// The last feature, whose level is that of this build.
    pub const NEWEST: Self = Self::ALL[Self::ALL.len() - 1];

    /// Returns the feature if it is used, and otherwise [`Self::Base`].
    #[must_use]
    pub const fn when(self, is_used: bool) -> Self {
        if is_used {
            self
        } else {
            Self::Base
        }
    }
}
