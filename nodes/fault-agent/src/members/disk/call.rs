//! Which system calls are about a member's disk.

use std::ffi::CStr;
use std::fs;
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::PathBuf;

use super::operations::{Kind, Operation};
use super::{Trouble, Wanted};
use crate::members::mounts::{Mount, parse};
use crate::members::processes::Member;
use crate::members::threads::read;
use crate::sys;

/// Calls that sync the file of their first argument.
const SYNCS: [i64; 4] = [
    libc::SYS_fsync,
    libc::SYS_fdatasync,
    libc::SYS_sync_file_range,
    libc::SYS_syncfs,
];
/// Calls that write, and which argument is the file.
const WRITES: [(i64, usize); 9] = [
    (libc::SYS_write, 0),
    (libc::SYS_pwrite64, 0),
    (libc::SYS_writev, 0),
    (libc::SYS_pwritev, 0),
    (libc::SYS_pwritev2, 0),
    (libc::SYS_fallocate, 0),
    (libc::SYS_sendfile, 0),
    (libc::SYS_copy_file_range, 2),
    (libc::SYS_splice, 2),
];
/// Mounts that each container has, beside its volumes.
const USUAL: [&str; 4] = ["/", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];
const KERNEL: [&str; 3] = ["/proc", "/sys", "/dev"];
/// The kubelet's folders for what goes with a pod, such as emptyDir volumes.
const PASSING: &str = "/kubernetes.io~";

/// A call that may be about a disk.
pub enum Call {
    /// A sync or a write, with its file descriptor.
    File(Kind, i32),
    /// The address of the new name, and the descriptor of the directory that it is relative to.
    Rename { directory: i32, name: u64 },
    /// The process starts a program. A container runtime changes the mounts before that.
    Exec,
}

impl Call {
    pub fn new(number: i64, arguments: &[u64; 6]) -> Option<Self> {
        Some(match number {
            libc::SYS_execve | libc::SYS_execveat => Self::Exec,
            libc::SYS_rename => Self::Rename {
                directory: libc::AT_FDCWD,
                name: arguments[1],
            },
            libc::SYS_renameat | libc::SYS_renameat2 => Self::Rename {
                directory: arguments[2] as i32,
                name: arguments[3],
            },
            _ if SYNCS.contains(&number) => Self::File(Kind::Sync, arguments[0] as i32),
            _ => {
                let (_, position) = WRITES.iter().find(|(write, _)| *write == number)?;
                Self::File(Kind::Write, arguments[*position] as i32)
            }
        })
    }
}

/// Returns the effect of a disk fault on an operation.
pub fn trouble(operation: &Operation, wanted: &Wanted) -> Option<Trouble> {
    match operation.kind {
        Kind::Rename => None,
        _ if wanted.hangs => Some(Trouble::Hangs),
        Kind::Sync => wanted.sync,
        Kind::Write => wanted.writes.or(wanted.sync.filter(|_| operation.is_synchronous)),
    }
}

/// The files of a process.
pub struct Files {
    process: OwnedFd,
    /// Numbers of the mounts that are its volumes.
    volumes: Vec<String>,
    mount_points: Vec<PathBuf>,
}

impl Files {
    pub fn of(member: &Member, process: i32) -> io::Result<Self> {
        let mounts = fs::read_to_string(member.file(process, "mountinfo"))?;
        let is_volume = |mount: &Mount| {
            let is_usual = USUAL.contains(&mount.place) || KERNEL.iter().any(|folder| mount.place.starts_with(folder));
            let is_in_memory = mount.root == "/" && mount.file_system == "tmpfs";
            !is_usual && !is_in_memory && !mount.root.contains(PASSING)
        };
        let volumes: Vec<_> = parse(&mounts).filter(is_volume).collect();
        Ok(Self {
            process: sys::process_handle(process)?,
            volumes: volumes.iter().map(|mount| mount.id.to_owned()).collect(),
            mount_points: volumes.iter().map(|mount| mount.place.into()).collect(),
        })
    }

    /// Describes a thread's call, unless its file is not on a volume.
    pub fn operation(&self, thread: i32, call: &Call) -> Option<Operation> {
        let (kind, is_synchronous, path) = match *call {
            Call::File(kind, file) => (kind, self.on_volume(file)?, self.path_of(file).unwrap_or_default()),
            Call::Rename { directory, name } => (Kind::Rename, false, self.path_on_volume(thread, directory, name)?),
            Call::Exec => return None,
        };
        Some(Operation {
            kind,
            is_synchronous,
            path: path.to_string_lossy().into_owned(),
        })
    }

    fn path_of(&self, file: i32) -> Option<PathBuf> {
        let copy = sys::file_of(&self.process, file).ok()?;
        fs::read_link(format!("/proc/self/fd/{}", copy.as_raw_fd())).ok()
    }

    /// Resolves a name in a thread's memory without following symbolic links.
    fn path_on_volume(&self, thread: i32, directory: i32, name: u64) -> Option<PathBuf> {
        let mut bytes = [0; libc::PATH_MAX as usize];
        read(thread, name, &mut bytes).ok()?;
        let name = CStr::from_bytes_until_nul(&bytes).ok()?.to_string_lossy();
        let base = match directory {
            _ if name.starts_with('/') => PathBuf::new(),
            libc::AT_FDCWD => fs::read_link(format!("/proc/{thread}/cwd")).ok()?,
            _ => self.path_of(directory)?,
        };
        let path: PathBuf = base.join(&*name).components().collect();
        self.mount_points
            .iter()
            .any(|one| path.starts_with(one))
            .then_some(path)
    }

    /// For a file on a volume, tells if writes to it are synced at once.
    fn on_volume(&self, file: i32) -> Option<bool> {
        let copy = sys::file_of(&self.process, file).ok()?;
        let facts = fs::read_to_string(format!("/proc/self/fdinfo/{}", copy.as_raw_fd())).ok()?;
        let fact = |name| facts.lines().find_map(|line| line.strip_prefix(name)).map(str::trim);
        let flags = i32::from_str_radix(fact("flags:")?, 8).ok()?;
        let volume = fact("mnt_id:")?;
        self.volumes
            .iter()
            .any(|one| one == volume)
            .then_some(flags & libc::O_DSYNC != 0)
    }
}
