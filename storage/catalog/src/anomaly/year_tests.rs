//! Counts misses and false alarms in generated years of a daily feed that is polled hourly.

use super::*;
use crate::records::Magnitude;

const FEEDS: u64 = 5;
const KINDS: [&str; 3] = ["anomaly_missing", "anomaly_volume", "anomaly_scale"];

/// A linear congruential generator, so that the counts never change with a library.
struct Random(u64);

impl Random {
    fn uniform(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 32) as f64 / f64::from(u32::MAX)
    }

    fn normal(&mut self) -> f64 {
        ((0..3).map(|_| self.uniform()).sum::<f64>() - 1.5) * 2.0
    }
}

fn poll(history: &mut History, hour: u64, amounts: &[f64]) -> Vec<&'static str> {
    let rows = amounts.len() as u64;
    let checked = EntityCounts { accepted: rows, ..EntityCounts::default() };
    let magnitudes = [("amount".to_owned(), Magnitude::of(amounts.iter().copied()))].into();
    let profile = EntityProfile { rows, magnitudes, ..EntityProfile::default() };
    let findings = observe(history, rows, &profile, hour as i64 * 3_600_000_000);
    add_to_history(history, &checked, &profile);
    findings.into_iter().map(|finding| finding.kind).collect()
}

/// Returns the faults, misses and false alarms of each kind.
fn count(has_weekends: bool) -> [[u32; 3]; 3] {
    let mut counts = [[0; 3]; 3];
    for seed in 0..FEEDS {
        let mut random = Random(seed);
        let mut history = History::default();
        for day in 0..365u64 {
            let is_due = has_weekends || day % 7 < 5;
            let fault = (is_due && day >= 20 && day % 10 == 0).then_some(day / 10 % 3);
            let season = if day % 7 < 5 { 1.0 } else { 0.7 };
            let mut rows = (100.0 + day as f64 / 3.0) * season * (1.0 + 0.1 * random.normal());
            let mut scale = 1.0;
            match fault {
                Some(0) => rows = 0.0,
                Some(1) => rows *= 0.1 + 0.3 * random.uniform(),
                Some(_) => scale = [0.01, 0.1, 10.0, 100.0][(day / 30 % 4) as usize],
                None if !is_due => rows = 0.0,
                None => {}
            }
            let amounts: Vec<f64> =
                (0..rows as u64).map(|_| scale * (5.0 + 1.5 * random.normal()).exp()).collect();
            let due = 2 + (5.0 * random.uniform()) as u64;
            let raised: Vec<&str> = (0..24)
                .flat_map(|hour| {
                    poll(&mut history, day * 24 + hour, if hour == due { &amounts } else { &[] })
                })
                .collect();
            for ((at, kind), [faults, misses, false_alarms]) in (0..).zip(KINDS).zip(&mut counts) {
                let is_fault = fault == Some(at);
                let is_raised = raised.contains(&kind);
                *faults += u32::from(is_fault);
                *misses += u32::from(is_fault && !is_raised);
                *false_alarms += u32::from(!is_fault && is_raised);
            }
        }
    }
    counts
}

/// The guide to alerts has these figures.
#[test]
fn misses_and_false_alarms_are_as_documented() {
    assert_eq!(count(true), [[60, 1, 0], [55, 0, 0], [60, 0, 0]]);
    assert_eq!(count(false), [[45, 3, 4], [40, 4, 0], [40, 0, 0]]);
}

#[test]
fn changes_at_random_times_are_rarely_reported_as_missing() {
    let mut random = Random(1);
    let mut history = History::default();
    let raised = (0..365 * 24).flat_map(|hour| {
        poll(&mut history, hour, if random.uniform() < 0.05 { &[1.0] } else { &[] })
    });
    assert!(raised.count() <= 2);
}
