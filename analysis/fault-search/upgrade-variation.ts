/** Describes how one run of a search varies the upgrade, and writes that as fields of the experiment. */

import type { WrittenProcedure } from "../../schema/actions/upgrade-procedure.ts";
import { programChangeOf, type Upgrade } from "../../schema/actions/upgrades.ts";
import { operationText, type WrittenCrashPoint } from "../../schema/faults/crash-points.ts";
import type { CrashKind } from "../../schema/faults/member-faults.ts";
import type { BlockEvent } from "../../schema/faults/timing.ts";
import type { Settings } from "../../schema/study/record.ts";
import type { SearchedUpgrade } from "../../schema/study/searched-upgrade.ts";

export interface MigrationCrash extends WrittenCrashPoint {
  readonly kind: CrashKind;
  readonly ordinal: number;
}

/** The differences from the upgrade as it is written. */
export interface UpgradeVariation {
  readonly crash?: readonly MigrationCrash[];
  readonly late?: readonly { readonly ordinals: readonly number[]; readonly delayMs: number }[];
  /** The only members that are upgraded. */
  readonly weight?: readonly number[];
  readonly rollback?: { readonly afterMs: number };
  readonly order?: readonly number[];
  readonly timing?: { readonly shiftMs: number; readonly intervalMs: number };
}

/** An action in the form in which it is written in an experiment file. */
export interface WrittenAction {
  readonly at: unknown;
  readonly upgrade?: Omit<Upgrade, keyof WrittenProcedure> & WrittenProcedure;
  readonly removes?: readonly number[];
}

/** The searched upgrade, with the parts of the experiment file that its variations are derived from. */
export interface WrittenUpgrade extends SearchedUpgrade {
  /** All actions, in the order of the file. */
  readonly actions: readonly WrittenAction[];
  /** The upgrades that lead to the newest version of each container, with the path of its section. */
  readonly newest: readonly { readonly path: string; readonly upgrade: NonNullable<WrittenAction["upgrade"]> }[];
  /** The upgrade that restores the version in `network`. */
  readonly original: NonNullable<WrittenAction["upgrade"]>;
}

const seconds = (ms: number): string => `${ms / 1000}s`;

export const shiftBlock = (block: BlockEvent, by: number): BlockEvent =>
  "height" in block ? { height: Math.max(1, block.height + by) } : { blocks: Math.max(1, block.blocks + by) };

/** Returns the actions of a run with a variation. */
export function variedActions(searched: WrittenUpgrade, variation: UpgradeVariation): WrittenAction[] {
  const { actions, index, start, ordinals, isCoordinated, original } = searched;
  const { crash, late, weight, rollback, order, timing } = variation;
  const action = actions[index] as WrittenAction;
  const upgraded = order?.filter((ordinal) => weight?.includes(ordinal) ?? true) ?? weight;
  const shiftMs = timing?.shiftMs ?? 0;
  const leftBehind = isCoordinated ? ordinals.filter((ordinal) => weight?.includes(ordinal) === false) : [];
  const varied: WrittenAction = {
    ...action,
    ...(timing && typeof start === "number" && { at: seconds(start + shiftMs) }),
    ...(leftBehind.length > 0 && { removes: [...(action.removes ?? []), ...leftBehind] }),
    upgrade: {
      ...action.upgrade,
      ...(upgraded && { members: { ordinals: [...upgraded] } }),
      ...(timing && { interval: seconds(timing.intervalMs) }),
      ...(late && {
        late: late.map((one) => ({ members: { ordinals: [...one.ordinals] }, delay: seconds(one.delayMs) })),
      }),
      ...(crash && { crashes: crash.map(({ ordinal, ...point }) => ({ members: { ordinals: [ordinal] }, ...point })) }),
    },
  };
  if (rollback === undefined) return actions.with(index, varied);
  // An upgrade that is due while another one runs waits for it.
  const at = typeof start === "number" ? seconds(start + shiftMs + rollback.afterMs) : shiftBlock(start, 1);
  return [...actions.with(index, varied), { at, upgrade: original }];
}

/** Returns the fields that deploy the newest version from the start. */
export function newVersionSettings({ newest }: WrittenUpgrade): Settings {
  const fields = newest.flatMap(({ path, upgrade }) => {
    const { env = {}, ...others } = programChangeOf(upgrade);
    const variables = Object.entries(env).map(([name, value]) => [`env.${name}`, value] as const);
    return [...Object.entries(others), ...variables].map(([field, value]) => [
      `${path}.${field}`,
      JSON.stringify(value),
    ]);
  });
  return Object.fromEntries(fields);
}

/** Describes a variation, such as `with the upgrade of members 3, 2, rolled back`. */
export function describeVariation({
  crash = [],
  late = [],
  weight,
  rollback,
  order,
  timing,
}: UpgradeVariation): string {
  const members = (ordinals: readonly number[]) => `member${ordinals.length === 1 ? "" : "s"} ${ordinals.join(", ")}`;
  const parts = [
    weight ? `with the upgrade of only ${members(weight)}` : "with the upgrade",
    order && `in the order ${order.join(", ")}`,
    timing && `${seconds(timing.intervalMs)} between members`,
    ...late.map(({ ordinals, delayMs }) => `${members(ordinals)} ${seconds(delayMs)} late`),
    ...crash.map((one) => `${one.kind} of the new member ${one.ordinal} ${one.when} ${operationText(one)}`),
    rollback && "rolled back",
  ];
  return parts.filter((part) => part !== undefined).join(", ");
}
