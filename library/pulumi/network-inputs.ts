/** Turns the arguments of a `Network` into an experiment. */

import { dirname, resolve } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { findConfigFile } from "../../components/config-file.ts";
import { loadConfig } from "../../components/system-package.ts";
import type { Release } from "../../schema/charts/releases.ts";
import { fileInputError, InputError } from "../../schema/errors.ts";
import type { Experiment, WrittenExperiment } from "../../schema/experiment.ts";
import { pendingValue } from "../../schema/files/pending-values.ts";
import type { Changes, ExperimentLoader, LoadedExperiment, ParseOptions } from "../../schema/load.ts";
import { experimentLoader, objectLoader, writtenFormOf } from "../../schema/load.ts";
import type { InputResolver } from "../../stacks/component/inputs.ts";
import { overridesOf } from "../overrides.ts";

/** An entry of `network.deploy`. */
type ReleaseInputs = Partial<Omit<Release, "values" | "set">> & {
  readonly values?: readonly pulumi.Input<string | object>[];
  readonly set?: Readonly<Record<string, pulumi.Input<unknown>>>;
};

/** The arguments of a `Network`. Most of them override a field of the experiment. */
export interface NetworkInputs {
  /** The path of the experiment file, or the paths of Keramik's Network and Simulation files. */
  readonly file?: string | readonly string[];
  /** The experiment as an object, instead of `file`. */
  readonly experiment?: WrittenExperiment | Experiment;
  /** The name in `orrery` commands and in the namespace `orrery-<name>`. @default the name of the resource */
  readonly name?: string;
  /** The number of members, in every system. Twins come in addition, and fleets keep their proportions. */
  readonly replicas?: number | undefined;
  /** The image of the members: a reference or, for `system: custom`, instructions to build it. */
  readonly image?: pulumi.Input<string | object | undefined>;
  /** Further variables of custom and Ceramic members. A secret value reaches custom members through a Kubernetes Secret. */
  readonly env?: Readonly<Record<string, pulumi.Input<string>>>;
  /** The Helm charts, Kustomize folders or manifests of a custom network. The values of a chart can be outputs and secrets. */
  readonly deploy?: readonly ReleaseInputs[];
  /** Any other fields, by their path, such as `network.volume.storage`. */
  readonly set?: Readonly<Record<string, pulumi.Input<unknown>>>;
  /** 32 bytes in hex, from which Orrery derives its keys. @default generated once, and kept as a secret in the state */
  readonly rootSecret?: pulumi.Input<string>;
  /** Each new value, such as a date, replaces the network with a new one and deletes its data. */
  readonly discardData?: string | undefined;
  /** If the stack has no such network but the cluster has, the update takes it over with its data. No other stack may still manage it. @default false */
  readonly adopt?: boolean | undefined;
}

export const networkArguments = {
  file: true,
  experiment: true,
  name: true,
  replicas: true,
  image: true,
  env: true,
  deploy: true,
  set: true,
  rootSecret: true,
  discardData: true,
  adopt: true,
} as const;

export type Fields = Readonly<Record<string, unknown>>;

/** Loads a network's experiment with further fields. */
export type NetworkLoader = (fields?: Fields, options?: ParseOptions) => LoadedExperiment;

/** Finds the orrery.config.ts that belongs to the experiment. */
export const configFileOf = ({ file = [] }: Pick<NetworkInputs, "file">): string | undefined =>
  findConfigFile(dirname(resolve([file].flat()[0] ?? "experiment")));

export async function loaderOf(name: string, args: NetworkInputs, inputs: InputResolver): Promise<NetworkLoader> {
  const { experiment, env = {} } = args;
  const files = [args.file ?? []].flat();
  const [file] = files;
  if ((file === undefined) === (experiment === undefined))
    throw fileInputError(name, "the resource needs either `file` or `experiment`.", 'Write `file: "chain.yaml"`.');
  const config = configFileOf(args);
  if (config !== undefined) await loadConfig(config);
  const load =
    file === undefined
      ? objectLoader(await inputs.resolve(writtenFormOf(experiment ?? {})))
      : await experimentLoader(files);
  const own = await inputs.resolve({
    name: args.name ?? name,
    "network.replicas": args.replicas,
    "network.image": args.image,
    "network.deploy": args.deploy,
    ...Object.fromEntries(Object.entries(env).map(([variable, value]) => [`network.env.${variable}`, value])),
    ...args.set,
  });
  // A field that a run leaves undefined keeps the network's value.
  return (fields = {}, options) => loadKnown(load, { ...overridesOf(Object(own)), ...overridesOf(fields) }, options);
}

/** The placeholder for an unknown value is not valid as a number or a list. Such a field keeps the experiment's value. */
function loadKnown(load: ExperimentLoader, changes: Changes, options?: ParseOptions): LoadedExperiment {
  try {
    return load(changes, options);
  } catch (error) {
    const paths = error instanceof InputError ? error.problems.map(({ path }) => path) : [];
    const usable = Object.entries(changes).filter(
      ([field, value]) => !(value.includes(pendingValue) && paths.some((path) => path.startsWith(field))),
    );
    if (usable.length === Object.keys(changes).length) throw error;
    return loadKnown(load, Object.fromEntries(usable), options);
  }
}
