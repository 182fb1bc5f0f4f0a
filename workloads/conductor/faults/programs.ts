import type { MemberFaultKind } from "../../../schema/faults/faults.ts";
import { clock } from "./clock.ts";
import type { FaultProgram } from "./context.ts";
import { corrupt } from "./corrupt.ts";
import { disk } from "./disk.ts";
import { withDowntime } from "./downtime.ts";
import { kill } from "./kill.ts";
import { memory } from "./memory.ts";
import { pause } from "./pause.ts";
import { power } from "./power.ts";
import { rewire } from "./rewire.ts";
import { slow } from "./slow.ts";
import { start } from "./start.ts";
import { wipe } from "./wipe.ts";

type Programs = Readonly<Record<MemberFaultKind, FaultProgram>>;
/** The handler that injects and verifies each kind of member fault. */
export const faultPrograms: Programs = {
  kill: withDowntime(kill),
  wipe: withDowntime(wipe),
  power: withDowntime(power),
  corrupt: withDowntime(corrupt),
  pause,
  slow,
  rewire,
  clock,
  disk,
  memory,
  start,
};
