import { expect, test } from "vitest";
import { parseExperiment } from "../../../../schema/load.ts";

const parse = (rest: string) =>
  parseExperiment(
    `schema: orrery/v1
name: x
network: {system: quorum}
workload: {operations: {transfer: 1}, arrival: {rate: 10/s}, phases: {measure: 60s}}
${rest}`,
    "x.yaml",
  ).experiment;
const pause = (at: string, duration = "10s") => `{at: ${at}, for: ${duration}, kind: pause, target: {ordinals: [0]}}`;

test("a block-triggered fault without a `by` deadline gets one that leaves time to run the fault and measure its effect", () => {
  const { faults, actions } = parse(`faults: [${pause("{height: 20}")}, ${pause("{blocks: 5, by: 9s}")}]
actions: [{at: {blocks: 3}, request: {target: {ordinals: [0]}, post: /}}]`);
  expect([...faults, ...actions]).toMatchObject([
    { at: 45_000, when: { height: 20 } },
    { at: 9_000, when: { blocks: 5 } },
    { at: 55_000, when: { blocks: 3 } },
  ]);
});

test("allows several faults on one member if they start at different block heights, or one at a height and one at a time", () => {
  const { faults } = parse(`faults: [${["{height: 20}", "{height: 40}", "45s"].map((at) => pause(at))}]`);
  expect(faults.map(({ at }) => at)).toEqual([45_000, 45_000, 45_000]);
});

test.each([
  [`${pause("{height: 20, by: 5s}")}, ${pause("{height: 20}")}`, "the same member is hit by faults[0]"],
  [pause("{height: 20, by: 55s}"), "nothing would be measured after it"],
  [pause("{height: 20, blocks: 3}"), "a fault starts at"],
  [pause("{height: 0}"), "faults[0].at.height"],
])("rejects %s", (faults, message) => {
  expect(() => parse(`faults: [${faults}]`)).toThrow(message);
});
