import { honestMembers } from "../../schema/network/validators.ts";
import { racecoursePage as page, type RacecourseSection } from "../../schema/systems/quorum-racecourse.ts";
import { createIngress, exposedPortOf, ingressControllerOf } from "../kubernetes/ingress.ts";
import { ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  httpProbes,
  podOf,
  readOnlyMounts,
  resources,
  secretVolume,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { ports } from "./quorum-plan.ts";
import type { QuorumScope } from "./scope.ts";

const accountsPath = "/run/orrery/accounts";

/**
 * Creates the web app of a quorum network: a Deployment, its Service, an Ingress if the target has an ingress class,
 * the Secret from which its accounts are derived, and NetworkPolicies that let it reach the nodes.
 *
 * @returns the Deployment, which is ready when the page is served and its contract is deployed on the chain, and the page's port
 */
export function createRacecourse(scope: QuorumScope, web: RacecourseSection) {
  const { args, members, nodes, parent } = scope;
  const program = new Program({
    name: `${scope.name}-racecourse`,
    owner: { instance: args.experiment.name, name: page.name, component: "web" },
    namespace: args.namespace,
    opts: { parent },
  });
  const accounts = program.secret("accounts", `${page.name}-accounts`, { "group-key": scope.keys.racecourse });
  program.service("service", page.name, { ports: [{ name: "http", port: page.port, targetPort: "http" }] });
  const ingress = { ...web, name: page.name, program, target: args.target };
  createIngress(`${scope.name}-racecourse-ingress`, ingress, parent);
  // The entry for the controller admits all pods, including the drivers.
  const visitors = args.target.ingressClass === undefined ? args.callers.map(pods) : ingressControllerOf(args.target);
  program.allow("traffic", {
    ingress: [{ from: [ipRange(args.target.apiServerCidr), ...visitors], ports: tcp(page.port) }],
    egress: [toDns, { to: [pods(nodes.selector)], ports: tcp(ports.rpc) }],
  });
  nodes.allow("racecourse-to-nodes", {
    ingress: [{ from: [pods(program.selector)], ports: tcp(ports.rpc) }],
    egress: [],
  });
  if (web.replicas > 1) program.disruptionBudget("budget", page.name, { maxUnavailable: 1 });
  const container = containerOf({
    name: page.name,
    image: args.target.images("racecourse"),
    env: variables({
      RACECOURSE_NODES: honestMembers(members)
        .map(({ host }) => `http://${host}:${ports.rpc}`)
        .join(" "),
      RACECOURSE_KEY_FILE: `${accountsPath}/group-key`,
      RACECOURSE_PLAYERS: String(web.players),
      RACECOURSE_HTTP_PORT: String(page.port),
    }),
    ports: containerPorts({ http: page.port }),
    resources: resources(0.05, 160 * 2 ** 20, 1),
    ...httpProbes,
    volumeMounts: readOnlyMounts({ accounts: accountsPath }),
  });
  const deployment = program.deployment("", page.name, {
    replicas: web.replicas,
    pod: podOf({
      terminationGracePeriodSeconds: 10,
      topologySpreadConstraints: spreadOverNodes(program.selector),
      containers: [container],
      volumes: [secretVolume("accounts", accounts.metadata.name)],
    }),
  });
  // The pods of a Deployment have no DNS names.
  const service = { name: page.name, host: `${page.name}.${args.namespace.name}.svc.cluster.local` };
  return { deployment, exposed: exposedPortOf(ingress, page.port, [service]) };
}
