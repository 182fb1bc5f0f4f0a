import type { FaultEvidence, RunSpec } from "../../../schema/run/spec.ts";
import type { RecoverySettings } from "../../shared/liveness/settings.ts";
import type { Timeline } from "../../shared/liveness/timeline.ts";

/** The settings and times of a run, which the recorder and the judge share. */
export interface ServiceContext {
  readonly spec: RunSpec;
  readonly settings: RecoverySettings;
  readonly timeline: Timeline;
  readonly faults: readonly FaultEvidence[];
}
