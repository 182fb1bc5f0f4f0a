import type { SearchRun } from "../../../analysis/fault-search/history.ts";
import type { SearchPlan } from "../../../analysis/fault-search/plan.ts";
import { needsNewNetwork, type Proposal } from "../../../analysis/fault-search/proposal.ts";
import { FaultSearch } from "../../../analysis/fault-search/search.ts";
import type { SimulatedFaults } from "./simulated-faults.ts";

export interface SlotRun {
  readonly slot: number;
  readonly proposal: Proposal;
  readonly result: SearchRun;
  readonly startMs: number;
  readonly endMs: number;
}

interface SlotOptions {
  readonly slots?: number;
  /** The time to deploy the first network of a slot, and to replace one. */
  readonly deployMs?: number;
}

/** Runs a search on a simulated clock, and yields each run when it ends. The search learns a result only then. */
export function* simulateSlots(
  search: FaultSearch,
  network: SimulatedFaults,
  { slots = 1, deployMs = 0 }: SlotOptions = {},
): Generator<SlotRun> {
  const running = new Map<number, SlotRun>();
  const previous = new Map<number, SlotRun>();
  let nowMs = 0;
  for (;;) {
    for (let slot = 0; slot < slots; slot += 1) {
      const proposal = running.has(slot) ? undefined : search.propose(slots);
      if (proposal === undefined) continue;
      search.started(proposal);
      const last = previous.get(slot);
      const deploys =
        last === undefined || needsNewNetwork(last.proposal.schedule, last.result.seen, proposal.schedule);
      const result = network.execute(proposal.schedule);
      const tookMs = (result.tookMs ?? 0) + (deploys ? deployMs : 0);
      running.set(slot, { slot, proposal, result: { ...result, tookMs }, startMs: nowMs, endMs: nowMs + tookMs });
    }
    const [first] = [...running.values()].sort((one, other) => one.endMs - other.endMs);
    if (first === undefined) return;
    nowMs = first.endMs;
    running.delete(first.slot);
    previous.set(first.slot, first);
    search.ended(first.proposal, first.result);
    yield first;
  }
}

/** Runs a search to its end. */
export function completeSearch(network: SimulatedFaults, plan: SearchPlan, options?: SlotOptions) {
  const search = new FaultSearch(plan);
  const runs = [...simulateSlots(search, network, options)];
  return { search, runs };
}
