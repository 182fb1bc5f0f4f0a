import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { recordedResourcesIn } from "../../../engine/network/pulumi/recorded-resources.ts";
import { readHistory, readSecret, readState } from "../../../pulumi-internals/file-backend.ts";
import { fakeHome } from "../../support/stubs/fake-pulumi.ts";

// Pulumi 3.246 encrypted `{"key":"a"}` with the passphrase "example".
const salt = "v1:FF/UipBWxKE=:v1:2fZuWhnv5rVM52Ak:or9klXKS1bI/LaWFeglwonVjyrdoAg==";
const ciphertext = "v1:QAksKGBT4NJaTGyn:GIJiYtPOnnOGgzwccNvFG0wpiZtgiqxANdl2";

async function backend({ passphrase = "example", version = 3 } = {}) {
  const folder = await fakeHome();
  const data = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270", ciphertext };
  const resources = [{ urn: "urn:pulumi:kv::orrery::Secret::keys", type: "Secret", inputs: { data } }];
  const latest = { secrets_providers: { type: "passphrase", state: { salt } }, resources };
  const files = {
    passphrase: `${passphrase}\n`,
    ".pulumi/stacks/orrery/kv.json": JSON.stringify({ version, checkpoint: { latest } }),
    ".pulumi/history/orrery/kv/kv-1.history.json": '{"result":"succeeded"}',
    ".pulumi/history/orrery/kv/kv-2.history.json": '{"result":"failed"}',
    ".pulumi/history/orrery/kv/kv-2.history.json.attrs": "{}",
  };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return { PULUMI_BACKEND_URL: `file://${folder}`, PULUMI_CONFIG_PASSPHRASE_FILE: join(folder, "passphrase") };
}

test("reads the state, a secret setting and the latest update", { timeout: 30_000 }, async () => {
  const env = await backend();
  const state = await readState(env, "kv");
  expect(recordedResourcesIn(state?.deployment)).toMatchObject([{ name: "keys", inputs: { data: { key: "a" } } }]);
  expect(await readSecret(env, salt, { secure: ciphertext })).toBe('{"key":"a"}');
  expect(await readHistory(env, "kv", 1)).toEqual([{ result: "failed" }]);
});

test("leaves other passphrases, formats, backends and stacks to pulumi", { timeout: 30_000 }, async () => {
  expect(await readState(await backend({ passphrase: "wrong" }), "kv")).toBeUndefined();
  expect(await readState(await backend({ version: 4 }), "kv")).toBeUndefined();
  expect(await readState({ ...(await backend()), PULUMI_BACKEND_URL: "s3://states" }, "kv")).toBeUndefined();
  expect(await readState(await backend(), "other")).toBeUndefined();
});
