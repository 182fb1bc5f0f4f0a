import { expect, test } from "vitest";
import { checkDurability } from "../../../../checkers/durability/read-back.ts";
import { convergenceEvidenceText } from "../../../../checkers/durability/text.ts";
import { durabilityOf } from "../../../../checkers/durability/totals.ts";
import { WriteLog } from "../../../../checkers/durability/write-log.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { type Endpoint, membersWithoutReads, readBackPods } from "../../../../schema/run/spec.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

const endpoints: Endpoint[] = [
  { group: "member", ordinal: 0, pod: "member-0", url: "" },
  { group: "replica", ordinal: 1, groupOrdinal: 0, pod: "member-replica-0", url: "" },
  { group: "proxy", ordinal: 2, groupOrdinal: 0, pod: "member-proxy-0", url: "" },
];
const spec = { endpoints, readBackFrom: ["replica"] };

/** Reads ten keys back from a network whose replica has all of them. */
async function readBack(isAtMember: (key: string) => boolean) {
  const log = new WriteLog();
  for (let key = 0; key < 10; key += 1) log.add(`k${key}`, { value: "v", startUs: 0, acknowledgedUs: 1, settledUs: 1 });
  let timePassed = 0;
  const pause = async () => {
    timePassed += 0.6;
  };
  const members = readBackPods(spec).map(({ ordinal }) => ordinal);
  const { result } = await checkDurability(
    log,
    { members, read: async (key, member) => (member === 1 || isAtMember(key) ? "v" : null) },
    { run: "r", random: seededRandom(1), timePassed: () => timePassed, pause, unconfirmed: membersWithoutReads(spec) },
  );
  return durabilityOf([{ result: { durability: result } as WorkerResult }], endpoints) ?? expect.fail();
}

test("a member is read back even if only a group receives reads, and the group's pods are not called members", async () => {
  const totals = await readBack((key) => key !== "k3");
  expect(totals).toMatchObject({ lost: 0, missing: 1 });
  expect(convergenceEvidenceText(totals)).toBe("10 keys were compared at 1 member and 1 other pod");
});

test("a member that has no value for any key may not support the read, and is left out", async () => {
  const totals = await readBack(() => false);
  expect(totals).toMatchObject({ lost: 0, missing: 0 });
  expect(convergenceEvidenceText(totals)).toBe("10 keys were compared at 1 pod");
});
