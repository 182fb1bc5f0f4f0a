//! Requests of clients: those that the state answers, and those that go into the log.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use percent_encoding::{NON_ALPHANUMERIC, percent_encode};
use serde_json::json;

use super::Replica;
use super::leadership::Leadership;
use crate::config::Config;
use crate::entry::Operation;
use crate::feed::{Feed, row};
use crate::memory::Budget;
use crate::peer::Frame;
use crate::pending::{Pending, Write};
use crate::reads::{Confirmation, Question, Read, Reads};
use crate::request::{Answer, Call, Refusal, RefusalCode, Reply, Request};
use crate::store::{Found, Store, StoreResult};

/// Values from this size on are counted while they are sent.
const COUNTED: usize = 4 << 10;
/// `/debug/log` shows at most this many bytes of a value.
const LOGGED_VALUE_BYTES: usize = 32;

/// Clients of this node: their open requests, and the readers of the feed.
pub(super) struct Clients {
    pub(super) writes: Pending,
    pub(super) reads: Reads,
    /// Asked by other members in this turn, with who asked.
    pub(super) questions: Vec<(u64, Question)>,
    /// Reads that can be answered, once there is memory for their values.
    unread: VecDeque<(Bytes, Reply)>,
    values: Budget,
    pub(super) feed: Arc<Feed>,
}

impl Clients {
    pub(super) fn new(config: &Config, store: &Store, feed: Arc<Feed>) -> Self {
        Clients {
            writes: Pending::new(config.pid, store.boot()),
            reads: Reads::new(config.pid, store.configuration().members.len()),
            unread: VecDeque::new(),
            values: Budget::new(config.memory.share(16)),
            feed,
            questions: Vec::new(),
        }
    }

    /// Ends what waits and, with `settled`, what was proposed: the state has the end of the configuration.
    pub(super) fn refuse(&mut self, code: RefusalCode, reason: impl Into<String>, settled: bool) {
        let refusal = Refusal::new(code, reason);
        self.writes.refuse(&refusal, settled);
        self.reads.refuse(|_| true, &refusal);
    }

    /// Answers reads from the state as it is now, in turn, as long as there is memory for the values. None of it waits for
    /// the disk: what is decided is on the disks of a majority.
    pub(super) fn read(&mut self, store: &mut Store) -> StoreResult<()> {
        let applied = store.applied();
        let answerable = self.reads.take_answerable(applied);
        self.unread.extend(answerable.map(|read| (read.key, read.reply)));
        while let Some((key, reply)) = self.unread.pop_front() {
            if reply.is_abandoned() {
                continue;
            }
            let mut found = store.get(&key)?;
            if let Some(Found { value, .. }) = found.as_mut().filter(|found| found.value.len() >= COUNTED) {
                match self.values.count(std::mem::take(value)) {
                    Ok(counted) => *value = counted,
                    Err(_) => {
                        self.unread.push_front((key, reply));
                        return Ok(());
                    }
                }
            }
            reply.send(Ok(Answer::Value { found, applied }));
        }
        Ok(())
    }
}

impl Replica {
    pub(super) fn take_request(&mut self, request: Request) -> StoreResult<()> {
        let Request { call, deadline, reply } = request;
        let operation = match (call, &self.full) {
            (Call::Put { .. }, Some(reason)) => Err(Refusal::new(RefusalCode::FULL, reason)),
            (Call::Put { key, value }, None) => Ok(Operation::Put { key, value }),
            (Call::Delete { key }, _) => Ok(Operation::Delete { key }),
            (Call::Reconfigure { members }, _) => self.reconfigure(members),
            (Call::Read { key }, _) => {
                self.clients.reads.enqueue(Read { key, reply, deadline });
                return Ok(());
            }
            (Call::LocalRead { key }, _) => {
                self.clients.unread.push_back((key, reply));
                return Ok(());
            }
            (Call::DecidedLog { from, limit }, _) => {
                reply.send(Ok(self.decided_log(from, limit)?));
                return Ok(());
            }
        };
        match operation {
            Ok(operation) => self.clients.writes.enqueue(Write {
                operation,
                reply,
                deadline,
            }),
            Err(refusal) => reply.send(Err(refusal)),
        }
        Ok(())
    }

    fn decided_log(&self, from: u64, limit: u64) -> StoreResult<Answer> {
        let mut store = self.store.borrow_mut();
        let mut from = from.max(store.compacted());
        let to = store.applied().min(from.saturating_add(limit));
        let mut rows = Vec::new();
        while from < to {
            // The rows have only the start of each value, so only one piece of log is in memory at a time.
            let entries = store.history(from, to, self.piece)?;
            from += entries.len() as u64;
            rows.extend(entries.iter().map(|entry| {
                let (operation, key, value) = entry.what();
                let mut line = row(entry.index + 1, operation, &key, entry.id);
                if matches!(entry.operation, Operation::Put { .. }) {
                    let start = &value[..value.len().min(LOGGED_VALUE_BYTES)];
                    line["value"] = json!(percent_encode(start, NON_ALPHANUMERIC).to_string());
                    line["valueSize"] = json!(value.len());
                }
                line
            }));
        }
        Ok(Answer::Log(json!({
            "compactedIndex": store.compacted(),
            "appliedIndex": store.applied(),
            "digest": hex::encode(store.digest()), // a chain over all applied entries
            "entries": rows,
        })))
    }

    /// Starts a round for the reads that wait.
    pub(super) fn ask_for_reads(&mut self) {
        let Leadership { leader, ballot, .. } = self.consensus.leadership;
        let decided = self.consensus.known_decided();
        if let Some(leader) = leader
            && let Some(question) = self.clients.reads.ask(ballot, decided)
        {
            // Of three members, a follower and its leader are a majority.
            if !self.consensus.leads() && self.membership.present.members.len() <= 3 {
                self.peers.post(leader, Frame::AskForRead(question));
            } else {
                self.ask_everyone(question);
            }
        }
    }

    pub(super) fn ask_everyone(&mut self, question: Question) {
        for pid in self.connected_members() {
            self.peers.post(pid, Frame::AskForRead(question));
        }
    }

    /// Answers the members that asked in this turn about the ballot this node has promised to follow.
    ///
    /// The next configuration decides without this ballot. It cannot have done so yet: only the leader of this one learns
    /// that the end of the configuration is decided, and it answers no more questions once it has told anybody.
    pub(super) fn confirm_reads(&mut self) {
        let questions = std::mem::take(&mut self.clients.questions);
        if self.membership.joining.is_some() {
            return; // this node does not know what it has promised
        }
        let decided = self.consensus.known_decided();
        for (pid, Question { round, ballot }) in questions {
            if ballot == self.consensus.leadership.ballot {
                self.peers
                    .post(pid, Frame::ConfirmRead(Confirmation { round, decided }));
            }
        }
    }
}
