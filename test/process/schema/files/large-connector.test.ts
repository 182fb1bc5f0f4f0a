import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { parseDocument } from "yaml";
import { includeFiles } from "../../../../schema/files/included-files.ts";
import { experimentLoader } from "../../../../schema/load.ts";
import { loadUserConnector } from "../../../../workloads/custom/connector-module.ts";

const folder = mkdtempSync(join(tmpdir(), "large-connector-"));
afterAll(() => rmSync(folder, { recursive: true }));

function included(source: string, data = ""): string {
  writeFileSync(join(folder, "connector.ts"), source);
  writeFileSync(join(folder, "data.js"), `export default "${data}";`);
  const document = parseDocument("connector: !file connector.ts");
  includeFiles(document, join(folder, "experiment.yaml"), () => "line 1");
  return String(document.get("connector"));
}
const importsData = 'import data from "./data.js"; export const connect = () => ({ data: () => data });';

test("includes a small connector unchanged", () => {
  const source = "export const connect = () => ({});";
  expect(included(source)).toBe(source);
});

test("compresses a connector that bundles the MongoDB driver, and loads the result", async () => {
  const driver = JSON.stringify(fileURLToPath(import.meta.resolve("mongodb")));
  const text = included(`import { MongoClient } from ${driver};
    export const connect = ({ host }) => ({ host: new MongoClient("mongodb://" + host).options.hosts[0].host });`);
  expect(text).toContain("brotliDecompressSync");
  const { connect } = await (await loadUserConnector(text)).instance();
  expect(await connect({ host: "127.0.0.1", port: 1, ordinal: 0 })).toEqual({ host: "127.0.0.1" });
}, 60_000);

test("rejects a connector that exceeds the size limit before or after compression", () => {
  expect(() => included(importsData, "x".repeat(2 ** 22))).toThrow("the limit is 4194304");
  expect(() => included(importsData, randomBytes(2 ** 19).toString("hex"))).toThrow("after compression");
}, 60_000);

test("a loader bundles a connector once, and a new loader sees a change of its imports", async () => {
  const file = join(folder, "network.yaml");
  const example = readFileSync("examples/known-bugs/nats-7564.yaml", "utf8");
  writeFileSync(file, example.replace("../connectors/nats.ts", "connector.ts"));
  included(importsData, "first-version");
  const load = await experimentLoader(file);
  expect(load({}).source).toContain("first-version");
  included(importsData, "second-version");
  expect(load({ seed: "2" }).source).toContain("first-version");
  expect((await experimentLoader(file))({}).source).toContain("second-version");
}, 60_000);
