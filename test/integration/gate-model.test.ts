/** Checks the release gate against a model, with Pulumi's real engine and a simulated cluster. See test/support/gate. */

import { expect, test } from "vitest";
import { exec } from "../../toolchain/exec.ts";
import { describeExtended } from "../support/extended.ts";
import { holes } from "../support/gate/holes.ts";
import type { Step } from "../support/gate/steps.ts";
import { isFullLength, testSeed } from "../support/level.ts";

const timeout = isFullLength ? 14_400_000 : 1_800_000;
const sequences = isFullLength ? 100 : 2;
const processes = 2;

async function runModel(...args: string[]) {
  const { code, stdout, stderr } = await exec(
    process.execPath,
    ["--import", "./test/support/gate/replace-modules.ts", "test/support/gate/sequences.ts", ...args],
    { timeoutMs: timeout },
  );
  expect(code, stderr).toBe(0);
  return { ...JSON.parse(stdout), details: stderr };
}

test(`in ${sequences} random sequences, only content that has passed is released, and no run is repeated`, {
  timeout,
}, async () => {
  const length = sequences / processes;
  const parts = await Promise.all(
    Array.from({ length: processes }, (_, index) => runModel(String(testSeed + index * length), String(length))),
  );
  for (const { violations, details } of parts) expect(violations, details).toEqual({});
  const total = (name: string): number => parts.reduce((sum, counts) => sum + counts[name], 0);
  expect(total("releases")).toBeGreaterThanOrEqual(sequences);
  if (isFullLength)
    for (const name of ["failures", "heldBack", "interruptions"]) expect(total(name)).toBeGreaterThan(15);
});

test("the model finds each hole that is put back", async () => {
  const found = Object.keys(holes).map((title) => [title, expect.stringMatching(/^untested content: release-/)]);
  expect((await runModel("holes", "open")).violations).toEqual(Object.fromEntries(found));
});

const editedFile = { byHand: "file", command: "refresh" } as const;
const sequencesWithEdits: Record<string, Step[]> = {
  "is skipped by the update": [{}, editedFile, { set: { trigger: 1 }, select: "exclude files" }, {}],
  "is undone before the update that runs": [{}, editedFile, {}, { set: { trigger: 1 } }],
};

test.for(Object.entries(sequencesWithEdits))(
  "no run tests a file that was edited, refreshed, and %s",
  async ([, steps]) => {
    const { violations, details, passes } = await runModel(JSON.stringify(steps));
    expect(violations, details).toEqual({});
    expect(passes).toBe(2);
  },
);

test("nothing is released that `ignoreChanges` has kept from the members", async () => {
  const steps: Step[] = [
    {},
    { set: { build: "bad" }, ignore: "image" },
    { set: { build: "good", file: "bad" }, ignore: "files" },
    { set: { file: "good-2" } },
  ];
  const { violations, details, passes } = await runModel(JSON.stringify(steps));
  expect(violations, details).toEqual({});
  expect(passes).toBe(2);
});

test("nothing is released that was built during the update", async () => {
  const steps: Step[] = [{ rebuildsAt: "load" }, { set: { build: "good-2" }, rebuildsAt: 1 }, {}];
  const { violations, details, passes } = await runModel(JSON.stringify(steps));
  expect(violations, details).toEqual({});
  expect(passes).toBe(2);
});

describeExtended("without the holes", () => {
  test("the same steps break no rule", async () => {
    const { violations, details } = await runModel("holes", "closed");
    expect(violations, details).toEqual({});
  });
});
