import * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import { namespaceOf } from "../../components/names.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { fileInputError, formatProblem } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { ComponentSteps } from "../../stacks/component/async-component.ts";
import { throwForPulumi } from "../../stacks/component/async-component.ts";
import type { DeclaredNetwork } from "../../stacks/component/declare-network.ts";
import { declareNetwork } from "../../stacks/component/declare-network.ts";
import { InputResolver } from "../../stacks/component/inputs.ts";
import type { RunSupport } from "../../stacks/component/network-origin.ts";
import { NetworkResource } from "../../stacks/component/network-resource.ts";
import { requireKnownArguments } from "./arguments.ts";
import type { ChosenCluster } from "./cluster.ts";
import type { Fields, NetworkInputs, NetworkLoader } from "./network-inputs.ts";
import { loaderOf, networkArguments } from "./network-inputs.ts";

/** The parts of a network that are known before it is declared. */
export interface NetworkContent extends Pick<ChosenCluster, "chosen" | "pin"> {
  readonly load: NetworkLoader;
  readonly inputs: InputResolver;
  readonly discardToken: string | undefined;
}

export interface PreparedNetwork extends DeclaredNetwork, Omit<NetworkContent, "inputs">, Pick<ChosenCluster, "facts"> {
  /** Repeats the checks on the cluster for the experiment of a run, whose drivers need capacity too. */
  checkRun(run: pulumi.Resource, experiment: Experiment): Promise<void>;
  /** @throws RunFailure if a program has changed since before the deployment, so that a verdict's key could name another build */
  requireUnchangedPrograms(): Promise<void>;
  /** Makes the runs take turns. */
  readonly inOrder: ReturnType<typeof pLimit>;
}

export interface AnnouncedRun {
  readonly name: string;
  /** The faults and actions, which decide what is deployed besides the members. */
  readonly fields: Fields;
  readonly removesMembers: boolean;
  needsNewNetwork(network: NetworkContent, rootSecret: string | undefined, state: StateResources): Promise<boolean>;
}

/** The runs of each network that the program has declared so far. */
export const announcedRuns = new WeakMap<pulumi.Resource, AnnouncedRun[]>();

const newNetworkAdvice = "set `discardData` to a new value, which replaces this network and deletes its data";
const ttlWarning = "`ttl` has no effect in a Network. Pulumi keeps the network until you remove it from the program.";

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
        const deployment = { resource, network, loaded: { ...network.load(), experiment: network.plan.experiment } };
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
  const runs = [...(announcedRuns.get(parent) ?? [])];
  const withRuns = await withAnnouncedRuns(loaded.experiment, runs, load, inputs);
  if (withRuns.ttl !== undefined) await pulumi.log.warn(ttlWarning, parent);
  // These modules load slowly.
  const { chooseCluster } = await import("./cluster.ts");
  const { componentChecks } = await import("./checks.ts");
  const cluster = await chooseCluster({
    name: `${name}-cluster`,
    namespace: namespaceOf(loaded.experiment.name),
    parent,
  });
  const { experiment } = await cluster.pin(withRuns);
  const targetOf = async () => cluster.chosen;
  const content = { chosen: cluster.chosen, pin: cluster.pin, load, inputs, discardToken: args.discardData };
  const needsNewNetwork: RunSupport["needsNewNetwork"] = async (rootSecret, state) =>
    (await Promise.all(runs.map((run) => run.needsNewNetwork(content, rootSecret, state)))).includes(true);
  const requireUnchangedPrograms = await watchPrograms(experiment, cluster, inputs);
  const network = await declareNetwork(parent, name, {
    ...cluster,
    checks: componentChecks({ resource: parent, targetOf, newNetworkAdvice, hasDrivers: false }),
    loaded: { ...loaded, experiment },
    rootSecret: args.rootSecret === undefined ? undefined : pulumi.secret(args.rootSecret),
    dependsOn: opts.dependsOn,
    inputs,
    ...(args.adopt === true && { findRetained: () => findRetained(cluster, experiment.name) }),
    forRuns: { discardToken: args.discardData, needsNewNetwork, keepsScale: runs.some((run) => run.removesMembers) },
  });
  const checkRun: PreparedNetwork["checkRun"] = async (resource, ofRun) => {
    if (!network.isCheckedOnCluster) return;
    const plan = { ...network.plan, experiment: ofRun, changes: [] };
    const checks = componentChecks({ resource, targetOf, hasDrivers: true });
    await checks.onCluster({ plan, isDeployed: true, members: () => [] }, network.target);
  };
  return { ...network, ...content, facts: cluster.facts, checkRun, requireUnchangedPrograms, inOrder: pLimit(1) };
}

async function watchPrograms(experiment: Experiment, { chosen }: ChosenCluster, { hasUnknowns }: InputResolver) {
  if (pulumi.runtime.isDryRun() || isMocked() || hasUnknowns) return async () => undefined;
  const { digestsOf, requireSamePrograms } = await import("../../engine/run/tested/program-digests.ts"); // It loads slowly.
  const before = await digestsOf(experiment, chosen);
  return async () => requireSamePrograms(before, await digestsOf(experiment, chosen));
}

async function findRetained(cluster: ChosenCluster, name: string) {
  const connection = await cluster.findConnection();
  const { findRetainedNetwork } = await import("../../engine/network/cluster/retained-network.ts"); // It loads slowly.
  return connection && (await findRetainedNetwork(connection, name));
}

/** Adds the faults and actions of all runs to an experiment, so that its deployment supports them. */
async function withAnnouncedRuns(
  experiment: Experiment,
  runs: readonly AnnouncedRun[],
  load: NetworkLoader,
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
