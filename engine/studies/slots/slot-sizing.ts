/** Decides the number of slots during the first run, which starts the cluster and builds the images for all of them. */

import { usualNodeBusyShare } from "../../../analysis/checks/cpu-starvation.ts";
import { plural } from "../../../analysis/report/format.ts";
import { namespaceOf } from "../../../components/names.ts";
import { driverCpu } from "../../../components/workload/cpu-requests.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { topologySelectorsOf } from "../../../schema/placement/declared-zones.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { formatCpu } from "../../../schema/units.ts";
import { highestLevel, levelsOf } from "../../../schema/workload/rate-over-time.ts";
import { apiErrorText, coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import type { Reporter } from "../../events.ts";
import { withStoredOptions } from "../../network/pulumi/find-stack.ts";
import type { RunOutcome } from "../../run/judge/judge.ts";
import { chooseTarget } from "../../run/prepare/target.ts";
import type { RunRequest } from "../../run/request.ts";
import type { Parallelism, TargetOptions } from "../../session.ts";
import { type ClusterRoom, readClusterRoom } from "./cluster-room.ts";
import { type CpuUsage, watchCpuUsage } from "./cpu-usage.ts";
import { type LocalUsage, measureLocalUsage } from "./local-usage.ts";
import { autoMaximum, fewest, requestFor, type SlotCount, slotsByUsage } from "./slot-count.ts";
import { deploymentKeyOf } from "./stack-runs.ts";

export interface SlotRequest {
  readonly parallel: Parallelism;
  /** The experiments that the slots will run. */
  readonly experiments: readonly LoadedExperiment[];
  readonly options: TargetOptions;
}

/** Returns the reason why an experiment must be the only network of its command, if there is one. */
export function whyAlone({ experiment }: LoadedExperiment, parallel: Parallelism): string | undefined {
  const { name, network, workload } = experiment;
  if (topologySelectorsOf(experiment).length > 0) return "a fault targets a node or a zone, and such faults run alone";
  if (new RegExp(`\\.${namespaceOf(name)}(?![\\w-])`).test(JSON.stringify([network, workload])))
    return `the experiment has an address in the namespace ${namespaceOf(name)}, which a copy cannot reach`;
  if (parallel === "auto" && "nodeSelectorTerms" in network && network.nodeSelectorTerms.length > 0)
    return "auto cannot tell how much room the selected nodes have; pass a number to --parallel";
  return undefined;
}

/** The number of slots, and the highest CPU request in the copies of the network if they need a lower one to fit. */
export interface SlotSize extends SlotCount {
  readonly maxCpuRequest?: number;
}

type Execute = (request: RunRequest) => Promise<RunOutcome>;

interface Sized {
  resize(size: SlotSize): void;
  /** Returns the current number of slots, which errors may have lowered. */
  limit(): number;
  readonly reporter: Pick<Reporter, "info" | "warn">;
}

/** Executes the first run of a command. It resizes the pool before that run, or during it with `auto`. */
export async function runAndResize(
  { parallel, experiments, options }: SlotRequest,
  { reporter, ...pool }: Sized,
  request: RunRequest,
  execute: Execute,
): Promise<RunOutcome> {
  const resize = (size: SlotSize): void => {
    const { slots, reason, maxCpuRequest } = size;
    const using = `using ${plural(slots, "slot")}`;
    if (parallel === "auto") reporter.info(`${using}: ${reason}`);
    else if (slots < parallel) reporter.warn(`${using} instead of ${parallel}: ${reason}`);
    if (maxCpuRequest !== undefined)
      reporter.info(
        `the containers in the other slots request at most ${formatCpu(maxCpuRequest)} of CPU, which covers their measured use`,
      );
    pool.resize(size);
  };
  const [reason] = experiments.flatMap((loaded) => whyAlone(loaded, parallel) ?? []);
  if (reason !== undefined) {
    resize({ slots: 1, reason });
    return await execute(request);
  }
  const chosen = await chooseTarget(await withStoredOptions(request.loaded.experiment.name, options));
  const networks = new Map(
    [...experiments, request.loaded].map((one) => [
      `${one.experiment.workload.workers} ${driverCpu(one.experiment)} ${deploymentKeyOf(one)}`,
      one,
    ]),
  );
  const room = await readClusterRoom(chosen, [...networks.values()], request);
  if (parallel !== "auto") {
    const addsNodes = chosen.settings.options.autoscaling === "true";
    const slots = addsNodes ? parallel : Math.min(parallel, room.byRequests.slots);
    if (slots > room.byInotify.slots) reporter.warn(`log lines may be lost: ${room.byInotify.reason}`);
    resize({ ...room.byRequests, slots });
    return await execute(request);
  }
  // One run shows what the members need only if the other runs have the same members and no higher load.
  const isTypical = experiments.every(({ experiment }) => isCoveredBy(experiment, request.loaded));
  const usable = isTypical ? room : { ...room, byLowerRequests: async () => room.byRequests };
  return await runAndMeasure(request, execute, usable, { resize, limit: pool.limit });
}

function isCoveredBy(other: Experiment, { experiment, slot }: LoadedExperiment): boolean {
  const membersOf = ({ network }: Experiment) => systemOf(network).members(network);
  const levelOf = ({ workload }: Experiment) => highestLevel(levelsOf(workload.arrival, workload.phases));
  const isSame = other.name === (slot?.of ?? experiment.name) && membersOf(other) === membersOf(experiment);
  return isSame && levelOf(other) <= levelOf(experiment);
}

/** A run that turns out to use this multiple of its first sample can lower the number of slots. */
const correctedGrowth = 1.5;

/** Executes a run, and sizes the pool as soon as the run's use of CPU is known. */
async function runAndMeasure(
  request: RunRequest,
  execute: Execute,
  room: ClusterRoom,
  { resize, limit }: Omit<Sized, "reporter">,
) {
  const { name, faults, workload } = request.loaded.experiment;
  const api = coreApi(kubeConfigOf(request.target.connection));
  const ended = new AbortController();
  const sizeEarly = async (): Promise<LocalUsage | undefined> => {
    // If the cluster refuses a request here, the kubelets' figures decide, or their watcher reports the error.
    const usage = await measureLocalUsage(api, namespaceOf(name)).catch(() => undefined);
    // The deployments of the other slots must not disturb this run, from which a card learns what is usual.
    if (usage?.isReserved !== true || ended.signal.aborted) return undefined;
    resize(await measuredSize(usage, usage.busyShare, room));
    return usage;
  };
  // A short sample stands for the whole run only if nothing is planned to change.
  const isSteady = faults.length === 0 && typeof levelsOf(workload.arrival, workload.phases) === "number";
  let sample: Promise<LocalUsage | undefined> | undefined;
  const onLoadStarted = (): void => {
    if (isSteady && room.machineCores !== undefined) sample = sizeEarly();
    sample?.catch(() => undefined); // The error is thrown when the run has ended.
  };
  const watched = watchCpuUsage(api, namespaceOf(name), ended.signal).catch(apiErrorText);
  const outcome = await execute({ ...request, onLoadStarted }).finally(async () => {
    ended.abort();
    await sample;
  });
  const [early, usage] = await Promise.all([sample, watched]);
  if (typeof usage === "string") {
    const reason = `the CPU usage of the run is unknown (${usage}); pass a number to --parallel`;
    if (early === undefined) resize({ slots: 1, reason });
  } else if (early === undefined) {
    resize(await measuredSize(usage, usualNodeBusyShare(outcome.analysis.data), room));
  } else if (usage.latestTotal > correctedGrowth * early.total) {
    const corrected = await measuredSize({ ...usage, total: usage.latestTotal }, early.busyShare, room, early.total);
    if (corrected.slots < limit()) resize(corrected);
  }
  return outcome;
}

/**
 * @param busyShare The share of the time in which the machine was busy
 * @param includedCores The part of the busy time that the run caused
 */
async function measuredSize(usage: CpuUsage, busyShare: number, room: ClusterRoom, includedCores = usage.total) {
  const { machineCores, unrequestedCores } = room;
  // Requests do not show what the control plane and the user's other programs take from this machine.
  const freeCores = machineCores && Math.min(machineCores, machineCores * (1 - busyShare) + includedCores);
  const limits = [autoMaximum, room.byInotify, slotsByUsage(usage.total, freeCores ?? unrequestedCores)];
  const asWritten: SlotSize = fewest([...limits, room.byRequests]);
  if (asWritten.slots === fewest(limits).slots) return asWritten;
  const maxCpuRequest = requestFor(usage.busiestPod);
  const lowered = fewest([...limits, await room.byLowerRequests(maxCpuRequest)]);
  return lowered.slots > asWritten.slots ? { ...lowered, maxCpuRequest } : asWritten;
}
