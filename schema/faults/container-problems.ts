import type { ValidationFinding } from "../advice/fixes.ts";
import { faultTraits, type MemberFaultKind } from "./faults.ts";

interface MemberFault {
  readonly kind: MemberFaultKind;
  readonly target: object;
  readonly container?: string | undefined;
}

/**
 * Returns a problem for each fault whose `container` cannot be hit alone.
 *
 * @param containersOf Returns the containers of the members or of a group, or undefined if the system names none
 */
export function faultContainerProblems(
  faults: readonly (MemberFault | { readonly links: unknown })[],
  containersOf: (group?: string) => readonly string[] | undefined,
): ValidationFinding[] {
  return faults.flatMap((fault, index): ValidationFinding[] => {
    if (!("target" in fault) || fault.container === undefined) return [];
    const { kind, target, container } = fault;
    const path = `faults[${index}].container`;
    const remove = { [path]: null };
    const { hitsWholePod } = faultTraits[kind];
    if (hitsWholePod !== undefined) {
      return [{ path, rule: `a ${kind} fault cannot be limited to one container: ${hitsWholePod}.`, fix: remove }];
    }
    const group = "group" in target ? String(target.group) : undefined;
    const names = containersOf(group);
    if (names === undefined) {
      return [{ path, rule: "faults of this system always hit all containers of a member.", fix: remove }];
    }
    // An unknown group has no containers, and is reported at the target.
    if (names.length === 0 || names.includes(container)) return [];
    const pods = group === undefined ? "the members" : `the pods of group ${group}`;
    const fix = [...names.map((name) => ({ [path]: name })), remove];
    return [{ path, rule: `${pods} have no container named "${container}".`, fix }];
  });
}
