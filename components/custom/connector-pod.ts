/** The additions to the pods of the drivers and the conductor for `network.connector`. */
import { bundledModuleName, moduleFolder } from "../../schema/images/module-image.ts";
import { pipesVariable, secretVariablePrefix, supervisorScript } from "../../schema/run/connector-protocol.ts";
import {
  type ConnectorProgramSection,
  connectorImageName,
  connectorProgramOf,
} from "../../schema/systems/connector-program.ts";
import { formatBytes, formatCpu } from "../../schema/units.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { containerOf } from "../kubernetes/pod.ts";
import type { ConnectorPod } from "../network-handle.ts";
import { type CustomNetworkSection, imageReferenceOf } from "./custom-plan.ts";
import { type PodReferences, userVariables } from "./group-pod.ts";
import { sharedSetupFiles } from "./setup.ts";
import { shortLivedResources } from "./setup-job.ts";

const pipes = { name: "connector-pipes", mountPath: "/run/orrery/connector" };
const busybox = `${pipes.mountPath}/busybox`;

/** The program's own /tmp. It also hides the conductor's ServiceAccount token, with which it could read the members' keys. */
const scratch = [
  { name: "connector-tmp", mountPath: "/tmp" },
  { name: "connector-no-token", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount", readOnly: true },
];

/** Returns the additions for a network's connector, or undefined if it needs none. */
export function connectorPodOf(
  network: CustomNetworkSection,
  { secrets, pullSecret }: Pick<PodReferences, "secrets" | "pullSecret">,
  target: ClusterTarget,
): ConnectorPod | undefined {
  const program = connectorProgramOf(network);
  const shared = network.connector !== undefined && network.setup !== undefined ? sharedSetupFiles(target) : undefined;
  if (program === undefined) return shared && { ...shared, env: [], imagePullSecrets: [] };
  const env = userVariables(program.env, secrets);
  const tools = containerOf({
    name: "orrery-connector-tools",
    image: target.images("shell"),
    command: ["/bin/busybox", "cp", "/bin/busybox", busybox],
    resources: shortLivedResources(1, 16 * 2 ** 20),
    volumeMounts: [pipes],
  });
  const { image, command, workingDir } = programOf(program, network, target);
  const sidecar = (cpu: number) =>
    containerOf({
      name: "connector",
      image,
      // Kubernetes would expand `$(name)` and reduce `$$` to `$`.
      command: [busybox, "sh", "-c", supervisorScript, "connector", pipes.mountPath, busybox, ...command].map((word) =>
        word.replaceAll(/\$(?=[$(])/g, "$$$$"),
      ),
      ...(workingDir !== undefined && { workingDir }),
      restartPolicy: "Always", // A sidecar does not keep the drivers' Job from completing.
      env,
      resources: {
        requests: {
          cpu: formatCpu(program.cpu ?? Math.min(cpu, program.cpuLimit)),
          memory: formatBytes(Math.min(program.memory, 128 * 2 ** 20)),
        },
        limits: { cpu: formatCpu(program.cpuLimit), memory: formatBytes(program.memory) },
      },
      volumeMounts: [pipes, ...scratch, ...(shared?.volumeMounts ?? [])],
    });
  const secretCopies = env.flatMap(({ valueFrom }, index) =>
    valueFrom === undefined ? [] : { name: `${secretVariablePrefix}${index}`, valueFrom },
  );
  return {
    initContainers: [...(shared?.initContainers ?? []), tools],
    sidecar,
    volumes: [...(shared?.volumes ?? []), ...[pipes, ...scratch].map(({ name }) => ({ name, emptyDir: {} }))],
    volumeMounts: [pipes],
    env: [{ name: pipesVariable, value: pipes.mountPath }, ...secretCopies],
    imagePullSecrets: pullSecret === undefined ? [] : [{ name: pullSecret }],
  };
}

function programOf(program: ConnectorProgramSection, network: CustomNetworkSection, { images }: ClusterTarget) {
  if (program.module === undefined)
    return { image: imageReferenceOf(program.image ?? network.image, images), command: program.command ?? [] };
  return {
    image: images(connectorImageName(program) ?? ""),
    command: [
      "/usr/local/bin/node",
      "--enable-source-maps",
      "/app/workloads/custom/serve-module.ts",
      bundledModuleName,
    ],
    workingDir: moduleFolder,
  };
}
