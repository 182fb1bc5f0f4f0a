import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { readAdminSeed } from "../../schema/systems/ceramic-secret.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { didOfSeed } from "./identity.ts";
import type { CeramicScope } from "./scope.ts";

/**
 * Returns the admin identity, which may request model indexing on every peer. Its key is read from the Secret in
 * `network.privateKeySecret`, or else derived from the root secret.
 *
 * @returns the DID, and the Ed25519 seed (32 bytes in hex) as a Pulumi secret
 */
export function adminIdentityOf({ name, args, parent }: CeramicScope) {
  const { privateKeySecret } = args.experiment.network;
  const seed = pulumi.secret(
    privateKeySecret === undefined
      ? args.rootSecret.apply((root) => groupKey(root, "ceramic", "admin"))
      : k8s.core.v1.Secret.get(`${name}-private-key`, privateKeySecret, { parent }).data.apply((data) => {
          const written = readAdminSeed(data);
          if (written !== undefined) return written;
          const rule = "the first key of that Secret does not contain 32 bytes in hex.";
          throw new ConfigError(
            name,
            "network.privateKeySecret",
            privateKeySecret,
            rule,
            "Store an Ed25519 seed in it.",
          );
        }),
  );
  return { seed, did: pulumi.unsecret(seed.apply(didOfSeed)) };
}
