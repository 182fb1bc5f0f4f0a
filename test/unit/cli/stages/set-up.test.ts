import { access, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { withClusterAccess } from "../../../../cli/pulumi/deployed-location.ts";
import { findExperiment, findStack, withStoredOptions } from "../../../../cli/pulumi/find-stack.ts";
import { destroyAfterRuns } from "../../../../cli/stages/clean-up/clean-up.ts";
import { chooseTarget } from "../../../../cli/stages/prepare/target.ts";
import type { ReadyStack } from "../../../../cli/stages/request.ts";
import { setUp } from "../../../../cli/stages/run.ts";
import { createConsole } from "../../../../cli/terminal/console.ts";
import { Interrupted } from "../../../../cli/terminal/interrupt.ts";
import { EnvironmentError, InputError } from "../../../../schema/errors.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { deployedState, fakeHome, fakePulumi } from "../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

/**
 * The way to `pulumi up` with a fake pulumi and stub clusters: which commands pulumi is given. Proves nothing about what
 * pulumi does with them; test/e2e/context.test.ts does.
 */
const context = "me@home.example.io";
const name = `opens-${process.pid}`;
const namespace = `orrery-${name}`;
const stackName = `${name}-context-me-home.example.io`;
const loaded = await loadExperiment("examples/kv.yaml", { name });

let folder: string;
let command: AbortController;
let told: string[];
beforeEach(async () => {
  told = [];
  folder = await fakeHome();
  command = new AbortController();
});

/** On a terminal pulumi has its own Ctrl-C. */
const session = () => ({
  console: { ...createConsole(true), info: (text: string) => void told.push(text) },
  signals: { command: command.signal, children: new AbortController().signal },
});

const stateOf = (kubeconfig: string | undefined, uid = "1b6a") =>
  deployedState(stackName, { name: namespace, uid }, { kubeconfig, context });

/** Opens the stack by a kubeconfig; answers with the outcome and what pulumi was told. */
async function opened(kubeconfig: string, state: Parameters<typeof fakePulumi>[1], options = {}, hasSettings = true) {
  const changes = await fakePulumi(folder, state);
  const settings = join("stacks", `Pulumi.${stackName}.yaml`);
  if (hasSettings) await writeFile(settings, stringify({ config: { "orrery:rootSecret": { secure: "v1:00" } } }));
  onTestFinished(() => rm(settings, { force: true }));
  vi.stubEnv("KUBECONFIG", kubeconfig);
  const images = { kv: "example.org/kv:1", driver: "example.org/driver:1", shell: "example.org/shell:1" };
  const all = { context, image: images, ...options };
  const outcome = await setUp(loaded, all, session()).catch((error: unknown) => error);
  return { outcome, changes };
}

const kubeconfig = async (file: string, server: string) => await writeKubeconfig(join(folder, file), context, server);

describe("a stack that was deployed by another kubeconfig with a context of the same name", () => {
  test("is refused while the other cluster has it: nothing is changed, and both are named", async () => {
    const first = await stubCluster({ namespaces: { [namespace]: "1b6a" } });
    const second = await stubCluster();
    const state = stateOf(await kubeconfig("first", first));
    const { outcome, changes } = await opened(await kubeconfig("second", second), state);
    expect(outcome, String(outcome)).toBeInstanceOf(InputError);
    expect(String(outcome)).toContain(first);
    expect(String(outcome)).toContain(second);
    expect(String(outcome)).toContain(`orrery destroy ${stackName}`);
    expect(await changes()).toEqual([]);
  });

  test.each([
    ["does not answer", async () => await kubeconfig("first", "http://127.0.0.1:9")],
    ["is unknown to this machine", async () => join(folder, "nowhere")],
  ])("is refused while the other cluster %s, with a way out", async (_, first) => {
    const state = stateOf(await first());
    const { outcome, changes } = await opened(await kubeconfig("second", await stubCluster()), state);
    expect(outcome).toBeInstanceOf(EnvironmentError);
    expect(String(outcome)).toContain(`PULUMI_K8S_DELETE_UNREACHABLE=true npx orrery destroy ${stackName}`);
    expect(await changes()).toEqual([]);
  });

  test.each([
    ["that cluster was deleted with the kubeconfig kept for it", async () => join(folder, "home/kind/a/kubeconfig")],
    [
      "that cluster has no such namespace",
      async () => await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "2c7b" } })),
    ],
  ])("begins anew, and nothing is deleted, where %s", async (_, first) => {
    const state = stateOf(await first());
    const { outcome, changes } = await opened(await kubeconfig("second", await stubCluster()), state);
    expect(outcome).toMatchObject({ stack: { name: stackName } });
    expect(await changes()).toEqual(["stack import"]);
  });

  test("goes on where both lead to the same cluster, and pulumi is given the new way to it", async () => {
    const second = await stubCluster({ namespaces: { [namespace]: "1b6a" } });
    const { deployment } = stateOf(await kubeconfig("first", "http://127.0.0.1:9"));
    const connection = { name: "context", kubeconfig: await kubeconfig("second", second), context };
    const { outcome } = await opened(connection.kubeconfig, { version: 3, deployment });
    expect(outcome).toMatchObject({ wasDeployed: true });
    const [root, before, ...others] = deployment.resources;
    const access = { kubeconfig: connection.kubeconfig, context };
    expect(withClusterAccess(deployment, connection)).toEqual({
      resources: [root, { ...before, inputs: { ...before?.inputs, ...access }, outputs: access }, ...others],
    });
    expect(withClusterAccess(stateOf(connection.kubeconfig).deployment, connection)).toBeUndefined();
    expect(withClusterAccess(stateOf(undefined).deployment, connection)).toBeUndefined();
  });
});

describe("a stack that was deployed from another checkout, which has its settings", () => {
  test("begins anew when its cluster was reset", async () => {
    const file = await kubeconfig("first", await stubCluster());
    const { outcome, changes } = await opened(file, stateOf(file), {}, false);
    expect(outcome).toMatchObject({ stack: { name: stackName }, wasDeployed: false });
    expect(await changes()).toEqual(["config set"]);
  });

  test("is refused, with the place of the settings, while it is there", async () => {
    const file = await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "1b6a" } }));
    const { outcome, changes } = await opened(file, stateOf(file), {}, false);
    expect(String(outcome)).toMatch(/its settings file.*is not in this project.*copy stacks\/Pulumi/s);
    expect(await changes()).toEqual([]);
  });
});

test("a namespace that another stack has made is refused, and nothing is changed", async () => {
  const file = await kubeconfig("first", await stubCluster({ namespaces: { [namespace]: "1b6a" } }));
  const { outcome, changes } = await opened(file, stateOf(undefined));
  expect(outcome, String(outcome)).toBeInstanceOf(InputError);
  expect(String(outcome)).toContain(`kubectl delete namespace ${namespace}`);
  expect(await changes()).toEqual([]);
});

test("a stack that has another experiment is refused: it would be replaced, with its data", async () => {
  const other = "orrery-opens-context-me";
  const file = await kubeconfig("first", await stubCluster({ namespaces: { [other]: "1b6a" } }));
  const state = deployedState(stackName, { name: other, uid: "1b6a" }, { kubeconfig: file, context });
  const { outcome, changes } = await opened(file, state);
  expect(String(outcome)).toContain(
    `its stack would be ${stackName}, which belongs to another experiment in namespace ${other}`,
  );
  expect(await changes()).toEqual([]);
});

test("an interrupt during the checks keeps the data that was to be discarded", async () => {
  const cluster = await stubCluster({
    namespaces: { [namespace]: "1b6a" },
    data: { "network.system": "quorum" },
    onRequest: (path) => path.endsWith("/storageclasses") && command.abort(new Interrupted()),
  });
  const file = await kubeconfig("first", cluster);
  const { outcome, changes } = await opened(file, stateOf(file), { discardData: true });
  expect(outcome).toBeInstanceOf(Interrupted);
  expect(await changes()).toEqual([]);
});

test.each([
  ["was deployed before a run is kept", "1b6a", [], /is kept with its data; `orrery destroy /],
  ["a run deployed is destroyed after it", undefined, ["destroy"], /is destroyed$/],
])("what %s", async (_, uid, expected, message) => {
  const file = await kubeconfig(
    "first",
    await stubCluster(uid === undefined ? {} : { namespaces: { [namespace]: uid } }),
  );
  const { outcome, changes } = await opened(file, stateOf(file));
  const before = await changes();
  await destroyAfterRuns(outcome as ReadyStack, session());
  expect((await changes()).slice(before.length)).toEqual(expected);
  expect(told.at(-1)).toMatch(message);
});

test("a stack is found by its name, also where the context's name has dots", async () => {
  await opened(await kubeconfig("first", await stubCluster()), stateOf(undefined));
  expect(await findStack(stackName, {}, session())).toMatchObject({ name: stackName });
  await expect(findStack("examples/none.yaml", {}, session())).rejects.toThrow(/there is no such file/);
});

test("a deployed experiment is found by its file, its name and its stack's name", async () => {
  const file = join("stacks", `Pulumi.${stackName}.yaml`);
  await writeFile(file, stringify({ config: { "orrery:target": "context", "orrery:context": context } }));
  onTestFinished(() => rm(file));
  const written = join(folder, "experiment.yaml");
  await writeFile(written, `name: ${name}\n`);
  await fakePulumi(folder, stateOf(undefined), name);
  for (const argument of [written, name, stackName]) {
    expect(await findStack(argument, { context }, session())).toMatchObject({ name: stackName });
    expect(await findExperiment(argument, { context })).toMatchObject({ name, options: { context } });
  }
  expect(await findExperiment(stackName, {})).toMatchObject({ name, options: { target: "context", context } });
});

test("a name that is one experiment's and another one's stack is refused while both are deployed", async () => {
  for (const stack of [name, stackName]) {
    const file = join("stacks", `Pulumi.${stack}.yaml`);
    await writeFile(file, stringify({ config: { "orrery:target": "context", "orrery:context": context } }));
    onTestFinished(() => rm(file));
  }
  const found = async (state: ReturnType<typeof stateOf>) => {
    await fakePulumi(folder, state);
    return await findStack(name, { context }, session()).catch(String);
  };
  expect(await found(stateOf(join(folder, "kubeconfig")))).toContain(`Name the stack ${stackName}, or give the file`);
  expect(await found(stateOf(undefined))).toMatchObject({ name });
});

test("options that a stack was deployed with lead to the same cluster again, until others are given", async () => {
  const file = join("stacks", `Pulumi.${name}-kind.yaml`);
  await writeFile(
    file,
    stringify({ config: { "orrery:options": '{"cluster":"b"}', "orrery:images": '{"kv":"x/kv:1"}' } }),
  );
  onTestFinished(() => rm(file));
  const chosen = async (options: object) =>
    (await chooseTarget(await withStoredOptions(name, { target: "kind", ...options }))).settings;
  expect(await chosen({})).toEqual({ images: { kv: "x/kv:1" }, options: { cluster: "b" } });
  expect(await chosen({ targetOption: { cluster: "c" } })).toEqual({
    images: { kv: "x/kv:1" },
    options: { cluster: "c" },
  });
  expect(await chosen({ target: "minikube" })).toMatchObject({ images: {}, options: {} });
});

test("a user who is not root gets a cluster of Docker, and is told all that is missing before anything is made", async () => {
  vi.spyOn(process, "getuid").mockReturnValue(1000);
  onTestFinished(() => void vi.restoreAllMocks());
  vi.stubEnv("PATH", folder);
  const outcome = await setUp(loaded, {}, session()).catch((error: unknown) => error);
  expect(told).toEqual([expect.stringMatching(/^deploying to kind on your Docker.*needs Linux and root/)]);
  expect(outcome).toBeInstanceOf(EnvironmentError);
  expect(String(outcome)).toMatch(/cannot deploy to the target kind: docker: .*no docker on PATH/);
  expect(String(outcome)).toContain("Install Docker");
  await expect(access(join(folder, "home"))).rejects.toThrow(/ENOENT/);
});
