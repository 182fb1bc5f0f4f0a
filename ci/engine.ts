import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import { defaultsField } from "../pulumi-internals/state-fields.ts";
import type { ResourceChange } from "../schema/results/preview.ts";
import type { RenderedResource } from "../stacks/render.ts";
import { changeOf } from "./graph-diff.ts";

type Step = NonNullable<EngineEvent["resourcePreEvent"]>["metadata"];

/**
 * The Pulumi engine steps that count as changes. A replacement counts once: its separate create and delete steps are
 * ignored.
 */
const changeKinds: Readonly<Record<string, ResourceChange["kind"]>> = {
  create: "create",
  update: "update",
  replace: "replace",
  delete: "delete",
};

/** Extracts the planned changes from the engine events of `pulumi preview`. Secret values are already masked. */
export function engineChanges(events: readonly EngineEvent[]): ResourceChange[] {
  return events.flatMap(({ resourcePreEvent }) => {
    const step = resourcePreEvent?.metadata;
    const kind = step === undefined ? undefined : changeKinds[step.op];
    if (step === undefined || kind === undefined || !isProviderResource(step)) {
      return [];
    }
    const because = kind === "replace" ? replacementCauses(step) : [];
    return [changeOf(kind, stateOf(step, step.old?.inputs), stateOf(step, step.new?.inputs), because)];
  });
}

const isProviderResource = ({ type }: Step) => type.includes(":") && !/^(pulumi|orrery):/.test(type);

function replacementCauses(step: Step): string[] {
  const detailed = Object.entries(step.detailedDiff ?? {})
    .filter(([, { diffKind }]) => diffKind.endsWith("-replace"))
    .map(([path]) => path);
  return detailed.length > 0 ? detailed : (step.keys ?? []);
}

function stateOf(step: Step, inputs: unknown): RenderedResource | undefined {
  if (typeof inputs !== "object" || inputs === null) {
    return undefined;
  }
  const name = step.urn.split("::").at(-1) ?? step.urn;
  return {
    type: step.type,
    name,
    urn: step.urn,
    custom: true,
    inputs: withoutDefaults(inputs),
    secrets: [],
  };
}

/** Removes the keys that the engine adds to mark default values. */
const withoutDefaults = (inputs: object): RenderedResource["inputs"] =>
  JSON.parse(JSON.stringify(inputs, (key, value) => (key === defaultsField ? undefined : value)));
