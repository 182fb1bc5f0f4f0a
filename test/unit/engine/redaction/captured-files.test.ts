import { gunzipSync, gzipSync } from "node:zlib";
import { entries, Header } from "tar";
import { expect, test } from "vitest";
import { redactFile } from "../../../../engine/redaction/captured-files.ts";
import { Redactor } from "../../../../engine/redaction/redactor.ts";

const secret = "Canary-kite-33";
const filler = "5ec2e75ec2e75e";
const redactor = new Redactor();
redactor.add([secret]);

function tarOf(files: Readonly<Record<string, Buffer>>): Buffer {
  const entries = Object.entries(files).flatMap(([path, content]) => {
    const header = Buffer.alloc(512);
    new Header({ path, size: content.length, type: "File" }).encode(header);
    return [header, content, Buffer.alloc((512 - (content.length % 512)) % 512)];
  });
  return Buffer.concat([...entries, Buffer.alloc(1024)]);
}

/** Reads an archive, and fails if one of its headers is invalid. */
async function filesIn(archive: Buffer): Promise<Record<string, Buffer>> {
  const files: Record<string, Buffer> = {};
  for await (const entry of entries(archive, { strict: true })) files[entry.path] = Buffer.from(await entry.bytes());
  return files;
}

test("an archive stays readable when its names, its files and its compressed files are redacted", async () => {
  const archive = tarOf({
    [`data/${secret}.txt`]: Buffer.from(`is ${secret}`),
    "data/old.log.gz": gzipSync(`${secret}\n`.repeat(1_000), { level: 0 }),
    "data/last": Buffer.from("public"),
  });
  const { "data/old.log.gz": compressed = "", ...others } = await filesIn(redactFile(archive, redactor));
  expect(gunzipSync(compressed).toString()).toBe(`${filler}\n`.repeat(1_000));
  expect(others).toEqual({ [`data/${filler}.txt`]: Buffer.from(`is ${filler}`), "data/last": Buffer.from("public") });
});

test("a capture that was cut off is redacted as far as it goes", () => {
  const archive = tarOf({ log: Buffer.from(`${secret} `.repeat(100)) });
  expect(redactFile(archive.subarray(0, 700), redactor).toString()).toContain(filler);
  expect(redactFile(archive.subarray(0, 700), redactor).toString()).not.toContain("Canary");
  const compressed = gzipSync(`the setting is ${secret}`).subarray(0, -8);
  expect(gunzipSync(redactFile(compressed, redactor)).toString()).toBe(`the setting is ${filler}`);
});

test("a file without a secret keeps all of its bytes", () => {
  const archive = gzipSync(tarOf({ "a.gz": gzipSync("public"), b: Buffer.from([0x1f, 0x8b, 8, 0xff, 1, 2, 3]) }));
  expect(redactFile(archive, redactor)).toBe(archive);
});
