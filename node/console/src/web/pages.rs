//! Reads a list call to its end.

/// Returns all entries of a list, or returns its error from the enclosing function:
/// `all_pages!(cx, list_users, users, request)`.
macro_rules! all_pages {
    ($cx:expr, $call:ident, $entries:ident, $request:expr) => {{
        let (mut request, mut all) = ($request, Vec::new());
        // The server reduces this to its maximum.
        request.page_size = u32::MAX;
        loop {
            let page = $cx.admin().$call(request.clone()).await?.into_inner();
            all.extend(page.$entries);
            if page.next_page_token.is_empty() {
                break all;
            }
            request.page_token = page.next_page_token;
        }
    }};
}
pub(crate) use all_pages;
