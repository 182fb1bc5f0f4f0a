import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";

/** Grants a ServiceAccount a cluster-wide permission by creating a ClusterRole and a ClusterRoleBinding. */
export function grantInCluster(
  name: string,
  metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> },
  rule: k8s.types.input.rbac.v1.PolicyRule,
  account: { readonly name: pulumi.Input<string>; readonly namespace: pulumi.Input<string> },
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const role = new k8s.rbac.v1.ClusterRole(name, { metadata, rules: [rule] }, opts);
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role.metadata.name };
  const subjects = [{ kind: "ServiceAccount", ...account }];
  return new k8s.rbac.v1.ClusterRoleBinding(`${name}-binding`, { metadata, roleRef, subjects }, opts);
}
