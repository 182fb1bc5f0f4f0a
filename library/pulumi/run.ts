import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { imagesOf } from "../../components/images.ts";
import { deploymentNeeds } from "../../components/simulation.ts";
import { bundleProjectCode } from "../../components/systems.ts";
import type { DriftPolicy } from "../../engine/session.ts";
import { unknownOutput } from "../../pulumi-internals/outputs.ts";
import { fileInputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { ComponentSteps } from "../../stacks/component/async-component.ts";
import { AsyncComponent } from "../../stacks/component/async-component.ts";
import { InputResolver } from "../../stacks/component/inputs.ts";
import type { RunChanges } from "../network-types.ts";
import { fieldsOfRun } from "../overrides.ts";
import { requireKnownArguments } from "./arguments.ts";
import { announcedRuns, kebabCase, Network, type PreparedNetwork } from "./network.ts";
import type { Metrics, StoredVerdict, VerdictOptions } from "./verdict.ts";
import { declareVerdict, requirePassed } from "./verdict.ts";

/** The arguments of a {@link Run}. */
export interface RunInputs extends VerdictOptions {
  /** The network to test. */
  readonly network: Network;
  /** Replaces the experiment's faults. The network is prepared for them, so they cannot depend on its outputs. */
  readonly faults?: pulumi.Input<RunChanges["faults"]>;
  /** Replaces the experiment's actions, such as upgrades. They cannot depend on the network's outputs either. */
  readonly actions?: pulumi.Input<RunChanges["actions"]>;
  /** Replaces the experiment's objectives. */
  readonly objectives?: pulumi.Input<RunChanges["objectives"]>;
  /** Replaces single fields of the experiment's workload, such as `phases`. */
  readonly workload?: pulumi.Input<RunChanges["workload"]>;
  /** Any values whose change starts a new run. */
  readonly triggers?: pulumi.Input<readonly pulumi.Input<unknown>[]>;
  /** `restore` undoes the changes that were made by hand in the cluster, and `allow` states them in the verdict. @default the run is refused */
  readonly drift?: DriftPolicy;
}

const runArguments = {
  network: true,
  faults: true,
  actions: true,
  objectives: true,
  workload: true,
  triggers: true,
  drift: true,
  requirePass: true,
  results: true,
} as const;

/** A run of load and faults, which ends in a verdict. It is repeated when the network or its own inputs change. `requirePass` is true by default. */
export class Run extends AsyncComponent<StoredVerdict | undefined> {
  /** `pass`, `fail` or `invalid`. */
  readonly verdict = this.#ofResult(({ verdict }) => verdict);
  /** The reason for the verdict, in one sentence. */
  readonly conclusion = this.#ofResult(({ conclusion }) => conclusion);
  /** The metrics of the run, by name. */
  readonly metrics = this.#ofResult(({ metrics }): Metrics => JSON.parse(metrics));
  /** The path of the HTML report on the machine that ran the update. */
  readonly report = this.#ofResult(({ report }) => report);

  constructor(name: string, args: RunInputs, opts?: pulumi.ComponentResourceOptions) {
    const { network, faults, actions, requirePass = true } = args;
    const steps: ComponentSteps<StoredVerdict | undefined> = {
      declare: (parent) => declare(parent, kebabCase(name), args),
      finish: async (result) => (requirePass ? await requirePassed(name, result) : undefined),
    };
    super("orrery:index:Run", name, steps, opts);
    announcedRuns.get(network)?.push({ name, fields: { faults: faults ?? [], actions: actions ?? [] } });
    this.publish({ verdict: this.verdict, conclusion: this.conclusion, report: this.report });
  }

  /** The URN makes a resource that uses the output depend on the run, so that a failure holds it back too. */
  #ofResult<Value>(select: (result: StoredVerdict) => Value): pulumi.Output<Value> {
    const value = this.output((result) => (result === undefined ? unknownOutput<Value>() : select(result)));
    return this.urn.apply(() => value);
  }
}

async function declare(parent: pulumi.Resource, name: string, args: RunInputs): Promise<StoredVerdict | undefined> {
  const { faults, actions, objectives, workload, triggers } = args;
  requireKnownArguments(name, args, runArguments);
  if (!(args.network instanceof Network))
    throw fileInputError(name, "a Run needs the Network that it tests.", "Pass it as `network`.");
  const network = await AsyncComponent.finished(args.network);
  const inputs = new InputResolver();
  const changes = await inputs.resolve({ faults, actions, objectives, workload });
  const loaded = network.load(fieldsOfRun(Object(changes)));
  requirePrepared(name, network, loaded.experiment);
  const judge = () =>
    network.inOrder(async () => {
      await network.checkRun(parent, loaded.experiment);
      const { startAndJudge } = await import("./on-cluster.ts");
      return await startAndJudge({ ...args, resource: parent, network, loaded, facts: network.facts() });
    });
  const { checkers } = await bundleProjectCode(loaded.experiment);
  const isKnown = !inputs.hasUnknowns && !network.inputs.hasUnknowns;
  const tested = isKnown ? [loaded.experiment, checkers, revisionsOf(network), triggers] : unknownOutput();
  const result = await declareVerdict({ parent, name, network, tested, judge });
  // A preview that announces a run also checks it.
  if (result === undefined && isKnown) await network.checkRun(parent, loaded.experiment);
  return result;
}

/** Kubernetes counts every change of a workload, whether it comes from the experiment, a rebuilt image or a transform. */
const revisionsOf = ({ children }: PreparedNetwork) =>
  children.flatMap(({ resource }) =>
    k8s.apps.v1.StatefulSet.isInstance(resource) || k8s.apps.v1.Deployment.isInstance(resource)
      ? [resource.metadata.uid, resource.metadata.generation]
      : [],
  );

/** A network cannot prepare for a run that is declared later, as in `apply` or in another language. */
function requirePrepared(name: string, { plan, target }: PreparedNetwork, experiment: Experiment): void {
  const deployed: Record<string, boolean> = deploymentNeeds(plan.experiment, target);
  const hasImages = imagesOf(experiment, target.pullsImages).every((image) => plan.images.includes(image));
  const needs = Object.entries(deploymentNeeds(experiment, target));
  if (hasImages && needs.every(([need, isNeeded]) => !isNeeded || deployed[need])) return;
  const fix = "Add them to the network's experiment, or list the kinds of the faults in its `prepareFor`.";
  throw fileInputError(name, "the network is not deployed for the faults, actions or objectives of this run.", fix);
}
