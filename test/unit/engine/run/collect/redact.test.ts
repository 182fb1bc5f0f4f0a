import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { keyRedactor } from "../../../../../engine/run/collect/redact.ts";
import { readKeys, secretsOfSetup } from "../../../../../engine/run/collect/secret-values.ts";

const key = "a1b2c3d4".repeat(8);
const password = "0f".repeat(20);

test("finds the keys within the values of Secrets", async () => {
  const data = { key: btoa(key), url: btoa(`postgres://user:${password}@host`), accounts: btoa("64") };
  const api = { listNamespacedSecret: async () => ({ items: [{ data }, {}] }) };
  expect(await readKeys(api, "orrery-kv")).toEqual([key, password]);
});

test("replaces keys in a capture with as many hex digits, and changes no other byte", () => {
  const content = (secret: string) => Buffer.concat([Buffer.from([0xff, 0]), Buffer.from(`é 0x${secret}!`)]);
  for (const form of [key, key.toUpperCase()])
    expect(keyRedactor([key, password])("captures/end/kv-0/data.tar", content(form))).toEqual(
      content("".padEnd(64, "5ec2e7")),
    );
});

test.each(["logs.jsonl", "conductor.json", "diagnostics.json"])(
  "%s stays readable, whatever the password is",
  (path) => {
    const record = { pod: "member-0", member: 123456, text: 'é member, 123456, pä"s(s\\1' };
    const redacted = keyRedactor(["member", "123456", 'pä"s(s\\1'])(path, Buffer.from(JSON.stringify(record)));
    expect(JSON.parse(String(redacted))).toEqual({ ...record, text: "é 5ec2e7, 5ec2e7, 5ec2e75ec" });
  },
);

test("a user's Secret counts in any form, unless it is very short", async () => {
  const items = [{ metadata: { name: "secret-0" }, data: { password: btoa("hunter2\n"), flag: btoa("on") } }];
  expect(await readKeys({ listNamespacedSecret: async () => ({ items }) }, "a")).toEqual([
    "hunter2",
    btoa("hunter2\n"),
  ]);
});

test("the keys of setup are secret in every encoding, and its public identities are not", () => {
  const [privateKey, publicKey] = ["private", "public"].map((text) => hash("sha256", text, "base64"));
  const [address, nodeId, jwt] = ["address", "node", "jwt"].map((text) => hash("sha1", text));
  const words = "oak elm fir ash yew bay fig box oak elm fir ash";
  const files = Object.entries({
    "0/config/priv_validator_key.json": JSON.stringify({
      address,
      pub_key: { value: publicKey },
      priv_key: { value: privateKey },
    }),
    "0/config/config.toml": `persistent_peers = "${nodeId}@member-1:26656"`,
    "0/words": `${words}\n`,
    "0/account": password,
    "shared/validators.txt": password,
    "shared/jwt.hex": `${jwt}`,
  }).map(([path, text]) => ({ path, content: Buffer.from(text) }));
  expect(new Set(secretsOfSetup(files).filter((value) => !value.startsWith("{")))).toEqual(
    new Set([privateKey, words, jwt]),
  );
});

test("leaves the tables unchanged, because they have checksums", () => {
  expect(keyRedactor([key])("workers/0/events.parquet", Buffer.from(key))?.toString()).toBe(key);
});
