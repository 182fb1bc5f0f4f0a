import { isDeepStrictEqual } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { loadExperiment } from "../../schema/load.ts";
import type { RenderedResource } from "../../stacks/render.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { targetNames } from "../../targets/registry.ts";
import { targetTraits } from "../../targets/registry.ts";
import { examples } from "../support/examples.ts";

/** Every example is tried on every target: its graph is that of local but for what the target declares. */
const others = targetNames.filter((name) => name !== "local");
/** They run upstream's anchor service where images can be pulled, and a stand-in on local. */
const anchors = [
  ...["network-wallet.", "network-ganache.", "network-cas."],
  "simulation-stored-data.inputs.data.network.cas.service",
];
const absent = "(absent)";

/** A value of the graph that is another one elsewhere: name of the resource and the keys below it, joined by dots. */
type Difference = readonly [at: string, local: unknown, here: unknown];

async function graphOn(target: string, file: string): Promise<RenderedResource[]> {
  const { experiment } = await loadExperiment(`examples/${file}`);
  return await sampleGraph(experiment, { run: "sample", target: await targetTraits(target) });
}

function differences(local: unknown, here: unknown, at: string): Difference[] {
  if (isDeepStrictEqual(local, here)) return [];
  if (typeof local !== "object" || typeof here !== "object" || local === null || here === null) {
    return [[at, local ?? absent, here ?? absent]];
  }
  const child = (value: object, key: string): unknown => (value as Record<string, unknown>)[key];
  const keys = new Set([...Object.keys(local), ...Object.keys(here)]);
  return [...keys].flatMap((key) => differences(child(local, key), child(here, key), `${at}.${key}`));
}

describe.each(examples)("%s", (file) => {
  let local: readonly RenderedResource[];
  beforeAll(async () => {
    local = await graphOn("local", file);
  });

  test.each(others)("on %s differs from local in what the target declares only", async (target) => {
    const ours = await targetTraits("local");
    const traits = await targetTraits(target);
    const here = new Map((await graphOn(target, file)).map((resource) => [resource.urn, resource]));
    const isServed = traits.ingressClass !== undefined;
    const traitNames = ["storageClass", "serviceCidr", "apiServerCidr", "ingressClass"] as const;
    const declared: unknown[] = traitNames.map((key) => [ours[key] ?? absent, traits[key] ?? absent]);
    if (!isServed) declared.push([{ namespaceSelector: {} }, absent]); // nothing comes in that serves Ingresses
    const cidrs = (["serviceCidr", "apiServerCidr"] as const).flatMap((key) => (traits[key] === "0.0.0.0/0" ? ours[key] : []));

    for (const resource of local) {
      if (!isServed && resource.urn.includes(":Ingress::")) continue;
      for (const [at, before, after] of differences(resource, here.get(resource.urn), resource.name)) {
        if (anchors.some((name) => at.startsWith(name))) continue;
        // A rule that allows every address names no peers.
        if (/\.(from|to)$/.test(at) && after === absent && cidrs.some((cidr) => JSON.stringify(before).includes(cidr))) continue;
        expect(declared, at).toContainEqual([before, after]);
      }
      here.delete(resource.urn);
    }
    expect([...here.keys()]).toEqual([]);
  });
});
