import { expect, test } from "vitest";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { resourceRequirementsOf, sum } from "../../../../targets/preflight/resource-requirements.ts";
import { loadExample } from "../../../support/experiments.ts";
import { shell } from "../../../support/graph.ts";

const gibi = 2 ** 30;
const requirements = resourceRequirementsOf(
  await sampleGraph(await loadExample("ceramic", "ceramic-10.yaml"), { run: "sample" }),
);

test("the requirements of ten peers include the requests of all their containers and volumes", () => {
  const byWorkload = Object.groupBy(requirements.pods, (pod) => pod.workload);
  const large = byWorkload["StatefulSet large"];
  const small = byWorkload["StatefulSet small"];
  expect([large?.length, small?.length]).toEqual([3, 7]);
  expect(large?.[0]?.cpu).toBeCloseTo(0.6 + shell.cpu);
  expect(large?.[0]).toMatchObject({ memory: 1.25 * gibi + shell.memory });
  expect(small?.[0]?.cpu).toBeCloseTo(0.3 + shell.cpu);
  expect(small?.[0]).toMatchObject({ memory: 0.75 * gibi + shell.memory });
  const sizes = requirements.volumes.filter((bytes) => bytes === gibi || bytes === 10 * gibi);
  expect(sum(sizes)).toBe((3 * 2 * 10 + 7 * 2 + 1) * gibi); // One volume holds the results.
});

test("ten peers need between 4 and 8 cores, and between 8 and 16 GiB of memory", () => {
  const cpu = sum(requirements.pods.map((pod) => pod.cpu));
  const memory = sum(requirements.pods.map((pod) => pod.memory));
  expect([cpu > 4, cpu <= 8, memory > 8 * gibi, memory <= 16 * gibi]).toEqual([true, true, true, true]);
});
