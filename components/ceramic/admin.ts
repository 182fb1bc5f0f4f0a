import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { seedIn } from "../../schema/systems/ceramic-secret.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { didOfSeed } from "./identity.ts";
import type { Scope } from "./scope.ts";

/**
 * The identity that may have models indexed at every peer: that of the key in the Secret that the section names, or one from
 * the root secret.
 *
 * @returns its DID, and the seed of its Ed25519 key, 32 bytes in hex; a secret
 */
export function adminOf({ name, args, parent }: Scope) {
  const { privateKeySecret } = args.experiment.network;
  const seed = pulumi.secret(
    privateKeySecret === undefined
      ? args.rootSecret.apply((root) => groupKey(root, "ceramic", "admin"))
      : k8s.core.v1.Secret.get(`${name}-private-key`, privateKeySecret, { parent }).data.apply((data) => {
          const written = seedIn(data);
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
