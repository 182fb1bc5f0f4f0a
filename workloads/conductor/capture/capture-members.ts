import { appendFileSync, writeFileSync } from "node:fs";
import { goroutinesItem } from "../../../schema/capture/plan.ts";
import { messageOf } from "../../../schema/errors.ts";
import { isGroupPod } from "../../../schema/network/groups.ts";
import { isDamagedPod, type PodRecord } from "../../../schema/network/member-pods.ts";
import type { CaptureRecord } from "../../../schema/results/diagnostics.ts";
import { mapLimited } from "../../core/map-limited.ts";
import type { CaptureContext, CaptureSource } from "./context.ts";
import { goroutineSource } from "./goroutines.ts";
import { itemSource } from "./sources.ts";

/** The limits of one capture of the whole network. No item starts after the time limit. */
const limits = { pods: 100, concurrentPods: 8, timeMs: 45_000, bytes: 128 * 2 ** 20 };
/** The stacks need a search for Go programs, their exit and a read of their logs. */
const goroutinesExtraMs = 15_000;

interface Budget {
  bytes: number;
  readonly untilMs: number;
}

/** Saves the items of `capture` from the members, and from the pods of groups that follow the chain. */
export async function captureMembers(
  records: readonly PodRecord[],
  withGoroutines: boolean,
  context: CaptureContext,
): Promise<CaptureRecord[]> {
  const { spec, plan, store, now } = context;
  const existing = new Map(records.filter(({ goneAtMs }) => goneAtMs === null).map((record) => [record.pod, record]));
  const members = spec.endpoints
    .filter((endpoint) => !isGroupPod(endpoint) || endpoint.followsChain)
    .flatMap((endpoint) => {
      const record = existing.get(endpoint.pod);
      return record === undefined ? [] : { endpoint, record };
    })
    .sort((one, other) => Number(isDamagedPod(other.record)) - Number(isDamagedPod(one.record)))
    .slice(0, limits.pods);
  const bytes = Math.min(limits.bytes, await store.spareBytes());
  const reservedForStacks = withGoroutines ? Math.floor(bytes / 4) : 0;
  const budget = { bytes: bytes - reservedForStacks, untilMs: now() + limits.timeMs };
  // A pod's items are read one at a time, because its shell container has little memory.
  const saveItems = ({ endpoint, record }: (typeof members)[number]) =>
    mapLimited(
      plan.items,
      (item) => save(record.pod, item.name, itemSource(item, endpoint, record, context), budget, context),
      1,
    );
  const saved = (await mapLimited(members, saveItems, limits.concurrentPods)).flat();
  if (!withGoroutines) return saved;

  // The stacks come last, because the programs exit. They matter most if the requests have used up the time.
  const lastBudget = { bytes: budget.bytes + reservedForStacks, untilMs: now() + limits.timeMs };
  const longer = { ...context, plan: { ...plan, timeoutMs: plan.timeoutMs + goroutinesExtraMs } };
  const saveStacks = ({ record }: (typeof members)[number]) =>
    save(record.pod, goroutinesItem, goroutineSource(record, context), lastBudget, longer);
  const stacks = await mapLimited(members, saveStacks, limits.concurrentPods);
  return [...saved, ...stacks.filter(({ file, problem }) => file !== undefined || problem !== undefined)];
}

/** Stores one item within its limits. It never throws: the record has the problem, and the part that arrived is kept. */
async function save(
  pod: string,
  item: string,
  source: CaptureSource,
  budget: Budget,
  { plan, store, occasion, now }: CaptureContext,
): Promise<CaptureRecord> {
  const record: CaptureRecord = { occasion, atMs: Math.round(now()), pod, item, bytes: 0 };
  if (now() > budget.untilMs) return { ...record, problem: `the capture had already taken ${limits.timeMs / 1000} s` };
  const path = `captures/${occasion}/${pod}/${item}`;
  const stop = new AbortController();
  const timer = setTimeout(
    () => stop.abort(new Error(`it did not finish within ${plan.timeoutMs} ms`)),
    plan.timeoutMs,
  );
  let extension = "";
  try {
    const partialFile = await store.partialPath(path);
    const write = (bytes: Uint8Array): void => {
      if (stop.signal.aborted) return;
      const part = bytes.subarray(0, Math.min(plan.limitBytes - record.bytes, budget.bytes));
      try {
        if (record.bytes === 0) extension = extensionOf(Buffer.from(part));
        (record.bytes === 0 ? writeFileSync : appendFileSync)(partialFile, part);
        record.bytes += part.length;
        budget.bytes -= part.length;
        const limit = budget.bytes > 0 ? "capture.maxSize" : "the limit for all items";
        if (part.length < bytes.length) throw new Error(`it was cut off after ${record.bytes} bytes by ${limit}`);
      } catch (error) {
        stop.abort(error);
      }
    };
    await source({ write, signal: stop.signal }).catch((error: unknown) => stop.abort(error));
    clearTimeout(timer);
    if (record.bytes > 0) {
      await store.finish(path, `${path}${extension}`);
      record.file = `${path}${extension}`;
    }
  } catch (error) {
    clearTimeout(timer);
    stop.abort(error);
  }
  return stop.signal.aborted ? { ...record, problem: messageOf(stop.signal.reason) } : record;
}

/** Returns the file name extension for content that starts with these bytes. */
function extensionOf(start: Buffer): string {
  if (start.toString("latin1", 257, 262) === "ustar") return ".tar";
  if (start[0] === 0x1f && start[1] === 0x8b) return ".gz";
  if (start.includes(0)) return ".bin";
  return /^\s*(\{|\[\s*[{"\]])/.test(start.toString("latin1", 0, 64)) ? ".json" : ".txt";
}
