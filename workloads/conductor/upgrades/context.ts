import type { PlannedUpgrade } from "../../../schema/run/spec.ts";
import type { FaultContext, MutableEvidence } from "../faults/context.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { IncompatibleVersions } from "./incompatible-versions.ts";
import type { PodVersions } from "./pod-versions.ts";

/** The dependencies of everything that changes the version of a pod. */
export interface VersionContext extends Pick<FaultContext, "spec" | "now" | "over"> {
  readonly kubernetes: Kubernetes;
  readonly versions: PodVersions;
}

export type UpgradedMember = MutableEvidence["members"][number];

/** An upgrade in progress. */
export interface ActiveUpgrade extends VersionContext, Pick<FaultContext, "save" | "lasting"> {
  readonly planned: PlannedUpgrade;
  readonly evidence: MutableEvidence;
  readonly outgrown: IncompatibleVersions;
  /** The remaining members are present only during the load. */
  readonly roleOf?: (pod: string) => string | undefined;
  readonly heightOf?: (pod: string, sinceMs?: number) => number | undefined;
  /** Crashes the new pod of a member, if the upgrade has a crash point for it. */
  readonly crash?: (member: UpgradedMember) => Promise<void>;
}
