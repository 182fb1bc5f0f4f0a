import { access, chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createCluster, deleteCluster, type KindContext, kindState, loadImages } from "../../../kind/cluster.ts";
import { clusterConfig } from "../../../kind/config.ts";
import { kindModule } from "../../../kind/connection.ts";
import { toDockerError } from "../../../kind/docker.ts";
import { kindOptionsOf } from "../../../kind/options.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { dockerEngine } from "../../../toolchain/docker-engine.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { silentProgress } from "../../../toolchain/progress.ts";

// Recorded from kind 0.30.0 and Docker Engine 20.10.24; see kind/README.md.
const fixtures = join(import.meta.dirname, "../../fixtures/kind");
const options = kindOptionsOf({ images: {}, options: { cluster: "x", "node-image": "kindest/node:v0" } });
const present = { "image inspect": { text: "sha256:1" } };
let folder = "";
let context: KindContext;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-kind-"));
  await mkdir(join(folder, "bin"));
  const home = new OrreryHome({ root: join(folder, "home") });
  context = { home, kind: join(folder, "bin/kind"), progress: silentProgress };
  vi.stubEnv("PATH", `${join(folder, "bin")}:/usr/bin:/bin`);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

/** Installs a stub program that logs every call and replays the response that matches the start of its arguments. */
async function stubProgram(
  program: string,
  responses: Readonly<Record<string, { fixture?: string; text?: string; code?: number }>>,
) {
  const cases = Object.entries(responses).map(([start, { fixture, text = "", code = 0 }]) => {
    const out = fixture === undefined ? `printf '%s' '${text}'` : `cat '${fixtures}/${fixture}.stdout'`;
    const err = fixture === undefined ? ":" : `cat '${fixtures}/${fixture}.stderr' >&2`;
    return `  "${start}"*) ${out}; ${err}; exit ${code} ;;`;
  });
  const log = join(folder, `${program}.log`);
  const lines = [
    "#!/bin/sh",
    `echo "$*" >> '${log}'`,
    'case "$*" in',
    ...cases,
    "esac",
    "echo unexpected: $* >&2; exit 99",
  ];
  const path = join(folder, "bin", program);
  await writeFile(path, lines.join("\n"));
  await chmod(path, 0o755);
}

const calls = async (program: string) =>
  (await readFile(join(folder, `${program}.log`), "utf8"))
    .trim()
    .split("\n")
    .map((line) => line.replaceAll(folder, ""));

test("reads the version and CPU count from `docker info`", async () => {
  await stubProgram("docker", { info: { fixture: "docker-info" } });
  expect(await dockerEngine()).toMatchObject({ version: "20.10.24+dfsg1", cpus: 2 });
});

test("reports distinct errors for a missing docker command, a stopped daemon and denied access", async () => {
  vi.stubEnv("PATH", join(folder, "bin"));
  await expect(dockerEngine()).rejects.toThrow(/there is no docker on PATH[\s\S]*Install Docker/);
  vi.stubEnv("PATH", `${join(folder, "bin")}:/usr/bin:/bin`);
  await stubProgram("docker", { info: { fixture: "docker-down" } });
  await expect(dockerEngine()).rejects.toThrow(
    /is not responding: Cannot connect to the Docker daemon[\s\S]*Start Docker/,
  );
  await stubProgram("docker", {
    info: { text: "permission denied while trying to connect to the Docker daemon", code: 1 },
  });
  await expect(dockerEngine()).rejects.toThrow(/denies access to this user[\s\S]*group docker/);
});

test("reports a cluster as absent, running, or broken with the state of each node", async () => {
  await stubProgram("docker", { ps: { text: "" } });
  expect(await kindState("x")).toEqual({ state: "absent" });
  await stubProgram("docker", { ps: { text: "x-control-plane running\nx-worker running\n" } });
  expect(await kindState("x")).toEqual({ state: "running", nodes: ["x-control-plane", "x-worker"] });
  await stubProgram("docker", { ps: { text: "x-control-plane exited\nx-worker running\n" } });
  expect(await kindState("x")).toEqual({ state: "broken", detail: "x-control-plane is exited, x-worker is running" });
});

test("cleans up after a failed cluster creation and reports the cause in one error", async () => {
  const fixture = "create-port-taken";
  const message = /a port is taken[\s\S]*127\.0\.0\.1:8088[\s\S]*http-port/;
  await stubProgram("docker", present);
  await stubProgram("kind", { "create cluster": { fixture, code: 1 }, "delete cluster": { fixture: "delete-none" } });
  const failure = await createCluster(context, options).catch((error: Error) => error);
  expect(failure).toMatchObject({ name: "EnvironmentError", message: expect.stringMatching(message) });
  expect((failure as Error).message).not.toContain("docker run");
  expect(await calls("kind")).toEqual([
    expect.stringMatching(
      /^create cluster --config \/home\/kind\/x\/config.json --kubeconfig \/home\/kind\/x\/kubeconfig/,
    ),
    "delete cluster --name x --kubeconfig /home/kind/x/kubeconfig",
  ]);
  await expect(access(join(folder, "home/kind/x"))).rejects.toThrow("ENOENT");
});

test("does not delete a cluster of the same name that another process created concurrently", async () => {
  const output = 'ERROR: failed to create cluster: node(s) already exist for a cluster with the name "x"';
  await stubProgram("docker", present);
  await stubProgram("kind", { "create cluster": { text: output, code: 1 } });
  await expect(createCluster(context, options)).rejects.toThrow(/already exist[\s\S]*cluster=<name>/);
  expect((await calls("kind")).filter((call) => call.startsWith("delete"))).toEqual([]);
  // The configuration is removed because it does not describe the other process's cluster.
  await expect(access(join(folder, "home/kind/x/config.json"))).rejects.toThrow("ENOENT");
});

test("warns if the cleanup after a failed creation also fails, and still throws the original error", async () => {
  const notes: string[] = [];
  const contextWithNotes = {
    ...context,
    progress: { ...silentProgress, note: (text: string) => void notes.push(text) },
  };
  await stubProgram("docker", present);
  await stubProgram("kind", {
    "create cluster": { fixture: "create-port-taken", code: 1 },
    "delete cluster": { text: "ERROR: Cannot connect to the Docker daemon", code: 1 },
  });
  await expect(createCluster(contextWithNotes, options)).rejects.toThrow(/a port is taken/);
  expect(notes).toEqual([expect.stringMatching(/could not be deleted: Cannot connect.*kind down --name x/s)]);
});

test("rejects a running cluster whose nodes or ports differ from the requested options", async () => {
  vi.stubEnv("ORRERY_HOME", join(folder, "home"));
  await stubProgram("docker", { info: { fixture: "docker-info" }, ps: { text: "x-control-plane running\n" } });
  await stubProgram("kind", { version: { fixture: "version" }, "export kubeconfig": { text: "" } });
  await mkdir(join(folder, "home/kind/x"), { recursive: true });
  await writeFile(join(folder, "home/kind/x/config.json"), JSON.stringify(clusterConfig(options)));
  const { experiment } = await loadExperiment("examples/kv.yaml");
  const deployment = { experiment, images: [], hasPages: false };
  const preparing = { progress: silentProgress, signal: new AbortController().signal };
  const up = (overrides: Record<string, string>) =>
    kindModule.prepare({ images: {}, options: { cluster: "x", ...overrides } }, deployment, preparing);
  await expect(up({ nodes: "3", "http-port": "8080" })).rejects.toThrow(
    /cluster x was created with nodes=1, http-port=none, but you requested nodes=3, http-port=8080\.[\s\S]*kind down/,
  );
  await expect(up({ nodes: "1" })).rejects.toThrow(/kubeconfig .* cannot be read/); // The stub writes no kubeconfig.
});

test("suggests that the machine is too busy if kind times out while starting a node", async () => {
  const output =
    'ERROR: failed to create cluster: could not find a log line that matches "Reached target .*Multi-User System.*"';
  await stubProgram("docker", present);
  await stubProgram("kind", {
    "create cluster": { text: output, code: 1 },
    "delete cluster": { fixture: "delete-none" },
  });
  await expect(createCluster(context, options)).rejects.toThrow(/did not start in time[\s\S]*less busy/);
});

test("reports a full Docker disk and suggests `docker system prune`", () => {
  const error = toDockerError("Docker cannot load a.tar", "write /var: no space left on device");
  expect(error.message).toMatch(/the disk of Docker is full[\s\S]*docker system prune/);
});

test("loads only the images that a node lacks, and names the archive if loading fails", async () => {
  const images = [
    { reference: "orrery.dev/kv:1", archive: "/images/kv-1.tar" },
    { reference: "orrery.dev/driver:2", archive: "/images/driver-2.tar" },
  ];
  await stubProgram("docker", { "exec --privileged x-control-plane ctr": { text: "orrery.dev/kv:1\n" } });
  await stubProgram("kind", { "load image-archive": { text: "" } });
  await loadImages(context, "x", ["x-control-plane"], images);
  expect(await calls("kind")).toEqual(["load image-archive /dev/stdin --name x --nodes x-control-plane"]);
  await stubProgram("kind", { "load image-archive": { fixture: "load-no-cluster", code: 1 } });
  await expect(loadImages(context, "x", ["x-control-plane"], images)).rejects.toThrow(
    /orrery\.dev\/driver:2 \(\/images\/driver-2\.tar\) could not be loaded[\s\S]*no nodes found/,
  );
});

test("pulls the node image only if it is missing, and names the image if the pull fails", async () => {
  await stubProgram("kind", { "create cluster": { text: "" } });
  await stubProgram("docker", present);
  await createCluster(context, options);
  await stubProgram("docker", { "image inspect": { code: 1 }, pull: { text: "network is unreachable", code: 1 } });
  await expect(createCluster(context, options)).rejects.toThrow(
    /kindest\/node:v0 cannot be pulled: network is unreachable[\s\S]*--target local/,
  );
  expect(await calls("kind")).toHaveLength(1);
});

test("deleting a cluster removes the folder that holds its kubeconfig", async () => {
  await mkdir(join(folder, "home/kind/x"), { recursive: true });
  await stubProgram("kind", { "delete cluster": { fixture: "delete-none" } });
  await deleteCluster(context, "x");
  await expect(access(join(folder, "home/kind/x"))).rejects.toThrow("ENOENT");
});

test("does not build images if the cluster does not exist", async () => {
  await stubProgram("docker", { info: { fixture: "docker-info" }, ps: { text: "" } });
  const settings = { images: {}, options: { cluster: "x" } };
  const preparing = { progress: silentProgress, signal: new AbortController().signal };
  await expect(kindModule.load(settings, ["kv"], preparing)).rejects.toThrow(
    /The kind cluster x is absent[\s\S]*orrery up <experiment> --target kind/,
  );
  expect((await calls("docker")).filter((call) => !/^(info|ps) /.test(call))).toEqual([]);
});
