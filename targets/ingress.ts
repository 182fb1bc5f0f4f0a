import type { KubeConfig, KubernetesObject } from "@kubernetes/client-node";
import { AppsV1Api, KubernetesObjectApi, NetworkingV1Api, PatchStrategy } from "@kubernetes/client-node";
import { podOf, restrictedContainer } from "../components/kubernetes/pod.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import { ingressClass, ingressClassObject, ingressController } from "./ingress-class.ts";

const name = "orrery-ingress";
const deadlineMs = 180_000;
const labels = { "app.kubernetes.io/name": name, "app.kubernetes.io/managed-by": "orrery" };

/** The settings of the Traefik pod that serves a cluster's Ingress objects. */
export interface IngressPod {
  /** The reference of the `ingress` image. */
  readonly image: string;
  /** The labels of the node on which the pod binds host ports 80 and 443. */
  readonly nodeSelector?: Readonly<Record<string, string>>;
}

/**
 * Deploys the ingress controller and waits until it is ready. The operation is idempotent.
 *
 * @throws EnvironmentError if the pod does not become ready
 */
export async function ensureIngress(
  config: KubeConfig,
  pod: IngressPod,
  { progress = silentProgress, signal }: WorkOptions,
): Promise<void> {
  const deploy = async () => {
    const api = KubernetesObjectApi.makeApiClient(config);
    for (const object of ingressObjects(pod)) {
      await api.patch(object, undefined, undefined, "orrery", true, PatchStrategy.ServerSideApply);
    }
    await waitForRollout(config.makeApiClient(AppsV1Api), signal);
  };
  const detail = () => `Traefik; its IngressClass is named ${ingressClass}`;
  await runTask(progress, "ingress controller", deploy, { detail }).catch((error: unknown) => {
    signal?.throwIfAborted();
    throw new EnvironmentError(
      `The ingress controller did not become ready: ${messageOf(error)}.`,
      `For details: orrery pods --namespace ${name}`,
      { cause: error },
    );
  });
}

/**
 * Calls {@link ensureIngress} if the cluster has Ingress objects or is about to get some. The image is fetched only in
 * that case. A run does not need Ingress, so an unavailable image causes only a warning.
 */
export async function ensureIngressIfUsed(
  config: KubeConfig,
  provideImage: () => Promise<string>,
  options: WorkOptions,
  expectsIngresses: boolean,
): Promise<void> {
  const present = () => config.makeApiClient(NetworkingV1Api).listIngressForAllNamespaces({ limit: 1 });
  if (!expectsIngresses && (await present()).items.length === 0) return;
  try {
    await ensureIngress(config, { image: await provideImage() }, options);
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    options.progress?.note(
      `Ingress objects are not served: ${error.what} \`npx orrery open\` can still open the pages.`,
    );
  }
}

async function waitForRollout(api: AppsV1Api, signal: AbortSignal | undefined): Promise<void> {
  const deadline = Date.now() + deadlineMs;
  for (;;) {
    signal?.throwIfAborted();
    const { metadata, spec, status } = await api.readNamespacedDeployment({ name, namespace: name });
    const isObserved = (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
    const wanted = spec?.replicas ?? 1;
    if (isObserved && status?.updatedReplicas === wanted && status.availableReplicas === wanted) return;
    if (Date.now() > deadline) throw new Error(`no pod is ready after ${deadlineMs / 1000} s`);
    await new Promise((done) => setTimeout(done, 1000));
  }
}

/** Returns the controller's Kubernetes objects, in creation order. */
export function ingressObjects(pod: IngressPod): KubernetesObject[] {
  const rbac = "rbac.authorization.k8s.io/v1";
  const metadata = { name, namespace: name, labels };
  const objects = [
    // The restricted and baseline Pod Security Standards forbid host ports.
    { apiVersion: "v1", kind: "Namespace", metadata: { name, labels: { ...labels, ...privileged } } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { apiVersion: rbac, kind: "ClusterRole", metadata: { name, labels }, rules },
    {
      apiVersion: rbac,
      kind: "ClusterRoleBinding",
      metadata: { name, labels },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
      subjects: [{ kind: "ServiceAccount", name, namespace: name }],
    },
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: deployment(pod) },
    ingressClassObject,
  ];
  return objects;
}

const privileged = { "pod-security.kubernetes.io/enforce": "privileged" };
const read = ["get", "list", "watch"];
const rules = [
  { apiGroups: [""], resources: ["services", "secrets", "configmaps"], verbs: read },
  { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: read },
  { apiGroups: ["networking.k8s.io"], resources: ["ingresses", "ingressclasses"], verbs: read },
  { apiGroups: ["networking.k8s.io"], resources: ["ingresses/status"], verbs: ["update"] },
];

const ports = { web: 8000, websecure: 8443, probes: 8080 } as const;

/**
 * The arguments for Traefik's ingress-nginx provider. Unlike Traefik's older provider, it redirects HTTP to HTTPS for
 * hosts with TLS.
 */
const providerArgs = Object.entries({
  controllerclass: ingressController,
  publishstatusaddress: "$(NODE_ADDRESS)",
  httpentrypoint: "web",
  httpsentrypoint: "websecure",
  // Web UIs may stream responses and accept uploads, so the size and time limits are lifted.
  proxybodysize: 0,
  proxyreadtimeout: 86_400,
  proxysendtimeout: 86_400,
}).map(([setting, value]) => `--providers.kubernetesingressnginx.${setting}=${value}`);

const args = [
  ...["web", "websecure"].map((name) => `--entrypoints.${name}.transport.respondingtimeouts.readtimeout=0`),
  `--entrypoints.web.address=:${ports.web}`,
  `--entrypoints.websecure.address=:${ports.websecure}`,
  `--entrypoints.traefik.address=:${ports.probes}`,
  "--providers.kubernetesingressnginx=true",
  ...providerArgs,
  "--ping=true",
  "--global.checknewversion=false",
  "--global.sendanonymoususage=false",
];

function deployment({ image, nodeSelector }: IngressPod): object {
  const pod = podOf({
    serviceAccountName: name,
    automountServiceAccountToken: true,
    nodeSelector: { "kubernetes.io/os": "linux", ...nodeSelector },
    tolerations: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
    containers: [
      {
        name: "traefik",
        image,
        args,
        env: [{ name: "NODE_ADDRESS", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } }],
        ports: [
          { name: "web", containerPort: ports.web, hostPort: 80 },
          { name: "websecure", containerPort: ports.websecure, hostPort: 443 },
        ],
        readinessProbe: { httpGet: { path: "/ping", port: ports.probes }, periodSeconds: 2 },
        resources: { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "256Mi" } },
        securityContext: restrictedContainer,
      },
    ],
  });
  return {
    replicas: 1,
    strategy: { type: "Recreate" }, // Two pods cannot bind the same host ports.
    selector: { matchLabels: { "app.kubernetes.io/name": name } },
    template: { metadata: { labels }, spec: pod },
  };
}
