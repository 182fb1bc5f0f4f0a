import { expect, test } from "vitest";
import { trackedWriters } from "../../../../checkers/delivery/reports.ts";
import { checkDurability } from "../../../../checkers/durability/read-back.ts";
import { readBackSummaryText } from "../../../../checkers/durability/text.ts";
import { durabilityOf } from "../../../../checkers/durability/totals.ts";
import { WriteLog } from "../../../../checkers/durability/write-log.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

/** Reads keys back from 1,000 members in at most two rounds. */
async function readBack(has: (key: string, member: number) => boolean, keys = 200) {
  const log = new WriteLog();
  for (let key = 0; key < keys; key += 1)
    log.add(`k${key}`, { value: "v", startUs: 0, acknowledgedUs: 1, settledUs: 1 });
  let reads = 0;
  let timePassed = 0;
  const read = async (key: string, member: number | null) => {
    reads += 1;
    return has(key, member ?? 0) ? "v" : null;
  };
  const pause = async () => {
    timePassed += 0.6;
  };
  const members = Array.from({ length: 1_000 }, (_, ordinal) => ordinal);
  const { result } = await checkDurability(
    log,
    { members, read },
    { run: "r", random: seededRandom(1), timePassed: () => timePassed, pause },
  );
  return {
    reads,
    ...result,
    totals: durabilityOf([{ result: { durability: result } as WorkerResult }]) ?? expect.fail(),
  };
}

test("reads each key from a sample of members, covers every member and states the sample size in the summary", async () => {
  const { reads, members = [], totals } = await readBack(() => true);
  expect(reads).toBe(200 * 20);
  expect(new Set(members.map(({ keys }) => keys))).toEqual(new Set([4]));
  expect(readBackSummaryText(totals)).toContain("each key was read from 20 of 1,000 members in rotation");
});

test("with few keys, increases the sample so that every member is still read", async () => {
  expect(await readBack((_, member) => member !== 617, 5)).toMatchObject({ membersPerKey: 600, missing: 3, lost: 0 });
});

test("detects a member that has lost its data", async () => {
  const { members = [], lost } = await readBack((_, member) => member !== 617);
  expect([lost, members.filter(({ lacks }) => lacks > 0)]).toEqual([0, [{ ordinal: 617, keys: 4, lacks: 4 }]]);
});

test("counts a write as lost only if no member has it, including members outside the sample", async () => {
  expect(await readBack((key, member) => key !== "k7" || member === 999)).toMatchObject({ lost: 0, missing: 1 });
  expect(await readBack((key) => key !== "k7")).toMatchObject({ lost: 1, missing: 0 });
});

test("tracks the writes of every peer up to 200 peers, and of a sample of peers in larger networks", () => {
  expect([20, 200, 1_000].map((length) => trackedWriters(Array.from({ length })).length)).toEqual([20, 200, 40]);
});
