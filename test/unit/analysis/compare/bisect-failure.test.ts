import { expect, test } from "vitest";
import { bisectFailure, InvalidBisection, type VersionVerdict } from "../../../../analysis/compare/bisect-failure.ts";

/** Bisects versions that are given as the verdicts of their runs. The last verdict of a version repeats. */
function bisectVerdicts(versions: readonly string[], runs = 1, slots = 1) {
  const queues = new Map(versions.map((verdicts, index) => [`v${index}`, verdicts.split(" ")]));
  const runVersion = async (version: string) => {
    const queue = queues.get(version) ?? [];
    return { run: version, verdict: queue.length > 1 ? queue.shift() : queue[0], reason: "" } as VersionVerdict;
  };
  return bisectFailure([...queues.keys()], runVersion, { runs, slots: () => slots });
}

test.each([1, 2, 3, 4])("finds version %i as the first of five that fails, in four runs", async (first) => {
  const result = await bisectVerdicts([0, 1, 2, 3, 4].map((index) => (index < first ? "pass" : "fail")));
  expect(result).toMatchObject({ outcome: "found", among: [`v${first}`] });
  expect(result.steps.map(({ runs }) => runs)).toEqual([1, 1, 1, 1]);
});

test.each([
  [["pass", "invalid pass", "fail"], "found", ["v2"]],
  [["pass", "invalid fail", "fail"], "found", ["v1"]],
  [["pass", "invalid", "fail"], "narrowed", ["v1", "v2"]],
  [["pass", "pass", "invalid"], "inconclusive", ["v1", "v2"]],
  [["pass", "pass", "invalid pass"], "none", []],
])("invalid runs decide nothing: %j is %s", async (versions, outcome, among) => {
  expect(await bisectVerdicts(versions)).toMatchObject({ outcome, among });
});

test.each([2, 3, 8, 30])("%i slots find the same version as one", async (slots) => {
  for (let first = 1; first < 17; first += 1) {
    const versions = Array.from({ length: 17 }, (_, index) => (index < first ? "pass" : "fail"));
    expect(await bisectVerdicts(versions, 1, slots)).toMatchObject({ outcome: "found", among: [`v${first}`] });
  }
});

test("three slots divide the range into quarters, and a later pass does not hide a failure", async () => {
  const { steps, among } = await bisectVerdicts("pass pass fail fail pass fail fail fail fail".split(" "), 1, 3);
  expect([steps.map(({ version }) => version).join(), among]).toEqual(["v0,v8,v2,v4,v6,v1", ["v2"]]);
});

test("more runs find a rare failure", async () => {
  expect(await bisectVerdicts(["pass", "pass pass fail", "fail"], 3)).toMatchObject({ among: ["v1"] });
});

test.each(["fail", "invalid"])("blames no version if the verdict of the good one is %s", async (verdict) => {
  await expect(bisectVerdicts([verdict, "fail", "fail"])).rejects.toThrow(InvalidBisection);
});
