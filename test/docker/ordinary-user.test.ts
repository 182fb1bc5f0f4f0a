/**
 * Rehearses the installation that most users have: Docker and the current npm, without root or compilers. The section
 * on platforms in docs/getting-started/what-is-tested.md lists the substitutes. Each test continues on the machine that
 * the previous one has left.
 */
import { cp, readFile, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { z } from "zod";
import { images } from "../../images/table.ts";
import type { CommandOutcome } from "../support/cli.ts";
import { codeBlocksOf, commandsOf } from "../support/page-blocks.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import { describeWithDocker, home } from "./fixture.ts";
import type { StubProxy } from "./internet/proxy.ts";
import { UserMachine } from "./user-machine.ts";

const tutorial = "docs/getting-started/first-experiment.md";
const hasTwoCpus = availableParallelism() < 3;
const builtSchema = z.array(z.object({ name: z.string(), reference: z.string(), archive: z.string() }));

describe.runIf(inject("docker").isRoot)("a user without root or compilers", { timeout: 3_600_000 }, () => {
  let machine: UserMachine;
  /** The folder that the tutorial creates, in which Orrery is installed as a package. */
  let project: string;

  async function expectExit(code: number, line: string, cwd = project): Promise<CommandOutcome> {
    const outcome = await machine.shell(line, cwd);
    expect(outcome.code, `${line}\n${outcome.stdout}\n${outcome.stderr.slice(-3_000)}`).toBe(code);
    expect(outcome.stderr).not.toMatch(/is built here|compilers of this machine|nodes have to pull/);
    return outcome;
  }

  async function expectPass(line: string, cwd = project) {
    const outcome = await measure(async () => parseRun(await machine.shell(`${line} --json`, cwd)));
    expectVerdict(outcome, "pass");
    return outcome;
  }

  beforeAll(async () => {
    machine = await UserMachine.create();
    project = join(machine.home, "first");
  });
  afterAll(() => machine.remove());

  test("npm start exits with code 3 and asks for Docker if no engine is running", async () => {
    expect((await expectExit(3, "npm --silent start", machine.clone)).stderr).toContain("Docker");
  });

  describeWithDocker("with Docker", () => {
    let proxy: StubProxy;
    beforeAll(async () => {
      proxy = await machine.startDocker(home);
    }, 3_600_000);

    /** Makes the changes to files that the text of the tutorial asks for. */
    async function editFiles(): Promise<void> {
      const [network = ""] = codeBlocksOf(tutorial, "yaml").filter((block) => block.startsWith("schema:"));
      await writeFile(join(project, "network.yaml"), network);
      const file = join(project, "kv.yaml");
      if (hasTwoCpus) await writeFile(file, (await readFile(file, "utf8")).replace("workers: 2", "workers: 1"));
    }

    test("the commands of the tutorial work as written, with npm 12, umask 027 and an empty cache", async () => {
      const before = await expectExit(0, "npm --version && umask && test ! -e .orrery/cache/tools/*", machine.home);
      expect(before.stdout).toMatch(/^12\.\S+\n0027\n$/);
      const verdicts: string[] = [];
      for (const [index, written] of commandsOf(tutorial).entries()) {
        const line = written
          .replace("github:OWNER/orrery", `git+file://${machine.clone}`)
          .replace(/orrery check \S+ --target kind$/, "$& --only restart-one");
        const code = line.includes("run scenarios/wipe.yaml") ? 1 : 0; // The page says that etcd fails this scenario.
        const { stdout } = await expectExit(code, line, index === 0 ? machine.home : project);
        if (line === "npx orrery new") await editFiles();
        if (/orrery (run|check)/.test(line)) verdicts.push(...(/\b(?:PASS|FAIL)(?=[:,])/.exec(stdout) ?? []));
      }
      expect(verdicts).toEqual(["PASS", "PASS", "PASS", "FAIL"]);
      const downloaded = [...proxy.served].map((url) => basename(url)).join();
      for (const tool of ["kind-linux", "pulumi-v", "pulumi-resource-kubernetes-v"]) expect(downloaded).toContain(tool);
    });

    test.each(Object.keys(images))("Docker builds the image %s", async (name) => {
      const { stdout } = await expectExit(0, `npx orrery images build ${name} --json`);
      expect(builtSchema.parse(JSON.parse(stdout))).toMatchObject([{ name }]);
    });

    test.each([
      ["go", { go: "golang.org/x/example/hello@v0.0.0-20250915201037-7f05d217867b" }, "hello", "Hello, world!"],
      ["npm", { npm: ["unix-dgram@2.0.7"] }, `node -p 'typeof require("unix-dgram").createSocket'`, "function"],
      ["conda", { conda: ["jq=1.7.1"] }, "jq -n 6*7", "42"],
      ["files", { packages: ["dash"], files: { "/etc/greeting": "./own/greeting" } }, "cat /etc/greeting", "hello"],
      ["build", { build: "./own" }, "cat /built", "hello"],
    ])("Docker builds an image from `%s` that works for the members' user", async (kind, image, command, output) => {
      await cp(join(import.meta.dirname, "images/own"), join(project, "own"), { recursive: true });
      const network = await readFile(join(project, "network.yaml"), "utf8");
      await writeFile(join(project, `${kind}.yaml`), network.replace(/image: .*/, `image: ${JSON.stringify(image)}`));
      const built = builtSchema.parse(
        JSON.parse((await expectExit(0, `npx orrery images build ${kind}.yaml --json`)).stdout),
      );
      const member = built.find(({ name }) => !Object.hasOwn(images, name));
      await expectExit(0, `cat ${member?.archive} | docker load`);
      const container = `docker run --rm --network none --user 65532 --entrypoint= ${member?.reference}`;
      expect((await expectExit(0, `${container} ${command}`)).stdout).toBe(`${output}\n`);
    });

    test("npm start in a clone creates a kind cluster and passes", async () => {
      expect((await expectPass("npm --silent start --", machine.clone)).stderr).toContain("kind on your Docker");
    });

    test.each(["ceramic", "quorum", "mesh"])(
      "the %s example passes on kind with those images, and builds no further one",
      async (name) => {
        await expectExit(0, `npx orrery new ${name}`);
        const { stderr } = await expectPass(`npx orrery run ${name}.yaml --target kind --destroy`);
        expect(stderr).not.toContain("build image");
      },
    );

    test("`kind down` removes all containers", async () => {
      await expectExit(0, "npx orrery kind down");
      expect((await expectExit(0, "docker ps --all --quiet")).stdout).toBe("");
    });
  });
});
