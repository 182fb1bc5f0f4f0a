import type { RunSpec } from "../../schema/run.ts";
import { honestMembers, isTwin } from "../../schema/validators.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { BlockReader } from "../../workloads/core/connector.ts";
import type { BuiltInRecorder, DriverWorker } from "../checker.ts";
import { finishLimitMs, pollEveryMs } from "./checker.ts";
import { MemberWatch, type WatchContext } from "./member-watch.ts";
import type { WatchEnd } from "./read.ts";
import { newChainLog } from "./rows.ts";
import { normalized, TransactionWatch } from "./transaction-watch.ts";

/** The blocks from before the run that are compared as well. */
const earlierBlocks = 20;
/** Workers other than the first only look for their own transactions. */
const membersPerWorker = 3;
/** The final blocks that are read again at the end, over all members. */
const rereadBlocks = 400;
/** Limits the memory for a log that has reported an absurd position. */
const mostGone = 1_000_000;

/** Watches the members from before the load until they have caught up and the worker's transactions are final. */
export function record(
  { spec, index, clock, stop, over }: Pick<DriverWorker, "spec" | "index" | "clock" | "stop" | "over">,
  { depth, settleMs, operations, isLog }: NonNullable<RunSpec["chain"]>,
  reader: BlockReader,
): BuiltInRecorder {
  const log = newChainLog(index);
  const transactions = new TransactionWatch(log, (2 * spec.timeoutMs + 10_000) * 1000);
  const [spellings, finalHashes] = [new Map<string, string>(), new Set<string>()];
  const finalHeights = new Set<number>();
  let [finalAtUs, failedAtUs] = [0, 0];
  const take: WatchContext["take"] = (height, block, isFinal, pod) => {
    const known = spellings.get(normalized(block.hash));
    const hash = known ?? block.hash;
    if (known === undefined) spellings.set(normalized(hash), hash);
    transactions.block({ height, hash }, { pod, transactions: block.transactions }, known === undefined, clock.nowUs());
    if (!isFinal || finalHashes.has(hash)) return hash;
    finalHashes.add(hash);
    finalHeights.add(height);
    finalAtUs = clock.nowUs();
    return hash;
  };
  const [pollsEnded, readsEnded] = [new AbortController(), new AbortController()];
  const context = { reader, clock, depth, log, take, signal: AbortSignal.any([over, readsEnded.signal]) };
  const honest = honestMembers(spec.endpoints);
  const count = honest.length;
  const twinLog = { chain_heads: log.chain_twin_heads, chain_blocks: log.chain_twin_blocks };
  const twins = spec.endpoints
    .filter((endpoint) => index === 0 && isTwin(endpoint))
    .map((endpoint) => new MemberWatch(endpoint, { ...context, log: twinLog, take: (_, { hash }) => hash }));
  const members = honest
    .filter((_, place) => index === 0 || (place + index * membersPerWorker) % count < membersPerWorker)
    .map((endpoint) => new MemberWatch(endpoint, context));
  const watched = [...members, ...twins].sort((one, other) => one.endpoint.ordinal - other.endpoint.ordinal);
  const highestFinal = (): number => Math.max(...members.map(({ final }) => final));
  const intervalUs = pollEveryMs(spec.endpoints.length) * 1000;

  let startHeight: number | null = null;
  /** The highest final height that any member has ever reported. */
  let peak = -1;
  const follow = async (member: MemberWatch, place: number): Promise<void> => {
    let atUs = clock.nowUs() + (place * intervalUs) / watched.length;
    while (!pollsEnded.signal.aborted && !over.aborted) {
      await sleepUntil(clock, atUs);
      atUs = clock.nowUs() + intervalUs;
      await member.poll();
      if (!isTwin(member.endpoint)) peak = Math.max(peak, member.final);
      if (
        startHeight !== null ||
        members.some(({ state }) => state === undefined) ||
        members.every(({ head }) => head < 0)
      )
        continue;
      startHeight = Math.max(0, highestFinal());
      for (const one of watched) one.readFrom(Math.max(1, startHeight - earlierBlocks));
    }
  };
  const following = Promise.all(watched.map(follow));

  const hasConflict = (): boolean => index === 0 && finalHashes.size > finalHeights.size;
  let [waitFromUs, target] = [0, -1];
  /**
   * Reads a log again from the members that answer, and returns the number of failed reads. A member is not asked for entries that it
   * merely lags behind, unless the log has become shorter at all members and the wait for these entries is over.
   */
  const rereadLog = async (): Promise<number> => {
    const answering = members.filter(({ state }) => state === "ok");
    const isOver =
      answering.length === members.length && (hasConflict() || clock.nowUs() >= waitFromUs + settleMs * 1000);
    const end = Math.max(highestFinal(), startHeight ?? 0);
    const gone = Array.from({ length: isOver ? Math.min(peak - end, mostGone) : 0 }, (_, above) => end + 1 + above);
    // A member that never showed an entry has not lost it, and must not appear to differ from those that did.
    const isAsked = (position: number, member: MemberWatch): boolean =>
      position <= member.final ||
      (isOver && position > highestFinal() && (member.hasShown(position) || !finalHeights.has(position)));
    const positions = [...new Set([...finalHeights, ...gone])];
    const unread = await Promise.all(
      answering.map((member) => member.reread(positions.filter((position) => isAsked(position, member)))),
    );
    return unread.reduce((sum, count) => sum + count, 0);
  };
  return {
    completed: (operation) => {
      if (!operations.includes(operation.operation)) return;
      transactions.completed(operation);
      if (!operation.outcome.ok) failedAtUs = Math.max(failedAtUs, operation.intendedUs);
    },
    ...(index === 0 && {
      progress: () => ({
        heights: watched.map(({ state, head }) => (state === "silent" || head < 0 ? null : head)),
        ...(hasConflict() && { violation: true }),
      }),
    }),
    afterLoad: async () => {
      waitFromUs = clock.nowUs();
      // A log may have become shorter, and must then regain its entries.
      target = isLog ? peak : highestFinal();
      // Transactions that failed after the last final block are a sign of a halt, and the wait shows whether it ends.
      const isSettled = (): boolean =>
        hasConflict() ||
        (members.every(({ state, final }) => state === "ok" && final >= target) &&
          transactions.areAllIn(finalHashes) &&
          finalAtUs >= failedAtUs);
      do await sleepUntil(clock, clock.nowUs() + intervalUs, stop);
      while (!stop.aborted && clock.nowUs() < waitFromUs + settleMs * 1000 && !isSettled());
    },
    finish: async () => {
      const endUs = clock.nowUs();
      pollsEnded.abort();
      const cancel = clock.schedule(endUs + (stop.aborted ? 0 : finishLimitMs * 1000), () => readsEnded.abort());
      await following;
      await Promise.all(members.map((member) => member.finish(Math.max(5, rereadBlocks / members.length))));
      const unreadEntries = isLog && index === 0 ? await rereadLog() : 0;
      cancel();
      const observations: WatchEnd = {
        ...{ startHeight, target, waitFromMs: waitFromUs / 1000, endMs: endUs / 1000, isInterrupted: stop.aborted },
        ...(unreadEntries > 0 && { unreadEntries }),
        differentBodies: transactions.differentBodies ?? null,
        exampleTransaction: transactions.example ?? null,
        blockProblems: Object.fromEntries(
          members.flatMap((one) => (one.blockProblem ? [[one.endpoint.ordinal, one.blockProblem]] : [])),
        ),
      };
      const files = Object.entries(log).map(([name, rows]) => [`${name}.parquet`, (path: string) => rows.write(path)]);
      return { observations, files: Object.fromEntries(files) };
    },
  };
}
