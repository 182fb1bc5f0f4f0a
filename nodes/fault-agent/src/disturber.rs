//! Disturbs the packets that come to one pod. It works in the network namespace of the thread that makes it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::io::{self, ErrorKind, PipeReader};
use std::net::{Ipv4Addr, UdpSocket};
use std::os::fd::AsFd;
use std::time::Duration;

use serde::Serialize;

use crate::nftables::{Handover, Table};
use crate::packet_fate::{Counts, Decision, Link, LinkSettings, Random, Time};
use crate::probes::{self, ProbeSettings, ReceiverReport, Sent, Session};
use crate::pulse::{self, Pulse};
use crate::queue::{self, Packet, Queue, Verdict};
use crate::sys;

const MICROSECOND: Time = 1000;
const MILLISECOND: Time = 1_000_000;
/// Least time between two looks at the packets, so that one wake-up serves several of them.
const LEAST_PAUSE: Time = 100 * MICROSECOND;
/// New packets may wait unread this long, if none of them is due before.
const MOST_UNREAD: Time = 10 * MILLISECOND;
/// Packets are held no longer than this once their link is no longer disturbed.
const LETTING_GO: Time = 1000 * MILLISECOND;

/// The wanted state of a pod.
#[derive(Clone, Debug, PartialEq)]
pub struct PodSettings {
    pub pod: String,
    pub uid: String,
    pub address: Ipv4Addr,
    /// Packets that came to the pod, by the address that sent them.
    pub links: Vec<LinkSettings>,
    pub probes: Option<ProbeSettings>,
}

/// The reason why the settings of a pod were not applied.
pub struct SetError {
    /// A stable identifier for programs. The README lists the codes.
    pub code: &'static str,
    pub message: String,
}

impl SetError {
    fn new(code: &'static str, message: String) -> Self {
        Self { code, message }
    }
}

/// Options that are the same for all pods.
#[derive(Clone, Copy)]
pub struct Options {
    pub probe_port: u16,
    pub session: Session,
    /// Absent for a program that only measures the links of its own pod.
    pub handover: Option<Handover>,
}

/// Counts of one pod.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub links: BTreeMap<Ipv4Addr, Counts>,
    sent: Sent,
    #[serde(flatten)]
    probes: ReceiverReport,
    queue_full: u64,
    buffer_full: u64,
    /// Packets that the kernel dropped while they were held, since another program changed the pod's packet filter.
    vanished: u64,
}

pub struct Disturber {
    /// Absent where only probes are asked for.
    rules: Option<Rules>,
    socket: UdpSocket,
    sender: probes::Sender,
    receiver: probes::Receiver,
    settings: Option<PodSettings>,
    links: BTreeMap<Ipv4Addr, Link>,
    counts: BTreeMap<Ipv4Addr, Counts>,
    random: Random,
    /// Packets by the time at which they are due.
    held: BinaryHeap<Reverse<(Time, u32, bool)>>,
    packets: Vec<Packet>,
    /// When packets were read last, and how long new ones may wait unread from then on.
    read: Time,
    unread: Time,
}

/// Rules that lead the pod's packets to this program.
struct Rules {
    table: Table,
    queue: Queue,
}

impl Disturber {
    /// Takes a pod on; its links are as they were until `set`.
    pub fn new(settings: &PodSettings, options: &Options) -> Result<Self, String> {
        let (address, port) = (settings.address, options.probe_port);
        let socket = probes::listen(address, port).map_err(|error| match error.kind() {
            ErrorKind::AddrInUse => {
                format!("a program of the pod uses UDP port {port}; name another one with --probe-port")
            }
            ErrorKind::AddrNotAvailable => format!("its network namespace lacks the address {address}"),
            _ => format!("cannot listen for probes at {address}:{port}: {error}"),
        })?;
        let make = |handover| {
            let queue =
                Queue::bind().map_err(|error| format!("cannot make packet queue {}: {error}", queue::NUMBER))?;
            let table = Table::create(handover).map_err(|error| format!("cannot make nftables rules: {error}"))?;
            Ok::<_, String>(Rules { table, queue })
        };
        Ok(Self {
            rules: options.handover.map(make).transpose()?,
            socket,
            sender: probes::Sender::new(port, options.session),
            receiver: probes::Receiver::new(options.session),
            settings: None,
            links: BTreeMap::new(),
            counts: BTreeMap::new(),
            random: Random(sys::real_time() as u64),
            held: BinaryHeap::new(),
            packets: Vec::new(),
            read: 0,
            unread: 0,
        })
    }

    /// Makes the pod's links and probes as wanted; returns when they are.
    pub fn set(&mut self, wanted: PodSettings) -> Result<(), SetError> {
        if self.settings.as_ref() == Some(&wanted) {
            return Ok(());
        }
        if let Some(problem) = wanted.links.iter().find_map(|link| link.problem()) {
            return Err(SetError::new("invalid-link", problem));
        }
        match &mut self.rules {
            None if !wanted.links.is_empty() => {
                let message = "it was started to measure links, not to change them";
                return Err(SetError::new("probes-only", message.into()));
            }
            Some(rules) if wanted.links.iter().any(|link| link.duplicate > 0.0) => {
                let allowed = rules.table.allow_doubles(wanted.address);
                allowed.map_err(|error| {
                    let message = format!("the kernel cannot duplicate packets (nftables' \"dup\"): {error}");
                    SetError::new("no-duplication", message)
                })?;
            }
            _ => (),
        }
        let mut before = std::mem::take(&mut self.links);
        for settings in &wanted.links {
            let mut link = before
                .remove(&settings.from)
                .unwrap_or_else(|| Link::new(settings.clone()));
            link.settings = settings.clone();
            self.links.insert(settings.from, link);
        }
        let least_hold = wanted
            .links
            .iter()
            .filter(|link| !link.cut)
            .map(|link| link.least_hold())
            .min();
        self.unread = (least_hold.unwrap_or(Time::MAX) / 2).min(MOST_UNREAD);
        if let Some(rules) = &mut self.rules {
            let changed = rules.table.set_sources(self.links.keys().copied().collect());
            changed.map_err(|error| SetError::new("nftables", format!("cannot change nftables rules: {error}")))?;
        }
        if self
            .settings
            .as_ref()
            .is_none_or(|before| before.probes != wanted.probes)
        {
            self.sender.set(wanted.probes.as_ref(), sys::monotonic_time());
        }
        self.settings = Some(wanted);
        Ok(())
    }

    /// Does what is due now: packets, then probes.
    pub fn turn(&mut self) -> io::Result<()> {
        self.read_packets()?;
        self.release(Time::MAX)?;
        self.receiver.receive(&self.socket);
        self.sender.send(&self.socket, sys::monotonic_time());
        Ok(())
    }

    /// Waits until something is due or comes in; true when `woken` can be read.
    pub fn wait(&self, woken: &PipeReader) -> io::Result<bool> {
        let now = sys::monotonic_time();
        let reading = (!self.held.is_empty() && self.unread >= MILLISECOND / 2).then_some(self.read + self.unread);
        let release = self.held.peek().map(|Reverse((at, ..))| *at);
        let next = [release, reading, self.sender.next()]
            .into_iter()
            .flatten()
            .min()
            .unwrap_or(Time::MAX);
        let pause = next
            .saturating_sub(now)
            .max(LEAST_PAUSE)
            .min(pulse::INTERVAL.as_nanos() as Time);
        let (woken, socket, pause) = (woken.as_fd(), self.socket.as_fd(), Duration::from_nanos(pause));
        // While packets are held, it is known when to read the next ones: no need to wake up for each.
        let [woken, ..] = match (&self.rules, reading) {
            (Some(Rules { queue, .. }), None) => {
                sys::wait([woken, socket, queue.descriptor()], pause).map(|[woken, socket, _]| [woken, socket])?
            }
            _ => sys::wait([woken, socket], pause)?,
        };
        Ok(woken)
    }

    fn read_packets(&mut self) -> io::Result<()> {
        let Some(Rules { queue, .. }) = &mut self.rules else {
            return Ok(());
        };
        let now = sys::monotonic_time();
        let since_1970 = sys::real_time() - now as i64;
        queue.receive(&mut self.packets)?;
        for packet in self.packets.drain(..) {
            let Some(link) = self.links.get_mut(&packet.source) else {
                queue.decide(packet.id, Verdict::Accept)?;
                continue;
            };
            // It came after the last look, whatever happened to the clock.
            let arrived = packet
                .arrived
                .map_or(now, |at| (at - since_1970).max(0) as Time)
                .clamp(self.read, now);
            let counts = self.counts.entry(packet.source).or_default();
            match link.decide(arrived, packet.bytes, &mut self.random, counts) {
                Decision::Drop => queue.decide(packet.id, Verdict::Drop)?,
                Decision::Deliver { at, twice } => self.held.push(Reverse((at, packet.id, twice))),
            }
        }
        self.read = now;
        Ok(())
    }

    /// Delivers the packets that are due, and all of them from `end` on.
    fn release(&mut self, end: Time) -> io::Result<()> {
        let Some(Rules { queue, .. }) = &mut self.rules else {
            return Ok(());
        };
        let now = sys::monotonic_time();
        while let Some(Reverse((at, id, twice))) = self.held.peek().copied() {
            if at > now && now < end {
                break;
            }
            self.held.pop();
            queue.decide(id, if twice { Verdict::AcceptTwice } else { Verdict::Accept })?;
        }
        queue.send()
    }

    /// Ends all disturbance at once, delivers the packets that are held when they are due, and removes the table.
    /// The kernel drops what is in the queue when a chain is removed, so the table has to stay that long.
    pub fn let_go(mut self, pulse: &Pulse) -> io::Result<()> {
        if let Some(rules) = &mut self.rules {
            rules.table.set_sources(BTreeSet::new())?;
        }
        let end = sys::monotonic_time() + LETTING_GO;
        loop {
            pulse.beat();
            self.read_packets()?;
            self.release(end)?;
            let Some(Reverse((at, ..))) = self.held.peek() else {
                break;
            };
            let pause = (*at).min(end).saturating_sub(sys::monotonic_time()).max(LEAST_PAUSE);
            std::thread::sleep(Duration::from_nanos(pause).min(pulse::INTERVAL));
        }
        self.rules.map_or(Ok(()), |rules| rules.table.remove())
    }

    pub fn report(&mut self) -> io::Result<Report> {
        let [queue_full, buffer_full] = self.rules.as_ref().map_or(Ok([0, 0]), |_| queue::losses())?;
        Ok(Report {
            links: self.counts.clone(),
            sent: self.sender.sent.clone(),
            probes: self.receiver.report(),
            queue_full,
            buffer_full,
            vanished: self.rules.as_ref().map_or(0, |rules| rules.queue.vanished),
        })
    }
}
