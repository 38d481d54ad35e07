//! Reads a list call to its end.

/// Returns all entries of a list, or returns its error from the enclosing function:
/// `all_pages!(cx, list_users, users, request)`.
macro_rules! all_pages {
    ($cx:expr, $call:ident, $entries:ident, $request:expr) => {
        lakewright_api::whole_list!($cx.admin(), $call, $entries, $request)?.into_inner().$entries
    };
}
pub(crate) use all_pages;
