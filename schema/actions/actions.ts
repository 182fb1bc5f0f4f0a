import { z } from "zod";
import { orMore, type ValidationFinding, valueRange } from "../advice/fixes.ts";
import { blockEvents, normalizeTrigger } from "../faults/timing.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { durationSchema } from "../units.ts";
import type { Upgrade } from "./upgrades.ts";

const reconfigureSchema = z
  .strictObject({
    replicas: z
      .int()
      .min(0)
      .max(9_999)
      .meta({ description: "Desired number of members.", unit: "pods", examples: [5] }),
  })
  .meta({
    description:
      "Change the number of members while the network is serving. The run must end with as many members as it started with. Only key-value stores support this.",
  });

/**
 * Returns the schema of an action: an operator change that the run applies while the network is serving.
 *
 * @param upgrade The system's schema for upgrades
 * @param request The system's schema for requests to members
 */
export const actionSchema = <Request extends z.ZodType>(upgrade: z.ZodType<Upgrade>, request: Request) =>
  z
    .strictObject({
      at: z
        .union([durationSchema({ max: "24h" }), z.literal("start"), ...blockEvents], {
          error:
            'an action starts at a time, such as 20s, at "start", or at a block, such as {height: 20} or {blocks: 20}',
        })
        .meta({
          description:
            "Start time, relative to the start of the measure phase, or a block. An upgrade at `start` precedes the load.",
          examples: ["20s"],
        }),
      reconfigure: reconfigureSchema.optional(),
      upgrade: upgrade.optional(),
      request: request.optional(),
      removes: z
        .array(z.int().min(0).max(9_999))
        .min(1)
        .max(maxMemberPods)
        .optional()
        .meta({
          description:
            "The ordinals of the members that a request takes out of service for good, or that an upgrade leaves behind. They are not judged.",
          examples: [[2]],
        }),
    })
    .refine(({ removes: _, ...action }) => Object.values(action).filter((value) => value !== undefined).length === 2, {
      error: "an action has `at` and one change: `reconfigure`, `upgrade` or `request`",
    })
    .meta({
      description: "A planned change to the network; it is verified and judged like a fault.",
      examples: [{ at: "20s", upgrade: { image: "registry.example/node:1.3" } }],
    })
    .transform(({ at, ...action }) =>
      normalizeTrigger({ at: at === "start" ? 0 : at, ...action, ...(at === "start" && { precedesLoad: true }) }),
    );

export type Action = z.output<ReturnType<typeof actionSchema<z.ZodType>>>;

/** The minimum gap between two membership changes. A new member needs at least this long to start and sync. */
const minResizeGapMs = 5_000;

const startOf = ({ at, precedesLoad }: Action): number => (precedesLoad ? -1 : at);

/** Returns the actions sorted by start time, each with its index in the experiment file. */
export const sortActionsByTime = <One extends Action>(actions: readonly One[]) =>
  actions.map((action, index) => ({ ...action, index })).sort((one, other) => startOf(one) - startOf(other));

/** Returns the actions that change the number of members, sorted by start time. */
export const resizeActions = (actions: readonly Action[]) =>
  sortActionsByTime(actions).flatMap(({ reconfigure, ...action }) =>
    reconfigure === undefined ? [] : [{ ...action, replicas: reconfigure.replicas }],
  );

/** Returns the largest number of members at any time during a run. */
export const peakMemberCount = (members: number, actions: readonly Action[]): number =>
  Math.max(members, ...resizeActions(actions).map(({ replicas }) => replicas));

/** The actions to validate and the network that they apply to. */
interface ActionContext {
  readonly actions: readonly Action[];
  readonly members: number;
  /** The minimum and maximum number of members. Undefined if the network cannot be resized while it is serving. */
  readonly resizable: { readonly least: number; readonly most: number } | undefined;
}

/** Returns a problem for each action that cannot be executed or would have no effect. */
export const actionProblems = (changed: ActionContext): ValidationFinding[] => [
  ...resizeProblems(changed),
  ...removalProblems(changed),
];

/** Returns the ordinals of the members that actions take out of service. */
export const removedMembers = (actions: readonly Action[]): number[] => actions.flatMap(({ removes = [] }) => removes);

function removalProblems({ actions, members }: ActionContext): ValidationFinding[] {
  const leavesNone = new Set(removedMembers(actions)).size >= members;
  return actions.flatMap(({ removes, reconfigure }, index) => {
    const path = `actions[${index}].removes`;
    if (removes === undefined || (reconfigure === undefined && !leavesNone && Math.max(...removes) < members))
      return [];
    const rule = `it needs a request or an upgrade, must name members from 0 to ${members - 1}, and must leave at least one.`;
    return { path, rule, fix: { [path]: null } };
  });
}

function resizeProblems({ actions, members, resizable }: ActionContext): ValidationFinding[] {
  const ordered = resizeActions(actions);
  if (ordered.length === 0) return [];
  if (resizable === undefined) {
    return ordered.map(({ index }) => ({
      path: `actions[${index}].reconfigure`,
      rule: "this system does not support membership changes while it is serving.",
      fix: { [`actions[${index}]`]: null },
    }));
  }
  const { least, most } = resizable;
  return ordered.flatMap(({ at, index, replicas }, position): ValidationFinding[] => {
    const before = ordered[position - 1];
    const present = before?.replicas ?? members;
    const path = `actions[${index}].reconfigure.replicas`;
    if (replicas < least || replicas > most) {
      return [{ path, rule: `the network cannot have ${replicas} members.`, fix: { [path]: valueRange(least, most) } }];
    }
    if (replicas === present) {
      return [
        {
          path,
          rule: `the network already has ${present} members at that time.`,
          fix: { [`actions[${index}]`]: null },
        },
      ];
    }
    return before !== undefined && at - before.at < minResizeGapMs
      ? [
          {
            path: `actions[${index}].at`,
            rule: `the membership change of actions[${before.index}] is still in progress at that time.`,
            fix: { [`actions[${index}].at`]: orMore(`${before.at + minResizeGapMs}ms`) },
          },
        ]
      : [];
  });
}
