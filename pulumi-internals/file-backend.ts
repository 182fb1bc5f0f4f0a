/**
 * Reads a stack from the files of Pulumi's file backend. Each `pulumi` command costs up to a second of CPU time, mostly
 * to start and to derive its key. These functions never write. They return undefined for other backends, formats and
 * passphrases, and the caller then asks pulumi, which also reports any error.
 */

import { createDecipheriv, pbkdf2 } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { z } from "zod";
import { backendLayout } from "./backend-layout.ts";
import { isSecret } from "./state-fields.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const checkpointSchema = z.object({
  version: z.literal(3),
  checkpoint: z.object({
    latest: z.looseObject({
      secrets_providers: z.object({ type: z.literal("passphrase"), state: z.object({ salt: z.string() }) }),
    }),
  }),
});

/** Returns the output of `pulumi stack export --show-secrets`. */
export const readState = (env: Environment, stack: string) =>
  ifReadable(async () => {
    const file = backendLayout(env.PULUMI_BACKEND_URL ?? "").checkpoint(stack);
    const { version, checkpoint } = checkpointSchema.parse(JSON.parse(await readFile(file, "utf8")));
    const key = await keyOf(env, checkpoint.latest.secrets_providers.state.salt);
    const deployment: unknown = JSON.parse(JSON.stringify(checkpoint.latest), (_name, value: unknown) => {
      if (!isSecret(value)) return value;
      const { ciphertext, ...secret } = value;
      return { ...secret, plaintext: decrypt(key, String(ciphertext)) };
    });
    return { version, deployment };
  });

/** Returns the last entries of `pulumi stack history --json`, the latest first. */
export const readHistory = (env: Environment, stack: string, length: number): Promise<unknown[] | undefined> =>
  ifReadable(async () => {
    const folder = backendLayout(env.PULUMI_BACKEND_URL ?? "").updates(stack);
    const files = (await readdir(folder)).filter((name) => name.includes("history.json") && !name.endsWith(".attrs"));
    const latest = files.sort().reverse().slice(0, length);
    return await Promise.all(latest.map(async (name) => JSON.parse(await readFile(join(folder, name), "utf8"))));
  });

/** Decrypts a secret of a stack's configuration file, given the file's `encryptionsalt`. */
export const readSecret = (env: Environment, salt: unknown, value: unknown): Promise<string | undefined> =>
  ifReadable(async () => {
    const { secure } = z.object({ secure: z.string() }).parse(value);
    return decrypt(await keyOf(env, z.string().parse(salt)), secure);
  });

const ifReadable = <Result>(read: () => Promise<Result>): Promise<Result | undefined> => read().catch(() => undefined);

const keys = new Map<string, Promise<Buffer>>();

/**
 * Derives the key of Pulumi's passphrase provider.
 *
 * @param state `v1:<salt>:<an encrypted test value>`
 * @throws Error if the passphrase is wrong
 */
async function keyOf(env: Environment, state: string): Promise<Buffer> {
  const [, salt = "", ...testValue] = state.split(":");
  const passphrase = (await readFile(env.PULUMI_CONFIG_PASSPHRASE_FILE ?? "", "utf8")).trim();
  const id = `${salt} ${passphrase}`;
  const key = keys.get(id) ?? promisify(pbkdf2)(passphrase, Buffer.from(salt, "base64"), 1_000_000, 32, "sha256");
  keys.set(id, key);
  decrypt(await key, testValue.join(":"));
  return await key;
}

const tagBytes = 16;

/** Decrypts `v1:<nonce>:<ciphertext and tag>`. The tag makes it throw for another key or format. */
function decrypt(key: Buffer, text: string): string {
  const [, nonce = "", encoded = ""] = text.split(":");
  const bytes = Buffer.from(encoded, "base64");
  const cipher = createDecipheriv("aes-256-gcm", key, Buffer.from(nonce, "base64"), { authTagLength: tagBytes });
  cipher.setAuthTag(bytes.subarray(-tagBytes));
  return Buffer.concat([cipher.update(bytes.subarray(0, -tagBytes)), cipher.final()]).toString();
}
