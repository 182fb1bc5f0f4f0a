//! Stops the system calls of a member's threads.

use std::collections::BTreeMap;
use std::fs;
use std::mem::{size_of, zeroed};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::call::{Call, Files, trouble};
use super::crash_point::{CrashPoint, When};
use super::operations::OperationCounts;
use super::startup::{POLL_INTERVAL, Startup};
use super::{Trouble, Wanted};
use crate::members::processes::Member;
use crate::members::threads::{Registers, is_standing, list, registers, request, seize, set_registers, wait};
use crate::pulse::Pulse;
use crate::sys;

/// New processes are found by their parents; those of a container that was started again are looked for.
const LOOKING: Duration = Duration::from_secs(1);
const TICK: Duration = Duration::from_millis(20);
const OPTIONS: i32 =
    libc::PTRACE_O_TRACESYSGOOD | libc::PTRACE_O_TRACECLONE | libc::PTRACE_O_TRACEFORK | libc::PTRACE_O_TRACEVFORK;

/// State that the tracer shares with its fault.
#[derive(Default)]
pub struct Shared {
    calls: AtomicU64,
    ending: AtomicBool,
    operations: Mutex<OperationCounts>,
    /// The path of the file at which the member has reached its crash point.
    reached: OnceLock<String>,
}

impl Shared {
    /// Reports the number of calls that were hit, all operations, and the crash point.
    pub fn report(&self) -> Value {
        let operations = self.operations.lock().expect("a panic aborts").to_json();
        json!({ "calls": self.calls.load(SeqCst), "operations": operations, "reached": self.reached.get() })
    }

    pub fn end(&self) {
        self.ending.store(true, SeqCst);
    }
}

/// Calls of 32-bit programs have other numbers.
const X86_64: u32 = 0xc000_003e;

pub struct Tracer {
    member: Member,
    wanted: Wanted,
    shared: Arc<Shared>,
    /// Process of each thread.
    threads: BTreeMap<i32, i32>,
    files: BTreeMap<i32, Files>,
    /// Threads that are in a call, and until when.
    held: BTreeMap<i32, Option<Instant>>,
    /// Errors that threads get from the calls they are in, which are not made.
    errors: BTreeMap<i32, i32>,
    /// The thread that reaches the crash point when its call returns, and the path of the file.
    last_call: Option<(i32, String)>,
}

impl Tracer {
    pub fn new(member: Member, wanted: Wanted, shared: Arc<Shared>) -> Self {
        let (threads, files, held, errors) = Default::default();
        Self {
            member,
            wanted,
            shared,
            threads,
            files,
            held,
            errors,
            last_call: None,
        }
    }

    /// Traces until it is told to end. The kernel lets go of all threads then: what they were held in goes on.
    pub fn trace(mut self, pulse: &Pulse, begun: impl FnOnce()) -> Result<(), String> {
        let alarm = sys::Alarm::new().map_err(|error| format!("there is no timer: {error}"))?;
        let mut startup = Startup::new(&self.member, &self.wanted.starting)?;
        self.look()?;
        begun();
        let mut looked = Instant::now();
        while !self.is_ending() || !self.errors.is_empty() {
            pulse.beat();
            self.attach(startup.poll(&self.member)?)?;
            let tick = if startup.is_pending() { POLL_INTERVAL } else { TICK };
            // A container that restarts after its crash must not be blocked.
            if looked.elapsed() > LOOKING && !self.wanted.crash_point.as_ref().is_some_and(CrashPoint::has_begun) {
                self.look()?;
                looked = Instant::now();
            }
            alarm
                .ring_in(self.let_go().min(tick))
                .map_err(|error| format!("the timer fails: {error}"))?;
            match wait(-1, 0) {
                Ok(Some((thread, status))) => self.take(thread, status),
                Err(error) if error.raw_os_error() == Some(libc::ECHILD) => thread::sleep(tick), // none is left
                _ => (),                                                                         // the timer
            }
        }
        Ok(())
    }

    fn is_ending(&self) -> bool {
        self.shared.ending.load(SeqCst)
    }

    /// Traces threads that are new.
    fn look(&mut self) -> Result<(), String> {
        let (mut processes, names) = (self.member.pids()?, &self.wanted.starting);
        processes.retain(|pid| names.is_empty() || names.iter().any(|name| self.member.is_in(*pid, name)));
        self.attach(processes)
    }

    fn attach(&mut self, processes: Vec<i32>) -> Result<(), String> {
        for process in processes {
            let tasks = self.member.file(process, "task");
            for thread in list(&tasks).unwrap_or_default() {
                if self.threads.contains_key(&thread) {
                    continue;
                }
                match seize(&tasks, thread, OPTIONS) {
                    Ok(true) => _ = self.threads.insert(thread, process),
                    Ok(false) => (),                                                   // it has ended
                    Err(_) if fact(thread, "TracerPid:") == Some(sys::thread()) => (), // a new one, traced from its begin
                    Err(error) => return Err(format!("{} cannot be traced: {error}", self.member.name(process))),
                }
            }
        }
        Ok(())
    }

    /// Lets threads go on that were held long enough.
    ///
    /// # Returns
    /// the time until the next one
    fn let_go(&mut self) -> Duration {
        let now = Instant::now();
        self.held.retain(|&thread, until| {
            let is_over = until.is_some_and(|until| until <= now);
            if is_over {
                go_on(thread, 0);
            }
            !is_over
        });
        self.held
            .values()
            .flatten()
            .map(|until| *until - now)
            .min()
            .map_or(TICK, |next| next.min(TICK))
    }

    /// Deals with news of a thread.
    fn take(&mut self, thread: i32, status: i32) {
        if !libc::WIFSTOPPED(status) {
            self.threads.remove(&thread);
            self.files.remove(&thread);
            self.held.remove(&thread);
            self.errors.remove(&thread);
            return;
        }
        let signal = libc::WSTOPSIG(status);
        if signal == libc::SIGTRAP | 0x80 {
            if let Some((_, path)) = self.last_call.take_if(|(caller, _)| *caller == thread) {
                self.shared.reached.get_or_init(|| path);
                return self.hit(thread, Trouble::Hangs);
            }
            if let Some(error) = self.errors.remove(&thread) {
                change(thread, |registers| registers.rax = -i64::from(error) as u64);
            }
            match self.trouble(thread).filter(|_| !self.is_ending()) {
                Some(trouble) => self.hit(thread, trouble),
                None => go_on(thread, 0),
            }
        } else if is_standing(status) && signal != libc::SIGTRAP {
            // It was stopped by a signal, and is to stay so until the next one.
            let _ = request(libc::PTRACE_LISTEN, thread, 0, 0);
        } else {
            go_on(thread, if status >> 16 == 0 { signal } else { 0 });
        }
    }

    /// Decides about the call that a thread begins; `None` lets it pass.
    fn trouble(&mut self, thread: i32) -> Option<Trouble> {
        let call = begun(thread)?;
        let process = *self
            .threads
            .entry(thread)
            .or_insert_with(|| fact(thread, "Tgid:").unwrap_or(thread));
        if matches!(call, Call::Exec) {
            self.files.remove(&process);
            return None;
        }
        if !self.files.contains_key(&process) {
            self.files.insert(process, Files::of(&self.member, process).ok()?);
        }
        let operation = self.files[&process].operation(thread, &call)?;
        self.shared.operations.lock().expect("a panic aborts").add(&operation);
        let Some(point) = &mut self.wanted.crash_point else {
            return trouble(&operation, &self.wanted);
        };
        if !point.has_begun() && point.count(&operation) {
            if point.when == When::After {
                self.last_call = Some((thread, operation.path));
                return None;
            }
            self.shared.reached.get_or_init(|| operation.path);
        }
        point.has_begun().then_some(Trouble::Hangs)
    }

    fn hit(&mut self, thread: i32, trouble: Trouble) {
        self.shared.calls.fetch_add(1, SeqCst);
        let error = match trouble {
            Trouble::Fails => libc::EIO,
            Trouble::Full => libc::ENOSPC,
            Trouble::Hangs => {
                self.held.insert(thread, None);
                return;
            }
            Trouble::Late(ms) => {
                self.held
                    .insert(thread, Some(Instant::now() + Duration::from_secs_f64(ms / 1000.0)));
                return;
            }
        };
        // A call without a number is not made. Its result is told at its end: a container's filter of calls changes it before.
        change(thread, |registers| registers.orig_rax = u64::MAX);
        self.errors.insert(thread, error);
        go_on(thread, 0);
    }
}

/// Changes the registers of a thread. It may have been killed meanwhile.
fn change(thread: i32, change: impl FnOnce(&mut Registers)) {
    let _ = registers(thread).and_then(|mut registers| {
        change(&mut registers);
        set_registers(thread, &registers)
    });
}

/// Lets a thread go on until its next call begins or ends. It may have been killed meanwhile.
fn go_on(thread: i32, signal: i32) {
    let _ = request(libc::PTRACE_SYSCALL, thread, 0, signal as usize);
}

/// The call that a thread begins, if it may be about a disk.
fn begun(thread: i32) -> Option<Call> {
    // SAFETY: the structure is made of numbers.
    let mut call: libc::ptrace_syscall_info = unsafe { zeroed() };
    let size = size_of::<libc::ptrace_syscall_info>();
    request(libc::PTRACE_GET_SYSCALL_INFO, thread, size, &raw mut call as usize).ok()?;
    if call.op != libc::PTRACE_SYSCALL_INFO_ENTRY || call.arch != X86_64 {
        return None;
    }
    // SAFETY: the kernel fills this part for calls that begin.
    let begun = unsafe { call.u.entry };
    Call::new(begun.nr as i64, &begun.args)
}

/// A number from what the kernel says of a thread.
fn fact(thread: i32, name: &str) -> Option<i32> {
    let status = fs::read_to_string(format!("/proc/{thread}/status")).ok()?;
    status
        .lines()
        .find_map(|line| line.strip_prefix(name))?
        .trim()
        .parse()
        .ok()
}
