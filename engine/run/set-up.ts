/** The prepare, plan and check stages, which every command that deploys a network begins with. */

import type { TargetConnection } from "../../components/cluster-target.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { describeDrift } from "../network/drift/find-drift.ts";
import type { Claim, NetworkLease } from "../network/lease.ts";
import { acquireNetwork } from "../network/lease.ts";
import type { StackLocks } from "../network/locks.ts";
import type { RunOptions, Session } from "../session.ts";
import { checkOnCluster, checkPlan } from "./check/checks.ts";
import type { Proposal } from "./check/proposal.ts";
import { restoreAndDeploy } from "./deploy/deploy.ts";
import type { PlanWithData } from "./plan/plan.ts";
import { describeData, keptNetwork, planFor, planFromScratch, planOnCluster } from "./plan/plan.ts";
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
  const acquire = () => acquireNetwork(name, locks, session);

  const planOn = async (cluster: TargetConnection | undefined) => {
    if (cluster === undefined || options.fresh === true) return await planFromScratch(chosen, loaded);
    const ownsData = async () => claim !== undefined && (await (await acquire()).isAvailableTo(claim, cluster));
    return await planOnCluster(chosen, cluster, loaded, options.discardData ?? ownsData);
  };
  const propose = ({ plan, data }: PlanWithData, lease?: NetworkLease): Proposal => ({
    ...session,
    caller: "command",
    chosen,
    plan,
    file: loaded.files[0],
    kept: keptNetwork(data, async () => (lease ?? (await acquire())).stack),
    findCluster: async () => running,
  });

  const early = await planOn(running);
  await checkPlan(propose(early));
  await locks.take(name);

  const prepare = running === undefined ? startClusterAndBuildImages : prepareRunningCluster;
  const target = await prepare(chosen, early.plan, session);
  const { connection } = target;
  const { plan, data } = running === undefined ? await planOn(connection) : early;

  const network = await acquire();
  const { stack } = network;
  const presence = await stack.presence(connection);
  const isLostElsewhere = presence === "lost elsewhere";
  const ownsNamespace = !isLostElsewhere && !(await stack.isEmpty());
  const discards = data.outcome === "discarded" && ownsNamespace;
  const drift = discards ? [] : await stack.drift(connection);
  await checkOnCluster({
    ...propose({ plan, data }, network),
    connection,
    ownsNamespace,
    hasDrivers: true,
    later: await Promise.all((options.later ?? []).map((one) => planFor(chosen, one))),
    command: {
      stack,
      isLostElsewhere,
      drift: describeDrift(drift),
      driftPolicy: options.drift,
      refusal: async () =>
        claim && refusal && !(await network.isAvailableTo(claim, connection)) ? refusal : undefined,
    },
  });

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
