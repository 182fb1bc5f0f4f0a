import { expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { loadExperiment } from "../../../schema/load.ts";
import { kustomization, manifests, operatorStack } from "../../../stacks/manifests.ts";
import { sampleGraph } from "../../../stacks/sample.ts";

const { experiment } = await loadExperiment("examples/kv.yaml");
const graph = await sampleGraph(experiment, { run: "sample" });
const secrets = graph.filter(({ inputs }) => inputs.kind === "Secret");

test("manifests start with the Namespace, have unique names and contain no secret values", () => {
  const documents = parseAllDocuments(manifests(graph)).map((document) => document.toJS());
  expect(documents[0]).toMatchObject({ kind: "Namespace" });
  const identifiers = documents.map(({ kind, metadata }) => `${kind} ${metadata.namespace} ${metadata.name}`);
  expect(identifiers.filter((place) => place.includes("undefined") && !/^(Namespace|Cluster)/.test(place))).toEqual([]);
  expect(new Set(identifiers).size).toBe(identifiers.length);
  const found = documents.filter(({ kind }) => kind === "Secret");
  expect(found).toHaveLength(secrets.length);
  for (const { data, stringData } of found) {
    expect(new Set(Object.values({ ...data, ...stringData }))).toEqual(new Set(["(secret)"]));
  }
});

test("manifests parse identically as YAML 1.2 and as YAML 1.1, where an unquoted `off` is false", async () => {
  const { experiment: ceramic } = await loadExperiment("examples/ceramic.yaml"); // One variable has the value "off".
  const text = manifests(await sampleGraph(ceramic));
  const read = (version: "1.1" | "1.2") => parseAllDocuments(text, { version }).map((document) => document.toJS());
  expect(text).toContain("IPFS_TELEMETRY");
  expect(read("1.1")).toEqual(read("1.2"));
});

test("a kustomization lists every generated file, and reads secrets from files", () => {
  const [index, ...files] = kustomization(graph);
  const base = parse(index?.text ?? "");
  expect(base.resources).toEqual(files.map(({ path }) => path));
  expect(new Set(base.resources).size).toBe(files.length);
  expect(files.length + secrets.length).toBe(graph.filter(({ type }) => type.startsWith("kubernetes:")).length);
  expect(base.secretGenerator).toHaveLength(secrets.length);
  for (const generator of base.secretGenerator) {
    expect(generator.files.length).toBeGreaterThan(0);
    expect(generator.files[0]).toMatch(new RegExp(`^[^=]+=secrets/${generator.name}/`));
  }
});

test("a kustomization that is written with its secrets includes every secret file that it refers to", () => {
  const files = kustomization(graph, "written");
  const base = parse(files[0]?.text ?? "");
  const read: string[] = base.secretGenerator.flatMap((one: { files: string[] }) => one.files);
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  for (const entry of read) expect(texts.get(entry.replace(/^[^=]+=/, ""))).toMatch(/^[0-9a-f]{64}$/);
  expect(files.filter(({ path, text }) => !path.startsWith("secrets/") && /key: [0-9a-f]{64}/.test(text))).toEqual([]);
});

test("the Stack resource for the Pulumi operator points to the given repository, and reads `rootSecret` from a Kubernetes Secret", () => {
  const settings = {
    stack: "kv-in-cluster",
    repository: "https://example.org/orrery.git",
    branch: "main",
    namespace: "ops",
  };
  const text = operatorStack({ ...settings, config: { experiment: "examples/kv.yaml", target: "context" } });
  const [account, binding, stack] = parseAllDocuments(text).map((document) => document.toJS());
  expect(account.kind).toBe("ServiceAccount");
  expect(binding.subjects).toEqual([{ kind: "ServiceAccount", name: account.metadata.name, namespace: "ops" }]);
  expect(stack.spec).toMatchObject({
    stack: "kv-in-cluster",
    projectRepo: settings.repository,
    serviceAccountName: account.metadata.name,
    config: { "orrery:experiment": "examples/kv.yaml", "orrery:target": "context" },
  });
  expect(stack.spec.secretsRef["orrery:rootSecret"].secret.key).toBe("rootSecret");
});
