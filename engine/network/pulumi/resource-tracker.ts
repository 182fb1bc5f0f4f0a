import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { Reporter } from "../../events.ts";

/** Returns an engine event handler that shows which resources are in progress. */
export function resourceTracker(reporter: Reporter): (event: EngineEvent) => void {
  const pending = new Map<string, string>();
  let done = 0;
  return ({ resourcePreEvent, resOutputsEvent, resOpFailedEvent }) => {
    const before = resourcePreEvent?.metadata;
    if (before !== undefined && before.op !== "same") {
      pending.set(before.urn, `${operationLabels[before.op] ?? before.op} ${before.urn.split("::").at(-1)}`);
    }
    const after = resOutputsEvent?.metadata ?? resOpFailedEvent?.metadata;
    if (after !== undefined && pending.delete(after.urn)) done += 1;
    const current = [...pending.values()].at(-1);
    if (current !== undefined) reporter.live(`resources: ${done} done, ${pending.size} in progress: ${current}`);
  };
}

const operationLabels: Readonly<Record<string, string>> = {
  create: "creating",
  update: "updating",
  delete: "deleting",
  replace: "replacing",
  "create-replacement": "creating",
  "delete-replaced": "deleting",
};
