/** The inputs of the checks before a deployment. Each entry point provides them in the same form. */

import type { TargetConnection } from "../../../components/cluster-target.ts";
import type { DeploymentPlan } from "../../../components/plan.ts";
import type { DataChange } from "../../../schema/results/preview.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import type { ExperimentStack } from "../../network/pulumi/stack.ts";
import type { DriftPolicy, Session } from "../../session.ts";
import type { ChosenTarget } from "../prepare/target.ts";

/**
 * `command` stands for the `orrery` command and the library's functions. `update` and `preview` stand for `pulumi up` and
 * `pulumi preview` of a program with a `Network` or a `Simulation`. `orrery preview` is a preview too.
 * `mocks` stands for such a program in a unit test or in `orrery ci preview`.
 */
export type Caller = "command" | "update" | "preview" | "mocks";

/** The network that an earlier deployment has left, and that this one is going to keep. */
export interface KeptNetwork {
  /** The effects of the plan on the stored data. */
  readonly changes: readonly DataChange[];
  members(): Promise<readonly Endpoint[]>;
  /** Says how to apply a change by starting a new network. It follows the word "or" in an error. */
  readonly newNetworkAdvice: string;
}

/** A deployment that has not changed anything yet. */
export interface Proposal extends Session {
  readonly caller: Caller;
  readonly chosen: ChosenTarget;
  readonly plan: DeploymentPlan;
  /** The experiment file, which errors name. */
  readonly file?: string | undefined;
  /** Undefined if the deployment creates a new network. */
  readonly kept: KeptNetwork | undefined;
  /** True if the caller fills the volumes itself, so that Orrery does not read their initial data. */
  readonly fillsVolumes?: boolean;
  /** Returns the cluster if it is already running. It never starts one. */
  findCluster(): Promise<TargetConnection | undefined>;
}

/** A proposal whose cluster is running and has the images. */
export interface ProposalOnCluster extends Proposal {
  readonly connection: TargetConnection;
  /** True if the stack has created the experiment's namespace. */
  readonly ownsNamespace: boolean;
  /** True if the cluster also needs the capacity for the drivers of a run. */
  readonly hasDrivers: boolean;
  /** Further plans that the caller is going to deploy to the same namespace. */
  readonly later?: readonly DeploymentPlan[];
  /** Only the command has a stack of its own. */
  readonly command?: CommandStack;
}

export interface CommandStack {
  readonly stack: ExperimentStack;
  /** True if the stack was deployed to another cluster, on which its resources no longer exist. */
  readonly isLostElsewhere: boolean;
  /** The changes that were made by hand, one for each line. */
  readonly drift: readonly string[];
  readonly driftPolicy: DriftPolicy | undefined;
  /** Returns the error for a network that the command may not use, because it belongs to a user. */
  refusal(): Promise<Error | undefined>;
}
