//! The pods of this node whose links are disturbed.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crate::disturber::{Options, PodSettings, Report, SetError};
use crate::namespace::{self, Namespace};
use crate::nftables::{Handover, Table};
use crate::pod::Pod;
use crate::probes::Session;
use crate::pulse::{INTERVAL, Pulse, Pulses};
use crate::queue::Queue;
use crate::settings::Settings;
use crate::sys;

/// Time the thread of a pod may take for an answer.
const PATIENCE: Duration = Duration::from_secs(3);

/// Texts by the name of the pod that they are about.
pub type Problems = BTreeMap<String, String>;

/// The result of a `set` request.
pub struct SetOutcome {
    pub problems: Problems,
    /// The codes of the problems that have one, by pod name.
    pub codes: BTreeMap<String, &'static str>,
}

/// Counts of the pods since they were taken on.
#[derive(Default)]
pub struct Reports {
    pub cpu_ms: f64,
    pub pods: BTreeMap<String, Report>,
    /// Pods that this program had to give up.
    pub problems: Problems,
}

pub struct Agent {
    /// The kernel's folder of processes.
    pub processes: PathBuf,
    /// The UID of the pod in which the agent runs, if it is known.
    own_pod: Option<String>,
    pub probe_port: u16,
    pub session: Session,
    /// The kernel's way to hand packets over, or what it lacks for that; `None` when only probes are asked for.
    pub handover: Result<Option<Handover>, String>,
    /// By their UIDs.
    pods: BTreeMap<String, Pod>,
}

type Answer = Receiver<Result<(), SetError>>;

impl Agent {
    pub fn new(settings: &Settings, session: Session) -> Self {
        Self {
            processes: settings.processes.clone(),
            own_pod: settings.own_pod.clone(),
            probe_port: settings.probe_port,
            session,
            handover: if settings.only_probes {
                Ok(None)
            } else {
                try_kernel().map(Some)
            },
            pods: BTreeMap::new(),
        }
    }

    /// Makes the links of this node as wanted. Pods that are not named are released.
    pub fn set(&mut self, wanted: Vec<PodSettings>, pulses: &Pulses, pulse: &Pulse) -> Result<SetOutcome, String> {
        let mut problems = Problems::new();
        let mut codes = BTreeMap::new();
        let namespaces = self.locate(&wanted)?;
        let stays = |uid: &String, pod: &Pod| namespaces.get(uid).is_some_and(|found| found.is_same(&pod.namespace));
        let (pods, gone) = std::mem::take(&mut self.pods)
            .into_iter()
            .partition(|(uid, pod)| stays(uid, pod));
        self.pods = pods;
        let released: Vec<_> = BTreeMap::into_values(gone)
            .map(|pod| (pod.name.clone(), pod.end()))
            .collect();
        let mut answers = Vec::new();
        for settings in wanted {
            let (name, uid) = (settings.pod.clone(), settings.uid.clone());
            match namespaces.get(&uid) {
                Some(namespace) => answers.push((uid, self.set_pod(settings, namespace, pulses)?)),
                None => drop(problems.insert(
                    name,
                    format!("this node has no sandbox, with a network of its own, of a pod with UID {uid}"),
                )),
            }
        }
        for (uid, answer) in answers {
            match wait_for(&answer, pulse) {
                Some(Ok(())) => (),
                Some(Err(SetError { code, message })) => {
                    if let Some(pod) = self.pods.get(&uid) {
                        problems.insert(pod.name.clone(), message);
                        codes.insert(pod.name.clone(), code);
                    }
                }
                None => problems.extend(self.give_up(&uid, pulse)),
            }
        }
        for (name, thread) in released {
            problems.extend(finish(thread, pulse).err().map(|problem| (name, problem)));
        }
        Ok(SetOutcome { problems, codes })
    }

    pub fn report(&mut self, pulse: &Pulse) -> Reports {
        let answers: Vec<_> = self
            .pods
            .iter_mut()
            .map(|(uid, pod)| (uid.clone(), pod.report()))
            .collect();
        let mut reports = Reports::default();
        for (uid, answer) in answers {
            match (wait_for(&answer, pulse), self.pods.get(&uid)) {
                (Some(Ok(report)), Some(pod)) => drop(reports.pods.insert(pod.name.clone(), report)),
                (Some(Err(error)), Some(pod)) => drop(reports.problems.insert(pod.name.clone(), error.to_string())),
                _ => reports.problems.extend(self.give_up(&uid, pulse)),
            }
        }
        reports.cpu_ms = sys::cpu_time() as f64 / 1e6;
        reports
    }

    /// Finds the network namespaces of pods; those that are known are only looked for when their process has ended.
    fn locate(&self, wanted: &[PodSettings]) -> Result<BTreeMap<String, Namespace>, String> {
        let known = |uid: &str| {
            self.pods
                .get(uid)
                .map(|pod| &pod.namespace)
                .filter(|namespace| namespace.is_there())
        };
        let uids: Vec<_> = wanted
            .iter()
            .map(|pod| pod.uid.as_str())
            .filter(|uid| known(uid).is_none())
            .collect();
        let found = match self.handover {
            // Nobody else is in reach.
            Ok(None) => uids
                .iter()
                .map(|uid| Ok(((*uid).to_owned(), Namespace::own()?)))
                .collect(),
            _ => namespace::find(&self.processes, &uids, self.own_pod.as_deref()),
        };
        let mut found = found.map_err(|error| {
            format!(
                "cannot look for pods in {} (it takes hostPID and the capability SYS_PTRACE): {error}",
                self.processes.display()
            )
        })?;
        found.extend(
            wanted
                .iter()
                .filter_map(|pod| Some((pod.uid.clone(), known(&pod.uid)?.clone()))),
        );
        Ok(found)
    }

    fn set_pod(&mut self, settings: PodSettings, namespace: &Namespace, pulses: &Pulses) -> Result<Answer, String> {
        let pod = match self.pods.entry(settings.uid.clone()) {
            Entry::Occupied(pod) => pod.into_mut(),
            Entry::Vacant(place) => {
                let (probe_port, session, handover) = (self.probe_port, self.session, self.handover.clone()?);
                let options = Options {
                    probe_port,
                    session,
                    handover,
                };
                let pod = Pod::new(namespace.clone(), settings.clone(), options, pulses.watch());
                place.insert(pod.map_err(|error| format!("cannot start a thread for pod {}: {error}", settings.pod))?)
            }
        };
        // The process by which the pod was found may have ended, and another one shows now that the pod lives.
        pod.namespace = namespace.clone();
        Ok(pod.set(settings))
    }

    /// Forgets a pod whose thread has ended or hangs, and says why.
    fn give_up(&mut self, uid: &str, pulse: &Pulse) -> Option<(String, String)> {
        let pod = self.pods.remove(uid)?;
        let name = pod.name.clone();
        let problem = finish(pod.end(), pulse).err();
        Some((
            name,
            problem.unwrap_or_else(|| "its thread did not answer in time, so the pod was released".into()),
        ))
    }
}

/// Waits for the answer of a pod's thread; `None` when there is none in time.
fn wait_for<T>(answer: &Receiver<T>, pulse: &Pulse) -> Option<T> {
    let end = Instant::now() + PATIENCE;
    loop {
        pulse.beat();
        match answer.recv_timeout(INTERVAL) {
            Ok(answer) => return Some(answer),
            Err(RecvTimeoutError::Timeout) if Instant::now() < end => (),
            Err(_) => return None,
        }
    }
}

/// Waits until the thread of a pod that is to be released has ended.
fn finish(thread: JoinHandle<Result<(), String>>, pulse: &Pulse) -> Result<(), String> {
    let end = Instant::now() + PATIENCE;
    while !thread.is_finished() && Instant::now() < end {
        pulse.beat();
        thread::sleep(Duration::from_millis(2));
    }
    if !thread.is_finished() {
        return Err("its thread does not end, so its links may still be disturbed".into());
    }
    thread.join().unwrap_or_else(|_| Err("its thread panicked".into()))
}

/// Tries in a new network namespace whether the kernel has what is needed, and this program the rights.
fn try_kernel() -> Result<Handover, String> {
    let attempt = || {
        sys::enter_new_network().map_err(|error| format!("cannot make a network namespace: {error}"))?;
        let _queue = Queue::bind().map_err(|error| format!("cannot make a packet queue (nfnetlink_queue): {error}"))?;
        let attempt = |handover| Table::create(handover).and_then(Table::remove).map(|()| handover);
        attempt(Handover::Target).or_else(|target| {
            attempt(Handover::Expression).map_err(|queue| {
                format!(
                    "cannot make nftables rules to the packet queue: \"target NFQUEUE\" {target}, \"queue\" {queue}"
                )
            })
        })
    };
    let fix = "Give the agent user 0, hostPID and the capabilities NET_ADMIN, SYS_ADMIN and SYS_PTRACE, on a node whose \
        kernel (5.12 or later) has nf_tables, nfnetlink_queue, and nft_compat with xt_NFQUEUE or nft_queue.";
    let result = thread::spawn(attempt)
        .join()
        .unwrap_or_else(|_| Err("the attempt panicked".into()));
    result.map_err(|problem| format!("{problem}. {fix}"))
}
