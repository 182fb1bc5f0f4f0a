import { access, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { Interrupted } from "../../../../cli/terminal/interrupt.ts";
import { createReporter } from "../../../../engine/events.ts";
import { withStackLocks } from "../../../../engine/network/locks.ts";
import { withClusterAccess } from "../../../../engine/network/pulumi/deployed-location.ts";
import { findExperiment, findStack, withStoredOptions } from "../../../../engine/network/pulumi/find-stack.ts";
import { destroyAfterRuns } from "../../../../engine/run/clean-up/clean-up.ts";
import { chooseTarget } from "../../../../engine/run/prepare/target.ts";
import type { ReadyStack } from "../../../../engine/run/request.ts";
import { setUp } from "../../../../engine/run/set-up.ts";
import { EnvironmentError, InputError } from "../../../../schema/errors.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { deployedState, fakeHome, fakePulumi } from "../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

/**
 * Tests the steps before `pulumi up` with a fake pulumi and stub clusters, by checking the commands that pulumi
 * receives. test/e2e/context.test.ts covers the effects of those commands.
 */
const context = "me@home.example.io";
const name = `opens-${process.pid}`;
const namespace = `orrery-${name}`;
const stackName = `${name}-context-me-home.example.io`;
const loaded = await loadExperiment("examples/kv.yaml", { name });

let folder: string;
let command: AbortController;
let messages: string[];
beforeEach(async () => {
  messages = [];
  folder = await fakeHome();
  command = new AbortController();
});

/** Uses a separate signal for child processes, because on a terminal pulumi receives Ctrl-C directly. */
const session = () => ({
  reporter: { ...createReporter(() => {}), info: (text: string) => void messages.push(text) },
  signals: { command: command.signal, children: new AbortController().signal },
});

const stateOf = (kubeconfig: string | undefined, uid = "1b6a") =>
  deployedState(stackName, { name: namespace, uid }, { kubeconfig, context });

/** Opens the stack with a kubeconfig, and returns the outcome and a function that lists pulumi's commands. */
async function openStack(
  kubeconfig: string,
  state: Parameters<typeof fakePulumi>[1],
  options = {},
  hasSettings = true,
) {
  const changes = await fakePulumi(folder, state);
  const settings = join("stacks", `Pulumi.${stackName}.yaml`);
  if (hasSettings) await writeFile(settings, stringify({ config: { "orrery:rootSecret": { secure: "v1:00" } } }));
  onTestFinished(() => rm(settings, { force: true }));
  vi.stubEnv("KUBECONFIG", kubeconfig);
  const images = { kv: "example.org/kv:1", driver: "example.org/driver:1", shell: "example.org/shell:1" };
  const allOptions = { context, image: images, claim: { id: "test" }, ...options };
  const outcome = await withStackLocks((locks) => setUp(loaded, allOptions, locks, session())).catch(
    (error: unknown) => error,
  );
  return { outcome, changes };
}

const kubeconfig = async (file: string, server: string) => await writeKubeconfig(join(folder, file), context, server);

describe("a stack that was deployed with another kubeconfig that has the same context name", () => {
  test("causes an error that names both clusters, and is not changed, if it still exists on the original cluster", async () => {
    const first = await stubCluster({ namespaces: { [namespace]: "1b6a" } });
    const second = await stubCluster();
    const state = stateOf(await kubeconfig("first", first));
    const { outcome, changes } = await openStack(await kubeconfig("second", second), state);
    expect(outcome, String(outcome)).toBeInstanceOf(InputError);
    expect(String(outcome)).toContain(first);
    expect(String(outcome)).toContain(second);
    expect(String(outcome)).toContain(`orrery destroy ${stackName}`);
    expect(await changes()).toEqual([]);
  });

  test.each([
    ["is unreachable", async () => await kubeconfig("first", "http://127.0.0.1:9")],
    ["has no kubeconfig on this machine", async () => join(folder, "nowhere")],
  ])("is rejected with recovery instructions if the original cluster %s", async (_, first) => {
    const state = stateOf(await first());
    const { outcome, changes } = await openStack(await kubeconfig("second", await stubCluster()), state);
    expect(outcome).toBeInstanceOf(EnvironmentError);
    expect(String(outcome)).toContain(`PULUMI_K8S_DELETE_UNREACHABLE=true npx orrery destroy ${stackName}`);
    expect(await changes()).toEqual([]);
  });

  test.each([
    [
      "the original cluster and its managed kubeconfig were deleted",
      async () => join(folder, "home/kind/a/kubeconfig"),
    ],
    [
      "the original cluster no longer has the stack's namespace",
      async () => await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "2c7b" } })),
    ],
  ])("has its state reset, without deleting resources, if %s", async (_, first) => {
    const state = stateOf(await first());
    const { outcome, changes } = await openStack(await kubeconfig("second", await stubCluster()), state);
    expect(outcome).toMatchObject({ stack: { name: stackName } });
    expect(await changes()).toEqual(["stack import"]);
  });

  test("is reused with the new kubeconfig if both kubeconfigs point to the same cluster", async () => {
    const second = await stubCluster({ namespaces: { [namespace]: "1b6a" } });
    const { deployment } = stateOf(await kubeconfig("first", "http://127.0.0.1:9"));
    const connection = { name: "context", kubeconfig: await kubeconfig("second", second), context };
    const { outcome } = await openStack(connection.kubeconfig, { version: 3, deployment });
    expect(outcome).toMatchObject({ network: { isOwned: false } });
    const [root, before, ...others] = deployment.resources;
    const access = { kubeconfig: connection.kubeconfig, context };
    expect(withClusterAccess(deployment, connection)).toEqual({
      resources: [root, { ...before, inputs: { ...before?.inputs, ...access }, outputs: access }, ...others],
    });
    expect(withClusterAccess(stateOf(connection.kubeconfig).deployment, connection)).toBeUndefined();
    expect(withClusterAccess(stateOf(undefined).deployment, connection)).toBeUndefined();
  });
});

describe("a stack that was deployed from another checkout and has no local settings file", () => {
  test("is treated as a new stack if its cluster was reset", async () => {
    const file = await kubeconfig("first", await stubCluster());
    const { outcome, changes } = await openStack(file, stateOf(file), {}, false);
    expect(outcome).toMatchObject({ stack: { name: stackName }, network: { isOwned: true } });
    expect(await changes()).toEqual(["config set"]);
  });

  test("is rejected with the path of the settings file to copy if it is still deployed", async () => {
    const file = await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "1b6a" } }));
    const { outcome, changes } = await openStack(file, stateOf(file), {}, false);
    expect(String(outcome)).toMatch(/its settings file.*is not in this project.*copy stacks\/Pulumi/s);
    expect(await changes()).toEqual([]);
  });
});

test("rejects a namespace that another stack created, and changes nothing", async () => {
  const file = await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "1b6a" } }));
  const { outcome, changes } = await openStack(file, stateOf(undefined));
  expect(outcome, String(outcome)).toBeInstanceOf(InputError);
  expect(String(outcome)).toContain(`has a namespace ${namespace}`);
  expect(await changes()).toEqual([]);
});

test("rejects a stack name that belongs to another experiment, whose data would be replaced", async () => {
  const other = "orrery-opens-context-me";
  const file = await kubeconfig("first", await stubCluster({ namespaces: { [other]: "1b6a" } }));
  const state = deployedState(stackName, { name: other, uid: "1b6a" }, { kubeconfig: file, context });
  const { outcome, changes } = await openStack(file, state);
  expect(String(outcome)).toContain(
    `its stack would be ${stackName}, which belongs to another experiment in namespace ${other}`,
  );
  expect(await changes()).toEqual([]);
});

test("--fresh destroys the deployed network, but only if all checks pass", async () => {
  const file = await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "1b6a" } }));
  const withoutImages = await openStack(file, stateOf(file), { fresh: true, image: {} });
  expect(String(withoutImages.outcome)).toContain("--image");
  expect(await withoutImages.changes()).toEqual([]);
  const { changes } = await openStack(file, stateOf(file), { fresh: true });
  expect(await changes()).toEqual(["destroy"]);
});

test("does not discard data if the user interrupts the preflight checks", async () => {
  const cluster = await stubCluster({
    namespaces: { [namespace]: "1b6a" },
    data: { "network.system": "quorum" },
    onRequest: (path) => path.endsWith("/storageclasses") && command.abort(new Interrupted()),
  });
  const file = await kubeconfig("first", cluster);
  const { outcome, changes } = await openStack(file, stateOf(file), { discardData: true });
  expect(outcome).toBeInstanceOf(Interrupted);
  expect(await changes()).toEqual([]);
});

test.each([
  ["keeps a stack that was deployed before the run", "1b6a", [], /is kept with its data; `orrery destroy /],
  ["destroys a stack that the run deployed", undefined, ["destroy"], /is destroyed$/],
])("cleanup after a run %s", async (_, uid, expected, message) => {
  const file = await kubeconfig(
    "first",
    await stubCluster(uid === undefined ? {} : { namespaces: { [namespace]: uid } }),
  );
  const { outcome, changes } = await openStack(file, stateOf(file));
  const before = await changes();
  await destroyAfterRuns(outcome as ReadyStack, session().reporter);
  expect((await changes()).slice(before.length)).toEqual(expected);
  expect(messages.at(-1)).toMatch(message);
});

test("finds a stack by name even if the context name contains dots", async () => {
  await openStack(await kubeconfig("first", await stubCluster()), stateOf(undefined));
  expect(await findStack(stackName, {}, session())).toMatchObject({ name: stackName });
  await expect(findStack("examples/none.yaml", {}, session())).rejects.toThrow(/there is no such file/);
});

test("finds a deployed experiment by its file, its name or its stack name", async () => {
  const file = join("stacks", `Pulumi.${stackName}.yaml`);
  await writeFile(file, stringify({ config: { "orrery:target": "context", "orrery:context": context } }));
  onTestFinished(() => rm(file));
  const experimentFile = join(folder, "experiment.yaml");
  await writeFile(experimentFile, `name: ${name}\n`);
  await fakePulumi(folder, stateOf(undefined), name);
  for (const argument of [experimentFile, name, stackName]) {
    expect(await findStack(argument, { context }, session())).toMatchObject({ name: stackName });
    expect(await findExperiment(argument, { context })).toMatchObject({ name, options: { context } });
  }
  expect(await findExperiment(stackName, {})).toMatchObject({ name, options: { target: "context", context } });
});

test("rejects an ambiguous name that refers both to a deployed experiment and to another experiment's deployed stack", async () => {
  for (const stack of [name, stackName]) {
    const file = join("stacks", `Pulumi.${stack}.yaml`);
    await writeFile(file, stringify({ config: { "orrery:target": "context", "orrery:context": context } }));
    onTestFinished(() => rm(file));
  }
  const lookUp = async (state: ReturnType<typeof stateOf>) => {
    await fakePulumi(folder, state);
    return await findStack(name, { context }, session()).catch(String);
  };
  expect(await lookUp(stateOf(join(folder, "kubeconfig")))).toContain(`Name the stack ${stackName}, or give the file`);
  expect(await lookUp(stateOf(undefined))).toMatchObject({ name });
});

test("reuses the target options and images that a stack was deployed with, unless they are overridden", async () => {
  const file = join("stacks", `Pulumi.${name}-kind.yaml`);
  await writeFile(
    file,
    stringify({ config: { "orrery:options": '{"cluster":"b"}', "orrery:images": '{"kv":"x/kv:1"}' } }),
  );
  onTestFinished(() => rm(file));
  const settingsFor = async (options: object) =>
    (await chooseTarget(await withStoredOptions(name, { target: "kind", ...options }))).settings;
  expect(await settingsFor({})).toEqual({ images: { kv: "x/kv:1" }, options: { cluster: "b" } });
  expect(await settingsFor({ targetOption: { cluster: "c" } })).toEqual({
    images: { kv: "x/kv:1" },
    options: { cluster: "c" },
  });
  expect(await settingsFor({ target: "minikube" })).toMatchObject({ images: {}, options: {} });
});

test("defaults to kind for a non-root user, and reports that Docker is missing before creating anything", async () => {
  vi.spyOn(process, "getuid").mockReturnValue(1000);
  onTestFinished(() => void vi.restoreAllMocks());
  vi.stubEnv("PATH", folder);
  const outcome = await withStackLocks((locks) => setUp(loaded, {}, locks, session())).catch((error: unknown) => error);
  expect(messages).toEqual([expect.stringMatching(/^deploying to kind on your Docker.*needs Linux and root/)]);
  expect(outcome).toBeInstanceOf(EnvironmentError);
  expect(String(outcome)).toMatch(/cannot deploy to the target kind: docker: .*no docker on PATH/);
  expect(String(outcome)).toContain("Install Docker");
  await expect(access(join(folder, "home"))).rejects.toThrow(/ENOENT/);
});
