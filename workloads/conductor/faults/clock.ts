import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { type Evidence, type FaultContext, type FaultProgram, observe } from "./context.ts";
import { hold } from "./hold.ts";

/** Agents read clocks with a precision of 1 ms. A fault shifts a clock by at least ten times that. */
const toleranceMs = 2;

/**
 * The clock offset of each process of a member from the true time, in ms: now (`aheadMs`) and before the fault
 * (`beforeMs`). `beforeMs` is null for a process that started later.
 */
const seenSchema = z.array(z.object({ process: z.string(), beforeMs: z.number().nullable(), aheadMs: z.number() }));

/**
 * Skews the clocks of members temporarily. The fault is verified from the time that each process reads: it must be
 * correct before the fault, skewed as requested at the start and at the end, and correct afterwards. A member may exit
 * because of the skew.
 */
export const clock: FaultProgram = {
  act: (context, evidence, pods, watch) => {
    const { offsetMs, drift } = evidence.clock ?? { offsetMs: 0, drift: 0 };
    const askedAtMs = context.now();
    return hold(context, evidence, pods, watch, {
      fault: { clock: { offsetMs, drift } },
      during: async (member, seen, endsAtMs, cut) => {
        const hitAtMs = context.now();
        const look = async () => {
          const fromMs = context.now();
          const clocks = await seen(seenSchema);
          const [least, most] = [fromMs - hitAtMs, context.now() - askedAtMs].map((ms) => offsetMs + drift * ms);
          return { clocks, isAsAsked: clocks.every(({ aheadMs }) => isBetween(aheadMs, least, most)) };
        };
        const first = await look();
        const before = first.clocks.flatMap(({ process, beforeMs }) =>
          beforeMs === null ? [] : { process, aheadMs: beforeMs },
        );
        note(context, evidence, member, "before", before);
        note(context, evidence, member, "during", first.clocks);
        if (!before.every(isRight)) throw new Error("its clock was wrong before the fault");
        if (before.length === 0 || !first.isAsAsked) throw new Error("its clock is not as was asked for");
        await sleep(Math.max(0, endsAtMs - context.now()), undefined, { signal: cut }).catch(() => undefined);
        const last = await look();
        note(context, evidence, member, "during", last.clocks);
        if (!last.isAsAsked) throw new Error("its clock did not stay as was asked for");
        member.goneAtMs = hitAtMs;
      },
      end: async (member, release) => {
        const clocks = await release(seenSchema);
        note(context, evidence, member, "after", clocks);
        if (!clocks.every(isRight)) throw new Error("its clock is still wrong");
        member.readyAtMs = context.now();
      },
    });
  },
  follow: async () => undefined, // Clocks are restored as soon as the conductor that injected the fault disconnects.
  hit: ({ goneAtMs, readyAtMs }) => goneAtMs !== null && readyAtMs !== null,
  unproved: "the members were not seen with the other time from begin to end, and then with the right one",
};

interface Clock {
  readonly process: string;
  readonly aheadMs: number;
}

const isBetween = (ms: number, one = 0, other = 0): boolean =>
  ms >= Math.min(one, other) - toleranceMs && ms <= Math.max(one, other) + toleranceMs;
const isRight = ({ aheadMs }: Clock): boolean => isBetween(aheadMs);

/** Records the clock offsets of a member's processes in the evidence and adds an observation. */
function note(
  context: FaultContext,
  evidence: Evidence,
  member: Evidence["members"][number],
  when: "before" | "during" | "after",
  clocks: readonly Clock[],
): void {
  const atMs = context.now();
  const seen = clocks.map(({ process, aheadMs }) => ({ when, atMs, process, aheadMs }));
  member.clocks = [...(member.clocks ?? []), ...seen];
  const told = clocks.map(({ process, aheadMs }) => `${process} by ${aheadMs.toFixed(1)} ms`).join(", ");
  observe(evidence, context, `${when} the fault, clocks in ${member.pod} are ahead: ${told || "no process runs"}`);
}
