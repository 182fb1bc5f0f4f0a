import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { IngressSettings } from "../../schema/network/ingress.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import type { ExposedPortHandle } from "../network-handle.ts";
import { notAwaited } from "./await.ts";
import type { Program } from "./program.ts";

interface IngressArgs extends IngressSettings {
  /** The name of the Ingress, and of the Service whose port `http` it serves. */
  readonly name: string;
  readonly program: Program;
  readonly target: ClusterTarget;
}

/** Returns the NetworkPolicy peers for the ingress controller, which may run in any namespace. */
export const ingressControllerOf = ({ ingressClass }: ClusterTarget) =>
  ingressClass === undefined ? [] : [{ namespaceSelector: {} }];

/** Describes an exposed port for the drivers. `hosts` has the DNS name of each pod, or that of the Service. */
export const exposedPortOf = (
  { name, program, host, tls }: IngressArgs,
  port: number,
  hosts: readonly { readonly name: string; readonly host: string }[],
): ExposedPortHandle => ({
  name,
  ...(host !== undefined && { host }),
  ...(tls !== undefined && { tls: true }),
  backends: Object.fromEntries(hosts.map((one) => [one.name, `http://${one.host}:${port}`])),
  selector: program.selector,
  port,
});

/** Creates an Ingress, or warns if the target has no ingress class. `orrery open` reaches the Service on any target. */
export function createIngress(resource: string, args: IngressArgs, parent: pulumi.Resource): void {
  const { name, program, target, host, tls } = args;
  if (target.ingressClass === undefined) {
    const reason = `the target ${target.name} has no ingress class: ${name} has no Ingress`;
    pulumi.log.warn(`${reason}. \`orrery open ${name}\` opens it.`, parent);
    return;
  }
  const backend = { service: { name, port: { name: "http" } } };
  const certificate = tls?.secret === undefined ? {} : { secretName: tls.secret };
  new k8s.networking.v1.Ingress(
    resource,
    {
      // Assigning an address can take minutes, and runs do not need one.
      metadata: { ...program.metadata(name), annotations: notAwaited },
      spec: {
        ingressClassName: target.ingressClass,
        rules: [{ ...(host !== undefined && { host }), http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }],
        ...(tls !== undefined && host !== undefined && { tls: [{ hosts: [host], ...certificate }] }),
      },
    },
    { parent },
  );
}
