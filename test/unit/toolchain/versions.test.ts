import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { OrreryHome } from "../../../toolchain/home.ts";
import { toolCacheFolder } from "../../../toolchain/tool-folder.ts";
import type { ToolSpec } from "../../../toolchain/tool-spec.ts";
import { kindNodeImage, tools } from "../../../toolchain/versions.ts";

const lock = JSON.parse(await readFile("package-lock.json", "utf8"));
const mainGoMod = await readFile("toolchain/go.mod", "utf8");

test("the tool versions match package-lock.json and toolchain/go.mod", () => {
  expect(lock.packages["node_modules/@pulumi/pulumi"].version).toBe(tools.pulumi.version);
  expect(lock.packages["node_modules/@pulumi/kubernetes"].version).toBe(tools["kubernetes-plugin"].version);
  expect(mainGoMod).toContain(`github.com/pulumi/pulumi/pkg/v3 v${tools.pulumi.version}`);
  expect(mainGoMod).toContain(`k8s.io/kubernetes v${tools.kubernetes.version}`);
  expect(mainGoMod).toContain(`github.com/coredns/coredns v${tools.coredns.version}`);
});

test("the Kubernetes release, conda-forge package, version probe, node image and client-go share a minor version", async () => {
  const minor = tools.kubernetes.version.replace(/\.\d+$/, ".");
  expect(tools.kubernetes.condaForge.version).toContain(minor);
  expect(tools.kubernetes.probe.min).toContain(minor);
  expect(kindNodeImage).toContain(`:v${minor}`);
  for (const folder of ["toolchain", "toolchain/pulumi-kubernetes"]) {
    expect(await readFile(`${folder}/go.mod`, "utf8")).toMatch(
      new RegExp(`k8s.io/client-go => k8s.io/client-go v0${tools.kubernetes.version.slice(1)}$`, "m"),
    );
  }
});

/** Returns the version of each module in a go.mod file after applying its replace directives. */
function moduleVersions(goMod: string): Map<string, string> {
  const required = goMod.matchAll(/^\t(\S+) (v\S+)/gm);
  const replaced = goMod.matchAll(/^(?:\t|replace )(\S+) => \S+ (v\S+)/gm);
  return new Map([...required, ...replaced].map(([, module = "", version = ""]) => [module, version]));
}

test.each([
  ["pulumi-kubernetes", 200],
  ["language-host", 40],
])("%s uses the same versions of shared Go modules as toolchain/go.mod", async (folder, sharedCountThreshold) => {
  const mainVersions = moduleVersions(mainGoMod);
  mainVersions.delete("github.com/pulumi/pulumi/sdk/v3"); // The language host uses an older SDK version.
  const folderVersions = moduleVersions(await readFile(`toolchain/${folder}/go.mod`, "utf8"));
  const shared = [...folderVersions].filter(([module]) => mainVersions.has(module));
  expect(shared.length).toBeGreaterThan(sharedCountThreshold);
  expect(shared).toEqual(shared.map(([module]) => [module, mainVersions.get(module)]));
});

test("the YAML host comes with Pulumi's release, and only a downloaded copy without it is outdated", async () => {
  const [archive] = tools.pulumi.release;
  const { "pulumi-language-yaml": yamlHost, ...programs } = Object(archive.programs);
  expect(yamlHost).toBe("pulumi/pulumi-language-yaml");
  const context = { home: new OrreryHome({ root: "/home" }), platform: "linux-x64", sources: process.cwd() } as const;
  const folders = (spec: ToolSpec) =>
    Promise.all((["release", "build"] as const).map((source) => toolCacheFolder(context, "pulumi", spec, source)));
  const [downloaded, built] = await folders({ ...tools.pulumi, release: [{ ...archive, programs }] });
  expect(await folders(tools.pulumi)).toEqual([expect.not.stringContaining(String(downloaded)), built]);
});
