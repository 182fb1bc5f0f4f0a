import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../components/cluster-target.ts";
import { ConfigError } from "../components/kubernetes/config-error.ts";
import type { Deployed } from "../components/kubernetes/deployed.ts";
import { declareSimulation, simulationType } from "../components/simulation.ts";
import { bundleProjectCode } from "../components/systems.ts";
import { InputError } from "../schema/errors.ts";
import type { Experiment } from "../schema/experiment.ts";
import { type RenderedResource, render } from "./render.ts";

/** Returns a cluster target with fixed values, so that rendered resources can be snapshotted and compared. */
export function sampleTarget(overrides: Partial<ClusterTarget> = {}): ClusterTarget {
  return {
    name: "local",
    provider: new k8s.Provider("cluster", {}),
    serviceCidr: "198.19.0.0/17",
    apiServerCidr: "198.19.128.0/30",
    images: (name) => `orrery.dev/${name}:0123456789ab`,
    pullsImages: false,
    ...overrides,
  };
}

/**
 * A placeholder for a stack's root secret. Resources rendered with it are for inspection only and must not be deployed.
 */
export const sampleSecret = "5e".repeat(32);

/** Settings of {@link sampleGraph}. */
export interface SampleSettings {
  /** The ID of a run whose resources are included. */
  readonly run?: string;
  readonly target?: Partial<ClusterTarget>;
  readonly rootSecret?: string;
  /** The experiment's objects that are already deployed. */
  readonly deployed?: Deployed;
}

/** Returns placeholder contents for a user-provided Secret, as {@link sampleSecret} does for the root secret. */
export const mockExistingResource = (type: string): Record<string, unknown> =>
  type === "kubernetes:core/v1:Secret" ? { data: { sample: Buffer.from(sampleSecret).toString("base64") } } : {};

/**
 * Renders every resource of an experiment on {@link sampleTarget}. It contacts no cluster and is deterministic.
 *
 * @throws InputError if the experiment cannot be deployed to this target
 */
export async function sampleGraph(experiment: Experiment, settings: SampleSettings = {}): Promise<RenderedResource[]> {
  const projectCode = await bundleProjectCode(experiment);
  const graph = render(
    () => {
      const target = sampleTarget(settings.target);
      declareSimulation(new pulumi.ComponentResource(simulationType, "simulation"), "simulation", {
        experiment,
        target,
        rootSecret: pulumi.secret(settings.rootSecret ?? sampleSecret),
        fillVolumes: async () => undefined, // Nothing is deployed.
        ...projectCode,
        ...(settings.run === undefined ? {} : { run: settings.run }),
        ...(settings.deployed === undefined ? {} : { deployed: settings.deployed }),
      });
    },
    undefined,
    mockExistingResource,
  );
  return await graph.catch((error: unknown) => {
    throw error instanceof ConfigError ? new InputError([{ path: "", rule: error.message }]) : error;
  });
}
