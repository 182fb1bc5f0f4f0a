import { z } from "zod";
import type { UpgradeProcedure } from "../actions/upgrade-procedure.ts";
import { groupSelectorSchema } from "../network/groups.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { type Validators, validatorTargets } from "../network/validators.ts";
import { type TopologySelector, topologySelectorSchemas } from "../placement/zones.ts";
import { crashPointWaitMs, type WithCrashPoints } from "./crash-points.ts";
import type { FaultDefinition, FaultNeed, FaultTraits, MemberFaultDefinition } from "./definition.ts";
import { linkFaultSchemas, linkFaults } from "./link-faults.ts";
import { memberFaults } from "./member-faults.ts";
import { runRoles } from "./sequences.ts";
import { faultTimingFields, normalizeTrigger } from "./timing.ts";

const count = z
  .int()
  .min(1)
  .max(maxMemberPods)
  .default(1)
  .meta({ description: "Number of members with this role, chosen by the experiment's seed.", unit: "members" });

/** The members that a fault targets: by role, by ordinal, as a share of all members, by node or zone, or by group. */
export const targetSchema = (roles: readonly [string, ...string[]], validators?: Validators, hasGroups = false) =>
  z.union(
    [
      z.strictObject({
        role: z.enum(roles).meta({ description: "Role held when the fault starts.", examples: [roles[0]] }),
        count,
      }),
      z.strictObject({
        ordinals: z
          .array(z.int().min(0).max(9_999))
          .min(1)
          .max(maxMemberPods)
          .meta({ description: "Members by the ordinals of their pods.", examples: [[0]] }),
      }),
      z.strictObject({
        share: z
          .number()
          .min(0.001)
          .max(1)
          .meta({
            description: "Share of all members, chosen by the experiment's seed; 1 is all of them.",
            examples: [1],
          }),
      }),
      z
        .strictObject({ ordinal: z.int().min(0).max(9_999) })
        .meta({ description: "The ordinal of one member. Use `ordinals` instead.", deprecated: true })
        .transform(({ ordinal }) => ({ ordinals: [ordinal] })),
      ...validatorTargets(validators, 1),
      ...topologySelectorSchemas,
      ...(hasGroups ? [groupSelectorSchema] : []),
    ],
    {
      error: `a target is {role: ${roles.join(" | ")}, count: 1}, {ordinals: [0]}, {share: 1}, ${hasGroups ? "{group: sentry}, " : ""}{node: {of: 0}} or {zone: a}`,
    },
  );

/** A target in the run specification. */
export type PlannedTarget =
  { readonly ordinals: readonly number[] } | { readonly role: string; readonly count: number } | TopologySelector;
/** A target in the experiment file. */
export type WrittenTarget = PlannedTarget | { readonly share: number };

/** Returns the number of members in a target. A node or zone counts as 1, its minimum. */
export const targetMemberCount = (target: PlannedTarget): number =>
  "ordinals" in target ? new Set(target.ordinals).size : "count" in target ? target.count : 1;

/** Returns the number of members in a share, which is at least 1. */
export const shareMemberCount = (share: number, members: number): number => Math.max(1, Math.round(share * members));

/** Actions run and are reported like faults, but cannot be listed under `faults`. */
const actions = {
  reconfigure: {
    done: "added or removed",
    state: "joining or leaving",
    back: "has joined or left",
    changes: "membership",
    canLoseData: false,
  },
  upgrade: {
    done: "upgraded",
    state: "being replaced",
    back: "runs the new version",
    changes: "version",
    isAway: true,
    isReplaced: true,
    erases: "memory",
    canLoseData: true,
  },
  request: { done: "sent a request", state: "handling a request", back: "has responded", canLoseData: false },
} as const satisfies Record<string, FaultTraits>;

type Members = typeof memberFaults;
export type MemberFaultKind = keyof Members;
export type WrittenFaultKind = MemberFaultKind | keyof typeof linkFaults;
export type FaultKind = WrittenFaultKind | keyof typeof actions;

type AnyMemberFault = MemberFaultDefinition<z.core.$ZodShape, z.core.$ZodShape>;
type Definitions = Record<MemberFaultKind, AnyMemberFault> & Record<WrittenFaultKind, FaultDefinition>;

/** The definition of every fault kind. All lists of kinds are derived from this table. */
export const faultTraits: Readonly<Definitions & Record<FaultKind, FaultTraits & Pick<AnyMemberFault, "label">>> = {
  ...memberFaults,
  ...linkFaults,
  ...actions,
};

export const faultKinds = Object.keys(faultTraits) as [FaultKind, ...FaultKind[]];
export const memberFaultKinds = Object.keys(memberFaults) as [MemberFaultKind, ...MemberFaultKind[]];

export const kindNeeds = (kind: FaultKind, need: FaultNeed): boolean =>
  faultTraits[kind].needs?.includes(need) === true;
/** Returns the kinds whose needs apply to a fault. Crash points use the same tracer as disk faults. */
export const requiredKinds = (fault: { readonly kind: FaultKind } & WithCrashPoints): FaultKind[] =>
  crashPointWaitMs(fault) > 0 ? [fault.kind, "disk"] : [fault.kind];
export const faultNeeds = (fault: Parameters<typeof requiredKinds>[0], need: FaultNeed): boolean =>
  requiredKinds(fault).some((kind) => kindNeeds(kind, need));
/** Returns the kinds of faults that the cluster and the deployment of an experiment must support. */
export const faultKindsOf = (experiment: {
  readonly faults: readonly Parameters<typeof requiredKinds>[0][];
  readonly prepareFor?: readonly FaultKind[] | undefined;
  readonly actions: readonly { readonly upgrade?: UpgradeProcedure | undefined }[];
}): FaultKind[] => {
  const crashes = experiment.actions
    .flatMap(({ upgrade }) => upgrade?.crashes ?? [])
    .map(({ kind, ...crashPoint }) => ({ kind, crashPoint }));
  return [...new Set([...[...experiment.faults, ...crashes].flatMap(requiredKinds), ...(experiment.prepareFor ?? [])])];
};
/** Returns true if a fault replaces the pods of its members. A single container restarts in the same pod. */
export const replacesPods = (fault: { readonly kind: FaultKind; readonly container?: string | undefined }): boolean =>
  faultTraits[fault.kind].isReplaced === true && fault.container === undefined;
/** Returns true if a fault keeps members down, which requires an init container in their pods. */
export const holdsMembers = (experiment: Parameters<typeof faultKindsOf>[0]): boolean =>
  faultKindsOf(experiment).some((kind) => faultTraits[kind].startsLate) ||
  experiment.faults.some((fault) => replacesPods(fault) && "for" in fault && fault.for !== undefined);
/** The member fault kinds that accept `container`. */
const containerFaultKinds = memberFaultKinds.filter((kind) => faultTraits[kind].hitsWholePod === undefined);
/** The member fault kinds that every system supports. */
export const commonFaultKinds = memberFaultKinds.filter(
  (one) => !kindNeeds(one, "volumes") && !kindNeeds(one, "neighbors") && !kindNeeds(one, "chart"),
);
/** The kinds that keep a member down from the start. Preparing for them also prepares for downtimes. */
export const lateStartKinds = memberFaultKinds.filter((kind) => faultTraits[kind].startsLate);
/** Additional kinds for systems whose members have volumes. */
export const volumeFaultKinds = memberFaultKinds.filter((kind) => kindNeeds(kind, "volumes"));

/** The intersection of the `stored` shapes of all member faults. */
type Stored = {
  [Kind in MemberFaultKind]: (shape: NonNullable<Members[Kind]["stored"]>) => void;
}[MemberFaultKind] extends (shape: infer All extends z.core.$ZodShape) => void
  ? All
  : never;
const stored: Stored = Object.assign({}, ...memberFaultKinds.map((kind) => faultTraits[kind].stored));
/** The parameters of member faults in the run specification and the evidence. Each is present only for its kind. */
export const storedParameters = z.object(stored).partial().shape;

const container = z
  .string()
  .min(1)
  .optional()
  .meta({
    description: `The only container to hit in each pod, for ${containerFaultKinds.join(", ")} in a custom network. Default: all containers.`,
  });

type Target = ReturnType<typeof targetSchema>;
type TargetOf<Kind extends MemberFaultKind> = Kind extends "rolling-restart" | "chart-upgrade"
  ? z.ZodPrefault<Target>
  : Target;

function memberFault<Kind extends MemberFaultKind>(kind: Kind, required: Target) {
  const fields: Members[Kind]["fields"] = memberFaults[kind].fields;
  const { description, targetsAllByDefault } = memberFaults[kind];
  const target = (targetsAllByDefault ? required.prefault({ share: 1 }) : required) as TargetOf<Kind>;
  return z
    .strictObject({ ...faultTimingFields, ...fields, kind: z.literal(kind), target, container })
    .meta({ description });
}

/** The schema of a fault for a system with these roles and member faults. Every system supports all link faults. */
export const faultSchema = (
  systemRoles: readonly [string, ...string[]],
  kinds: readonly MemberFaultKind[],
  validators?: Validators,
  hasGroups = false,
) => {
  type Schema = { [Kind in MemberFaultKind]: ReturnType<typeof memberFault<Kind>> }[MemberFaultKind];
  const roles = [...systemRoles, ...runRoles] as const;
  const target = targetSchema(roles, validators, hasGroups);
  const schemas = kinds.map((kind) => memberFault(kind, target)) as unknown as [Schema, ...Schema[]];
  return z
    .discriminatedUnion("kind", [...schemas, ...linkFaultSchemas(roles, validators, hasGroups)], {
      error: ({ input }) => {
        if (typeof input !== "object" || input === null) return undefined;
        const { kind } = input as { readonly kind?: unknown };
        return kind === undefined
          ? "the fault has no kind"
          : `this system does not support the fault ${JSON.stringify(kind)}`;
      },
    })
    .transform(normalizeTrigger);
};
