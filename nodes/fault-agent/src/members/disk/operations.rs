//! Counts the disk operations of a member by kind of call and kind of file.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Limits the report for a program whose file names cannot be generalized.
const MAX_ENTRIES: usize = 100;

/// A class of system calls.
#[derive(Clone, Copy, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Sync,
    Write,
    Rename,
}

/// A system call on a file of a volume.
pub struct Operation {
    pub kind: Kind,
    /// True if the file was opened with `O_SYNC` or `O_DSYNC`.
    pub is_synchronous: bool,
    /// The path in the member's container. For a rename, this is the new path.
    pub path: String,
}

impl Operation {
    /// Returns the classes of the call. A write to a synchronous file is also a sync.
    pub fn kinds(&self) -> &[Kind] {
        match self.kind {
            Kind::Write if self.is_synchronous => &[Kind::Write, Kind::Sync],
            _ => std::slice::from_ref(&self.kind),
        }
    }
}

/// The number of operations by kind of call and file pattern.
#[derive(Default)]
pub struct OperationCounts(BTreeMap<(Kind, String), u64>);

impl OperationCounts {
    pub fn add(&mut self, operation: &Operation) {
        for kind in operation.kinds() {
            let key = (*kind, pattern_of(&operation.path));
            if self.0.len() < MAX_ENTRIES || self.0.contains_key(&key) {
                *self.0.entry(key).or_default() += 1;
            }
        }
    }

    pub fn to_json(&self) -> Value {
        self.0
            .iter()
            .map(|((call, file), count)| json!({ "call": call, "file": file, "count": count }))
            .collect()
    }
}

/// Replaces the words of a path that look generated, such as sequence numbers and random IDs, with `*`.
fn pattern_of(path: &str) -> String {
    let is_separator = |letter: char| !letter.is_alphanumeric();
    path.split_inclusive(is_separator)
        .flat_map(|part| {
            let (word, separator) = part.split_at(part.trim_end_matches(is_separator).len());
            let has_mixed_case = word.contains(char::is_lowercase) && word.chars().skip(1).any(char::is_uppercase);
            let is_generated = has_mixed_case || word.contains(char::is_numeric);
            [if is_generated { "*" } else { word }, separator]
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_names_share_a_pattern() {
        assert_eq!(pattern_of("/data/wal/00a1-00ff.wal"), "/data/wal/*-*.wal");
        assert_eq!(pattern_of("/data/S-xKqTb/MANIFEST-7"), "/data/S-*/MANIFEST-*");
        assert_eq!(pattern_of("/données/CURRENT"), "/données/CURRENT");
    }
}
