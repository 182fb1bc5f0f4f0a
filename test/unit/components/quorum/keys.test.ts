import { readFile } from "node:fs/promises";
import { Wallet } from "ethers";
import fc from "fast-check";
import { expect, test } from "vitest";
import { groupKey, memberKey } from "../../../../components/kubernetes/identity.ts";
import { deterministicRoot, identitiesOf, identityOf, type KeyGroup } from "../../../../components/quorum/keys.ts";

/** A test vector. The tests of the node agent and the connector read the same file, so all derive the same keys. */
interface Vector {
  readonly rootSecret: string;
  readonly group: KeyGroup;
  readonly groupKey: string;
  readonly ordinal: number;
  readonly purpose: string;
  readonly privateKey: string;
  readonly publicKey: string;
  readonly address: string;
}
const vectors = JSON.parse(await readFile("test/fixtures/quorum/keys.json", "utf8")) as readonly Vector[];

test.each(vectors)("derives the keys in the test vector for $group $ordinal", (vector) => {
  expect(groupKey(vector.rootSecret, "quorum", vector.group)).toBe(vector.groupKey);
  expect(memberKey(vector.groupKey, vector.group, vector.ordinal, vector.purpose)).toBe(vector.privateKey);
  expect(identityOf(vector.groupKey, vector.group, vector.ordinal)).toEqual({
    publicKey: vector.publicKey,
    address: vector.address,
  });
});

test.each(vectors)(
  "the public key and address of $group $ordinal match those of an ethers wallet with the same private key",
  ({ privateKey, publicKey, address }) => {
    const wallet = new Wallet(`0x${privateKey}`);
    expect({ publicKey: wallet.signingKey.publicKey.slice(4), address: wallet.address }).toEqual({
      publicKey,
      address,
    });
  },
);

test("validator addresses sort in the same order as bytes and as checksummed strings", () => {
  for (let seed = 0; seed < 2; seed++) {
    const key = groupKey(deterministicRoot(seed), "quorum", "node");
    const addresses = identitiesOf(key, "node", 8).map(({ address }) => address);
    const byBytes = [...addresses].sort((a, b) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1));
    expect([...addresses].sort()).toEqual(byBytes);
  }
});

test("adding members keeps the existing keys, and all addresses are unique", () => {
  const counts = fc.tuple(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 0, max: 4 }));
  fc.assert(
    fc.property(counts, ([count, added]) => {
      const key = groupKey(deterministicRoot(count), "quorum", "node");
      const larger = identitiesOf(key, "node", count + added);
      expect(larger.slice(0, count)).toEqual(identitiesOf(key, "node", count));
      expect(new Set(larger.map(({ address }) => address)).size).toBe(count + added);
    }),
    { numRuns: 4 },
  );
});
