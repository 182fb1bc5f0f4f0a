import { CoreV1Api, type KubeConfig, RbacAuthorizationV1Api, type V1ObjectMeta } from "@kubernetes/client-node";
import { instanceLabel } from "../../components/kubernetes/labels.ts";
import { type Check, check } from "../../toolchain/doctor.ts";
import { withClusterErrors } from "../kube-client.ts";
import type { GraphObject } from "./resource-requirements.ts";

/**
 * Checks that every object of an experiment has a unique name. Derived names can collide. For example, the fault agents
 * of `kv` need the same namespace as an experiment named `kv-faults`, and a peer group can have the same name as the
 * conductor.
 */
export async function nameCheck(config: KubeConfig, graph: readonly GraphObject[], experiment: string): Promise<Check> {
  const names = graph.filter(({ type }) => type.startsWith("kubernetes:")).flatMap(({ inputs }) => nameOf(inputs));
  const duplicates = new Set(names.filter((name, index) => names.indexOf(name) < index));
  const owners = await findOtherExperimentObjects(config, names, experiment);
  const taken = names.flatMap((name) => {
    const owner = owners.get(name);
    return owner === undefined ? [] : [`${name} belongs to experiment ${owner}`];
  });
  return check(
    "names",
    duplicates.size + taken.length === 0,
    [...[...duplicates].map((name) => `${name} would be created twice`), ...taken].join(", ") || "free",
    "a unique name for each object",
    duplicates.size > 0
      ? "Rename the part of the network that has this name."
      : "Give this experiment another `name:`, or destroy the other one.",
  );
}

/**
 * Returns an object's kind and name, such as `Namespace orrery-kv` or `Service orrery-kv/conductor`. Returns an empty
 * list if Pulumi generates the name.
 */
function nameOf({ kind, metadata }: GraphObject["inputs"]): string[] {
  const { name, namespace } = (metadata ?? {}) as V1ObjectMeta;
  return name === undefined ? [] : [`${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`];
}

/**
 * Maps the cluster-scoped objects of other experiments to the experiment that owns them. Only the kinds that occur in
 * `names` are listed.
 */
async function findOtherExperimentObjects(
  config: KubeConfig,
  names: readonly string[],
  experiment: string,
): Promise<ReadonlyMap<string, string>> {
  const core = config.makeApiClient(CoreV1Api);
  const rbac = config.makeApiClient(RbacAuthorizationV1Api);
  const others = { labelSelector: `${instanceLabel},${instanceLabel}!=${experiment}` };
  const lists = {
    Namespace: () => core.listNamespace(others),
    PersistentVolume: () => core.listPersistentVolume(others),
    ClusterRole: () => rbac.listClusterRole(others),
    ClusterRoleBinding: () => rbac.listClusterRoleBinding(others),
  };
  const wanted = Object.entries(lists).filter(([kind]) => names.some((name) => name.startsWith(`${kind} `)));
  const found = await withClusterErrors(config, () =>
    Promise.all(wanted.map(async ([kind, list]) => ({ kind, items: (await list()).items }))),
  );
  return new Map(
    found.flatMap(({ kind, items }) =>
      items.map(({ metadata }) => [`${kind} ${metadata?.name}`, metadata?.labels?.[instanceLabel] ?? ""] as const),
    ),
  );
}
