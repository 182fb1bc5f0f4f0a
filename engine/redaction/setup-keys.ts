/** Separates the private keys in the files of `network.setup` from the public identities, which must stay readable. */

import { isUtf8 } from "node:buffer";
import { posix } from "node:path";
import { fieldsIn, keysIn, keysInText, markedSecretsIn, singleLineOf } from "./key-patterns.ts";
import { minSecretLength } from "./secret-finder.ts";

/** What a place says about a value in it, from the weakest evidence to the strongest. The strongest one decides. */
const places = [
  { place: "a member's file", isSecret: true },
  { place: "a shared document", isSecret: false },
  { place: "a file with one key", isSecret: true },
  { place: "a list of identities", isSecret: false },
  { place: "a key file", isSecret: true },
  { place: "a public field", isSecret: false },
  { place: "marked as private", isSecret: true },
] as const;
type Place = (typeof places)[number]["place"];

const secretName = /key|priv|secret|jwt|passw|token|mnemonic|seed(?!s|.?node)/i;
/** These names say that a value is public, even in combination with `key`. */
const publicName = /pub|addr|hash/i;
/** These names only suggest it: `enode.key` and `cert.key` are private keys. */
const identityName = /genesis|spec|enode|\benr\b|peer|nodes|seeds|(^|[\W_])id\b|cert|\.crt/i;
/** An address or a node ID has 20 bytes, which is too short for a private key. */
const isAddress = (value: string): boolean => /^[0-9a-f]{40}$/i.test(value);

const isKeyFile = (name: string): boolean =>
  secretName.test(name) && (!publicName.test(name) || (/priv|secret|\.key$/i.test(name) && !/pub/i.test(name)));

interface SetupFile {
  readonly path: string;
  readonly content?: Uint8Array | undefined;
}

/** Returns the secret values in the files of `setup`. */
export function secretsOfSetup(files: readonly SetupFile[]): string[] {
  const strongest = new Map<string, { readonly value: string; readonly rank: number }>();
  for (const { path, content } of withoutCopies(files)) {
    for (const [place, values] of valuesByPlace(path, Buffer.from(content ?? []))) {
      const rank = places.findIndex((one) => one.place === place);
      for (const value of values.filter(({ length }) => length >= minSecretLength)) {
        if (rank > (strongest.get(value.toLowerCase())?.rank ?? -1))
          strongest.set(value.toLowerCase(), { value, rank });
      }
    }
  }
  return [...strongest.values()].filter(({ rank }) => places[rank]?.isSecret).map(({ value }) => value);
}

/** Keeps one of the copies that all members have of a file, because a genesis file can be large. */
const withoutCopies = (files: readonly SetupFile[]): SetupFile[] =>
  [...Map.groupBy(files, ({ content }) => content).values()].flatMap((copies) => [
    ...new Map(copies.map((file) => [file.path.replace(/^\d+/, "0"), file])).values(),
  ]);

function* valuesByPlace(path: string, content: Buffer): Generator<[Place, string[]]> {
  const name = posix.basename(path);
  const keys = keysIn(content);
  const [line] = singleLineOf(content);
  const hasOneKey = keys.length === 1 && (!isUtf8(content) || line?.replace(/^"?(0x)?|"$/g, "") === keys[0]);
  const isShared = path.startsWith("shared/") && !secretName.test(path);
  if (isKeyFile(name)) {
    yield ["a key file", hasOneKey ? keys : keys.filter((key) => !isAddress(key))];
    yield ["a member's file", keys];
    const isPassword = line !== undefined && !hasOneKey && !line.startsWith("{") && !keys.some(isAddress);
    if (isPassword) yield ["a key file", [line]];
  } else if (publicName.test(name)) yield ["a list of identities", keys];
  else if (isShared || identityName.test(name)) {
    yield ["a list of identities", /genesis|spec/i.test(name) && !hasOneKey ? keys : keys.filter(isAddress)];
    yield [hasOneKey ? "a file with one key" : "a shared document", keys];
  } else yield [hasOneKey ? "a file with one key" : "a member's file", keys];

  if (!isUtf8(content)) return;
  const text = content.toString();
  yield ["marked as private", markedSecretsIn(text)];
  for (const field of fieldsIn(text).filter((one) => !isKeyFile(one.name))) {
    const isIdentity = identityName.test(field.name);
    // A key file often names the identity that belongs to its key.
    if (publicName.test(field.name) || (isIdentity && isKeyFile(name)))
      yield ["a public field", keysInText(field.value)];
    else if (isIdentity) yield ["a list of identities", keysInText(field.value)];
  }
}
