import type { CeramicSection } from "./ceramic-network.ts";
import type { NeededSecret } from "./system.ts";

/** Returns the hex Ed25519 seed in the first key of a Secret, or undefined if that key holds something else. */
export function readAdminSeed(data: Readonly<Record<string, string>> | undefined): string | undefined {
  const [first = ""] = Object.values(data ?? {});
  const text = Buffer.from(first, "base64").toString().trim();
  return /^[0-9a-f]{64}$/i.test(text) ? text.toLowerCase() : undefined;
}

/** Returns the Secret with the admin's private key, if the `network` section names one. */
export const neededSecrets = ({ privateKeySecret: path }: CeramicSection): NeededSecret[] =>
  path === undefined
    ? []
    : [
        {
          setting: "privateKeySecret",
          path,
          holds: "an Ed25519 private key, 32 bytes in hex",
          isUsable: (data) => readAdminSeed(data) !== undefined,
        },
      ];
