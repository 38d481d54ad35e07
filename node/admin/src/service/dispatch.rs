//! The macros that turn the table of calls into the gRPC service.

/// Returns what has the method of a call: the service, or a handler that wraps it.
macro_rules! handler {
    ($admin:ident) => {
        $admin
    };
    ($admin:ident, $handler:ident) => {
        $handler(std::borrow::Borrow::<AdminService>::borrow(&$admin))
    };
}

/// Runs a handler: directly if its call has a mark, and otherwise once for each request ID.
macro_rules! run {
    ($admin:ident, $once:ident, $by:ident, [$($handler:ident)?] $call:ident($request:ident)) => {{
        let (admin, mut request) = ($admin.clone(), $request);
        let caller = $by.as_ref().map(|origin| &origin.0);
        match $admin.retryable(caller, stringify!($call), request.get_mut()) {
            Ok(id) => {
                let call = async move { handler!(admin $(, $handler)?).$call(request).await };
                $admin.$once(id, Box::pin(call)).await
            }
            Err(e) => Err(e),
        }
    }};
    ($admin:ident, $once:ident, $by:ident, [$($handler:ident)?] $call:ident($request:ident), $mark:ident) => {
        handler!($admin $(, $handler)?).$call($request).await
    };
}

/// Forwards each RPC to the method of the same name, of the service or of the handler after `=>`.
/// Each declares its access.
macro_rules! calls {
    (
        answers { $($call:ident($ask:ident) -> $answer:ident, $call_access:ident $(, $call_mark:ident)? $(=> $call_handler:ident)?;)* }
        streams { $($follow:ident($of:ident) -> $stream:ident of $part:ident, $follow_access:ident $(, $follow_mark:ident)?;)* }
        uploads { $($take:ident($piece:ident) -> $taken:ident, $take_access:ident;)* }
    ) => {
        #[async_impl]
        impl pb::admin_server::Admin for AdminService {
            $(async fn $call(&self, request: Request<pb::$ask>) -> Result<Response<pb::$answer>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($call), &[$(Mark::$call_mark)?])?;
                let _busy = self.services().in_progress.begin(Work::Request);
                let mut request = request;
                self.derive_request_id(stringify!($call), Access::$call_access == Access::Unlogged, &mut request);
                let result = run!(self, once, by, [$($call_handler)?] $call(request) $(, $call_mark)?);
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$call_access) {
                    self.record(by, stringify!($call), Access::$call_access, result.as_ref().err().cloned()).await;
                }
                self.respond(by.as_ref(), stringify!($call), result)
            })*
            $(async fn $take(
                &self,
                request: Request<Streaming<pb::$piece>>,
            ) -> Result<Response<pb::$taken>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($take), &[])?;
                let _busy = self.services().in_progress.begin(Work::Upload);
                let result = self.$take(request).await;
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$take_access) {
                    self.record(by, stringify!($take), Access::$take_access, result.as_ref().err().cloned()).await;
                }
                self.respond(by.as_ref(), stringify!($take), result)
            })*
            type LoadFilesStream = BoxStream<'static, Result<pb::LoadFilesResponse, Status>>;

            async fn load_files(
                &self,
                request: Request<Streaming<pb::LoadFilesRequest>>,
            ) -> Result<Response<Self::LoadFilesStream>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), "load_files", &[])?;
                self.respond(by.as_ref(), "load_files", self.load_files(request).await.map(detailed))
            }
            $(type $stream = BoxStream<'static, Result<pb::$part, Status>>;

            async fn $follow(&self, request: Request<pb::$of>) -> Result<Response<Self::$stream>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($follow), &[$(Mark::$follow_mark)?])?;
                let mut request = request;
                self.derive_request_id(stringify!($follow), Access::$follow_access == Access::Unlogged, &mut request);
                let result = run!(self, once_streaming, by, [] $follow(request) $(, $follow_mark)?).map(detailed);
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$follow_access) {
                    self.record(by, stringify!($follow), Access::$follow_access, result.as_ref().err().cloned()).await;
                }
                self.respond(by.as_ref(), stringify!($follow), result)
            })*
        }
    };
}

pub(super) use {calls, handler, run};
