//! Rejections that the catalog stores as a name with arguments. A released name, its code and the
//! order of its arguments are replicated state. The text is not, and can be changed freely.

use std::fmt::Display;

use lakewright_proto::{Error, ErrorCode, Step};

use crate::state::transaction::ApplyError;

macro_rules! rejections {
    ($($name:ident: $code:ident, $text:literal $(, $wording:literal => $step:ident)?;)*) => {
        /// The reason why the catalog rejected a command.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Rejection {
            $(#[doc = $text] $name,)*
        }

        /// The name, code and text of each rejection. Each `{}` is an argument.
        pub(super) const ALL: &[(&str, ErrorCode, &str)] =
            &[$((stringify!($name), ErrorCode::$code, $text)),*];

        /// The clause that follows the text of a rejection with a remedy.
        pub(super) fn remedy(name: &str) -> Option<(&'static str, Step)> {
            $($(if name == stringify!($name) {
                return Some(($wording, Step::$step));
            })?)*
            None
        }
    };
}

impl Rejection {
    /// Rejects the command that is being applied.
    pub(crate) fn refuse<T>(self, arguments: &[&dyn Display]) -> Result<T, ApplyError> {
        Err(ApplyError::Refused(self.stored(arguments)))
    }

    /// Returns the error that a caller receives, for checks that precede a command.
    pub fn error(self, arguments: &[&dyn Display]) -> Error {
        super::with_message(self.stored(arguments))
    }

    /// Returns whether this rejection caused an error.
    pub fn caused(self, error: &Error) -> bool {
        error.is(ALL[self as usize].0)
    }

    /// Returns the error as it is stored.
    pub(crate) fn stored(self, arguments: &[&dyn Display]) -> Error {
        let (name, code, text) = ALL[self as usize];
        debug_assert_eq!(text.matches("{}").count(), arguments.len(), "{name}");
        Error::new(code, "").because(name, arguments)
    }
}

rejections! {
    OtherClusterKey: InvalidArgument, "the copy holds key {}, but the cluster uses key {}";
    ClockUnconfirmed: Unmet,
        "nothing expires until a jump of the clock is confirmed", "; see `{}`" => ShowClock;
    ClockChanged: Conflict,
        "the catalog's clock changed concurrently; retry";
    BuildInFuture: Conflict,
        "the build of {} is dated in the future; check this node's clock";
    MartChanged: Conflict,
        "gold.{} changed during its build";
    MartHasDays: AlreadyExists,
        "the built-in mart gold.{} has rows of earlier days; choose another name";
    BookmarkExists: AlreadyExists,
        "you have already saved an item with this name; choose another, or replace it";
    TooManyBookmarks: Unmet,
        "you can save at most {} items; delete one";
    TooManyPinned: Unmet,
        "you can pin at most {} items; unpin one";
    CredentialWithdrawn: Unauthenticated,
        "the token, invitation or password is no longer valid";
    LinkedToAnotherAccount: PermissionDenied,
        "user {} belongs to another account at the identity provider; contact an administrator";
    AddressTaken: AlreadyExists,
        "the tenant already has a user {}; addresses are the same in any letter case";
    LastAdministrator: InvalidArgument,
        "{} is the tenant's last administrator; give the role admin to another user first";
    RulesChanged: Conflict,
        "the access rules changed concurrently; retry";
    TablesChanged: Conflict,
        "the tables were changed concurrently; try again";
    PlanLimit: ResourceExhausted,
        "the tenant has reached its plan's limit of {} {}", "; see `{}`" => ShowUsage;
    PlanMissing: NotFound,
        "plan {} does not exist", "; see `{}`" => ListPlans;
    NotDeleted: NotFound,
        "no deleted table {} can be brought back", "; see `{}`" => ListDeletedTables;
    TableSucceeded: AlreadyExists,
        "{} has taken the deleted table's name or stream; delete it first, which can also be undone";
    ConnectorSucceeded: AlreadyExists,
        "connector {} has taken the name of the deleted table's connector; delete it first";
    DefinitionDeleted: Unmet,
        "pack version {}, which defined the table, was deleted; load it again";
    InputDeleted: Unmet,
        "the mart was built from the deleted table {}; undelete that first";
    ErasureInProgress: Conflict,
        "erasure {} is in progress, and removes the files of deleted tables";
    PinChanged: Conflict,
        "pack {} was changed concurrently; try again";
    ShardReleased: Unavailable,
        "a table of shard {} was undeleted, so its records are read again";
    PausedInCopy: Unmet,
        "{} {} is paused because this lake is a copy", "; see `{}`" => ShowPlace;
    LakeUndecided: Unmet,
        "the lake is not yet declared moved or cloned",
        "; first run `{}` with --moved or --clone" => ShowPlace;
    LakeIsClone: Unmet,
        "the lake was declared a clone",
        "; resume each integration with `{} --resume`" => ShowPlace;
    LakeIsOriginal: Unmet,
        "this is the cluster's own lake; to make a clone, copy it to another path or bucket";
    ShardAdvanced: Conflict,
        "shard {} has committed more files; compare them again";
    CommandExpired: UnknownOutcome,
        "the command reached the catalog too late";
    TooManyMailings: ResourceExhausted,
        "a tenant can send at most {} reports by e-mail";
    TooManyMailRequests: ResourceExhausted,
        "a user's reports can be sent on request only {} times in 24 hours; their schedules continue";
    WebhookChanged: Conflict,
        "webhook {} has changed since it was read; read it again and retry";
    ArchiveChanged: Conflict,
        "the records changed while they were archived; retry";
    EtagOutdated: Conflict,
        "this has been changed since you read it; read it again and repeat your change";
    ReadChanged: Conflict,
        "could not serialize access: another transaction has changed {} since it was read; try again";
}
