/** Decides the number of slots during the first run, which starts the cluster and builds the images for all of them. */

import { usualNodeBusyShare } from "../../../analysis/checks/cpu-starvation.ts";
import { plural } from "../../../analysis/report/format.ts";
import { namespaceOf } from "../../../components/names.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { topologySelectorsOf } from "../../../schema/placement/declared-zones.ts";
import { formatCpu } from "../../../schema/units.ts";
import { apiErrorText, coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import type { Reporter } from "../../events.ts";
import { withStoredOptions } from "../../network/pulumi/find-stack.ts";
import type { RunOutcome } from "../../run/judge/judge.ts";
import { chooseTarget } from "../../run/prepare/target.ts";
import type { RunRequest } from "../../run/request.ts";
import type { Parallelism, TargetOptions } from "../../session.ts";
import { type ClusterRoom, readClusterRoom } from "./cluster-room.ts";
import { type CpuUsage, watchCpuUsage } from "./cpu-usage.ts";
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

interface Sized {
  resize(size: SlotSize): void;
  readonly reporter: Pick<Reporter, "info" | "warn">;
}

/** Executes the first run of a command. It resizes the pool before that run, or after it with `auto`. */
export async function runAndResize(
  { parallel, experiments, options }: SlotRequest,
  { reporter, ...pool }: Sized,
  request: RunRequest,
  execute: () => Promise<RunOutcome>,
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
    return await execute();
  }
  const chosen = await chooseTarget(await withStoredOptions(request.loaded.experiment.name, options));
  const networks = new Map(
    [...experiments, request.loaded].map((one) => [`${one.experiment.workload.workers} ${deploymentKeyOf(one)}`, one]),
  );
  const room = await readClusterRoom(chosen, [...networks.values()], request);
  if (parallel !== "auto") {
    const addsNodes = chosen.settings.options.autoscaling === "true";
    const slots = addsNodes ? parallel : Math.min(parallel, room.byRequests.slots);
    if (slots > room.byInotify.slots) reporter.warn(`log lines may be lost: ${room.byInotify.reason}`);
    resize({ ...room.byRequests, slots });
    return await execute();
  }
  const ended = new AbortController();
  const api = coreApi(kubeConfigOf(request.target.connection));
  const usage = watchCpuUsage(api, namespaceOf(request.loaded.experiment.name), ended.signal).catch(apiErrorText);
  const outcome = await execute().finally(() => ended.abort());
  resize(await measuredSize(await usage, room, outcome));
  return outcome;
}

/** @param usage The CPU that the run used, or the reason why it is unknown */
async function measuredSize(usage: CpuUsage | string, room: ClusterRoom, outcome: RunOutcome): Promise<SlotSize> {
  if (typeof usage === "string")
    return { slots: 1, reason: `the CPU usage of the run is unknown (${usage}); pass a number to --parallel` };
  const limits = [autoMaximum, room.byInotify, countByUsage(usage.total, room, outcome)];
  const asWritten = fewest([...limits, room.byRequests]);
  if (asWritten.slots === fewest(limits).slots) return asWritten;
  const maxCpuRequest = requestFor(usage.busiestPod);
  const lowered = fewest([...limits, await room.byLowerRequests(maxCpuRequest)]);
  return lowered.slots > asWritten.slots ? { ...lowered, maxCpuRequest } : asWritten;
}

function countByUsage(used: number, room: ClusterRoom, { analysis }: RunOutcome): SlotCount {
  const { machineCores, unrequestedCores } = room;
  if (machineCores === undefined) return slotsByUsage(used, unrequestedCores);
  // Requests do not show what the control plane and the user's other programs take from this machine.
  const idleCores = machineCores * (1 - usualNodeBusyShare(analysis.data));
  return slotsByUsage(used, Math.min(machineCores, idleCores + used));
}
