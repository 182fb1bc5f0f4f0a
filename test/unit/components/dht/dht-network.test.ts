import { expect, test } from "vitest";
import { imagesOf } from "../../../../components/images.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

test("a fleet (group of peers) with the js client gets the dht-js image and more memory, and other fleets are unaffected", async () => {
  const example = await loadExample("dht", "dht.yaml");
  const fleets = [
    { name: "go", count: 2, client: "default" },
    { name: "second", count: 3, client: "js" },
  ] as const;
  const experiment = { ...example, network: { ...example.network, fleets: [...fleets], image: "example.org/dht:1" } };
  const objects = objectsOf(await sampleGraph(experiment));
  const memberOf = (set: string) => JSON.stringify(objects.get(`StatefulSet ${set}`)?.spec);
  expect(memberOf("dht-fleet-second")).toMatch(/"image":"orrery.dev\/dht-js:.*"limits":\{[^}]*"memory":"192Mi"/);
  expect(memberOf("dht-fleet-go")).toMatch(/"image":"example.org\/dht:1".*"limits":\{[^}]*"memory":"96Mi"/);
  expect(imagesOf(experiment, false)).toContain("dht-js");
  expect(imagesOf(example, false)).not.toContain("dht-js");
});

test("raises the CPU limit to match a request of more than one core", async () => {
  const example = await loadExample("dht", "dht.yaml");
  const objects = objectsOf(await sampleGraph({ ...example, network: { ...example.network, cpu: 2 } }));
  const spec = JSON.stringify(objects.get("StatefulSet dht-fleet-default")?.spec);
  expect(spec).toContain('"limits":{"cpu":"2000m"');
});
