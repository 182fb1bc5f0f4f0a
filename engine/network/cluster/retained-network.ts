/** Reads a network that no stack manages any more, so that a program can adopt it. */

import { KubernetesObjectApi } from "@kubernetes/client-node";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import { dataRecordName } from "../../../schema/actions/upgrades.ts";
import type { RetainedNetwork } from "../../../stacks/component/adoption.ts";
import { kubeConfigOf, readObject, withClusterErrors } from "../../../targets/kube-client.ts";
import { findDescribedNetwork } from "./network-description.ts";

const kinds = [
  { apiVersion: "apps/v1", kind: "StatefulSet" },
  { apiVersion: "v1", kind: "PersistentVolumeClaim" },
  { apiVersion: "v1", kind: "ConfigMap" },
  { apiVersion: "v1", kind: "Secret" },
];

/** @returns undefined if the cluster has no network of this name */
export async function findRetainedNetwork(
  connection: TargetConnection,
  name: string,
): Promise<RetainedNetwork | undefined> {
  const config = kubeConfigOf(connection);
  const namespace = namespaceOf(name);
  const header = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
  const own = await readObject(config, header);
  if (own === undefined) return undefined;
  const api = KubernetesObjectApi.makeApiClient(config);
  const lists = await withClusterErrors(config, () =>
    Promise.all(
      // The items of a list do not include their kind.
      kinds.map(async (one) =>
        (await api.list(one.apiVersion, one.kind, namespace)).items.map((item) => ({ ...item, ...one })),
      ),
    ),
  );
  const found = lists.flat();
  if (!found.some(({ kind, metadata }) => kind === "PersistentVolumeClaim" || metadata?.name === dataRecordName))
    return undefined;
  const objects = [{ ...header, ...own }, ...found].map((outputs) => ({
    urn: "",
    name: "",
    type: `kubernetes:${outputs.apiVersion === "v1" ? "core/v1" : outputs.apiVersion}:${outputs.kind}`,
    outputs,
  }));
  const described = await findDescribedNetwork(connection, name);
  return { config, objects, members: (await described?.stack.outputs())?.members ?? [] };
}
