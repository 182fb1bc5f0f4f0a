import { expect, test } from "vitest";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

test("raises the CPU limit to the request if peers request more than one core", async () => {
  const example = await loadExample("mesh", "mesh.yaml");
  const objects = objectsOf(await sampleGraph({ ...example, network: { ...example.network, cpu: 2 } }));
  const spec = JSON.stringify(objects.get("StatefulSet mesh")?.spec);
  expect(spec).toContain('"limits":{"cpu":"2000m"');
});
