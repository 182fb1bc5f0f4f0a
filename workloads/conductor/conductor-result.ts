import { withLinkList } from "../../schema/links/link-set.ts";
import { type ConductorResult, conductorResultSchema, conductorResultVersion } from "../../schema/results/run-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { RunState } from "./result-store.ts";

/** The observations that are complete only at the end of a run. */
export type FinalObservations = Pick<
  ConductorResult,
  "members" | "network" | "logs" | "replays" | "memory" | "emptiedPods" | "connector" | "outages"
>;

/** Returns the content of conductor.json. */
export function conductorResultOf(
  { run }: RunSpec,
  { startAtMs, workers, faults, upgradesBeforeLoad, endedInWarmUp }: RunState,
  seen: FinalObservations,
  connectorExceptions: Readonly<NonNullable<ConductorResult["connectorExceptions"]>>,
): ConductorResult {
  return conductorResultSchema.parse({
    schema: conductorResultVersion,
    run,
    startAtMs,
    workers: workers.map((worker, index) => ({ index, ...worker })),
    faults: faults.map(withLinkList),
    ...(upgradesBeforeLoad.length > 0 && { upgradesBeforeLoad }),
    ...seen,
    ...(endedInWarmUp !== undefined && { endedInWarmUp }),
    ...(connectorExceptions.length > 0 && { connectorExceptions }),
  });
}
