/** The evidence that the conductor would have of a simulated run's faults and pods at a given time. */
import type { NetworkEvidence } from "../../../../schema/links/links.ts";
import type { LogLine } from "../../../../schema/logs/log-format.ts";
import { isReadyPod, type PodEvent, type PodRecord } from "../../../../schema/network/member-pods.ts";
import { type ConductorResult, conductorResultVersion } from "../../../../schema/results/run-files.ts";
import type { Progress, RunStatus } from "../../../../schema/run/conductor-api.ts";
import type { FaultEvidence, PlannedFault, RunSpec } from "../../../../schema/run/spec.ts";
import { linkFaultEvidence, measuredNetwork } from "../../results/link-results.ts";
import { images } from "../experiment-file.ts";
import { type Interruption, interruptionsUntil } from "../patterns.ts";
import { graceMs } from "../planned-restarts.ts";
import {
  type Defect,
  exitAtMs,
  faultsOf,
  isPlanned,
  loadFromMs,
  type Member,
  measureFromMs,
  type Outage,
  restarts,
  type Timeline,
} from "../timeline.ts";
import { availableAtMs } from "./cluster-outage.ts";
import { plannedEvidence, revisionOf } from "./planned-evidence.ts";
import type { RejoinChecks } from "./rejoin-checks.ts";
import { joinedAtMs, type World } from "./world.ts";

/** The time from the crash or the exit of a pod until its replacement exists. */
const replacementMs = 500;
/** The time after which a paused container has failed enough readiness probes. */
const probeFailureMs = 6_000;
/** The time for which the conductor tries to list the pods at the end of a run. */
const finalListMs = { hang: 55_000, fail: 5_000 };

/** An exit of a member's program. Its container restarts at once, so the simulation has no outage for it. */
interface Exit {
  readonly member: Member;
  readonly atMs: number;
  readonly text: string;
  /** True if the kubelet stopped the program, because its liveness probe had failed. */
  readonly isByProbe?: boolean;
}

const probeFailure = (type: string, atMs: number, lastAtMs: number): PodEvent => ({
  atMs,
  lastAtMs,
  reason: "Unhealthy",
  container: "node",
  message: `${type} probe failed: HTTP probe failed with statuscode: 503`,
});

function probeEventsOf({ atMs }: Exit): PodEvent[] {
  const killedAtMs = atMs - 300;
  const message = "Container node failed liveness probe, will be restarted";
  const killing = { atMs: killedAtMs, lastAtMs: killedAtMs, reason: "Killing", container: "node", message };
  return [probeFailure("Liveness", killedAtMs - probeFailureMs, killedAtMs), killing];
}

function exitsOf(timeline: Timeline): Exit[] {
  const { outages, conditions, defect } = timeline;
  const unresolved = outages
    .filter(
      (outage) =>
        conditions.exitsUntilResolved &&
        (outage.kind === "kill" || isPlanned(outage) || outage.exitsAtMs !== undefined),
    )
    .flatMap(({ members, runsAtMs, exitsAtMs = [runsAtMs - 1_000] }) =>
      members.flatMap((member) =>
        exitsAtMs.map((atMs) => ({ member, atMs, text: `panic: lookup ${member.pod}: no such host` })),
      ),
    );
  if (defect?.kind !== "crash" || !canCrash(timeline, defect)) return unresolved;
  const isByProbe = timeline.plannedRestarts.defect?.kind === "liveness restart";
  const text = isByProbe ? "shutting down" : "panic: index out of range [-1]";
  return [...unresolved, { member: defect.member, atMs: defect.fromMs, text, isByProbe }];
}

/** A program that is stopped cannot crash. */
export const canCrash = ({ outages }: Timeline, { member, fromMs }: Defect): boolean =>
  outages.every(
    (one) => one.kind === "partition" || !one.members.includes(member) || fromMs < one.fromMs || fromMs > one.runsAtMs,
  );

function initialEvidence(planned: PlannedFault, outages: readonly Outage[]): FaultEvidence {
  const { index, kind, forMs } = planned;
  return {
    index,
    kind,
    ...("target" in planned ? { target: planned.target } : { image: images.upgraded }),
    ...(forMs !== undefined && { forMs }),
    plannedAtMs: Math.min(...outages.map(({ fromMs }) => fromMs), measureFromMs + planned.atMs),
    actedAtMs: null,
    applied: false,
    members: [],
    leaderBefore: null,
    leaderAfter: null,
    leaderAfterAtMs: null,
    observations: [],
  };
}

export class Conductor {
  readonly #world: World;
  readonly #spec: RunSpec;
  readonly #exits: readonly Exit[];
  readonly #rejoinChecks: RejoinChecks;
  readonly #workers = new Map<number, RunStatus["workers"][number]>();

  constructor(world: World, spec: RunSpec, rejoinChecks: RejoinChecks) {
    this.#rejoinChecks = rejoinChecks;
    this.#world = world;
    this.#spec = spec;
    this.#exits = exitsOf(world.timeline);
  }

  async progress(index: number, progress: Progress): Promise<boolean> {
    this.#workers.set(index, { index, progress, joinedAtMs, lastSeenAtMs: this.#world.nowMs, doneAtMs: null });
    return true;
  }

  async status() {
    const wasUnready = (pod: PodRecord) => !isReadyPod(pod) || pod.unreadyPeriods !== undefined;
    const pods = this.#pods();
    return {
      workers: [...this.#workers.values()],
      faults: this.#faults(pods, false),
      unreadyPods: pods.filter((pod) => pod.goneAtMs === null && wasUnready(pod)),
    };
  }

  async reachSecondStart(): Promise<boolean> {
    return true;
  }

  /** @param doneAtMs The time at which each worker finished */
  result(doneAtMs: readonly number[]): ConductorResult {
    const spec = this.#spec;
    const pods = this.#pods();
    const faults = this.#faults(pods, true);
    return {
      schema: conductorResultVersion,
      run: spec.run,
      startAtMs: loadFromMs,
      workers: doneAtMs.map((atMs, index) => ({
        index,
        pod: `driver-${index}`,
        node: "local",
        joinedAtMs,
        doneAtMs: atMs,
      })),
      faults,
      members: { pods, ...(this.#missesFinalList && { problem: "the pods could not be listed" }) },
      logs: {},
      ...(spec.linkAgents && { network: this.#measuredLinks(faults, pods) }),
    };
  }

  get #missesFinalList(): boolean {
    const { clusterOutage: outage, nowMs } = this.#world;
    return outage !== null && this.#world.isDown("api-server") && outage.toMs - nowMs > finalListMs[outage.requests];
  }

  /** The last lines of the programs that exited. */
  get logLines(): LogLine[] {
    return this.#exits.map(({ member: { pod }, atMs, text }) => ({ atMs: atMs - 50, pod, container: "node", text }));
  }

  /** The agents apply a link fault to a replacement pod before it serves. */
  #measuredLinks(faults: readonly FaultEvidence[], pods: readonly PodRecord[]): NetworkEvidence {
    const network = measuredNetwork({}, this.#spec, faults, this.#times);
    const uidsAt = (atMs: number) =>
      Object.fromEntries(pods.filter(({ seenAtMs }) => seenAtMs <= atMs).map(({ pod, uid }) => [pod, uid]));
    return { ...network, periods: network.periods.map((period) => ({ ...period, pods: uidsAt(period.toAtMs) })) };
  }

  get #times() {
    return { startAtMs: loadFromMs, measureAtMs: measureFromMs, endMs: this.#world.nowMs };
  }

  /** Returns a time if it has passed, and otherwise null. */
  #observed(atMs: number | null | undefined): number | null {
    return atMs != null && atMs <= this.#world.nowMs ? atMs : null;
  }

  /** Returns the time at which the API server reported an event, or null if it has not done so yet. */
  #reported(atMs: number): number | null {
    return this.#observed(availableAtMs(this.#world.clusterOutage, "api-server", atMs));
  }

  #faults(pods: readonly PodRecord[], isFinal: boolean): FaultEvidence[] {
    const ofLinks = linkFaultEvidence(this.#spec, this.#times).map((fault) => ({
      ...fault,
      leaderBefore: null,
      actedAtMs: this.#observed(fault.actedAtMs),
      healedAtMs: this.#observed(fault.healedAtMs),
    }));
    const seen = { world: this.#world, pods, rejoinChecks: this.#rejoinChecks, isFinal };
    const faults = faultsOf(this.#world.timeline.outages);
    return this.#spec.faults.map((planned) => {
      const steps = faults[planned.index] ?? [];
      if (steps.some(isPlanned)) return plannedEvidence(initialEvidence(planned, steps), steps, seen);
      return ofLinks.find(({ index }) => index === planned.index) ?? this.#memberFault(planned, steps);
    });
  }

  #memberFault(planned: PlannedFault, outages: readonly Outage[]): FaultEvidence {
    const actedAtMs = Math.min(...outages.map(({ fromMs }) => fromMs));
    const isGivenUp = outages.some(({ members }) => members.length === 0);
    const applied = !isGivenUp && outages.every((outage) => this.#reported(outage.fromMs + outage.forMs) !== null);
    const begun = outages.filter(({ fromMs }) => this.#observed(fromMs) !== null);
    return {
      ...initialEvidence(planned, outages),
      actedAtMs: isGivenUp ? null : this.#observed(actedAtMs),
      applied,
      ...(!applied && { reason: "its pods could not be read or watched" }),
      members: begun.flatMap((outage) => outage.members.map((member) => this.#hit(outage, member))),
    };
  }

  #hit(outage: Outage, member: Member): FaultEvidence["members"][number] {
    const { kind, fromMs, forMs } = outage;
    const generation = this.#restartsOf(member).filter((earlier) => earlier.fromMs < fromMs).length;
    const isReplaced = restarts(outage) && this.#reported(fromMs + replacementMs) !== null;
    const releasedAtMs = availableAtMs(this.#world.clusterOutage, "api-server", fromMs + forMs);
    return {
      pod: member.pod,
      ordinal: member.ordinal,
      role: "member",
      uid: uidOf(member, generation),
      goneAtMs: fromMs + (restarts(outage) ? replacementMs : 0),
      replacementUid: isReplaced ? uidOf(member, generation + 1) : null,
      readyAtMs: this.#readyAtMs(outage, member),
      ...(kind === "pause" && { paused: true }),
      ...(kind === "kill" && { crashed: true }),
      ...(kind === "kill" && forMs > 0 && { down: { fromMs, untilMs: this.#observed(releasedAtMs) } }),
    };
  }

  #restartsOf(member: Member): Outage[] {
    return this.#world.timeline.outages.filter((one) => restarts(one) && one.members.includes(member));
  }

  /** The replacement of a killed or stopped pod is not ready before its damaged container is. */
  #readyAtMs(outage: Outage, member: Member): number | null {
    const { kind, readyAtMs } = outage;
    const [first] = this.#containerDamage(member);
    return this.#observed(
      (kind === "kill" || isPlanned(outage)) && first?.fromMs === readyAtMs ? first.toMs : readyAtMs,
    );
  }

  #containerDamage(member: Member): Interruption[] {
    const { damage } = this.#world.timeline;
    return damage?.subject === "container" && damage.member === member
      ? interruptionsUntil(damage, this.#world.nowMs)
      : [];
  }

  #pods(): PodRecord[] {
    return this.#world.timeline.members.flatMap((member) => {
      const replacements = this.#restartsOf(member).filter(
        (outage) => this.#reported(exitAtMs(outage) + replacementMs) !== null,
      );
      return [undefined, ...replacements].map((origin, generation) => this.#pod(member, generation, origin));
    });
  }

  /** @param origin The outage that created the pod, unless it is the member's first one */
  #pod(member: Member, generation: number, origin: Outage | undefined): PodRecord {
    const { nowMs, timeline } = this.#world;
    const seenAtMs = origin === undefined ? joinedAtMs : exitAtMs(origin) + replacementMs;
    const readyAtMs = origin === undefined ? joinedAtMs : this.#readyAtMs(origin, member);
    const end = this.#restartsOf(member)[generation];
    const goneAtMs = this.#observed(end?.fromMs);
    const image = origin?.kind === "upgrade" ? images.upgraded : images.old;
    const isWhileServing = ({ fromMs }: Interruption) =>
      readyAtMs !== null && fromMs >= readyAtMs && fromMs <= (goneAtMs ?? nowMs);
    // Without a `ready` request, the kernel accepts the probes of a paused process.
    const pauses = this.#world
      .outagesOf(member)
      .filter(
        ({ kind, forMs }) => kind === "pause" && forMs > probeFailureMs && timeline.design.whileSyncing === "unready",
      )
      .map(({ fromMs, runsAtMs }) => ({ fromMs: fromMs + probeFailureMs, toMs: runsAtMs }));
    const unready = {
      node: pauses.filter(isWhileServing),
      helper: this.#containerDamage(member).filter(isWhileServing),
    };
    const containers = Object.entries(unready).map(([name, periods]) => {
      const unreadySinceMs = readyAtMs === null ? seenAtMs : periods.find(({ toMs }) => toMs > nowMs)?.fromMs;
      const probes = name === "node" && timeline.outages.some(isPlanned) && { probes: { liveness: "GET /live" } };
      return {
        name,
        image,
        digest: null,
        endedBefore: 0,
        ...probes,
        ...(unreadySinceMs !== undefined && { unreadySinceMs }),
      };
    });
    const unreadyPeriods = [...unready.node, ...unready.helper].filter(({ toMs }) => toMs <= nowMs);
    const exits = this.#exits.filter(
      (exit) => exit.member === member && exit.atMs >= seenAtMs && exit.atMs < (goneAtMs ?? nowMs),
    );
    const events = [...this.#startEvents(origin), ...exits.filter(({ isByProbe }) => isByProbe).flatMap(probeEventsOf)];
    return {
      pod: member.pod,
      uid: uidOf(member, generation),
      node: "local",
      revision: this.#revisionAt(seenAtMs) ?? image,
      containers,
      ...(unreadyPeriods.length > 0 && { unreadyPeriods }),
      seenAtMs,
      readyAtMs,
      goneAtMs,
      goneBecause: null,
      ...(end !== undefined && goneAtMs !== null && isPlanned(end) && this.#termination(end)),
      ...(events.length > 0 && { events }),
      ends: exits.flatMap((exit) => {
        const atMs = this.#reported(exit.atMs);
        return atMs === null ? [] : { ...exitOf("node", exit.isByProbe ? 0 : 2), atMs };
      }),
    };
  }

  /** Returns the revision of the latest rolling restart that had started by a time. */
  #revisionAt(atMs: number): string | undefined {
    const steps = this.#world.timeline.outages.filter(
      ({ kind, members, fromMs }) => kind === "rolling-restart" && members.length > 0 && fromMs <= atMs,
    );
    const first = faultsOf(steps).at(-1)?.[0];
    return first && revisionOf(first);
  }

  /** The readiness probe of a pod fails from the start of its program until the pod is ready. */
  #startEvents(origin: Outage | undefined): PodEvent[] {
    if (origin === undefined) return [];
    const { runsAtMs, readyAtMs } = origin;
    const lastAtMs = Math.min(readyAtMs, this.#world.nowMs);
    return lastAtMs > runsAtMs ? [probeFailure("Readiness", runsAtMs, lastAtMs)] : [];
  }

  #termination(step: Outage): Pick<PodRecord, "goneBecause" | "shutdown"> {
    const endedAtMs = this.#reported(exitAtMs(step));
    const exits = endedAtMs === null ? [] : [exitOf("node", step.exitCode ?? 0), exitOf("helper", 0)];
    const goneBecause = step.kind === "evict" ? "EvictionByEvictionAPI: Eviction API: evicting" : null;
    return { goneBecause, shutdown: { graceMs, endedAtMs, exits } };
  }
}

const exitOf = (container: string, exitCode: number) => ({
  container,
  exitCode,
  reason: exitCode === 0 ? "Completed" : "Error",
});

const uidOf = ({ pod }: Member, generation: number): string => `uid-${pod}${generation === 0 ? "" : `-${generation}`}`;
