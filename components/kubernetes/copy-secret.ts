import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

/**
 * Copies a Secret of the user's into the namespace of the experiment: pods read none of another.
 *
 * @param name Prefix of the resources' names
 * @param metadata The copy's
 */
export function copySecret(
  path: string,
  name: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  parent: pulumi.Resource,
): k8s.core.v1.Secret {
  const { data } = k8s.core.v1.Secret.get(`${name}-users-secret`, path, { parent });
  return new k8s.core.v1.Secret(`${name}-secret`, { metadata, data: pulumi.secret(data) }, { parent });
}
