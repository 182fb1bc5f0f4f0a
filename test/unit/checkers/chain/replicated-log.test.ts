import { expect, test } from "vitest";
import {
  judgeSimulated,
  loadToMs,
  plainChain,
  type SimulatedChain,
  type View,
} from "../../../support/chains/simulated-chain.ts";

/** Returns a replicated log with one position per transaction. `defect` changes what a member reports. */
function logWith(defect: (member: number, ms: number, head: number) => Partial<View> | "down" = () => ({})) {
  const log = plainChain({ isLog: true, members: 3, blockMs: 250 });
  log.view = (member, ms) => {
    const head = log.heightAt(Math.min(ms, loadToMs));
    const changes = defect(member, ms, head);
    return changes === "down" ? undefined : { head, ...changes };
  };
  return log;
}

async function outcomeOf(log: SimulatedChain) {
  const { violations = [], unknown = [], ...rest } = await judgeSimulated(log);
  return {
    ...rest,
    kinds: violations.map(({ kind }) => kind),
    texts: [...violations, ...unknown].map(({ text }) => text),
  };
}

test("a correct replicated log passes, and the report refers to entries and positions instead of blocks", async () => {
  const { verdict, texts, titles, metrics } = await judgeSimulated(logWith());
  expect([verdict, metrics.lost_entries]).toEqual(["pass", 0]);
  expect(texts).toMatchObject({
    agreement: "57 positions were compared at 3 members",
    inclusion: "of 48 acknowledged entries, none was lost",
  });
  expect(titles).toMatchObject({ agreement: "Members agree on entries", retention: "Entries stay" });
});

test("a log passes if the same position has no entry on every member", async () => {
  const log = logWith(() => ({ missingEntry: 30 }));
  log.inclusionHeights = (_, sentMs) => [log.heightAt(sentMs) + 1].map((position) => (position === 30 ? 31 : position));
  expect((await judgeSimulated(log)).verdict).toBe("pass");
});

test("a member's error message is quoted unchanged", async () => {
  const { texts } = await judgeSimulated(logWith((member, ms) => (member === 2 && ms > 9_000 ? { keeps: 20 } : {})));
  expect(texts.retention).toMatch(/requests for their entries after the load; .* position \d+: no such block$/);
});

test("a member that restarts with a shorter log and catches up causes no violation", async () => {
  const restarts = logWith((member, ms) =>
    member > 0 || ms < 2_000 || ms > 3_500 ? {} : ms < 3_000 ? "down" : { head: 3 },
  );
  expect((await outcomeOf(restarts)).texts).toEqual([]);
});

test.each([
  ["lost", "missingEntry"],
  ["replaced", "changes"],
])("a member that has %s one old entry fails the run", async (verb, defect) => {
  const { kinds, texts } = await outcomeOf(
    logWith((member, ms) => (member === 1 && ms > 9_000 ? { [defect]: 11 } : {})),
  );
  expect(kinds).toEqual(["forked-chain", "changed-final-block"]);
  expect(texts[1]).toContain(`member-1 ${verb} its entry at position 11`);
});

test("all entries count as lost if the log becomes empty on every member", async () => {
  const log = logWith((_, ms) => (ms > loadToMs - 100 ? { head: 0 } : {}));
  log.inclusionHeights = (_, sentMs) => [log.heightAt(sentMs)];
  const { kinds, metrics } = await outcomeOf(log);
  expect([kinds[0], metrics.lost_entries]).toEqual(["lost-entries", 48]);
});

test("entries beyond the end of a log that restarted from scratch also count as lost", async () => {
  const log = logWith((_, ms) =>
    ms < 11_100 ? {} : ms < 12_000 ? "down" : { head: 9, branch: { name: "new", from: 1 } },
  );
  log.inclusionHeights = (_, sentMs) => (sentMs < 11_100 ? [log.heightAt(sentMs) + 1] : []);
  const { kinds, metrics } = await outcomeOf(log);
  expect([kinds, metrics.lost_entries]).toEqual([["lost-entries", "changed-final-block"], 48]);
});

test("an acknowledged entry that appears on no member fails the run, even without an objective", async () => {
  const log = logWith();
  log.inclusionHeights = (_, sentMs) => (sentMs === 5_000 ? [] : [log.heightAt(sentMs) + 1]);
  expect((await outcomeOf(log)).texts).toEqual(["the log lost 1 of 48 acknowledged entries"]);
});

test("an entry that is appended twice fails the run", async () => {
  const log = logWith();
  log.inclusionHeights = (_, sentMs) =>
    [1, ...(sentMs === 5_000 ? [3] : [])].map((later) => log.heightAt(sentMs) + later);
  expect((await outcomeOf(log)).kinds).toEqual(["duplicate-transaction"]);
});

test("the result is unknown if entries cannot be read again after the load", async () => {
  const { kinds, texts } = await outcomeOf(logWith((member, ms) => (member === 2 && ms > 9_000 ? { keeps: 20 } : {})));
  expect([kinds, texts]).toEqual([[], [expect.stringMatching(/did not answer \d+ requests for their entries/)]]);
});
