/** Recognizes keys and passwords in the content of a file or a Secret. */

import { isUtf8 } from "node:buffer";

/** Every key that Orrery derives is in hexadecimal. A sequence above the limit is data, such as a contract's code. */
export const hexPattern = /(?<![0-9a-f])[0-9a-f]{32,8192}(?![0-9a-f])/gi;
const base64Pattern = /(?<![\w+/-])[\w+/-]{32,8192}(?![\w+/-])={0,2}/g;
const mnemonicPattern = /(?<=^|")(?:[a-z]{3,8} ){11,23}[a-z]{3,8}(?=$|")/gm;
const privatePemPattern = /-----BEGIN [A-Z\d ]*PRIVATE KEY-----([\s\S]*?)-----END/g;
/** Matches the name and the value of a field in JSON, YAML, TOML or a file of variables. Fields can be nested. */
const fieldPattern = /(?<![\w-])([\w-]{1,40})"? ?[:=] ?(?=(\{[^{}]{0,65536}\}|"[^"]{0,65536}"|[^\s{["]{1,1000}))/g;
const privateKeyField = /priv|secret|mnemonic/i;
const passwordField = /(passw(or)?d|passphrase|secret|api[_-]?key|(access|auth|api)[_-]?token)$/i;
const maxBinaryKeyBytes = 128;

/** Returns the strings of a text that have the form of a key, whether it is private or public. */
export function keysInText(text: string): string[] {
  const encoded = text
    .match(base64Pattern)
    ?.filter((token) => !/^(0x)?[0-9a-f]+$/i.test(token) && /[A-Z]/.test(token) && /[a-z]/.test(token));
  return [...(text.match(hexPattern) ?? []), ...(encoded ?? [])];
}

/** Returns the strings of a file that have the form of a key. A short binary file is one key, which is returned in hex. */
export function keysIn(content: Buffer): string[] {
  if (isUtf8(content)) return keysInText(content.toString());
  return content.length > maxBinaryKeyBytes ? [] : [content.toString("hex")];
}

export const fieldsIn = (text: string): { name: string; value: string }[] =>
  Array.from(text.matchAll(fieldPattern), ([, name = "", value = ""]) => ({ name, value }));

/** Returns the values that a text itself marks as private, by their format or by the name of their field. */
export function markedSecretsIn(text: string): string[] {
  const pemLines = [...text.matchAll(privatePemPattern)].flatMap(([, body = ""]) => body.split(/\s|\\[nr]/));
  const ofFields = fieldsIn(text).flatMap(({ name, value }) => {
    // A list of `private_peer_ids` is public, and a `jwt_secret` can be the path of a file.
    const isKey = privateKeyField.test(name) && !/peer|pub|addr/i.test(name) && !value.includes('"address"');
    const isPassword = passwordField.test(name) && !/^["']?[{/.$]/.test(value);
    return [...(isKey ? keysInText(value) : []), ...(isPassword ? [value.replace(/^["']|["',]+$/g, "")] : [])];
  });
  return [...pemLines, ...ofFields, ...(text.match(mnemonicPattern) ?? [])];
}

/** Returns the only line of a file, or nothing if it has several or is binary. */
export function singleLineOf(content: Buffer): string[] {
  const text = isUtf8(content) ? content.toString().trim() : "";
  return text === "" || text.includes("\n") ? [] : [text];
}
