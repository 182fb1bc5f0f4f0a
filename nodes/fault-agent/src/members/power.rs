//! A power failure: what a member has written and not synced is gone, and so is the member.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::node::{in_node, is_shut_down, mount, shut_down, signal, sync_all, unmount};
use super::volumes::{Volume, volumes_of};
use super::{Done, Hit, processes::Member};
use crate::log;

/// Folder of the node with what has been begun, for the agent that finishes it should this one be killed.
/// The agents of all networks on the node share the folder, so an agent locks each file for as long as it is responsible.
const BEGUN: &str = "/run/orrery-fault-agent";
/// The kubelet has a second or two to come and end the processes of a pod that was deleted.
const KUBELET: Duration = Duration::from_secs(5);
/// Time for processes to end, and for a file system to go with the last one that used it.
const ENDING: Duration = Duration::from_secs(20);
const PAUSE: Duration = Duration::from_millis(5);

/// A member whose power is off: its processes stand still, and its volumes take nothing any more.
struct PowerFailure {
    member: Member,
    begun: Begun,
    /// The locked file of `begun`. The kernel releases the lock if this agent is killed.
    lock: Option<File>,
    /// For each volume, whether it was seen to take nothing any more.
    cut: Vec<bool>,
    /// The volumes have been mounted anew.
    is_over: bool,
}

#[derive(Deserialize, Serialize)]
struct Begun {
    uid: String,
    volumes: Vec<Volume>,
}

fn volumes(member: &Member) -> Result<Vec<Volume>, String> {
    let mounts = fs::read_to_string(member.file(1, "mountinfo"))
        .map_err(|error| format!("cannot see what is mounted on the node: {error}"))?;
    volumes_of(&member.uid, &mounts)
}

/// Writes to disk what a member has written up to now, as a node does by itself in the course of a minute.
pub fn sync(member: Member) -> Result<Box<dyn Hit>, String> {
    let volumes = volumes(&member)?;
    in_node(&member.processes, || {
        volumes.iter().try_for_each(|volume| sync_all(&volume.places[0]))
    })
    .map_err(|error| format!("the volumes could not be synced: {error}"))?;
    Ok(Box::new(Done(Value::Null)))
}

pub fn hit(member: Member) -> Result<Box<dyn Hit>, String> {
    let volumes = volumes(&member)?;
    let begun = Begun {
        uid: member.uid.clone(),
        volumes,
    };
    let mut failure = PowerFailure {
        member,
        begun,
        lock: None,
        cut: Vec::new(),
        is_over: true,
    };
    failure
        .cut()
        .map_err(|error| format!("the power could not be cut: {error}"))?;
    Ok(Box::new(failure))
}

impl PowerFailure {
    fn cut(&mut self) -> io::Result<()> {
        if self.look()?.contains(&true) {
            return Err(io::Error::other("a volume takes no files even before"));
        }
        self.lock = Some(self.begun.keep(&self.member.processes)?);
        self.is_over = false;
        self.stop()?;
        in_node(&self.member.processes, || {
            self.begun
                .volumes
                .iter()
                .try_for_each(|volume| shut_down(&volume.places[0]))
        })?;
        self.cut = self.look()?;
        Ok(())
    }

    /// Tells for each volume whether it is shut down now.
    fn look(&self) -> io::Result<Vec<bool>> {
        let look = || {
            Ok(self
                .begun
                .volumes
                .iter()
                .map(|volume| is_shut_down(&volume.places[0]))
                .collect())
        };
        in_node(&self.member.processes, look)
    }

    fn tell(&self, cut: impl IntoIterator<Item = bool>) -> Value {
        let volumes = self.begun.volumes.iter().zip(cut);
        let volumes = volumes.map(|(volume, is_cut)| json!({ "name": volume.name, "isCut": is_cut }));
        json!({ "volumes": volumes.collect::<Vec<_>>() })
    }

    /// Stops all processes; those that were started meanwhile, too.
    fn stop(&self) -> io::Result<()> {
        let mut stopped = BTreeSet::new();
        loop {
            let pids = self.member.pids().map_err(io::Error::other)?;
            let new: Vec<_> = pids.into_iter().filter(|pid| stopped.insert(*pid)).collect();
            if new.is_empty() {
                return Ok(());
            }
            new.into_iter().for_each(|pid| signal(pid, libc::SIGSTOP));
        }
    }

    /// Waits until the kubelet has come to end the processes: until then it would start them again.
    fn is_leaving(&self) -> Result<bool, String> {
        let end = Instant::now() + KUBELET;
        while Instant::now() < end {
            let pids = self.member.pids()?;
            if pids.is_empty() || pids.iter().any(|pid| is_to_end(&self.member, *pid)) {
                return Ok(true);
            }
            sleep(PAUSE);
        }
        Ok(false)
    }

    /// Ends the member and mounts its volumes anew, so that the kubelet finds them as after a start of the machine.
    fn end(&mut self) -> Result<(), String> {
        self.is_over = true;
        let is_leaving = self.is_leaving()?;
        let end = Instant::now() + ENDING;
        loop {
            let pids = self.member.volume_users()?;
            if pids.is_empty() || Instant::now() > end {
                break;
            }
            pids.into_iter().for_each(|pid| signal(pid, libc::SIGKILL));
            sleep(PAUSE);
        }
        for volume in &self.begun.volumes {
            in_node(&self.member.processes, || mount_anew(volume, is_leaving))
                .map_err(|error| format!("volume {} could not be mounted anew: {error}", volume.name))?;
        }
        self.begun
            .forget(&self.member.processes)
            .map_err(|error| error.to_string())
    }
}

/// Tells if SIGTERM waits for a process.
fn is_to_end(member: &Member, pid: i32) -> bool {
    let status = fs::read_to_string(member.file(pid, "status")).unwrap_or_default(); // it may have ended
    let waiting = status
        .lines()
        .filter_map(|line| line.strip_prefix("ShdPnd:").or(line.strip_prefix("SigPnd:")));
    waiting
        .filter_map(|signals| u64::from_str_radix(signals.trim(), 16).ok())
        .any(|all| all >> (libc::SIGTERM - 1) & 1 == 1)
}

fn mount_anew(volume: &Volume, is_leaving: bool) -> io::Result<()> {
    let _device = File::open(&volume.source)?; // a loop device goes with the last one that has it open
    for place in volume.places.iter().rev() {
        match unmount(place) {
            Err(error) if !matches!(error.raw_os_error(), Some(libc::EINVAL | libc::ENOENT)) => return Err(error),
            _ => (), // the kubelet may have done it
        }
    }
    let (first, others) = volume.places.split_first().ok_or(io::ErrorKind::NotFound)?;
    let end = Instant::now() + ENDING;
    loop {
        mount(&volume.source, first, Some(&volume.file_system), volume.flags)?;
        if !is_shut_down(first) {
            break;
        }
        // As long as anybody has a file of it open, the kernel gives the old one again.
        if Instant::now() > end {
            return Err(io::Error::other("somebody beside the member uses it"));
        }
        unmount(first)?;
        sleep(PAUSE);
    }
    // A pod that stays gets its volume back; one that leaves needs none.
    others
        .iter()
        .filter(|_| !is_leaving)
        .try_for_each(|place| mount(first, place, None, 0))
}

impl Hit for PowerFailure {
    fn seen(&mut self) -> Result<Value, String> {
        Ok(self.tell(self.cut.iter().copied()))
    }

    /// A volume counts as cut when it took nothing then, and takes files again now.
    fn release(mut self: Box<Self>) -> Result<Value, String> {
        self.end()?;
        let now = self
            .look()
            .map_err(|error| format!("cannot look at the volumes: {error}"))?;
        Ok(self.tell(self.cut.iter().zip(now).map(|(was_cut, is_cut)| *was_cut && !is_cut)))
    }
}

impl Drop for PowerFailure {
    fn drop(&mut self) {
        if self.is_over {
            return;
        }
        if let Err(problem) = self.end() {
            log::error(
                "a power failure could not be ended",
                json!({ "pod": self.begun.uid, "reason": problem }),
            );
        }
    }
}

impl Begun {
    fn file(&self) -> PathBuf {
        Path::new(BEGUN).join(&self.uid)
    }

    fn keep(&self, processes: &Path) -> io::Result<File> {
        in_node(processes, || {
            fs::create_dir_all(BEGUN)?;
            let mut file = File::create(self.file())?;
            file.lock()?;
            file.write_all(&serde_json::to_vec(self)?)?;
            Ok(file)
        })
    }

    /// Takes over a power failure. Fails if a running agent is writing its file, holds it, or has just removed it.
    fn adopt(path: &Path) -> io::Result<(Self, File)> {
        let file = File::open(path)?;
        file.try_lock()?;
        Ok((serde_json::from_slice(&fs::read(path)?)?, file))
    }

    fn forget(&self, processes: &Path) -> io::Result<()> {
        in_node(processes, || fs::remove_file(self.file()))
    }
}

/// Ends the power failures of an agent that was killed.
pub fn finish(processes: &Path) {
    let begun = in_node(processes, || {
        let files = fs::read_dir(BEGUN)?.map(|file| Begun::adopt(&file?.path()));
        Ok(files.flatten().collect::<Vec<_>>())
    });
    for (begun, lock) in begun.unwrap_or_default() {
        // usually there is no such folder, or no right to look at it
        let member = Member {
            processes: processes.to_owned(),
            uid: begun.uid.clone(),
            container: None,
        };
        drop(PowerFailure {
            member,
            begun,
            lock: Some(lock),
            cut: Vec::new(),
            is_over: false,
        });
    }
}
