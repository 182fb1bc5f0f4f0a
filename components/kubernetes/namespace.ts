import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { expiryAnnotation } from "./labels.ts";

/**
 * A namespace and its name. `name` is a plain string for DNS names, and `created` resolves once the namespace exists.
 */
export interface NamespaceHandle {
  readonly name: string;
  readonly created: pulumi.Output<string>;
  readonly resource: pulumi.Resource;
}

export type SecurityLevel = "restricted" | "baseline" | "privileged";

/** Returns the namespace labels that enforce a Pod Security Standard. */
export const securityLabels = (level: SecurityLevel) => ({
  "pod-security.kubernetes.io/enforce": level,
  "pod-security.kubernetes.io/enforce-version": "latest",
});

/** Creates a namespace that enforces a Pod Security Standard. */
export function securedNamespace(
  resourceName: string,
  name: string,
  { level, labels }: { readonly level: SecurityLevel; readonly labels: Record<string, string> },
  opts: pulumi.CustomResourceOptions,
): NamespaceHandle {
  const resource = new k8s.core.v1.Namespace(
    resourceName,
    { metadata: { name, labels: { ...labels, ...securityLabels(level) } } },
    opts,
  );
  return { name, created: resource.metadata.name, resource };
}

/**
 * Annotates every namespace of a component with its expiry time, which `orrery gc` reads.
 *
 * @returns transformations for the component's `transformations` option
 */
export function annotateExpiry(time: string | undefined): pulumi.ResourceTransformation[] {
  const note: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    if (type !== "kubernetes:core/v1:Namespace") return undefined;
    const metadata = { ...props.metadata, annotations: { [expiryAnnotation]: time } };
    return { props: { ...props, metadata }, opts };
  };
  return time === undefined ? [] : [note];
}
