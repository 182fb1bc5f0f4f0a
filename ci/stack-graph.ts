import type { DataChange } from "../schema/results/preview.ts";
import type { RenderedResource } from "../stacks/render.ts";

/** The resources of a stack, or the error that prevented rendering them. */
export interface StackGraph {
  readonly stack: string;
  /** The experiment file, relative to the project. For a stack without an experiment, this is its Pulumi program. */
  readonly experiment: string;
  readonly target: string;
  readonly graph?: readonly RenderedResource[] | undefined;
  /** The changes that affect the data stored by the deployed stack. */
  readonly data?: readonly DataChange[] | undefined;
  readonly error?: string | undefined;
}

export const isSameStack = (one: StackGraph) => (other: StackGraph) =>
  one.experiment === other.experiment && one.target === other.target && ownStackOf(one) === ownStackOf(other);

/** A program can have several stacks on one target. They are named `<project>/<stack>`. */
const ownStackOf = ({ stack }: StackGraph) => stack.split("/")[1];
