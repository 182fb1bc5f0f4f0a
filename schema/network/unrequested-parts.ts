import type { Experiment } from "../experiment.ts";
import type { RunSpec } from "../run/spec.ts";
import { systemOf } from "../systems/index.ts";

/** Lists the groups and web pages that get no request in a run, as clauses that complete "This experiment cannot see". */
export function unrequestedParts({ network, observe }: Experiment, { exposed = [] }: Pick<RunSpec, "exposed">) {
  const system = systemOf(network);
  const section: Readonly<Record<string, unknown>> = network;
  const groups = (system.groups?.(network) ?? [])
    .filter(({ receivesLoad, followsChain, isRequested }) => !(receivesLoad || followsChain || isRequested))
    .map(({ name }) => name);
  const pages = system.pages.filter(
    ({ name, setting }) => section[setting] !== undefined && !exposed.some((port) => port.name === name),
  );
  const hasDashboards = observe.ingress !== undefined && (observe.prometheus || observe.traces !== undefined);
  const subject = groups.length === 1 ? `the group ${groups[0]} works` : `the groups ${groups.join(", ")} work`;
  return [
    ...(groups.length === 0
      ? []
      : [`whether ${subject}: no operation, \`chain\`, \`ready\` or \`ingress\` tests that`]),
    ...pages.map(({ name }) => `whether ${name} works: its page was not requested`),
    ...(hasDashboards ? ["whether the pages of `observe.ingress` work: they are not part of the network"] : []),
  ];
}
