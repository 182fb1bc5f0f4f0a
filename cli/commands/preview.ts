import { describeDrift } from "../../engine/network/drift/find-drift.ts";
import { openStack, stackName, withStoredOptions } from "../../engine/network/pulumi/find-stack.ts";
import { storedSettings } from "../../engine/network/pulumi/stack-file.ts";
import { checkPlan } from "../../engine/run/check/checks.ts";
import { describeData, keptNetwork, planFromScratch, planOnCluster } from "../../engine/run/plan/plan.ts";
import { initializeStack } from "../../engine/run/prepare/stack.ts";
import { type ChosenTarget, chooseTarget } from "../../engine/run/prepare/target.ts";
import type { SetUpOptions } from "../../engine/run/set-up.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { objectName, type RenderedResource } from "../../stacks/render.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { targetTraits } from "../../targets/registry.ts";
import { readExperiment } from "../read-experiment.ts";
import type { CommonOptions } from "../terminal/session.ts";
import { deploymentCommand, openSession } from "../terminal/session.ts";

/** `orrery preview <experiment>`: shows what `up` would change. Without a cluster, it shows what `up` would create. */
export const command = deploymentCommand().action(async (files: string[], given: CommonOptions & SetUpOptions) => {
  const session = openSession(given);
  const loaded = await readExperiment(files, session, given);
  const options = await withStoredOptions(loaded.experiment.name, given);
  const chosen = await chooseTarget(options);
  const connection = await chosen.module.find(chosen.settings).catch((error: unknown) => {
    const isNamed = options.target !== undefined || options.context !== undefined;
    if (isNamed || !(error instanceof EnvironmentError)) throw error;
    session.console.info(error.what); // The full plan can be shown without a cluster.
    return undefined;
  });
  const name = stackName(loaded.experiment.name, options);
  const { plan, data } = await (connection === undefined
    ? planFromScratch(chosen, loaded)
    : planOnCluster(chosen, connection, loaded, options.discardData));
  const kept = keptNetwork(data, () => openStack(name, session));
  const findCluster = async () => connection;
  await checkPlan({ ...session, caller: "preview", chosen, plan, file: loaded.files[0], kept, findCluster });
  if (connection === undefined) {
    session.console.info(
      `no ${chosen.name} cluster is running: showing the full plan instead of a diff (orrery up starts one)`,
    );
    const resources = await fullPlan(chosen, loaded);
    session.console.result(planText(resources), { cluster: false, resources });
    return;
  }
  const lines = describeData(data);
  // The settings of a deployed stack describe its network, so a preview must not change them.
  const existing = (await storedSettings(name)).rootSecret === undefined ? undefined : await openStack(name, session);
  const stack =
    existing && !(await existing.isEmpty()) ? existing : await initializeStack(loaded, options, session, connection);
  const isLostElsewhere = (await stack.presence(connection)) === "lost elsewhere";
  if (isLostElsewhere || data.outcome === "discarded") {
    const resources = await fullPlan(chosen, loaded);
    session.console.result([...lines, planText(resources)].join("\n"), { cluster: true, data, resources });
    return;
  }
  const drift = describeDrift(await stack.drift(connection));
  const driftLines =
    drift.length === 0 ? [] : ["changed in the cluster, which `orrery up --drift restore` undoes:", ...drift];
  const { text, changes } = await stack.preview(connection, loaded, chosen.config, session.signals);
  const output = [...lines, text, driftLines.join("\n  ")].join("\n").trimEnd();
  session.console.settle();
  session.console.result(output, { cluster: true, stack: stack.name, changes, data, drift });
});

/** Returns every resource that `up` would create on an empty cluster. */
const fullPlan = async ({ name, settings }: ChosenTarget, { experiment }: LoadedExperiment) =>
  await sampleGraph(experiment, { target: await targetTraits(name, settings.options) });

/** Formats the resources as an indented tree, grouped by component. */
function planText(resources: readonly RenderedResource[]): string {
  const lines = resources
    .filter((resource) => !resource.type.startsWith("pulumi:providers:"))
    .map((resource) => {
      const kind = resource.type.replace(/^kubernetes:/, "").replace(":", " ");
      return resource.custom ? `    + ${kind}  ${objectName(resource)}` : `  ${resource.name}  ${resource.type}`;
    });
  const objects = resources.filter((resource) => resource.type.startsWith("kubernetes:")).length;
  return [...lines, `  ${objects} Kubernetes objects`].join("\n");
}
