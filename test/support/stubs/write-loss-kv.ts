import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { checkout } from "../checkout.ts";

/** The Rust code to inject. After the second leader change within 20 s, the new leader deletes the latest entries. */
const defect = `
        static LED: std::sync::Mutex<Vec<(Ballot, std::time::Instant)>> = std::sync::Mutex::new(Vec::new());
        let mut led = LED.lock().expect("one thread has it");
        if led.last().is_none_or(|(last, _)| last.pid != ballot.pid) {
            led.push((ballot, std::time::Instant::now()));
        }
        if accepted == Some(self.pid)
            && consensus.inherited_log.is_none_or(|(last, _)| last != ballot)
            && let [.., (_, before), _] = led[..]
            && before.elapsed() < std::time::Duration::from_secs(20)
        {
            let mut store = self.store.borrow_mut();
            let (end, most) = (consensus.decided(), 50);
            for entry in store.history(end.saturating_sub(most), end, usize::MAX).unwrap_or_default() {
                self.clients.writes.enqueue(crate::pending::Write {
                    operation: crate::entry::Operation::Delete { key: entry.what().1 },
                    reply: crate::request::Reply::nobody(),
                    deadline: std::time::Instant::now() + std::time::Duration::from_secs(5),
                });
            }
        }
`;
const insertionPoint = "let accepted = consensus.accepted_leader().filter(|_| votes);\n";

/**
 * Creates a second checkout whose key-value node has a defect: it loses acknowledged writes if, and only if, the leader
 * changes twice within 20 s. The `orrery` command of that checkout deploys the defective node.
 */
export async function checkoutWithWriteLossBug(folder: string): Promise<string> {
  await checkout(folder);
  const file = join(folder, "nodes/kv/src/replica/leadership.rs");
  const source = await readFile(file, "utf8");
  if (source.split(insertionPoint).length !== 2)
    throw new Error(`${file} must contain the insertion point exactly once: ${insertionPoint}`);
  await writeFile(file, source.replace(insertionPoint, `${insertionPoint}${defect}`));
  return folder;
}
