import { z } from "zod";
import { collectFindings, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { faultTraits, type WrittenTarget } from "../faults/faults.ts";
import { hitMemberCount, recoveredAtMs } from "../faults/overlaps.ts";
import { faultOccurrences } from "../faults/timing.ts";
import { memberSelectionProblems } from "../links/problems.ts";
import type { EndpointGroup } from "../network/groups.ts";
import { type ExperimentWithOrdinals, groupsHit } from "../placement/endpoint-groups.ts";
import type { AnySystem } from "../systems/index.ts";

/** The ports and the connector that a request can refer to. Only custom networks have them. */
const clientSchema = z.object({
  ports: z.record(z.string(), z.unknown()).default({}),
  connector: z.unknown().optional(),
});

export const requestClientOf = (network: ExperimentWithOrdinals["network"], system: AnySystem) =>
  clientSchema.parse(network.system === "custom" ? system.client?.(network) : {});

/** Returns a problem if a request names a port or a connector that does not exist. */
export const requestReferenceProblems = (
  { port, call }: { readonly port?: string | undefined; readonly call?: string | undefined },
  path: string,
  ports: readonly string[],
  client: z.output<typeof clientSchema>,
): ValidationFinding[] =>
  collectFindings(
    port !== undefined &&
      !ports.includes(port) && {
        path: `${path}.port`,
        rule: `there is no port "${port}".`,
        fix: [...ports, null].map((name) => ({ [`${path}.port`]: name })),
      },
    call !== undefined &&
      client.connector === undefined && {
        path: `${path}.call`,
        rule: "no connector provides this function.",
        fix: "Send an HTTP request, or add connector: !file <module> to a custom network.",
      },
  );

/** Returns a problem for each request action that cannot be sent or cannot get a response. */
export function requestProblems(
  { network, workload, actions, faults }: ExperimentWithOrdinals,
  system: AnySystem,
  groups: readonly EndpointGroup[],
): ValidationFinding[] {
  const members = system.members(network);
  const client = requestClientOf(network, system);
  const covers = (all: WrittenTarget, some: WrittenTarget) =>
    hitMemberCount(all, members) >= members && hitMemberCount(some, members) > 0;
  const intersect = (one: WrittenTarget, other: WrittenTarget) =>
    "ordinals" in one && "ordinals" in other
      ? one.ordinals.some((ordinal) => other.ordinals.includes(ordinal))
      : covers(one, other) || covers(other, one);
  return actions.flatMap(({ at, when, request }, index) => {
    if (request === undefined) return [];
    const path = `actions[${index}].request`;
    const { target } = request;
    const receivers = [
      ...(hitMemberCount(target, members) > 0 ? [client] : []),
      ...groupsHit(target, groups).map((group) => clientSchema.parse(group.client)),
    ];
    const ports = Object.keys(receivers[0]?.ports ?? {}).filter((name) => receivers.every((one) => name in one.ports));
    const [outage] = faults.flatMap((fault, position) =>
      "target" in fault && faultTraits[fault.kind].isAway && !(fault.when ?? when) && intersect(target, fault.target)
        ? faultOccurrences(fault).flatMap((one) =>
            one.at <= at && at < recoveredAtMs(one) ? { position, untilMs: recoveredAtMs(one) } : [],
          )
        : [],
    );
    return [
      ...memberSelectionProblems(target, { members, holders: system.holders(network) }, `${path}.target`),
      ...requestReferenceProblems(request, path, ports, client),
      ...collectFindings(
        outage !== undefined && {
          path: `actions[${index}].at`,
          rule: `a member that receives the request is down at that time because of faults[${outage.position}].`,
          fix: [
            {
              [`actions[${index}].at`]: orMore(`${outage.untilMs}ms`),
              ...(outage.untilMs >= workload.phases.measure && {
                "workload.phases.measure": orMore(`${outage.untilMs + 5_000}ms`),
              }),
            },
            "send it to other members",
          ],
        },
      ),
    ];
  });
}
