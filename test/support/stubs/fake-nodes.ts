import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CoreV1Api, KubeConfig, makeInformer, type V1NodeList, type V1Pod } from "@kubernetes/client-node";
import { zoneLabel } from "../../../schema/placement/zones.ts";
import { exec } from "../../../toolchain/exec.ts";
import type { OrreryHome } from "../../../toolchain/home.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import { BareApiServer, runInBackground } from "./api-server.ts";

/** A real control plane with nodes simulated by kwok. Pods are scheduled and reported as ready, but nothing runs. */
export interface FakeCluster {
  readonly server: BareApiServer;
  /** The path of a kubeconfig with the context `bare`. */
  readonly kubeconfig: string;
  readonly nodes: readonly string[];
  readonly stop: () => Promise<void>;
}

const kwokModule = "sigs.k8s.io/kwok";
const kwokVersion = "v0.8.0";

/** Returns the kwok options that load the default node and pod lifecycle stages from kwok's Go module. */
async function stageOptions(): Promise<string[]> {
  const { stdout } = await exec("go", ["mod", "download", "-json", `${kwokModule}@${kwokVersion}`]);
  const stages = [
    "node/fast/node-initialize",
    "node/heartbeat-with-lease/node-heartbeat-with-lease",
    "pod/fast/pod-ready",
  ];
  return stages.map((stage) => `--config=${join(JSON.parse(stdout).Dir, "kustomize/stage", stage)}.yaml`);
}

/**
 * Removes terminating pods by UID, as a kubelet does. kwok's built-in rule for this deletes pods by name after each
 * update, so it could delete a replacement pod that has the same name.
 *
 * @returns a function that stops the removal and returns the errors that occurred
 */
async function removeTerminatingPods(server: BareApiServer): Promise<() => Promise<unknown[]>> {
  const config = new KubeConfig();
  config.loadFromString(server.kubeconfig());
  const pods = makeInformer(config, "/api/v1/pods", () => config.makeApiClient(CoreV1Api).listPodForAllNamespaces());
  const errors: unknown[] = [];
  const remove = async ({ metadata: { namespace, name, uid, deletionTimestamp } = {} }: V1Pod) => {
    if (deletionTimestamp === undefined) return;
    const options = { kind: "DeleteOptions", apiVersion: "v1", gracePeriodSeconds: 0, preconditions: { uid } };
    const { status, body } = await server.send("DELETE", `/api/v1/namespaces/${namespace}/pods/${name}`, options);
    if (![200, 404, 409].includes(status)) errors.push(body); // 404 and 409 mean that the pod is already deleted.
  };
  pods.on("update", (pod) => void remove(pod).catch((error: unknown) => errors.push(error)));
  pods.on("error", (error) => errors.push(error));
  await pods.start();
  return async () => {
    const errorsBeforeStop = [...errors]; // Stopping aborts the watch, which is reported as an error.
    await pods.stop();
    return errorsBeforeStop;
  };
}

/** Starts a cluster with nodes in four zones and some volumes. `kwok` and `go` must be on the PATH. */
export async function startFakeCluster(
  home: OrreryHome,
  folder: string,
  size: number,
  volumes = 1,
): Promise<FakeCluster> {
  await exec("kwok", ["--version"]).catch((cause: unknown) => {
    throw new Error(`kwok is not on the PATH; install it with \`go install ${kwokModule}/cmd/kwok@${kwokVersion}\``, {
      cause,
    });
  });
  const tools = await resolveTools(home, ["kubernetes"]);
  const stages = await stageOptions();
  const server = await BareApiServer.start(home, { controllers: true });
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, server.kubeconfig(), { mode: 0o600 });
  const kubeconfigOption = `--kubeconfig=${kubeconfig}`;
  const programs = [
    runInBackground(tools.path("kube-scheduler"), [kubeconfigOption, "--leader-elect=false", "--secure-port=0"]),
    runInBackground("kwok", [
      kubeconfigOption,
      ...stages,
      "--manage-all-nodes",
      "--cidr=198.18.0.0/16",
      "--node-lease-duration-seconds=40",
    ]),
  ];
  let stopRemoving = async (): Promise<unknown[]> => [];
  const stop = async () => {
    const errors = await stopRemoving();
    for (const program of programs) await program.stop();
    await server.stop();
    if (errors.length > 0) throw new AggregateError(errors, "terminating pods could not be removed");
  };
  const create = async (path: string, body: object) => {
    const response = await server.send("POST", path, body);
    const failure = programs.map((program) => program.failure()).find(Boolean);
    if (response.status !== 201 || failure) throw new Error(failure ?? `${path}: ${JSON.stringify(response.body)}`);
  };
  const nodes = Array.from({ length: size }, (_, index) => `node-${index}`);
  try {
    for (const [index, name] of nodes.entries()) {
      const capacity = { cpu: "32", memory: "128Gi", pods: "110" };
      const nodeInfo = { operatingSystem: "linux", kernelVersion: "6.1.0", architecture: "amd64" };
      const labels = { "kubernetes.io/hostname": name, [zoneLabel]: "abcd"[index % 4] };
      await create("/api/v1/nodes", {
        metadata: { name, labels },
        status: { capacity, allocatable: capacity, nodeInfo },
      });
    }
    await create("/apis/storage.k8s.io/v1/storageclasses", {
      metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
      provisioner: "kubernetes.io/no-provisioner",
    });
    for (let index = 0; index < volumes; index += 1) {
      await create("/api/v1/persistentvolumes", {
        metadata: { name: `volume-${index}` },
        spec: {
          storageClassName: "standard",
          capacity: { storage: "1Gi" },
          accessModes: ["ReadWriteOnce"],
          hostPath: { path: "/unused" },
        },
      });
    }
    await untilReady(server, size);
    stopRemoving = await removeTerminatingPods(server);
  } catch (error) {
    await stop();
    throw error;
  }
  return { server, kubeconfig, nodes, stop };
}

/** Waits until no node has taints. Kubernetes taints a new node until it is ready. */
async function untilReady(server: BareApiServer, size: number): Promise<void> {
  for (let attempt = 0; attempt < 240; attempt += 1) {
    const { items } = (await server.send("GET", "/api/v1/nodes")).body as V1NodeList;
    if (items.filter(({ spec }) => spec?.taints === undefined).length === size) return;
    await delay(250);
  }
  throw new Error("the kwok nodes did not become ready within a minute");
}
