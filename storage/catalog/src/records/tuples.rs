//! Values that are stored as tuples. The order of their fields is a stored format.

use lakewright_proto::TableId;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Defines a struct that is encoded as the tuple of its fields.
macro_rules! named_tuple {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $field:ident: $of:ty,)* }) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct $name {
            $($(#[$doc])* pub $field: $of,)*
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                ($(self.$field,)*).serialize(serializer)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let ($($field,)*) = Deserialize::deserialize(deserializer)?;
                Ok(Self { $($field,)* })
            }
        }
    };
}

named_tuple! {
    /// The changes of a lookup source that a commit applied.
    LookupRange {
        /// The table that is looked up.
        source: TableId,
        /// The catalog version that had been applied before, or 0.
        from: u64,
        /// The catalog version that is now applied.
        to: u64,
    }
}

named_tuple! {
    /// When records expired, in microseconds since 1970.
    ExpiryTimes {
        /// The earliest time.
        first: i64,
        /// The latest time.
        last: i64,
    }
}

named_tuple! {
    /// Until when requests yield to a denied one of a higher class.
    #[derive(Default)]
    GiveWay {
        /// The deadline for backfills.
        to_sweep: i64,
        /// The deadline for sweeps and backfills.
        to_live: i64,
    }
}

named_tuple! {
    /// A successful synchronization of a sink.
    SinkSync {
        /// Its time, in microseconds since 1970.
        at: i64,
        /// The rows in the target.
        rows: u64,
    }
}

named_tuple! {
    /// The replacement of an archive file.
    ArchiveReplacement {
        /// Its catalog version.
        version: u64,
        /// Its time, in microseconds since 1970.
        at: i64,
    }
}
