import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeContexts } from "../../../images/contexts.ts";
import { runsOn } from "../../../images/image-architectures.ts";
import { upstreamImage } from "../../../images/table.ts";
import { folderImage } from "../../../schema/images/folder-image.ts";
import { statuses } from "../../support/architecture-checks.ts";
import { stubDocker } from "../../support/stubs/stub-docker.ts";

test.each([
  ["cometbft/cometbft", false],
  [`docker.io/cometbft/cometbft:v1.0.0@sha256:${"0".repeat(64)}`, false],
  ["registry.example/cometbft/cometbft:v1.0.0", true],
  ["quay.io/coreos/etcd:v3.4.23", false],
  ["quay.io/coreos/etcd:v3.4.23-arm64", true],
  ["quay.io/coreos/etcd:v3.5.0", true],
])("for the image %s on arm64, runsOn returns %s", (reference, runs) => {
  expect(runsOn(reference, "arm64")).toBe(runs);
  expect(runsOn(reference, "amd64")).toBe(true);
});

test("preflight rejects an amd64 image if there is no amd64 node, and only warns if Docker can emulate it", async () => {
  const cometbft = "cometbft/cometbft:v0.38.21";
  expect(await statuses(cometbft, ["arm64"])).toEqual(["fail"]);
  expect(await statuses(cometbft, ["arm64"], true)).toEqual(["warn"]);
  expect(await statuses(cometbft, ["arm64", "amd64"])).toEqual([]);
  expect(await statuses(upstreamImage("ceramic-one") ?? "", ["arm64"], true)).toEqual(["fail"]);
});

test("the build context of an image built from a folder contains that folder's files", async () => {
  const { folder, home } = await stubDocker();
  const source = join(folder, "node");
  const dockerfile = "FROM scratch\nCOPY program /\n";
  await mkdir(source);
  await writeFile(join(source, "Dockerfile"), dockerfile);
  await writeFile(join(source, "program"), "code");
  const name = folderImage(source);
  await writeContexts([name], join(folder, "contexts"), { home });
  expect(await readFile(join(folder, "contexts", name, "program"), "utf8")).toBe("code");
  expect(await readFile(join(folder, "contexts", name, "Containerfile"), "utf8")).toBe(dockerfile);
  await expect(writeContexts([name], join(source, "contexts"), { home })).rejects.toThrow("is inside");
});
