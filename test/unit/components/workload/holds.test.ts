import { expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { holdName, podShell } from "../../../../schema/run/spec.ts";
import { systemNames } from "../../../../schema/systems/index.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";

type Pod = Readonly<Record<"containers" | "initContainers", readonly { readonly name: string }[] | undefined>>;

const graphOf = async (system: string, fields: string) => {
  const faults = `[{at: 5s, ${fields}, target: {ordinals: [1]}}]`;
  return await sampleGraph(
    (await loadExperiment(`examples/${system}.yaml`, { faults, objectives: "[]" })).experiment,
    {},
  );
};

test.each(systemNames())(
  "%s members get the init container that delays their start only if a fault needs it",
  async (system) => {
    for (const fields of ["kind: kill, for: 5s", "kind: start"]) {
      const graph = await graphOf(system, fields);
      const pods = graph.flatMap(({ inputs }) => (inputs.spec as { template?: { spec: Pod } })?.template?.spec ?? []);
      const members = pods.filter(({ containers }) => containers?.some(({ name }) => name === podShell.container));
      expect(members).not.toEqual([]);
      expect(pods.filter(({ initContainers }) => initContainers?.[0]?.name === holdName)).toEqual(members);
    }
    expect(JSON.stringify(await graphOf(system, "kind: kill"))).not.toContain(holdName);
  },
);

test("a fault that keeps a single container stopped needs permission to patch pods, but no init container", async () => {
  const podPatches = JSON.stringify({ apiGroups: [""], resources: ["pods"], verbs: ["patch"] });
  const rendered = async (fields: string) => JSON.stringify(await graphOf("custom", fields));
  const withDowntime = await rendered("kind: kill, container: member, for: 5s");
  expect(withDowntime).toContain(podPatches);
  expect(withDowntime).not.toContain(holdName);
  expect(await rendered("kind: kill, container: member")).not.toContain(podPatches);
  expect(await rendered("kind: kill, for: 5s")).not.toContain(podPatches);
});
