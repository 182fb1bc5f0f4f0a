import * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../../components/cluster-target.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import type { SimulationArgs as DeclaredArgs } from "../../components/simulation.ts";
import { simulationType } from "../../components/simulation.ts";
import { knownValue, unknownOutput } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { messageOf, RunFailure } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { loadedFormOf, objectLoader, writtenFormOf } from "../../schema/load.ts";
import type { Tested } from "../../schema/results/environment.ts";
import type { ComponentSteps } from "../../stacks/component/async-component.ts";
import { throwForPulumi } from "../../stacks/component/async-component.ts";
import type { DeclaredNetwork, NetworkRequest } from "../../stacks/component/declare-network.ts";
import { declareNetwork } from "../../stacks/component/declare-network.ts";
import { InputResolver } from "../../stacks/component/inputs.ts";
import { NetworkResource } from "../../stacks/component/network-resource.ts";
import type { CheckedComponent } from "./checks.ts";
import type { Metrics, StoredVerdict, VerdictOptions } from "./verdict.ts";
import { declareVerdict, requirePassed } from "./verdict.ts";

export interface SimulationArgs extends DeclaredArgs, VerdictOptions {}

interface Described {
  readonly request: NetworkRequest;
  /** Absent if the source of the experiment is unknown. A run cannot be judged without it. */
  readonly loaded: LoadedExperiment | undefined;
  readonly checked: Omit<CheckedComponent, "resource" | "hasDrivers">;
  /** True if no stack of Orrery knows the network. */
  readonly isInOwnProgram?: boolean;
}

type Judged = DeclaredNetwork & Described & { readonly result: Promise<StoredVerdict | undefined> };

/** A network, and the verdict of its run if it has one. */
export class JudgedSimulation extends NetworkResource<Judged> {
  /** The verdict of `run`. This output and the next three are undefined without a run. */
  readonly verdict = this.#ofRun(({ verdict }) => verdict);
  /** The reason for the verdict, in one sentence. */
  readonly conclusion = this.#ofRun(({ conclusion }) => conclusion);
  /** The metrics of the run, by name. */
  readonly metrics = this.#ofRun(({ metrics }): Metrics => JSON.parse(metrics));
  /** The path of the HTML report on the machine that judged the run. */
  readonly report = this.#ofRun(({ report }) => report);

  constructor(
    name: string,
    args: Pick<SimulationArgs, "run" | keyof VerdictOptions>,
    describe: () => Promise<Described>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const steps: ComponentSteps<Judged> = {
      async declare(parent) {
        const described = await describe();
        const { componentChecks } = await import("./checks.ts"); // It loads slowly.
        const checks = componentChecks({ ...described.checked, resource: parent, hasDrivers: args.run !== undefined });
        const request = { ...described.request, checks, ...(args.run !== undefined && { run: args.run }) };
        const network = { ...described, request, ...(await declareNetwork(parent, name, request)) };
        return { ...network, result: judgeConfiguredRun(parent, network, args).catch(throwForPulumi) };
      },
      async finish(network, resource) {
        const { loaded, isInOwnProgram } = network;
        if (isInOwnProgram && loaded !== undefined && !pulumi.runtime.isDryRun() && !isMocked())
          await (await import("./on-cluster.ts")).describeForSaving({ resource, network, loaded });
        const result = await network.result;
        if (args.requirePass === true) await requirePassed(String(args.run), result);
      },
    };
    super(simulationType, name, steps, opts);
  }

  #ofRun<Value>(select: (result: StoredVerdict) => Value): pulumi.Output<Value | undefined> {
    const selected = async ({ request, result }: Judged) => {
      const stored = await result;
      if (stored !== undefined) return select(stored);
      return request.run !== undefined && pulumi.runtime.isDryRun() ? unknownOutput<Value>() : undefined;
    };
    return this.output((judged) => pulumi.output(selected(judged))) as pulumi.Output<Value | undefined>;
  }
}

/** Without `requirePass`, nothing about the verdict fails the update. */
async function judgeConfiguredRun(
  parent: pulumi.Resource,
  network: DeclaredNetwork & Described,
  options: VerdictOptions,
) {
  const { name, loaded } = network;
  const { run } = network.request;
  if (run === undefined) return undefined;
  const judge = async (tested: Tested | undefined) => {
    if (loaded === undefined)
      throw new RunFailure("a verdict needs the unchanged result of defineExperiment or readExperiment");
    const { judgeDeclaredRun } = await import("./on-cluster.ts");
    return await judgeDeclaredRun({ ...options, resource: parent, network, loaded }, run, tested);
  };
  try {
    const { describeTested, programsFingerprint } = await import("../../engine/run/tested/record.ts"); // It loads slowly.
    const key = await knownValue(network.rootSecret);
    const isKnown = key !== undefined && !network.inputs.hasUnknowns && !isMocked();
    const { plan, checked } = network;
    const record = isKnown ? await describeTested(plan.experiment, await checked.targetOf(plan), { key }) : undefined;
    const programs = record && programsFingerprint(record);
    return await declareVerdict({
      parent,
      name,
      network,
      tested: [run, plan.experiment],
      programs,
      judge: () => judge(record),
    });
  } catch (error) {
    if (options.requirePass === true) throw error;
    await pulumi.log.warn(`run ${run} has no verdict: ${messageOf(error)}`, parent);
    return undefined;
  }
}

/** Describes a program's own cluster as the target `context`, for the checks. */
async function asContext({ images, storageClass, networkFaults }: ClusterTarget, plan: DeploymentPlan) {
  const image = Object.fromEntries(plan.images.map((name) => [name, images(name)]));
  const targetOption = { ...(storageClass && { storageClass }), ...(networkFaults && { networkFaults }) };
  const { chooseTarget } = await import("../../engine/run/prepare/target.ts"); // It loads slowly.
  return await chooseTarget({ target: "context", image, targetOption }, false);
}

/**
 * An experiment on a cluster that the program describes itself, with one run if `run` is set. `Network` and `Run` need fewer
 * arguments. `requirePass` is false by default.
 */
export class Simulation extends JudgedSimulation {
  constructor(name: string, args: SimulationArgs, opts?: pulumi.ComponentResourceOptions) {
    const { experiment, target } = args;
    const describe = async (): Promise<Described> => {
      const inputs = new InputResolver();
      const written = writtenFormOf(experiment);
      const loaded =
        written === experiment ? loadedFormOf(experiment) : objectLoader(await inputs.resolve(written))({});
      const deployed = inputs.hasOutputs && loaded ? loaded : { experiment };
      const request = {
        ...args,
        loaded: deployed,
        inputs,
        traits: target,
        createTarget: async () => target,
        dependsOn: opts?.dependsOn,
      };
      if (deployed.experiment.ttl !== undefined && args.expires === undefined)
        await pulumi.log.warn("`ttl` has no effect in a Simulation, unless you also pass `expires`.", this);
      const checked = {
        targetOf: (plan: DeploymentPlan) => asContext(target, plan),
        fillsVolumes: args.fillVolumes !== undefined,
      };
      return { request, loaded, checked, isInOwnProgram: true };
    };
    super(name, args, describe, pulumi.mergeOptions(opts, { provider: target.provider }));
  }
}
