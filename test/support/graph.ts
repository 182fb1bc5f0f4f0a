import type { RenderedResource } from "../../stacks/render.ts";

/** Returns the Kubernetes objects of a graph, keyed by `Kind name`. */
export function objectsOf(graph: readonly RenderedResource[]): Map<string, Record<string, unknown>> {
  const objects = graph.filter((resource) => resource.type.startsWith("kubernetes:"));
  return new Map(
    objects.map(({ inputs }) => {
      const metadata = inputs.metadata as { readonly name?: string } | undefined;
      return [`${String(inputs.kind)} ${metadata?.name ?? "(auto-named)"}`, { ...inputs }];
    }),
  );
}

/** The resource requests of the shell container in every member's pod, in cores and bytes. */
export const shell = { cpu: 0.001, memory: 8 * 2 ** 20 };
