//! Measures a bandwidth by a train: packets that were sent back to back, and that the link spreads out evenly.
//!
//! On a busy machine packets are seen late, but never early. So the measurement goes by the two packets around the middle
//! of the train that were least late: an edge of the lower convex hull of all arrival times. Going by the first and the
//! last packet would take a late start for a wider link.

use std::net::Ipv4Addr;

use serde::Serialize;

use super::LARGE;

/// A train as it is reported: `bytes` passed the link in `us`.
#[derive(Debug, Serialize)]
pub struct Train {
    from: Ipv4Addr,
    period: u32,
    packets: i64,
    bytes: i64,
    us: i64,
}

/// The packets of a train that have come so far.
pub struct Arriving {
    from: Ipv4Addr,
    period: u32,
    pub number: u32,
    /// The lower convex hull: places in the train, with nanoseconds since 1970. It ends with the last packet.
    hull: Vec<(i64, i64)>,
}

impl Arriving {
    pub fn new(from: Ipv4Addr, period: u32, number: u32) -> Self {
        let hull = Vec::new();
        Self {
            from,
            period,
            number,
            hull,
        }
    }

    pub fn note(&mut self, now: i64) {
        let place = self.packets();
        let slope = |(from, then): (i64, i64)| (now - then) as f64 / (place - from) as f64;
        while matches!(self.hull[..], [.., before, last] if slope(last) <= slope(before)) {
            self.hull.pop();
        }
        self.hull.push((place, now));
    }

    fn packets(&self) -> i64 {
        self.hull.last().map_or(0, |(place, _)| place + 1)
    }

    /// When the last packet came.
    pub fn last(&self) -> i64 {
        self.hull.last().map_or(0, |&(_, at)| at)
    }

    /// `None` for a single packet.
    pub fn measured(&self) -> Option<Train> {
        let packets = self.packets();
        let edge = self.hull.windows(2).find(|edge| edge[1].0 >= packets / 2)?;
        Some(Train {
            from: self.from,
            period: self.period,
            packets,
            bytes: (edge[1].0 - edge[0].0) * LARGE as i64,
            us: (edge[1].1 - edge[0].1) / 1000,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Bytes a millisecond of 45 packets that come `gap` µs apart, when none is seen during some stretches of µs.
    fn rate(gap: i64, stalls: &[(i64, i64)]) -> i64 {
        let mut train = Arriving::new(Ipv4Addr::LOCALHOST, 0, 0);
        for due in (0..45).map(|place| place * gap) {
            let stall = stalls.iter().find(|(from, to)| (*from..*to).contains(&due));
            train.note(1000 * stall.map_or(due, |&(_, to)| to));
        }
        let Train { bytes, us, packets, .. } = train.measured().unwrap();
        assert_eq!(packets, 45);
        bytes * 1000 / us
    }

    #[test]
    fn packets_that_are_seen_late_do_not_change_the_bandwidth() {
        assert_eq!(rate(1000, &[]), 1400);
        assert_eq!(rate(1000, &[(0, 15_000)]), 1400);
        assert_eq!(rate(1000, &[(30_000, 70_000)]), 1400);
        assert_eq!(rate(1000, &[(0, 8_000), (12_000, 33_000), (40_000, 60_000)]), 1400);
    }

    #[test]
    fn a_link_that_is_too_wide_does_not_look_narrower_for_a_late_end() {
        assert_eq!(rate(10, &[(400, 44_000)]), 140_000);
    }
}
