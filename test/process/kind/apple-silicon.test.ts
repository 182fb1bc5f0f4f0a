/**
 * Plans and prepares experiments for kind on a simulated Apple silicon Mac. Docker and the registry are stubs, so these
 * tests do not verify the behavior of the real ones.
 */
import { readdirSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import type { V1Node } from "@kubernetes/client-node";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { faultsNeed } from "../../../components/workload/run-spec.ts";
import { planFor } from "../../../engine/run/plan/plan.ts";
import { imageReferencesOf } from "../../../engine/run/prepare/image-references.ts";
import { parseReference } from "../../../images/reference.ts";
import { upstreamImage } from "../../../images/table.ts";
import { kindModule } from "../../../kind/connection.ts";
import { kindPreflight } from "../../../kind/doctor.ts";
import { kindKubeconfig } from "../../../kind/paths.ts";
import { assemblyOf } from "../../../schema/images/assembled-image.ts";
import { withDockerId } from "../../../schema/images/pinned-reference.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { findImages, planImages } from "../../../targets/images.ts";
import { imageArchitectureChecks } from "../../../targets/preflight/image-architectures.ts";
import { nodeChecks } from "../../../targets/preflight/node-checks.ts";
import { compilerImages } from "../../../toolchain/compilers.ts";
import { forgetReachability } from "../../../toolchain/network.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { examples } from "../../support/examples.ts";
import { stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";
import { stubDocker } from "../../support/stubs/stub-docker.ts";

beforeEach(() => {
  forgetReachability(async () => undefined); // Every registry is reachable.
  vi.spyOn(process, "platform", "get").mockReturnValue("darwin");
  vi.spyOn(process, "arch", "get").mockReturnValue("arm64");
});
afterEach(() => {
  vi.restoreAllMocks();
  forgetReachability();
});

const settings = { images: {}, options: {} };
const node = {
  metadata: { name: "node" },
  status: {
    nodeInfo: {
      architecture: "arm64",
      containerRuntimeVersion: "containerd://2.1.3",
      kernelVersion: "6.10.14-linuxkit",
    },
    conditions: [{ type: "Ready", status: "True" }],
  },
} as V1Node;

/** Repositories that publish real arm64 images. Before you add one, check that its images contain arm64 binaries. */
const multiArchitecture = [
  "ethereum/client-go",
  "grafana/grafana",
  "ipfs/kubo",
  "jaegertracing/jaeger",
  "library/busybox",
  "library/mongo",
  "library/nats",
  "library/postgres",
  "otel/opentelemetry-collector",
  "prom/prometheus",
  "quorumengineering/quorum",
  "rclone/rclone",
];

/** For each example that cannot run unchanged on arm64: the images to build locally, and why preflight rejects it. */
const expected: Readonly<Record<string, { substitutes?: string[]; refusals?: string[] }>> = {
  "ceramic-anchoring.yaml": {
    substitutes: ["docker.io/trufflesuite/ganache:v7.9.2"],
    refusals: ["ceramicnetwork/ceramic-anchor-service"],
  },
  "cometbft.yaml": { substitutes: ["cometbft/cometbft:v0.38.21"] },
  "cometbft-sentries.yaml": { substitutes: ["cometbft/cometbft:v0.38.21"] },
  "known-bugs/cometbft-3406.yaml": { substitutes: ["cometbft/cometbft:v1.0.0-rc1"] },
  "known-bugs/cometbft-5435.yaml": { substitutes: ["cometbft/cometbft:v0.38.21"] },
  "known-bugs/etcd-14370.yaml": {
    substitutes: ["quay.io/coreos/etcd:v3.4.16"],
    refusals: ["clocks and disks", "power"],
  },
  "known-bugs/nats-7564.yaml": { refusals: ["power"] },
  "custom-power.yaml": { refusals: ["power"] },
};

const knownBugs = readdirSync("examples/known-bugs").filter((file) => file.endsWith(".yaml"));
const repositoryOf = (reference: string) => parseReference(reference).name.replaceAll(/^[^/]+\/|[:@].*/g, "");

test.each([...examples, ...knownBugs.map((file) => `known-bugs/${file}`)])(
  "on arm64, %s needs the expected substitute images and fails only the expected preflight checks",
  async (file) => {
    const { home } = await stubDocker();
    const loaded = await loadExperiment(`examples/${file}`);
    const plan = await planFor({ name: "kind", settings }, loaded);
    const { build, pull } = await planImages(settings, plan.images, silentProgress, { home });
    const pulled = [...pull.map(({ reference }) => reference), ...(await imageReferencesOf(plan))];
    const withoutArm64 = pulled.filter((reference) => !multiArchitecture.includes(repositoryOf(reference)));
    const cluster = { version: "v1.34.0", nodes: [node], isLocal: true };
    const imageChecks = await imageArchitectureChecks(plan.experiment, pulled, cluster);
    expect(imageChecks.map(({ found }) => found.split(" ")[0])).toEqual(withoutArm64);
    expect({
      substitutes: build.flatMap((name) => upstreamImage(name) ?? []),
      refusals: [
        ...nodeChecks(plan.experiment, cluster).flatMap(({ name, status }) => (status === "ok" ? [] : name)),
        ...(faultsNeed(plan.experiment, "own-file-system") ? ["power"] : []),
        ...withoutArm64.map(repositoryOf),
      ],
    }).toEqual({ substitutes: [], refusals: [], ...expected[file] });
  },
);

describe("preparing the cluster", () => {
  const shell = upstreamImage("shell") ?? "";
  const compilers = Object.values(compilerImages).map((image) => `${image} sha256:c0 arm64`);

  async function setUp() {
    const docker = await stubDocker();
    const kubeconfig = kindKubeconfig(docker.home, "orrery");
    await mkdir(dirname(kubeconfig), { recursive: true });
    await writeKubeconfig(kubeconfig, "kind-orrery", await stubCluster({ items: { nodes: [node] } }));
    /** Prepares some of an example's images, and returns the notes and the references that its pods would get. */
    const prepare = async (file: string, images: (all: string[]) => string[], references: string[] = []) => {
      const plan = await planFor({ name: "kind", settings }, await loadExperiment(`examples/${file}`));
      const notes: string[] = [];
      const progress = { ...silentProgress, note: (text: string) => void notes.push(text) };
      const deployment = { ...plan, images: images(plan.images), references };
      await kindModule.prepare(settings, deployment, { progress, signal: new AbortController().signal });
      const found = await findImages(kindModule, settings, deployment.images);
      return { notes: notes.join("\n"), deployed: deployment.images.map(found.images) };
    };
    const prepareUserImages = async (...references: string[]) => (await prepare("kv.yaml", () => [], references)).notes;
    const called = async (command: string) => (await docker.read("calls")).filter((call) => call.startsWith(command));
    return { ...docker, prepare, prepareUserImages, called };
  }
  const memberAndShell = (all: string[]) => all.filter((name) => assemblyOf(name) !== undefined || name === "shell");

  test("builds CometBFT from source, and pulls the shell image and loads it into the node under its digest", async () => {
    const { write, read, prepare, called } = await setUp();
    await write("registry", ...compilers, `${shell} sha256:11 arm64`, "cometbft/cometbft:v0.38.21 sha256:22 arm64");
    const { notes, deployed } = await prepare("cometbft.yaml", memberAndShell);
    expect(notes).toContain("instead of cometbft/cometbft:v0.38.21: that image has no arm64 programs");
    expect(deployed).toEqual([expect.stringMatching(/^orrery\.dev\/custom__cometbft-/), shell]);
    expect(await read("node")).toEqual(expect.arrayContaining([deployed[0], parseReference(shell).name]));
    expect(await called("save --platform linux/arm64")).toHaveLength(1);
    await write("calls");
    await prepare("cometbft.yaml", memberAndShell);
    expect([await called("pull"), await called("save")]).toEqual([[], []]);
  });

  test.each([
    ["the registry refuses to serve the published image", [], "toomanyrequests"],
    [
      "the published image exists only for amd64",
      ["ethereum/client-go:v1.13.15 sha256:33 amd64"],
      "Docker has it for amd64",
    ],
  ])("builds a substitute image locally if %s", async (_, published, reason) => {
    const { write, read, prepare } = await setUp();
    await write("registry", ...compilers, ...published);
    const { notes, deployed } = await prepare("geth-clique.yaml", (all) => all.slice(0, 1));
    expect(notes).toContain(`instead of ethereum/client-go:v1.13.15: ${reason}`);
    expect(deployed).toEqual([expect.stringMatching(/^orrery\.dev\/custom__geth-/)]);
    expect(await read("node")).toEqual(deployed);
  });

  test("reports both errors if the pull fails and the substitute cannot be built", async () => {
    const { write, prepare } = await setUp();
    await write("registry", ...compilers);
    await write("failing", "^buildx build");
    await expect(prepare("geth-clique.yaml", (all) => all.slice(0, 1))).rejects.toThrow(
      /unavailable \(toomanyrequests\), and its substitute cannot be built.*stub failure.*docker login/s,
    );
  });

  test("loads a locally built image, and reloads it whenever its tag points to a different image", async () => {
    const { write, read, prepareUserImages, called } = await setUp();
    for (const [id, loads] of [
      ["aa", 1],
      ["aa", 1],
      ["bb", 2],
      ["aa", 3],
    ] as const) {
      await write("engine", `mychain:dev sha256:${id} arm64`);
      await prepareUserImages("mychain:dev");
      expect(await called("save")).toHaveLength(loads);
      expect((await called("exec")).findLast((call) => call.includes(" tag "))).toMatch(
        new RegExp(`:${id} docker.io/library/mychain:dev$`),
      );
    }
    expect(await read("node")).toContain("docker.io/library/mychain:dev");
    expect(await called("pull")).toEqual([]);
  });

  test("loads a pinned image of Docker by its ID, even if its tag has moved again", async () => {
    const { write, read, prepareUserImages, called } = await setUp();
    const id = "a".repeat(24);
    const pinned = withDockerId("mychain:dev", `sha256:${id}`);
    await write("engine", `<none> sha256:${id} arm64`, "mychain:dev sha256:bb arm64");
    await prepareUserImages(pinned);
    await prepareUserImages(pinned);
    expect(await called("tag")).toEqual([expect.stringContaining(`tag ${id} `)]);
    expect(await read("node")).toContain(`docker.io/library/${pinned}`);
    expect(await called("pull")).toEqual([]);
  });

  test("pulls and loads the tag latest, and reports when it uses an earlier copy", async () => {
    const { write, read, prepareUserImages, called } = await setUp();
    await write("engine", "mychain sha256:aa arm64");
    await write("registry", "mychain sha256:bb arm64", "redis sha256:cc arm64");
    expect(await prepareUserImages("mychain", "redis")).toMatch(/^the copy of mychain on this machine is used.*$/);
    expect(await called("pull")).toEqual(["pull --quiet redis"]);
    expect(await read("node")).toEqual(
      expect.arrayContaining(["docker.io/library/mychain:latest", "docker.io/library/redis:latest"]),
    );
    expect(await prepareUserImages("redis")).toContain("`docker pull redis`");
  });

  test("fails instead of keeping an outdated image on the node if the new image cannot be loaded", async () => {
    const { write, prepareUserImages } = await setUp();
    await write("engine", "mychain:dev sha256:aa arm64");
    await prepareUserImages("mychain:dev");
    await write("engine", "mychain:dev sha256:bb amd64");
    await expect(prepareUserImages("mychain:dev")).rejects.toThrow(/outdated version of mychain:dev.*for amd64/);
    await write("engine", "mychain:dev sha256:bb arm64");
    await write("failing", "^save");
    await expect(prepareUserImages("mychain:dev")).rejects.toThrow(/outdated version of mychain:dev.*stub failure/);
  });

  test("falls back to `docker save` without --platform on older Docker versions", async () => {
    const { write, read, prepareUserImages } = await setUp();
    await write("engine", "mychain:dev sha256:aa arm64");
    await write("failing", "^save --platform");
    expect(await prepareUserImages("mychain:dev")).toBe("");
    expect(await read("node")).toContain("docker.io/library/mychain:dev");
  });

  test("lets the nodes pull images that Docker cannot pull or export", async () => {
    const { write, read, prepareUserImages, called } = await setUp();
    await write("engine", "nats:2 sha256:aa arm64");
    await write("failing", "^save");
    expect(await prepareUserImages("kind-registry:5000/node:1", "nats:2")).toMatch(
      /pull kind-registry:5000\/node:1 themselves: toomanyrequests\n.*pull nats:2 themselves: .*stub failure\.$/,
    );
    expect(await called("pull")).toEqual(["pull --quiet kind-registry:5000/node:1"]);
    expect(await read("node")).toEqual([]);
  });
});

test("the plan's list of image references includes an image that the experiment sets in network.image", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml");
  const changed = { ...experiment, network: { ...experiment.network, image: "mychain:dev" } };
  const plan = await planFor({ name: "kind", settings }, { experiment: changed as typeof experiment });
  expect(await imageReferencesOf(plan)).toEqual(["mychain:dev"]);
});

test("accepts a 6 GiB Docker virtual machine that reports only 5.8 GiB", async () => {
  await stubDocker();
  const checks = await kindPreflight(settings);
  expect(checks.find(({ name }) => name === "docker resources")).toMatchObject({
    status: "ok",
    found: "4 CPUs, 5.8 GiB",
    needed: "3 CPUs, 6 GiB",
  });
});
