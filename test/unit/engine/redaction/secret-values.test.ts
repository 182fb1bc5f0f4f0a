import { hash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { createSecretReader } from "../../../../engine/redaction/secret-values.ts";
import { secretsOfSetup } from "../../../../engine/redaction/setup-keys.ts";

const key = hash("sha256", "key");
const publicHex = hash("sha256", "public");
const address = hash("sha1", "address");
const pemLines = [hash("sha384", "pem", "base64"), "c2hvcnQgbGluZQ=="];
const pem = `-----BEGIN PRIVATE KEY-----\n${pemLines.join("\n")}\n-----END PRIVATE KEY-----\n`;

function valuesOf(name: string, values: Readonly<Record<string, string>>): Promise<string[]> {
  const data = Object.fromEntries(Object.entries(values).map(([field, value]) => [field, btoa(value)]));
  return createSecretReader(
    { listNamespacedSecret: async () => ({ items: [{ metadata: { name }, data }, {}] }) },
    "a",
  )();
}

describe("Secrets", () => {
  test("Orrery's own have keys in hex", async () => {
    const data = { key, url: `postgres://user:${address}@host`, accounts: "a public text" };
    expect(await valuesOf("identity", data)).toEqual([key, address]);
  });

  test("each value of a user's Secret counts, unless it is very short", async () => {
    expect(await valuesOf("secret-0", { password: "hunter2\n", flag: "on" })).toEqual(["hunter2"]);
  });

  test("the password and the tokens of a URL count by themselves", async () => {
    const url = "https://node:hunter2@rpc.example.org/mainnet/CanaryPath-52?net=testnet&id=CanaryQuery-14";
    expect(await valuesOf("secret-0", { url })).toEqual([url, "hunter2", "CanaryPath-52", "CanaryQuery-14"]);
  });

  test("of a value with several lines, the keys and passwords count", async () => {
    const values = await valuesOf("secret-0", { settings: `HOST=database\nDB_PASSWORD=hunter2\n${pem}` });
    expect(values).toEqual(expect.arrayContaining(["hunter2", ...pemLines]));
    expect(values).not.toContain("database");
  });
});

describe("the files of setup", () => {
  const genesis = { "shared/genesis.json": JSON.stringify({ alloc: { [address]: {} }, validators: [publicHex] }) };
  const secretsOf = (files: Readonly<Record<string, string | Buffer>>): string[] =>
    secretsOfSetup(Object.entries(files).map(([path, content]) => ({ path, content: Buffer.from(content) })));

  test.each([
    ...["0/genesis.key", "0/enode.key", "0/cert.key", "0/address.key", "shared/genesis.key"],
    ...["0/enode", "0/node-id", "0/identity", "shared/faucet"],
  ])("a private key in %s is secret, and the genesis is not", (path) => {
    expect(secretsOf({ ...genesis, [path]: `0x${key}\n` })).toEqual([key]);
    expect(secretsOf({ ...genesis, [path]: Buffer.from(key, "hex") })).toEqual([key]);
  });

  test.each(["0/genesis-key.txt", "0/peers.txt", "shared/notes.txt", "shared/public.txt", "0/genesis.json"])(
    "a copy in %s does not make a private key public",
    (path) => {
      for (const copy of [key, `first: ${key}\nsecond: none\n`])
        expect(secretsOf({ ...genesis, "0/node.key": key, [path]: copy })).toEqual([key]);
    },
  );

  test("a key that its content marks as private is secret in a public file", () => {
    const accounts = JSON.stringify({ accounts: { first: { address, privateKey: `0x${key}` } } });
    expect(secretsOf({ "shared/genesis.json": accounts })).toEqual([key]);
    expect(secretsOf({ "shared/cert.pem": pem })).toEqual(pemLines);
  });

  test("a contract's code of several megabytes is no key", () => {
    const state = JSON.stringify({ wasm: "AGFzbQEx".repeat(2 ** 20), code: "60".repeat(2 ** 22) });
    expect(secretsOf({ "0/state.json": state })).toEqual([]);
  });

  test("public identities stay readable, also next to their keys", () => {
    const [privateKey, publicKey] = ["private", "public"].map((text) => hash("sha256", text, "base64"));
    const [nodeId, jwt = "", account = ""] = ["node", "jwt", "account"].map((text) => hash("sha1", text));
    const words = "oak elm fir ash yew bay fig box oak elm fir ash";
    const files = {
      ...genesis,
      "0/config/priv_validator_key.json": JSON.stringify({
        address: hash("sha1", "validator"),
        pub_key: { value: publicKey },
        priv_key: { value: privateKey },
      }),
      "0/config/config.toml": `persistent_peers = "${nodeId}@member-1:26656"\nprivate_peer_ids = "${nodeId}"`,
      "0/words": `${words}\n`,
      "0/account": account,
      "0/authority": publicHex,
      "0/key.pub": hash("sha512", "node"),
      "0/node_key.json": JSON.stringify({ id: hash("sha256", "id"), key }),
      "shared/keys": `${address},${account}`,
      "0/keys.txt": `${address}\n${key}\n`,
      "shared/validators.txt": account,
      "shared/genesis-hash": hash("sha256", "genesis"),
      "shared/jwt.hex": jwt,
    };
    expect(new Set(secretsOf(files))).toEqual(new Set([privateKey, words, key, jwt]));
  });
});
