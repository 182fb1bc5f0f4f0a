import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Connector } from "../connector.ts";

/** Identifies the worker that exports telemetry, and when its measure phase starts. */
export interface TelemetryTask {
  readonly spec: RunSpec & { readonly telemetry: NonNullable<RunSpec["telemetry"]> };
  readonly worker: number;
  readonly pod: string;
  readonly node: string;
  readonly requests: NonNullable<Connector["requests"]>;
  /** The start of the measure phase, in µs since the Unix epoch. */
  readonly measureUs: number;
}
