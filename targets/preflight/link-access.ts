import {
  ApiException,
  ApisApi,
  type KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
} from "@kubernetes/client-node";
import { type Check, check } from "../../toolchain/doctor.ts";
import { coreApi, statusMessageOf, withClusterErrors } from "../kube-client.ts";
import { unschedulableReason } from "./free-capacity.ts";

/** The Kubernetes objects of the fault agents. */
interface AgentObjects {
  readonly namespace: KubernetesObject;
  /** The objects in the agents' namespace. */
  readonly inside: readonly KubernetesObject[];
}

const linkCheckName = "network faults";
const linkFaultAlternatives =
  "use another cluster, or remove network.links and link faults. See docs/reference/network-faults.md for their requirements.";

/**
 * Checks that the agents for link faults can run in a cluster. Their objects are created in a dry run, so the result
 * covers both RBAC and the cluster's admission policies.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function linkAgentCheck(config: KubeConfig, { namespace, inside }: AgentObjects): Promise<Check> {
  return await withClusterErrors(config, async () => {
    const objects = [namespace, ...inside];
    const reasons = await Promise.all([
      ipFamilyProblems(config),
      operatingSystemProblems(config),
      dryRunRejections(config, objects),
    ]);
    const needed = "IPv4, Linux on each node, and a namespace for privileged pods";
    const instead = (await hasChaosMesh(config))
      ? "This cluster has Chaos Mesh, which can replace the fault agents: --target-option networkFaults=chaos-mesh (targets context and eks). Or"
      : "Ask an administrator to allow it,";
    return checkOf(
      reasons.flat(),
      "the cluster admits the fault agents",
      needed,
      `${instead} ${linkFaultAlternatives}`,
    );
  });
}

/**
 * Checks that the agents for member faults can run in a cluster.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function memberAgentCheck(config: KubeConfig, { namespace, inside }: AgentObjects): Promise<Check> {
  return await withClusterErrors(config, async () => {
    const reasons = await dryRunRejections(config, [namespace, ...inside]);
    const isGood = reasons.length === 0;
    const found = isGood ? "fault agents can act on members" : reasons.join("; ");
    const fix =
      "Ask an administrator to allow it, use another cluster, or remove all faults except kill, pause, slow and wipe.";
    return check("member faults", isGood, found, "a namespace for privileged pods", fix);
  });
}

/**
 * Checks that Chaos Mesh can inject link faults in a cluster.
 *
 * @param role The role that grants access to Chaos Mesh, which this user must be allowed to create
 * @throws EnvironmentError if the cluster does not respond
 */
export async function chaosMeshCheck(config: KubeConfig, role: KubernetesObject): Promise<Check> {
  return await withClusterErrors(config, async () => {
    const missing = (await hasChaosMesh(config)) ? [] : ["the cluster does not serve chaos-mesh.org/v1alpha1"];
    const reasons = await Promise.all([ipFamilyProblems(config), missing, dryRunRejections(config, [role])]);
    const needed = "IPv4, Chaos Mesh, and permission to use it";
    return checkOf(
      reasons.flat(),
      "Chaos Mesh changes links between pods",
      needed,
      `Install Chaos Mesh, ${linkFaultAlternatives}`,
    );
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

async function ipFamilyProblems(config: KubeConfig): Promise<string[]> {
  const { spec } = await coreApi(config).readNamespacedService({ namespace: "default", name: "kubernetes" });
  const [family = "IPv4"] = spec?.ipFamilies ?? [];
  return family === "IPv4" ? [] : [`pods have ${family} addresses`];
}

async function operatingSystemProblems(config: KubeConfig): Promise<string[]> {
  const { items } = await coreApi(config).listNode();
  return items.flatMap((node) => {
    const { operatingSystem = "" } = node.status?.nodeInfo ?? {};
    return operatingSystem === "linux" || unschedulableReason(node) !== undefined
      ? []
      : [`node ${node.metadata?.name} runs ${operatingSystem}`];
  });
}

/**
 * Matches dry-run errors that do not apply to the real agents. Their namespace allows privileged pods, unlike the
 * substitute namespace of the dry run. Their pods are created by a controller, not by this user. Some admission
 * webhooks do not support dry runs.
 */
const irrelevantRejection = /violates PodSecurity|cannot create resource "pods"|does not support dry run/;

/** Creates the objects in a dry run and returns the API server's reasons for rejecting them. */
async function dryRunRejections(config: KubeConfig, objects: readonly KubernetesObject[]): Promise<string[]> {
  const api = KubernetesObjectApi.makeApiClient(config);
  const dryRun = async (object: KubernetesObject): Promise<{ readonly code: number; readonly why: string }> => {
    try {
      await api.create(object, undefined, "All");
      return { code: 201, why: "" };
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      // HTTP 409 means that the object already exists.
      return { code: error.code, why: error.code === 409 ? "" : statusMessageOf(error.body) };
    }
  };
  const results = objects.map(async (object) => {
    const { code, why } = await dryRun(object);
    // If the namespace does not exist yet, retry in `default`. This tests everything except namespace-specific
    // policies.
    const elsewhere = { ...object, metadata: { ...object.metadata, namespace: "default" } };
    return code === 404 ? (await dryRun(elsewhere)).why : why;
  });
  return [...new Set(await Promise.all(results))].filter((why) => why !== "" && !irrelevantRejection.test(why));
}
