import { unshapedLink } from "../../schema/links/links.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { expiryAnnotation, selectorOf } from "../kubernetes/labels.ts";
import { securityLabels } from "../kubernetes/namespace.ts";
import { containerOf, podUidVariable, resources } from "../kubernetes/pod.ts";
import { agentName, agentNamespaceOf, namespaceOf } from "../names.ts";
import { agentPod, agentPort } from "./fault-agents.ts";

/** The name of the container whose termination message holds the agent's responses, one per line. */
export const trialClient = "client";

/** Kubernetes terminates the pod after this time, even if the command that created it was killed. */
const deadlineSeconds = 120;

/** Returns a request that changes the link from the pod to itself, which carries no traffic. */
const setLinkRequest = (id: number, change: object) => {
  const links = [{ from: "$POD_IP", ...unshapedLink, ...change }];
  return { id, set: { pods: [{ pod: "trial", uid: "$POD_UID", address: "$POD_IP", links, probes: null }] } };
};
const requests = [
  { id: 0, hello: { token: "$TOKEN" } },
  setLinkRequest(1, { cut: true }),
  setLinkRequest(2, { duplicate: 1 }),
];
const quotedRequests = requests.map((request) => JSON.stringify(JSON.stringify(request))).join(" ");
const script = `until printf '%s\\n' ${quotedRequests} | busybox nc 127.0.0.1 ${agentPort} > /dev/termination-log; do sleep 0.1; done`;

/**
 * Returns the objects that test whether link faults work: a temporary namespace and, per node, a pod whose client has a
 * fault agent cut a link and duplicate packets. `orrery gc` removes the namespace if the command fails to.
 */
export function linkTrialObjects(id: string, token: string, images: ClusterTarget["images"]) {
  const instance = `link-trial-${id}`;
  const namespace = agentNamespaceOf(namespaceOf(instance));
  const labels = {
    ...selectorOf({ instance, name: agentName, component: agentName }),
    ...securityLabels("privileged"),
  };
  const annotations = { [expiryAnnotation]: new Date(Date.now() + deadlineSeconds * 1000).toISOString() };
  const metadata = { name: agentName, namespace };
  const agent = agentPod({ images }, agentName);
  const client = containerOf({
    name: trialClient,
    image: images("shell"),
    command: ["/bin/sh", "-c", script],
    env: [
      { name: "TOKEN", valueFrom: { secretKeyRef: { name: agentName, key: "token" } } },
      podUidVariable("POD_UID"),
      { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
    ],
    resources: resources(0.01, 16 * 2 ** 20, 0.5),
  });
  return {
    namespace: { metadata: { name: namespace, labels, annotations } },
    secret: { metadata, stringData: { token } },
    account: { metadata }, // The default account of a new namespace may not exist yet.
    podOn: (nodeName: string) => ({
      metadata: { generateName: "trial-", namespace },
      spec: {
        ...agent,
        nodeName,
        serviceAccountName: agentName,
        restartPolicy: "Never",
        activeDeadlineSeconds: deadlineSeconds,
        terminationGracePeriodSeconds: 1,
        tolerations: [{ operator: "Exists" }],
        containers: [...(agent.containers as object[]), client],
      },
    }),
  };
}
