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

/** A program that answers what was recorded, by the start of its arguments, and writes every call down. */
async function fake(
  program: string,
  answers: Readonly<Record<string, { fixture?: string; text?: string; code?: number }>>,
) {
  const cases = Object.entries(answers).map(([start, { fixture, text = "", code = 0 }]) => {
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

test("what Docker says of itself", async () => {
  await fake("docker", { info: { fixture: "docker-info" } });
  expect(await dockerEngine()).toMatchObject({ version: "20.10.24+dfsg1", cpus: 2 });
});

test("no docker, no engine and no right to use it are three errors", async () => {
  vi.stubEnv("PATH", join(folder, "bin"));
  await expect(dockerEngine()).rejects.toThrow(/there is no docker on PATH[\s\S]*Install Docker/);
  vi.stubEnv("PATH", `${join(folder, "bin")}:/usr/bin:/bin`);
  await fake("docker", { info: { fixture: "docker-down" } });
  await expect(dockerEngine()).rejects.toThrow(
    /is not responding: Cannot connect to the Docker daemon[\s\S]*Start Docker/,
  );
  await fake("docker", { info: { text: "permission denied while trying to connect to the Docker daemon", code: 1 } });
  await expect(dockerEngine()).rejects.toThrow(/denies access to this user[\s\S]*group docker/);
});

test("a cluster is absent, running, or in a bad state that is told", async () => {
  await fake("docker", { ps: { text: "" } });
  expect(await kindState("x")).toEqual({ state: "absent" });
  await fake("docker", { ps: { text: "x-control-plane running\nx-worker running\n" } });
  expect(await kindState("x")).toEqual({ state: "running", nodes: ["x-control-plane", "x-worker"] });
  await fake("docker", { ps: { text: "x-control-plane exited\nx-worker running\n" } });
  expect(await kindState("x")).toEqual({ state: "broken", detail: "x-control-plane is exited, x-worker is running" });
});

test("after a failed creation nothing is left and one error says why", async () => {
  const fixture = "create-port-taken";
  const message = /a port is taken[\s\S]*127\.0\.0\.1:8088[\s\S]*http-port/;
  await fake("docker", present);
  await fake("kind", { "create cluster": { fixture, code: 1 }, "delete cluster": { fixture: "delete-none" } });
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

test("a cluster that somebody else made in the meantime is not deleted", async () => {
  const said = 'ERROR: failed to create cluster: node(s) already exist for a cluster with the name "x"';
  await fake("docker", present);
  await fake("kind", { "create cluster": { text: said, code: 1 } });
  await expect(createCluster(context, options)).rejects.toThrow(/already exist[\s\S]*cluster=<name>/);
  expect((await calls("kind")).filter((call) => call.startsWith("delete"))).toEqual([]);
  await expect(access(join(folder, "home/kind/x/config.json"))).rejects.toThrow("ENOENT"); // it is not what that one has
});

test("an attempt that cannot be taken away is told besides, and the reason of its failure stays", async () => {
  const notes: string[] = [];
  const noting = { ...context, progress: { ...silentProgress, note: (text: string) => void notes.push(text) } };
  await fake("docker", present);
  await fake("kind", {
    "create cluster": { fixture: "create-port-taken", code: 1 },
    "delete cluster": { text: "ERROR: Cannot connect to the Docker daemon", code: 1 },
  });
  await expect(createCluster(noting, options)).rejects.toThrow(/a port is taken/);
  expect(notes).toEqual([expect.stringMatching(/could not be deleted: Cannot connect.*kind down --name x/s)]);
});

test("a cluster that runs is not taken for one with other nodes or ports", async () => {
  vi.stubEnv("ORRERY_HOME", join(folder, "home"));
  await fake("docker", { info: { fixture: "docker-info" }, ps: { text: "x-control-plane running\n" } });
  await fake("kind", { version: { fixture: "version" }, "export kubeconfig": { text: "" } });
  await mkdir(join(folder, "home/kind/x"), { recursive: true });
  await writeFile(join(folder, "home/kind/x/config.json"), JSON.stringify(clusterConfig(options)));
  const { experiment } = await loadExperiment("examples/kv.yaml");
  const deployment = { experiment, images: [], hasPages: false };
  const preparing = { progress: silentProgress, signal: new AbortController().signal };
  const up = (others: Record<string, string>) =>
    kindModule.prepare({ images: {}, options: { cluster: "x", ...others } }, deployment, preparing);
  await expect(up({ nodes: "3", "http-port": "8080" })).rejects.toThrow(
    /cluster x was created with nodes=1, http-port=none, but you requested nodes=3, http-port=8080\.[\s\S]*kind down/,
  );
  await expect(up({ nodes: "1" })).rejects.toThrow(/kubeconfig .* cannot be read/); // the stand-in writes none
});

test("a machine too busy for kind's own limit is told as such", async () => {
  const said =
    'ERROR: failed to create cluster: could not find a log line that matches "Reached target .*Multi-User System.*"';
  await fake("docker", present);
  await fake("kind", { "create cluster": { text: said, code: 1 }, "delete cluster": { fixture: "delete-none" } });
  await expect(createCluster(context, options)).rejects.toThrow(/did not start in time[\s\S]*less busy/);
});

test("a full disk is told as such", () => {
  const error = toDockerError("Docker cannot load a.tar", "write /var: no space left on device");
  expect(error.message).toMatch(/the disk of Docker is full[\s\S]*docker system prune/);
});

test("images go only where some node lacks them, and a failed load names the archive", async () => {
  const images = [
    { reference: "orrery.dev/kv:1", archive: "/images/kv-1.tar" },
    { reference: "orrery.dev/driver:2", archive: "/images/driver-2.tar" },
  ];
  await fake("docker", { "exec --privileged x-control-plane ctr": { text: "orrery.dev/kv:1\n" } });
  await fake("kind", { "load image-archive": { text: "" } });
  await loadImages(context, "x", ["x-control-plane"], images);
  expect(await calls("kind")).toEqual(["load image-archive /images/driver-2.tar --name x"]);
  await fake("kind", { "load image-archive": { fixture: "load-no-cluster", code: 1 } });
  await expect(loadImages(context, "x", ["x-control-plane"], images)).rejects.toThrow(
    /orrery\.dev\/driver:2 \(\/images\/driver-2\.tar\) could not be loaded[\s\S]*no nodes found/,
  );
});

test("a node image is pulled once, and the error of one that cannot be names it", async () => {
  await fake("kind", { "create cluster": { text: "" } });
  await fake("docker", present);
  await createCluster(context, options);
  await fake("docker", { "image inspect": { code: 1 }, pull: { text: "network is unreachable", code: 1 } });
  await expect(createCluster(context, options)).rejects.toThrow(
    /kindest\/node:v0 cannot be pulled: network is unreachable[\s\S]*--target local/,
  );
  expect(await calls("kind")).toHaveLength(1);
});

test("deleting leaves no kubeconfig", async () => {
  await mkdir(join(folder, "home/kind/x"), { recursive: true });
  await fake("kind", { "delete cluster": { fixture: "delete-none" } });
  await deleteCluster(context, "x");
  await expect(access(join(folder, "home/kind/x"))).rejects.toThrow("ENOENT");
});

test("images are not built for a cluster that is not there", async () => {
  await fake("docker", { info: { fixture: "docker-info" }, ps: { text: "" } });
  const settings = { images: {}, options: { cluster: "x" } };
  const preparing = { progress: silentProgress, signal: new AbortController().signal };
  await expect(kindModule.load(settings, ["kv"], preparing)).rejects.toThrow(
    /The kind cluster x is absent[\s\S]*orrery up <experiment> --target kind/,
  );
  expect((await calls("docker")).filter((call) => !/^(info|ps) /.test(call))).toEqual([]);
});
