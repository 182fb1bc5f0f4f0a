import { describe, expect, onTestFinished, test, vi } from "vitest";
import { imagesOf } from "../../../components/images.ts";
import { parseReference } from "../../../images/reference.ts";
import { type ImageSourceOptions, imageSource } from "../../../images/source.ts";
import { upstreamImage } from "../../../images/table.ts";
import type { CeramicSection } from "../../../schema/systems/ceramic-network.ts";
import type { QuorumSection } from "../../../schema/systems/quorum-network.ts";
import { planImages } from "../../../targets/images.ts";
import { targetNames, targetTraits } from "../../../targets/registry.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { loadExample } from "../../support/experiments.ts";

test("every cluster target except `local` pulls images from registries", async () => {
  const traits = await Promise.all(targetNames.map((name) => targetTraits(name)));
  expect(traits.filter(({ pullsImages }) => !pullsImages).map(({ name }) => name)).toEqual(["local"]);
});

const named = { shell: "registry.example/shell:1" };
const released = { kv: "registry.example/kv@sha256:1", shell: "registry.example/shell@sha256:2" };

test.each([
  ["shell", { named, built: ["shell"], released }, { reference: named.shell }],
  ["shell", { named: {}, built: [], released }, { reference: released.shell }],
  ["kv", { named: {}, released }, { reference: released.kv }],
  ["shell", { named: {}, built: [] }, { reference: upstreamImage("shell") }],
  ["prometheus", { named: {} }, { reference: upstreamImage("prometheus") }],
  ["shell", { named: {}, built: ["shell"], released }, { build: "shell" }],
  ["kv", { named: {}, built: [] }, { build: "kv" }],
  ["kv", { named: {} }, undefined],
  ["tessera", { named: {}, built: [] }, { reference: upstreamImage("tessera") }],
  ["ceramic-one", { named: {}, built: [] }, { reference: upstreamImage("ceramic-one") }],
  ["own-node", { named: {}, built: [] }, undefined],
] as const satisfies readonly [string, ImageSourceOptions, unknown][])(
  "decides whether to pull or build the image %s with the options %o",
  (name, options, source) => {
    expect(imageSource(name, options)).toEqual(source);
  },
);

test("builds an image locally if the upstream image does not support the machine's architecture", () => {
  vi.spyOn(process, "arch", "get").mockReturnValue("arm64");
  onTestFinished(() => void vi.restoreAllMocks());
  expect(imageSource("ganache", { named: {}, built: [] })).toEqual({ build: "ganache" });
  expect(imageSource("geth", { named: {}, built: [] })).toEqual({ reference: upstreamImage("geth") });
});

test("requires --image for a custom image that Orrery can neither pull nor build", async () => {
  const planned = planImages({ images: {}, options: {} }, ["own-node"], silentProgress);
  await expect(planned).rejects.toThrow(/--image own-node=<reference>/);
});

test("expands short image references the same way as container engines", () => {
  const hub = { registry: "https://registry-1.docker.io", isLocal: false };
  expect(parseReference("busybox")).toEqual({
    ...hub,
    name: "docker.io/library/busybox:latest",
    repository: "library/busybox",
    version: "latest",
  });
  expect(parseReference("prom/prometheus:v2")).toEqual({
    ...hub,
    name: "docker.io/prom/prometheus:v2",
    repository: "prom/prometheus",
    version: "v2",
  });
  expect(parseReference("docker.io/library/postgres:15@sha256:ab")).toEqual({
    ...hub,
    name: "docker.io/library/postgres@sha256:ab",
    repository: "library/postgres",
    version: "sha256:ab",
  });
  expect(parseReference("localhost:5000/kv:dev")).toEqual({
    name: "localhost:5000/kv:dev",
    registry: "http://localhost:5000",
    repository: "kv",
    version: "dev",
    isLocal: true,
  });
});

describe("planImages", () => {
  test("does not probe the registry of an image that the user specified", async () => {
    const images = { kv: "127.0.0.1:1/kv:1" };
    expect(await planImages({ images, options: {} }, ["kv"], silentProgress)).toEqual({
      build: [],
      pull: [{ reference: images.kv }],
    });
  });
});

test.each([
  [{ privacy: "tessera" }, true, "tessera"],
  [{ privacy: "tessera" }, false, "ptm"],
  [{ privacy: "tessera", manager: "stand-in" }, true, "ptm"],
  [{ privacy: "tessera", manager: "tessera" }, false, "tessera"],
  [{ privacy: "constellation" }, true, "ptm"],
] as const satisfies readonly [Partial<QuorumSection>, boolean, string][])(
  "a Quorum experiment with %o and pullsImages=%s uses the image %s",
  async (changes, pulls, manager) => {
    const experiment = await loadExample("quorum", "quorum.yaml");
    const images = imagesOf({ ...experiment, network: { ...experiment.network, ...changes } }, pulls);
    expect(images.filter((name) => ["ptm", "tessera"].includes(name))).toEqual([manager]);
  },
);

const upstreamAnchors = ["ceramic-anchor-service", "rclone"];
test.each([
  ["auto", true, upstreamAnchors],
  ["auto", false, ["cas"]],
  ["stand-in", true, ["cas"]],
  ["ceramic-anchor-service", false, upstreamAnchors],
] as const satisfies readonly [CeramicSection["cas"]["service"], boolean, readonly string[]][])(
  "a Ceramic experiment with cas.service=%s and pullsImages=%s uses the anchor images %j",
  async (service, pulls, expected) => {
    const experiment = await loadExample("ceramic", "ceramic-anchoring.yaml");
    const { network } = experiment;
    const images = imagesOf({ ...experiment, network: { ...network, cas: { ...network.cas, service } } }, pulls);
    expect(new Set(images).size).toBe(images.length);
    expect(images.filter((name) => ["cas", ...upstreamAnchors].includes(name))).toEqual(expected);
  },
);
