//! Limits the rate of failed sign-ins on this node.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use lakewright_proto::{Error, ErrorCode};
use parking_lot::Mutex;

const WINDOW: Duration = Duration::from_secs(5 * 60);

/// What failures are counted by.
#[derive(Clone, Copy, Hash)]
pub(crate) enum Counter<'a> {
    /// Wrong passwords for an e-mail address from one client.
    AccountAndClient(&'a str, Option<IpAddr>),
    /// The same from all clients. The limit is higher, so that one client cannot lock a user out.
    Account(&'a str),
    /// Wrong passwords from one client.
    Client(Option<IpAddr>),
    /// One client's other failures.
    Other(Option<IpAddr>),
}

impl Counter<'_> {
    fn limit(self) -> u32 {
        match self {
            Self::AccountAndClient(..) => 5,
            Self::Account(_) => 20,
            Self::Client(_) | Self::Other(_) => 50,
        }
    }
}

/// Identifies a client. One IPv6 host can use a whole /64 network.
pub(crate) fn client(address: Option<SocketAddr>) -> Option<IpAddr> {
    address.map(|address| match address.ip().to_canonical() {
        IpAddr::V6(ip) => Ipv6Addr::from_bits(ip.to_bits() & (u128::MAX << 64)).into(),
        ip => ip,
    })
}

/// Counters share a fixed number of slots, so that new ones can never evict a count.
#[derive(Default)]
pub(crate) struct Failures {
    /// The end of each window and its count, by limit and hash.
    slots: Mutex<HashMap<(u32, u16), (Instant, u32)>>,
    hasher: RandomState,
}

impl Failures {
    fn slot(&self, counter: Counter<'_>) -> (u32, u16) {
        (counter.limit(), self.hasher.hash_one(counter) as u16)
    }

    /// Fails if any counter has reached its limit. Everyone behind a proxy is one client, so
    /// [`Counter::Client`] applies only if all the counters have a failure.
    pub fn check(&self, counters: &[Counter<'_>], now: Instant) -> Result<(), Error> {
        let slots = self.slots.lock();
        let open = |counter: &Counter<'_>| {
            slots.get(&self.slot(*counter)).copied().filter(|(end, _)| *end > now)
        };
        let all_failed = counters.iter().all(|counter| open(counter).is_some());
        let waits = counters.iter().filter_map(|counter| {
            let (end, count) = open(counter)?;
            let applies = all_failed || !matches!(counter, Counter::Client(_));
            (applies && count >= counter.limit()).then(|| end - now)
        });
        let Some(wait) = waits.max() else { return Ok(()) };
        let message = format!("too many failed sign-ins; wait {} seconds", wait.as_secs() + 1);
        Err(Error::new(ErrorCode::ResourceExhausted, message))
    }

    pub fn count(&self, counters: &[Counter<'_>], now: Instant) {
        let mut slots = self.slots.lock();
        for counter in counters {
            let (end, count) = slots.entry(self.slot(*counter)).or_insert((now, 0));
            if *end <= now {
                *end = now + WINDOW;
                *count = 0;
            }
            *count += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_holds_until_its_window_ends() {
        let failures = Failures::default();
        let start = Instant::now();
        let counters = [Counter::AccountAndClient("a", None), Counter::Account("a")];
        for now in [start, start + WINDOW] {
            for _ in 0..5 {
                assert!(failures.check(&counters, now).is_ok());
                failures.count(&counters, now);
            }
            assert!(failures.check(&counters, now + WINDOW / 2).is_err());
            assert!(failures.check(&counters[1..], now).is_ok());
        }
    }

    #[test]
    fn a_client_at_its_limit_has_one_attempt_for_each_account() {
        let failures = Failures::default();
        let now = Instant::now();
        let counters = [Counter::AccountAndClient("a", None), Counter::Client(None)];
        (0..50).for_each(|_| failures.count(&counters[1..], now));
        assert!(failures.check(&counters, now).is_ok());
        failures.count(&counters, now);
        assert!(failures.check(&counters, now).is_err());
    }

    #[test]
    fn a_client_is_an_ipv4_address_or_an_ipv6_network() {
        let of = |address: &str| client(address.parse().ok());
        assert_eq!(of("[2001:db8::1]:1"), of("[2001:db8::2]:2"));
        assert_ne!(of("[2001:db8::1]:1"), of("[2001:db8:0:1::1]:1"));
        assert_ne!(of("[::ffff:192.0.2.1]:1"), of("[::ffff:192.0.2.2]:1"));
    }
}
