import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { orrery } from "../../support/cli.ts";

const folder = await mkdtemp(join(tmpdir(), "orrery-cli-"));
afterAll(() => rm(folder, { recursive: true }));
const home = join(folder, "home");
const environment = { ORRERY_HOME: home, KUBECONFIG: join(folder, "kubeconfig") };
const experiment = await readFile("examples/kv.yaml", "utf8");

async function writeTestFile(name: string, text: string): Promise<string> {
  const file = join(folder, name);
  await writeFile(file, text);
  return file;
}

beforeAll(async () => {
  await writeTestFile(
    "kubeconfig",
    JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "gone", cluster: { server: "https://127.0.0.1:9" } }],
      users: [{ name: "nobody", user: {} }],
      contexts: [{ name: "gone", context: { cluster: "gone", user: "nobody" } }],
    }),
  );
});

describe("the CLI exits with code 3, prints a clear error and creates nothing when given", () => {
  test.each<[string, () => Promise<string[]> | string[], RegExp]>([
    ["an unknown command", () => ["rnu"], /unknown command 'rnu'/],
    ["--help for an unknown command", () => ["rnu", "--help"], /unknown command 'rnu'\s+\(Did you mean run\?\)/],
    ["help for an unknown subcommand", () => ["help", "local", "strat"], /unknown command 'strat'/],
    ["an unknown option", () => ["run", "examples/kv.yaml", "--fast"], /unknown option '--fast'/],
    ["an experiment file that does not exist", () => ["run", "nowhere.yaml"], /nowhere\.yaml: there is no such file/],
    [
      "an unknown key",
      async () => ["run", await writeTestFile("key.yaml", `${experiment}\nspeed: 1\n`)],
      /unknown key "speed"/,
    ],
    [
      "an unknown operation",
      async () => ["run", await writeTestFile("operation.yaml", experiment.replace("get: 9", "gett: 9"))],
      /unknown key "gett"\. Write one of put, get,/,
    ],
    [
      "a results folder whose parent is a file",
      async () => ["run", "examples/kv.yaml", "--results", join(await writeTestFile("taken", ""), "results")],
      /taken\/results cannot be written: expected a folder but found a file \(ENOTDIR\)\.\n {2}.*--results <folder>/,
    ],
    [
      "an output folder that is a file",
      async () => ["render", "examples/kv.yaml", "--as", "kustomize", "--output", await writeTestFile("taken", "")],
      /taken cannot be created: expected a folder but found a file \(EEXIST\)\.\n {2}Move that file away/,
    ],
    ["a file that is not YAML", () => ["run", "README.md"], /^\norrery: README\.md:\d+: not valid YAML/],
    [
      "an excessive replica count",
      async () => ["up", await writeTestFile("count.yaml", experiment.replace("replicas: 3", "replicas: 5000"))],
      /network\.replicas: 5000/,
    ],
    ["an unknown target", () => ["run", "examples/kv.yaml", "--target", "moon"], /no target "moon"/],
    [
      "a kubeconfig context that does not exist",
      () => ["run", "examples/kv.yaml", "--context", "other"],
      /no context "other".*\n?.*gone/,
    ],
    ["an unreachable cluster", () => ["run", "examples/kv.yaml", "--context", "gone"], /127\.0\.0\.1:9 is unreachable/],
    [
      "an image option without a reference",
      () => ["run", "examples/kv.yaml", "--context", "gone", "--image", "kv"],
      /Expected --image kv=<reference>/,
    ],
    ["an unknown image name", () => ["run", "examples/kv.yaml", "--image", "kvv=a"], /no image "kvv"\. kv runs kv,/],
    [
      "--set twice for the same field",
      () => ["render", "examples/kv.yaml", "--set", "network.replicas=5", "--set", "network.replicas=7"],
      /network\.replicas is already set to 5/,
    ],
    [
      "--set without an experiment file",
      () => ["doctor", "--set", "network.replicas=5"],
      /--set: requires an experiment file/,
    ],
    [
      "a Keramik Simulation whose network is not deployed",
      () => ["run", "test/fixtures/keramik/basic.yaml"],
      /the network "small" is not deployed: .*Pass the Network file too: orrery run small\.yaml basic\.yaml/,
    ],
    [
      "an option that the target does not support",
      () => ["doctor", "-t", "eks", "-T", "zone=a"],
      /eks has no option zone/,
    ],
    [
      "a target that the Pulumi operator cannot deploy to",
      () => ["render", "examples/kv.yaml", "--as", "pulumi-operator", "-t", "kind"],
      /deploys to the cluster it runs in/,
    ],
    [
      "local images that the Pulumi operator's cluster cannot pull",
      () => ["render", "examples/kv.yaml", "--as", "pulumi-operator", "--image", "kv=x/kv:1"],
      /images of this machine: driver\.\n.*--image driver=<reference>/,
    ],
    ["a run that does not exist", () => ["report", "kv/20200101-000000"], /no such run/],
  ])("%s", async (_, args, message) => {
    const outcome = await orrery(await args(), environment);
    expect(outcome.stderr).toMatch(message);
    expect(outcome.stderr).not.toMatch(/\n\s+at /); // There is no stack trace.
    expect(outcome.code).toBe(3);
    await expect(readdir(home)).rejects.toThrow(/ENOENT/);
  });
});

describe("without a cluster", () => {
  test("render prints manifests without private keys", async () => {
    const { code, stdout } = await orrery(["render", "examples/kv.yaml"], environment);
    expect(code).toBe(0);
    expect(stdout.match(/^kind: StatefulSet$/gm)).toHaveLength(1);
    expect(stdout).toContain("(secret)");
    expect(stdout).not.toMatch(/group-key: [0-9a-f]{64}/);
  });

  test("render lists the images that have no registry reference, and uses the references given with --image", async () => {
    const missing = await orrery(["render", "examples/kv.yaml", "--image", "kv=example.org/kv:1"], environment);
    expect(missing.stderr).toMatch(/images of this machine: driver\.\n.*--image driver=<reference>/);
    expect(missing.stdout).toMatch(/image: example\.org\/kv:1$/m);
    const images = ["kv=example.org/kv:1", "driver=example.org/driver:2", "shell=example.org/shell:3"];
    const named = ["render", "examples/kv.yaml", "--image", ...images];
    const { code, stdout, stderr } = await orrery(named, environment);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(new Set(stdout.match(/(?<=image: ).*$/gm))).toEqual(new Set(images.map((image) => image.split("=")[1])));
  });

  test("render accepts options before the file, and reads the file from standard input", async () => {
    const args = ["--image", "kv=example.org/kv:1", "driver=example.org/driver:2"];
    const first = await orrery(["render", ...args, "-"], environment, experiment);
    const last = await orrery(["render", "examples/kv.yaml", ...args], environment);
    expect(first).toEqual(last);
    expect(first.stdout).toMatch(/image: example\.org\/driver:2$/m);
  });

  test("render warns about options and environment variables that have no effect", async () => {
    const args = ["render", "examples/kv.yaml", "--image", "jaeger=a", "--repository", "b"];
    const { code, stderr } = await orrery(args, { ...environment, ORRERY_HOEM: "c" });
    expect(code).toBe(0);
    expect(stderr).toMatch(/warning: --image: kv does not run jaeger/);
    expect(stderr).toMatch(/warning: --repository: ignored; it applies only to --as pulumi-operator/);
    expect(stderr).toMatch(/warning: unknown variable ORRERY_HOEM/);
  });

  test("render fills in secret values with --root-secret, and the same secret file gives the same output", async () => {
    const args = ["render", "examples/kv.yaml", "--root-secret", join(folder, "root")];
    const first = await orrery(args, environment);
    const again = await orrery(args, environment);
    expect(first.stdout).toMatch(/^ {2}group-key: [0-9a-f]{64}$/m);
    expect(first.stdout).not.toContain("(secret)");
    expect(again.stdout).toBe(first.stdout);
    const other = await orrery([...args.slice(0, -1), await writeTestFile("other", "no secret")], environment);
    expect(other).toMatchObject({ code: 3, stderr: expect.stringMatching(/other does not hold 32 bytes in hex/) });
  });

  test("preview shows the complete plan, and reports that no cluster is running", async () => {
    const { code, stdout, stderr } = await orrery(["preview", "examples/kv.yaml"], environment);
    expect(stderr).toMatch(/no local cluster is running/);
    expect(stdout).toMatch(/StatefulSet {2}kv/);
    expect(stdout).not.toMatch(/Job/); // `up` deploys the network without starting a run.
    expect(code).toBe(0);
  });

  test("render warns about an even number of members, but succeeds", async () => {
    const file = await writeTestFile("even.yaml", experiment.replace("replicas: 3", "replicas: 4"));
    const { code, stderr } = await orrery(["render", file], environment);
    expect(stderr).toMatch(/warning: .*4 members tolerate no more failures than 3/);
    expect(code).toBe(0);
  });
});
