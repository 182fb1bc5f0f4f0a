//! A peer: its copy of the document, its neighbours, and the plan it carries out.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde_json::json;
use tokio::sync::{Notify, watch};
use yrs::Any;

use crate::frame::{self, Frame, Packed};
use crate::graph::ordinal_of;
use crate::link::Link;
use crate::log;
use crate::measure::{Measurements, Outage, Written};
use crate::plan::{Plan, now_ms};
use crate::report::{CatchUp, Report};
use crate::store::{Change, Entries, Store, filling};
use crate::usage::Usage;

/// Key of the plan in the document.
const PLAN: &str = "plan";
/// Keys of what peers write by the plan, and of what clients write: these, and a name.
const WRITERS: &str = "writer/";
const CLIENTS: &str = "client/";

pub struct Peer {
    pub name: String,
    pub ordinal: u64,
    born_ms: f64,
    state: Mutex<State>,
    pub(crate) plan: watch::Sender<Option<Plan>>,
    /// Names of the neighbours that the coordinator told last.
    told: watch::Sender<Vec<String>>,
    /// It wants to change places with another peer.
    pub(crate) moving: Notify,
}

#[derive(Default)]
struct Writes {
    /// Of the last one.
    number: u64,
    at_ms: f64,
    measured: u64,
    longest_gap_ms: f64,
}

#[derive(Default)]
struct State {
    store: Store,
    links: HashMap<String, Link>,
    measurements: Measurements,
    usage: Usage,
    catch_ups: Vec<CatchUp>,
    writes: Writes,
    /// Neighbours that have sent what was missing here.
    answered: HashSet<String>,
    /// It has what the others have, so that no write can meet an older one of this peer.
    joined: bool,
    /// The reason why nobody tells it its neighbours; absent while the coordinator does.
    coordinator_problem: Option<String>,
}

impl Peer {
    pub fn new(name: String) -> Result<Self, String> {
        let ordinal = ordinal_of(&name)?;
        Ok(Peer {
            name,
            ordinal,
            born_ms: now_ms(),
            state: Mutex::default(),
            plan: watch::channel(None).0,
            told: watch::channel(vec![]).0,
            moving: Notify::new(),
        })
    }

    pub fn plan(&self) -> Option<Plan> {
        self.plan.borrow().clone()
    }

    /// Ready to serve: it has what the others have.
    pub fn has_joined(&self) -> bool {
        self.state().joined
    }

    pub fn coordinator_problem(&self) -> Option<String> {
        self.state().coordinator_problem.clone()
    }

    /// Takes note that the coordinator cannot be reached, or can be again; true when that is news.
    pub fn note_coordinator(&self, problem: Option<String>) -> bool {
        let mut state = self.state();
        let is_news = state.coordinator_problem != problem;
        state.coordinator_problem = problem;
        is_news
    }

    pub fn neighbours(&self) -> Vec<String> {
        self.state().links.keys().cloned().collect()
    }

    pub fn be_told(&self, neighbours: Vec<String>) {
        self.told.send_replace(neighbours);
        self.look_whether_joined(&mut self.state());
    }

    /// Leaves its neighbours for others, and returns when it is connected with these; never where there is no other place.
    pub async fn move_away(&self) {
        let mut told = self.told.subscribe();
        let before = told.borrow().clone();
        self.moving.notify_one();
        let _only_ends_with_the_peer = told.wait_for(|names| *names != before).await.map(drop);
        while !told.borrow().iter().all(|name| self.state().links.contains_key(name)) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Bytes sent and received over links so far.
    pub fn traffic(&self) -> u64 {
        self.state().usage.total()
    }

    pub fn document(&self) -> Vec<u8> {
        self.state().store.everything()
    }

    /// Age of the oldest last write of any peer, ms.
    pub fn oldest_ms(&self) -> f64 {
        self.state().measurements.oldest_ms(now_ms())
    }

    /// Gives all peers a plan, and entries of so many bytes that nobody changes.
    pub fn publish(&self, plan: &Plan, still: &[u64]) {
        let text = serde_json::to_string(plan).expect("a plan can be told as JSON");
        let mut state = self.state();
        let mut entries = vec![(PLAN.to_owned(), text.into())];
        for (index, &bytes) in still.iter().enumerate() {
            entries.push((format!("still/{index}"), filling(bytes as usize)));
        }
        entries.retain(|(key, _)| key == PLAN || state.store.read(key).is_none());
        let change = state.store.write(entries);
        state.spread(&change, None);
        self.adopt(&mut state, plan.clone());
    }

    pub fn read(&self, key: &str) -> Option<String> {
        match self.state().store.read(&format!("{CLIENTS}{key}")) {
            Some(Any::String(text)) => Some(text.to_string()),
            _ => None,
        }
    }

    pub fn write(&self, key: &str, value: &str) {
        let mut state = self.state();
        let change = state.store.write([(format!("{CLIENTS}{key}"), value.into())]);
        state.spread(&change, None);
    }

    pub fn report(&self) -> Report {
        let plan = self.plan();
        let mut state = self.state();
        state.measure_links();
        Report {
            name: self.name.clone(),
            restarted: plan.as_ref().is_some_and(|plan| self.born_ms > plan.start_at_ms),
            plan: plan.map(|plan| plan.id),
            neighbours: state.links.keys().cloned().collect(),
            written: state.writes.measured,
            longest_gap_ms: state.writes.longest_gap_ms,
            received: state.measurements.from_writers(),
            timeline: state.measurements.timeline(),
            outages: state.measurements.outages.clone(),
            catch_ups: state.catch_ups.clone(),
            links: state.usage.links(),
        }
    }

    /// Writes as the plan says, whatever becomes of the links.
    pub async fn carry_out_plans(&self) {
        let mut plans = self.plan.subscribe();
        loop {
            let next = plans
                .borrow_and_update()
                .as_ref()
                .and_then(|plan| plan.next_write_ms(self.ordinal, now_ms()));
            let due = async {
                match next {
                    Some(at_ms) => {
                        tokio::time::sleep(Duration::from_secs_f64((at_ms - now_ms()).max(0.0) / 1000.0)).await
                    }
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                () = due => self.write_by_plan(),
                _ = plans.changed() => {}
            }
        }
    }

    /// Looks every second at what links carried, and logs when the peer has caught up.
    pub async fn watch(&self) {
        loop {
            tokio::time::sleep(Duration::from_secs(1)).await;
            let mut state = self.state();
            state.measure_links();
            if let Some(Outage { from_ms, until_ms }) = state.measurements.ended(now_ms()) {
                let when = json!({ "from_ms": from_ms, "until_ms": until_ms });
                log::info("the peer had missed writes, and has them now", when);
            }
        }
    }

    fn write_by_plan(&self) {
        let Some(plan) = self.plan() else { return };
        let mut state = self.state();
        let at_ms = now_ms();
        if plan.measures(at_ms) {
            if state.writes.measured > 0 {
                state.writes.longest_gap_ms = state.writes.longest_gap_ms.max(at_ms - state.writes.at_ms);
            }
            state.writes.measured += 1;
        }
        state.writes.number += 1;
        state.writes.at_ms = at_ms;
        let entry = HashMap::from([
            ("n".to_owned(), Any::from(state.writes.number as f64)),
            ("at".to_owned(), at_ms.into()),
            ("data".to_owned(), filling(plan.value_bytes)),
        ]);
        let key = format!("{WRITERS}{}", self.name);
        let change = state.store.write([(key, entry.into())]);
        state.spread(&change, None);
    }

    /// Adds a link in the place of an older one with the same neighbour, which ends by that.
    pub fn linked(&self, neighbour: &str, link: Link) {
        let mut state = self.state();
        link.send((frame::version(&state.store.version()), None));
        log::info("linked", json!({ "neighbour": neighbour }));
        state.unlink(neighbour);
        state.usage.opened(neighbour);
        state.links.insert(neighbour.to_owned(), link);
    }

    /// Ends the link with a neighbour; one that has another number has taken its place already.
    pub fn unlinked(&self, neighbour: &str, number: Option<u64>) {
        let mut state = self.state();
        let same = state
            .links
            .get(neighbour)
            .is_some_and(|link| number.is_none_or(|number| link.number == number));
        if same {
            log::info("the link has ended", json!({ "neighbour": neighbour }));
            state.unlink(neighbour);
        }
    }

    /// Takes what a neighbour sent.
    pub fn received(&self, neighbour: &str, frame: Frame) -> Result<(), String> {
        let mut state = self.state();
        let (update, mark) = match frame {
            Frame::Alive | Frame::Hello(_) => return Ok(()),
            Frame::Version(version) => return state.answer(neighbour, &version, self.plan.borrow().as_ref()),
            Frame::Change(mark, _) if state.store.has(mark) => return Ok(()),
            Frame::Change(mark, update) => (update, Some(mark)),
            Frame::Update(update) => {
                state.answered.insert(neighbour.to_owned());
                (update, None)
            }
        };
        let news = state.store.take(update, mark)?;
        self.look_whether_joined(&mut state);
        let Some(news) = news else { return Ok(()) };
        state.spread(&news.change, Some(neighbour));
        self.note(&mut state, &news.entries);
        Ok(())
    }

    /// A neighbour that has only just started itself has nothing to send. It is the word of all of them that counts then.
    fn look_whether_joined(&self, state: &mut State) {
        let told = self.told.borrow();
        let all_answered = !state.answered.is_empty() && told.iter().all(|name| state.answered.contains(name));
        state.joined |= all_answered || !state.store.is_empty();
    }

    fn note(&self, state: &mut State, entries: &Entries) {
        let now_ms = now_ms();
        if let Some((_, Any::String(text))) = entries.iter().find(|(key, _)| &**key == PLAN) {
            match serde_json::from_str::<Plan>(text) {
                Ok(plan) => self.adopt(state, plan),
                Err(error) => log::warn("the plan cannot be read", json!({ "error": error.to_string() })),
            }
        }
        let plan = self.plan.borrow();
        let Some(plan) = plan.as_ref() else { return };
        for (key, value) in entries {
            let (Some(writer), Some(write)) = (key.strip_prefix(WRITERS), Written::of(value)) else {
                continue;
            };
            if writer == self.name {
                state.writes.number = state.writes.number.max(write.number); // of its life before this one
            } else {
                let counts = |at_ms| plan.measures(at_ms);
                state
                    .measurements
                    .arrived(&writer.into(), write, now_ms, plan.interval_ms, counts);
            }
        }
    }

    fn adopt(&self, state: &mut State, plan: Plan) {
        let is_new = self.plan.borrow().as_ref().is_none_or(|last| last.id != plan.id);
        if is_new {
            log::info(
                "a plan has come",
                json!({ "plan": plan.id, "start_at_ms": plan.start_at_ms }),
            );
            state.measurements.reset(self.born_ms <= plan.start_at_ms);
            state.usage.reset(plan.start_at_ms, plan.until_ms);
            state.catch_ups.clear();
            state.writes.measured = 0;
            state.writes.longest_gap_ms = 0.0;
            if self.born_ms > plan.start_at_ms {
                state.measurements.was_behind(self.born_ms, now_ms()); // it was started again, and has everything now
            }
        }
        if let Some(window) = plan.measure {
            state.measurements.start_timeline(window, plan.peers);
        }
        self.plan.send_replace(Some(plan));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    /// Sends a change to all neighbours but the one it came from.
    fn spread(&mut self, change: &Change, from: Option<&str>) {
        let packed: Packed = frame::change(change);
        let others = self.links.iter().filter(|(name, _)| Some(name.as_str()) != from);
        let stuck: Vec<_> = others
            .filter(|(_, link)| !link.send((Arc::clone(&packed), change.mark)))
            .map(|(name, _)| name.clone())
            .collect();
        for neighbour in stuck {
            let reason = json!({ "neighbour": neighbour });
            log::warn(
                "the link cannot keep up; it begins again with what is missing then",
                reason,
            );
            self.unlink(&neighbour);
        }
    }

    fn answer(&mut self, neighbour: &str, version: &[u8], plan: Option<&Plan>) -> Result<(), String> {
        let missing = self.store.missing(version)?;
        if plan.is_some_and(|plan| (plan.start_at_ms..plan.until_ms).contains(&now_ms())) {
            self.catch_ups.push(CatchUp {
                neighbour: neighbour.to_owned(),
                at_ms: now_ms(),
                sent_bytes: missing.len(),
                whole_bytes: self.store.everything().len(),
            });
        }
        if let Some(link) = self.links.get(neighbour) {
            link.send((frame::update(&missing), None));
        }
        Ok(())
    }

    fn unlink(&mut self, neighbour: &str) {
        if let Some(link) = self.links.remove(neighbour) {
            self.usage.measure(neighbour, &link);
        }
    }

    fn measure_links(&mut self) {
        for (neighbour, link) in &self.links {
            self.usage.measure(neighbour, link);
        }
        self.usage.measure_interfaces();
    }
}
