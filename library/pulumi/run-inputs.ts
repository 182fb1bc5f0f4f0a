import type * as pulumi from "@pulumi/pulumi";
import type { DriftPolicy } from "../../engine/session.ts";
import type { RunChanges } from "../network-types.ts";
import type { Network } from "./network.ts";
import type { VerdictOptions } from "./verdict.ts";

/** The arguments of a `Run`. */
export interface RunInputs extends VerdictOptions {
  /** The network to test. */
  readonly network: Network;
  /** Replaces the experiment's faults. The network is prepared for them, so they cannot depend on its outputs. */
  readonly faults?: pulumi.Input<RunChanges["faults"]>;
  /** Replaces the experiment's actions, such as upgrades. They cannot depend on the network's outputs either. */
  readonly actions?: pulumi.Input<RunChanges["actions"]>;
  /** Replaces the experiment's objectives. */
  readonly objectives?: pulumi.Input<RunChanges["objectives"]>;
  /** Replaces single fields of the experiment's workload, such as `phases`. */
  readonly workload?: pulumi.Input<RunChanges["workload"]>;
  /** Any values whose change starts a new run. */
  readonly triggers?: pulumi.Input<readonly pulumi.Input<unknown>[]>;
  /** `restore` undoes the changes that were made by hand in the cluster, and `allow` states them in the verdict. @default the run is refused */
  readonly drift?: DriftPolicy;
  /** If true, each run starts on a new network, with empty volumes or from its saved network. The earlier data is deleted. @default false */
  readonly fresh?: boolean;
  /** If true, a pass removes the members and their volumes. It needs `fresh`. @default false */
  readonly removeAfterPass?: boolean;
}

export const runArguments = {
  network: true,
  faults: true,
  actions: true,
  objectives: true,
  workload: true,
  triggers: true,
  drift: true,
  fresh: true,
  removeAfterPass: true,
  requirePass: true,
  results: true,
} as const;
