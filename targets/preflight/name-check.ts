import { CoreV1Api, type KubeConfig, RbacAuthorizationV1Api, type V1ObjectMeta } from "@kubernetes/client-node";
import { instanceLabel } from "../../components/kubernetes/labels.ts";
import { type Check, check } from "../../toolchain/doctor.ts";
import { answered } from "../kube-client.ts";
import type { GraphObject } from "./needs.ts";

/**
 * Checks that each object of an experiment has a name of its own. Names are made by adding to others: the fault agents of `kv`
 * want the namespace of an experiment `kv-faults`, and a group of peers may be called as the conductor is.
 */
export async function nameCheck(config: KubeConfig, graph: readonly GraphObject[], experiment: string): Promise<Check> {
  const names = graph.filter(({ type }) => type.startsWith("kubernetes:")).flatMap(({ inputs }) => nameOf(inputs));
  const twice = new Set(names.filter((name, index) => names.indexOf(name) < index));
  const owners = await ownersOfOthers(config, names, experiment);
  const taken = names.flatMap((name) => {
    const owner = owners.get(name);
    return owner === undefined ? [] : [`${name} belongs to experiment ${owner}`];
  });
  return check(
    "names",
    twice.size + taken.length === 0,
    [...[...twice].map((name) => `${name} would be created twice`), ...taken].join(", ") || "free",
    "a unique name for each object",
    twice.size > 0
      ? "Rename the part of the network that has this name."
      : "Give this experiment another `name:`, or destroy the other one.",
  );
}

/** `Namespace orrery-kv`, `Service orrery-kv/conductor`; nothing for an object that Pulumi names. */
function nameOf({ kind, metadata }: GraphObject["inputs"]): string[] {
  const { name, namespace } = (metadata ?? {}) as V1ObjectMeta;
  return name === undefined ? [] : [`${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`];
}

/** The experiment of each object that is in no namespace, for these objects' kinds; without the objects of this experiment. */
async function ownersOfOthers(
  config: KubeConfig,
  names: readonly string[],
  experiment: string,
): Promise<ReadonlyMap<string, string>> {
  const core = config.makeApiClient(CoreV1Api);
  const rights = config.makeApiClient(RbacAuthorizationV1Api);
  const others = { labelSelector: `${instanceLabel},${instanceLabel}!=${experiment}` };
  const lists = {
    Namespace: () => core.listNamespace(others),
    PersistentVolume: () => core.listPersistentVolume(others),
    ClusterRole: () => rights.listClusterRole(others),
    ClusterRoleBinding: () => rights.listClusterRoleBinding(others),
  };
  const wanted = Object.entries(lists).filter(([kind]) => names.some((name) => name.startsWith(`${kind} `)));
  const found = await answered(config, () =>
    Promise.all(wanted.map(async ([kind, list]) => ({ kind, items: (await list()).items }))),
  );
  return new Map(
    found.flatMap(({ kind, items }) =>
      items.map(({ metadata }) => [`${kind} ${metadata?.name}`, metadata?.labels?.[instanceLabel] ?? ""] as const),
    ),
  );
}
