//! Reads a list call to its end.

/// Awaits all pages of a list call, and returns the first response with the entries of all:
/// `whole_list!(admin.clone(), list_users, users, request)`.
#[macro_export]
macro_rules! whole_list {
    ($client:expr, $call:ident, $entries:ident, $request:expr) => {{
        let mut client = $client;
        let mut request = $request;
        // The server reduces this to its maximum.
        request.page_size = u32::MAX;
        match client.$call(request.clone()).await {
            Ok(mut whole) => loop {
                request.page_token = std::mem::take(&mut whole.get_mut().next_page_token);
                if request.page_token.is_empty() {
                    break Ok(whole);
                }
                let page = match client.$call(request.clone()).await {
                    Ok(page) => page.into_inner(),
                    Err(status) => break Err(status),
                };
                whole.get_mut().$entries.extend(page.$entries);
                whole.get_mut().next_page_token = page.next_page_token;
            },
            Err(status) => Err(status),
        }
    }};
}
