import { createHmac, createPrivateKey, createPublicKey, diffieHellman, hkdfSync } from "node:crypto";
import { expect, test } from "vitest";
import { conductorKey, groupKey, isRootSecret, memberPublicKey } from "../../../../components/kubernetes/identity.ts";
import { runToken } from "../../../../schema/derived-keys.ts";

const root = "01".repeat(32);

test("derived keys are deterministic and differ by system, group, ordinal, purpose and root secret", () => {
  const group = groupKey(root, "kv", "replica");
  const keys = [
    root,
    group,
    groupKey(root, "kv", "observer"),
    groupKey(root, "dht", "replica"),
    groupKey("02".repeat(32), "kv", "replica"),
    conductorKey(root),
    memberPublicKey(group, "replica", 0),
    memberPublicKey(group, "replica", 1),
    runToken(conductorKey(root), "a"),
    runToken(conductorKey(root), "b"),
  ];
  expect(new Set(keys).size).toBe(keys.length);
  expect(keys.every((key) => /^[0-9a-f]{64}$/.test(key))).toBe(true);
  expect(groupKey(root, "kv", "replica")).toBe(group);
});

test("key derivation matches a step-by-step computation of HKDF-SHA256 (RFC 5869)", () => {
  const extracted = createHmac("sha256", "orrery/v1").update(Buffer.from(root, "hex")).digest();
  const expanded = createHmac("sha256", extracted)
    .update(Buffer.concat([Buffer.from("kv/replica"), Buffer.from([1])]))
    .digest("hex");
  expect(groupKey(root, "kv", "replica")).toBe(expanded);
});

test("a member's public key matches the private key that its pod derives (RFC 7748)", () => {
  const group = groupKey(root, "kv", "replica");
  const seed = Buffer.from(hkdfSync("sha256", Buffer.from(group, "hex"), "orrery/v1", "replica/2/x25519", 32));
  const memberKey = createPrivateKey({
    key: Buffer.concat([Buffer.from("302e020100300506032b656e04220420", "hex"), seed]),
    format: "der",
    type: "pkcs8",
  });
  const peerKey = createPrivateKey({
    key: Buffer.concat([Buffer.from("302e020100300506032b656e04220420", "hex"), Buffer.alloc(32, 7)]),
    format: "der",
    type: "pkcs8",
  });
  const published = createPublicKey({
    key: Buffer.concat([
      Buffer.from("302a300506032b656e032100", "hex"),
      Buffer.from(memberPublicKey(group, "replica", 2), "hex"),
    ]),
    format: "der",
    type: "spki",
  });
  const memberSecret = diffieHellman({ privateKey: memberKey, publicKey: createPublicKey(peerKey) });
  const peerSecret = diffieHellman({ privateKey: peerKey, publicKey: published });
  expect(memberSecret.equals(peerSecret)).toBe(true);
});

test("accepts only 32 hex-encoded bytes as a root secret", () => {
  expect([root, "", "zz".repeat(32), root.slice(2), `${root}00`].map(isRootSecret)).toEqual([
    true,
    false,
    false,
    false,
    false,
  ]);
});
