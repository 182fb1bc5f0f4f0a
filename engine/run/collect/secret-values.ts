/** Finds the secret values that Orrery has handed to the members of a network. */

import { isUtf8 } from "node:buffer";
import { posix } from "node:path";
import type { CoreV1Api, V1Secret } from "@kubernetes/client-node";
import { secretCopyPrefix } from "../../../components/custom/user-secrets.ts";
import { setupSecrets } from "../../../schema/network/setup.ts";
import { unpackArchive } from "../../../workloads/setup/archive.ts";

/** Every key, token and password that Orrery derives is written in hexadecimal. */
const hexPattern = /[0-9a-f]{32,}/gi;
const base64Pattern = /[A-Za-z0-9+/_-]{32,}={0,2}/g;
const mnemonicPattern = /(?<=^|")(?:[a-z]{3,8} ){11,23}[a-z]{3,8}(?=$|")/gm;
/** Matches the name and the value of a field in JSON, YAML or TOML. */
const fieldPattern = /\b([\w-]{1,40})"? ?[:=] ?(\{[^{}]*\}|"[^"]*")/g;
/** A shorter value occurs by chance, and replacing it would show what it is. */
const minLength = 6;
const maxBinaryKeyBytes = 128;

const secretName = /key|secret|jwt|passw|token|mnemonic|seed/i;
const publicName = /genesis|pub|address|enode|\benr\b|peers|nodes|(^|[\W_])id\b|cert|\.crt/i;

/** Returns the values in the Secrets of an experiment's namespace that must not appear in results. */
export async function readKeys(api: Pick<CoreV1Api, "listNamespacedSecret">, namespace: string): Promise<string[]> {
  const { items } = await api.listNamespacedSecret({ namespace });
  const decoded = ({ data = {} }: V1Secret) => Object.values(data).map((value) => Buffer.from(value, "base64"));
  const named = (test: (name: string) => boolean) =>
    items.filter(({ metadata }) => test(metadata?.name ?? "")).flatMap(decoded);
  const archive = setupSecrets.flatMap((part) => named((name) => name === part));
  const values = [
    ...items.flatMap(decoded).flatMap((value) => value.toString("latin1").match(hexPattern) ?? []),
    ...named((name) => name.startsWith(secretCopyPrefix)).flatMap((value) => [
      ...valuesIn(value, true),
      value.toString("base64"),
    ]),
    ...(archive.length < setupSecrets.length ? [] : secretsOfSetup(unpackArchive(archive))),
  ];
  return [...new Set(values)].filter(({ length }) => length >= minLength);
}

/** Returns the forms in which a program may print the keys of a file. With `isWhole`, any single line counts as a key. */
function valuesIn(content: Buffer, isWhole: boolean): string[] {
  if (!isUtf8(content))
    return content.length > maxBinaryKeyBytes ? [] : [content.toString("hex"), content.toString("base64")];
  const text = content.toString().trim();
  const encoded = text
    .match(base64Pattern)
    ?.filter((token) => !/^(0x)?[0-9a-f]+$/i.test(token) && /[A-Z]/.test(token) && /[a-z]/.test(token));
  const keys = [text.match(hexPattern), encoded, text.match(mnemonicPattern)].flatMap((found) => found ?? []);
  return isWhole && !text.includes("\n") ? [text, ...keys] : keys;
}

/** A value is a public identity if setup has also shared it, or has written it under a name such as `address`. */
export function secretsOfSetup(
  files: readonly { readonly path: string; readonly content?: Uint8Array | undefined }[],
): string[] {
  const secrets: string[] = [];
  const published = new Set<string>();
  const publish = (content: Buffer): void => {
    for (const value of valuesIn(content, false)) published.add(value.toLowerCase());
  };
  for (const { path, content: bytes = new Uint8Array() } of files) {
    const content = Buffer.from(bytes);
    const name = posix.basename(path);
    const isPublic = publicName.test(name) || (path.startsWith("shared/") && !secretName.test(path));
    if (isPublic) publish(content);
    else secrets.push(...valuesIn(content, secretName.test(name)));
    for (const [, field = "", value = ""] of content.toString().matchAll(fieldPattern))
      if (publicName.test(field)) publish(Buffer.from(value));
  }
  return secrets.filter((value) => !published.has(value.toLowerCase()));
}
