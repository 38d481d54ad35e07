//! Pure rate limiting of source API calls. Calls are charged in advance, so a crash can waste a
//! grant but cannot exceed a limit.
//!
//! A grant is a block of calls with a start time and a spacing. The rolling 24-hour window is
//! divided into five-minute slots.

use std::collections::BTreeMap;

use lakewright_proto::TenantId;

use crate::records::{Quota, QuotaClass, QuotaGrant, QuotaLimit, QuotaRequest, QuotaSlot};

/// A slot of the rolling day, microseconds.
pub const SLOT: i64 = 300 * 1_000_000;
/// Slots of a day.
pub const SLOTS: i64 = 288;
const SECOND: i64 = 1_000_000;
/// A granted call expires this long after its scheduled time.
const SLACK: i64 = 10 * SECOND;
/// How long lower priorities yield after a higher-priority request is denied.
const YIELD_US: i64 = 2 * SECOND;

/// Returns how far ahead a class may reserve calls, and the maximum grant size.
fn reservation_limits(class: QuotaClass) -> (i64, u32) {
    match class {
        QuotaClass::Live => (10 * SECOND, 100),
        QuotaClass::Sweep => (SECOND, 50),
        QuotaClass::Backfill => (0, 20),
    }
}

/// Returns a class's daily allowance. The remainder is reserved for higher priorities.
pub fn part(class: QuotaClass, per_day: u64) -> u64 {
    match class {
        QuotaClass::Live => per_day,
        QuotaClass::Sweep => per_day * 95 / 100,
        QuotaClass::Backfill => per_day * 80 / 100,
    }
}

/// Calls charged in the last 24 hours, by tenant.
pub fn used(quota: &Quota, now: i64) -> BTreeMap<TenantId, u64> {
    let mut by_tenant = BTreeMap::new();
    for slot in quota.slots.iter().filter(|s| is_counted(s, now)) {
        for (tenant, calls) in &slot.used {
            *by_tenant.entry(*tenant).or_default() += u64::from(*calls);
        }
    }
    by_tenant
}

/// Returns whether the end of a slot is within the last 24 hours or later.
fn is_counted(slot: &QuotaSlot, now: i64) -> bool {
    slot.index >= now / SLOT - SLOTS
}

/// Grants or denies a request and charges any granted calls.
pub fn decide(quota: &mut Quota, request: &QuotaRequest, now: i64) -> QuotaGrant {
    quota.per_second = request.per_second.max(1);
    quota.per_day = request.per_day.max(1);
    quota.slots.retain(|s| is_counted(s, now));
    let spacing = SECOND / i64::from(quota.per_second);
    let (ahead, max_calls) = reservation_limits(request.class);
    let gives_way = match request.class {
        QuotaClass::Live => 0,
        QuotaClass::Sweep => quota.give_way.to_live,
        QuotaClass::Backfill => quota.give_way.to_sweep.max(quota.give_way.to_live),
    };
    let start = quota.next_at.max(now);
    if start - now > ahead || gives_way > now {
        let until = now + YIELD_US;
        match request.class {
            QuotaClass::Live => quota.give_way.to_live = until,
            QuotaClass::Sweep => quota.give_way.to_sweep = until,
            QuotaClass::Backfill => {}
        }
        let wait = (start - now - ahead).max(gives_way - now).clamp(50_000, SLACK);
        return QuotaGrant::Denied { wait_us: wait, limit: QuotaLimit::Second };
    }
    let (left, limit) = remaining_daily_calls(quota, request, now);
    let within = u32::try_from(SLACK / spacing).unwrap_or(u32::MAX).max(1);
    let calls = request
        .calls
        .max(1)
        .min(max_calls)
        .min(within)
        .min(u32::try_from(left).unwrap_or(u32::MAX));
    if calls == 0 {
        return QuotaGrant::Denied { wait_us: until_slot_expires(quota, now), limit };
    }
    quota.next_at = start + i64::from(calls) * spacing;
    charge(quota, request.tenant, calls, (quota.next_at + SLACK) / SLOT);
    QuotaGrant::Granted { calls, wait_us: start - now, spacing_us: spacing }
}

/// Returns the caller's remaining daily calls and the limit that applies.
fn remaining_daily_calls(quota: &Quota, request: &QuotaRequest, now: i64) -> (u64, QuotaLimit) {
    let by_tenant = used(quota, now);
    let total: u64 = by_tenant.values().sum();
    let per_day = u64::from(quota.per_day);
    let left = part(request.class, per_day).saturating_sub(total);
    // Reserve half of each other tenant's unused share.
    let tenants = by_tenant.len() as u64 + u64::from(!by_tenant.contains_key(&request.tenant));
    let share = per_day / tenants.max(1);
    let used = by_tenant.get(&request.tenant).copied().unwrap_or_default();
    let kept: u64 = by_tenant
        .iter()
        .filter(|(t, _)| **t != request.tenant)
        .map(|(_, n)| share.saturating_sub(*n) / 2)
        .sum();
    let shared = left.saturating_sub(kept).max(share.saturating_sub(used).min(left));
    if shared < left && shared == 0 { (0, QuotaLimit::Share) } else { (shared, QuotaLimit::Day) }
}

/// Returns the time until the oldest slot expires.
fn until_slot_expires(quota: &Quota, now: i64) -> i64 {
    let oldest = quota.slots.iter().map(|s| s.index).min();
    oldest.map_or(SLOT, |index| (index + SLOTS + 1) * SLOT - now).clamp(SECOND, SLOT * SLOTS)
}

fn charge(quota: &mut Quota, tenant: TenantId, calls: u32, index: i64) {
    let at = quota.slots.partition_point(|s| s.index < index);
    if quota.slots.get(at).is_none_or(|s| s.index != index) {
        quota.slots.insert(at, QuotaSlot { index, used: Vec::new() });
    }
    let slot = &mut quota.slots[at];
    match slot.used.iter_mut().find(|(t, _)| *t == tenant) {
        Some((_, n)) => *n = n.saturating_add(calls),
        None => slot.used.push((tenant, calls)),
    }
}

#[cfg(test)]
mod tests {
    //! Quota limits, priorities and fairness.
    #![expect(clippy::panic, reason = "tests")]

    use lakewright_proto::TenantId;
    use proptest::prelude::*;
    use uuid::Uuid;

    use super::*;

    const DAY: i64 = SLOT * SLOTS;
    const T0: i64 = 1_790_000_000 * 1_000_000;

    fn tenant(n: u128) -> TenantId {
        TenantId(Uuid::from_u128(n))
    }

    fn request(who: u128, class: QuotaClass, calls: u32) -> QuotaRequest {
        QuotaRequest {
            name: "1/s/reads".into(),
            tenant: tenant(who),
            class,
            calls,
            per_second: 10,
            per_day: 1_000,
        }
    }

    fn granted(grant: QuotaGrant) -> u32 {
        match grant {
            QuotaGrant::Granted { calls, .. } => calls,
            QuotaGrant::Denied { .. } => 0,
        }
    }

    #[test]
    fn live_calls_reserve_ten_seconds_ahead_and_take_priority() {
        let mut q = Quota::default();
        assert_eq!(
            decide(&mut q, &request(1, QuotaClass::Live, 100), T0),
            QuotaGrant::Granted { calls: 100, wait_us: 0, spacing_us: 100_000 }
        );
        assert_eq!(
            decide(&mut q, &request(2, QuotaClass::Live, 50), T0),
            QuotaGrant::Granted { calls: 50, wait_us: 10 * SECOND, spacing_us: 100_000 }
        );
        assert!(matches!(
            decide(&mut q, &request(1, QuotaClass::Live, 1), T0),
            QuotaGrant::Denied { limit: QuotaLimit::Second, .. }
        ));
        for class in [QuotaClass::Sweep, QuotaClass::Backfill] {
            assert_eq!(
                granted(decide(&mut q, &request(1, class, 5), T0 + 14 * SECOND - 500_000)),
                0
            );
        }
        // With no recent live requests or reservations, the backfill resumes in small blocks.
        assert_eq!(
            granted(decide(&mut q, &request(1, QuotaClass::Backfill, 500), T0 + 20 * SECOND)),
            20
        );
        // A live call then waits for two seconds at most.
        assert!(
            matches!(decide(&mut q, &request(1, QuotaClass::Live, 1), T0 + 20 * SECOND), QuotaGrant::Granted { wait_us, .. } if wait_us <= 2 * SECOND)
        );
    }

    #[test]
    fn backfills_leave_a_fifth_of_the_daily_quota() {
        let mut q = Quota::default();
        let mut now = T0;
        let mut history = 0;
        for _ in 0..100 {
            history += granted(decide(&mut q, &request(1, QuotaClass::Backfill, 20), now));
            now += 3 * SECOND;
        }
        assert_eq!(history, 800);
        let denial = decide(&mut q, &request(1, QuotaClass::Backfill, 20), now);
        let QuotaGrant::Denied { wait_us, limit: QuotaLimit::Day } = denial else {
            panic!("{denial:?}")
        };
        assert_eq!(granted(decide(&mut q, &request(1, QuotaClass::Live, 20), now)), 20);
        // Quota is available after the wait.
        assert!(granted(decide(&mut q, &request(1, QuotaClass::Backfill, 20), now + wait_us)) > 0);
    }

    #[test]
    fn a_greedy_tenant_leaves_others_their_share() {
        let mut q = Quota::default();
        let mut now = T0;
        assert_eq!(granted(decide(&mut q, &request(2, QuotaClass::Live, 1), now)), 1);
        let mut greedy = 0;
        for _ in 0..200 {
            now += 12 * SECOND;
            greedy += granted(decide(&mut q, &request(1, QuotaClass::Live, 100), now));
        }
        assert!((740..760).contains(&greedy), "half of the other's unused share is kept: {greedy}");
        let mut other = 0;
        for _ in 0..20 {
            now += 12 * SECOND;
            other += granted(decide(&mut q, &request(2, QuotaClass::Live, 100), now));
        }
        assert_eq!(u64::from(greedy) + u64::from(other) + 1, 1_000);
        assert_eq!(used(&q, now).get(&tenant(2)), Some(&(u64::from(other) + 1)));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        #[test]
        fn per_second_and_daily_limits_are_never_exceeded(
            steps in proptest::collection::vec((0i64..400 * SECOND, 1u128..4, 0u8..3, 1u32..200), 1..400),
        ) {
            let mut q = Quota::default();
            let mut now = T0;
            let mut calls: Vec<i64> = Vec::new();
            for (pause, who, class, n) in steps {
                // Long and short pauses alike.
                now += if pause % 3 == 0 { pause } else { pause % (3 * SECOND) };
                let class = [QuotaClass::Live, QuotaClass::Sweep, QuotaClass::Backfill][class as usize];
                if let QuotaGrant::Granted { calls: n, wait_us, spacing_us } = decide(&mut q, &request(who, class, n), now) {
                    calls.extend((0..i64::from(n)).map(|i| now + wait_us + i * spacing_us));
                }
                prop_assert!(q.slots.len() <= SLOTS as usize + 3);
            }
            prop_assert!(calls.windows(2).all(|w| w[1] - w[0] >= SECOND / 10));
            let mut from = 0;
            for (i, at) in calls.iter().enumerate() {
                while calls[from] <= at - DAY { from += 1; }
                prop_assert!(i - from < 1_000);
            }
        }
    }
}
