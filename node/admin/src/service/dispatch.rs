//! The macros that turn the table of calls into the gRPC service.

/// Runs a handler: directly if its call has a mark, and otherwise once for each request ID.
macro_rules! run {
    ($admin:ident, $once:ident, $by:ident, $handler:ident.$call:ident($request:ident)) => {{
        let mut request = $request;
        let caller = $by.as_ref().map(|origin| &origin.0);
        match $admin.retries.retryable(caller, stringify!($call), request.get_mut()) {
            Ok(id) => {
                let handler = Arc::clone(&$admin.$handler);
                let call = async move { handler.$call(request).await };
                $admin.retries.$once(id, Box::pin(call)).await
            }
            Err(e) => Err(e),
        }
    }};
    ($admin:ident, $once:ident, $by:ident, $handler:ident.$call:ident($request:ident), $mark:ident) => {
        $admin.$handler.$call($request).await
    };
}

/// Forwards each RPC to the method of the same name of its handler. Each declares its access.
macro_rules! calls {
    (
        answers { $($call_handler:ident.$call:ident($ask:ident) -> $answer:ident, $call_access:ident $(, $call_mark:ident)?;)* }
        streams { $($follow_handler:ident.$follow:ident($of:ident) -> $stream:ident of $part:ident, $follow_access:ident $(, $follow_mark:ident)?;)* }
        uploads { $($take_handler:ident.$take:ident($piece:ident) -> $taken:ident, $take_access:ident;)* }
    ) => {
        #[async_impl]
        impl pb::admin_server::Admin for AdminService {
            $(async fn $call(&self, request: Request<pb::$ask>) -> Result<Response<pb::$answer>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($call), &[$(Mark::$call_mark)?])?;
                let _busy = self.base.services().in_progress.begin(Work::Request);
                let mut request = request;
                self.retries.derive_request_id(stringify!($call), Access::$call_access == Access::Unlogged, &mut request);
                let result = run!(self, once, by, $call_handler.$call(request) $(, $call_mark)?);
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$call_access) {
                    self.base.record(by, stringify!($call), Access::$call_access, result.as_ref().err().cloned()).await;
                }
                self.base.respond(by.as_ref(), stringify!($call), result)
            })*
            $(async fn $take(
                &self,
                request: Request<Streaming<pb::$piece>>,
            ) -> Result<Response<pb::$taken>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($take), &[])?;
                let _busy = self.base.services().in_progress.begin(Work::Upload);
                let result = self.$take_handler.$take(request).await;
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$take_access) {
                    self.base.record(by, stringify!($take), Access::$take_access, result.as_ref().err().cloned()).await;
                }
                self.base.respond(by.as_ref(), stringify!($take), result)
            })*
            type LoadFilesStream = BoxStream<'static, Result<pb::LoadFilesResponse, Status>>;

            async fn load_files(
                &self,
                request: Request<Streaming<pb::LoadFilesRequest>>,
            ) -> Result<Response<Self::LoadFilesStream>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), "load_files", &[])?;
                self.base.respond(by.as_ref(), "load_files", self.load.load_files(request).await.map(detailed))
            }
            $(type $stream = BoxStream<'static, Result<pb::$part, Status>>;

            async fn $follow(&self, request: Request<pb::$of>) -> Result<Response<Self::$stream>, Status> {
                let by = origin(&request);
                self.admit_call(by.as_ref(), stringify!($follow), &[$(Mark::$follow_mark)?])?;
                let mut request = request;
                self.retries.derive_request_id(stringify!($follow), Access::$follow_access == Access::Unlogged, &mut request);
                let result = run!(self, once_streaming, by, $follow_handler.$follow(request) $(, $follow_mark)?).map(detailed);
                if let (Some(by), Access::Query | Access::Export) = (&by, Access::$follow_access) {
                    self.base.record(by, stringify!($follow), Access::$follow_access, result.as_ref().err().cloned()).await;
                }
                self.base.respond(by.as_ref(), stringify!($follow), result)
            })*
        }
    };
}

pub(super) use {calls, run};
