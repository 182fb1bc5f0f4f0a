import { isDeepStrictEqual } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { loadExperiment } from "../../schema/load.ts";
import type { RenderedResource } from "../../stacks/render.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { targetNames } from "../../targets/registry.ts";
import { targetTraits } from "../../targets/registry.ts";
import { examples } from "../support/examples.ts";
import { sliceOf } from "../support/slice.ts";

/**
 * An example must produce the same resources on every deployment target as on the local one, except for the settings
 * that the target declares (its traits), such as the storage class.
 */
const otherTargets = targetNames.filter((name) => name !== "local");
/** These resources may differ: the local target runs a stub of Ceramic's anchor service, and others the real one. */
const anchors = [
  ...["network-wallet.", "network-ganache.", "network-cas."],
  "simulation-stored-data.inputs.data.network.cas.service",
];
const absent = "(absent)";

/** A value that differs between two graphs. `at` is the resource name and the nested keys, joined by dots. */
type Difference = readonly [at: string, local: unknown, here: unknown];

async function graphOn(target: string, file: string): Promise<RenderedResource[]> {
  const { experiment } = await loadExperiment(`examples/${file}`);
  return await sampleGraph(experiment, { run: "sample", target: await targetTraits(target) });
}

function differences(local: unknown, onTarget: unknown, at: string): Difference[] {
  if (isDeepStrictEqual(local, onTarget)) return [];
  if (typeof local !== "object" || typeof onTarget !== "object" || local === null || onTarget === null) {
    return [[at, local ?? absent, onTarget ?? absent]];
  }
  const child = (value: object, key: string): unknown => (value as Record<string, unknown>)[key];
  const keys = new Set([...Object.keys(local), ...Object.keys(onTarget)]);
  return [...keys].flatMap((key) => differences(child(local, key), child(onTarget, key), `${at}.${key}`));
}

describe.each(sliceOf(examples, 4))("%s", (file) => {
  let local: readonly RenderedResource[];
  beforeAll(async () => {
    local = await graphOn("local", file);
  });

  test.each(otherTargets)("the resources for target %s differ from the local ones only in the settings that the target declares", async (target) => {
    const localTraits = await targetTraits("local");
    const traits = await targetTraits(target);
    const onTarget = new Map((await graphOn(target, file)).map((resource) => [resource.urn, resource]));
    const hasIngress = traits.ingressClass !== undefined;
    const traitNames = ["storageClass", "serviceCidr", "apiServerCidr", "ingressClass"] as const;
    const declared: unknown[] = traitNames.map((key) => [localTraits[key] ?? absent, traits[key] ?? absent]);
    // Without an ingress controller, NetworkPolicies omit the entry that admits its traffic.
    if (!hasIngress) declared.push([{ namespaceSelector: {} }, absent]);
    const cidrs = (["serviceCidr", "apiServerCidr"] as const).flatMap((key) => (traits[key] === "0.0.0.0/0" ? localTraits[key] : []));

    for (const resource of local) {
      if (!hasIngress && resource.urn.includes(":Ingress::")) continue;
      // The NetworkPolicy of an exposed port admits only the controller, so it is omitted with the Ingress.
      if (!hasIngress && /:NetworkPolicy::network-ingress-.*-traffic$/.test(resource.urn)) continue;
      for (const [at, before, after] of differences(resource, onTarget.get(resource.urn), resource.name)) {
        if (anchors.some((name) => at.startsWith(name))) continue;
        // Without the entry for the controller, Racecourse admits the drivers by their labels.
        if (!hasIngress && /^network-racecourse-traffic\..*\.from\b/.test(at)) continue;
        // A NetworkPolicy rule that allows every address has no `from` or `to` field.
        if (/\.(from|to)$/.test(at) && after === absent && cidrs.some((cidr) => JSON.stringify(before).includes(cidr))) continue;
        expect(declared, at).toContainEqual([before, after]);
      }
      onTarget.delete(resource.urn);
    }
    expect([...onTarget.keys()]).toEqual([]);
  });
});
