//! The key spaces of tenants, their users and their packs.

use lakewright_proto::{TableId, TenantId, TokenId, UserId};

use super::owner::OnDeletion::{Erased, ErasedAt, Kept};
use crate::records::*;

spaces! {
    /// Tenants.
    Tenants = 0x10 "tenants": TenantId => Tenant {
        // The deletion itself removes it.
        since: Base, wakes: Tenant, owner: tenant(Kept),
        times: Some(|t, _, v| t.past([&mut v.created_at].into_iter().chain(&mut v.migrated_at))),
    }

    /// Slug to tenant.
    TenantSlugs = 0x11 "tenant_slugs": String => TenantId {
        since: Base, wakes: Nobody, owner: through::<Tenants>(|_, tenant| Some(tenant.slug)),
        times: None,
    }

    /// Users of a tenant.
    Users = 0x12 "users": (TenantId, UserId) => User {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(2)),
        times: Some(|t, _, v| t.past([&mut v.created_at])),
    }

    /// E-mail to user; one e-mail may be in several tenants.
    UserEmails = 0x13 "user_emails": (String, TenantId) => UserId {
        since: Base, wakes: Nobody, owner: through::<Users>(|key, user| Some((user.email, key.0))),
        times: None,
    }

    /// Tokens by the SHA-256 of their secret.
    Tokens = 0x14 "tokens": [u8; 32] => Token {
        since: Base, wakes: Nobody, owner: through::<TokenIds>(|_, hash| Some(hash)),
        times: Some(|t, _, v| {
            t.period(&mut v.created_at, v.expires_at.as_mut());
            t.past(&mut v.revoked_at);
        }),
    }

    /// A tenant's tokens.
    TokenIds = 0x15 "token_ids": (TenantId, TokenId) => [u8; 32] {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(1)), times: None,
    }

    /// The origin and use of tokens.
    TokenDetails = 0xe8 "token_details": (TenantId, TokenId) => TokenDetail {
        since: Identity, wakes: Nobody, owner: optional_through::<TokenIds>(|key, _| Some(key)),
        times: Some(|t, _, v| t.past(&mut v.last_used_at)),
    }

    /// Parent and child token to the child's tenant.
    TokenChildren = 0xe9 "token_children": (TokenId, TokenId) => TenantId {
        since: Identity, wakes: Nobody,
        owner: through::<TokenDetails>(|key, v| v.parent.map(|(_, parent)| (parent, key.1))),
        times: None,
    }

    /// Passwords by e-mail in lower case.
    Passwords = 0xea "passwords": (String, TenantId, UserId) => Password {
        since: Identity, wakes: Nobody,
        owner: optional_through::<Users>(|_, user| Some(Password::key(&user))),
        times: None,
    }

    /// OpenID Connect providers.
    IdentityProviders = 0xeb "identity_providers": TenantId => IdentityProvider {
        since: Identity, wakes: Nobody, owner: tenant(ErasedAt(42)), times: None,
    }

    /// The accounts of users at those providers.
    ExternalAccounts = 0xec "external_accounts": (TenantId, UserId) => ExternalAccount {
        since: Identity, wakes: Nobody, owner: tenant(ErasedAt(43)), times: None,
    }

    /// The longest lifetime, in seconds, of the tokens that people create for themselves.
    TokenLimits = 0xe7 "token_limits": TenantId => u64 {
        since: Accounts, wakes: Nobody, owner: tenant(ErasedAt(44)), times: None,
    }

    /// Saved charts and queries.
    Bookmarks = 0xed "bookmarks": BookmarkKey => Bookmark {
        since: Bookmarks, wakes: Nobody, owner: tenant(ErasedAt(45)), times: None,
    }

    /// Their thresholds and digests.
    Watches = 0xee "watches": BookmarkKey => Watch {
        since: Watches, wakes: Tenant, owner: tenant(ErasedAt(48)), times: None,
    }

    /// The e-mail schedules of saved reports.
    Mailings = 0xe0 "mailings": BookmarkKey => Mailing {
        since: Version2, wakes: Tenant, owner: tenant(Erased),
        times: Some(|t, _, v| {
            t.past([&mut v.served_until]);
            if let Some(round) = &mut v.round {
                t.past([&mut round.started_at, &mut round.retry_at]);
            }
        }),
    }

    /// The recent rounds that count towards their owner's limit.
    MailRequests = 0xe2 "mail_requests": TenantId => Vec<MailRequest> {
        since: Version2, wakes: Nobody, owner: tenant(Erased),
        times: Some(|t, _, v| t.past(v.iter_mut().map(|request| &mut request.at))),
    }

    /// SMTP servers.
    MailServers = 0xe1 "mail_servers": TenantId => MailServer {
        since: Version2, wakes: Tenant, owner: tenant(Erased), times: None,
    }

    /// Groups, grants and row policies.
    TenantRules = 0xd8 "access_rules": TenantId => AccessRules {
        since: AccessRules, wakes: Nobody, owner: tenant(ErasedAt(15)), times: None,
    }

    /// Held while configuration files are applied.
    ConfigurationLocks = 0xd9 "configuration_locks": TenantId => ConfigurationLock {
        since: ConfigurationLocks, wakes: Nobody, owner: tenant(Erased),
        times: Some(|t, _, v| t.past([&mut v.renewed_at])),
    }

    /// What applied configuration files have declared, by kind of resource.
    AppliedResources = 0xda "applied_resources": (TenantId, String) => AppliedNames {
        since: Version2, wakes: Nobody, owner: tenant(Erased), times: None,
    }

    /// Counts of limited objects per tenant. The nil ID holds installation-wide counts.
    Counts = 0x1b "counts": (TenantId, String) => u64 {
        since: ObjectLimits, wakes: Nobody, owner: tenant(ErasedAt(32)), times: None,
    }

    /// Tenants that were deleted.
    Erasures = 0x1c "erasures": TenantId => Erasure {
        // It is the evidence of the deletion.
        since: Deletions, wakes: Nobody, owner: tenant(Kept),
        times: Some(|t, _, v| {
            t.past(v.looked_at.iter_mut().chain(&mut v.gone_at).chain([&mut v.deleted_at]));
        }),
    }

    /// The usage of deleted tenants.
    FinalUsages = 0xde "final_usages": TenantId => FinalUsage {
        // It is removed with the record of the deletion.
        since: Version2, wakes: Nobody, owner: tenant(Kept), times: None,
    }

    /// The state in which configuration files left each tenant.
    AppliedConfigurations = 0xdf "applied_configurations": TenantId => AppliedConfiguration {
        since: Version2, wakes: Nobody, owner: tenant(Erased),
        times: Some(|t, _, v| t.past([&mut v.applied_at])),
    }

    /// Closed months by month and revision.
    Closings = 0x1e "closings": (TenantId, String, u32) => Closing {
        since: Closings, wakes: Tenant, owner: tenant(ErasedAt(17)),
        times: Some(|t, _, v| t.past([&mut v.known_at])),
    }

    /// The last complete check of each closed month.
    CheckedMonths = 0x6b "checked_months": (TenantId, String) => CheckedMonth {
        since: ClosingChecks, wakes: Nobody, owner: tenant(Erased),
        times: Some(|t, _, v| {
            let models = v.models.values_mut().map(|model| &mut model.at);
            t.past(models.chain([&mut v.known_at, &mut v.at]));
        }),
    }

    /// Pack versions by content hash.
    Packs = 0x20 "packs": String => Pack {
        since: Base, wakes: Nobody,
        owner: in_value(|v, of| v.tenants.contains(&of.tenant) || of.packs.contains(&v.hash)),
        times: Some(|t, _, v| t.past([&mut v.created_at])),
    }

    /// The pack versions that a tenant uses, by pack name.
    PackPins = 0x21 "pack_pins": (TenantId, String) => String {
        since: Base, wakes: Tenant, owner: tenant(ErasedAt(18)), times: None,
    }

    /// The retained versions of a tenant's pack of views, oldest first.
    ViewVersions = 0x22 "view_versions": TenantId => Vec<String> {
        since: Views, wakes: Nobody, owner: tenant(ErasedAt(37)), times: None,
    }

    /// The SQL tables.
    TableRecords = 0x23 "table_records": (TenantId, TableId) => TableRecord {
        since: TableRecords, wakes: Nobody, owner: tenant(Erased), times: None,
    }

    /// When those last changed. The tables of a tenant without this record are in its pack of views.
    TableRecordVersions = 0x24 "table_record_versions": TenantId => RecordVersions {
        since: TableRecords, wakes: Tenant, owner: tenant(Erased), times: None,
    }

    /// The number after the highest row of the SQL tables whose names have a hash.
    RowNumbers = 0x2b "row_numbers": (TenantId, u32) => u64 {
        since: RowNumbers, wakes: Nobody, owner: tenant(Erased), times: None,
    }

    /// The counters of SQL sequences by ID.
    SequenceCounters = 0xd0 "sequence_counters": (TenantId, String) => SequencePosition {
        since: Sequences, wakes: Nobody, owner: tenant(Erased), times: None,
    }

    /// The exchange rates that a pin replaced, by pack name and catalog time. Each has its currency,
    /// its first day and its value times 10^8, which is `None` if the pin added the rate.
    PastRates = 0x2d "past_rates": (TenantId, String, u64) => Vec<(String, i32, Option<String>)> {
        since: PastRates, wakes: Nobody, owner: tenant(ErasedAt(19)),
        times: Some(|t, key, _| t.key(&mut key.2)),
    }
}
