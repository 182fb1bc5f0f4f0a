/** The prepare, plan and check stages, which every command that deploys a network begins with. */

import type { TargetConnection } from "../../components/cluster-target.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { requireImages } from "../../targets/images.ts";
import { describeDrift, requireAllowedDrift } from "../network/drift/find-drift.ts";
import type { Claim } from "../network/lease.ts";
import { acquireNetwork } from "../network/lease.ts";
import type { StackLocks } from "../network/locks.ts";
import type { RunOptions, Session } from "../session.ts";
import { requireInitialData } from "./check/initial-data.ts";
import { requirePreflight, requireSupportedFaults } from "./check/preflight.ts";
import { requireFreeNamespace, requireSupportedChange } from "./check/stack-checks.ts";
import { restoreAndDeploy } from "./deploy/deploy.ts";
import { describeData, planFor, planFromScratch, planOnCluster } from "./plan/plan.ts";
import { findCluster } from "./prepare/find-cluster.ts";
import { programConfig } from "./prepare/stack.ts";
import { prepareRunningCluster, startClusterAndBuildImages } from "./prepare/target.ts";
import type { ReadyStack } from "./request.ts";

export interface SetUpOptions extends Omit<RunOptions, "results"> {
  /** Destroys the deployed network if the experiment cannot use its data. By default, only its owner does that. */
  readonly discardData?: boolean;
  /** Destroys the deployed network and its data once all checks have passed. */
  readonly fresh?: boolean;
  /** Without a claim, the network belongs to the user from now on. */
  readonly claim?: Claim | undefined;
  /** The error to throw if the network is not available to the claim. By default, the command uses it and keeps it. */
  readonly refusal?: Error | undefined;
  /** Further experiments that must pass the preflight checks, because the command is going to deploy them. */
  readonly later?: readonly LoadedExperiment[];
}

/**
 * Locks the stack, starts the cluster and builds the images. Once all checks have passed, it configures the stack and,
 * with `discardData` or `fresh`, may destroy the deployed network.
 */
export async function setUp(
  loaded: LoadedExperiment,
  options: SetUpOptions,
  locks: StackLocks,
  session: Session,
): Promise<ReadyStack> {
  const { reporter, signals } = session;
  const { claim, refusal } = options;
  const { chosen, name, running } = await findCluster(loaded, options, reporter);
  await requireSupportedFaults(chosen, running, loaded.experiment);
  const acquire = () => acquireNetwork(name, locks, session);

  // Prepare and plan. If the cluster is already running, planning comes first, so that a change that loses data is
  // rejected before the slow image builds.
  const planOn = async (cluster: TargetConnection) => {
    if (options.fresh === true) return await planFromScratch(chosen, loaded);
    const ownsData = async () => claim !== undefined && (await (await acquire()).isAvailableTo(claim, cluster));
    return await planOnCluster(chosen, cluster, loaded, options.discardData ?? ownsData);
  };
  const early = running && (await planOn(running));
  await locks.take(name);
  if (early?.data.outcome !== "kept") await requireInitialData(loaded, session);
  const target = await (early === undefined
    ? startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session)
    : prepareRunningCluster(chosen, early.plan, session));
  const { connection } = target;
  const { plan, data } = early ?? (await planOn(connection));

  // Check.
  const [network] = await Promise.all([acquire(), requirePreflight(chosen, connection, plan, reporter)]);
  const { stack } = network;
  const presence = await stack.presence(connection);
  const isLostElsewhere = presence === "lost elsewhere";
  const discards = data.outcome === "discarded" && !isLostElsewhere && !(await stack.isEmpty());
  await stack.requireIdle(connection);
  await requireFreeNamespace(stack, connection, loaded.experiment.name, isLostElsewhere);
  if (claim && refusal && !(await network.isAvailableTo(claim, connection))) throw refusal;
  for (const one of options.later ?? [])
    await requirePreflight(chosen, connection, await planFor(chosen, one), reporter);
  // The deployment would check the images too late.
  if (!(await stack.isEmpty())) await requireImages(chosen.module, chosen.settings, plan.images);
  if (!discards && !isLostElsewhere) await requireSupportedChange(stack, loaded.experiment);
  const drift = discards ? [] : await stack.drift(connection);
  if (options.drift === undefined) requireAllowedDrift(loaded.experiment.name, describeDrift(drift), options.drift);
  if (options.drift === "allow")
    for (const line of describeDrift(drift)) reporter.warn(`changed in the cluster: ${line}`);

  // The stack changes only from here on.
  await stack.select(connection);
  if (data.changes.length > 0) describeData(data).forEach(reporter.info);
  if (isLostElsewhere) {
    reporter.info(`the resources of stack ${name} on another cluster no longer exist; deploying from scratch`);
    await stack.clearState(signals);
  } else if (discards) {
    reporter.info(`destroying stack ${name} and its data, to start a new network`);
    await network.destroyOnRequest();
  }
  await stack.configure({ ...(await programConfig(loaded)), ...target.config });
  await network.assign(claim, connection);
  await stack.configure({ run: undefined, activeRun: undefined });
  if (options.drift === "restore" && presence === "deployed" && !discards)
    await restoreAndDeploy({ ...session, stack, connection, loaded }, drift);
  return { network, stack, target };
}
