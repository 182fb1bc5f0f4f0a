import { setBuiltInCheckers } from "../schema/checkers/registry.ts";
import { chain } from "./chain/checker.ts";
import type { BuiltInChecker } from "./checker.ts";
import { delivery } from "./delivery/checker.ts";
import { durability } from "./durability/checker.ts";
import { historyReplay } from "./history-replay/checker.ts";
import { linearizability } from "./linearizability/checker.ts";
import { plannedRestarts } from "./planned-restarts/checker.ts";
import { replication } from "./replication/checker.ts";
import { savedData } from "./saved-data/checker.ts";
import { serviceRecovery } from "./service-recovery/checker.ts";
import { state } from "./state/checker.ts";

/** The checkers that come with Orrery, in the order in which they record and are reported. */
export const builtInCheckers: readonly BuiltInChecker[] = [
  chain,
  state,
  historyReplay,
  durability,
  linearizability,
  replication,
  delivery,
  serviceRecovery,
  plannedRestarts,
  savedData,
];

/** Passes the built-in checkers to the registry. Every entry point that loads experiments or runs calls this first. */
export const registerBuiltInCheckers = (): void => setBuiltInCheckers(builtInCheckers);
