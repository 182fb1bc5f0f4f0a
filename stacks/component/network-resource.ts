import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { conductorName, conductorPort } from "../../components/names.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { ComponentSteps } from "./async-component.ts";
import { AsyncComponent } from "./async-component.ts";
import type { DeclaredNetwork } from "./declare-network.ts";
import { ingressAddressOf, ingressUrls } from "./ingress-urls.ts";

/** The outputs of a deployed network. */
export class NetworkResource<Data extends DeclaredNetwork = DeclaredNetwork> extends AsyncComponent<Data> {
  /** The namespace of the network. */
  readonly namespace = this.output<string>(({ namespace }) => namespace);
  /** The conductor's Service and port, for access through the API server's service proxy. */
  readonly conductor: { readonly service: string; readonly port: number } = {
    service: conductorName,
    port: conductorPort,
  };
  /** The members' URLs inside the cluster. */
  readonly endpoints = this.output<readonly string[]>(({ endpoints }) => endpoints);
  /** The members of the network, with their URLs and public attributes. */
  readonly members = this.output<readonly Endpoint[]>(({ members }) => members);
  /** The number of ready pods in the network's StatefulSets at the time of the last deployment. */
  readonly readyReplicas = this.output<number>(({ readyReplicas }) => readyReplicas);
  /** The Services, by their names in the namespace. */
  readonly services = this.output((network) => childrenOf(network, k8s.core.v1.Service));
  /** The StatefulSets, by their names in the namespace. */
  readonly statefulSets = this.output((network) => childrenOf(network, k8s.apps.v1.StatefulSet));
  /** The URLs that Ingresses serve, by the name of the Service, such as `web-http` for the port `http` of the group `web`. */
  readonly urls = this.output(ingressUrls);
  /** The IP address or host name of the ingress controller, for DNS records. It is empty unless an Ingress has an address. */
  readonly ingressAddress = this.output(ingressAddressOf);

  constructor(type: string, name: string, steps: ComponentSteps<Data>, opts?: pulumi.ComponentResourceOptions) {
    super(type, name, steps, opts);
    // The next update needs the members only if the system checks changes, and a large network has many.
    const members = this.output(({ plan, members }) => systemOf(plan.experiment.network).changeProblems && members);
    this.publish({ namespace: this.namespace, endpoints: this.endpoints, members });
  }
}

function childrenOf<Child>(
  { children }: DeclaredNetwork,
  type: { isInstance(value: unknown): value is Child },
): pulumi.Output<Record<string, Child>> {
  const found = children.filter(({ resource }) => type.isInstance(resource));
  return pulumi
    .output(found.map(({ props, resource }) => [props.metadata.name, resource]))
    .apply((entries): Record<string, Child> => Object.fromEntries(entries));
}
