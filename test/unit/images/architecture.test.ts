import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { V1Node } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { contentTag } from "../../../images/archives.ts";
import { writeContexts } from "../../../images/contexts.ts";
import { runsOn } from "../../../images/image-architectures.ts";
import { upstreamImage } from "../../../images/table.ts";
import { assembledImage } from "../../../schema/images/assembled-image.ts";
import { folderImage } from "../../../schema/images/folder-image.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { imageArchitectureChecks } from "../../../targets/preflight/image-architectures.ts";
import { hostArchitecture } from "../../../toolchain/architecture.ts";
import { orrery } from "../../support/cli.ts";
import { stubDocker } from "../../support/stubs/stub-docker.ts";

const host = hostArchitecture();
const other = host === "amd64" ? "arm64" : "amd64";
const { experiment } = await loadExperiment("examples/kv.yaml");

/** Returns the statuses of the preflight checks of one image. */
async function statuses(image: string, architectures: readonly string[], isLocal = false): Promise<string[]> {
  const conditions = [{ type: "Ready", status: "True" }];
  const nodes = architectures.map((architecture) => ({ status: { nodeInfo: { architecture }, conditions } }) as V1Node);
  return (await imageArchitectureChecks(experiment, [image], { nodes, isLocal })).map(({ status }) => status);
}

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

test("`images push --platform` uses an architecture-specific tag, from which the preflight check detects the architecture", async () => {
  const { read } = await stubDocker();
  const pushed = await orrery(["images", "push", "registry.example/team", "kv", "--platform", `linux/${other}`]);
  expect(pushed, pushed.stderr).toMatchObject({ code: 0 });
  const tag = await contentTag("kv", other);
  expect(tag).not.toBe(await contentTag("kv"));
  expect(await read("calls")).toEqual(
    expect.arrayContaining([
      expect.stringContaining(`--platform linux/${other} --tag orrery.dev/kv:${tag}`),
      `push registry.example/team/kv:${tag}`,
    ]),
  );
  const reference = /^kv=(\S+)$/m.exec(pushed.stdout)?.[1] ?? "";
  expect(await statuses(reference, [host])).toEqual(["fail"]);
  expect(await statuses(reference, [other])).toEqual([]);
}, 60_000);

test("resolves conda packages for the target platform, and records the target architecture in the list of build contexts", async () => {
  const { bin, folder, home } = await stubDocker();
  const log = join(folder, "micromamba.log");
  await writeFile(join(bin, "micromamba"), `#!/bin/sh\necho "$CONDA_OVERRIDE_GLIBC $*" > '${log}'\n`, { mode: 0o755 });
  const names = [assembledImage({ conda: ["etcd=3.4.16"] })];
  const list = await writeContexts(names, join(folder, "contexts"), { home, architecture: "arm64" });
  expect(await readFile(log, "utf8")).toMatch(/^2\.36 create .*--platform linux-aarch64 /);
  expect(list).toMatchObject([{ arch: "arm64", compiles: false }]);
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
