import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { NetworkArgs } from "../network-handle.ts";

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
  { parent, secretData }: { readonly parent: pulumi.Resource } & Pick<NetworkArgs, "secretData">,
  type?: string,
) {
  const data = secretData?.(path) ?? k8s.core.v1.Secret.get(`${name}-users-secret`, path, { parent }).data;
  const args = { metadata, ...(type !== undefined && { type }), data: pulumi.secret(data) };
  // Pulumi replaces a Secret whose value changes. An inherited `protect` would refuse that, although a copy holds nothing of its own.
  return { copy: new k8s.core.v1.Secret(`${name}-secret`, args, { parent, protect: false }), data };
}
