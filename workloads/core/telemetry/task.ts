import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Connector } from "../connector.ts";

/** The sender, and the start of its measure phase. */
export interface TelemetryTask {
  readonly spec: RunSpec & { readonly telemetry: NonNullable<RunSpec["telemetry"]> };
  readonly worker: number;
  readonly pod: string;
  readonly node: string;
  readonly requests: NonNullable<Connector["requests"]>;
  /** Start of the measure phase, µs since 1970. */
  readonly measureUs: number;
}
