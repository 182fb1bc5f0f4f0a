import { dirname, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import { findConfigFile } from "../../components/config-file.ts";
import { namespaceOf } from "../../components/names.ts";
import { loadConfig } from "../../components/system-package.ts";
import { fileInputError, formatProblem, InputError } from "../../schema/errors.ts";
import type { Experiment, WrittenExperiment } from "../../schema/experiment.ts";
import { pendingValue } from "../../schema/files/pending-values.ts";
import type { Changes, ExperimentLoader, LoadedExperiment, ParseOptions } from "../../schema/load.ts";
import { experimentLoader, objectLoader, writtenFormOf } from "../../schema/load.ts";
import type { ComponentSteps } from "../../stacks/component/async-component.ts";
import { throwForPulumi } from "../../stacks/component/async-component.ts";
import type { DeclaredNetwork } from "../../stacks/component/declare-network.ts";
import { declareNetwork } from "../../stacks/component/declare-network.ts";
import { InputResolver } from "../../stacks/component/inputs.ts";
import { NetworkResource } from "../../stacks/component/network-resource.ts";
import { isMocked } from "../../targets/providers.ts";
import { overridesOf } from "../overrides.ts";
import { requireKnownArguments } from "./arguments.ts";
import type { ChosenCluster } from "./cluster.ts";

/** The arguments of a {@link Network}. Each one after `name` overrides a field of the experiment. */
export interface NetworkInputs {
  /** The path of the experiment file. */
  readonly file?: string;
  /** The experiment as an object, instead of `file`. */
  readonly experiment?: WrittenExperiment | Experiment;
  /** The name in `orrery` commands and in the namespace `orrery-<name>`. @default the name of the resource */
  readonly name?: string;
  /** The number of members. */
  readonly replicas?: number | undefined;
  /** The image of the members: a reference, or instructions to build it. */
  readonly image?: pulumi.Input<string | object | undefined>;
  /** Further variables of the members. A secret value reaches them through a Kubernetes Secret. */
  readonly env?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Any other fields, by their path, such as `network.volume.storage`. */
  readonly set?: Readonly<Record<string, pulumi.Input<unknown>>>;
  /** 32 bytes in hex, from which Orrery derives its keys. @default generated once, and kept as a secret in the state */
  readonly rootSecret?: pulumi.Input<string>;
}

const networkArguments = {
  file: true,
  experiment: true,
  name: true,
  replicas: true,
  image: true,
  env: true,
  set: true,
  rootSecret: true,
} as const;

export interface PreparedNetwork extends DeclaredNetwork, Pick<ChosenCluster, "facts"> {
  /** Loads the network's experiment with further fields. */
  load(fields?: Fields, options?: ParseOptions): LoadedExperiment;
  /** Makes the runs take turns. */
  readonly inOrder: ReturnType<typeof pLimit>;
}

type Fields = Readonly<Record<string, unknown>>;

interface AnnouncedRun {
  readonly name: string;
  readonly fields: Fields;
}

/** The faults and actions of each network's runs, which decide what is deployed besides the members. */
export const announcedRuns = new WeakMap<pulumi.Resource, AnnouncedRun[]>();

/** Returns a resource's name in the form that Kubernetes accepts. */
export const kebabCase = (name: string): string =>
  name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])|[^A-Za-z0-9]+/g, "-").toLowerCase();

/** A network with its volumes, its conductor and its observability. An update that would lose data is refused. */
export class Network extends NetworkResource<PreparedNetwork> {
  constructor(name: string, args: NetworkInputs, opts?: pulumi.ComponentResourceOptions) {
    const steps: ComponentSteps<PreparedNetwork> = {
      declare: (parent) => declare(parent, kebabCase(name), args, opts),
      async finish(network, resource) {
        if (pulumi.runtime.isDryRun() || isMocked()) return;
        const { describeForSaving, superviseDeployment } = await import("./on-cluster.ts");
        const deployment = { resource, network, loaded: network.load() };
        await superviseDeployment(deployment);
        await describeForSaving(deployment);
      },
    };
    super("orrery:index:Network", name, steps, opts);
    announcedRuns.set(this, []);
  }
}

async function declare(
  parent: pulumi.Resource,
  name: string,
  args: NetworkInputs,
  opts: pulumi.ComponentResourceOptions = {},
): Promise<PreparedNetwork> {
  requireKnownArguments(name, args, networkArguments);
  if (opts.aliases?.length && args.name === undefined)
    throw fileInputError(
      name,
      "a Network with aliases would lose its namespace if it was renamed.",
      "Set `name` to its deployed name.",
    );
  const inputs = new InputResolver();
  const load = await loaderOf(name, args, inputs);
  const loaded = load();
  for (const warning of loaded.warnings) await pulumi.log.warn(formatProblem(warning), parent);
  const experiment = await withAnnouncedRuns(loaded.experiment, announcedRuns.get(parent) ?? [], load, inputs);
  const { chooseCluster } = await import("./cluster.ts"); // It loads slowly.
  const cluster = await chooseCluster({
    name: `${name}-cluster`,
    namespace: namespaceOf(loaded.experiment.name),
    parent,
  });
  const network = await declareNetwork(parent, name, {
    ...cluster,
    loaded: { ...loaded, experiment },
    rootSecret: args.rootSecret === undefined ? undefined : pulumi.secret(args.rootSecret),
    dependsOn: opts.dependsOn,
    inputs,
  });
  return { ...network, facts: cluster.facts, load, inOrder: pLimit(1) };
}

/** Adds the faults and actions of all runs to an experiment, so that its deployment supports them. */
async function withAnnouncedRuns(
  experiment: Experiment,
  runs: readonly AnnouncedRun[],
  load: PreparedNetwork["load"],
  inputs: InputResolver,
): Promise<Experiment> {
  const all = [experiment];
  for (const { name, fields } of runs) {
    try {
      // The rules across fields are skipped, because each run validates its faults together with its own workload.
      all.push(load(Object(await inputs.resolve(fields)), { recorded: true }).experiment);
    } catch (error) {
      throwForPulumi(error, name);
    }
  }
  return {
    ...experiment,
    faults: all.flatMap(({ faults }) => faults),
    actions: all.flatMap(({ actions }) => actions),
  };
}

async function loaderOf(name: string, args: NetworkInputs, inputs: InputResolver): Promise<PreparedNetwork["load"]> {
  const { file, experiment, env = {} } = args;
  if ((file === undefined) === (experiment === undefined))
    throw fileInputError(name, "a Network needs either `file` or `experiment`.", 'Write `file: "chain.yaml"`.');
  const config = findConfigFile(dirname(resolve(file ?? "experiment")));
  if (config !== undefined) await loadConfig(config);
  const load =
    file === undefined
      ? objectLoader(await inputs.resolve(writtenFormOf(experiment ?? {})))
      : await experimentLoader(file);
  const own = await inputs.resolve({
    name: args.name ?? name,
    "network.replicas": args.replicas,
    "network.image": args.image,
    ...Object.fromEntries(Object.entries(env).map(([variable, value]) => [`network.env.${variable}`, value])),
    ...args.set,
  });
  return (fields, options) => loadKnown(load, overridesOf({ ...Object(own), ...fields }), options);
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
