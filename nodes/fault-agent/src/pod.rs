//! A disturbed pod: one thread in its network namespace, and how to talk to it.

use std::io::{PipeReader, PipeWriter, Read, Write};
use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::thread::JoinHandle;
use std::{io, thread};

use crate::disturber::{Disturber, Options, PodSettings, Report, SetError};
use crate::namespace::Namespace;
use crate::pulse::Pulse;
use crate::sys;

enum Command {
    Set(PodSettings, Sender<Result<(), SetError>>),
    Report(Sender<io::Result<Report>>),
}

pub struct Pod {
    pub name: String,
    pub namespace: Namespace,
    commands: Sender<Command>,
    waker: PipeWriter,
    thread: JoinHandle<Result<(), String>>,
}

impl Pod {
    /// Takes a pod on. Its thread ends by itself when it cannot; the first answer of `set` will be missing then.
    pub fn new(namespace: Namespace, settings: PodSettings, options: Options, pulse: Pulse) -> io::Result<Self> {
        let (commands, orders) = channel();
        let (woken, waker) = io::pipe()?;
        let network = namespace.open()?;
        let name = settings.pod.clone();
        let work = move || {
            if options.handover.is_some() {
                sys::enter_network(&network).map_err(|error| format!("cannot enter its network namespace: {error}"))?;
            }
            drop(network);
            let disturber = Disturber::new(&settings, &options)?;
            serve(disturber, &orders, woken, &pulse)
                .map_err(|error| format!("its links are no longer disturbed: {error}"))
        };
        let thread = thread::Builder::new().name("pod".into()).spawn(work)?;
        Ok(Self {
            name,
            namespace,
            commands,
            waker,
            thread,
        })
    }

    /// Asks for a state. The answer comes once it holds; without one the thread has ended, and `end` knows why.
    pub fn set(&mut self, wanted: PodSettings) -> Receiver<Result<(), SetError>> {
        self.ask(|answer| Command::Set(wanted, answer))
    }

    pub fn report(&mut self) -> Receiver<io::Result<Report>> {
        self.ask(Command::Report)
    }

    fn ask<T>(&mut self, command: impl FnOnce(Sender<T>) -> Command) -> Receiver<T> {
        let (sender, answer) = channel();
        // When the thread has ended, the answer's sender is dropped here, which says so.
        if self.commands.send(command(sender)).is_ok() {
            let _ = self.waker.write_all(&[0]);
        }
        answer
    }

    /// Has the thread release the pod and end. Its result says whether the pod is as it was.
    pub fn end(self) -> JoinHandle<Result<(), String>> {
        self.thread
    }
}

/// Disturbs the pod until nobody can send commands any more.
fn serve(mut disturber: Disturber, orders: &Receiver<Command>, mut woken: PipeReader, pulse: &Pulse) -> io::Result<()> {
    sys::wake_exactly()?;
    loop {
        pulse.beat();
        disturber.turn()?;
        if !disturber.wait(&woken)? {
            continue;
        }
        // One byte for each command; none is left when nobody can send any more.
        let _commands = woken.read(&mut [0; 64])?;
        loop {
            // Whoever asked may have given up waiting.
            let _ = match orders.try_recv() {
                Ok(Command::Set(wanted, answer)) => answer.send(disturber.set(wanted)).ok(),
                Ok(Command::Report(answer)) => answer.send(disturber.report()).ok(),
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => return disturber.let_go(pulse),
            };
        }
    }
}
