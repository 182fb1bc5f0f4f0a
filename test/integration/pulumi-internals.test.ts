/** Each test fails if a new version of Pulumi's engine changes one of the private details that Orrery uses. */
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { stackRecords } from "../../engine/network/pulumi/known-namespaces.ts";
import { recordedResourcesIn } from "../../engine/network/pulumi/recorded-resources.ts";
import { type LockHolder, lockHolders } from "../../engine/network/pulumi/stack-locks.ts";
import { backendLayout, backupSuffix } from "../../pulumi-internals/backend-layout.ts";
import { readHistory, readSecret, readState } from "../../pulumi-internals/file-backend.ts";
import { withKubernetesPlugin } from "../../pulumi-internals/force-new.ts";
import { serveProgram } from "../../pulumi-internals/language-server.ts";
import { isMocked, registerHook } from "../../pulumi-internals/runtime.ts";
import { resourcesInState } from "../../pulumi-internals/stack-state.ts";
import { addedProviderInputs, inputsField } from "../../pulumi-internals/state-fields.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { type PulumiEnvironment, pulumiEnvironment } from "../../toolchain/pulumi.ts";
import { pulumiTools, resolveTools } from "../../toolchain/toolchain.ts";
import { execute } from "../support/cli.ts";

let cwd: string;
let tools: PulumiEnvironment;
let backend: string;

const attempt = (...args: string[]) =>
  execute("pulumi", ["--non-interactive", ...args], {
    cwd,
    env: { ...tools.env, KUBECONFIG: join(cwd, "no-cluster") },
  });

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await attempt(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Updates the stack with a program that declares one ConfigMap and then calls `inside`. It contacts no cluster. */
async function update(inside: () => unknown = () => undefined) {
  const server = await serveProgram(async () => {
    const provider = new k8s.Provider("files", { renderYamlToDirectory: join(cwd, "rendered") });
    const data = { key: pulumi.secret("hidden") };
    new k8s.core.v1.ConfigMap("map", { metadata: { name: "only-map" }, data }, { provider });
    await inside();
  });
  const client = [`--client=${server.address}`, "--exec-kind", "auto.inline"];
  return await attempt("up", "--yes", "--skip-preview", ...client).finally(server.close);
}

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), "orrery-internals-"));
  const home = new OrreryHome({ root: join(cwd, "home"), cache: OrreryHome.fromEnvironment().cache });
  tools = await pulumiEnvironment(home, await resolveTools(home, pulumiTools));
  backend = String(tools.env.PULUMI_BACKEND_URL);
  await writeFile(join(cwd, "Pulumi.yaml"), "name: orrery\nruntime: nodejs\n");
  await run("stack", "init", "test");
  await run("config", "set", "--secret", "key", "value");
  const { code, stdout } = await update();
  expect(code, stdout).toBe(0);
});

afterAll(() => rm(cwd, { recursive: true, force: true }));

test("a program has an engine, reads the state of its stack, and registers a hook while the stack is locked", async () => {
  let holders: LockHolder[] | undefined;
  const outcome = await update(async () => {
    expect(isMocked()).toBe(false);
    expect((await resourcesInState()).find(({ name }) => name === "map")).toMatchObject({
      urn: "urn:pulumi:test::orrery::kubernetes:core/v1:ConfigMap::map",
      outputs: { kind: "ConfigMap" },
    });
    expect(await registerHook("hook", () => undefined)).toBeInstanceOf(pulumi.ResourceHook);
    holders = await lockHolders(backend, "test");
  });
  expect(outcome.code, outcome.stdout).toBe(0);
  expect(holders).toHaveLength(1);
});

test("the files of the backend contain what the commands print", async () => {
  const exported = JSON.parse(await run("stack", "export", "--show-secrets"));
  const resources = recordedResourcesIn((await readState(tools.env, "test"))?.deployment);
  expect(resources).toEqual(recordedResourcesIn(exported.deployment));
  expect(await readHistory(tools.env, "test", 1)).toMatchObject([{ kind: "update", result: "succeeded" }]);
  const { encryptionsalt, config } = parse(await readFile(join(cwd, "Pulumi.test.yaml"), "utf8"));
  expect(await readSecret(tools.env, encryptionsalt, config["orrery:key"])).toBe("value");
  expect(existsSync(`${backendLayout(backend).checkpoint("test")}${backupSuffix}`)).toBe(true);
  expect(await stackRecords(backend, ["only-map"])).toEqual(new Map([["only-map", "deployed"]]));
});

test("the state has the fields that the engine and the plugin add", async () => {
  const resources = recordedResourcesIn((await readState(tools.env, "test"))?.deployment);
  const named = (name: string) => resources.find((resource) => resource.name === name);
  expect(Object.keys(named("files")?.inputs ?? {})).toEqual(expect.arrayContaining([...addedProviderInputs]));
  expect(named("map")?.outputs[inputsField]).toMatchObject({ data: { key: "hidden" } });
});

test("the plugin answers through the SDK's protocol modules", async () => {
  const type = "kubernetes:core/v1:ConfigMap";
  const named = (name: string) => ({
    urn: `urn:pulumi:test::orrery::${type}::map`,
    type,
    name: "map",
    inputs: { apiVersion: "v1", kind: "ConfigMap", metadata: { name } },
  });
  const fields = await withKubernetesPlugin(tools.pluginPath, (replacing) => replacing(named("a"), named("b")));
  expect(fields).toEqual(["metadata.name"]);
});

test("an error in `apply` fails the update", async () => {
  const { code, stdout } = await update(() => {
    pulumi.output(1).apply(() => Promise.reject(new Error("error in apply")));
  });
  expect(code).not.toBe(0);
  expect(stdout).toContain("error in apply");
});

test("an inline program that cannot reach the engine fails the update, which deletes nothing", async () => {
  const settings = createRequire(import.meta.url)("@pulumi/pulumi/runtime/settings.js");
  const firstRequest = vi.spyOn(settings, "setRootResource").mockImplementation(async () => {
    await delay(1_000); // The SDK would notice the error if other requests were still pending.
    throw Object.assign(new Error("no connection"), { code: 14 });
  });
  const { code, stdout } = await update().finally(() => firstRequest.mockRestore());
  expect(stdout).not.toContain("deleted");
  expect(code).not.toBe(0);
});
