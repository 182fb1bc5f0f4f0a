import { hash } from "node:crypto";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Redactor } from "../../../../engine/redaction/redactor.ts";
import { EnvironmentError, fileInputError, messageOf, RunFailure } from "../../../../schema/errors.ts";

const key = hash("sha256", "key");
const filler = (length: number): string => "".padEnd(length, "5ec2e7");
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);

function redactorOf(...values: string[]): Redactor {
  const redactor = new Redactor();
  redactor.add(values);
  return redactor;
}

describe("the forms of a value", () => {
  const secret = 'Canary/pä ss"&w\\n%41rd<😀>+1';
  const unicodeEscape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

  test.each<[string, (text: string) => string]>([
    ["plain", (text) => text],
    ["JSON", inJson],
    ["Go's JSON", (text) => inJson(text).replace(/[&<>]/g, unicodeEscape)],
    ["Python's JSON", (text) => inJson(text).replace(/[^ -~]/g, unicodeEscape)],
    ["PHP's JSON", (text) => inJson(text).replaceAll("/", "\\/")],
    ["JSON in JSON", (text) => inJson(inJson(text))],
    ["a component of a URL", encodeURIComponent],
    ["lowercase percent-encoding", (text) => encodeURIComponent(text).replace(/%../g, (one) => one.toLowerCase())],
    ["a path in JSON", (text) => inJson(encodeURI(text)).replaceAll("&", "\\u0026")],
    ["a form", (text) => new URLSearchParams({ a: text }).toString().slice(2)],
    ["HTML", (text) => text.replace("&", "&amp;").replace("<", "&lt;").replace('"', "&#34;")],
    ["hex", (text) => Buffer.from(text).toString("hex")],
  ])("%s is replaced, and the text around it is not", (_name, encode) => {
    const form = encode(secret);
    expect(redactorOf(secret).text(`é %20 [${form}] \\n`)).toBe(`é %20 [${filler(Buffer.byteLength(form))}] \\n`);
  });

  test("Base64 is replaced at every alignment and in both alphabets", () => {
    const texts = fc.string({ unit: "binary-ascii", maxLength: 8 });
    const alphabets = fc.constantFrom<BufferEncoding>("base64", "base64url");
    fc.assert(
      fc.property(texts, texts, alphabets, (before, after, alphabet) => {
        const password = "Canary>>>???~~~coot";
        const redacted = redactorOf(password).text(Buffer.from(before + password + after).toString(alphabet));
        expect(redacted).toContain(filler(23));
        expect(Buffer.from(redacted, "base64").toString("latin1")).not.toMatch(/Can|ary|oot/);
      }),
    );
  });

  test("Base64 that the base64 command has wrapped is replaced in every line", () => {
    const value = `${key}-${key}`;
    const lines = base64(value).match(/.{1,76}/g) ?? [];
    expect(lines.map((line) => redactorOf(value).text(line))).toEqual(lines.map(({ length }) => filler(length)));
  });

  test("a key in hex is replaced in either case, as bytes and as their Base64, and no other byte changes", () => {
    const bytes = Buffer.from(key, "hex");
    const around = (form: Buffer | string) =>
      Buffer.concat([[0xff, 0], form, "é!"].map((one) => Buffer.from(one as string)));
    for (const form of [key, key.toUpperCase(), bytes, bytes.toString("base64").slice(0, 42)])
      expect(redactorOf(key).bytes(around(form))).toEqual(around(filler(form.length)));
  });
});

describe("a value that is cut off", () => {
  const url = "https://rpc.example.org/v2/CanaryError-lark-52";
  const padding = "x ".repeat(60);

  test("is replaced from its sixth character before an ellipsis and at the end of a long text", () => {
    for (let length = 6; length < key.length; length += 1) {
      expect(redactorOf(key).text(`key ${key.slice(0, length)}…`)).toBe(`key ${filler(length)}…`);
      expect(redactorOf(key).text(padding + key.slice(0, length))).toBe(padding + filler(length));
    }
  });

  test("is replaced from its twelfth character inside a sentence", () => {
    expect(redactorOf(url).text(`said "${url.slice(0, -4)}", twice`)).toBe(`said "${filler(url.length - 4)}", twice`);
  });

  test("is replaced if only its last twelve characters or more are left", () => {
    for (const length of [12, 13, 63])
      expect(redactorOf(key).text(`stderr: ${key.slice(-length)} is wrong`)).toBe(`stderr: ${filler(length)} is wrong`);
  });

  test("does not hide the public half of a key pair", () => {
    const publicKey = hash("sha256", "public");
    expect(redactorOf(key + publicKey).text(`${key} ${publicKey}`)).toBe(`${filler(64)} ${publicKey}`);
  });

  test("hides no text that shares only a scheme, a word or a run of zeros with it", () => {
    const text = `https://docs.example.org validator 0x${"0".repeat(64)}`;
    expect(redactorOf(url, "validator-password", "1".padStart(64, "0")).text(text)).toBe(text);
  });

  test("does not count for a secret image, whose registry also has public images", () => {
    const redactor = new Redactor(["registry.example.org/team/node:1"]);
    expect(redactor.text("registry.example.org/team/node:1 registry.example.org/team/web:1")).toBe(
      `${filler(32)} registry.example.org/team/web:1`,
    );
  });
});

describe("a record", () => {
  test("keeps its structure and Orrery's names, whatever the password is", () => {
    const record = { pod: "member-0", member: 123456, text: 'é member, 123456, pä"s(s\\1' };
    expect(redactorOf("member", "123456", 'pä"s(s\\1').record(record)).toEqual({
      ...record,
      text: "é 5ec2e7, 5ec2f1, 5ec2e75ec",
    });
  });

  test("has no secret in a key, a name or an error code", () => {
    const record = { errors: { hunter: 1 }, [key]: { name: key } };
    expect(redactorOf("hunter", key).record(record)).toEqual({
      errors: { "5ec2e7": 1 },
      [filler(64)]: { name: filler(64) },
    });
  });

  test("has equal strings where it had equal ones, and different strings where it had different ones", () => {
    const values = Array.from({ length: 300 }, (_, index) => hash("sha1", String(index)));
    const [first = [], second] = redactorOf(...values).record([values, [...values]]);
    expect(new Set([...first, ...values]).size).toBe(600);
    expect(second).toEqual(first);
  });
});

test("an error keeps its class, and no field or cause of it has a secret", () => {
  const cause = new EnvironmentError(`found ${key}`, `Remove ${key}.`, { cause: fileInputError("a", key) });
  const error = new RunFailure(`failed with ${key}`, { cause: new AggregateError([new Error(key)], key, { cause }) });
  expect(redactorOf(key).error(error)).toBe(error);
  expect(messageOf(error)).toContain(`failed with ${filler(64)}`);
  const allFields = (_name: string, value: unknown) =>
    value instanceof Error ? Object.getOwnPropertyNames(value).map((name) => Reflect.get(value, name)) : value;
  expect(JSON.stringify(error, allFields)).not.toContain(key);
});
