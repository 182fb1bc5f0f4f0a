/** The changes that Orrery itself, Kubernetes and other tools make to a network's objects outside Pulumi. */

import type { KubernetesObject } from "@kubernetes/client-node";
import { patchForceAnnotation } from "../../../components/kubernetes/deployed.ts";
import { membershipRecordName } from "../../../components/kv/kv-plan.ts";
import { dataRecordName, incompatibleVersionsKey } from "../../../schema/actions/upgrades.ts";
import { upgradedLabels } from "../../../schema/network/member-pods.ts";
import { holdName } from "../../../schema/run/spec.ts";
import { emptiedKeyPrefix } from "../../../schema/saved/sample.ts";
import type { ChangedField } from "./changed-fields.ts";
import type { AppliedResource } from "./live-objects.ts";

export const isUpgraded = ({ metadata }: KubernetesObject): boolean =>
  Object.entries(upgradedLabels).every(([label, value]) => metadata?.labels?.[label] === value);

/** These fields may be added: an object's own metadata, the mark of `kubectl rollout restart`, and an account's tokens. */
const allowedAddition =
  /^(metadata\.|spec\.template\.metadata\.annotations\.kubectl\.kubernetes\.io\/restartedAt$|(secrets|imagePullSecrets)\b)/;
const loadBalancerField = /^spec\.(loadBalancerIP|loadBalancerClass|externalIPs)$/;

export const isAllowedAddition = ({ inputs }: AppliedResource, { path, planned }: ChangedField): boolean =>
  planned === undefined &&
  (allowedAddition.test(path) || (Object(inputs.spec).type === "LoadBalancer" && loadBalancerField.test(path)));

/** Returns true for the keys of a ConfigMap that the conductor writes. */
const isConductorKey = (name: string, key: string): boolean =>
  [holdName, membershipRecordName].includes(name) ||
  (name === dataRecordName && (key === incompatibleVersionsKey || key.startsWith(emptiedKeyPrefix)));

/** Returns the object as it should be: the applied inputs, with the live values of the fields that the conductor maintains. */
export function expectedObject({ inputs, outputs }: AppliedResource, live: KubernetesObject | undefined): object {
  const { kind, metadata, spec, data, stringData } = Object(inputs);
  if (kind === "Secret" && stringData !== undefined) {
    const encoded = Object.entries<string>(stringData).map(([key, text]) => [
      key,
      Buffer.from(text).toString("base64"),
    ]);
    return { ...inputs, stringData: undefined, data: { ...data, ...Object.fromEntries(encoded) } };
  }
  if (live === undefined) {
    const { clusterIP } = Object(outputs?.spec); // Members may have stored the address of a Service.
    return clusterIP === undefined ? inputs : { ...inputs, spec: { clusterIP, ...spec } };
  }
  if (kind === "ConfigMap") {
    const written = Object.entries(Object(live).data ?? {}).filter(([key]) => isConductorKey(metadata?.name, key));
    return written.length === 0 ? inputs : { ...inputs, data: { ...data, ...Object.fromEntries(written) } };
  }
  const isScalable = kind === "StatefulSet" && patchForceAnnotation in Object(metadata?.annotations);
  return isScalable ? { ...inputs, spec: { ...spec, replicas: Object(live).spec.replicas } } : inputs;
}
