import type { Footprint, Preview, ResourceChange, StackPreview } from "../schema/results/preview.ts";
import { previewVersion } from "../schema/results/preview.ts";
import type { ChangeSet } from "./changes.ts";
import { footprintOf } from "./footprint.ts";
import type { ReplacingFields } from "./force-new.ts";
import { diffGraphs } from "./graph-diff.ts";
import type { StackGraph } from "./graphs.ts";

/** One stack before and after a change. */
export interface StackChange extends Omit<StackGraph, "graph"> {
  /** Graph at the base commit; absent where the stack is new. */
  readonly before?: StackGraph["graph"];
  /** Graph of the change; absent where the stack is removed. */
  readonly after?: StackGraph["graph"];
  /** Changes the engine announced; they replace the difference of the graphs. */
  readonly engine?: readonly ResourceChange[];
  /** Price per hour, for targets that have one. */
  readonly costPerHour?: ((asked: Footprint) => number) | undefined;
}

/** The preview of a pull request: every stack that would change, and the images that would be built anew. */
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
