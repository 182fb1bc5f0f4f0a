use std::collections::BTreeMap;
use std::mem::take;
use std::net::{IpAddr, Ipv4Addr, UdpSocket};

use serde::Serialize;

use super::train::{Arriving, Train};
use super::{LARGE, Label, Session};
use crate::sys;

/// Small packets that are kept until the next report.
const KEPT: usize = 200_000;
/// Nanoseconds without a packet after which a train is over.
const TRAIN_OVER: i64 = 1_000_000_000;

/// Probes that came since the last report.
#[derive(Debug, Default, Serialize)]
pub struct ReceiverReport {
    received: Vec<Received>,
    trains: Vec<Train>,
    /// Small packets that are missing above, since there was no report for too long.
    discarded: u64,
}

/// Small packets from one address in one period: their numbers, and the µs that each was on its way.
#[derive(Debug, Serialize)]
struct Received {
    from: Ipv4Addr,
    period: u32,
    sequence: Vec<u32>,
    us: Vec<i64>,
}

/// Notes the packets that come to one pod.
pub struct Receiver {
    session: Session,
    received: BTreeMap<(Ipv4Addr, u32), (Vec<u32>, Vec<i64>)>,
    kept: usize,
    discarded: u64,
    arriving: BTreeMap<Ipv4Addr, Arriving>,
    arrived: Vec<Arriving>,
}

impl Receiver {
    pub fn new(session: Session) -> Self {
        let (received, arriving) = (BTreeMap::new(), BTreeMap::new());
        Self {
            session,
            received,
            kept: 0,
            discarded: 0,
            arriving,
            arrived: Vec::new(),
        }
    }

    /// Takes the packets that are there. The kernel's time stamps are no use: they are from before the queue.
    pub fn receive(&mut self, socket: &UdpSocket) {
        let mut packet = [0; LARGE];
        while let Ok((length, from)) = socket.recv_from(&mut packet) {
            let now = sys::real_time();
            let (IpAddr::V4(from), Some(label)) = (from.ip(), Label::read(&packet[..length], &self.session)) else {
                continue;
            };
            match label.following {
                Some(following) => self.note_train(from, &label, following, now),
                None if self.kept == KEPT => self.discarded += 1,
                None => {
                    let (sequence, us) = self.received.entry((from, label.period)).or_default();
                    sequence.push(label.sequence);
                    us.push((now - label.sent) / 1000);
                    self.kept += 1;
                }
            }
        }
    }

    fn note_train(&mut self, from: Ipv4Addr, label: &Label, following: u32, now: i64) {
        let (period, number) = (label.period, label.sequence);
        if self.arriving.get(&from).is_some_and(|train| train.number != number) {
            self.arrived.extend(self.arriving.remove(&from));
        }
        let train = self.arriving.entry(from);
        train.or_insert_with(|| Arriving::new(from, period, number)).note(now);
        if following == 0 {
            self.arrived.extend(self.arriving.remove(&from));
        }
    }

    pub fn report(&mut self) -> ReceiverReport {
        let now = sys::real_time();
        let over = |train: &Arriving| now - train.last() > TRAIN_OVER;
        let (over, arriving) = take(&mut self.arriving).into_iter().partition(|(_, train)| over(train));
        self.arriving = arriving;
        self.arrived.extend(BTreeMap::into_values(over));
        let received = take(&mut self.received).into_iter();
        self.kept = 0;
        ReceiverReport {
            received: received
                .map(|((from, period), (sequence, us))| Received {
                    from,
                    period,
                    sequence,
                    us,
                })
                .collect(),
            trains: self.arrived.drain(..).filter_map(|train| train.measured()).collect(),
            discarded: take(&mut self.discarded),
        }
    }
}
