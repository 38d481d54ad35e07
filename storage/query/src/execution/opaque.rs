//! A type-erased shared pointer that reduces compile times. Otherwise the compiler re-proves `Send`
//! through every DataFusion expression type for each holder of a session or plan, which takes
//! minutes.

use std::ops::Deref;
use std::sync::{Arc, LazyLock};

/// A shared value behind a trait object. `Send` and `Sync` are checked only at construction.
pub(crate) struct Opaque<T: 'static>(Arc<dyn AsRef<T> + Send + Sync>);

struct Value<T>(T);

impl<T> AsRef<T> for Value<T> {
    fn as_ref(&self) -> &T {
        &self.0
    }
}

struct Lazy<T, F>(LazyLock<T, F>);

impl<T, F: FnOnce() -> T> AsRef<T> for Lazy<T, F> {
    fn as_ref(&self) -> &T {
        &self.0
    }
}

impl<T: Send + Sync> Opaque<T> {
    /// Wraps a value.
    pub fn new(value: T) -> Self {
        Self(Arc::new(Value(value)))
    }

    /// Wraps a value that is created on first use.
    pub fn lazy(create: impl FnOnce() -> T + Send + 'static) -> Self {
        Self(Arc::new(Lazy(LazyLock::new(create))))
    }
}

impl<T> Deref for Opaque<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).as_ref()
    }
}

impl<T> Clone for Opaque<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: std::fmt::Debug> std::fmt::Debug for Opaque<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        (**self).fmt(f)
    }
}
