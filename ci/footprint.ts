import type { Footprint } from "../schema/results/preview.ts";
import type { RenderedResource } from "../stacks/render.ts";
import { resourceRequirementsOf, sum } from "../targets/preflight/resource-requirements.ts";

/** Sums the resources that the Kubernetes objects of a graph request when all of them are running. */
export function footprintOf(graph: readonly RenderedResource[]): Footprint {
  const objects = graph.filter((resource) => resource.type.startsWith("kubernetes:"));
  const { pods, volumes } = resourceRequirementsOf(objects);
  return {
    objects: objects.length,
    pods: pods.length,
    cpu: sum(pods.map((pod) => pod.cpu)),
    memory: sum(pods.map((pod) => pod.memory)),
    storage: sum(volumes),
  };
}
