import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

/** Orrery as its users install it, with npm alone, in folders outside the checkout. */
describe.skipIf(!cluster.available)("installed in a project of one's own", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let archive: string;

  /** Runs a program in a folder of the test, and expects it to end well. */
  const done = async (place: string, program: string, ...args: string[]): Promise<CommandOutcome> => {
    const outcome = await execute(program, args, { cwd: join(folder, place), env });
    expect(outcome.code, `${program} ${args.join(" ")}\n${outcome.stdout.slice(-3_000)}\n${outcome.stderr}`).toBe(0);
    return outcome;
  };
  const install = (place: string, ...packages: string[]) =>
    done(place, "npm", "install", "--no-audit", "--no-fund", ...packages);

  /** Runs an experiment with the installed command, and expects it to pass. */
  const expectPassingRun = async (place: string, ...args: string[]): Promise<void> => {
    const command = ["orrery", "run", ...args, "--destroy", "--json"];
    const run = await measure(async () => parseRun(await execute("npx", command, { cwd: join(folder, place), env })));
    expectVerdict(run, "pass");
  };

  /** A short run of the first experiment that `orrery new` writes. */
  const runFirst = async (place: string, name: string): Promise<void> => {
    await done(place, "npx", "orrery", "new");
    const experiment = join(folder, place, "kv.yaml");
    await writeFile(experiment, (await readFile(experiment, "utf8")).replace("name: kv\n", `name: ${name}\n`));
    const small = ["network.storage=64Mi", "network.cpu=50m", "workload.arrival.rate=10/s", "workload.workers=1"];
    const patient = ["workload.phases.measure=8s", "workload.timeout=60s"];
    const values = [...small, ...patient, "faults=[]", "objectives=[{metric: lost_writes, max: 0}]"];
    const args = values.flatMap((value) => ["--set", value]);
    await expectPassingRun(place, "kv.yaml", ...args);
    expect(await readdir(join(folder, place))).toEqual(expect.arrayContaining(["results", "stacks"]));
  };

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-package-"));
    for (const place of ["node", "empty", "git", "program", "system"]) await mkdir(join(folder, place));
    // Variables of the npm that runs this test would lead npm back to the checkout.
    const ofNpm = Object.keys(process.env).filter((name) => /^npm_/i.test(name) || name === "INIT_CWD");
    env = { ...cluster.environment(), ...Object.fromEntries(ofNpm.map((name) => [name, undefined])) };
    const node = `node-linux-${process.arch}`;
    await install("node", `${node}@22`);
    env.PATH = [join(folder, "node/node_modules", node, "bin"), process.env.PATH].join(delimiter);
    const { stdout } = await execute("npm", ["pack", "--json", "--pack-destination", folder], { env });
    const [packed] = z.array(z.object({ filename: z.string() })).parse(JSON.parse(stdout));
    archive = join(folder, packed?.filename ?? "");
  });

  afterAll(async () => {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  test("the archive of npm pack runs an experiment to pass, from an empty folder", async () => {
    await install("empty", archive);
    await runFirst("empty", `packed-${process.pid}`);
  });

  describeExtended("in other ways", () => {
    test("an installation from git runs an experiment to pass", async () => {
      await install("git", `git+file://${resolve(".")}`);
      await runFirst("git", `git-${process.pid}`);
    });

    /** An example that depends on Orrery, with the archive installed, under strict types. */
    const example = async (place: string): Promise<void> => {
      await cp(`examples/own-${place}`, join(folder, place), { recursive: true });
      const manifest = join(folder, place, "package.json");
      await writeFile(manifest, (await readFile(manifest, "utf8")).replace("github:<owner>/orrery", `file:${archive}`));
      await install(place);
      await done(place, "npx", "tsc");
    };

    test("a system of one's own runs to pass", async () => {
      await example("system");
      await expectPassingRun("system", "echo.yaml");
    });

    test("a Pulumi program of one's own deploys a network with plain pulumi, under strict types", async () => {
      await example("program");
      const variables = z.record(z.string(), z.string());
      env = {
        ...env,
        ...variables.parse(JSON.parse((await done("program", "npx", "orrery", "env", "--json")).stdout)),
      };
      env.KUBECONFIG = cluster.kubeconfig();
      const { stdout } = await done("program", "npx", "orrery", "images", "load", "kv", "driver", "shell", "--json");
      const images = z.array(z.object({ name: z.string(), reference: z.string() })).parse(JSON.parse(stdout));
      const pulumi = (...args: string[]) => done("program", "pulumi", "--non-interactive", ...args);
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
