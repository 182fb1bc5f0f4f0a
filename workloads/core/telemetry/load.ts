import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Connector } from "../connector.ts";
import type { TelemetryTask } from "./task.ts";
import type { Telemetry } from "./telemetry.ts";

/** Starts exporting telemetry. Returns undefined if the run has telemetry disabled. */
export type StartTelemetry = (measureUs: number) => Telemetry | undefined;

/** Lazily imports the telemetry code and the OpenTelemetry SDK, only if the run has telemetry enabled. */
export async function loadTelemetry(
  spec: RunSpec,
  { worker, pod, node }: Pick<TelemetryTask, "worker" | "pod" | "node">,
  { requests = {} }: Connector,
): Promise<StartTelemetry> {
  const { telemetry } = spec;
  if (telemetry === undefined) {
    return () => undefined;
  }
  const { startTelemetry } = await import("./telemetry.ts");
  return (measureUs) => startTelemetry({ spec: { ...spec, telemetry }, worker, pod, node, requests, measureUs });
}
