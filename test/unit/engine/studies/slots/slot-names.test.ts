import { expect, test } from "vitest";
import { markedExperiment, markUncollected } from "../../../../../engine/run/journal/uncollected.ts";
import { inSlot, slotName } from "../../../../../engine/studies/slots/slot-names.ts";
import { whyAlone } from "../../../../../engine/studies/slots/slot-sizing.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { temporaryFolder } from "../../../../support/toolchain.ts";

const etcd = await loadExperiment("examples/custom.yaml");

test("long names stay valid and distinct", () => {
  const names = ["b", "c"].flatMap((last) => [2, 100].map((slot) => slotName("a".repeat(39) + last, slot)));
  expect(new Set(names).size).toBe(4);
  expect(names.map(({ length }) => length)).toEqual([40, 40, 40, 40]);
});

test("the settings of a slot's stack describe its copy to plain pulumi", async () => {
  const { experiment, files, changes } = inSlot(etcd, 2);
  expect(experiment.name).toBe("etcd-slot-2");
  expect((await loadExperiment(files, changes)).experiment).toEqual(experiment);
});

test("an interrupted run is found under the experiment's name, and collected from its slot", async () => {
  const results = await temporaryFolder();
  await markUncollected(results, inSlot(etcd, 3), "20260115-120000");
  expect((await markedExperiment(results, "etcd", "20260115-120000"))?.experiment.name).toBe("etcd-slot-3");
});

test.each([
  [{ faults: "[{at: 5s, kind: kill, target: {node: {of: 0}}}]" }, "a fault targets a node"],
  [{ "network.env.PEER": "member-0.member.orrery-etcd.svc" }, "an address in the namespace"],
  [{ "network.nodeSelectorTerms": "[{matchExpressions: [{key: pool, operator: Exists}]}]" }, "the selected nodes"],
])("an experiment with %j runs alone", async (changes, reason) => {
  expect(whyAlone(etcd, "auto")).toBeUndefined();
  expect(whyAlone(await loadExperiment(etcd.files, changes), "auto")).toContain(reason);
});
