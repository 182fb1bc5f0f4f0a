//! A peer's measurements: how long writes of the others took to come, and when it did not have them.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use serde::Serialize;
use yrs::Any;

use crate::plan::Window;

/// A peer that lacks a write which was made so long ago is behind.
const BEHIND_MS: f64 = 1000.0;
/// Bits of a duration in µs that a histogram keeps: values are true to 0.8 %.
const PRECISION: u32 = 7;
/// The histograms of the timeline keep fewer bits, so that reports stay small. Their values are true to 3.2 %.
const TIMELINE_PRECISION: u32 = 5;
/// The maximum number of slots in the timelines of all peers together, which one driver must hold in memory.
const SLOTS_OF_ALL_PEERS: u64 = 12_000;

/// A write of another peer, as its entry says.
#[derive(Clone, Copy, Debug)]
pub struct Written {
    /// Counts the writes of its writer.
    pub number: u64,
    /// By the writer's clock, ms since 1970.
    pub at_ms: f64,
}

impl Written {
    /// Reads an entry that a peer has written by the plan.
    pub fn of(entry: &Any) -> Option<Self> {
        let Any::Map(fields) = entry else { return None };
        let number = |name| match fields.get(name) {
            Some(Any::Number(number)) => number.as_f64(),
            _ => None,
        };
        Some(Written {
            number: number("n")? as u64,
            at_ms: number("at")?,
        })
    }
}

/// Durations, counted in steps that grow with them.
#[derive(Default)]
struct Histogram<const BITS: u32 = PRECISION>(BTreeMap<u16, u32>);

impl<const BITS: u32> Histogram<BITS> {
    fn add(&mut self, ms: f64) {
        let us = (ms * 1000.0).clamp(0.0, 1e15) as u64;
        let shift = (u64::BITS - us.leading_zeros()).saturating_sub(BITS);
        let step = (shift << BITS) as u16 | (us >> shift) as u16;
        *self.0.entry(step).or_default() += 1;
    }

    /// The middle of each step in µs, and how many durations were in it.
    fn values(&self) -> Vec<(u64, u32)> {
        let middle = |step: u16| {
            let (shift, top) = (step >> BITS, u64::from(step & ((1 << BITS) - 1)));
            (top << shift) + (1 << shift) / 2
        };
        self.0.iter().map(|(&step, &count)| (middle(step), count)).collect()
    }
}

#[derive(Default)]
struct Arrivals {
    last: Option<Written>,
    latency: Histogram,
}

/// A time in which the peer was behind, ms since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    /// When the first write was made that did not come in time.
    pub from_ms: f64,
    /// When the last of those came.
    pub until_ms: f64,
}

/// Writes that came from one writer.
#[derive(Debug, Serialize)]
pub struct FromWriter {
    pub writer: Arc<str>,
    /// From the write until it, or a later one in its place, was here: µs and how often.
    pub latency: Vec<(u64, u32)>,
}

/// The latencies of the writes that all other peers made in one period.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Slot {
    pub from_ms: f64,
    pub slot_ms: f64,
    /// Pairs of microseconds and count.
    pub latency: Vec<(u64, u32)>,
}

/// Latencies by the time of their write.
struct Timeline {
    from_ms: f64,
    slot_ms: f64,
    slots: BTreeMap<u32, Histogram<TIMELINE_PRECISION>>,
}

#[derive(Default)]
pub struct Measurements {
    timeline: Option<Timeline>,
    writers: HashMap<Arc<str>, Arrivals>,
    pub outages: Vec<Outage>,
    /// End of the last outage that was told.
    told_ms: f64,
    /// The peer has been there since before the plan began: it lacked nothing that was written before.
    complete: bool,
}

impl Measurements {
    /// Begins anew with a plan; forgets all but how far each writer had come.
    pub fn reset(&mut self, complete: bool) {
        self.complete = complete;
        self.outages.clear();
        self.timeline = None;
        for arrivals in self.writers.values_mut() {
            arrivals.latency = Histogram::default();
        }
    }

    /// Divides the measured time into slots of whole seconds, unless the current plan has done so already.
    pub fn start_timeline(&mut self, Window { from_ms, to_ms }: Window, peers: u64) {
        let slots = (SLOTS_OF_ALL_PEERS / peers.max(1)).clamp(10, 300) as f64;
        self.timeline.get_or_insert_with(|| Timeline {
            from_ms,
            slot_ms: ((to_ms - from_ms) / slots / 1000.0).ceil().max(1.0) * 1000.0,
            slots: BTreeMap::new(),
        });
    }

    pub fn timeline(&self) -> Vec<Slot> {
        let Some(timeline) = &self.timeline else {
            return Vec::new();
        };
        let slots = timeline.slots.iter().map(|(&index, latency)| Slot {
            from_ms: timeline.from_ms + f64::from(index) * timeline.slot_ms,
            slot_ms: timeline.slot_ms,
            latency: latency.values(),
        });
        slots.collect()
    }

    /// Takes note of a write that has come now. Those before it that were overwritten on their way came with it.
    ///
    /// `interval_ms` is the time between two writes, and `counts` tells whether one made at that time is measured.
    pub fn arrived(
        &mut self,
        writer: &Arc<str>,
        write: Written,
        now_ms: f64,
        interval_ms: f64,
        counts: impl Fn(f64) -> bool,
    ) {
        let arrivals = self.writers.entry(Arc::clone(writer)).or_default();
        let last = arrivals.last.replace(write);
        let Some(last) = last.map(|last| last.number).or(self.complete.then_some(0)) else {
            return; // it was here before this peer
        };
        let missed = write.number.saturating_sub(last + 1);
        let made_ms = |before: u64| write.at_ms - before as f64 * interval_ms;
        for at_ms in (0..=missed).map(made_ms).filter(|&at_ms| counts(at_ms)) {
            arrivals.latency.add(now_ms - at_ms);
            if let Some(timeline) = &mut self.timeline {
                let index = ((at_ms - timeline.from_ms) / timeline.slot_ms) as u32;
                timeline.slots.entry(index).or_default().add(now_ms - at_ms);
            }
        }
        let from_ms = made_ms(missed);
        if now_ms - from_ms > BEHIND_MS {
            self.was_behind(from_ms, now_ms);
        }
    }

    pub fn was_behind(&mut self, from_ms: f64, until_ms: f64) {
        match self.outages.last_mut().filter(|last| from_ms <= last.until_ms) {
            Some(last) => {
                *last = Outage {
                    from_ms: last.from_ms.min(from_ms),
                    until_ms,
                }
            }
            None => self.outages.push(Outage { from_ms, until_ms }),
        }
    }

    /// The last outage, once it is over; told once.
    pub fn ended(&mut self, now_ms: f64) -> Option<Outage> {
        let last = *self.outages.last()?;
        let is_news = last.until_ms > self.told_ms && now_ms - last.until_ms > BEHIND_MS;
        is_news.then(|| {
            self.told_ms = last.until_ms;
            last
        })
    }

    pub fn from_writers(&self) -> Vec<FromWriter> {
        let all = self.writers.iter().map(|(writer, arrivals)| FromWriter {
            writer: Arc::clone(writer),
            latency: arrivals.latency.values(),
        });
        all.collect()
    }

    /// Age of the oldest last write of any writer, ms.
    pub fn oldest_ms(&self, now_ms: f64) -> f64 {
        let ages = self
            .writers
            .values()
            .filter_map(|arrivals| Some(now_ms - arrivals.last?.at_ms));
        ages.fold(0.0, f64::max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arrive(measurements: &mut Measurements, writer: &str, number: u64, at_ms: f64, now_ms: f64) {
        measurements.arrived(&writer.into(), Written { number, at_ms }, now_ms, 1000.0, |at_ms| {
            at_ms >= 2000.0
        });
    }

    fn latencies(measurements: &Measurements) -> Vec<(u64, u32)> {
        measurements.from_writers().remove(0).latency
    }

    #[test]
    fn durations_are_true_to_a_hundredth() {
        for ms in [0.0, 0.05, 1.0, 50.0, 12_345.0, 3_600_000.0] {
            let mut histogram = Histogram::<PRECISION>::default();
            histogram.add(ms);
            let (us, count) = histogram.values()[0];
            assert_eq!(count, 1);
            assert!(
                (us as f64 / 1000.0 - ms).abs() <= ms / 100.0 + 0.001,
                "{us} µs for {ms} ms"
            );
        }
    }

    #[test]
    fn the_timeline_counts_a_late_write_in_the_slot_in_which_it_was_made() {
        let mut measurements = Measurements::default();
        let (from_ms, to_ms) = (2000.0, 62_000.0);
        measurements.start_timeline(Window { from_ms, to_ms }, 20);
        arrive(&mut measurements, "a", 1, 1000.0, 1010.0);
        arrive(&mut measurements, "a", 2, 2000.0, 2010.0);
        arrive(&mut measurements, "a", 4, 4000.0, 4050.0);
        let slots = measurements.timeline();
        assert_eq!(slots.len(), 3);
        for (slot, (from_ms, ms)) in slots.iter().zip([(2000.0, 10.0), (3000.0, 1050.0), (4000.0, 50.0)]) {
            assert_eq!((slot.from_ms, slot.slot_ms, slot.latency.len()), (from_ms, 1000.0, 1));
            assert!((slot.latency[0].0 as f64 / 1000.0 - ms).abs() <= 0.032 * ms);
        }
        measurements.reset(true);
        assert!(measurements.timeline().is_empty());
    }

    #[test]
    fn only_writes_of_the_measured_time_count() {
        let mut measurements = Measurements::default();
        arrive(&mut measurements, "a", 1, 1000.0, 1010.0);
        assert_eq!(latencies(&measurements), []);
        arrive(&mut measurements, "a", 2, 2000.0, 2010.0);
        assert_eq!(latencies(&measurements).len(), 1);
        assert_eq!(measurements.outages, []);
    }

    #[test]
    fn the_first_write_of_a_peer_counts_for_all_that_were_there_before_the_plan() {
        for complete in [true, false] {
            let mut measurements = Measurements::default();
            measurements.reset(complete);
            arrive(&mut measurements, "a", 1, 2500.0, 2510.0);
            assert_eq!(latencies(&measurements).len(), usize::from(complete));
        }
    }

    #[test]
    fn overwritten_writes_came_with_the_one_in_their_place() {
        let mut measurements = Measurements::default();
        arrive(&mut measurements, "a", 1, 1000.0, 1001.0);
        arrive(&mut measurements, "b", 1, 1500.0, 1501.0);
        arrive(&mut measurements, "a", 6, 6000.0, 6100.0);
        arrive(&mut measurements, "b", 5, 5500.0, 6150.0);
        let counts = measurements
            .from_writers()
            .iter()
            .map(|from| from.latency.iter().map(|(_, count)| count).sum::<u32>())
            .sum::<u32>();
        assert_eq!(counts, 5 + 4);
        let outage = Outage {
            from_ms: 2000.0,
            until_ms: 6150.0,
        };
        assert_eq!(measurements.outages, [outage], "one outage for both writers");
    }
}
