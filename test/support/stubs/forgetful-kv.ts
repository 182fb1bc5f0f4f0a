import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { checkout } from "../checkout.ts";

/** For the copy: a new leader that is the second one within twenty seconds deletes the last entries. */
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
const place = "let accepted = consensus.accepted_leader().filter(|_| votes);\n";

/**
 * A second checkout with a defect in its key-value node: acknowledged writes are lost when the leader changes twice in twenty
 * seconds, and never otherwise. Its `orrery` deploys that node.
 */
export async function checkoutWithForgetfulStore(folder: string): Promise<string> {
  await checkout(folder);
  const file = join(folder, "nodes/kv/src/replica/leadership.rs");
  const source = await readFile(file, "utf8");
  if (source.split(place).length !== 2) throw new Error(`${file} has no single place for the defect: ${place}`);
  await writeFile(file, source.replace(place, `${place}${defect}`));
  return folder;
}
