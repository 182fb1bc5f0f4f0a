import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { clusterConfig } from "../../../kind/config.ts";
import { kindModule } from "../../../kind/connection.ts";
import { kindOptionsOf } from "../../../kind/options.ts";
import { settingsProblems } from "../../../targets/options.ts";
import { isVersionInRange } from "../../../toolchain/version-range.ts";
import { kindNodeImage, tools } from "../../../toolchain/versions.ts";

const settings = (options: Record<string, string> = {}, context?: string) => ({
  images: {},
  options,
  ...(context === undefined ? {} : { context }),
});

test("by default, the cluster has one node with the official image, maps no ports and enables MaxUnavailableStatefulSet", () => {
  expect(clusterConfig(kindOptionsOf(settings()))).toEqual({
    kind: "Cluster",
    apiVersion: "kind.x-k8s.io/v1alpha4",
    name: "orrery",
    featureGates: { MaxUnavailableStatefulSet: true },
    networking: { apiServerAddress: "127.0.0.1", podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16" },
    nodes: [{ role: "control-plane", image: kindNodeImage, labels: { "ingress-ready": "true" } }],
  });
});

test("applies the options for the cluster name, node count, ingress ports and node image", () => {
  const given = { nodes: "3", "http-port": "8080", "https-port": "8443", cluster: "other", "node-image": "mine:1" };
  const config = clusterConfig(kindOptionsOf(settings(given)));
  expect(config).toMatchObject({
    name: "other",
    nodes: [
      {
        role: "control-plane",
        extraPortMappings: [
          { containerPort: 80, hostPort: 8080, listenAddress: "127.0.0.1", protocol: "TCP" },
          { containerPort: 443, hostPort: 8443, listenAddress: "127.0.0.1", protocol: "TCP" },
        ],
      },
      { role: "worker", image: "mine:1" },
      { role: "worker", image: "mine:1" },
    ],
  });
});

test.each(["auto", "built"])("maps the legacy value node-image=%s to the default image", (word) => {
  expect(kindOptionsOf(settings({ "node-image": word }))["node-image"]).toBe(kindNodeImage);
});

test("reports all invalid settings at once", () => {
  const invalid = { cluster: "No Good", nodes: "17", "http-port": "70000", colour: "blue" };
  const problems = settingsProblems("kind", kindModule, settings(invalid, "elsewhere"));
  expect(problems.map(({ path }) => path)).toEqual([
    "--context",
    "--target-option cluster",
    "--target-option nodes",
    "--target-option http-port",
    "--target-option",
  ]);
  expect(settingsProblems("kind", kindModule, settings({ nodes: "16", cluster: "a-b" }))).toEqual([]);
});

test("parses recorded output of `kind version`, and finds that version in the supported range", async () => {
  const { probe } = tools.kind;
  const version = probe.pattern.exec(await readFile("test/fixtures/kind/version.stdout", "utf8"))?.[1] ?? "";
  expect(isVersionInRange(version, probe)).toBe(true);
});
