import type * as pulumi from "@pulumi/pulumi";
import type { Experiment, ExperimentOf } from "../schema/experiment.ts";
import type { PlannedUpgrade } from "../schema/run/spec.ts";
import type { SystemName } from "../schema/systems/index.ts";
import type { ClusterTarget } from "./cluster-target.ts";
import type { StoredData } from "./kubernetes/stored-data.ts";
import type { ComponentArgs, NetworkHandle } from "./network-handle.ts";

/** Traits of a target that data depends on: StorageClass, and whether upstream's programs can run. */
export type StorageTraits = Pick<ClusterTarget, "storageClass" | "pullsImages">;

/** The place that texts of a program may name: its namespace, and references of images by name. */
export interface ProgramPlace {
  readonly namespace: string;
  readonly images: ClusterTarget["images"];
}

/** The deployable half of a system, whose experiments are of type `Described`. */
export interface NetworkComponent<Described> {
  readonly create: (
    name: string,
    args: ComponentArgs<Described>,
    opts: pulumi.ComponentResourceOptions & { readonly parent: pulumi.Resource },
  ) => NetworkHandle;
  /** Objects outside the namespace that its pods need until they are gone; absent: none. */
  readonly outside?: (
    name: string,
    experiment: Described,
    namespace: string,
    opts: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
  ) => readonly pulumi.Resource[];
  /** True where its programs run as root; absent: never. */
  readonly runsAsRoot?: (experiment: Described) => boolean;
  /**
   * The members' program with another `network` section, as fields of the first container of their pods. Absent: upgrades only
   * change its image.
   */
  readonly program?: (
    experiment: Described,
    network: Experiment["network"],
    place: ProgramPlace,
  ) => PlannedUpgrade["program"];
  /** The data its members keep on volumes; absent: none. */
  readonly data?: (experiment: Described, target: StorageTraits) => StoredData;
}

/** The component of a built-in system. */
export type ComponentOf<Name extends SystemName> = NetworkComponent<ExperimentOf<Name>>;
