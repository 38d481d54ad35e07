//! The gRPC servers of the admin service, which the listener and the console share.

use std::sync::Arc;

use lakewright_api::admin::admin_server::AdminServer;
use lakewright_api::admin::login_server::LoginServer;
use lakewright_proto::grpc::BoxedServer;

use super::AdminService;
use crate::identity::IdentityHandler;

/// Limits the requests that need no token.
const MAX_LOGIN_BYTES: usize = 32 << 10;
/// Limits the request that has the directories of all tenants. Others have gRPC's default limit.
const MAX_FLEET_BYTES: usize = 32 << 20;

impl AdminService {
    /// Returns the server of the admin API. An interceptor must authenticate its requests.
    #[inline(never)]
    pub fn admin_server(&self) -> BoxedServer<AdminServer<Self>> {
        let server = AdminServer::new(self.clone());
        let of_fleets = BoxedServer::new(server.clone().max_decoding_message_size(MAX_FLEET_BYTES));
        BoxedServer::new(server).except("/lakewright.admin.v1.Admin/ApplyFleet", of_fleets)
    }

    /// Returns the server that exchanges credentials for tokens.
    #[inline(never)]
    pub fn login_server(&self) -> BoxedServer<LoginServer<IdentityHandler>> {
        BoxedServer::new(
            LoginServer::from_arc(Arc::clone(&self.identity))
                .max_decoding_message_size(MAX_LOGIN_BYTES),
        )
    }
}
