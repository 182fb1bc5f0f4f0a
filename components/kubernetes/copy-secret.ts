import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

/**
 * Copies a user's Secret into the experiment's namespace, because pods cannot read Secrets from other namespaces.
 *
 * @param name The prefix of the Pulumi resource names
 * @param metadata The metadata of the copy
 * @param type The type of the copy. Default: `Opaque`.
 */
export function copySecret(
  path: string,
  name: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  parent: pulumi.Resource,
  type?: string,
): k8s.core.v1.Secret {
  const { data } = k8s.core.v1.Secret.get(`${name}-users-secret`, path, { parent });
  const args = { metadata, ...(type !== undefined && { type }), data: pulumi.secret(data) };
  return new k8s.core.v1.Secret(`${name}-secret`, args, { parent });
}
