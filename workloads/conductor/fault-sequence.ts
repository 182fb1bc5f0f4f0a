import { setTimeout as sleep } from "node:timers/promises";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { PlannedFaultEvent, RunRole } from "../../schema/faults/sequences.ts";
import { comparedPods } from "../../schema/network/groups.ts";
import { honestMembers } from "../../schema/network/validators.ts";
import { type Endpoint, endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import type { FaultContext, FaultTimes } from "./faults/context.ts";
import { RoleWatch } from "./faults/role-watch.ts";

const pollMs = 20;
const heightPollMs = 200;
/** A member that needs longer to report its height, such as a paused one, counts as having none. */
const heightLimitMs = 1_000;

const eventTexts: Readonly<Record<PlannedFaultEvent["event"], string>> = {
  started: "the start of",
  ended: "the end of",
  "leader-changed": "a new leader after",
  "caught-up": "the catch-up after",
};

export interface SequenceContext extends Pick<FaultContext, "spec" | "now" | "over" | "role"> {
  /** Returns the latest saved evidence of all faults. */
  readonly evidence: () => readonly FaultEvidence[];
  /** Returns a pod's block height. Undefined if the network has no blocks. */
  readonly head: ((endpoint: Endpoint) => Promise<number>) | undefined;
}

/** Observes the events of faults for the faults that wait for them, and finds the members that hold run roles. */
export class FaultSequence {
  readonly #context: SequenceContext;

  constructor(context: SequenceContext) {
    this.#context = context;
  }

  /** Returns the event that starts a fault by a deadline. */
  trigger(event: PlannedFaultEvent, fromMs: number, limitMs: number): FaultTimes["event"] {
    return {
      fromMs,
      near: () => this.#until(() => this.#evidenceOf(event)?.actedAtMs != null, limitMs),
      come: () => this.awaitEvent(event, limitMs),
    };
  }

  /** Waits for an event and its delay. Returns the reason if they were not over by the deadline. */
  async awaitEvent(event: PlannedFaultEvent, limitMs: number): Promise<string | undefined> {
    const { now } = this.#context;
    const name = `${eventTexts[event.event]} fault ${event.after + 1}`;
    if (!(await this.#observe(event, limitMs))) return `${name} was not observed in time`;
    const dueMs = now() + event.delayMs;
    return (await this.#until(() => now() >= dueMs, limitMs)) ? undefined : `${name} came too late for the delay`;
  }

  /** Returns the pod that holds a run role now, if there is one. */
  async holderOf(role: RunRole): Promise<string | undefined> {
    const members = honestMembers(this.#context.spec.endpoints);
    if (role === "furthest-behind") {
      const heights = [...(await this.#heights(members))];
      return heights.sort(([, one], [, other]) => one - other)[0]?.[0];
    }
    const restarts = this.#context
      .evidence()
      .filter(({ kind }) => faultTraits[kind].erases ?? faultTraits[kind].startsLate)
      .flatMap((fault) => fault.members)
      .filter(({ pod, readyAtMs }) => readyAtMs !== null && members.some((member) => member.pod === pod));
    return restarts.sort((one, other) => (other.readyAtMs ?? 0) - (one.readyAtMs ?? 0))[0]?.pod;
  }

  /** Returns the heights of the pods that follow the chain and respond. */
  async heights(): Promise<ReadonlyMap<string, number>> {
    return await this.#heights(comparedPods(this.#context.spec.endpoints));
  }

  async #observe(awaited: PlannedFaultEvent, limitMs: number): Promise<boolean> {
    const { event } = awaited;
    const isReached = event === "started" || event === "leader-changed" ? hasTakenEffect : hasEnded;
    if (!(await this.#until(() => isReached(this.#evidenceOf(awaited)), limitMs))) return false;
    const fault = this.#evidenceOf(awaited) as FaultEvidence;
    if (event === "leader-changed") return await this.#awaitNewLeader(fault, limitMs);
    return event !== "caught-up" || (await this.#awaitCatchUp(fault, limitMs));
  }

  async #awaitNewLeader({ leaderBefore }: FaultEvidence, limitMs: number): Promise<boolean> {
    const { spec, role, now } = this.#context;
    const watch = new RoleWatch(spec.endpoints, role, now);
    const hasChanged = await this.#until(() => (watch.leader() ?? leaderBefore) !== leaderBefore, limitMs);
    void watch.end(); // A silent member must not delay the fault.
    return hasChanged;
  }

  /**
   * Waits until the fault's members, or all members after a link fault, have reached the highest head of the previous
   * poll. The current highest head would be out of reach on a chain that grows faster than it is polled.
   */
  async #awaitCatchUp({ members }: FaultEvidence, limitMs: number): Promise<boolean> {
    const { endpoints } = this.#context.spec;
    const compared = comparedPods(endpoints);
    const lagging =
      members.length === 0 ? compared : endpoints.filter(({ pod }) => members.some((one) => one.pod === pod));
    let goal = Number.POSITIVE_INFINITY;
    const isCaughtUp = async (): Promise<boolean> => {
      const heights = await this.#heights([...new Set([...compared, ...lagging])]);
      if (lagging.every(({ pod }) => (heights.get(pod) ?? -1) >= goal)) return true;
      if (heights.size > 0) goal = Math.max(...heights.values());
      return false;
    };
    return await this.#until(isCaughtUp, limitMs, heightPollMs);
  }

  /** Returns the heights of the pods that respond, in the order of the endpoints. */
  async #heights(endpoints: readonly Endpoint[]): Promise<Map<string, number>> {
    const late = sleep(heightLimitMs, undefined, { ref: false });
    const answers = await Promise.allSettled(
      endpoints.map((endpoint) => Promise.race([this.#context.head?.(endpoint), late])),
    );
    return new Map(
      endpoints.flatMap(({ pod }, place) => {
        const answer = answers[place];
        return answer?.status === "fulfilled" && answer.value !== undefined ? [[pod, answer.value]] : [];
      }),
    );
  }

  #evidenceOf({ after }: PlannedFaultEvent): FaultEvidence | undefined {
    return this.#context.evidence().find(({ index }) => index === after);
  }

  async #until(isDone: () => boolean | Promise<boolean>, limitMs: number, pauseMs = pollMs): Promise<boolean> {
    const { now, over } = this.#context;
    for (; now() <= limitMs && !over.aborted; await sleep(pauseMs)) if (await isDone()) return true;
    return false;
  }
}

/** A link fault has no members, and gets its first observation when its links have changed. */
const hasTakenEffect = (fault: FaultEvidence | undefined): boolean =>
  fault?.actedAtMs != null &&
  (fault.members.length === 0
    ? fault.observations.length > 0
    : fault.members.every(({ goneAtMs }) => goneAtMs !== null));

const hasEnded = (fault: FaultEvidence | undefined): boolean => fault !== undefined && endOfFault(fault) !== null;
