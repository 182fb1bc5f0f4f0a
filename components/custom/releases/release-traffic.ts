/**
 * The NetworkPolicies for the pods of releases. Policies add up, so Orrery allows traffic among these pods only where no
 * policy of a release applies. A rule that a release lacks therefore blocks the same traffic as in production.
 */

import type * as pulumi from "@pulumi/pulumi";
import {
  type ChartObject,
  type EgressRule,
  type LabelSelector,
  leavesNamespace,
} from "../../../schema/charts/objects.ts";
import { releasePodLabel } from "../../../schema/network/member-pods.ts";
import type { ClusterTarget } from "../../cluster-target.ts";
import { createNetworkPolicy, pods, toApiServer, toDns } from "../../kubernetes/network-policy.ts";
import type { Program } from "../../kubernetes/program.ts";

type Labels = Readonly<Record<string, string>>;

const openLabels = { Ingress: "orrery.dev/open-ingress", Egress: "orrery.dev/open-egress" } as const;
const releasePods = pods({ [releasePodLabel]: "true" });

function selects({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels): boolean {
  const holds = ({ key, operator, values = [] }: (typeof matchExpressions)[number]): boolean => {
    const isPresent = operator.includes("Exist") ? key in labels : values.includes(labels[key] ?? "");
    return isPresent !== operator.includes("Not");
  };
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(holds);
}

/** Returns the labels for the directions in which no policy of a release restricts a pod. */
export function openTrafficLabels(labels: Labels, policies: readonly ChartObject[]): Labels {
  const restricted = policies
    .filter(({ spec }) => selects(spec?.podSelector ?? {}, labels))
    .flatMap(({ spec }) => spec?.policyTypes ?? ["Ingress", ...(spec?.egress?.length ? ["Egress"] : [])]);
  const open = Object.entries(openLabels).filter(([direction]) => !restricted.includes(direction));
  return Object.fromEntries(open.map(([, label]) => [label, "true"]));
}

/** Creates the policies for the pods with the labels of {@link openTrafficLabels}. */
export function allowOpenTraffic(name: string, program: Program, target: ClusterTarget, parent: pulumi.Resource) {
  const rules = {
    Ingress: { ingress: [{ from: [releasePods] }], egress: [] },
    Egress: { ingress: [], egress: [toDns, { to: [releasePods] }, ...toApiServer(target)] },
  };
  return (["Ingress", "Egress"] as const).map((direction) => {
    const traffic = { ...program.metadata(name), selector: { [openLabels[direction]]: "true" }, ...rules[direction] };
    return createNetworkPolicy(`${name}-open-${direction.toLowerCase()}`, traffic, { parent });
  });
}

/** Limits the egress of a policy to the namespace, DNS and the API server, because a third-party program must not call out. */
export function confinedPolicy(policy: ChartObject, target: ClusterTarget): ChartObject {
  const { egress } = policy.spec ?? {};
  if (egress === undefined) return policy;
  const confine = (rule: EgressRule): object[] => {
    if (!leavesNamespace(rule)) return [rule];
    const { to = [], ports = [] } = rule;
    const allows = (wanted: number) =>
      ports.length === 0 ||
      ports.some(({ port = wanted, endPort = port }) => Number(port) <= wanted && wanted <= Number(endPort));
    const inside = to.flatMap(({ podSelector = {}, ipBlock }) =>
      ipBlock === undefined || ipBlock.cidr.endsWith("/0") ? { podSelector } : [],
    );
    return [
      ...(to.length === 0 || inside.length > 0 ? [{ ...rule, to: to.length === 0 ? [releasePods] : inside }] : []),
      ...(allows(53) ? [toDns] : []),
      ...(allows(443) || allows(6443) ? toApiServer(target) : []),
    ];
  };
  return { ...policy, spec: { policyTypes: ["Ingress", "Egress"], ...policy.spec, egress: egress.flatMap(confine) } };
}
