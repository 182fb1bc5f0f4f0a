import type { MemberFaultKind } from "../../../schema/faults/faults.ts";
import type { CrashKind } from "../../../schema/faults/member-faults.ts";
import type { PlannedMemberFault } from "../../../schema/run/spec.ts";
import { chartUpgradeFault } from "./chart-upgrade.ts";
import { clockFault } from "./clock.ts";
import type { FaultHandler } from "./context.ts";
import { corruptFault } from "./corrupt.ts";
import { diskFault } from "./disk.ts";
import { withDowntime } from "./downtime.ts";
import { evictFault } from "./evict.ts";
import { type CrashMethod, killFault, killProcesses } from "./kill.ts";
import { killContainerFault } from "./kill-container.ts";
import { memoryFault } from "./memory.ts";
import { pauseFault } from "./pause.ts";
import { cutPower, powerFault } from "./power.ts";
import { rewireFault } from "./rewire.ts";
import { rollingRestartFault } from "./rolling-restart.ts";
import { slowFault } from "./slow.ts";
import { startFault } from "./start.ts";
import { stopFault } from "./stop.ts";
import { wipeFault } from "./wipe.ts";

type FaultHandlers = Readonly<Record<MemberFaultKind, FaultHandler>>;
/** The handler that injects and verifies each kind of member fault. */
export const faultHandlers: FaultHandlers = {
  kill: withDowntime(killFault),
  wipe: withDowntime(wipeFault),
  power: withDowntime(powerFault),
  corrupt: withDowntime(corruptFault),
  pause: pauseFault,
  slow: slowFault,
  rewire: rewireFault,
  clock: clockFault,
  disk: diskFault,
  memory: memoryFault,
  start: startFault,
  "rolling-restart": rollingRestartFault,
  stop: withDowntime(stopFault),
  evict: evictFault,
  "chart-upgrade": chartUpgradeFault,
};

export const crashMethods: Readonly<Record<CrashKind, CrashMethod>> = { kill: killProcesses, power: cutPower };

/** The kinds that need another procedure for one container than for the whole pod. */
const containerHandlers: Partial<FaultHandlers> = { kill: killContainerFault };

export const handlerOf = ({ kind, container }: PlannedMemberFault): FaultHandler =>
  (container === undefined ? undefined : containerHandlers[kind]) ?? faultHandlers[kind];
