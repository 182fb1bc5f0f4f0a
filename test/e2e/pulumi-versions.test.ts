import { existsSync } from "node:fs";
import { glob, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import semver from "semver";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { packOrrery, withoutNpmVariables } from "../support/packed-package.ts";
import { agingChain, openPulumiStack, writeProgram } from "../support/pulumi-project.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

const ranges = Object.entries<string>(JSON.parse(await readFile("package.json", "utf8")).peerDependencies);
const versions = {
  newest: ranges.map(([name]) => `${name}@latest`),
  oldest: ranges.map(([name, range]) => `${name}@${semver.minVersion(range)}`),
};

const projectFile = `name: existing
runtime: {name: nodejs, options: {typescript: false}}
main: index.mts
plugins: {providers: [{name: orrery, path: node_modules/orrery/bin}]}
`;

describe.skipIf(!cluster.available)("Orrery installed in an existing Pulumi project", () => {
  let folder: string;
  let archive: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-versions-"));
    env = withoutNpmVariables(cluster.environment());
    env.PATH = [dirname(process.execPath), process.env.PATH].join(delimiter);
    archive = await packOrrery(folder, env);
  });

  afterAll(() => rm(folder, { recursive: true, force: true }));

  describe.each(Object.entries(versions))("with the %s supported SDKs", (name, sdks) => {
    let cwd: string;
    const mustSucceed = async (program: string, ...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await execute(program, args, { cwd, env });
      expect(code, stdout + stderr).toBe(0);
      return stdout;
    };

    beforeAll(async () => {
      cwd = join(folder, name);
      await mkdir(cwd);
      await writeFile(join(cwd, "package.json"), JSON.stringify({ private: true, type: "module" }));
      await writeFile(join(cwd, "Pulumi.yaml"), projectFile);
      const experiment = { schema: "orrery/v1", name, extends: agingChain, workload: { phases: { measure: "6s" } } };
      await writeFile(join(cwd, "chain.yaml"), JSON.stringify(experiment));
      for (const packages of [sdks, [archive]])
        await mustSucceed("npm", "install", "--save-exact", "--ignore-scripts", "--no-audit", "--no-fund", ...packages);
    });

    test("the project has one copy of each SDK, and Pulumi finds only the Kubernetes plugin to download", async () => {
      const found: string[] = [];
      for await (const file of glob("node_modules/**/package.json", { cwd })) {
        const text = await readFile(join(cwd, file), "utf8");
        if (/"name": "@pulumi\/pulumi"|"resource": true/.test(text)) found.push(dirname(file));
      }
      expect(found.sort()).toEqual(["node_modules/@pulumi/kubernetes", "node_modules/@pulumi/pulumi"]);
    });

    test("the EKS cluster is declared without the AWS SDK, and its program loads", async () => {
      const program = `const { clusterGraph } = await import("./node_modules/orrery/dist/ci/cluster-stack.js");
        console.log((await clusterGraph()).map(({ type }) => type).join());
        await import("orrery/eks-program").catch((error) => console.log(error.message));`;
      expect(existsSync(join(cwd, "node_modules/@pulumi/aws"))).toBe(false);
      expect(await mustSucceed("node", "--input-type=module", "--eval", program)).toMatch(
        /aws:eks\/cluster:Cluster.*Missing required configuration variable 'orrery-eks:cluster'/s,
      );
    });

    test("a program with `moduleResolution: node` finds the types", async () => {
      await writeFile(
        join(cwd, "legacy.ts"),
        'export { Network } from "orrery/components"; export { run } from "orrery";',
      );
      const options = ["--module", "commonjs", "--moduleResolution", "node", "--ignoreDeprecations", "6.0"];
      const compiler = resolve("node_modules/@typescript/native/bin/tsc");
      await mustSucceed("node", compiler, "--noEmit", "--strict", "--skipLibCheck", ...options, "legacy.ts");
    });

    test("`orrery run` passes", async () => {
      const command = ["orrery", "run", "chain.yaml", "--destroy", "--json"];
      expectVerdict(await measure(async () => parseRun(await execute("npx", command, { cwd, env }))), "pass");
    });

    const programs = {
      "a Run in the project's program": `const network = new orrery.Network("chain", { file: "chain.yaml" });
        new orrery.Run("run", { network });`,
      "a Run from the provider": `const remote = (type, name, args) => new pulumi.ComponentResource(type, name, args, {}, true);
        remote("orrery:index:Run", "run", { network: remote("orrery:index:Network", "chain", { file: "chain.yaml" }) });`,
    };

    test.each(Object.entries(programs))("%s passes", async (title, program) => {
      await writeProgram(cwd, program);
      const { pulumi, up } = await openPulumiStack(cwd, title.includes("provider") ? "provider" : "program", env);
      await pulumi("config", "set", "orrery:target", "local");
      expect(await up()).toMatch(/PASS[:,] /);
    });
  });
});
