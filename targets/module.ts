import type { z } from "zod";
import type { ClusterTarget, TargetConnection, TargetTraits } from "../components/cluster-target.ts";
import type { BuiltImage } from "../images/archives.ts";
import type { ImageName } from "../images/table.ts";
import type { Problem } from "../schema/errors.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { Footprint } from "../schema/results/preview.ts";
import type { Check } from "../toolchain/doctor.ts";
import type { Progress } from "../toolchain/progress.ts";
import type { ProviderScope } from "./providers.ts";

export type { TargetTraits };

/**
 * The user's settings that select a cluster for the Pulumi program and the CLI. They are stored in the stack
 * configuration.
 */
export interface TargetSettings {
  /** The kubeconfig context. It is absent if the target manages the context itself. */
  readonly context?: string;
  /** The image references to use instead of locally built images, by their name in images/table.ts. */
  readonly images: Readonly<Record<string, string>>;
  /** The unparsed target-specific options, such as `cpus` for minikube. */
  readonly options: Readonly<Record<string, string>>;
}

/**
 * The schema of a target's `--target-option` values. Each option is parsed from a string and has a description.
 * Validation messages must complete the sentence `"<value>" ...`.
 */
export type TargetOptionsSchema = z.ZodObject<Readonly<Record<string, z.ZodType<unknown, string | undefined>>>>;

/**
 * The Pulumi side of a target, implemented in `<target>/target.ts`. It builds and changes nothing, so that previews are
 * fast.
 */
export interface TargetProgram {
  /** Returns the cluster properties that can be derived from the target options without a cluster. */
  readonly traits: (options: TargetSettings["options"]) => TargetTraits;
  /** If true, the volumes of a new cluster are plain folders on a node, without dedicated file systems. */
  readonly hasFolderVolumes?: true;
  /**
   * Returns the list price of a cluster dedicated to this stack, in US dollars per hour. It is absent for targets
   * without an hourly cost.
   */
  readonly costPerHour?: (footprint: Footprint) => number;
  /**
   * Returns the deployment target for the cluster that the settings select.
   *
   * @param images The names of the images that the deployment needs
   * @throws EnvironmentError with the command to run if the cluster is unavailable
   */
  readonly create: (
    settings: TargetSettings,
    images: readonly string[],
    scope?: ProviderScope,
  ) => Promise<ClusterTarget>;
}

/** The experiment and images to deploy. */
export interface Deployment {
  readonly experiment: Experiment;
  /** The names of the images that the experiment needs. */
  readonly images: readonly string[];
  /** The image references written in the experiment file. Only targets whose nodes run in Docker receive them. */
  readonly references?: readonly string[];
  /** True if the experiment has web UIs that are served through an Ingress. */
  readonly hasPages: boolean;
}

/** The progress reporter and abort signal for preparing a cluster. */
export interface PrepareContext {
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** A responsive cluster that has the experiment's images or can pull them. */
export interface ReadyCluster {
  readonly connection: TargetConnection;
  readonly networkPolicyEnforced: boolean;
  /** The versions of the tools and components in use, which are recorded in the results. */
  readonly versions: Readonly<Record<string, string>>;
  /** A hint to print when the command ends, such as how to stop a cluster that keeps running. */
  readonly afterwards?: string;
}

/** The CLI side of a target, implemented in `<target>/connection.ts`, with the checks in `<target>/doctor.ts`. */
export interface TargetModule {
  /** True if locally built images can be loaded into the nodes. Otherwise, the nodes pull every image. */
  readonly takesImages: boolean;
  readonly options: TargetOptionsSchema;
  /** True if the target determines its kubeconfig context, so users must not specify one. */
  readonly managesContext: boolean;
  /** Returns a problem for each required setting that is missing. It is absent if all settings have defaults. */
  readonly missing?: (settings: TargetSettings) => readonly Problem[];
  /**
   * Fills in the settings that the stack configuration must record, such as the context of a minikube profile, and the
   * images that are published for the cluster.
   */
  readonly complete: (settings: TargetSettings) => TargetSettings;
  /**
   * Returns the connection to the running cluster, or undefined if the cluster is absent or stopped. Changes nothing
   * except Orrery's kubeconfig for the cluster.
   *
   * @throws EnvironmentError if the cluster's state cannot be determined
   */
  readonly find: (settings: TargetSettings) => Promise<TargetConnection | undefined>;
  /**
   * Prepares everything that `pulumi up` needs: tools, cluster, images, ingress and storage. The operation is
   * idempotent, and a failed attempt is cleaned up.
   *
   * @throws EnvironmentError with the missing requirement and a suggested fix
   */
  readonly prepare: (
    settings: TargetSettings,
    deployment: Deployment,
    preparing: PrepareContext,
  ) => Promise<ReadyCluster>;
  /**
   * Builds images on this machine and loads them into the nodes of a running cluster. Changes nothing else.
   *
   * @param names The image names from images/table.ts
   * @throws EnvironmentError if no cluster is running, an image cannot be loaded, or the nodes can only pull from a
   * registry
   */
  readonly load: (
    settings: TargetSettings,
    names: readonly ImageName[],
    preparing: PrepareContext,
  ) => Promise<readonly BuiltImage[]>;
  /** Checks the machine, tools and credentials for this target. Changes nothing. */
  readonly preflight: (settings: TargetSettings) => Promise<readonly Check[]>;
}
