/**
 * Keeps a member down with a hold: an init container that blocks its replacement pod. See docs/decisions/0028 for the
 * mechanism.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { holdName, podShell } from "../../../schema/run/spec.ts";
import {
  addObservation,
  type BasicFaultContext,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
} from "./context.ts";
import { endAtEvent } from "./early-end.ts";
import { formatExecResult } from "./signal-scripts.ts";

const pollMs = 100;
/**
 * A hold expires this long after its planned end. Normally the conductor releases it earlier, which verifies the
 * downtime.
 */
export const holdExpiryMs = 30_000;
/** The maximum time by which a pod's status is assumed to lag behind its real state. */
const statusLagMs = 10_000;

/** Ends the hold. No other process runs in a held pod, so the signal reaches only the init container. */
const releaseCommand = { container: holdName, command: [...podShell.command, "-c", "echo released; kill -TERM -1"] };

type Member = MutableEvidence["members"][number];

/** Makes the replacement pods with these names wait until `untilMs`. Null removes the holds. */
export async function setHolds(
  { kubernetes, spec }: BasicFaultContext,
  pods: readonly string[],
  untilMs: number | null,
) {
  const expiry = untilMs === null ? null : `${Math.ceil(untilMs / 1000)}`;
  await kubernetes.changeConfigMap(spec.pods.namespace, holdName, Object.fromEntries(pods.map((pod) => [pod, expiry])));
}

/**
 * Releases the hold on a member so that it can start. The member's containers cannot start while the init container
 * runs, so a successful command in the init container proves that the member was still down.
 *
 * @returns the last time at which the member was known to be down, or null if it had already started
 */
export async function releaseHold(
  context: BasicFaultContext,
  { pod: name, uid }: Pick<Member, "pod" | "uid">,
): Promise<number | null> {
  const { kubernetes, spec, now, over } = context;
  const fromMs = now();
  let downAtMs: number | null = null;
  const warn = (error: unknown) => log("warn", "a member is not released yet", { pod: name, reason: messageOf(error) });
  while (now() < fromMs + (over.aborted ? statusLagMs : holdExpiryMs)) {
    const atMs = now();
    try {
      const pod = await kubernetes.pod(spec.pods.namespace, name);
      const hasStarted = pod !== undefined && pod.uid !== uid && pod.hold !== "pending" && pod.hold !== "running";
      if (hasStarted) break;
      if (pod?.uid !== uid && atMs > fromMs + statusLagMs) downAtMs = atMs - statusLagMs; // The pod is slow to start.
      if (pod?.hold === "running") {
        const end = await kubernetes.exec(spec.pods.namespace, name, releaseCommand);
        if (end.output !== "released") throw new Error(formatExecResult(end));
        downAtMs = atMs;
        break;
      }
    } catch (error) {
      warn(error);
    }
    await sleep(pollMs);
  }
  await setHolds(context, [name], null).catch(warn); // The hold expires in any case.
  return downAtMs;
}

/** Adds support for the `for` option (downtime before the restart) to a fault that replaces pods. */
export function withDowntime(program: FaultHandler): FaultHandler {
  return {
    ...program,
    act: async (context, evidence, pods, watch) => {
      if (evidence.forMs === undefined) return await program.act(context, evidence, pods, watch);
      const podWithoutHold = pods.find(({ hold }) => hold === undefined);
      if (podWithoutHold !== undefined)
        throw new Error(`${podWithoutHold.name} has no init container ${holdName} to keep it down`);
      for (const member of evidence.members) member.down = { fromMs: null, untilMs: null };
      await context.save(evidence);
      const names = pods.map(({ name }) => name);
      const graceMs = faultTraits[evidence.kind].isGraceful ? Math.max(...pods.map((pod) => pod.graceMs ?? 0)) : 0;
      await setHolds(context, names, context.now() + graceMs + evidence.forMs + holdExpiryMs);
      const failed = new AbortController();
      const releases = releaseOnTime({ ...context, over: AbortSignal.any([context.over, failed.signal]) }, evidence);
      try {
        await program.act(context, evidence, pods, watch);
      } finally {
        failed.abort();
        await releases;
      }
    },
    follow: async (context, evidence, watch) => {
      await Promise.all([program.follow(context, evidence, watch), releaseOnTime(context, evidence)]);
    },
    hit: (member) => program.hit(member) && member.down?.untilMs !== null,
  };
}

/** Releases each member after it has been down for the requested time, or when the run ends. */
async function releaseOnTime(context: FaultContext, evidence: MutableEvidence): Promise<void> {
  // The downtime of a member that shuts down gracefully starts only when it has exited.
  const unobservedMs = (): number =>
    faultTraits[evidence.kind].isGraceful ? context.now() : (evidence.actedAtMs ?? 0);
  const downFromMs = ({ down }: Member): number => down?.fromMs ?? unobservedMs();
  await Promise.all([
    endAtEvent(context, evidence, () => Math.max(...evidence.members.map(downFromMs))),
    ...evidence.members.map(async (member) => {
      const { down } = member;
      if (down?.untilMs !== null) return;
      const endsAtMs = () => downFromMs(member) + (evidence.forMs ?? 0);
      while (context.now() < endsAtMs() && !context.over.aborted && member.readyAtMs === null) await sleep(pollMs / 5);
      const untilMs = await releaseHold(context, member);
      if (down.fromMs !== null && untilMs !== null && untilMs >= endsAtMs()) {
        down.untilMs = untilMs;
        addObservation(
          evidence,
          context,
          `${member.pod} may start after ${Math.round(untilMs - down.fromMs)} ms of downtime`,
        );
      } else if (down.fromMs !== null)
        evidence.reason = `${member.pod} was not observed to stay down for ${evidence.forMs} ms`;
      await context.save(evidence);
    }),
  ]);
}
