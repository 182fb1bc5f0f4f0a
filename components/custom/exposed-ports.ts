import type * as pulumi from "@pulumi/pulumi";
import { exposedPortsIn } from "../../schema/systems/custom-ingress.ts";
import { createIngress, exposedPortOf, ingressControllerOf } from "../kubernetes/ingress.ts";
import { tcp } from "../kubernetes/network-policy.ts";
import type { Program } from "../kubernetes/program.ts";
import type { ExposedPortHandle, NetworkArgs } from "../network-handle.ts";
import type { GroupPlan } from "./custom-plan.ts";

/**
 * Creates a Service, an Ingress and a NetworkPolicy for each port in an `ingress` field. Unlike the headless Service of a group,
 * this Service leads only to the pods that are ready.
 */
export function exposePorts(
  prefix: string,
  { experiment, target }: NetworkArgs<"custom">,
  groups: readonly GroupPlan[],
  programOf: (group: string) => Program,
  parent: pulumi.Resource,
): ExposedPortHandle[] {
  return exposedPortsIn(experiment.network).map(({ name, group, port = 0, host, tls }) => {
    const program = programOf(group);
    program.service(`ingress-${name}-service`, name, { ports: [{ name: "http", port, targetPort: port }] });
    const ingress = { name, program, target, host, tls };
    createIngress(`${prefix}-ingress-${name}`, ingress, parent);
    const from = ingressControllerOf(target);
    if (from.length > 0)
      program.allow(`ingress-${name}-traffic`, { ingress: [{ from, ports: tcp(port) }], egress: [] });
    return exposedPortOf(ingress, port, groups.find((one) => one.group === group)?.pods ?? []);
  });
}
