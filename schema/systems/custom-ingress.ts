/** The ports of a custom network that have an Ingress. */
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { type IngressSettings, ingressProblems } from "../network/ingress.ts";
import { groupsIn, memberGroup, type PodSections, placeOfGroup, podPortsOf } from "./custom-containers.ts";
import { portsFor } from "./custom-pods.ts";

interface ExposedPort extends IngressSettings {
  /** The name of its Service and its Ingress, in the output `urls`, and for `orrery open`. */
  readonly name: string;
  readonly group: string;
  /** Undefined if the pods have no TCP port with the given name. */
  readonly port: number | undefined;
  /** The path of its settings in the experiment. */
  readonly path: string;
  readonly portNames: readonly string[];
}

export const exposedPortsIn = (network: PodSections): ExposedPort[] =>
  groupsIn(network).flatMap(([group, pod]) => {
    const ports = new Map(Object.entries(portsFor("TCP", podPortsOf(pod))));
    return Object.entries(pod.ingress ?? {}).map(([portName, settings]) => ({
      ...settings,
      // The names that start with `member-` belong to the Services of the groups.
      name: `${group === memberGroup ? "members" : group}-${portName}`,
      group,
      port: ports.get(portName),
      path: `${placeOfGroup(group)}.ingress.${portName}`,
      portNames: [...ports.keys()],
    }));
  });

/** Finds Ingresses that have no port, or that would receive each other's requests. */
export const exposedPortProblems = (network: PodSections): ValidationFinding[] =>
  exposedPortsIn(network).flatMap((exposed, index, all) => {
    const { name, host, port, path, portNames } = exposed;
    const withSameHost = all.slice(0, index).find((other) => other.host === host);
    const withSameName = all.slice(0, index).find((other) => other.name === name);
    return [
      ...ingressProblems(exposed, path),
      ...collectFindings(
        port === undefined && {
          path,
          rule: "the pods have no TCP port with this name.",
          fix: [
            portNames.length === 0 ? "add one to `ports`" : `name one of ${portNames.join(", ")}`,
            { [path]: null },
          ],
        },
        withSameHost !== undefined && {
          path: `${path}.host`,
          rule: `${withSameHost.path} already serves ${host ?? "the requests that match no host"}.`,
          fix: { [`${path}.host`]: `${name}.example.org` },
        },
        withSameName !== undefined && {
          path,
          rule: `the Ingress of ${withSameName.path} is also named ${name}.`,
          fix: "Rename one of the groups or ports.",
        },
      ),
    ];
  });
