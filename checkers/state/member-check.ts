import type { Endpoint } from "../../schema/run/spec.ts";
import type { StateProperty } from "./properties.ts";

/** One occasion on which a member is checked. */
export interface Visit {
  readonly member: Endpoint;
  /** The member's final height. */
  readonly final: number;
  readonly atMs: number;
  /** True after the load, and if the member may have restarted since its last successful check. */
  readonly isThorough: boolean;
}

/** Checks one property at one member at a time, and adds the results to the observations. */
export interface MemberCheck {
  readonly property: StateProperty;
  /** @throws Error if the member does not return the state, for example because it has pruned it */
  check(visit: Visit): Promise<void>;
  /** Returns true if further visits after the load would add no evidence. */
  isFinished(member: Endpoint): boolean;
}
