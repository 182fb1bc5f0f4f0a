import type * as pulumi from "@pulumi/pulumi";
import { exposedPortsIn } from "../../schema/systems/custom-ingress.ts";
import { createIngress, ingressControllerOf } from "../kubernetes/ingress.ts";
import { tcp } from "../kubernetes/network-policy.ts";
import type { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";

/**
 * Creates a Service, an Ingress and a NetworkPolicy for each port in an `ingress` field. Unlike the headless Service of a group,
 * this Service leads only to the pods that are ready.
 */
export function exposePorts(
  prefix: string,
  { experiment, target }: NetworkArgs<"custom">,
  programOf: (group: string) => Program,
  parent: pulumi.Resource,
): void {
  for (const { name, group, port = 0, host, tls } of exposedPortsIn(experiment.network)) {
    const program = programOf(group);
    program.service(`ingress-${name}-service`, name, { ports: [{ name: "http", port, targetPort: port }] });
    createIngress(`${prefix}-ingress-${name}`, { name, program, target, host, tls }, parent);
    const from = ingressControllerOf(target);
    if (from.length > 0)
      program.allow(`ingress-${name}-traffic`, { ingress: [{ from, ports: tcp(port) }], egress: [] });
  }
}
