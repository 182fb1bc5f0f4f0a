//! Finds the disk operation at which a member is to crash.

use std::ffi::CString;

use serde::Deserialize;

use super::operations::{Kind, Operation};

/// The position of a crash relative to its system call.
#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
pub enum When {
    Before,
    After,
}

/// The nth call of one kind on the files that match a pattern.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CrashPoint {
    pub when: When,
    call: Kind,
    /// A pattern for the end of the path, with `*` and `?`.
    file: String,
    nth: u64,
    #[serde(skip)]
    matches: u64,
}

impl CrashPoint {
    /// Counts an operation, and returns true if it is the crash point.
    pub fn count(&mut self, operation: &Operation) -> bool {
        let is_match = operation.kinds().contains(&self.call) && ends_with_pattern(&operation.path, &self.file);
        self.matches += u64::from(is_match);
        is_match && self.matches == self.nth
    }

    /// Returns true once the operation at the crash point has begun.
    pub fn has_begun(&self) -> bool {
        self.matches >= self.nth
    }
}

fn ends_with_pattern(path: &str, pattern: &str) -> bool {
    let pattern = format!("*{}", pattern.replace('[', "[[]"));
    let (Ok(path), Ok(pattern)) = (CString::new(path), CString::new(pattern)) else {
        return false;
    };
    // SAFETY: both pointers refer to strings that end with a null byte and outlive the call.
    unsafe { libc::fnmatch(pattern.as_ptr(), path.as_ptr(), libc::FNM_NOESCAPE) == 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_the_end_of_a_path() {
        assert!(ends_with_pattern("/data/wal/01.wal", "wal/0?.wal"));
        assert!(ends_with_pattern("/data/[a]/b/c", "/data/[a]/*"));
        assert!(!ends_with_pattern("/data/01.wal.tmp", "*.wal"));
    }
}
