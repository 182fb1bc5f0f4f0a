import type * as pulumi from "@pulumi/pulumi";
import type { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import type { CeramicPlan } from "./ceramic-plan.ts";

/** The inputs shared by the functions that build a Ceramic network. */
export interface CeramicScope {
  readonly name: string;
  readonly args: NetworkArgs<"ceramic">;
  readonly plan: CeramicPlan;
  /** The resource builder for the peers of all groups. */
  readonly peers: Program;
  readonly parent: pulumi.Resource;
}
