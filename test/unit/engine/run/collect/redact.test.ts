import { expect, test } from "vitest";
import { keyRedactor, readKeys } from "../../../../../engine/run/collect/redact.ts";

const key = "a1b2c3d4".repeat(8);
const password = "0f".repeat(20);

test("finds the keys within the values of Secrets", async () => {
  const data = { key: btoa(key), url: btoa(`postgres://user:${password}@host`), accounts: btoa("64") };
  const api = { listNamespacedSecret: async () => ({ items: [{ data }, {}] }) };
  expect(await readKeys(api, "orrery-kv")).toEqual([key, password]);
});

test.each(["logs.jsonl", "captures/end/kv-0/data.tar", "conductor.json", "diagnostics.json"])(
  "replaces keys in %s with as many hex digits, and changes no other byte",
  (path) => {
    const content = (secret: string) => Buffer.concat([Buffer.from([0xff, 0]), Buffer.from(`é 0x${secret}!`)]);
    const redact = keyRedactor([key, password]);
    const redacted = content("".padEnd(64, "5ec2e7"));
    expect(redact(path, content(key))).toEqual(redacted);
    expect(redact(path, content(key.toUpperCase()))).toEqual(redacted);
  },
);

test("leaves the tables unchanged, because they have checksums", () => {
  expect(keyRedactor([key])("workers/0/events.parquet", Buffer.from(key))?.toString()).toBe(key);
});
