import { isDeepStrictEqual } from "node:util";
import { log } from "../../nodes/shared/log.ts";
import { linkAgentToken } from "../../schema/derived-keys.ts";
import { messageOf } from "../../schema/errors.ts";
import { isFaultEvent } from "../../schema/faults/sequences.ts";
import { isBlockEvent } from "../../schema/faults/timing.ts";
import type { NetworkEvidence } from "../../schema/links/links.ts";
import { podsWithChain } from "../../schema/network/groups.ts";
import type { WatchedPods } from "../../schema/network/member-pods.ts";
import {
  type Endpoint,
  type FaultEvidence,
  type PlannedFault,
  plannedUpgrades,
  type RunSpec,
} from "../../schema/run/spec.ts";
import type { ConnectorModule } from "../core/connector.ts";
import type { PresetBlockReader } from "../core/whole-answers.ts";
import type { EventWatch } from "./event-watch.ts";
import { FaultSequence } from "./fault-sequence.ts";
import { createAgentFaultInjector } from "./faults/agent-faults.ts";
import { executeFault, initialEvidence } from "./faults/execute-fault.ts";
import { faultHandlers, handlerOf } from "./faults/handlers.ts";
import { executeLinkFault } from "./faults/link-faults.ts";
import { reconfigure, resizeTo } from "./faults/reconfigure.ts";
import { createPlacementResolver, type PlacementResolver } from "./faults/resolve-placement.ts";
import { createWeightResolver } from "./faults/resolve-weights.ts";
import { createRoleQuery } from "./faults/role-watch.ts";
import { releaseUnstarted } from "./faults/start.ts";
import { HeightWatch } from "./height-watch.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { MembershipController } from "./membership.ts";
import { ChaosMesh } from "./network/chaos-mesh.ts";
import { LinkControl } from "./network/control.ts";
import { canReleaseLinks } from "./network/release.ts";
import type { ServiceProbes } from "./outage-watch.ts";
import { pause } from "./pause.ts";
import { PodWatch } from "./pod-watch.ts";
import type { RunState } from "./result-store.ts";
import { executeUpgrade } from "./upgrades/execute-upgrade.ts";
import { IncompatibleVersions } from "./upgrades/incompatible-versions.ts";
import type { PodVersions } from "./upgrades/pod-versions.ts";

/** How long before the start the link profile is applied. */
const profileLeadMs = 1_000;
/** The timeout for restoring the original membership after a run. */
const restoreTimeoutMs = 30_000;

export interface RunDependencies {
  /** The key that tokens are derived from, as 32 bytes in hex. */
  readonly runKey: string;
  readonly kubernetes: Kubernetes;
  /** Undefined if the network cannot be resized while it runs. */
  readonly members?: MembershipController | undefined;
  /** The folder with the network's credentials. It is mounted only if an upgrade has a proposal. */
  readonly credentials?: string | undefined;
  readonly connector: (system: string) => Promise<Pick<ConnectorModule, "role" | "rewire" | "dataFormat" | "blocks">>;
  /** Undefined outside a cluster. */
  readonly probesOf?: ((spec: RunSpec) => ServiceProbes) | undefined;
  /** Returns the current time in ms since the Unix epoch. It is monotonic. */
  readonly now: () => number;
}

/** The signals and callbacks that a run provides to its faults. */
interface RunHooks {
  /** Aborts when the run ends. */
  readonly over: AbortSignal;
  /** Detects the events that trigger faults. */
  readonly events: EventWatch;
  readonly versions: PodVersions;
  /** Saves the state of the run. */
  readonly save: () => Promise<void>;
  /** Records why the run has failed. */
  readonly fail: (problem: string) => void;
}

/**
 * Executes the faults of a run on schedule while watching the members and links. The evidence is stored in the run's
 * state.
 */
export class ScheduledFaults {
  readonly #spec: RunSpec;
  readonly #state: RunState;
  readonly #dependencies: RunDependencies;
  readonly #hooks: RunHooks;
  readonly #links: LinkControl | undefined;
  readonly #pods: PodWatch;
  /** Resolves when all faults have ended. */
  readonly done: Promise<void>;

  constructor(spec: RunSpec, state: RunState, startAtMs: number, dependencies: RunDependencies, hooks: RunHooks) {
    this.#spec = spec;
    this.#state = state;
    this.#dependencies = dependencies;
    this.#hooks = hooks;
    this.#pods = new PodWatch(spec.pods, state.pods, { ...dependencies, save: hooks.save });
    this.#links = createLinkControl(spec, this.#pods, dependencies);
    void this.#shapeLinks(startAtMs);
    this.done = this.#executeAll(startAtMs).catch((error: unknown) => {
      hooks.fail(`its faults could not be injected or recorded: ${messageOf(error)}`);
      log("error", "faults failed", { run: spec.run, error: messageOf(error) });
    });
  }

  /**
   * Restores the network to its state before the run, and returns the pod and link evidence. Call it after the run has
   * ended.
   */
  async end(): Promise<{ readonly members: WatchedPods; readonly network: NetworkEvidence | undefined }> {
    await this.done;
    await releaseUnstarted({ ...this.#dependencies, spec: this.#spec, over: this.#hooks.over }, this.#state.faults);
    const members = await this.#pods.end();
    await this.#restoreMembers();
    return { members, network: await this.endLinks() };
  }

  async endLinks(): Promise<NetworkEvidence | undefined> {
    try {
      return await this.#links?.end();
    } catch (error) {
      this.#hooks.fail(`the links between members could not be restored: ${messageOf(error)}`);
      return undefined;
    }
  }

  async #executeAll(startAtMs: number): Promise<void> {
    const { phases, faults, system, parameters, endpoints } = this.#spec;
    const { kubernetes, now, members, connector, credentials } = this.#dependencies;
    const { events, over, versions } = this.#hooks;
    const { role, rewire, dataFormat, blocks } = await connector(system);
    const outgrown = new IncompatibleVersions(this.#spec, kubernetes, dataFormat);
    const reader: PresetBlockReader | undefined = blocks?.(parameters);
    const byPlace = createPlacementResolver(endpoints, this.#state.pods, kubernetes);
    const byWeight = reader?.validatorSet && createWeightResolver(reader, endpoints, over);
    const locate: PlacementResolver = async (fault) => {
      const placed = await byPlace(fault);
      return { ...placed, ...(await byWeight?.({ ...fault, ...placed })) };
    };
    const shared = {
      spec: this.#spec,
      kubernetes,
      now,
      over,
      rewire,
      hit: new Set<string>(),
      lasting: new Map(),
      watchedPod: (name: string) => this.#pods.pod(name),
      locate,
      role: createRoleQuery(role, parameters, this.#links),
      byAgent: createAgentFaultInjector(this.#spec, linkAgentToken(this.#dependencies.runKey)),
    };
    const measureAtMs = startAtMs + phases.warmupMs;
    const head = reader && ((member: Endpoint) => reader.head(member));
    const hasBlockEvents = faults.some(needsHeights);
    const heights =
      head && hasBlockEvents ? new HeightWatch(head, podsWithChain(endpoints), measureAtMs, shared) : undefined;
    const sequence = new FaultSequence({ ...shared, head, evidence: () => this.#state.faults });
    const planned = { kubernetes, pods: this.#state.pods, heights: () => sequence.heights() };
    const triggerOf = (when: PlannedFault["when"], limitMs: number, stored: FaultEvidence) => {
      const save = this.#saveEvidence;
      if (isFaultEvent(when)) return { save, event: sequence.trigger(when, measureAtMs, limitMs) };
      if (isBlockEvent(when)) {
        if (heights === undefined) throw new Error(`the connector of ${system} cannot read blocks`);
        return heights.trigger(when, limitMs, stored, save);
      }
      return {
        save,
        event: when && { fromMs: measureAtMs, come: () => events.until(when, measureAtMs, limitMs, over) },
      };
    };
    const inOrder = createChangeQueue();
    const running = faults.map(async (fault) => {
      const stored = this.#state.faults.find(({ index }) => index === fault.index) ?? initialEvidence(fault, 0);
      const earlier = stored.actedAtMs === null ? undefined : stored;
      // After a restart, a fault whose event has occurred must not wait for the deadline of that event.
      const plannedAtMs = (fault.when && earlier?.plannedAtMs) ?? measureAtMs + fault.atMs;
      const isAwaited = earlier === undefined && !isCoordinated(fault);
      const { event, save } = triggerOf(isAwaited ? fault.when : undefined, plannedAtMs, stored);
      const times = { plannedAtMs, latestAtMs: measureAtMs + phases.measureMs, event };
      const context = { ...shared, save, sequence, planned };
      if ("replicas" in fault) await inOrder(fault, () => reconfigure(fault, times, { ...context, members }, earlier));
      else if ("program" in fault) {
        const resumed = isCoordinated(fault) ? stored : earlier;
        const upgrade = { ...context, outgrown, versions, heights, credentials, propose: reader?.propose };
        await inOrder(fault, () => executeUpgrade(fault, times, upgrade, resumed));
      } else if ("request" in fault) {
        // The import is lazy because it loads the expression library.
        const { sendRequest } = await import("./faults/request.ts");
        await sendRequest(fault, times, context, earlier);
      } else if ("links" in fault) await executeLinkFault(fault, times, { ...context, links: this.#links }, earlier);
      else {
        const handler = handlerOf(fault);
        await executeFault(handler, fault, times, context, handler.holdBack ? stored : earlier);
      }
    });
    const atBlocks = Promise.allSettled(faults.map((fault, place) => needsHeights(fault) && running[place]));
    void canReleaseLinks(this.#spec, running, over).then((can) => (can ? this.endLinks() : undefined));
    await Promise.all([...running, atBlocks.then(() => heights?.end())]);
  }

  /** Applies the link profile just before the load starts, so that the unmodified links are measured first. */
  async #shapeLinks(startAtMs: number): Promise<void> {
    const { over } = this.#hooks;
    const leftMs = startAtMs - profileLeadMs - this.#dependencies.now();
    await pause(leftMs, over);
    if (over.aborted) return;
    await this.#links
      ?.applyProfile()
      .catch((error: unknown) =>
        log("error", "the link profile could not be applied", { run: this.#spec.run, error: messageOf(error) }),
      );
  }

  readonly #saveEvidence = async (evidence: FaultEvidence): Promise<void> => {
    storeEvidence(this.#state, evidence);
    await this.#hooks.save();
  };

  /**
   * Restores the number of members that the run started with. If this times out, the membership controller finishes the
   * change.
   */
  async #restoreMembers(): Promise<void> {
    const { members } = this.#dependencies;
    if (members === undefined || this.#spec.members === undefined) return;
    try {
      await resizeTo(this.#spec.members, members, AbortSignal.timeout(restoreTimeoutMs));
    } catch (error) {
      log("error", "the membership differs from that before the run", { run: this.#spec.run, error: messageOf(error) });
    }
  }
}

const isCoordinated = (fault: PlannedFault): boolean => "switch" in fault;
const needsHeights = (fault: PlannedFault): boolean => isBlockEvent(fault.when) || "activatesAt" in fault;

/** Runs membership changes and upgrades one at a time. Only coordinated upgrades at the same block run concurrently. */
function createChangeQueue(): (fault: PlannedFault, change: () => Promise<void>) => Promise<void> {
  const queued = new Map<PlannedFault, Promise<void>>();
  return (fault, change) => {
    const earlier = [...queued].filter(([{ when }]) => !(isCoordinated(fault) && isDeepStrictEqual(when, fault.when)));
    const ended = Promise.allSettled(earlier.map(([, running]) => running)).then(change);
    queued.set(fault, ended);
    return ended;
  };
}

function storeEvidence({ faults }: RunState, evidence: FaultEvidence): void {
  faults[faults.findIndex(({ index }) => index === evidence.index)] = structuredClone(evidence);
}

/**
 * Runs the setup that faults need before the load.
 *
 * @returns the reason why the run cannot start, or undefined if it can
 */
export async function prepareFaults(
  spec: RunSpec,
  state: RunState,
  { kubernetes, runKey, now }: RunDependencies,
  { over, save: saveState }: Pick<RunHooks, "over" | "save">,
): Promise<string | undefined> {
  const faults = spec.faults.flatMap((fault) => ("target" in fault && !("request" in fault) ? fault : []));
  const crashes = plannedUpgrades(spec).flatMap(({ crashes = {} }) => Object.values(crashes));
  const kinds = new Set([...faults, ...crashes].map(({ kind }) => kind));
  const save = async (evidence: FaultEvidence) => {
    storeEvidence(state, evidence);
    await saveState();
  };
  const context = {
    spec,
    kubernetes,
    now,
    over,
    save,
    byAgent: createAgentFaultInjector(spec, linkAgentToken(runKey)),
  };
  await Promise.all([...kinds].map((kind) => faultHandlers[kind].prepare?.(context)));
  const results = await Promise.allSettled(
    faults.map((fault) => faultHandlers[fault.kind].holdBack?.(context, initialEvidence(fault, 0), fault)),
  );
  const failed = results.find((result) => result.status === "rejected");
  if (failed !== undefined || over.aborted) await releaseUnstarted(context, state.faults);
  return failed && `a member that starts late could not be held back: ${messageOf(failed.reason)}`;
}

function createLinkControl(
  spec: RunSpec,
  pods: PodWatch,
  { kubernetes, runKey, now }: RunDependencies,
): LinkControl | undefined {
  const { linkAgents: agents } = spec;
  if (agents === undefined) return undefined;
  const chaosMesh = agents.changedBy && new ChaosMesh(spec, kubernetes);
  return new LinkControl({
    spec,
    agents,
    placedPods: () => pods.placedPods(),
    chaosMesh,
    token: linkAgentToken(runKey),
    now,
  });
}
