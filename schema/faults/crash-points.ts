/** Crashes that happen at a disk operation instead of a time. See docs/reference/crash-points.md. */
import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { durationSchema } from "../units.ts";

export const maxFilePatternLength = 200;
const call = z.enum(["sync", "write", "rename"]);
const when = z.enum(["before", "after"]);

export const crashPointSchema = z.strictObject({
  call: call.meta({ description: "The kind of system call.", examples: ["sync"] }),
  when: when.default("before").meta({ description: "Crash before the call is made, or after it has completed." }),
  file: z
    .string()
    .min(1)
    .max(maxFilePatternLength)
    .default("*")
    .meta({
      description: "Pattern for the end of the file's path, with `*` and `?`. A rename is matched by the new path.",
      examples: ["*.wal"],
    }),
  nth: z.int().min(1).max(1_000_000).default(1).meta({ description: "Which matching call to crash at." }),
  within: durationSchema({ min: "1s", max: "1h" })
    .prefault("10s")
    .meta({ description: "Time limit for the call. The run is invalid if it has not occurred by then." }),
});
export type WrittenCrashPoint = z.input<typeof crashPointSchema>;

export const crashPointFields = {
  crashPoint: crashPointSchema
    .optional()
    .meta({ description: "From `at` on, wait for a disk operation of a targeted member, and crash there." }),
  crashAgain: crashPointSchema
    .optional()
    .meta({ description: "Crash each member a second time during its recovery, at a disk operation of its new pod." }),
};

/** `within` is in milliseconds. */
export const storedCrashPoint = z.strictObject({ call, when, file: z.string(), nth: z.int(), within: z.number() });
export const storedCrashPoints = { crashPoint: storedCrashPoint.optional(), crashAgain: storedCrashPoint.optional() };
export type CrashPoint = z.output<typeof storedCrashPoint>;

/** A fault of any kind, which may have crash points. */
export interface WithCrashPoints {
  readonly kind?: string;
  readonly crashPoint?: CrashPoint | undefined;
  readonly crashAgain?: CrashPoint | undefined;
}

/** The disk operations of a member while it was traced. In `file`, `*` replaces the generated parts of a path. */
export const diskActivitySchema = z.strictObject({
  tracedMs: z.number(),
  /** True if the member was traced from its start. */
  isRecovery: z.boolean(),
  operations: z.array(z.strictObject({ call, file: z.string(), count: z.int() })),
});
export type DiskActivity = z.output<typeof diskActivitySchema>;

/** Returns how long a fault may wait for its crash points, or 0 if it has none. */
export const crashPointWaitMs = ({ crashPoint, crashAgain }: WithCrashPoints): number =>
  (crashPoint?.within ?? 0) + (crashAgain?.within ?? 0);

/** Describes the operation at a crash point, such as `sync 2 of *.wal`. */
export const operationText = ({ call, nth = 1, file = "*" }: Omit<WrittenCrashPoint, "within">): string =>
  `${nth === 1 ? `a ${call}` : `${call} ${nth}`}${file === "*" ? "" : ` ${call === "sync" ? "of" : "to"} ${file}`}`;

/** Returns a suffix such as ` before a sync of *.wal`, or an empty string for a fault without crash points. */
export function crashPointsText({ crashPoint, crashAgain }: WithCrashPoints): string {
  const describe = (point: CrashPoint) => ` ${point.when} ${operationText(point)}`;
  return `${crashPoint ? describe(crashPoint) : ""}${crashAgain ? ` and again during recovery${describe(crashAgain)}` : ""}`;
}

export function crashAgainProblems(
  fault: WithCrashPoints & { readonly for?: unknown; readonly container?: unknown },
  path: string,
): ValidationFinding[] {
  return (["for", "container"] as const).flatMap((field) =>
    collectFindings(
      fault.crashAgain !== undefined &&
        fault[field] !== undefined && {
          path: `${path}.${field}`,
          rule: "`crashAgain` needs the whole pod to restart at once.",
          fix: { [`${path}.${field}`]: null },
        },
    ),
  );
}

/** Lists the most frequent operations, so that the user can correct the crash point. */
export function activityText({ diskActivity }: { readonly diskActivity?: DiskActivity | undefined }): string {
  const frequent = (diskActivity?.operations ?? []).toSorted((one, other) => other.count - one.count).slice(0, 5);
  const texts = frequent.map(({ call, file, count }) => `${call} ${file} (${count})`);
  return `; operations seen: ${texts.join(", ") || "none"}`;
}
