import { deploysAnchorService, isPublicNetwork } from "../../schema/systems/ceramic-network.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import { createNetworkPolicy, ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import type { CeramicScope } from "./scope.ts";
import { anchorService, anchorUrls, ports } from "./settings.ts";

/** Returns the labels that select the bootstrap pod, which connects the peers. */
export const bootstrapSelector = (instance: string) =>
  selectorOf({ instance, name: "bootstrap", component: "network" });

/** Returns the labels that select the pod of the anchor service or of the blockchain. */
export const anchorSelector = (instance: string, name: string) => selectorOf({ instance, name, component: "network" });

/** Creates the NetworkPolicies that restrict traffic to and from the peers. */
export function createPolicies({ name, args, plan, peers, parent }: CeramicScope): void {
  const { experiment, namespace, target, callers } = args;
  const { labels, selector } = peers;
  const flight = plan.peers.some(({ ipfsKind }) => ipfsKind === "rust") ? [ports.flight] : [];
  peers.allow("traffic", {
    ingress: [
      { from: [pods(selector)], ports: tcp(ports.swarm) },
      { from: callers.map(pods), ports: tcp(ports.api, ports.rpc, ports.ipfsMetrics, ...flight) },
      { from: [pods(bootstrapSelector(experiment.name))], ports: tcp(ports.rpc) },
      // The API server's service proxy, and health probes.
      { from: [ipRange(target.apiServerCidr)], ports: tcp(ports.api, ports.rpc) },
    ],
    egress: [toDns, { to: [pods(selector)], ports: tcp(ports.swarm) }, ...anchorEgressRules(args)],
  });
  if (plan.bootstrap === undefined) return;
  createNetworkPolicy(
    `${name}-bootstrap-traffic`,
    {
      namespace: namespace.created,
      labels,
      selector: bootstrapSelector(experiment.name),
      ingress: [],
      egress: [toDns, { to: [pods(selector)], ports: tcp(ports.rpc) }],
    },
    { parent },
  );
}

/**
 * js-ceramic has a built-in anchor service URL for each public network. All of them use the same protocol and port as
 * this URL.
 */
const publicAnchorService = "https://cas.3boxlabs.com";

/**
 * Returns the egress rules for the anchor service and the blockchain. External services are allowed by port only,
 * because NetworkPolicies cannot match host names.
 */
function anchorEgressRules({ experiment }: CeramicScope["args"]) {
  const { name, network } = experiment;
  if (deploysAnchorService(network)) {
    return [
      { to: [pods(anchorSelector(name, anchorService.cas))], ports: tcp(anchorService.casPort) },
      { to: [pods(anchorSelector(name, anchorService.chain))], ports: tcp(anchorService.chainPort) },
    ];
  }
  const { cas, chain } = anchorUrls(network);
  const urls = [cas ?? (isPublicNetwork(network) ? publicAnchorService : []), chain ?? []]
    .flat()
    .map((url) => new URL(url));
  return urls.map((url) => ({ ports: tcp(Number(url.port) || (url.protocol === "https:" ? 443 : 80)) }));
}
