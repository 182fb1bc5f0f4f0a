import type * as k8s from "@pulumi/kubernetes";
import type { QuorumSection } from "../../schema/systems/quorum-network.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  httpProbes,
  readOnlyMounts,
  resources,
  secretVolume,
  variables,
} from "../kubernetes/pod.ts";
import { ports } from "./quorum-plan.ts";
import {
  dataPath,
  identityPath,
  initContainerResources,
  memberNameVariable,
  networkPath,
  type QuorumScope,
} from "./scope.ts";
import { tesseraPaths } from "./tessera.ts";

export const managerPath = tesseraPaths.run;
const managerSocket = `${managerPath}/tm.ipc`;

type Privacy = Exclude<QuorumSection["privacy"], "none">;
type Container = k8s.types.input.core.v1.Container;

/**
 * Returns the address at which a node reaches its private transaction manager. Constellation supports only a Unix
 * socket.
 */
export function managerAddressOf(privacy: Privacy): string {
  return privacy === "constellation" ? managerSocket : `http://127.0.0.1:${ports.ptmNode}`;
}

/**
 * Returns the private transaction manager sidecar, if privacy is enabled. It stores its payloads on the node's volume.
 */
export function managerContainers(scope: QuorumScope, fixedOrdinal: number | undefined): Container[] {
  const { privacy } = scope.network;
  if (privacy === "none") return [];
  return [scope.tessera ? tesseraContainer(scope) : stubManagerContainer(scope, privacy, fixedOrdinal)];
}

/**
 * Returns the init container that writes Tessera's configuration and keys. The stub manager derives its keys itself and
 * needs none.
 */
export function managerInitContainers({ args, tessera }: QuorumScope, fixedOrdinal: number | undefined): Container[] {
  if (!tessera) return [];
  return [
    containerOf({
      name: "ptm-configuration",
      image: args.target.images("quorum-agent"),
      args: ["tessera"],
      env: [
        memberNameVariable("QUORUM_POD_NAME", fixedOrdinal),
        ...variables({
          QUORUM_GROUP_KEY_FILE: `${identityPath}/group-key`,
          QUORUM_MANAGERS_FILE: `${networkPath}/ptm.json`,
          QUORUM_TESSERA_FILE: `${networkPath}/tessera.json`,
          QUORUM_RUN_DIR: managerPath,
        }),
      ],
      resources: initContainerResources,
      volumeMounts: [
        { name: "ptm", mountPath: managerPath },
        ...readOnlyMounts({ "ptm-identity": identityPath, network: networkPath }),
      ],
    }),
  ];
}

export function managerVolumes(
  { tessera }: QuorumScope,
  identity: k8s.core.v1.Secret | undefined,
): k8s.types.input.core.v1.Volume[] {
  if (identity === undefined) return [];
  return [
    // This volume holds Tessera's private key.
    { name: "ptm", emptyDir: { ...(tessera ? { medium: "Memory" } : {}), sizeLimit: "1Mi" } },
    secretVolume("ptm-identity", identity.metadata.name),
    ...(tessera ? [{ name: "ptm-tmp", emptyDir: { sizeLimit: "64Mi" } }] : []),
  ];
}

/**
 * Returns the Tessera container. The JVM needs about 30 seconds to start and would use all available memory, so its
 * heap is limited.
 */
function tesseraContainer({ args }: QuorumScope): Container {
  return containerOf({
    name: "ptm",
    image: args.target.images("tessera"),
    args: ["-configfile", `${managerPath}/tessera.json`],
    env: [{ name: "JAVA_OPTS", value: "-Xms64m -Xmx256m -Djava.io.tmpdir=/tmp" }],
    ports: managerPorts,
    resources: resources(0.05, 512 * 2 ** 20, 1),
    startupProbe: { httpGet: upcheck, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300 },
    readinessProbe: { httpGet: upcheck, periodSeconds: 2, timeoutSeconds: 2 },
    livenessProbe: { httpGet: upcheck, periodSeconds: 10, timeoutSeconds: 5 },
    volumeMounts: [
      { name: dataVolume, mountPath: dataPath },
      { name: "ptm", mountPath: managerPath, readOnly: true },
      { name: "ptm-tmp", mountPath: "/tmp" },
    ],
  });
}

const upcheck = { path: "/upcheck", port: "ptm-client" };
const managerPorts = containerPorts({ "ptm-peer": ports.ptmPeer, "ptm-client": ports.ptmClient });

/** Returns the container of nodes/ptm, a stub that implements both the Tessera and the Constellation API. */
function stubManagerContainer({ args }: QuorumScope, privacy: Privacy, fixedOrdinal: number | undefined): Container {
  return containerOf({
    name: "ptm",
    image: args.target.images("ptm"),
    env: [
      memberNameVariable("PTM_POD_NAME", fixedOrdinal),
      ...variables({
        PTM_MODE: privacy,
        PTM_NODE_ADDR: privacy === "constellation" ? `unix:${managerSocket}` : `127.0.0.1:${ports.ptmNode}`,
        PTM_GROUP_KEY_FILE: `${identityPath}/group-key`,
        PTM_PEERS_FILE: `${networkPath}/ptm.json`,
        PTM_DATA_DIR: `${dataPath}/ptm`,
        PTM_PEER_ADDR: `0.0.0.0:${ports.ptmPeer}`,
        PTM_CLIENT_ADDR: `0.0.0.0:${ports.ptmClient}`,
      }),
    ],
    ports: managerPorts,
    resources: resources(0.05, 160 * 2 ** 20, 0.5),
    readinessProbe: { httpGet: { path: "/readyz", port: "ptm-client" }, periodSeconds: 2, timeoutSeconds: 2 },
    livenessProbe: { ...httpProbes.livenessProbe, httpGet: { path: "/healthz", port: "ptm-client" } },
    volumeMounts: [
      { name: dataVolume, mountPath: dataPath },
      { name: "ptm", mountPath: managerPath },
      ...readOnlyMounts({ "ptm-identity": identityPath, network: networkPath }),
    ],
  });
}
