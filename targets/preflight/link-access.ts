import {
  ApiException,
  ApisApi,
  type KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
} from "@kubernetes/client-node";
import { type Check, check } from "../../toolchain/doctor.ts";
import { answered, coreApi, messageIn } from "../kube-client.ts";
import { closedBecause } from "./free-capacity.ts";

/** Objects of the agents that change links between pods. */
interface AgentObjects {
  readonly namespace: KubernetesObject;
  /** Objects in it. */
  readonly inside: readonly KubernetesObject[];
}

const linkCheckName = "network faults";
const otherwise =
  "use another cluster, or remove network.links and link faults. See docs/network-faults.md for their requirements.";

/**
 * Checks that agents which change links between pods can run in a cluster. The API server is asked to make them without
 * keeping them, so rights and all policies of the cluster are in the answer.
 *
 * @throws EnvironmentError when the cluster does not answer
 */
export async function agentCheck(config: KubeConfig, { namespace, inside }: AgentObjects): Promise<Check> {
  return await answered(config, async () => {
    const objects = [namespace, ...inside];
    const reasons = await Promise.all([addressReasons(config), nodeReasons(config), refusals(config, objects)]);
    const needed = "IPv4, Linux on each node, and a namespace for privileged pods";
    const instead = (await hasChaosMesh(config))
      ? "This cluster has Chaos Mesh, which can replace the fault agents: --target-option networkFaults=chaos-mesh (targets context and eks). Or"
      : "Ask an administrator to allow it,";
    return checkOf(reasons.flat(), "the cluster admits the fault agents", needed, `${instead} ${otherwise}`);
  });
}

/**
 * Checks that agents can run in a cluster that give members faults.
 *
 * @throws EnvironmentError when the cluster does not answer
 */
export async function memberAgentCheck(config: KubeConfig, { namespace, inside }: AgentObjects): Promise<Check> {
  return await answered(config, async () => {
    const reasons = await refusals(config, [namespace, ...inside]);
    const isGood = reasons.length === 0;
    const found = isGood ? "fault agents can act on members" : reasons.join("; ");
    const fix =
      "Ask an administrator to allow it, use another cluster, or remove all faults except kill, pause, slow and wipe.";
    return check("member faults", isGood, found, "a namespace for privileged pods", fix);
  });
}

/**
 * Checks that Chaos Mesh can change links between pods in a cluster.
 *
 * @param role The right to have it do so, which this user has to give away.
 * @throws EnvironmentError when the cluster does not answer
 */
export async function chaosMeshCheck(config: KubeConfig, role: KubernetesObject): Promise<Check> {
  return await answered(config, async () => {
    const missing = (await hasChaosMesh(config)) ? [] : ["the cluster does not serve chaos-mesh.org/v1alpha1"];
    const reasons = await Promise.all([addressReasons(config), missing, refusals(config, [role])]);
    const needed = "IPv4, Chaos Mesh, and permission to use it";
    return checkOf(reasons.flat(), "Chaos Mesh changes links between pods", needed, `Install Chaos Mesh, ${otherwise}`);
  });
}

function checkOf(reasons: readonly string[], good: string, needed: string, fix: string): Check {
  const isGood = reasons.length === 0;
  return check(linkCheckName, isGood, isGood ? good : reasons.join("; "), needed, fix);
}

async function hasChaosMesh(config: KubeConfig): Promise<boolean> {
  const { groups } = await config.makeApiClient(ApisApi).getAPIVersions();
  return groups.some(({ name }) => name === "chaos-mesh.org");
}

async function addressReasons(config: KubeConfig): Promise<string[]> {
  const { spec } = await coreApi(config).readNamespacedService({ namespace: "default", name: "kubernetes" });
  const [family = "IPv4"] = spec?.ipFamilies ?? [];
  return family === "IPv4" ? [] : [`pods have ${family} addresses`];
}

async function nodeReasons(config: KubeConfig): Promise<string[]> {
  const { items } = await coreApi(config).listNode();
  return items.flatMap((node) => {
    const { operatingSystem = "" } = node.status?.nodeInfo ?? {};
    return operatingSystem === "linux" || closedBecause(node) !== undefined
      ? []
      : [`node ${node.metadata?.name} runs ${operatingSystem}`];
  });
}

/**
 * Answers that say nothing of the agents. Their namespace is labelled for privileged pods, which the one that is asked
 * instead may not be; their pods are made by Kubernetes, not by this user; and some policies cannot be asked.
 */
const beside = /violates PodSecurity|cannot create resource "pods"|does not support dry run/;

/** Everything the API server has against objects. */
async function refusals(config: KubeConfig, objects: readonly KubernetesObject[]): Promise<string[]> {
  const api = KubernetesObjectApi.makeApiClient(config);
  const refusal = async (object: KubernetesObject): Promise<{ readonly code: number; readonly why: string }> => {
    try {
      await api.create(object, undefined, "All");
      return { code: 201, why: "" };
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      return { code: error.code, why: error.code === 409 ? "" : messageIn(error.body) }; // 409: it is there already
    }
  };
  const answers = objects.map(async (object) => {
    const { code, why } = await refusal(object);
    // A namespace that is not there yet: the answer for another one has all but that namespace's own policies.
    const elsewhere = { ...object, metadata: { ...object.metadata, namespace: "default" } };
    return code === 404 ? (await refusal(elsewhere)).why : why;
  });
  return [...new Set(await Promise.all(answers))].filter((why) => why !== "" && !beside.test(why));
}
