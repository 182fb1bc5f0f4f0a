import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { Settings } from "../../schema/study/record.ts";
import type { SearchedUpgrade } from "../../schema/study/searched-upgrade.ts";
import type { TimedFault, Variant } from "./schedule.ts";

/** The parameters of a fault search: which faults it may inject, and its time budget. */
export interface SearchPlan {
  readonly seed: number;
  readonly forMs: number;
  readonly choices: readonly FaultChoice[];
  /** The maximum number of concurrent faults. */
  readonly atOnce: number;
  /** How long the load continues after the last fault, to show that the network has recovered. */
  readonly recoverMs: number;
  /** The member count of a smaller network that the search may use. Absent if the network cannot be reduced. */
  readonly fewerMembers?: number | undefined;
  /** The values that deployments draw from, by the path of their field. */
  readonly vary?: Readonly<Record<string, readonly string[]>>;
  /** Returns the faults of a network with drawn settings, which may have other members. Default: `choices`. */
  readonly choicesWith?: (settings: Settings) => readonly FaultChoice[];
  /** The time by which the experiment's actions are over. Absent if it has none that a search can include. */
  readonly actionsEndMs?: number | undefined;
  readonly upgrade?: SearchedUpgrade | undefined;
  /** True if the search also crashes members at disk operations. */
  readonly hasCrashPoints?: boolean;
  /** How long a spanning fault must last without other faults, so that an objective can reveal a halt during it. */
  readonly quietMs?: number | undefined;
  /** True if each finding is also run against a control, such as a fixed version. */
  readonly hasControl?: boolean;
  /** Returns true if a variant of the experiment is valid, and the faults can be combined in one run of it. */
  readonly allows: (faults: readonly TimedFault[], variant?: Variant) => boolean;
}
