import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import orreryPackage from "../../../../package.json" with { type: "json" };
import { loadExperiment } from "../../../../schema/load.ts";
import { loadStudy } from "../../../../schema/study/load.ts";
import { execute } from "../../../support/cli.ts";

let cwd: string;
beforeEach(async () => {
  cwd = await mkdtemp(join(tmpdir(), "orrery-new-"));
});
afterEach(() => rm(cwd, { recursive: true, force: true }));

const orreryNew = (...args: string[]) =>
  execute(process.execPath, [resolve("cli/orrery.js"), "new", ...args, "--json"], { cwd });

test("`orrery new` creates package.json and extends .gitignore for the first experiment, but not for the second", async () => {
  await writeFile(join(cwd, ".gitignore"), "results/\nsecrets");
  const first = await orreryNew();
  expect(JSON.parse(first.stdout), first.stderr).toEqual(["kv.yaml", "package.json", ".gitignore"]);
  expect(await readFile(join(cwd, ".gitignore"), "utf8")).toMatch(/^results\/\nsecrets\nnode_modules\/\n/);
  const manifest = await readFile(join(cwd, "package.json"), "utf8");
  const second = await orreryNew("mesh");
  expect(JSON.parse(second.stdout), second.stderr).toEqual(["mesh.yaml"]);
  expect(await readFile(join(cwd, "package.json"), "utf8")).toBe(manifest);
});

test("`orrery new` writes nothing if one of its output files already exists", async () => {
  await orreryNew("--workflow");
  const before = await readdir(cwd);
  const { code, stderr } = await orreryNew("quorum", "--workflow");
  expect(code).toBe(3);
  expect(stderr).toContain("preview.yml: already exists and will not be overwritten.");
  expect(await readdir(cwd)).toEqual(before);
});

test("--pulumi adds a program for the experiment, its stack files, and the packages that it imports", async () => {
  const { stdout, stderr } = await orreryNew("mesh", "--pulumi");
  const stacks = ["eks", "kind", "local", "minikube"].map((target) => `Pulumi.${target}.yaml`);
  expect(JSON.parse(stdout), stderr).toEqual(expect.arrayContaining(["mesh.yaml", "Pulumi.yaml", ...stacks]));
  const read = (name: string) => readFile(join(cwd, name), "utf8");
  expect(await read(parse(await read("Pulumi.yaml")).main)).toMatch(/Network\("mesh", \{\s+file: "mesh.yaml"/);
  expect(parse(await read("Pulumi.yaml")).name).toBe("mesh");
  const { dependencies } = JSON.parse(await read("package.json"));
  expect(dependencies["@pulumi/pulumi"]).toBe(orreryPackage.dependencies["@pulumi/pulumi"]);
  expect(dependencies["@pulumi/kubernetes"]).toBe(orreryPackage.dependencies["@pulumi/kubernetes"]);
  expect(await read(".npmrc")).toBe("install-links=true\n");
});

test("--workflow adds the preview workflow, and CI jobs that run the experiment with the GitHub action in the npm package", async () => {
  await writeFile(join(cwd, "package.json"), "{}");
  const folder = join(cwd, "my networks");
  await mkdir(folder);
  await execute(process.execPath, [resolve("cli/orrery.js"), "new", "mesh", "--workflow"], { cwd: folder });
  const readWorkflow = (name: string) => readFile(join(cwd, ".github/workflows", name), "utf8");
  expect(await readWorkflow("preview.yml")).toBe(await readFile("ci/workflow.yml", "utf8"));
  const { jobs } = parse(await readWorkflow("orrery.yml"));
  const step = { uses: "./node_modules/orrery", with: { files: "my?networks/mesh.yaml" } };
  expect([jobs["pull-request"].steps.at(-1), jobs.nightly.steps.at(-1)]).toMatchObject([step, step]);
  expect(jobs).not.toHaveProperty("report-card");
  expect(orreryPackage.files).toEqual(expect.arrayContaining(["action.yml", "ci/*.yml"]));
});

test.each([
  [["litecoin"], "litecoin.yaml"],
  [["litecoin.yaml"], "litecoin.yaml"],
  [[], "litecoin.yaml kv.yaml"],
])(
  "`orrery new --workflow` with the arguments %j generates a workflow that runs the existing experiment file",
  async (args, files) => {
    await orreryNew("litecoin");
    await writeFile(join(cwd, "compose.yaml"), "services: {}");
    const { code, stderr } = await orreryNew(...args, "--workflow");
    expect(code, stderr).toBe(0);
    const { jobs } = parse(await readFile(join(cwd, ".github/workflows/orrery.yml"), "utf8"));
    expect(jobs.nightly.steps.at(-1).with.files).toBe(files);
    expect(jobs["report-card"].steps.at(-1).with.files).toBe("litecoin-card.yaml");
    expect(stderr).toMatch(/a source that a runner can reach.*need package-lock\.json/s);
  },
);

test("the workflow of a chain starts with its report card, and keeps a card that the user has edited", async () => {
  const { code, stderr } = await orreryNew("cometbft", "--workflow");
  expect(code, stderr).toBe(0);
  const { jobs } = parse(await readFile(join(cwd, ".github/workflows/orrery.yml"), "utf8"));
  expect(Object.keys(jobs)).toEqual(["report-card", "pull-request", "nightly"]);
  const card = join(cwd, jobs["report-card"].steps.at(-1).with.files);
  expect((await loadStudy(card)).vary.scenario).toEqual(expect.arrayContaining(["no-fault", "split", "wipe"]));
  await writeFile(card, "skip: [wipe]\n", { flag: "a" });
  await rm(join(cwd, ".github"), { recursive: true });
  expect((await orreryNew("cometbft", "--workflow")).code).toBe(0);
  expect((await loadStudy(card)).vary.scenario).not.toContain("wipe");
});

test("a chain with twins gets a workflow without a report card, and the reason", async () => {
  const { code, stdout, stderr } = await orreryNew("quorum-twins", "--workflow");
  expect(code, stderr).toBe(0);
  expect(stderr).toMatch(/no report card for quorum-twins\.yaml.*all validators are honest/s);
  expect(stdout).not.toContain("-card.yaml");
});

test("the Rust connector comes with its sources, a build command, and an entry in .gitignore", async () => {
  const { stdout, stderr } = await execute(process.execPath, [resolve("cli/orrery.js"), "new", "connector-rust"], {
    cwd,
  });
  expect(stdout, stderr).toContain("sh connectors/redis-rust/build.sh && npx orrery run connector-rust.yaml");
  expect((await readdir(join(cwd, "connectors/redis-rust"), { recursive: true })).sort()).toEqual([
    ".dockerignore",
    "Cargo.lock",
    "Cargo.toml",
    "Dockerfile",
    "build.sh",
    "src",
    "src/main.rs",
    "src/protocol.rs",
  ]);
  expect(await readFile(join(cwd, ".gitignore"), "utf8")).toContain("\nconnectors/redis-rust/target/\n");
});

test("the CometBFT example needs at most 50 lines of YAML, 15 lines of script and no connector", async () => {
  const { stdout, stderr } = await orreryNew("cometbft");
  expect(JSON.parse(stdout), stderr).toEqual(["cometbft.yaml", "setup/cometbft.sh", "package.json", ".gitignore"]);
  const linesOf = async (file: string) => (await readFile(join(cwd, file), "utf8")).trimEnd().split("\n");
  const yaml = await linesOf("cometbft.yaml");
  const script = await linesOf("setup/cometbft.sh");
  expect(yaml.length).toBeLessThanOrEqual(50);
  expect(script.length).toBeLessThanOrEqual(15);
  // The first line contains the installation path, so its length varies.
  expect([...yaml.slice(1), ...script].filter((line) => line.length > 120)).toEqual([]);
  const { experiment, warnings } = await loadExperiment(join(cwd, "cometbft.yaml"));
  expect(warnings).toEqual([]);
  expect(experiment.network).toMatchObject({ replicas: 4 });
  expect(experiment.network).not.toHaveProperty("connector");
});

test("`orrery new` copies an example together with its connector", async () => {
  const { stdout, stderr } = await execute(process.execPath, [resolve("cli/orrery.js"), "new", "litecoin"], { cwd });
  expect(stdout, stderr).toMatch(/connectors\/litecoin.ts.*\nrun it: npm install && /);
});

test("`orrery new` reuses the files that two examples share, and says so if the user has modified one of them", async () => {
  const write = (name: string) => execute(process.execPath, [resolve("cli/orrery.js"), "new", name], { cwd });
  expect((await write("litecoin")).stdout).toContain("setup/litecoin.conf");
  expect((await write("litecoin-double-spend")).stdout).toContain("written: litecoin-double-spend.yaml\n");
  await rm(join(cwd, "litecoin.yaml"));
  await writeFile(join(cwd, "setup/litecoin.conf"), "changed");
  expect((await write("litecoin")).stderr).toContain("litecoin.yaml uses your existing setup/litecoin.conf");
  expect(await readFile(join(cwd, "setup/litecoin.conf"), "utf8")).toBe("changed");
});

test("`orrery new` copies a study together with its experiment and the experiment's files", async () => {
  const args = [resolve("cli/orrery.js"), "new", "break-cometbft"];
  const { stdout, stderr } = await execute(process.execPath, args, { cwd });
  expect(stdout, stderr).toContain("written: break-cometbft.yaml, cometbft.yaml, setup/cometbft.sh, package.json");
  expect(stdout).toMatch(/npx orrery study break-cometbft\.yaml\n?$/);
  expect((await loadStudy(join(cwd, "break-cometbft.yaml"))).base.experiment.name).toBe("cometbft");
});

test("a copied study uses the project's modified experiment, and never replaces an existing study", async () => {
  await writeFile(join(cwd, "geth-clique.yaml"), "my experiment");
  const { stdout, stderr } = await orreryNew("capacity-evm");
  expect(JSON.parse(stdout), stderr).toEqual(["capacity-evm.yaml", "package.json", ".gitignore"]);
  expect(stderr).toContain("capacity-evm.yaml uses your existing geth-clique.yaml");
  expect(await readFile(join(cwd, "geth-clique.yaml"), "utf8")).toBe("my experiment");
  await writeFile(join(cwd, "capacity-evm.yaml"), "my study");
  expect((await orreryNew("capacity-evm")).code).toBe(3);
  expect(await readFile(join(cwd, "capacity-evm.yaml"), "utf8")).toBe("my study");
});

test.each(["../examples/kv", "chain"])("`orrery new %s` fails and lists the available examples", async (name) => {
  const { code, stderr } = await orreryNew(name);
  expect([code, await readdir(cwd)]).toEqual([3, []]);
  expect(stderr).toContain("cometbft, cometbft-sentries, connector-go,");
});

test.each([
  ["github:example/orrery", "fund=false", "fund=false\nallow-git=root\n"],
  ["git+ssh://git@example.org/orrery.git", "", "allow-git=root\n"],
  ["github:example/orrery", "allow-git = none\n", "allow-git = none\n"],
  ["file:vendor/orrery.tgz", "", ""],
])("with Orrery from %s, `orrery new` turns the .npmrc %j into %j", async (orrery, before, after) => {
  await writeFile(join(cwd, "package.json"), JSON.stringify({ dependencies: { orrery } }));
  await writeFile(join(cwd, ".npmrc"), before);
  expect(await orreryNew()).toMatchObject({ code: 0 });
  expect(await readFile(join(cwd, ".npmrc"), "utf8")).toBe(after);
});
