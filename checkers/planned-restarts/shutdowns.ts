/** Judges how each member ended when Kubernetes asked it to. */
import { killedExitCode } from "../../analysis/damage/crashes.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, formatNames } from "../../analysis/report/format.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";

type Member = FaultEvidence["members"][number];
type Program = NonNullable<Member["programs"]>[number];

export interface Shutdown {
  readonly fault: FaultEvidence;
  readonly member: Member;
  readonly fromMs: number;
  readonly graceMs: number | undefined;
  /** Undefined if the exit of the containers was not observed. */
  readonly tookMs: number | undefined;
  readonly exitCodes: readonly number[];
  /** The container that did not shut down by itself, if there is one. */
  readonly forced?: { readonly how: "killed" | "unhandled"; readonly container?: string; readonly program?: Program };
}

/** The exit code of a process that SIGTERM has ended (128 + 15). */
const terminatedExitCode = 143;
/** The conductor sees the start of a shutdown a moment after the kubelet does. */
const graceToleranceMs = 1_000;

export function shutdownsOf({ conductor }: MeasuredRun, faults: readonly FaultEvidence[]): Shutdown[] {
  const records = new Map(conductor.members?.pods.map((record) => [record.uid, record]));
  return faults.flatMap((fault) =>
    fault.members.flatMap((member) => {
      const { goneAtMs: fromMs, uid } = member;
      const record = records.get(uid);
      if (fromMs === null) return [];
      const { graceMs, endedAtMs = null, exits = [] } = record?.shutdown ?? {};
      const tookMs = endedAtMs === null || exits.length === 0 ? undefined : endedAtMs - fromMs;
      const forced = record && forcedStopOf(member, record, tookMs ?? 0);
      const exitCodes = exits.map(({ exitCode }) => exitCode);
      return { fault, member, fromMs, graceMs, tookMs, exitCodes, ...(forced && { forced }) };
    }),
  );
}

function forcedStopOf({ programs = [] }: Member, { shutdown, containers }: PodRecord, tookMs: number) {
  const { exits = [], graceMs = Infinity } = shutdown ?? {};
  const programOf = (name: string) => programs.find(({ container }) => container === name);
  const killed = exits.find(({ exitCode, reason }) => exitCode === killedExitCode && reason !== "OOMKilled");
  const unhandled = exits.find(
    ({ container, exitCode }) => exitCode === terminatedExitCode && programOf(container)?.handlesSigterm === false,
  );
  const exit = (tookMs >= graceMs - graceToleranceMs ? killed : undefined) ?? unhandled;
  if (exit === undefined) return undefined;
  const program = programOf(exit.container);
  return {
    how: exit === killed ? "killed" : "unhandled",
    ...(containers.length > 1 && { container: exit.container }),
    ...(program && { program }),
  } as const;
}

/** Describes the first forced stop, and names the other members that ended in the same way. */
export function describeForcedStops(shutdowns: readonly Shutdown[]): string | undefined {
  const first = shutdowns.find(({ forced }) => forced !== undefined);
  if (first?.forced === undefined) return undefined;
  const { how, container, program } = first.forced;
  const alike = shutdowns.filter(({ forced }) => forced?.how === how && forced.container === container);
  const pods = [...new Set(alike.map(({ member }) => member.pod))].sort();
  const who = `${container === undefined ? "" : `container ${container} of `}${formatNames(pods)}`;
  const grace = `the grace period of ${formatMs(first.graceMs ?? 0)}`;
  if (how === "killed") {
    const wrapper = program?.child && ` (the main process ${program.name} must pass the signal on to ${program.child})`;
    return `${who} did not stop on SIGTERM, and had to be killed after ${grace}${wrapper ?? ""}`;
  }
  const defect = program?.child === undefined ? "has no handler for it" : `does not pass it on to ${program.child}`;
  return `${who} did not shut down on SIGTERM, because the main process ${program?.name} ${defect} (as PID 1 of a container, it would ignore the signal and be killed after ${grace})`;
}

/** Describes the end of one member for a table. */
export function exitText({ forced, exitCodes }: Shutdown): string {
  if (forced !== undefined) return forced.how === "killed" ? "killed after the grace period" : "SIGTERM not handled";
  return exitCodes.length === 0 ? "not observed" : `exit code ${[...new Set(exitCodes)].join(", ")}`;
}
