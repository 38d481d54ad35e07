//! Tests for Flight SQL address discovery.

use super::*;

#[test]
fn flight_address_is_derived_from_the_server_address() {
    for (server, admin, flight, reached) in [
        ("http://127.0.0.1:7401", "127.0.0.1:7401", "127.0.0.1:9402", "http://127.0.0.1:9402"),
        (
            "https://node1.example:7401",
            "10.0.0.1:7401",
            "10.0.0.1:7402",
            "https://node1.example:7402",
        ),
        ("https://node1.example", "0.0.0.0:443", "0.0.0.0:7402", "https://node1.example:7402"),
        ("node1:7401", "0.0.0.0:7401", "[::]:7402", "https://node1:7402"),
        ("http://node1:7401", "0.0.0.0:7401", "[::]:7402", "http://node1:7402"),
        ("http://127.0.0.1:7401", "127.0.0.1:7401", "10.0.0.1:7402", "10.0.0.1:7402"),
        ("http://[::1]:7401", "[::1]:7401", "[::1]:7402", "http://[::1]:7402"),
        ("http://[::1]", "[::1]:80", "[::1]:7402", "http://[::1]:7402"),
        ("http://10.0.0.1:7401/", "10.0.0.1:7401", "10.0.1.1:7402", "http://10.0.1.1:7402"),
        // Both listeners are on the node's loopback interface, so the client must be using a
        // tunnel.
        ("http://gate:17401", "127.0.0.1:7401", "127.0.0.1:7402", "http://gate:7402"),
    ] {
        let node =
            Node { admin_address: admin.into(), flight_address: flight.into(), ..Node::default() };
        assert_eq!(flight_address(server, &node), reached);
    }
}
