import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { caseCount } from "../../../support/slice.ts";

const head = "schema: orrery/v1\nname: filed\nnetwork:\n  system: custom\n  image: registry.example/node:1\n";
const tail = `
  ports: {http: 8080}
  operations: {get: {get: "/{key}"}}
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 10s}}
`;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-files-"));
  return () => rm(folder, { recursive: true });
});

/** Loads an experiment that includes one file from its directory. */
async function withFile(content: string | Uint8Array, name = "node.conf") {
  await writeFile(join(folder, "one"), content);
  await writeFile(join(folder, "filed.yaml"), `${head}  files: {/etc/${name}: !file one}${tail}`);
  return await loadExperiment(join(folder, "filed.yaml"));
}

/** Returns the members' ConfigMap and StatefulSet. */
async function objectsOf({ experiment }: Awaited<ReturnType<typeof withFile>>) {
  const graph = await sampleGraph(experiment);
  const named = (kind: string, name: string) =>
    graph
      .map(({ inputs }) => inputs as { kind?: string; metadata?: { name?: string } })
      .find((object) => object.kind === kind && object.metadata?.name === name);
  return [named("ConfigMap", "member-files"), named("StatefulSet", "member")];
}

test("preserves an included file byte for byte in the loaded and the recorded experiment", async () => {
  const bytesIn = (content: unknown) =>
    typeof content === "string" ? Buffer.from(content) : Buffer.from((content as { base64: string }).base64, "base64");
  const texts = fc.string({
    unit: fc.constantFrom("a", " ", "\t", "\r", "\n", "\ufeff", "\0", "é", "{", ":", "#", '"', "\\", "\u2028"),
  });
  const contents = fc.oneof(
    fc.uint8Array(),
    texts.map((text) => new TextEncoder().encode(text)),
  );
  await fc.assert(
    fc.asyncProperty(contents, async (content) => {
      const { experiment, source } = await withFile(content);
      for (const { network } of [
        experiment,
        parseExperiment(source, "experiment.yaml", { recorded: true }).experiment,
      ]) {
        expect(bytesIn((network as { files: Record<string, unknown> }).files["/etc/node.conf"])).toEqual(
          Buffer.from(content),
        );
      }
    }),
    { numRuns: caseCount({ full: 150, slice: 20 }) },
  );
});

test("stores a binary file as binaryData in the ConfigMap, and makes a script executable", async () => {
  const [key] = await objectsOf(await withFile(Buffer.from([0xff, 0x00, 0xfe])));
  expect(key).toMatchObject({ data: {}, binaryData: { "file-0": "/wD+" } });
  const [script, members] = await objectsOf(await withFile("#!/bin/sh\nexec node\n"));
  expect(script).toMatchObject({ data: { "file-0": "#!/bin/sh\nexec node\n" } });
  const items = [{ key: "file-0", path: "file-0", mode: 0o555 }];
  expect(members).toMatchObject({ spec: { template: { spec: { volumes: [{}, { configMap: { items } }] } } } });
});

test("changes the pod template when a file changes, so that the pods restart", async () => {
  const annotationsOf = async (text: string) => {
    const [, members] = await objectsOf(await withFile(text));
    return (members as unknown as { spec: { template: { metadata: object } } }).spec.template.metadata;
  };
  expect(await annotationsOf("a")).toEqual(await annotationsOf("a"));
  expect(await annotationsOf("a")).not.toEqual(await annotationsOf("b"));
});

test.each([
  ["node.conf", "", /empty/],
  ["node.conf", Buffer.from("\ufeffa=1", "utf16le"), /UTF-16/],
  ["node.json", "\ufeff{}", /byte order mark/],
  ["run", "#!/bin/sh\r\nexec node\r\n", /Windows.*\(LF\)/],
  ["run.sh", "exec node\r\n", /Windows/],
  ["node.conf", Buffer.from("name=café\n", "latin1"), /Latin-1/],
  ["model.bin", "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n", /git lfs pull/],
])(
  "warns that a program would probably misread the included file %s with the content %j",
  async (name, content, text) => {
    const { warnings } = await withFile(content, name);
    expect(warnings.map(({ rule, fix }) => `${rule} ${fix}`)).toEqual([expect.stringMatching(text)]);
    expect(warnings[0]?.at).toMatch(/filed\.yaml:6$/);
  },
);

test.each([
  ["node.conf", "a=1\r\n"],
  ["node.conf", "name=café\n"],
  ["key.bin", Buffer.from([0xff, 0x00, 0x80, 0x41])],
])("does not warn about a file %s with the content %j", async (name, content) => {
  expect((await withFile(content, name)).warnings).toEqual([]);
});

test("!file rejects directories, dangling symbolic links and oversized files, and follows valid links", async () => {
  const directory = await mkdtemp(join(folder, "refused-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, "conf"));
  await symlink("gone.conf", join(directory, "link"));
  await writeFile(join(directory, "linked.conf"), "a=1");
  await symlink("linked.conf", join(directory, "good"));
  await writeFile(join(directory, "large"), "é".repeat(2 ** 19 + 1));
  await writeFile(join(directory, "half"), "a".repeat(400 * 2 ** 10));
  const read = async (files: string) => {
    await writeFile(join(directory, "x.yaml"), `${head}  files: {${files}}${tail}`);
    return await loadExperiment(join(directory, "x.yaml"));
  };
  await expect(read("/a: !file conf")).rejects.toThrow(/x\.yaml:6: .*conf is a folder.*Name each file\. .*build/);
  await expect(read("/a: !file link")).rejects.toThrow(/a link to gone\.conf/);
  await expect(read("/a: !file large")).rejects.toThrow(/large has 1048578 bytes.*image/);
  await expect(read("/a: !file half, /b: !file half, /c: !file half")).rejects.toThrow(/total 1228800 bytes/);
  const { experiment } = await read("/a: !file good");
  expect(experiment.network).toMatchObject({ files: { "/a": "a=1" } });
});
