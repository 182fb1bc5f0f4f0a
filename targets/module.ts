import type { z } from "zod";
import type { ClusterTarget, TargetConnection, TargetTraits } from "../components/cluster-target.ts";
import type { BuiltImage } from "../images/archives.ts";
import type { ImageName } from "../images/table.ts";
import type { Problem } from "../schema/errors.ts";
import type { Experiment } from "../schema/experiment.ts";
import type { Footprint } from "../schema/results/preview.ts";
import type { Check } from "../toolchain/doctor.ts";
import type { Progress } from "../toolchain/progress.ts";

export type { TargetTraits };

/** The user's settings that lead the program and the commands to one cluster; kept in the stack's configuration. */
export interface TargetSettings {
  /** Kubeconfig context; absent where the target has one of its own. */
  readonly context?: string;
  /** References to run instead of images built here, by name of images/table.ts. */
  readonly images: Readonly<Record<string, string>>;
  /** Settings only this target knows, e.g. `cpus` of minikube; as they were written. */
  readonly options: Readonly<Record<string, string>>;
}

/**
 * Options of a target, by their names for `--target-option`: each is read from a string and has a description. Rules
 * complete the sentence `"<value>" ...`.
 */
export type TargetOptionsSchema = z.ZodObject<Readonly<Record<string, z.ZodType<unknown, string | undefined>>>>;

/** A target as the Pulumi program sees it: `<target>/target.ts`. Builds and changes nothing, so that previews are fast. */
export interface TargetProgram {
  /** Facts of its clusters before there is one, by the target's own options. */
  readonly traits: (options: TargetSettings["options"]) => TargetTraits;
  /** The volumes of a new cluster are folders on a node, without file systems of their own. */
  readonly hasFolderVolumes?: true;
  /** US dollars an hour of a cluster for this stack alone, by a price table; absent where none is paid by the hour. */
  readonly costPerHour?: (asked: Footprint) => number;
  /**
   * The cluster the settings lead to, as a place to deploy.
   *
   * @param images Names of the images that will be asked for
   * @throws EnvironmentError with the command to run when it is not there
   */
  readonly create: (settings: TargetSettings, images: readonly string[]) => Promise<ClusterTarget>;
}

/** The experiment and images to deploy. */
export interface Deployment {
  readonly experiment: Experiment;
  /** Names of the images it needs. */
  readonly images: readonly string[];
  /** Image references in the experiment itself. Only targets whose nodes run in Docker receive them. */
  readonly references?: readonly string[];
  /** It has pages for people, reached through an Ingress. */
  readonly hasPages: boolean;
}

/** Output and signal for use during preparations. */
export interface Preparing {
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** A cluster that answers and has the images of the experiment, or can pull them. */
export interface ReadyCluster {
  readonly connection: TargetConnection;
  readonly networkPolicyEnforced: boolean;
  /** Versions of what took part, for the results. */
  readonly versions: Readonly<Record<string, string>>;
  /** A remark for the user when a command has ended, e.g. how to stop a cluster that goes on. */
  readonly afterwards?: string;
}

/** A target as the command line sees it: `<target>/connection.ts`, with the checks of `<target>/doctor.ts`. */
export interface TargetModule {
  /** Its nodes are given images built on this machine; those of others pull all they run. */
  readonly takesImages: boolean;
  readonly options: TargetOptionsSchema;
  /** It finds its kubeconfig context itself: users name none. */
  readonly ownContext: boolean;
  /** Settings that are not given and without which no cluster is found; absent where all have defaults. */
  readonly missing?: (settings: TargetSettings) => readonly Problem[];
  /** Settings completed with what the stack's configuration must say, e.g. the context of a profile. */
  readonly complete: (settings: TargetSettings) => TargetSettings;
  /**
   * The cluster as it is now; undefined when there is none or it does not run. Changes nothing but our own kubeconfig of it.
   *
   * @throws EnvironmentError when it cannot even be looked for
   */
  readonly find: (settings: TargetSettings) => Promise<TargetConnection | undefined>;
  /**
   * Brings up whatever is needed for `pulumi up` to start: tools, cluster, images, ingress, storage. Harmless when all
   * is there; what a failed attempt has made is taken away again.
   *
   * @throws EnvironmentError saying what is missing and what to do
   */
  readonly prepare: (settings: TargetSettings, deployment: Deployment, preparing: Preparing) => Promise<ReadyCluster>;
  /**
   * Builds images on this machine and brings them to the nodes of a cluster that runs. Changes nothing else.
   *
   * @param names Names of images/table.ts
   * @throws EnvironmentError when no cluster runs, an image cannot be brought, or nodes pull from a registry
   */
  readonly load: (
    settings: TargetSettings,
    names: readonly ImageName[],
    preparing: Preparing,
  ) => Promise<readonly BuiltImage[]>;
  /** Checks machine, tools and credentials for this target; changes nothing. */
  readonly preflight: (settings: TargetSettings) => Promise<readonly Check[]>;
}
