import { createHash } from "node:crypto";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { contentTag } from "../../../images/archives.ts";
import { recipeOf } from "../../../images/table.ts";
import { folderImage } from "../../../schema/images/folder-image.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { findImages } from "../../../targets/images.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

const experiment = `
schema: orrery/v1
name: mine
network:
  system: custom
  image: {build: ./node}
  ports: {http: 8080}
  operations: {get: {get: "/{key}", reads: body}}
workload: {operations: {get: 1}, arrival: {rate: 1/s}, phases: {measure: 5s}}
objectives: [{metric: success_ratio, min: 0.9}]
`;

test("the tag of an image built from a folder changes when a file changes, unless .dockerignore excludes it", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-folder-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "mine.yaml"), experiment);
  const loaded = await loadExperiment(join(folder, "mine.yaml"));
  const [name] = systemOf(loaded.experiment.network).images(loaded.experiment.network, false);
  if (!name?.startsWith("folder__node-")) throw new Error(`${name} is not an image built from the folder`);
  const image = name as `folder__${string}`;
  expect(loaded.source, "the stored source must contain the absolute path").toContain(join(folder, "node"));
  expect(() => recipeOf(image)).toThrow(/no Dockerfile in .*node/);

  await mkdir(join(folder, "node/logs"), { recursive: true });
  await writeFile(join(folder, "node/Dockerfile"), "FROM scratch\nCOPY main /main\n");
  await writeFile(join(folder, "node/.dockerignore"), "logs\n");
  await writeFile(join(folder, "node/main"), "one");
  const first = await contentTag(image);
  await writeFile(join(folder, "node/logs/today"), "nobody sees it");
  expect(await contentTag(image)).toBe(first);
  await writeFile(join(folder, "node/main"), "two");
  expect(await contentTag(image)).not.toBe(first);
});

test("the image name does not depend on the checkout's path, but existing images with a legacy path-based name are still found", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-folder-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const nodes = ["one", "two"].map((checkout) => join(folder, checkout, "networks/node"));
  for (const node of nodes) {
    await mkdir(node, { recursive: true });
    await mkdir(join(node, "../../.git"));
    await writeFile(join(node, "Dockerfile"), "FROM scratch\n");
  }
  const [name = "", other] = nodes.map(folderImage);
  expect(other).toBe(name);

  const home = new OrreryHome({ root: join(folder, "home") });
  const legacyName = `folder__node-${createHash("sha256")
    .update(nodes[1] ?? "")
    .digest("hex")
    .slice(0, 4)}`;
  const tag = await contentTag(name as `folder__${string}`);
  await mkdir(home.images, { recursive: true });
  await writeFile(join(home.images, `${legacyName}-${tag}.tar`), "");
  const find = async (images = {}) =>
    (await findImages({ takesImages: true }, { images, options: {} }, [name], home)).images(name);
  expect(await find()).toBe(`orrery.dev/${legacyName}:${tag}`);
  expect(await find({ [legacyName]: "registry.example/node:1" })).toBe("registry.example/node:1");
  await writeFile(join(home.images, `${name}-0123456789ab.tar`), "");
  await writeFile(join(nodes[1] ?? "", "main"), "new");
  expect(await find()).toMatch(`orrery.dev/${name}:`);
});
