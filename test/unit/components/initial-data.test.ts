import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { originRecord } from "../../../components/initial-data.ts";
import type { StoredData } from "../../../components/kubernetes/stored-data.ts";
import { buildDataRecord, dataChangesOf } from "../../../components/kubernetes/stored-data.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

/** Returns the data of an experiment in a new checkout, whose volumes start from a folder. */
async function dataFrom(path: string, { isRerun = false } = {}): Promise<StoredData> {
  const folder = await temporaryFolder();
  await mkdir(join(folder, path), { recursive: true });
  const volume = { from: isRerun ? join(folder, path) : path };
  const file = join(folder, "chain.yaml");
  await writeFile(file, JSON.stringify({ extends: resolve("test/e2e/aging-chain.yaml"), network: { volume } }));
  return { ...originRecord((await loadExperiment(file)).experiment.network), volumes: [] };
}

test("another folder with the same base name is another origin, and the same folder in another checkout is not", async () => {
  const deployed = buildDataRecord(await dataFrom("v1/data"));
  expect(dataChangesOf(deployed, await dataFrom("v2/data"))).toMatchObject([
    { field: "network.volume.from", before: "v1/data", after: "v2/data", outcome: "lost" },
  ]);
  expect(dataChangesOf(deployed, await dataFrom("./v1/data/"))).toEqual([]);
  expect(dataChangesOf(deployed, await dataFrom("v1/data", { isRerun: true }))).toEqual([]);
});

test("a network that recorded only the base name keeps its data", async () => {
  expect(dataChangesOf({ "network.volume.from": "data" }, await dataFrom("v1/data"))).toEqual([]);
});
