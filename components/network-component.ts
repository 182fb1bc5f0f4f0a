import type * as pulumi from "@pulumi/pulumi";
import type { Experiment, ExperimentOf } from "../schema/experiment.ts";
import type { PlannedUpgrade } from "../schema/run/spec.ts";
import type { SystemName } from "../schema/systems/index.ts";
import type { ClusterTarget } from "./cluster-target.ts";
import type { StoredData } from "./kubernetes/stored-data.ts";
import type { ComponentArgs, NetworkHandle } from "./network-handle.ts";

/**
 * The properties of a cluster target that affect stored data: the StorageClass, and whether upstream images can be
 * pulled.
 */
export type StorageTraits = Pick<ClusterTarget, "storageClass" | "pullsImages">;

/** The deployment details needed to build a member's container: the namespace and the image resolver. */
export interface ProgramPlace {
  readonly namespace: string;
  readonly images: ClusterTarget["images"];
  /** The name of the container, if the upgrade names one. */
  readonly container?: string | undefined;
  /** The name of the group, if the upgrade is not one of the members. */
  readonly group?: string | undefined;
}

/** The Pulumi side of a system, which deploys its network. `Described` is the type of the system's experiments. */
export interface NetworkComponent<Described> {
  readonly create: (
    name: string,
    args: ComponentArgs<Described>,
    opts: pulumi.ComponentResourceOptions & { readonly parent: pulumi.Resource },
  ) => NetworkHandle;
  /** Creates objects outside the namespace that must outlive the network's pods. By default, there are none. */
  readonly outside?: (
    name: string,
    experiment: Described,
    namespace: string,
    opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
  ) => readonly pulumi.Resource[];
  /** Returns true if any of the network's containers runs as root. Defaults to false. */
  readonly runsAsRoot?: (experiment: Described) => boolean;
  /**
   * Returns the fields of a member's container that upgrade it to another `network` section. By default, upgrades
   * change only the image.
   */
  readonly program?: (
    experiment: Described,
    network: Experiment["network"],
    place: ProgramPlace,
  ) => PlannedUpgrade["program"];
  /** Describes the data that the members store on volumes. By default, there is none. */
  readonly data?: (experiment: Described, target: StorageTraits) => StoredData;
}

/** The component of a built-in system. */
export type ComponentOf<Name extends SystemName> = NetworkComponent<ExperimentOf<Name>>;
