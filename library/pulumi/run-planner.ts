/** Turns the arguments of a `Run` into a test of its network. */

import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { imagesOf } from "../../components/images.ts";
import { deploymentNeeds } from "../../components/simulation.ts";
import type { UnresolvedImage } from "../../engine/run/tested/pinned-images.ts";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { fileInputError, InputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { fingerprintOf } from "../../schema/files/canonical-json.ts";
import { AsyncComponent } from "../../stacks/component/async-component.ts";
import { InputResolver } from "../../stacks/component/inputs.ts";
import { fieldsOfRun } from "../overrides.ts";
import { requireKnownArguments } from "./arguments.ts";
import type { PlannedTest } from "./decide.ts";
import { namesOf } from "./gate.ts";
import type { AnnouncedRun, NetworkContent, PreparedNetwork } from "./network.ts";
import { announcedRuns, kebabCase, Network } from "./network.ts";
import type { RunInputs } from "./run-inputs.ts";
import { runArguments } from "./run-inputs.ts";
import { findStoredVerdict, isConclusive } from "./stored-verdict.ts";

export const runType = "orrery:index:Run";

export class RunPlanner implements AnnouncedRun {
  readonly name: string;
  readonly #args: RunInputs;
  readonly #opts: pulumi.ResourceOptions | undefined;

  constructor(name: string, args: RunInputs, opts: pulumi.ResourceOptions | undefined) {
    this.name = name;
    this.#args = args;
    this.#opts = opts;
  }

  get fields() {
    return { faults: this.#args.faults ?? [], actions: this.#args.actions ?? [] };
  }

  get removesMembers(): boolean {
    return this.#args.removeAfterPass === true;
  }

  async needsNewNetwork(network: NetworkContent, rootSecret: string | undefined, state: StateResources) {
    if (this.#args.fresh !== true) return false;
    this.#requireValidArguments();
    const { loaded, tested } = await this.#describe(network, rootSecret);
    const stored = findStoredVerdict(state, await this.#identity(loaded.experiment));
    return !tested || !isConclusive(stored) || stored.declared !== fingerprintOf(tested);
  }

  async plan(resource: pulumi.Resource): Promise<PlannedTest> {
    this.#requireValidArguments();
    const network = await AsyncComponent.finished(this.#args.network);
    const key = await knownValue(network.rootSecret);
    const { loaded, tested: declared } = await this.#describe(network, key);
    requirePrepared(this.name, network, loaded.experiment);
    const objects = await objectsOf(network);
    const tested = declared && objects && { ...declared, objects: fingerprintOf(objects, key) };
    const run = { ...this.#args, resource, network, loaded, facts: network.facts() };
    const importRun = () => import("./run-on-cluster.ts"); // It loads the engine, which a preview does not need.
    return {
      identity: await this.#identity(loaded.experiment),
      keys: tested && { fingerprint: fingerprintOf(tested), declared: fingerprintOf(declared) },
      preview: async () => (declared === undefined ? undefined : await network.checkRun(resource, loaded.experiment)),
      execute: () =>
        network.inOrder(async () => {
          await network.requireUnchangedPrograms();
          await network.checkRun(resource, loaded.experiment);
          return await (await importRun()).verifyAndRun({ ...run, tested, chosen: network.chosen });
        }),
      async afterwards({ verdict }) {
        if (verdict === "pass" && run.removeAfterPass === true) await (await importRun()).removeMembers(run);
      },
    };
  }

  /** Returns the run's experiment, and what it tests unless some of that is unknown. */
  async #describe(network: NetworkContent, rootSecret: string | undefined) {
    const { faults, actions, objectives, workload, drift, fresh } = this.#args;
    const own = new InputResolver();
    const changes = await own.resolve({ faults, actions, objectives, workload });
    const written = network.load(fieldsOfRun(Object(changes)));
    const { experiment, unresolved } = await network.pin(written.experiment);
    if (this.#args.requirePass !== false) requireResolved(unresolved);
    const loaded = { ...written, experiment };
    const inputs = await knownValue({
      triggers: this.#args.triggers,
      variables: network.inputs.variables,
      discardData: network.discardToken,
    });
    if (own.hasUnknowns || network.inputs.hasUnknowns || !inputs || !rootSecret || isMocked()) return { loaded };
    const { describeTested } = await import("../../engine/run/tested/record.ts"); // It loads slowly.
    return {
      loaded,
      tested: await describeTested(loaded.experiment, network.chosen, { drift, fresh, inputs, key: rootSecret }),
    };
  }

  async #identity({ name }: Experiment) {
    return { type: runType, names: await namesOf(this.name, this.#opts), network: name };
  }

  #requireValidArguments(): void {
    const name = kebabCase(this.name);
    const { network, fresh, removeAfterPass } = this.#args;
    requireKnownArguments(name, this.#args, runArguments);
    if (!(network instanceof Network))
      throw fileInputError(name, "a Run needs the Network that it tests.", "Pass it as `network`.");
    const others = announcedRuns.get(network)?.filter((run) => run !== this) ?? [];
    if (fresh && others.length > 0)
      throw fileInputError(
        name,
        "`fresh` replaces the network, so no other Run can use it.",
        "Give each Run its own Network.",
      );
    if (removeAfterPass && !fresh)
      throw fileInputError(name, "`removeAfterPass` leaves no network for the next run.", "Add `fresh: true`.");
  }
}

/** @throws InputError for a tag whose content is unknown, because it could move after the run without anyone noticing */
export function requireResolved(unresolved: readonly UnresolvedImage[]): void {
  const problems = unresolved.map(({ path, reason }) => ({
    path,
    rule: `the content of this tag is unknown, because ${reason}.`,
    fix: "Log in to its registry with `docker login`, or pass a reference with a digest, as in name@sha256:….",
  }));
  if (problems.length > 0) throw new InputError(problems);
}

/** The pod templates in Pulumi's state also show the changes of the user's transformations. */
async function objectsOf({ tracker, children }: PreparedNetwork): Promise<object | undefined> {
  const declared = await tracker?.declared();
  const templates = await knownValue(
    children.flatMap(({ resource }) =>
      k8s.apps.v1.StatefulSet.isInstance(resource) || k8s.apps.v1.Deployment.isInstance(resource)
        ? [resource.spec.template]
        : [],
    ),
  );
  return declared && templates && { declared: declared.map(({ hash }) => hash), templates };
}

/** A network cannot prepare for a run that is declared later, as in `apply` or in another language. */
function requirePrepared(name: string, { plan, target }: PreparedNetwork, experiment: Experiment): void {
  const deployed: Record<string, boolean> = deploymentNeeds(plan.experiment, target);
  const hasImages = imagesOf(experiment, target.pullsImages).every((image) => plan.images.includes(image));
  const needs = Object.entries(deploymentNeeds(experiment, target));
  if (hasImages && needs.every(([need, isNeeded]) => !isNeeded || deployed[need])) return;
  const fix = "Add them to the network's experiment, or list the kinds of the faults in its `prepareFor`.";
  throw fileInputError(name, "the network is not deployed for the faults, actions or objectives of this run.", fix);
}
