/** The plan of a chart upgrade. It contains Secrets, so it reaches the conductor in the Secret of its run. */
import { gunzipSync, gzipSync } from "node:zlib";

export const runSecretName = (run: string): string => `run-${run}-token`;
export const chartUpgradesKey = "chart-upgrades";

interface ObjectStep {
  /** The kind and the name, for messages. */
  readonly id: string;
  /** The API path of the object's collection. */
  readonly collection: string;
  readonly name: string;
}

export type UpgradeStep =
  | (ObjectStep & { readonly action: "apply"; readonly before: object; readonly after: object })
  | (ObjectStep & { readonly action: "delete" })
  | (ObjectStep & { readonly action: "run"; readonly job: object; readonly isDeletedAfterSuccess: boolean })
  | { readonly action: "await"; readonly set: string };

export interface PlannedChartUpgrade {
  /** The index of the fault. */
  readonly index: number;
  readonly steps: readonly UpgradeStep[];
  /** See `chart.regenerated` in the evidence. */
  readonly regenerated?: readonly string[];
}

/** Serializes rendered objects for a Secret, whose size is limited. */
export const pack = (value: unknown): string => gzipSync(JSON.stringify(value)).toString("base64");
export const unpack = <Value>(text: string): Value => JSON.parse(gunzipSync(Buffer.from(text, "base64")).toString());
