import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { enabledAddons, startArgs } from "../../../minikube/cli.ts";
import { minikubeModule } from "../../../minikube/connection.ts";
import { loadImages } from "../../../minikube/images.ts";
import { minikubeOptionsOf } from "../../../minikube/options.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { loadExperiment } from "../../../schema/load.ts";
import type { TargetSettings } from "../../../targets/module.ts";
import { settingsProblems } from "../../../targets/options.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { type CommandOutput, fakeTool, type Script } from "../../support/stubs/fake-tool.ts";

/** Reads the fixtures of a tool's responses. These tests do not prove that the real tool responds the same way. */
const read = async (tool: string) =>
  JSON.parse(await readFile(`test/fixtures/${tool}/answers.json`, "utf8")) as Record<string, CommandOutput>;
const recorded = { minikube: await read("minikube"), docker: await read("docker") };
const { experiment } = await loadExperiment("examples/kv.yaml");
const baseSettings: TargetSettings = { context: "orrery", images: { kv: "a/kv:1", driver: "a/driver:1" }, options: {} };
const deployment = { experiment, images: ["kv", "driver"], hasPages: false };
const prepareOptions = { progress: silentProgress, signal: new AbortController().signal };

const fixture = (tool: "minikube" | "docker", name: string): CommandOutput => {
  const found = recorded[tool][name];
  if (found === undefined) throw new Error(`no fixture ${tool}/${name}`);
  return found;
};
const respondTo = (pattern: string, ...names: string[]): Script => ({
  pattern,
  answers: names.map((name) => fixture("minikube", name)),
});

let folder: string;
/** The image of the cluster's network plugin. */
let plugin: string;
let server: ReturnType<typeof createServer>;
const saved = { PATH: process.env.PATH, KUBECONFIG: process.env.KUBECONFIG };

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-minikube-"));
  plugin = "docker.io/kindest/kindnetd:v20260213-ea8e5717";
  server = createServer(({ url }, response) => {
    const items = [{ spec: { template: { spec: { containers: [{ image: plugin }] } } } }];
    const isList = url?.endsWith("/kube-system/daemonsets");
    const nodes = [
      { metadata: { name: "orrery" }, status: { nodeInfo: { containerRuntimeVersion: "docker://28.5.1" } } },
    ];
    response.setHeader("content-type", "application/json");
    if (url === "/api/v1/nodes") return void response.end(JSON.stringify({ items: nodes }));
    response.end(JSON.stringify(isList ? { items } : { major: "1", minor: "34", gitVersion: "v1.34.0" }));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const kubeconfig = {
    clusters: [{ name: "orrery", cluster: { server: address, "insecure-skip-tls-verify": true } }],
    users: [{ name: "orrery", user: {} }],
    contexts: [{ name: "orrery", context: { cluster: "orrery", user: "orrery" } }],
  };
  await writeFile(join(folder, "kubeconfig"), JSON.stringify(kubeconfig));
  process.env.PATH = `${folder}${delimiter}/usr/bin${delimiter}/bin`;
  process.env.KUBECONFIG = join(folder, "kubeconfig");
});

afterEach(async () => {
  Object.assign(process.env, { PATH: saved.PATH });
  if (saved.KUBECONFIG === undefined) delete process.env.KUBECONFIG;
  else process.env.KUBECONFIG = saved.KUBECONFIG;
  await new Promise((done) => server.close(done));
  await rm(folder, { recursive: true, force: true });
});

async function stubTools(scripts: readonly Script[], docker = "info"): Promise<() => Promise<string[]>> {
  await fakeTool(folder, "docker", [{ pattern: "info *", answers: [fixture("docker", docker)] }]);
  return await fakeTool(folder, "minikube", [respondTo("version *", "version"), ...scripts]);
}

async function prepareError(settings: TargetSettings = baseSettings): Promise<EnvironmentError> {
  const error = await minikubeModule.prepare(settings, deployment, prepareOptions).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(EnvironmentError);
  return error as EnvironmentError;
}

describe("a minikube cluster", () => {
  test("is created with the default CPU, memory, disk size and addons if it does not exist", async () => {
    const calls = await stubTools([
      respondTo("profile list *", "profiles-none"),
      respondTo("start *", "start"),
      respondTo("addons list *", "addons"),
    ]);
    const ready = await minikubeModule.prepare(baseSettings, deployment, prepareOptions);
    expect(ready.connection).toMatchObject({ name: "minikube", context: "orrery" });
    expect(ready.versions).toEqual({ minikube: "v1.38.1", docker: "28.5.1" });
    expect(await calls()).toEqual([
      "version --output=json",
      "profile list --output=json",
      `start --profile=orrery --driver=docker${process.getuid?.() === 0 ? " --force" : ""} ` +
        "--container-runtime=containerd --output=json --cpus=4 --memory=4096mb --disk-size=65536mb --nodes=1 --cni=auto " +
        "--addons=ingress,storage-provisioner,default-storageclass --feature-gates=MaxUnavailableStatefulSet=true " +
        "--keep-context=true --wait=all",
      "addons list --output=json --profile=orrery",
    ]);
  });

  test.each(["profiles-running", "profiles-running-older"])(
    "is reused if it is running, and any missing addons are enabled (%s)",
    async (profiles) => {
      const calls = await stubTools([
        respondTo("profile list *", profiles),
        respondTo("addons list *", "addons-without-ingress"),
        respondTo("addons enable ingress *", "addons-enable"),
      ]);
      await minikubeModule.prepare(baseSettings, deployment, prepareOptions);
      expect((await calls()).filter((call) => call.startsWith("start"))).toEqual([]);
      expect(await calls()).toContain("addons enable ingress --profile=orrery");
    },
  );

  test("is started if it is stopped, and is not deleted if the start fails", async () => {
    const calls = await stubTools([
      respondTo("profile list *", "profiles-stopped"),
      respondTo("start *", "start-disk-full"),
    ]);
    expect(await minikubeModule.find(baseSettings)).toBeUndefined();
    expect((await prepareError()).message).toMatch(/could not start .*out of disk space.*docker system prune/s);
    expect((await calls()).filter((call) => call.startsWith("delete"))).toEqual([]);
  });

  test("has no enabled addons if its profile does not exist", async () => {
    await stubTools([respondTo("addons list *", "addons-no-profile")]);
    expect(await enabledAddons("orrery")).toEqual([]);
  });

  test("is found if it is running", async () => {
    await stubTools([respondTo("profile list *", "profiles-running")]);
    expect(await minikubeModule.find(baseSettings)).toMatchObject({ context: "orrery" });
  });

  test.each([
    ["docker.io/kindest/kindnetd:v20260213-ea8e5717", true],
    ["docker.io/kindest/kindnetd:v20240202-8f1494ea", false],
    ["docker.io/calico/node:v3.31.2", true],
    ["docker.io/flannel/flannel:v0.27.4", false],
  ])("with the network plugin %s reports NetworkPolicy enforcement as %s", async (image, isEnforced) => {
    plugin = image;
    await stubTools([respondTo("profile list *", "profiles-running"), respondTo("addons list *", "addons")]);
    expect(await minikubeModule.prepare(baseSettings, deployment, prepareOptions)).toMatchObject({
      networkPolicyEnforced: isEnforced,
    });
  });

  test("passes its target options to `minikube start`", () => {
    const options = { nodes: "3", cni: "calico", kubernetes: "v1.33.1", mount: "/here:/there", memory: "8g" };
    expect(startArgs(minikubeOptionsOf({ images: {}, options }), true)).toEqual(
      expect.arrayContaining([
        "--container-runtime=containerd",
        ...["--nodes=3", "--cni=calico", "--kubernetes-version=v1.33.1", "--memory=8192mb"],
        ...["--mount", "--mount-string=/here:/there"],
      ]),
    );
    expect(startArgs(minikubeOptionsOf({ images: {}, options }), false).join()).not.toContain("--container-runtime");
  });

  test("reports all invalid target options at once", () => {
    const problems = settingsProblems("minikube", minikubeModule, {
      images: {},
      options: { cpus: "many", disc: "1g", memory: "4" },
    });
    expect(problems.map((problem) => `${problem.path} ${problem.rule}`).sort()).toEqual([
      '--target-option cpus "many" must be an integer from 1 to 999.',
      '--target-option memory "4" is not an amount of memory, e.g. 4096mb or 4g.',
      "--target-option target minikube has no option disc.",
    ]);
  });
});

describe("the minikube target fails with a clear error and leaves no partial cluster", () => {
  test("if minikube is not installed and cannot be downloaded", async () => {
    vi.stubEnv("ORRERY_HOME", folder);
    vi.stubEnv("ORRERY_CACHE", "");
    vi.stubEnv("ORRERY_OFFLINE", "1");
    expect((await prepareError()).message).toMatch(/minikube is unavailable: .*ORRERY_OFFLINE=1 is set/);
    expect(await minikubeModule.find(baseSettings)).toBeUndefined();
    const checks = await minikubeModule.preflight(baseSettings);
    expect(checks.find(({ name }) => name === "minikube")).toMatchObject({
      status: "ok",
      found: "not installed yet: official release",
    });
    vi.unstubAllEnvs();
  });

  test("if Docker is not installed", async () => {
    await fakeTool(folder, "minikube", [respondTo("version *", "version")]);
    process.env.PATH = folder; // This hides a Docker installation on the test machine.
    await writeFile(join(folder, "cat"), '#!/bin/sh\nexec /bin/cat "$@"\n', { mode: 0o755 });
    await writeFile(join(folder, "wc"), '#!/bin/sh\nexec /usr/bin/wc "$@"\n', { mode: 0o755 });
    expect((await prepareError()).message).toMatch(/there is no docker on PATH/);
  });

  test("if Docker is not running", async () => {
    const calls = await stubTools([], "info-not-running");
    expect((await prepareError()).message).toMatch(/Docker is not responding: Cannot connect to the Docker daemon/);
    expect(await calls()).toEqual(["version --output=json"]);
  });

  test.each([
    ["profiles-other-driver", /uses the driver kvm2, not docker/],
    ["profiles-damaged", /profile orrery is damaged.*minikube delete -p orrery/s],
  ])("if the existing profile is unusable: %s", async (profiles, message) => {
    const calls = await stubTools([respondTo("profile list *", profiles)]);
    expect((await prepareError()).message).toMatch(message);
    expect((await calls()).filter((call) => /^(start|delete)/.test(call))).toEqual([]);
  });

  test("if Docker has too little memory, without running `minikube start`", async () => {
    const calls = await stubTools([respondTo("profile list *", "profiles-none")], "info-small");
    expect((await prepareError()).message).toMatch(/A minikube node of 4096mb does not fit into the 2048 MB/);
    expect((await calls()).filter((call) => call.startsWith("start"))).toEqual([]);
  });

  test("if more than one node is requested, because pods cannot write to their volumes on multi-node minikube", async () => {
    const calls = await stubTools([respondTo("profile list *", "profiles-none")]);
    expect((await prepareError({ ...baseSettings, options: { nodes: "2" } })).message).toMatch(
      /could not write.*--target kind/s,
    );
    expect((await calls()).filter((call) => call.startsWith("start"))).toEqual([]);
    const checks = await minikubeModule.preflight({ ...baseSettings, options: { nodes: "2" } });
    expect(checks.find(({ name }) => name === "profile")).toMatchObject({ status: "fail" });
  });

  test.each([
    [
      "start-docker-not-running",
      /Cannot connect to the Docker daemon.*\n {2}Start Docker: systemctl start docker[^\n]*$/s,
    ],
    ["start-failed", /: error provisioning guest: .*Unable to find image.*start .*--alsologtostderr -p orrery/s],
    ["start-disk-full", /out of disk space.*docker system prune/s],
    ["start-memory", /Docker has only 24105MB memory.*memory=<size>/s],
  ])("if `minikube start` fails, and deletes the new profile: %s", async (startFixture, message) => {
    const calls = await stubTools([
      respondTo("profile list *", "profiles-none"),
      respondTo("start *", startFixture),
      respondTo("delete *", "delete"),
    ]);
    expect((await prepareError()).message).toMatch(message);
    expect((await calls()).at(-1)).toBe("delete --profile=orrery");
  });
});

test("reports the error of a failed start even if deleting the new profile also fails", async () => {
  // The stub has no response for `minikube delete`, so that command fails.
  await stubTools([respondTo("profile list *", "profiles-none"), respondTo("start *", "start-disk-full")]);
  expect((await prepareError()).message).toMatch(/out of disk space/);
});

test("rejects an existing profile whose size differs from the requested size", async () => {
  const calls = await stubTools([
    respondTo("profile list *", "profiles-running"),
    respondTo("addons list *", "addons"),
  ]);
  const same = { cpus: "2", memory: "6000mb" };
  expect((await prepareError({ ...baseSettings, options: { ...same, nodes: "2" } })).message).toMatch(
    /profile orrery was created with nodes=1, but you requested nodes=2\..*minikube delete -p orrery/s,
  );
  await minikubeModule.prepare({ ...baseSettings, options: same }, deployment, prepareOptions);
  expect((await calls()).filter((call) => /^(start|delete)/.test(call))).toEqual([]);
});

describe("images", () => {
  const built = [{ name: "kv", reference: "orrery.dev/kv:0123456789ab", archive: "/archives/kv.tar" }] as const;
  const listed = (tags: readonly string[]) => ({
    ...fixture("minikube", "images-none"),
    stdout: JSON.stringify([{ id: "sha256:00", repoDigests: [], repoTags: tags, size: "1" }]),
  });

  test("are loaded only if minikube does not have them yet", async () => {
    const list = { pattern: "image ls *", answers: [listed([]), listed([built[0].reference])] };
    const calls = await stubTools([list, respondTo("image load *", "image-load")]);
    await loadImages("orrery", built, prepareOptions);
    await loadImages("orrery", built, prepareOptions);
    expect((await calls()).filter((call) => call.startsWith("image load"))).toEqual([
      "image load /archives/kv.tar --profile=orrery",
    ]);
  });

  test.each([
    ["profiles-none", /The minikube cluster orrery does not exist.*orrery up <experiment> --target minikube/s],
    ["profiles-stopped", /The minikube cluster orrery is not running/],
  ])("are not built if the cluster is not running: %s", async (profiles, message) => {
    const calls = await stubTools([respondTo("profile list *", profiles)]);
    await expect(minikubeModule.load(baseSettings, ["kv"], prepareOptions)).rejects.toThrow(message);
    expect(await calls()).toEqual(["profile list --output=json"]);
  });

  test.each([
    ["image-load-full", /orrery\.dev\/kv:0123456789ab could not be loaded.*no space left on device.*df -h/s],
    ["image-load", /is not in minikube although it was loaded.*minikube image load/s],
  ])("cause a clear error if they fail to load: %s", async (load, message) => {
    await stubTools([respondTo("image ls *", "images-none"), respondTo("image load *", load)]);
    await expect(loadImages("orrery", built, prepareOptions)).rejects.toThrow(message);
  });
});
