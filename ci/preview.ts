import type { ReplacingFields } from "../pulumi-internals/force-new.ts";
import type { Footprint, Preview, ResourceChange, StackPreview } from "../schema/results/preview.ts";
import { previewVersion } from "../schema/results/preview.ts";
import type { ChangeSet } from "./changes.ts";
import { footprintOf } from "./footprint.ts";
import { diffGraphs } from "./graph-diff.ts";
import type { StackGraph } from "./stack-graph.ts";

/** One stack before and after a change. */
export interface StackChange extends Omit<StackGraph, "graph"> {
  /** The graph at the base commit. Absent if the stack is new. */
  readonly before?: StackGraph["graph"];
  /** The graph after the change. Absent if the stack is removed. */
  readonly after?: StackGraph["graph"];
  /** The changes reported by `pulumi preview`. If present, they are used instead of the diff of the two graphs. */
  readonly engine?: readonly ResourceChange[];
  /** Returns the price per hour, for targets that cost money. */
  readonly costPerHour?: ((footprint: Footprint) => number) | undefined;
}

/** Builds the preview of a pull request: every stack that would change, and the images that would be rebuilt. */
export async function previewOf(
  changes: ChangeSet,
  stacks: readonly StackChange[],
  replacingFields: ReplacingFields,
  images: Preview["images"] = [],
): Promise<Preview> {
  const previews = await Promise.all(stacks.map((stack) => stackPreview(stack, replacingFields)));
  const differs = (stack: StackPreview) => stack.changes.length > 0 || stack.error !== undefined;
  return {
    schema: previewVersion,
    base: changes.base,
    head: changes.head,
    stacks: previews.filter(differs),
    unchanged: previews.filter((stack) => !differs(stack)).map(({ stack }) => stack),
    images,
  };
}

async function stackPreview(change: StackChange, replacingFields: ReplacingFields): Promise<StackPreview> {
  const { stack, experiment, target, data = [], engine, error, costPerHour } = change;
  const changes =
    error === undefined ? (engine ?? (await diffGraphs(change.before ?? [], change.after ?? [], replacingFields))) : [];
  const [before = null, after = null] = [change.before, change.after].map((graph) => graph && footprintOf(graph));
  return {
    stack,
    experiment,
    target,
    source: engine === undefined ? "graphs" : "engine",
    ...(error === undefined ? {} : { error: error.slice(0, 5_000) }),
    changes: [...changes],
    data: [...data],
    before,
    after,
    ...(costPerHour === undefined
      ? {}
      : { costPerHour: { before: before && costPerHour(before), after: after && costPerHour(after) } }),
  };
}
