import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { namespaceOf } from "../../components/names.ts";
import { namespaceUid } from "../../targets/kube-client.ts";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { packOrrery, withoutNpmVariables } from "../support/packed-package.ts";
import { agingChain, expectGatedRelease } from "../support/pulumi-project.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

/** Installs Orrery as users do, with only npm, in folders outside the checkout. */
describe.skipIf(!cluster.available)("Orrery installed in a user's project", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let archive: string;

  /** Runs a program in a test folder, and expects exit code 0. */
  const mustSucceed = async (project: string, program: string, ...args: string[]): Promise<CommandOutcome> => {
    const outcome = await execute(program, args, { cwd: join(folder, project), env });
    expect(outcome.code, `${program} ${args.join(" ")}\n${outcome.stdout.slice(-3_000)}\n${outcome.stderr}`).toBe(0);
    return outcome;
  };
  const install = (project: string, ...packages: string[]) =>
    mustSucceed(project, "npm", "install", "--no-audit", "--no-fund", ...packages);

  /** Runs an experiment with the installed command, and expects it to pass. */
  const expectPassingRun = async (project: string, ...args: string[]): Promise<void> => {
    const command = ["orrery", "run", ...args, "--destroy", "--json"];
    const run = await measure(async () => parseRun(await execute("npx", command, { cwd: join(folder, project), env })));
    expectVerdict(run, "pass");
  };

  /** Runs a shortened version of the default experiment that `orrery new` writes. */
  const runFirst = async (project: string, name: string): Promise<void> => {
    await mustSucceed(project, "npx", "orrery", "new");
    const experiment = join(folder, project, "kv.yaml");
    await writeFile(experiment, (await readFile(experiment, "utf8")).replace("name: kv\n", `name: ${name}\n`));
    const small = ["network.storage=64Mi", "network.cpu=50m", "workload.arrival.rate=10/s", "workload.workers=1"];
    const timing = ["workload.phases.measure=8s", "workload.timeout=60s"];
    const values = [...small, ...timing, "faults=[]", "objectives=[{metric: lost_writes, max: 0}]"];
    const args = values.flatMap((value) => ["--set", value]);
    await expectPassingRun(project, "kv.yaml", ...args);
    expect(await readdir(join(folder, project))).toEqual(expect.arrayContaining(["results", "stacks"]));
  };

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-package-"));
    for (const project of ["node", "empty", "git", "program", "system"]) await mkdir(join(folder, project));
    env = withoutNpmVariables(cluster.environment());
    const node = `node-linux-${process.arch}`;
    await install("node", `${node}@26.0.0`);
    env.PATH = [join(folder, "node/node_modules", node, "bin"), process.env.PATH].join(delimiter);
    archive = await packOrrery(folder, env);
  });

  afterAll(async () => {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  test("the `npm pack` archive installs in an empty folder and runs an experiment that passes", async () => {
    await install("empty", archive);
    await runFirst("empty", `packed-${process.pid}`);
  });

  test("the command that `orrery init` prints works", async () => {
    const { stdout } = await mustSucceed("empty", "npx", "orrery", "init", "kv.yaml");
    const [, command = ""] = /is ready for: (.*)/.exec(stdout) ?? [];
    expect((await mustSucceed("empty", "sh", "-c", command)).stdout).toMatch(/\d+ to create/);
  });

  describeExtended("other ways to install and use the package", () => {
    test("the guide's test file runs two networks at once, and leaves no namespace or open handle", async () => {
      const [, code] = /```ts\n(.*?)```/s.exec(await readFile("docs/guides/from-a-test.md", "utf8")) ?? [];
      // Node.js opens standard input when a module first imports `node:process`. That handle does not keep a process alive.
      const handleCheck = `await import("node:process");
      const before = process.getActiveResourcesInfo();
      test("nothing stays open", { timeout: 20_000 }, async ({ expect }) => {
        await new Promise((resolve) => setTimeout(resolve, 1_000));
        const now = process.getActiveResourcesInfo();
        // The one further timer is the timeout of this test.
        for (const kind of [...before, "Timeout"]) if (now.includes(kind)) now.splice(now.indexOf(kind), 1);
        expect(now).toEqual([]);
      });`;
      await writeFile(join(folder, "empty/store.test.ts"), `${code}\n${handleCheck}`);
      await install(
        "empty",
        archive,
        `vitest@${JSON.parse(await readFile("package.json", "utf8")).devDependencies.vitest}`,
      );
      const runTests = () => execute("npx", ["vitest", "run", "--no-color"], { cwd: join(folder, "empty"), env });
      const first = await runTests();
      // Like `measure`, this repeats only a run that the machine has made invalid.
      const { stdout, stderr } = first.stderr.includes("the machine was too busy") ? await runTests() : first;
      expect(stdout, stderr).toContain("3 passed");
      for (const name of ["store", "impossible"])
        expect(await namespaceUid(cluster.config(), namespaceOf(name))).toBeUndefined();
    });

    test("plain `pulumi up` in the project of `orrery new --pulumi` deploys a release only after a pass", async () => {
      await writeFile(join(folder, "empty/chain.yaml"), `schema: orrery/v1\nextends: ${agingChain}\n`);
      await mustSucceed("empty", "npx", "orrery", "new", "chain.yaml", "--pulumi");
      await expectGatedRelease(join(folder, "empty"), env);
    });

    test("an installation from Git runs an experiment that passes", async () => {
      await writeFile(join(folder, "git/.npmrc"), "allow-git=root\n");
      await install("git", `git+file://${resolve(".")}`);
      await runFirst("git", `git-${process.pid}`);
    });

    /** Copies an example that depends on Orrery, installs the archive, and type-checks the example in strict mode. */
    const installExample = async (project: string): Promise<void> => {
      await cp(`examples/own-${project}`, join(folder, project), { recursive: true });
      const manifest = join(folder, project, "package.json");
      await writeFile(manifest, (await readFile(manifest, "utf8")).replace("github:<owner>/orrery", `file:${archive}`));
      await install(project);
      await mustSucceed(project, "npx", "tsc");
    };

    test("an experiment with a user-defined system passes", async () => {
      await installExample("system");
      await expectPassingRun("system", "echo.yaml");
    });

    test("a user's Pulumi program passes strict type checks and deploys a network with the Pulumi CLI", async () => {
      await installExample("program");
      const variables = z.record(z.string(), z.string());
      env = {
        ...env,
        ...variables.parse(JSON.parse((await mustSucceed("program", "npx", "orrery", "env", "--json")).stdout)),
      };
      env.KUBECONFIG = cluster.kubeconfig();
      const { stdout } = await mustSucceed(
        "program",
        "npx",
        "orrery",
        "images",
        "load",
        "kv",
        "driver",
        "shell",
        "--json",
      );
      const images = z.array(z.object({ name: z.string(), reference: z.string() })).parse(JSON.parse(stdout));
      const pulumi = (...args: string[]) => mustSucceed("program", "pulumi", "--non-interactive", ...args);
      await pulumi("stack", "init", "dev");
      await pulumi("config", "set", "--secret", "rootSecret", "5a".repeat(32));
      for (const { name, reference } of images) await pulumi("config", "set", "--path", `images.${name}`, reference);
      try {
        await pulumi("up", "--yes", "--skip-preview");
        const members = z
          .array(z.string())
          .parse(JSON.parse((await pulumi("stack", "output", "members", "--json")).stdout));
        expect(members).toHaveLength(3);
      } finally {
        await pulumi("destroy", "--yes", "--skip-preview");
        await pulumi("stack", "rm", "--yes");
      }
    });
  });
});
